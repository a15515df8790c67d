/* sinkproof's own session, with which it resets and reads a MySQL or MariaDB server. libmariadb is loaded
 * on demand, since it brings OpenSSL. */
#ifndef SIM_SERVERS_MYSQL_CLIENT_H
#define SIM_SERVERS_MYSQL_CLIENT_H

#include "sim/servers/server.h"

#define MARIADB_CLIENT_LIBRARY "libmariadb.so.3"

enum {
    MYSQL_NO_DATABASE = 1049,
    MYSQL_NO_TABLE = 1146,
    MYSQL_LOCK_TIMEOUT = 1205,
};

struct mysql_client;
struct mysql_column;

/* The first result of the last request, which lasts until the next one. Zeroed, it has no rows. */
struct mysql_result {
    /* read */
    uint32_t column_count;
    struct bytes *cells; /* of the current row; the data of a NULL is NULL */
    /* may be set */
    bool is_plain; /* each value has one form in JSON, and not all that may have been written */
    /* private */
    struct mysql_column *columns;
    const struct mysql_client *client_or_null;
};

/* Replace the session, and set the version. False, without a problem, if nothing listens. */
MUST_USE bool mysql_log_in(struct server_pool *server);
void mysql_log_out(struct server_pool *server);

/* Run statements. Returns the number of the error, or 0; also 0 after the server has failed. */
uint32_t mysql_try(struct server_pool *server, const char *statements);

/* Here an error is a failure. `what` is what was refused. */
void mysql_run(struct server_pool *server, const char *statements);
struct mysql_result
mysql_select(struct server_pool *server, struct text_pool *pool, const char *query);
void mysql_fail(struct server_pool *server, const char *what);

/* The number of this session if it exists, or with 0 that of any in the database; else 0. */
uint64_t mysql_find_session(struct server_pool *server, uint64_t wanted);
void mysql_await_end(struct server_pool *server, uint64_t session, bool kills);

/* Replace sinkproof's own session, and wait until the old one's locks are gone. */
void mysql_renew_session(struct server_pool *server);

/* By its version, since a server at a URL may be either. */
bool mysql_is_mariadb(const struct server_pool *server);

/* The start of a command that runs the client or the dump tool on the leased server. */
const char *const *
mysql_tool_words(const struct server_pool *server, struct text_pool *pool, const char *program);

/* The statement with which a trigger refuses a row, as a CHECK constraint of this server would. */
const char *mysql_rejection(const struct server_pool *server);

bool mysql_is_system_database(struct bytes name);

/* Add the name of each database that is not the system's, as a `const char *`. */
void mysql_list_databases(struct server_pool *server, struct text_pool *pool, struct buffer *names);

struct mysql_result mysql_result_of(struct text_pool *pool, const struct server_pool *server);
bool mysql_next_row(struct mysql_result *result);
uint64_t mysql_number(struct bytes cell);

/* The text of a FLOAT has only six digits. If there is one, returns a list of the columns that
 * selects it whole; else NULL. mysql_result_like reads that, with the types of the first result. */
const char *mysql_exact_columns(struct text_pool *pool, const struct mysql_result *result);
struct mysql_result mysql_result_like(struct text_pool *pool,
                                      const struct server_pool *server,
                                      const struct mysql_result *first);

struct bytes mysql_column_name(const struct mysql_result *result, uint32_t index);

/* The cells of the current row's primary key, with commas. False if it has none. */
bool mysql_row_key(struct text_pool *pool, const struct mysql_result *result, struct bytes *key);

/* Times are in RFC 3339, and binary values in base64. */
struct bytes mysql_row_as_json(struct text_pool *pool, const struct mysql_result *result);

#endif
