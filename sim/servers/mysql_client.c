#include "sim/servers/mysql_client.h"

#include "models/values/json_span.h"
#include "models/wire/net/library.h"
#include "models/wire/values.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/base/format.h"

#include <fcntl.h>
#include <inttypes.h>
#include <mariadb/errmsg.h>
#include <mariadb/mysql.h>
#include <mariadb/mysql/plugin_auth.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define BINARY_COLLATION 63u
#define DATE_SIZE        10u
#define FLOAT_DIGITS_MAX 9

#define FUNCTIONS(X)                                                                               \
    X(MYSQL *, mysql_init, MYSQL *)                                                                \
    X(int, mysql_options, MYSQL *, enum mysql_option, const void *)                                \
    X(struct st_mysql_client_plugin *,                                                             \
      mysql_client_register_plugin,                                                                \
      MYSQL *,                                                                                     \
      struct st_mysql_client_plugin *)                                                             \
    X(MYSQL *,                                                                                     \
      mysql_real_connect,                                                                          \
      MYSQL *,                                                                                     \
      const char *,                                                                                \
      const char *,                                                                                \
      const char *,                                                                                \
      const char *,                                                                                \
      unsigned,                                                                                    \
      const char *,                                                                                \
      unsigned long)                                                                               \
    X(char *, mysql_get_server_info, MYSQL *)                                                      \
    X(my_socket, mysql_get_socket, MYSQL *)                                                        \
    X(unsigned long, mysql_thread_id, MYSQL *)                                                     \
    X(void, mysql_close, MYSQL *)                                                                  \
    X(int, mysql_query, MYSQL *, const char *)                                                     \
    X(MYSQL_RES *, mysql_store_result, MYSQL *)                                                    \
    X(int, mysql_next_result, MYSQL *)                                                             \
    X(unsigned, mysql_errno, MYSQL *)                                                              \
    X(const char *, mysql_error, MYSQL *)                                                          \
    X(unsigned, mysql_num_fields, MYSQL_RES *)                                                     \
    X(MYSQL_FIELD *, mysql_fetch_fields, MYSQL_RES *)                                              \
    X(MYSQL_ROW, mysql_fetch_row, MYSQL_RES *)                                                     \
    X(unsigned long *, mysql_fetch_lengths, MYSQL_RES *)                                           \
    X(void, mysql_free_result, MYSQL_RES *)

struct mysql_client {
    FUNCTIONS(LIBRARY_MEMBER)
    MYSQL *connection;
    pid_t opener;
    MYSQL_RES *result_or_null;
};

struct mysql_column {
    struct bytes name;
    enum enum_field_types type;
    bool is_binary;
    bool is_key;
    bool is_plain; /* as in its result */
};

/* --- sessions ---------------------------------------------------------------------------------- */

static bool load(struct mysql_client *client)
{
    void *library = library_open(MARIADB_CLIENT_LIBRARY);
#define FIND(result, name, ...) &&library_find(library, #name, &client->name)
    return library != NULL FUNCTIONS(FIND);
#undef FIND
}

void mysql_log_out(struct server_pool *server)
{
    struct mysql_client *client = server->client_or_null;
    if (client != NULL) {
        server_disown_socket(client->mysql_get_socket(client->connection), client->opener);
        client->mysql_free_result(client->result_or_null);
        client->mysql_close(client->connection);
        free(client);
    }
    server->client_or_null = NULL;
}

static int send_empty_password(MYSQL_PLUGIN_VIO *stream, MYSQL *connection)
{
    (void)connection;
    unsigned char *nonce = NULL;
    return stream->read_packet(stream, &nonce) < 0 || stream->write_packet(stream, NULL, 0) != 0
               ? CR_ERROR
               : CR_OK;
}

/* libmariadb has MySQL's default method only as a separate file, which the wheel does not bring. It
 * keeps the first plugin of a name. */
static void register_method(const struct mysql_client *client)
{
    /* The type and numbers of client_plugin.h, which includes a header that is not installed. */
    static const struct {
        MYSQL_CLIENT_PLUGIN_HEADER
        int (*authenticate_user)(MYSQL_PLUGIN_VIO *, MYSQL *);
    } method = {.type = 2,
                .interface_version = 0x0100,
                .name = "caching_sha2_password",
                .authenticate_user = send_empty_password};
    const union {
        const void *constant;
        struct st_mysql_client_plugin *unchanged;
    } plugin = {&method};
    (void)client->mysql_client_register_plugin(client->connection, plugin.unchanged);
}

