/* Recognises the statements with which sinks move staged rows into a table, and says what each
 * would change. Their shapes are listed below. Values are copied, compared and
 * cast, but never computed with. Nothing here changes a table: query_jobs.c does that.
 *
 * A shape that is not known cannot be told from a syntax error, so both are "not modelled". */
#ifndef MODELS_BIGQUERY_SQL_STATEMENT_H
#define MODELS_BIGQUERY_SQL_STATEMENT_H

#include "models/bigquery/state.h"

enum statement_kind {
    STATEMENT_NONE = 0,
    STATEMENT_SELECT,
    STATEMENT_INSERT,
    STATEMENT_MERGE,
    STATEMENT_UPDATE,
    STATEMENT_DELETE,
    STATEMENT_TRUNCATE_TABLE,
    STATEMENT_ALTER_TABLE,
    STATEMENT_CREATE_TABLE,
    STATEMENT_DROP_TABLE,
};

struct row_change {
    struct row_details *old_or_null; /* NULL: the row is new */
    bool deletes;
    struct bytes stored;
    struct partition partition; /* of a new row whose _PARTITIONTIME is given */
};

struct statement {
    enum statement_kind kind;
    struct bigquery_table_reference table; /* that it changes, or the first that a SELECT reads */
    bool is_unmodelled;
    uint8_t reason; /* of its failure; 0: none */
    struct bytes message;
    bool is_ordered;          /* its outermost SELECT has an ORDER BY */
    bool does_nothing;        /* because of IF EXISTS or IF NOT EXISTS */
    struct port_list columns; /* of a result, or of the table afterwards */
    struct layout layout;     /* of a new table */
    struct row_change **changes;
    uint32_t change_count;
};

enum statement_mode {
    STATEMENT_VALIDATES = 0, /* as if all tables were empty; it makes no choice */
    STATEMENT_READS,
};

/* Read the statement of a query job against the tables as they are now. The result borrows from the
 * scratch, the configuration and the project. */
struct statement statement_read(struct bigquery *state,
                                struct model_scratch *scratch,
                                struct bytes project,
                                const struct bigquery_job_configuration *configuration,
                                enum statement_mode mode);

#endif
