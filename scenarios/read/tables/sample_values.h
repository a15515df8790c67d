/* The values of the rows that are made from a schema. */
#ifndef SCENARIOS_READ_TABLES_SAMPLE_VALUES_H
#define SCENARIOS_READ_TABLES_SAMPLE_VALUES_H

#include "sinks/port/bigquery_columns.h"

/* The first rows hold values. Then the optional columns are null, and then missing. */
enum {
    SAMPLE_PLAIN = 0,
    SAMPLE_LEAST,
    SAMPLE_VALUES = 4,
    SAMPLE_NULLS = SAMPLE_VALUES,
    SAMPLE_MISSING,
    SAMPLE_COUNT,
};

/* An ordinary value, the least, the greatest, and one that conversions get wrong. In the forms that BigQuery
 * loads from JSON; NULL for a RECORD or RANGE. */
extern const char *const sample_values[BIGQUERY_FIELD_TYPE_END][SAMPLE_VALUES];

#endif
