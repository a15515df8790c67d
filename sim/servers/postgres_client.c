#include "sim/servers/postgres_client.h"

#include "models/values/json_span.h"
#include "models/wire/net/library.h"
#include "models/wire/values.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"

#include <errno.h>
#include <poll.h>
#include <postgresql/libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define TYPE_BYTEA 17u
#define TYPE_CHAR  1042u

#define SETTINGS                                                                                   \
    "-c TimeZone=UTC -c client_min_messages=error -c extra_float_digits=1 -c bytea_output=hex -c " \
    "jit=off"

#define FUNCTIONS(X)                                                                               \
    X(PGconn *, PQconnectdbParams, const char *const *, const char *const *, int)                  \
    X(PGPing, PQpingParams, const char *const *, const char *const *, int)                         \
    X(ConnStatusType, PQstatus, const PGconn *)                                                    \
    X(char *, PQerrorMessage, const PGconn *)                                                      \
    X(int, PQconnectionNeedsPassword, const PGconn *)                                              \
    X(const char *, PQparameterStatus, const PGconn *, const char *)                               \
    X(PQnoticeProcessor, PQsetNoticeProcessor, PGconn *, PQnoticeProcessor, void *)                \
    X(int, PQsocket, const PGconn *)                                                               \
    X(void, PQfinish, PGconn *)                                                                    \
    X(int, PQsendQuery, PGconn *, const char *)                                                    \
    X(int, PQconsumeInput, PGconn *)                                                               \
    X(int, PQisBusy, PGconn *)                                                                     \
    X(PGresult *, PQgetResult, PGconn *)                                                           \
    X(ExecStatusType, PQresultStatus, const PGresult *)                                            \
    X(char *, PQresultErrorField, const PGresult *, int)                                           \
    X(int, PQntuples, const PGresult *)                                                            \
    X(int, PQnfields, const PGresult *)                                                            \
    X(char *, PQfname, const PGresult *, int)                                                      \
    X(Oid, PQftable, const PGresult *, int)                                                        \
    X(int, PQftablecol, const PGresult *, int)                                                     \
    X(Oid, PQftype, const PGresult *, int)                                                         \
    X(int, PQfmod, const PGresult *, int)                                                          \
    X(char *, PQgetvalue, const PGresult *, int, int)                                              \
    X(void, PQclear, PGresult *)

struct postgres_client {
    FUNCTIONS(LIBRARY_MEMBER)
    PGconn *connection;
    pid_t opener;
    /* Of the last request. */
    struct buffer selects; /* of PGresult * */
    PGresult *error_or_null;
};

/* --- sessions ------------------------------------------------------------------------------------ */

static bool load(struct postgres_client *client)
{
    void *library = library_open(POSTGRES_LIBRARY);
#define FIND(result, name, ...) &&library_find(library, #name, &client->name)
    return library != NULL FUNCTIONS(FIND);
#undef FIND
}

static uint32_t select_count(const struct postgres_client *client)
{
    return BUFFER_COUNT(&client->selects, void *);
}

static PGresult *select_at(const struct postgres_client *client, uint32_t index)
{
    return *BUFFER_AT(&client->selects, void *, index);
}

static void forget_results(struct postgres_client *client)
{
    for (uint32_t i = 0; i < select_count(client); i++) {
        client->PQclear(select_at(client, i));
    }
    buffer_fini(&client->selects);
    client->PQclear(client->error_or_null);
    client->error_or_null = NULL;
}

/* False if the server stays silent. */
static bool await_input(int socket)
{
    int count = 0;
    do {
        count = poll(&(struct pollfd){socket, POLLIN, 0}, 1, SERVER_PATIENCE_MS);
    } while (count < 0 && errno == EINTR);
    return count > 0;
}

