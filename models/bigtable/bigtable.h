/* The model of Bigtable, and the options that a scenario's serializer shares with it.
 *
 * With shared rows, these rules apply:
 *
 * - A total is the sum of all versions in a `sum` family, or the newest version of a plain column.
 *   The sink may add to it, increment it or overwrite it.
 * - A row gets up to 10 records, or 22 if a sample's amount needs more than 32 bits. Some amounts
 *   are negative if a sample's is. The records of a row can reach different subtasks.
 * - The row key must contain the shared field as text, and one write must change all totals of its
 *   records.
 * - Other columns are compared only if `fields` names them. Such a column must have the value of
 *   one of the write's records, so a wrong maximum of merged records can go unnoticed.
 * - The shared field and the first total are also replaced in the rows of `--records`. With totals,
 *   the service rejects no rows.
 * - A sink that only counts its records needs either an amount or a stored key. A SQL table cannot
 *   declare shared rows.
 *
 * --- Limits ---
 *
 * - Garbage collection runs when a row is accessed. Under `serve`, a version that a newer one
 *   pushes beyond the family's limit is reported as destroyed at once, although it stays readable
 *   until `gc_delay` has passed.
 * - The rate of a hot row (`hot_row_rate`) rests on one measurement. `RateLimitInfo` is never sent,
 *   and every edition has microsecond tables.
 * - Regular expressions are a subset of RE2. The rest, `row_sample_filter` and views return
 *   `UNIMPLEMENTED`.
 * - HLL cells merge like sketches, but their bytes are not Google's HLL++ format. */
#ifndef MODELS_BIGTABLE_BIGTABLE_H
#define MODELS_BIGTABLE_BIGTABLE_H

#include "sim/core/model.h"
#include "sinks/port/bigtable.h"

enum bt_option {
    BT_OPTION_TABLES,
    BT_OPTION_TABLE_STATE,
    BT_OPTION_SECONDARY_TABLE,
    BT_OPTION_EXISTING_ROWS,
    BT_OPTION_MAX_VERSIONS,
    BT_OPTION_MAX_AGE,
    BT_OPTION_MARKER_FAMILY,
    BT_OPTION_MARKER_MAX_AGE,
    BT_OPTION_GC_DELAY,
    BT_OPTION_ROUTING,
    BT_OPTION_ROUTING_ERROR,
    BT_OPTION_REPLICATION_LAG,
    BT_OPTION_HOT_ROW_RATE,
    BT_OPTION_INTERFERENCE,
    /* What the scenario's serializer writes; the model does not read these three. */
    BT_OPTION_RECORD_TIMESTAMPS,
    BT_OPTION_RECORD_AGGREGATOR,
    BT_OPTION_RECORD_SHAPE,
    BT_OPTION_FAMILIES,
    BT_OPTION_APP_PROFILES,
    BT_OPTION_MISSING_FAMILY,
    BT_OPTION_COUNT,
};

enum bt_table_state {
    BT_TABLES_COMPLETE = 0,
    BT_TABLES_MISSING,
    BT_TABLES_INCOMPLETE
};
enum bt_existing_rows {
    BT_ROWS_NONE = 0,
    BT_ROWS_OTHER_FAMILY,
    BT_ROWS_OTHER_COLUMNS,
    BT_ROWS_FUTURE_VERSION,
};
enum bt_routing {
    BT_SINGLE_CLUSTER = 0,
    BT_NOT_TRANSACTIONAL,
    BT_MULTI_CLUSTER
};
enum bt_timestamps {
    BT_TIMES_DISTINCT = 0,
    BT_TIMES_EQUAL,
    BT_TIMES_SOME,
    BT_TIMES_NONE,
    BT_TIMES_MICROS,
};
enum bt_shape {
    BT_SHAPE_PLAIN = 0,
    BT_SHAPE_MERGE,
    BT_SHAPE_TWO_BRANCHES,
    BT_SHAPE_EMPTY,
    BT_SHAPE_INVALID_BRANCH,
    BT_SHAPE_DELETE_ROW,
    BT_SHAPE_DELETE_MARKERS,
    BT_SHAPE_UNDECLARED_FAMILY,
};

/* Beside these, a scenario's tables have the marker family and one family for each aggregator. */
#define BT_FAMILY_DATA  "data"
#define BT_FAMILY_META  "meta"
#define BT_FAMILY_OTHER "other"
#define BT_COLUMN_VALUE "value"

/* What the RetryInfo of RESOURCE_EXHAUSTED asks for. */
#define BIGTABLE_RETRY_DELAY MS(100)

/* From BIGTABLE_SUM on; also the names of their families. */
extern const char *const bt_aggregator_names[];

/* Cut the type off a declared family, as in "totals:sum". False if the type is unknown. */
bool bt_family_parse(struct bytes *name, enum bigtable_aggregator *aggregator);

extern const struct sink_option bt_options[BT_OPTION_COUNT];
extern const struct model_type bigtable_model;

/* The state of an HLL cell: plain HyperLogLog registers, not Google's serialized HLL++ sketch. */
#define BT_SKETCH_SIZE 256u
void bt_sketch_add(uint8_t sketch[BT_SKETCH_SIZE], struct bytes input);

#endif
