/* MySQL or MariaDB, for the service `mysql`. Each runs without accounts, on a Unix socket. */
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/servers/mariadb_tables.h"
#include "sim/servers/mysql_client.h"
#include "sim/servers/mysql_scripts.h"

#include <inttypes.h>
#include <signal.h>
#include <unistd.h>

#define INNODB_LOCK_WAIT_TIMEOUT SECONDS(50)

enum {
    ERROR_ROLLED_BACK = 1402, /* a prepared transaction without changes */
    ERROR_CHECK_NOT_ALLOWED = 1901,
    ERROR_CHECK_NOT_ALLOWED_IN_MYSQL = 3818,
};

/* A commit reaches the kernel before its response, so it survives a kill. No timer may fire. */
static const char *const *
words_of(struct server_pool *server, struct text_pool *pool, const char *mode)
{
    const char *const words[] = {server->program,
                                 "--no-defaults",
                                 mode,
                                 text_format(pool, "--socket=%s", server->address.path_or_null),
                                 text_format(pool, "--secure-file-priv=%s", server->folder),
                                 "--character-set-server=utf8mb4",
                                 "--default-time-zone=+00:00",
                                 "--max-allowed-packet=64M",
                                 "--max-connections=1000",
                                 "--innodb-flush-log-at-trx-commit=2",
                                 "--innodb-flush-method=nosync",
                                 "--innodb-file-per-table=0",
                                 "--innodb-doublewrite=0",
                                 "--innodb-use-native-aio=0",
                                 "--innodb-stats-persistent=0",
                                 "--innodb-buffer-pool-load-at-startup=0",
                                 "--innodb-lock-wait-timeout=100000000",
                                 "--lock-wait-timeout=31536000",
                                 "--connect-timeout=31536000",
                                 "--net-read-timeout=31536000",
                                 "--net-write-timeout=31536000",
                                 geteuid() == 0 ? "--user=root" : NULL,
                                 NULL};
    return server_words(pool, words);
}

static const char *const *
mariadb_words_of(struct server_pool *server, struct text_pool *pool, const char *mode)
{
    const char *const words[] = {text_format(pool, "--datadir=%s", server->folder),
                                 "--skip-grant-tables",
                                 "--enforce-storage-engine=InnoDB",
                                 "--innodb-log-file-size=32M",
                                 "--debug-no-sync",
                                 NULL};
    return server_join_words(pool, words_of(server, pool, mode), words);
}

/* A data folder survives a kill only after a clean shutdown. */
static const char *const *mariadb_create_words(struct server_pool *server, struct text_pool *pool)
{
    return mariadb_words_of(server, pool, "--bootstrap");
}

static const char *const *mariadb_start_words(struct server_pool *server, struct text_pool *pool)
{
    return mariadb_words_of(server, pool, "--skip-networking");
}

/* MySQL wants an empty data folder. It cannot do without system tables, but it ignores their accounts. */
static const char *const *
mysql_words_of(struct server_pool *server, struct text_pool *pool, const char *mode)
{
    const char *const words[] = {text_format(pool, "--datadir=%s/data", server->folder),
                                 "--skip-networking",
                                 "--loose-mysqlx=OFF",
                                 "--skip-log-bin",
                                 "--performance-schema=OFF",
                                 "--auto-generate-certs=OFF",
                                 "--tls-version=",
                                 "--local-infile",
                                 "--innodb-redo-log-capacity=32M",
                                 NULL};
    return server_join_words(pool, words_of(server, pool, mode), words);
}

static const char *const *mysql_create_words(struct server_pool *server, struct text_pool *pool)
{
    return mysql_words_of(server, pool, "--initialize-insecure");
}

static const char *const *mysql_start_words(struct server_pool *server, struct text_pool *pool)
{
    return mysql_words_of(server, pool, "--skip-grant-tables");
}

/* --- sessions ------------------------------------------------------------------------------------ */

static bool has_row(struct server_pool *server, struct text_pool *pool, const char *query)
{
    struct mysql_result result = mysql_select(server, pool, query);
    return mysql_next_row(&result);
}