/* A server process closes its socket last of all. */
void postgres_log_out(struct server_pool *server)
{
    struct postgres_client *client = server->client_or_null;
    if (client == NULL) {
        return;
    }
    const int socket = client->PQsocket(client->connection);
    server_disown_socket(socket, client->opener);
    const int copy = server_has_failed(server) ? -1 : dup(socket);
    forget_results(client);
    client->PQfinish(client->connection);
    if (copy >= 0) {
        (void)await_input(copy);
        (void)close(copy);
    }
    free(client);
    server->client_or_null = NULL;
}

/* libpq would print them on standard error. */
static void ignore_notice(void *context, const char *notice)
{
    (void)context;
    (void)notice;
}

static const char *host_of(const struct server_pool *server)
{
    return !server->is_external ? server->folder : server->address.is_ipv6 ? "::1" : "127.0.0.1";
}

static const char *port_of(const struct server_pool *server, struct text_pool *pool)
{
    return text_format(
        pool, "%d", server->is_external ? server->address.port : server->kind->default_port);
}

/* As variables, so that a client which the script starts in turn comes here too. */
const char *const *
postgres_tool_words(const struct server_pool *server, struct text_pool *pool, const char *program)
{
    const char *const words[] = {"/usr/bin/env",
                                 text_format(pool, "PGHOST=%s", host_of(server)),
                                 text_format(pool, "PGPORT=%s", port_of(server, pool)),
                                 text_format(pool, "PGUSER=%s", server->user),
                                 text_format(pool, "PGDATABASE=%s", server->database),
                                 "PGCLIENTENCODING=UTF8",
                                 ("PGOPTIONS=-c lc_messages=C " SETTINGS),
                                 program,
                                 "--no-password",
                                 NULL};
    return server_words(pool, words);
}

/* Returns whether a server is there and ready, even if it refuses this login. The password file cannot
 * exist, and without encryption libpq reads no other file of the user's. */
static bool connect_to(const struct server_pool *server, const char *database)
{
    struct postgres_client *client = server->client_or_null;
    struct text_pool pool = {0};
    const struct {
        const char *name;
        const char *value;
    } options[] = {
        {"host", host_of(server)},
        {"port", port_of(server, &pool)},
        {"user", server->user},
        {"dbname", database},
        {"options", SETTINGS},
        {"client_encoding", "UTF8"},
        {"connect_timeout", text_format(&pool, "%d", SERVER_PATIENCE_MS / 1000)},
        {"passfile", "/dev/null/none"},
        {"sslmode", "disable"},
        {"gssencmode", "disable"},
    };
    const char *names[ARRAY_COUNT(options) + 1] = {0};
    const char *values[ARRAY_COUNT(options) + 1] = {0};
    for (size_t i = 0; i < ARRAY_COUNT(options); i++) {
        names[i] = options[i].name;
        values[i] = options[i].value;
    }
    char **environment = server_hide_environment();
    /* A server may become ready between two attempts, so only the one after the ping counts. */
    client->connection = client->PQconnectdbParams(names, values, false);
    bool is_ready = client->PQstatus(client->connection) == CONNECTION_OK;
    if (!is_ready && client->PQpingParams(names, values, false) == PQPING_OK) {
        client->PQfinish(client->connection);
        client->connection = client->PQconnectdbParams(names, values, false);
        is_ready = true;
    }
    server_restore_environment(environment);
    text_pool_fini(&pool);
    return is_ready;
}

