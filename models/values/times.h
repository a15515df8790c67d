/* The text forms of DATE, TIME, DATETIME, TIMESTAMP and INTERVAL. */
#ifndef MODELS_VALUES_TIMES_H
#define MODELS_VALUES_TIMES_H

#include "sinks/base/bytes.h"

/* Parse a value of one of the first four types: days for a DATE, else microseconds. A time zone is
 * Z, UTC or an offset. */
bool times_parse(uint32_t type, struct bytes text, int64_t *value);
/* The same for callers that have no column type. */
bool times_parse_timestamp(struct bytes text, int64_t *micros);
bool times_parse_date(struct bytes text, int64_t *days);
/* Write a DATE, TIME or DATETIME that is in range. */
void times_print(uint32_t type, int64_t value, struct byte_writer *writer);

struct sql_interval {
    int64_t months;
    int64_t days;
    int64_t micros;
};

/* Parse "Y-M D H:M:S.F", some of its three parts, or an ISO 8601 duration. */
bool times_parse_interval(struct bytes text, struct sql_interval *interval);
void times_print_interval(struct sql_interval interval, struct byte_writer *writer);

#endif