/* The tables of information_schema show locks only as they were up to 100 ms ago. */
static bool is_blocked(struct server_pool *server, uint64_t session)
{
    struct text_pool pool = {0};
    struct mysql_result status = mysql_select(server, &pool, "SHOW ENGINE INNODB STATUS");
    struct bytes text =
        mysql_next_row(&status) && status.column_count > 2 ? status.cells[2] : ((struct bytes){0});
    const char *thread = text_format(&pool, " thread id %" PRIu64 ",", session);
    bool is = false;
    bool waits = false;
    for (text = frame_from(text, frame_find(text, "LIST OF TRANSACTIONS")); text.size > 0 && !is;) {
        struct bytes line = words_split(&text, '\n');
        waits = words_skip(&line, "LOCK WAIT") || (waits && !words_skip(&line, "---TRANSACTION"));
        is = waits && (words_skip(&line, "MariaDB") || words_skip(&line, "MySQL")) &&
             words_skip(&line, thread);
    }
    is =
        is || has_row(server,
                      &pool,
                      text_format(&pool,
                                  "SELECT 1 FROM information_schema.processlist WHERE id = %" PRIu64
                                  " AND (state LIKE 'Waiting for %% lock' OR state = 'User lock')",
                                  session));
    text_pool_fini(&pool);
    return is;
}

static void cancel_statement(struct server_pool *server, uint64_t session)
{
    struct text_pool pool = {0};
    mysql_run(server, text_format(&pool, "KILL QUERY %" PRIu64, session));
    text_pool_fini(&pool);
}

/* The server closes the socket before it rolls back. */
static void end_session(struct server_pool *server, struct channel *channel)
{
    const bool is_busy = channel->state == CHANNEL_BUSY;
    if (!is_busy) {
        channel_drain(channel, SERVER_PATIENCE_MS);
    }
    if (channel->dialogue.session != 0) {
        mysql_await_end(server, channel->dialogue.session, is_busy);
    }
}

/* Stored routines need the system tables. mariadb-install-db would make them, but it also changes the modes
 * of installed files. So this runs its script, which lies beside the character sets. */
static void create_system_tables(struct server_pool *server, struct text_pool *pool)
{
    struct mysql_result charsets = mysql_select(server, pool, "SELECT @@character_sets_dir");
    const char *folder = mysql_next_row(&charsets) ? text_copy(pool, charsets.cells[0]) : "";
    struct bytes script = {0};
    if (file_read(pool, text_format(pool, "%s../mariadb_system_tables.sql", folder), &script) !=
            ERR_OK &&
        file_read(pool, text_format(pool, "%s../mysql_system_tables.sql", folder), &script) !=
            ERR_OK) {
        server_fail(server, "MariaDB has no script of its system tables beside %s", folder);
    }
    if (mysql_try(server,
                  text_format(pool,
                              "SET enforce_storage_engine = NULL; CREATE DATABASE mysql; USE "
                              "mysql; %s\nFLUSH TABLES",
                              text_copy(pool, script))) != 0) {
        mysql_fail(server, "the script of its system tables");
    }
    mysql_renew_session(server);
}

static bool mariadb_log_in(struct server_pool *server)
{
    struct text_pool pool = {0};
    const bool is_ready = mysql_log_in(server);
    if (is_ready && !server->is_external &&
        !has_row(server, &pool, "SHOW DATABASES LIKE 'mysql'")) {
        create_system_tables(server, &pool);
    }
    text_pool_fini(&pool);
    return is_ready;
}

static const char *hex_of(struct text_pool *pool, struct bytes data)
{
    char *hex = text_memory(pool, 2 * data.size + 1, 1);
    bytes_to_hex(data, hex);
    return hex;
}

/* Each as an XA statement takes it. */
static void list_prepared(struct server_pool *server, struct text_pool *pool, struct buffer *names)
{
    for (struct mysql_result list = mysql_select(server, pool, "XA RECOVER");
         list.column_count > 3 && mysql_next_row(&list);) {
        const struct bytes data = list.cells[3];
        const uint64_t split = mysql_number(list.cells[1]);
        const size_t size = split < data.size ? (size_t)split : data.size;
        *BUFFER_ADD(names, struct bytes) =
            bytes_of_text(text_format(pool,
                                      "x'%s',x'%s',%s",
                                      hex_of(pool, (struct bytes){data.data, size}),
                                      hex_of(pool, frame_from(data, size)),
                                      text_copy(pool, list.cells[0])));
    }
}

/* --- contents ------------------------------------------------------------------------------------ */

static const char *
table_of(const struct server_pool *server, struct text_pool *pool, const char *name)
{
    return server_table(
        pool,
        strchr(name, '.') != NULL ? name : text_format(pool, "%s.%s", server->database, name),
        '`');
}

