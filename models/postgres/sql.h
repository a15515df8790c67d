/* The part of PostgreSQL's SQL that the model runs: scalar expressions, and statements on one table.
 * A statement is parsed each time that it is described or run. Text that the parser does not know is
 * refused as not modelled, because it cannot tell that from a syntax error.
 *
 * - Writes: `INSERT ... VALUES` with `ON CONFLICT`, `UPDATE`, `DELETE`, `RETURNING`, `TRUNCATE`;
 *   `COPY FROM STDIN` as text, CSV or binary
 * - Queries: one table or `pg_prepared_xacts`, with `WHERE`, `ORDER BY`, `LIMIT` and `FOR UPDATE`;
 *   `count`, `sum`, `min`, `max`
 * - Expressions: parameters, literals, casts, comparisons, `AND`, `OR`, `NOT`, `IN`, `LIKE`, `IS
 *   NULL`, `IS DISTINCT FROM`, `||`, arithmetic on integers and `numeric`; `coalesce`, `greatest`,
 *   `least`, `now`, `gen_random_uuid`
 * - Transactions: all isolation levels, savepoints, aborted transactions, `PREPARE TRANSACTION`;
 *   waits for row locks and unique keys, with deadlock detection after one second, `lock_timeout`
 *   and `statement_timeout`
 * - DDL: `CREATE TABLE` with primary keys, `UNIQUE`, `NOT NULL`, `CHECK`, defaults, serial and
 *   identity columns; `CREATE INDEX`, `CREATE SCHEMA`, `DROP TABLE`
 * - Types: `boolean`, integers, `numeric`, `real`, `double precision`, `text`, `varchar`, `bytea`,
 *   `date`, `timestamp`, `timestamptz`, `uuid`, `json`, `jsonb` */
#ifndef MODELS_POSTGRES_SQL_H
#define MODELS_POSTGRES_SQL_H

#include "models/postgres/state.h"
#include "models/postgres/tokens.h"

#define PG_DEPTH_MAX      100u /* levels of an expression */
#define PG_PARAMETERS_MAX 65535u

enum pg_operator {
    PG_CONSTANT = 0,
    PG_PARAMETER,
    PG_COLUMN,
    PG_EXCLUDED, /* a column of the row that ON CONFLICT has kept out */
    PG_CAST,
    PG_AND,
    PG_OR,
    PG_NOT,
    PG_IS_NULL,
    PG_COMPARE,
    PG_DISTINCT,
    PG_IN,
    PG_LIKE,
    PG_ARITHMETIC,
    PG_CONCAT,
    PG_COALESCE,
    PG_EXTREME, /* greatest, least */
    PG_NOW,
    PG_UUID_RANDOM,
    PG_COUNT,
    PG_SUM,
    PG_MIN_MAX,
};

enum pg_order {
    PG_LESS = 1,
    PG_EQUAL = 2,
    PG_GREATER = 4,
};

/* The values of an IN list that is the same for every row. It is filled at its first use. */
struct pg_value_set {
    struct tree keys;
    bool has_null;
    bool is_filled;
};

/* Names are resolved, and operands have the types that the operator needs. */
struct pg_expression {
    enum pg_operator op;
    struct pg_declared declared;
    uint32_t detail; /* a position, bits of enum pg_order, or an arithmetic sign */
    uint32_t height;
    bool reads_row; /* outside an aggregate */
    bool has_aggregate;
    struct pg_value value;
    struct bytes name; /* as a column of a result */
    struct pg_expression **operands;
    uint32_t count;
    struct pg_value_set *set_or_null;
};

struct pg_expressions {
    struct pg_expression **items;
    uint32_t count;
};

struct pg_match {
    struct pg_row *row_or_null;
    const struct pg_value *cells;
    const struct pg_statement *statement;
    struct pg_value *sort_keys;
};

struct pg_statement {
    /* set before pg_run */
    struct postgres *model;
    struct pg_work *work;
    struct pg_session *session;
    struct bytes text;
    bool executes;                 /* otherwise it is only described */
    enum pg_type *parameter_types; /* unknown ones are inferred */
    const struct pg_value *parameters;
    uint32_t parameter_count;
    const struct bytes *copy_data_or_null;
    /* results */
    struct pg_expressions outputs;
    struct pg_value **rows;
    uint32_t row_count;
    struct bytes tag;           /* of CommandComplete; empty for an empty statement */
    uint32_t copy_column_count; /* not 0: it awaits the data of COPY FROM */
    bool copy_is_binary;
    /* private */
    struct pg_tokens tokens;
    struct pg_transaction *transaction;
    struct pg_table *table_or_null; /* whose columns are in scope */
    struct bytes alias;
    bool has_excluded;
    bool allows_aggregates;
    uint32_t depth;
    const struct pg_value *excluded;
    struct pg_match **matches;
    uint32_t match_count;
    struct pg_expressions sort_keys;
    uint64_t descending; /* a bit per sort key */
};