/* libmariadb reads option files only if it is told to. It may ignore SIGPIPE, which the user's programs
 * would inherit. */
static bool connect_to(const struct server_pool *server, struct mysql_client *client)
{
    struct sigaction on_pipe;
    (void)sigaction(SIGPIPE, NULL, &on_pipe);
    char **environment = server_hide_environment();
    MYSQL *connection = client->connection = client->mysql_init(NULL);
    CHECK(connection != NULL);
    register_method(client);
    const unsigned seconds = SERVER_PATIENCE_MS / 1000;
    (void)client->mysql_options(connection, MYSQL_OPT_CONNECT_TIMEOUT, &seconds);
    (void)client->mysql_options(connection, MYSQL_OPT_READ_TIMEOUT, &seconds);
    (void)client->mysql_options(connection, MYSQL_OPT_LOCAL_INFILE, &(unsigned){false});
    (void)client->mysql_options(connection, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    const struct server_address address = server->address;
    const char *host = address.is_ipv6 ? "::1" : "127.0.0.1";
    const bool is_connected = client->mysql_real_connect(connection,
                                                         address.path_or_null != NULL ? NULL : host,
                                                         server->user,
                                                         "",
                                                         NULL,
                                                         address.port,
                                                         address.path_or_null,
                                                         CLIENT_MULTI_STATEMENTS) != NULL;
    server_restore_environment(environment);
    (void)sigaction(SIGPIPE, &on_pipe, NULL);
    return is_connected;
}

/* The library's own errors, as opposed to the server's. */
static bool is_about_connection(uint32_t error)
{
    return (error >= CR_MIN_ERROR && error <= CR_MAX_ERROR) ||
           (error >= CER_MIN_ERROR && error <= CER_MAX_ERROR);
}

bool mysql_log_in(struct server_pool *server)
{
    mysql_log_out(server);
    struct mysql_client loaded = {.opener = getpid()};
    if (!load(&loaded)) {
        server_fail(server,
                    MARIADB_CLIENT_LIBRARY " cannot be loaded; on Debian or Ubuntu, `apt-get "
                                           "install libmariadb3` installs it");
        return false;
    }
    struct mysql_client *client = memory_take(sizeof(*client));
    *client = loaded;
    server->client_or_null = client;
    if (!connect_to(server, client)) {
        if (!is_about_connection(client->mysql_errno(client->connection))) {
            struct text_pool pool = {0};
            mysql_fail(server, text_format(&pool, "the user %s without a password", server->user));
            text_pool_fini(&pool);
        }
        return false;
    }
    (void)fcntl(client->mysql_get_socket(client->connection), F_SETFD, FD_CLOEXEC);
    const char *version = client->mysql_get_server_info(client->connection);
    (void)snprintf(server->version,
                   sizeof(server->version),
                   "%s %.*s",
                   strstr(version, "MariaDB") != NULL ? "MariaDB" : "MySQL",
                   (int)strcspn(version, "-"),
                   version);
    mysql_run(server, "SET time_zone = '+00:00', lock_wait_timeout = 0");
    return true;
}

/* --- requests ---------------------------------------------------------------------------------- */

uint32_t mysql_try(struct server_pool *server, const char *statements)
{
    if (server_has_failed(server)) {
        return 0;
    }
    struct mysql_client *client = server->client_or_null;
    MYSQL *connection = client->connection;
    client->mysql_free_result(client->result_or_null);
    client->result_or_null = NULL;
    if (client->mysql_query(connection, statements) == 0) {
        client->result_or_null = client->mysql_store_result(connection);
        while (client->mysql_errno(connection) == 0 && client->mysql_next_result(connection) == 0) {
            client->mysql_free_result(client->mysql_store_result(connection));
        }
    }
    const uint32_t error = client->mysql_errno(connection);
    if (is_about_connection(error)) {
        server_fail(server,
                    "%s did not respond to sinkproof's own statement: %s",
                    server->kind->name,
                    client->mysql_error(connection));
        return 0;
    }
    return error;
}

void mysql_fail(struct server_pool *server, const char *what)
{
    const struct mysql_client *client = server->client_or_null;
    struct text_pool pool = {0};
    server_fail(server,
                "%s refuses %.200s: %s (error %u)",
                server->kind->name,
                what,
                words_printable(&pool, bytes_of_text(client->mysql_error(client->connection))),
                client->mysql_errno(client->connection));
    text_pool_fini(&pool);
}

void mysql_run(struct server_pool *server, const char *statements)
{
    if (mysql_try(server, statements) != 0) {
        mysql_fail(server, statements);
    }
}

struct mysql_result
mysql_select(struct server_pool *server, struct text_pool *pool, const char *query)
{
    mysql_run(server, query);
    return mysql_result_of(pool, server);
}

/* SHOW takes a tenth of the time of a query of information_schema. */
uint64_t mysql_find_session(struct server_pool *server, uint64_t wanted)
{
    struct text_pool pool = {0};
    uint64_t found = 0;
    for (struct mysql_result list = mysql_select(server, &pool, "SHOW PROCESSLIST");
         found == 0 && list.column_count > 3 && mysql_next_row(&list);) {
        const uint64_t id = mysql_number(list.cells[0]);
        const bool is_client = words_equal(list.cells[3], server->database) ||
                               (!server->is_external && list.cells[3].size > 0);
        found = id == wanted || (wanted == 0 && is_client) ? id : 0;
    }
    text_pool_fini(&pool);
    return found;
}

void mysql_await_end(struct server_pool *server, uint64_t session, bool kills)
{
    struct text_pool pool = {0};
    if (kills) { /* it may have ended by itself */
        (void)mysql_try(server, text_format(&pool, "KILL %" PRIu64, session));
    }
    for (int round = 0; mysql_find_session(server, session) != 0; round++) {
        if (round > SERVER_PATIENCE_MS) {
            server_fail(server, "%s does not end a session", server->kind->name);
        }
        (void)poll(NULL, 0, round < 4 ? 0 : 1);
    }
    text_pool_fini(&pool);
}

void mysql_renew_session(struct server_pool *server)
{
    if (server_has_failed(server)) {
        return;
    }
    const struct mysql_client *client = server->client_or_null;
    const uint64_t session = client->mysql_thread_id(client->connection);
    if (!mysql_log_in(server)) {
        server_fail(server, "%s does not accept connections", server->kind->name);
    }
    mysql_await_end(server, session, false);
}

bool mysql_is_mariadb(const struct server_pool *server)
{
    return strstr(server->version, "MariaDB") != NULL;
}

const char *const *
mysql_tool_words(const struct server_pool *server, struct text_pool *pool, const char *program)
{
    const struct server_address address = server->address;
    const char *const words[] = {program,
                                 "--no-defaults",
                                 "--default-character-set=utf8mb4",
                                 text_format(pool, "--user=%s", server->user),
                                 server->is_external
                                     ? text_format(pool, "--port=%d", address.port)
                                     : text_format(pool, "--socket=%s", address.path_or_null),
                                 !server->is_external ? "--host=localhost"
                                 : address.is_ipv6    ? "--host=::1"
                                                      : "--host=127.0.0.1",
                                 NULL};
    return server_words(pool, words);
}

const char *mysql_rejection(const struct server_pool *server)
{
    return mysql_is_mariadb(server) ? "SIGNAL SQLSTATE '23000' SET MYSQL_ERRNO = 4025, "
                                      "MESSAGE_TEXT = 'CONSTRAINT `" SERVER_REJECTION "` failed'"
                                    : "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 3819, "
                                      "MESSAGE_TEXT = 'Check constraint ''" SERVER_REJECTION
                                      "'' is violated.'";
}

bool mysql_is_system_database(struct bytes name)
{
    return words_contain("information_schema mysql performance_schema sys", name);
}

void mysql_list_databases(struct server_pool *server, struct text_pool *pool, struct buffer *names)
{
    for (struct mysql_result list = mysql_select(server, pool, "SHOW DATABASES");
         mysql_next_row(&list);) {
        if (!mysql_is_system_database(list.cells[0])) {
            *BUFFER_ADD(names, const char *) = text_copy(pool, list.cells[0]);
        }
    }
}

/* --- results ----------------------------------------------------------------------------------- */

struct mysql_result mysql_result_of(struct text_pool *pool, const struct server_pool *server)
{
    const struct mysql_client *client = server->client_or_null;
    if (server_has_failed(server) || client->result_or_null == NULL) {
        return (struct mysql_result){0};
    }
    struct mysql_result result = {.column_count = client->mysql_num_fields(client->result_or_null),
                                  .client_or_null = client};
    result.columns = text_memory(pool, result.column_count, sizeof(*result.columns));
    result.cells = text_memory(pool, result.column_count, sizeof(*result.cells));
    const MYSQL_FIELD *fields = client->mysql_fetch_fields(client->result_or_null);
    for (uint32_t i = 0; i < result.column_count; i++) {
        result.columns[i] = (struct mysql_column){
            .name = bytes_of_text(text_copy(pool, bytes_of_text(fields[i].name))),
            .type = fields[i].type,
            .is_binary = fields[i].charsetnr == BINARY_COLLATION,
            .is_key = (fields[i].flags & PRI_KEY_FLAG) != 0};
    }
    return result;
}

bool mysql_next_row(struct mysql_result *result)
{
    const struct mysql_client *client = result->client_or_null;
    MYSQL_ROW row = client == NULL ? NULL : client->mysql_fetch_row(client->result_or_null);
    if (row == NULL) {
        return false;
    }
    const unsigned long *sizes = client->mysql_fetch_lengths(client->result_or_null);
    for (uint32_t i = 0; i < result->column_count; i++) {
        result->cells[i] = (struct bytes){(const uint8_t *)row[i], sizes[i]};
    }
    return true;
}

uint64_t mysql_number(struct bytes cell)
{
    uint64_t number = 0;
    for (size_t i = 0; i < cell.size; i++) {
        number = number * 10 + (uint64_t)(cell.data[i] - '0');
    }
    return number;
}

const char *mysql_exact_columns(struct text_pool *pool, const struct mysql_result *result)
{
    bool has_float = false;
    for (uint32_t i = 0; i < result->column_count; i++) {
        has_float |= result->columns[i].type == MYSQL_TYPE_FLOAT;
    }
    const char *list = NULL;
    for (uint32_t i = 0; has_float && i < result->column_count; i++) {
        list = text_format(pool,
                           result->columns[i].type == MYSQL_TYPE_FLOAT ? "%s%sCAST(%s AS DOUBLE)"
                                                                       : "%s%s%s",
                           i == 0 ? "" : list,
                           i == 0 ? "" : ",",
                           server_quote(pool, result->columns[i].name, '`'));
    }
    return list;
}

struct mysql_result mysql_result_like(struct text_pool *pool,
                                      const struct server_pool *server,
                                      const struct mysql_result *first)
{
    struct mysql_result result = mysql_result_of(pool, server);
    result.columns = result.column_count == first->column_count ? first->columns : result.columns;
    return result;
}

struct bytes mysql_column_name(const struct mysql_result *result, uint32_t index)
{
    return result->columns[index].name;
}

bool mysql_row_key(struct text_pool *pool, const struct mysql_result *result, struct bytes *key)
{
    struct buffer all = {0};
    bool has_key = false;
    for (uint32_t i = 0; i < result->column_count; i++) {
        const struct bytes cell = result->cells[i];
        if (!result->columns[i].is_key) {
            continue;
        }
        buffer_append(&all, bytes_of_text(has_key ? "," : ""));
        has_key = true;
        if (!bytes_is_utf8(cell) || memchr(cell.data, 0, cell.size) != NULL) {
            bytes_to_hex(cell, buffer_extend(&all, 2 * cell.size + 1));
            all.size--;
        } else {
            const bool is_plain = memchr(cell.data, ',', cell.size) == NULL;
            buffer_append(&all, is_plain ? cell : bytes_of_text(server_quote(pool, cell, '"')));
        }
    }
    *key = frame_keep(pool, &all);
    return has_key;
}

/* --- JSON -------------------------------------------------------------------------------------- */

/* The shortest text that means the same float, and the double. */
static void write_float(struct text_pool *pool, struct bytes cell, struct byte_writer *writer)
{
    const char *exact = text_copy(pool, cell);
    const double value = strtod(exact, NULL);
    char shortest[32] = "";
    for (int digits = 1; digits <= FLOAT_DIGITS_MAX; digits++) {
        (void)snprintf(shortest, sizeof(shortest), "%.*g", digits, value);
        const double back = (double)strtof(shortest, NULL);
        if (back <= value && back >= value) {
            break;
        }
    }
    format_append(writer, VALUES_ANY "[%s,%s]}", shortest, exact);
}

/* BOOLEAN is TINYINT(1). */
static void
write_integer(const struct mysql_column *column, struct bytes cell, struct byte_writer *writer)
{
    while (cell.size > 1 && cell.data[0] == '0' && cell.data[1] != '.') { /* ZEROFILL */
        cell = frame_from(cell, 1);
    }
    const bool may_be_boolean =
        !column->is_plain && (column->type == MYSQL_TYPE_TINY || column->type == MYSQL_TYPE_BIT);
    if (may_be_boolean && (words_equal(cell, "0") || words_equal(cell, "1"))) {
        byte_writer_text(writer,
                         cell.data[0] == '1' ? VALUES_ANY "[1,true]}" : VALUES_ANY "[0,false]}");
    } else {
        byte_writer_bytes(writer, cell);
    }
}

static void write_cell(struct text_pool *pool,
                       const struct mysql_column *column,
                       struct bytes cell,
                       struct byte_writer *writer)
{
    const enum enum_field_types type = column->type;
    if (cell.data == NULL) {
        byte_writer_text(writer, "null");
    } else if (type == MYSQL_TYPE_FLOAT) {
        write_float(pool, cell, writer);
    } else if (type <= MYSQL_TYPE_DOUBLE || type == MYSQL_TYPE_LONGLONG ||
               type == MYSQL_TYPE_INT24 || type == MYSQL_TYPE_YEAR ||
               type == MYSQL_TYPE_NEWDECIMAL) {
        write_integer(column, cell, writer);
    } else if (type == MYSQL_TYPE_BIT) {
        unsigned long long bits = 0;
        for (size_t i = 0; i < cell.size; i++) {
            bits = bits << 8 | cell.data[i];
        }
        write_integer(column, bytes_of_text(text_format(pool, "%llu", bits)), writer);
    } else if ((type == MYSQL_TYPE_DATETIME || type == MYSQL_TYPE_TIMESTAMP) &&
               cell.size > DATE_SIZE) {
        format_append(writer,
                      "\"%.10sT%.*s%s\"",
                      (const char *)cell.data,
                      FORMAT_BYTES(frame_from(cell, DATE_SIZE + 1)),
                      type == MYSQL_TYPE_TIMESTAMP ? "Z" : "");
    } else if (column->is_binary && type != MYSQL_TYPE_DATE && type != MYSQL_TYPE_TIME &&
               type != MYSQL_TYPE_JSON) {
        span_quote(base64_encode(cell, text_memory(pool, base64_size(cell.size) + 1, 1)), writer);
    } else {
        span_quote(cell, writer);
    }
}

static void
write_row(struct text_pool *pool, const struct mysql_result *result, struct byte_writer *writer)
{
    for (uint32_t i = 0; i < result->column_count; i++) {
        struct mysql_column column = result->columns[i];
        column.is_plain = result->is_plain;
        column.type =
            column.is_plain && column.type == MYSQL_TYPE_FLOAT ? MYSQL_TYPE_DOUBLE : column.type;
        byte_writer_u8(writer, i == 0 ? '{' : ',');
        span_quote(column.name, writer);
        byte_writer_u8(writer, ':');
        write_cell(pool, &column, result->cells[i], writer);
    }
    byte_writer_u8(writer, '}');
}

struct bytes mysql_row_as_json(struct text_pool *pool, const struct mysql_result *result)
{
    struct byte_writer writer = {.size = 2, .overflowed = true};
    for (uint32_t i = 0; i < result->column_count; i++) { /* a guess that mostly fits */
        writer.size +=
            result->columns[i].name.size + result->cells[i].size + sizeof("\"\":null,  ");
    }
    while (writer.overflowed) {
        const size_t size = writer.size;
        byte_writer_init(&writer, text_memory(pool, size, 1), size);
        write_row(pool, result, &writer);
    }
    return byte_writer_view(&writer);
}