/* On a server at a URL, what sinkproof has not created stops it before it removes anything. */
static void
refuse_others(struct server_pool *server, struct text_pool *pool, const char *own_or_null)
{
    struct buffer names = {0};
    mysql_list_databases(server, pool, &names);
    for (uint32_t i = 0; i < BUFFER_COUNT(&names, const char *); i++) {
        const char *name = *BUFFER_AT(&names, const char *, i);
        if (own_or_null == NULL || strcmp(name, own_or_null) != 0) {
            server_refuse(server, "the database", bytes_of_text(name));
        }
    }
    buffer_fini(&names);
}

static void clear(struct server_pool *server, struct text_pool *pool)
{
    if (server->is_external) {
        refuse_others(server, pool, server->database);
    }
    for (uint64_t other = 0;
         server->is_taken_over && (other = mysql_find_session(server, 0)) != 0;) {
        mysql_await_end(server, other, true);
    }
    struct buffer names = {0};
    list_prepared(server, pool, &names);
    for (uint32_t i = 0; i < BUFFER_COUNT(&names, struct bytes); i++) {
        const char *statement = text_format(
            pool, "XA ROLLBACK %s", (const char *)BUFFER_AT(&names, struct bytes, i)->data);
        const uint32_t error = mysql_try(server, statement);
        if (error != 0 && error != ERROR_ROLLED_BACK) {
            mysql_fail(server, statement);
        }
    }
    names.size = 0;
    if (server->is_external) {
        *BUFFER_ADD(&names, const char *) = server->database;
    } else {
        mysql_list_databases(server, pool, &names);
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(&names, const char *); i++) {
        mysql_run(
            server,
            text_format(
                pool,
                "SET lock_wait_timeout = 30; DROP DATABASE IF EXISTS %s; SET lock_wait_timeout = 0",
                server_quote(pool, bytes_of_text(*BUFFER_AT(&names, const char *, i)), '`')));
    }
    buffer_fini(&names);
}

/* XA transactions belong to the whole server, and any session can roll them back. */
static void claim(struct server_pool *server)
{
    struct text_pool pool = {0};
    refuse_others(server, &pool, NULL);
    struct buffer names = {0};
    list_prepared(server, &pool, &names);
    if (names.size > 0) {
        server_refuse(server, "the prepared transaction", *BUFFER_AT(&names, struct bytes, 0));
    }
    mysql_run(server, "CREATE DATABASE " SERVER_DATABASE);
    buffer_fini(&names);
    text_pool_fini(&pool);
}

static void vacate(struct server_pool *server)
{
    struct text_pool pool = {0};
    clear(server, &pool);
    text_pool_fini(&pool);
}

/* Hexadecimal literals need no escapes. CHECK cannot name an AUTO_INCREMENT column. */
static void reject_rows(struct server_pool *server,
                        struct text_pool *pool,
                        const struct server_contents *contents,
                        uint32_t index)
{
    struct buffer list = {0};
    for (uint32_t i = 0; i < contents->rejected_count; i++) {
        buffer_append(&list,
                      bytes_of_text(text_format(pool,
                                                "%s_utf8mb4 x'%s'",
                                                i == 0 ? "" : ",",
                                                hex_of(pool, contents->rejected_keys[i]))));
    }
    const char *keys = (const char *)frame_keep(pool, &list).data;
    const char *table = table_of(server, pool, contents->destinations[index]);
    const char *column = server_quote(pool, bytes_of_text(contents->key_column), '`');
    const char *check = text_format(pool,
                                    "ALTER TABLE %s ADD CONSTRAINT " SERVER_REJECTION "_%" PRIu32
                                    " CHECK (%s NOT IN (%s))",
                                    table,
                                    index,
                                    column,
                                    keys);
    const uint32_t error = mysql_try(server, check);
    if (error == ERROR_CHECK_NOT_ALLOWED || error == ERROR_CHECK_NOT_ALLOWED_IN_MYSQL) {
        mysql_run(server,
                  text_format(pool,
                              "CREATE TRIGGER %s." SERVER_REJECTION "_%" PRIu32
                              " BEFORE INSERT ON %s FOR EACH ROW IF NEW.%s IN (%s) THEN %s; END IF",
                              server_table(pool, server->database, '`'),
                              index,
                              table,
                              column,
                              keys,
                              mysql_rejection(server)));
    } else if (error != 0) {
        mysql_fail(server, "a constraint that rejects rows (see --set workload.poison.service=0)");
    }
}