bool postgres_log_in(struct server_pool *server, const char *database)
{
    postgres_log_out(server);
    struct postgres_client loaded = {.opener = getpid()};
    if (!load(&loaded)) {
        server_fail(server,
                    POSTGRES_LIBRARY " cannot be loaded; on Debian or Ubuntu, `apt-get install "
                                     "libpq5` installs it");
        return false;
    }
    struct postgres_client *client = memory_take(sizeof(*client));
    *client = loaded;
    server->client_or_null = client;
    if (!connect_to(server, database)) {
        return false;
    }
    if (client->PQconnectionNeedsPassword(client->connection)) {
        server_fail(server, "PostgreSQL refuses the user %s without a password", server->user);
    } else if (client->PQstatus(client->connection) != CONNECTION_OK) {
        const char *why = client->PQerrorMessage(client->connection);
        server_fail(server, "PostgreSQL refuses the login: %.*s", (int)strcspn(why, "\n"), why);
    } else {
        const char *version = client->PQparameterStatus(client->connection, "server_version");
        version = version != NULL ? version : "";
        (void)snprintf(server->version,
                       sizeof(server->version),
                       "PostgreSQL %.*s",
                       (int)strcspn(version, " "),
                       version);
        (void)client->PQsetNoticeProcessor(client->connection, ignore_notice, NULL);
    }
    return !server_has_failed(server);
}

/* --- requests ------------------------------------------------------------------------------------ */

/* NULL after the last. libpq's own wait has no limit. */
static PGresult *next_result(struct server_pool *server, struct postgres_client *client)
{
    while (client->PQisBusy(client->connection)) {
        if (!await_input(client->PQsocket(client->connection))) {
            server_fail(server, "PostgreSQL did not respond to sinkproof within 60 s");
            return NULL;
        }
        if (!client->PQconsumeInput(client->connection)) {
            return NULL;
        }
    }
    return client->PQgetResult(client->connection);
}

bool postgres_try(struct server_pool *server, const char *statements)
{
    struct postgres_client *client = server->client_or_null;
    if (client != NULL) {
        forget_results(client);
    }
    if (server_has_failed(server)) {
        return false;
    }
    CHECK(client != NULL);
    const bool is_sent = client->PQsendQuery(client->connection, statements);
    for (PGresult *result = NULL;
         is_sent && !server_has_failed(server) && (result = next_result(server, client)) != NULL;) {
        const ExecStatusType status = client->PQresultStatus(result);
        if (status == PGRES_TUPLES_OK) {
            *BUFFER_ADD(&client->selects, void *) = result;
        } else if (status == PGRES_FATAL_ERROR && client->error_or_null == NULL) {
            client->error_or_null = result;
        } else {
            client->PQclear(result);
        }
        if (status == PGRES_COPY_IN || status == PGRES_COPY_OUT) {
            server_fail(server, "sinkproof's own connection to PostgreSQL takes no COPY");
        }
    }
    if (!is_sent || client->PQstatus(client->connection) != CONNECTION_OK) {
        server_fail(server, "PostgreSQL closed sinkproof's own connection");
    }
    return !server_has_failed(server) && client->error_or_null == NULL;
}

struct postgres_rows postgres_run(struct server_pool *server, const char *statements)
{
    if (!postgres_try(server, statements)) {
        postgres_fail(server, statements);
    }
    return postgres_rows_of(server);
}

const char *
postgres_first_cell(struct server_pool *server, struct text_pool *pool, const char *query)
{
    struct postgres_rows rows = postgres_run(server, query);
    return postgres_next(&rows) ? text_copy(pool, postgres_cell(&rows, 0)) : "";
}

struct bytes postgres_error(const struct server_pool *server, char field)
{
    const struct postgres_client *client = server->client_or_null;
    const char *text =
        client == NULL ? NULL : client->PQresultErrorField(client->error_or_null, field);
    return bytes_of_text(text != NULL ? text : "");
}

void postgres_fail(struct server_pool *server, const char *what)
{
    struct text_pool pool = {0};
    server_fail(server,
                "PostgreSQL refuses %.100s: %s (SQLSTATE %s)",
                what,
                words_printable(&pool, postgres_error(server, 'M')),
                words_printable(&pool, postgres_error(server, 'C')));
    text_pool_fini(&pool);
}

/* --- rows ---------------------------------------------------------------------------------------- */

struct postgres_rows postgres_rows_of(const struct server_pool *server)
{
    const struct postgres_client *client = server->client_or_null;
    const bool has_rows = !server_has_failed(server) && client->error_or_null == NULL;
    return (struct postgres_rows){.client = has_rows ? client : NULL, .row = -1};
}

