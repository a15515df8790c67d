/* sinkproof's own session, with which it resets and reads a PostgreSQL server. libpq is loaded on demand,
 * since it brings twenty other libraries. */
#ifndef SIM_SERVERS_POSTGRES_CLIENT_H
#define SIM_SERVERS_POSTGRES_CLIENT_H

#include "sim/servers/server.h"

#define POSTGRES_LIBRARY "libpq.so.5"

struct postgres_client;

/* A place in the rows of all statements of the last request. It lasts until the next request. */
struct postgres_rows {
    /* private */
    const struct postgres_client *client;
    uint32_t result;
    int row;
};

/* Replace the session, and set the version. False, without a problem, if the server is not ready. */
MUST_USE bool postgres_log_in(struct server_pool *server, const char *database);

/* The start of a command that runs psql or pg_dump on the leased server's database. */
const char *const *
postgres_tool_words(const struct server_pool *server, struct text_pool *pool, const char *program);

/* Returns when the server has ended the session. */
void postgres_log_out(struct server_pool *server);

/* Run statements. False after an error, or if the server has failed. */
bool postgres_try(struct server_pool *server, const char *statements);

/* The same, but an error is a failure. */
struct postgres_rows postgres_run(struct server_pool *server, const char *statements);

/* The first cell of a query's result, in the pool; empty if it has no row. */
const char *
postgres_first_cell(struct server_pool *server, struct text_pool *pool, const char *query);

/* A field of the last request's error, such as 'C' for the SQLSTATE; empty if there was none. */
struct bytes postgres_error(const struct server_pool *server, char field);

/* Fail because the server has refused the last request. */
void postgres_fail(struct server_pool *server, const char *what);

/* The place before the first row. After an error there are no rows. */
struct postgres_rows postgres_rows_of(const struct server_pool *server);
bool postgres_next(struct postgres_rows *rows);

/* A cell of the current row; empty for NULL. */
struct bytes postgres_cell(const struct postgres_rows *rows, int index);

/* The next two take the columns from the request's first SELECT. */
uint64_t postgres_columns_digest(const struct postgres_rows *rows);

/* The first cell, which is from to_json, with `bytea` in base64 and `char(n)` without its padding. */
struct bytes postgres_plain_row(struct text_pool *pool, const struct postgres_rows *rows);

#endif