static void create_databases(struct server_pool *server, const struct server_contents *contents)
{
    struct text_pool pool = {0};
    clear(server, &pool);
    mysql_run(server,
              text_format(&pool,
                          "CREATE DATABASE %s",
                          server_quote(&pool, bytes_of_text(server->database), '`')));
    for (const char *const *name = contents->destinations; *name != NULL; name++) {
        struct bytes table = bytes_of_text(*name);
        const char *database = server_quote(&pool, words_split(&table, '.'), '`');
        if (table.size > 0 && server->is_external) {
            server->is_users_problem = true;
            server_fail(server,
                        "with --server URL, the destination must be a table without a database");
        } else if (table.size > 0) {
            mysql_run(server, text_format(&pool, "CREATE DATABASE IF NOT EXISTS %s", database));
        }
    }
    text_pool_fini(&pool);
}

/* A worker's scripts wait for its first login; see mariadb_see_request. */
static void reset(struct server_pool *server, const struct server_contents *contents)
{
    struct text_pool pool = {0};
    create_databases(server, contents);
    while ((contents->script_count == 0 || server->has_login) && !server_has_failed(server) &&
           !mysql_run_scripts(server)) {
        create_databases(server, contents); /* at most once */
    }
    for (uint32_t i = 0; contents->expects_destinations && contents->destinations[i] != NULL; i++) {
        const char *name = contents->destinations[i];
        if (mysql_try(server,
                      text_format(
                          &pool, "SELECT 1 FROM %s LIMIT 0", table_of(server, &pool, name))) != 0) {
            server->is_users_problem = true;
            server_fail(server, "the schema creates no table \"%s\"", name);
        }
        if (contents->rejected_count > 0) {
            reject_rows(server, &pool, contents, i);
        }
    }
    text_pool_fini(&pool);
}

static enum server_reading read_rows(struct server_pool *server,
                                     struct text_pool *pool,
                                     const char *destination,
                                     struct server_cursor *cursor,
                                     struct buffer *rows)
{
    (void)cursor;
    const char *table = table_of(server, pool, destination);
    uint32_t error = mysql_try(server, text_format(pool, "SELECT * FROM %s", table));
    struct mysql_result result = mysql_result_of(pool, server);
    const char *exact = mysql_exact_columns(pool, &result);
    if (exact != NULL) {
        error = mysql_try(server, text_format(pool, "SELECT %s FROM %s", exact, table));
        result = mysql_result_like(pool, server, &result);
    }
    if (error != 0 && error != MYSQL_NO_TABLE && error != MYSQL_NO_DATABASE &&
        error != MYSQL_LOCK_TIMEOUT) {
        mysql_fail(server, "reading the destination");
    }
    while (mysql_next_row(&result)) {
        *BUFFER_ADD(rows, struct bytes) = mysql_row_as_json(pool, &result);
    }
    return error == MYSQL_LOCK_TIMEOUT || server_has_failed(server) ? SERVER_READ_NOTHING
                                                                    : SERVER_READ_ALL;
}

#define EITHER_SERVER                                                                              \
    .service = "mysql", .protocol = &protocol_mysql,                                               \
    .folders = "/usr/sbin /usr/libexec /usr/local/sbin",                                           \
    .install_hint = "on Debian or Ubuntu, `apt-get install mariadb-server-core` installs it "      \
                    "without a service",                                                           \
    .socket_or_null = "socket", .schemes_or_null = "mysql mariadb", .default_port = 3306,          \
    .process = {.stop_signal = SIGKILL}, .survives_kill = true,                                    \
    .lock_timeout = INNODB_LOCK_WAIT_TIMEOUT, .log_out_or_null = mysql_log_out, .reset = reset,    \
    .read = read_rows, .list_prepared = list_prepared, .is_blocked = is_blocked,                   \
    .cancel_statement = cancel_statement, .end_session = end_session, .claim = claim,              \
    .vacate = vacate, .dump = mysql_dump, .scan = mariadb_scan,                                    \
    .reject_texts = mariadb_reject_texts, .see_request = mariadb_see_request

const struct server_kind server_mariadb = {
    .name = "MariaDB",
    .program = "mariadbd",
    .create_words_or_null = mariadb_create_words,
    .start_words = mariadb_start_words,
    .log_in = mariadb_log_in,
    EITHER_SERVER,
};

const struct server_kind server_mysql = {
    .name = "MySQL",
    .program = "mysqld",
    .create_words_or_null = mysql_create_words,
    .start_words = mysql_start_words,
    .log_in = mysql_log_in,
    EITHER_SERVER,
};