bool postgres_next(struct postgres_rows *rows)
{
    const struct postgres_client *client = rows->client;
    for (; client != NULL && rows->result < select_count(client); rows->result++, rows->row = -1) {
        if (++rows->row < client->PQntuples(select_at(client, rows->result))) {
            return true;
        }
    }
    return false;
}

struct bytes postgres_cell(const struct postgres_rows *rows, int index)
{
    const struct postgres_client *client = rows->client;
    const char *text = client->PQgetvalue(select_at(client, rows->result), rows->row, index);
    CHECK(text != NULL); /* the query has that column */
    return bytes_of_text(text);
}

uint64_t postgres_columns_digest(const struct postgres_rows *rows)
{
    const struct postgres_client *client = rows->client;
    const PGresult *first = select_at(client, 0);
    uint64_t digest = 0;
    for (int i = 0; i < client->PQnfields(first); i++) {
        const uint64_t parts[] = {digest,
                                  digest_bytes(bytes_of_text(client->PQfname(first, i))),
                                  client->PQftable(first, i),
                                  (uint64_t)client->PQftablecol(first, i),
                                  client->PQftype(first, i),
                                  (uint64_t)client->PQfmod(first, i)};
        digest = digest_bytes((struct bytes){(const uint8_t *)parts, sizeof(parts)});
    }
    return digest;
}

static uint8_t hex_value(uint8_t digit)
{
    return (uint8_t)(digit <= '9' ? digit - '0' : digit - 'a' + 10);
}

static struct bytes plain_value(struct text_pool *pool, uint32_t type, struct bytes json)
{
    struct bytes text = span_raw(json);
    if (type == TYPE_BYTEA && words_skip(&text, "\\\\x")) {
        uint8_t *data = text_memory(pool, text.size / 2 + 1, 1);
        for (size_t i = 0; i < text.size / 2; i++) {
            data[i] = (uint8_t)(hex_value(text.data[2 * i]) << 4 | hex_value(text.data[2 * i + 1]));
        }
        text = base64_encode((struct bytes){data, text.size / 2},
                             text_memory(pool, base64_size(text.size / 2) + 1, 1));
        return bytes_of_text(text_format(pool, "\"%s\"", text_copy(pool, text)));
    }
    const size_t padded_size = text.size;
    while (type == TYPE_CHAR && text.size > 0 && text.data[text.size - 1] == ' ') {
        text.size--;
    }
    return text.size == padded_size ? json
                                    : bytes_of_text(text_format(pool,
                                                                VALUES_ANY "[\"%s\",%s]}",
                                                                text_copy(pool, text),
                                                                text_copy(pool, json)));
}

struct bytes postgres_plain_row(struct text_pool *pool, const struct postgres_rows *rows)
{
    const struct postgres_client *client = rows->client;
    const PGresult *columns = select_at(client, 0);
    bool is_plain = true;
    for (int i = 0; i < client->PQnfields(columns); i++) {
        const Oid type = client->PQftype(columns, i);
        is_plain &= type != TYPE_BYTEA && type != TYPE_CHAR;
    }
    const struct bytes json = postgres_cell(rows, 0);
    struct bytes rest = is_plain ? ((struct bytes){0}) : span_parse(json);
    if (rest.size == 0) {
        return json;
    }
    int column = 0;
    struct buffer row = {0};
    for (struct bytes key = {0}, value = {0}; span_next_member(&rest, &key, &value);) {
        buffer_append(&row, row.size == 0 ? BYTES_LITERAL("{") : BYTES_LITERAL(","));
        buffer_append(&row, key);
        buffer_append(&row, BYTES_LITERAL(":"));
        buffer_append(&row, plain_value(pool, client->PQftype(columns, column++), value));
    }
    buffer_append(&row, BYTES_LITERAL("}"));
    return frame_keep(pool, &row);
}