/* statements.c */
void pg_run(struct pg_statement *statement);
/* Once a statement has been parsed: whether it is to run now. */
bool pg_starts(struct pg_statement *statement);
bool pg_starts_writing(struct pg_statement *statement);

/* parser.c. After an error no token is accepted, so loops end. */
bool pg_accept(struct pg_statement *statement, const char *tokens);
bool pg_is_at(const struct pg_statement *statement, const char *tokens);
void pg_unexpected(struct pg_statement *statement);
void pg_expect(struct pg_statement *statement, const char *tokens);
struct bytes pg_expect_name(struct pg_statement *statement);
struct bytes pg_expect_string(struct pg_statement *statement);
uint32_t pg_expect_count(struct pg_statement *statement);
/* As the key of a table. */
struct bytes pg_expect_table_name(struct pg_statement *statement, struct bytes *bare_name);
/* Put a table in scope; NULL after an error. */
struct pg_table *pg_expect_table(struct pg_statement *statement);
/* Empty if none comes next. */
struct bytes pg_accept_alias(struct pg_statement *statement);
struct pg_column *pg_find_column(struct pg_statement *statement, struct bytes name);
/* "(a, b)" if it comes next, or else all columns of the table in scope. */
struct pg_columns {
    struct pg_column **items;
    uint32_t count;
};
struct pg_columns pg_accept_columns(struct pg_statement *statement);
struct pg_declared pg_expect_type(struct pg_statement *statement);

/* expressions.c. No result is NULL. */
void pg_add(struct pg_statement *statement,
            struct pg_expressions *list,
            struct pg_expression *item);
struct pg_expression *pg_parse(struct pg_statement *statement);
struct pg_expression *pg_parse_condition(struct pg_statement *statement);
/* Convert as an assignment does. */
struct pg_expression *
pg_assign(struct pg_statement *statement, struct pg_expression *expression, struct pg_declared to);
struct pg_expression *pg_column_expression(struct pg_statement *statement,
                                           const struct pg_column *column);
struct pg_expression *
pg_constant(struct pg_statement *statement, enum pg_type type, struct pg_value value);

/* evaluate.c */
struct pg_value pg_evaluate(struct pg_statement *statement,
                            const struct pg_expression *expression,
                            const struct pg_value *cells_or_null);
bool pg_holds(struct pg_statement *statement,
              const struct pg_expression *condition_or_null,
              const struct pg_value *cells_or_null);

/* select.c. Each pg_run_X starts after the statement's first word. */
void pg_parse_outputs(struct pg_statement *statement);
void pg_emit(struct pg_statement *statement, const struct pg_value *cells_or_null);
void pg_run_select(struct pg_statement *statement);

/* lookup.c: set the statement's matches. */
void pg_find_rows(struct pg_statement *statement, const struct pg_expression *condition_or_null);

/* dml.c */
void pg_run_insert(struct pg_statement *statement);
void pg_run_update(struct pg_statement *statement);
void pg_run_delete(struct pg_statement *statement);
void pg_run_truncate(struct pg_statement *statement);
/* Complete and check a row with values of these columns, and add it to the statement's rows. */
void pg_emit_new_row(struct pg_statement *statement,
                     struct pg_columns columns,
                     const struct pg_value *values);
/* Parse the text of a default or a check, with the statement's table in scope. */
struct pg_expression *
pg_parse_stored(struct pg_statement *statement, struct bytes text, struct pg_declared to);

/* copy.c */
void pg_run_copy(struct pg_statement *statement);

/* ddl.c */
void pg_run_create(struct pg_statement *statement);
void pg_run_drop(struct pg_statement *statement);

/* settings.c */
/* The isolation level and access mode that end a statement. */
void pg_set_modes(struct pg_statement *statement, struct pg_settings *target);
void pg_set(struct pg_work *work,
            struct pg_settings *settings,
            struct bytes name,
            struct bytes value);
void pg_run_set(struct pg_statement *statement);
void pg_run_show(struct pg_statement *statement);
/* What the server reports at the start of a session: names and values, ended by NULL. */
extern const char *const pg_reported_settings[];

#endif
