/* Recognises the statements with which sinks move staged rows into a table, and says what each
 * would change. Their shapes are listed below. Values are copied, compared and
 * cast, but never computed with. Nothing here changes a table: query_jobs.c does that.
 *
 * A shape that is not known cannot be told from a syntax error, so both are "not modelled".
 *
 * - `MERGE`: `WHEN MATCHED`, `WHEN NOT MATCHED` and `WHEN NOT MATCHED BY SOURCE`, with conditions,
 *   and with `UPDATE`, `DELETE`, `INSERT` or `INSERT ROW`
 * - `INSERT`: with `VALUES` or `SELECT`
 * - `UPDATE`, `DELETE`, `TRUNCATE TABLE`: `UPDATE` sets whole columns, and may have a `FROM` clause
 * - `ALTER TABLE`: `ADD COLUMN`; through `jobs.query`, also the option `max_staleness`
 * - `CREATE TABLE`, `DROP TABLE`: with a list of columns or `LIKE`, and with `OR REPLACE`, `IF NOT
 *   EXISTS` or `IF EXISTS`
 * - `SELECT`: as described below, or `SELECT COUNT(*)` of a whole table
 *
 * - A `SELECT` reads a table, a subquery, or `UNNEST` of a parameter. It may have one inner, left
 *   or right join, and `WITH`, `WHERE`, `DISTINCT`, `* EXCEPT`, `UNION ALL`, `ORDER BY` and
 *   `LIMIT`.
 * - It picks the newest row of each key with `ROW_NUMBER() OVER (...)`, also in `QUALIFY`, or with
 *   `ARRAY_AGG(... LIMIT 1)[OFFSET(0)]` and `GROUP BY`.
 * - A value is a column, a field of a record, a literal, a named or positional parameter, or
 *   `_PARTITIONTIME`. The functions are `CAST`, `COALESCE`, `IFNULL`, `IF`, `PARSE_JSON`, `DATE`,
 *   `DATETIME` and `TIMESTAMP`, and the `CURRENT_` forms of the last three.
 * - A condition uses comparisons, `AND`, `OR`, `NOT`, `IS`, `IN`, `BETWEEN` and `EXISTS`.
 *
 * A statement can take up to ten minutes, and can fail like any other job. DML reads its tables
 * when it starts, and commits when it ends. The clauses BQD-01 to BQD-10 give its conflicts, queues
 * and rate limits. A call that repeats a `requestId` gets the first call's job. */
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
