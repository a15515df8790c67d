/* The Spanner sinks; sinks/README.md describes them. Their serializer returns an encoded Mutation. */
#ifndef SINKS_SPANNER_SPANNER_SINKS_H
#define SINKS_SPANNER_SPANNER_SINKS_H

#include "sinks/sink.h"
#include "sinks/spanner/options.def"

#define SPANNER_SCOPE_MAX 62u

enum spanner_row_operation {
    SPANNER_AS_SERIALIZED = 0,
    SPANNER_INSERT,
    SPANNER_UPDATE,
    SPANNER_INSERT_OR_UPDATE,
    SPANNER_REPLACE,
    SPANNER_DELETE,
};

enum spanner_ledger_kind {
    SPANNER_NO_LEDGER = 0,
    SPANNER_STABLE_IDS,
    SPANNER_RANDOM_IDS,
};

enum spanner_second {
    SPANNER_SECOND_NONE = 0,
    SPANNER_SECOND_LEDGER,
    SPANNER_SECOND_OUTBOX,
};

/* Indexes into the option tables. The two families of sinks each continue the common options. */
/* clang-format off */
#define SPANNER_OPTION_INDEX(name, ...) SPANNER_OPTION_##name,
enum spanner_sink_option {
    SPANNER_COMMON_OPTIONS(SPANNER_OPTION_INDEX)
    SPANNER_ORDERING_OPTION(SPANNER_OPTION_INDEX)
    SPANNER_OPERATION_OPTION(SPANNER_OPTION_INDEX)
    SPANNER_OPTION_PRIMARY_KEY = SPANNER_OPTION_OPERATION,
    SPANNER_OPTION_LAST_COMMON = SPANNER_OPTION_PER_KEY - 1,
    SPANNER_LEDGER_OPTIONS(SPANNER_OPTION_INDEX)
    SPANNER_DESIGN_OPTIONS(SPANNER_OPTION_INDEX)
};
/* clang-format on */

extern const struct sink_type spanner_batch_write_sink;
extern const struct sink_type spanner_table_sink;
extern const struct sink_type spanner_ledger_sink;
extern const struct sink_type spanner_transactions_sink;

#endif
