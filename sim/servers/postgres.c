/* A real PostgreSQL server, on a Unix socket. Every login leads to one database, as a superuser. */
#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): realpath */
#include "sim/os/words.h"
#include "sim/servers/clock.h"
#include "sim/servers/postgres_client.h"
#include "sim/servers/postgres_scripts.h"
#include "sim/servers/postgres_tables.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#define RESETS_PER_DATABASE 200u /* its catalogs keep every dropped table, without a vacuum */
#define SCRIPT_ATTEMPTS_MAX 64u

#define CURSOR_ROWS_MIN   64u /* fewer are read whole */
#define CURSOR_MISSES_MAX 8u

#define CREATE_DATABASE "CREATE DATABASE " SERVER_DATABASE " TEMPLATE template0"
#define CHECKSUM        "hashtid(t.ctid)::int8 + 4294967296"
#define OTHER_SESSIONS                                                                             \
    " FROM pg_stat_activity WHERE datname = '" SERVER_DATABASE "' AND pid <> pg_backend_pid()"

static const char *const *create_words(struct server_pool *server, struct text_pool *pool)
{
    char path[PATH_MAX];
    const char *program = realpath(server->program, path) != NULL ? path : server->program;
    const char *const words[] = {
        text_format(pool, "%.*s/initdb", (int)(strrchr(program, '/') - program), program),
        "--pgdata=data",
        text_format(pool, "--username=%s", server->user),
        "--auth=trust",
        "--encoding=UTF8",
        "--no-locale",
        "--no-sync",
        "--wal-segsize=4",
        NULL};
    return server_words(pool, words);
}

/* A commit reaches the kernel before its response, so it survives a kill. No timer may fire, but
 * that which looks for deadlocks does so at once. */
static const char *const *start_words(struct server_pool *server, struct text_pool *pool)
{
    const char *const words[] = {
        server->program,
        "-D",
        "data",
        "--port=5432",
        "--listen_addresses=",
        text_format(pool, "--unix_socket_directories=\"%s\"", server->folder),
        "--fsync=off",
        "--full_page_writes=off",
        "--max_wal_size=16MB",
        "--min_wal_size=8MB",
        "--shared_buffers=32MB",
        "--dynamic_shared_memory_type=mmap",
        "--max_connections=300",
        "--max_prepared_transactions=300",
        "--max_parallel_workers=0",
        "--max_logical_replication_workers=0",
        "--autovacuum=off",
        "--jit=off",
        "--restart_after_crash=off",
        "--deadlock_timeout=1ms",
        "--authentication_timeout=600s",
        "--timezone=UTC",
        "--log_min_messages=fatal",
        "--log_min_error_statement=panic",
        NULL};
    return server_words(pool, words);
}

static bool has_row(struct server_pool *server, const char *query)
{
    struct postgres_rows rows = postgres_run(server, query);
    return postgres_next(&rows);
}

/* The database is created by the first reset. */
static bool log_in(struct server_pool *server)
{
    return postgres_log_in(server, "postgres") &&
           (!has_row(server, "SELECT FROM pg_database WHERE datname = '" SERVER_DATABASE "'") ||
            postgres_log_in(server, server->database));
}

/* --- sessions ------------------------------------------------------------------------------------ */

/* A wait that leads back to the session is a deadlock, which the server is about to end. It looks for one
 * once its clock has passed deadlock_timeout. */
static bool is_blocked(struct server_pool *server, uint64_t session)
{
    struct text_pool pool = {0};
    struct postgres_rows rows =
        postgres_run(server,
                     text_format(&pool,
                                 "WITH RECURSIVE b(pid) AS (SELECT unnest(pg_blocking_pids(%" PRIu64
                                 ")) UNION SELECT unnest(pg_blocking_pids(pid)) FROM b) "
                                 "SELECT bool_and(pid <> %" PRIu64 ") FROM b",
                                 session,
                                 session));
    text_pool_fini(&pool);
    const struct bytes waits = postgres_next(&rows) ? postgres_cell(&rows, 0) : ((struct bytes){0});
    if (waits.size > 0) {
        server_clock_advance(server, MS(2));
    }
    return words_equal(waits, "t");
}

static void signal_session(struct server_pool *server, const char *verb, uint64_t session)
{
    struct text_pool pool = {0};
    (void)postgres_run(server,
                       text_format(&pool, "SELECT pg_%s_backend(%" PRIu64 ")", verb, session));
    text_pool_fini(&pool);
}

static void cancel_statement(struct server_pool *server, uint64_t session)
{
    signal_session(server, "cancel", session);
}

/* A server process closes its socket last of all. */
static void end_session(struct server_pool *server, struct channel *channel)
{
    if (channel->state == CHANNEL_BUSY && channel->dialogue.session != 0) {
        signal_session(server, "terminate", channel->dialogue.session);
    }
    channel_drain(channel, SERVER_PATIENCE_MS);
}

/* Every login leads to sinkproof's role and database, so it lacks the settings of those that it names. The
 * most specific one wins: https://www.postgresql.org/docs/15/sql-alterrole.html */
static struct bytes
with_own_commit_mode(struct server_pool *server, struct text_pool *pool, struct bytes login)
{
    const struct bytes user = postgres_login_parameter(login, "user");
    const struct bytes database = postgres_login_parameter(login, "database");
    if (user.size == 0 || !bytes_is_utf8(user) || !bytes_is_utf8(database) ||
        frame_find(login, "synchronous_commit") < login.size) {
        return login;
    }
    const char *mode = postgres_first_cell(
        server,
        pool,
        text_format(pool,
                    "SELECT split_part(c, '=', 2) FROM pg_db_role_setting LEFT JOIN pg_roles r ON "
                    "r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase, "
                    "unnest(setconfig) c WHERE c ~ '^synchronous_commit=' AND (setrole = 0 OR "
                    "rolname IN (%s, current_user)) AND (setdatabase = 0 OR datname IN (%s, "
                    "current_database())) ORDER BY setrole = 0, setdatabase = 0",
                    server_quote(pool, user, '\''),
                    server_quote(pool, database.size > 0 ? database : user, '\'')));
    return mode[0] == '\0' ? login : postgres_login_with(pool, login, "synchronous_commit", mode);
}

/* SHOW takes no snapshot. It has a statement and a portal of its own, so the client's unnamed ones stay. A
 * server at a URL may have the setting off only because it is for tests. */
static struct bytes ask_settings(struct server_pool *server,
                                 struct text_pool *pool,
                                 struct channel *channel,
                                 struct bytes request,
                                 struct buffer *output)
{
    /* Parse, Bind, Execute, Close of the portal and of the statement, and Sync. */
    /* clang-format off */
    static const char question[] = "P\0\0\0\x28" "sinkproof\0" "SHOW synchronous_commit\0" "\0\0"
                                   "B\0\0\0\x1e" "sinkproof\0" "sinkproof\0" "\0\0\0\0\0\0"
                                   "E\0\0\0\x12" "sinkproof\0" "\0\0\0\0"
                                   "C\0\0\0\x0f" "Psinkproof\0"
                                   "C\0\0\0\x0f" "Ssinkproof\0"
                                   "S\0\0\0\x04";
    /* clang-format on */
    struct dialogue *dialogue = &channel->dialogue;
    if (!dialogue->is_ready || channel_has_ended(channel)) {
        const bool is_login = dialogue->session == 0 && server->user != NULL;
        return is_login && !server->is_external ? with_own_commit_mode(server, pool, request)
                                                : request;
    }
    channel_send(channel, (struct bytes){(const uint8_t *)question, sizeof(question) - 1});
    channel_wait(channel, SERVER_PATIENCE_MS);
    if (channel->state != CHANNEL_IDLE) {
        server_fail(server, "PostgreSQL did not tell a session's synchronous_commit");
    }
    dialogue->is_asynchronous =
        postgres_response_says(channel_response(channel), "off", output) &&
        !(server->is_external &&
          strcmp(postgres_first_cell(server, pool, "SHOW synchronous_commit"), "off") == 0);
    return request;
}

static void add_cells(struct text_pool *pool, struct postgres_rows rows, struct buffer *cells)
{
    while (postgres_next(&rows)) {
        *BUFFER_ADD(cells, struct bytes) = bytes_of_text(text_copy(pool, postgres_cell(&rows, 0)));
    }
}

static void list_prepared(struct server_pool *server, struct text_pool *pool, struct buffer *names)
{
    add_cells(pool,
              postgres_run(server, "SELECT quote_literal(gid) FROM pg_prepared_xact() ORDER BY 1"),
              names);
}

/* --- contents ------------------------------------------------------------------------------------ */

/* Run each statement that a query returns. */
static void run_each(struct server_pool *server, struct text_pool *pool, const char *query)
{
    struct buffer statements = {0};
    add_cells(pool, postgres_run(server, query), &statements);
    for (uint32_t i = 0; i < BUFFER_COUNT(&statements, struct bytes); i++) {
        (void)postgres_run(server, (const char *)BUFFER_AT(&statements, struct bytes, i)->data);
    }
    buffer_fini(&statements);
}

static void end_others(struct server_pool *server, struct text_pool *pool)
{
    for (int waited = 0; server->is_taken_over &&
                         has_row(server, "SELECT pg_terminate_backend(pid)" OTHER_SESSIONS);
         waited++) {
        if (waited > SERVER_PATIENCE_MS) {
            server_fail(server, "PostgreSQL does not end a session");
        }
        (void)poll(NULL, 0, 1);
    }
    run_each(server,
             pool,
             "SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = "
             "'" SERVER_DATABASE "'");
}

static void switch_to(struct server_pool *server, const char *database)
{
    if (!server_has_failed(server) && !postgres_log_in(server, database)) {
        server_fail(server, "PostgreSQL does not accept connections");
    }
}

static void
refuse_any(struct server_pool *server, struct text_pool *pool, const char *what, const char *query)
{
    const struct bytes name = bytes_of_text(postgres_first_cell(server, pool, query));
    if (name.size > 0) {
        server_refuse(server, what, name);
    }
}

static void claim(struct server_pool *server)
{
    struct text_pool pool = {0};
    refuse_any(server,
               &pool,
               "the database",
               "SELECT datname FROM pg_database WHERE datname NOT IN ('postgres', 'template0', "
               "'template1')");
    refuse_any(
        server,
        &pool,
        "the table",
        "SELECT relname FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p', 'm', 'f')");
    refuse_any(server,
               &pool,
               "the prepared transaction",
               "SELECT quote_literal(gid) FROM pg_prepared_xacts");
    (void)postgres_run(server, CREATE_DATABASE);
    switch_to(server, server->database);
    text_pool_fini(&pool);
}

static void vacate(struct server_pool *server)
{
    struct text_pool pool = {0};
    end_others(server, &pool);
    switch_to(server, "postgres");
    (void)postgres_run(server, "DROP DATABASE IF EXISTS " SERVER_DATABASE);
    text_pool_fini(&pool);
}

static void create_database(struct server_pool *server)
{
    vacate(server);
    (void)postgres_run(server, CREATE_DATABASE);
    switch_to(server, server->database);
}

/* All databases and roles that are not the system's. */
static void drop_others(struct server_pool *server, struct text_pool *pool)
{
    if (!server->is_external) {
        vacate(server);
        run_each(server,
                 pool,
                 "SELECT format('DROP DATABASE %I', datname) FROM pg_database WHERE oid >= 16384");
        run_each(server,
                 pool,
                 "SELECT format('DROP ROLE %I', rolname) FROM pg_authid WHERE oid >= 16384");
        (void)postgres_run(server, "ALTER ROLE CURRENT_USER RESET ALL");
    }
}

/* A new database takes ten times as long. False if something outside the schemas has changed. */
static bool drop_schemas(struct server_pool *server, struct text_pool *pool)
{
    if (has_row(
            server,
            "SELECT WHERE current_database() <> '" SERVER_DATABASE "' UNION ALL "
            "SELECT FROM pg_db_role_setting UNION ALL SELECT FROM pg_event_trigger WHERE evtname "
            "!~ '^sinkproof_' UNION ALL "
            "SELECT FROM pg_largeobject_metadata UNION ALL SELECT FROM pg_database WHERE oid >= "
            "16384 AND datname <> current_database()")) {
        return false;
    }
    run_each(server,
             pool,
             "SELECT format('DROP SCHEMA IF EXISTS %I CASCADE', nspname) FROM pg_namespace WHERE "
             "nspname !~ '^pg_' "
             "AND nspname <> 'information_schema'");
    (void)postgres_run(server, "CREATE SCHEMA public; GRANT ALL ON SCHEMA public TO public");
    return true;
}

/* The sink creates this table, so an event trigger adds the constraint once the key's column exists. */
static const char *
when_created(struct text_pool *pool, const char *table, const char *column, const char *statement)
{
    const char *body = text_format(
        pool,
        "BEGIN IF EXISTS (SELECT FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE "
        "attrelid = to_regclass(%s) AND attname = %s AND relkind IN ('r', 'p') AND NOT EXISTS "
        "(SELECT FROM pg_constraint WHERE conrelid = attrelid AND conname = '" SERVER_REJECTION
        "')) THEN %s; END IF; END",
        server_quote(pool, bytes_of_text(table), '\''),
        server_quote(pool, bytes_of_text(column), '\''),
        statement);
    const char *name = text_format(pool, "sinkproof_%" PRIx64, digest_bytes(bytes_of_text(table)));
    return text_format(pool,
                       "CREATE FUNCTION public.%s() RETURNS event_trigger LANGUAGE plpgsql SET "
                       "search_path FROM CURRENT AS %s; CREATE EVENT TRIGGER %s ON "
                       "ddl_command_end EXECUTE FUNCTION public.%s()",
                       name,
                       server_quote(pool, bytes_of_text(body), '\''),
                       name,
                       name);
}

static void reject_rows(struct server_pool *server,
                        struct text_pool *pool,
                        const struct server_contents *contents,
                        const char *table)
{
    struct buffer keys = {0};
    for (uint32_t i = 0; i < contents->rejected_count; i++) {
        buffer_append(&keys, bytes_of_text(i == 0 ? "" : ","));
        buffer_append(&keys, bytes_of_text(server_quote(pool, contents->rejected_keys[i], '\'')));
    }
    const char *statement =
        text_format(pool,
                    "ALTER TABLE %s ADD CONSTRAINT " SERVER_REJECTION " CHECK (%s NOT IN (%s))",
                    table,
                    server_quote(pool, bytes_of_text(contents->key_column), '"'),
                    (const char *)frame_keep(pool, &keys).data);
    if (!postgres_try(server,
                      contents->expects_destinations
                          ? statement
                          : when_created(pool, table, contents->key_column, statement))) {
        postgres_fail(server,
                      "a constraint that rejects rows (see --set workload.poison.service=0)");
    }
}

static void reset(struct server_pool *server, const struct server_contents *contents)
{
    struct text_pool pool = {0};
    end_others(server, &pool);
    if (server->reset_count % RESETS_PER_DATABASE == 0 || !drop_schemas(server, &pool)) {
        drop_others(server, &pool);
        create_database(server);
    }
    for (uint32_t i = 0; !server_has_failed(server) && !postgres_run_scripts(server); i++) {
        if (i == SCRIPT_ATTEMPTS_MAX) {
            server->is_users_problem = true;
            server_fail(server, "the scripts name roles or databases that cannot be created");
        }
        create_database(server);
    }
    for (const char *const *name = contents->destinations; *name != NULL; name++) {
        const char *table = server_table(&pool, *name, '"');
        if (contents->expects_destinations &&
            !postgres_try(server, text_format(&pool, "SELECT FROM %s LIMIT 0", table))) {
            server->is_users_problem = true;
            server_fail(server, "the schema creates no table \"%s\"", *name);
        }
        if (contents->rejected_count > 0) {
            reject_rows(server, &pool, contents, table);
        }
    }
    text_pool_fini(&pool);
}

static void add_rows(struct text_pool *pool, struct postgres_rows found, struct buffer *rows)
{
    while (postgres_next(&found)) {
        *BUFFER_ADD(rows, struct bytes) = postgres_plain_row(pool, &found);
    }
}

static uint64_t number_of(struct bytes cell)
{
    uint64_t number = 0;
    for (size_t i = 0; i < cell.size; i++) {
        number = number * 10 + (uint64_t)(cell.data[i] - '0');
    }
    return number;
}

/* Reading a growing table whole after each commit would cost the square of its size. This asks for the
 * rows that the last snapshot could not see, and for a checksum of the places of all rows. That shows
 * whether a row has gone or been missed. False if the table must be read whole. */
static bool read_new_rows(struct server_pool *server,
                          struct text_pool *pool,
                          const char *table,
                          struct server_cursor *cursor,
                          struct buffer *rows)
{
    const bool is_first = cursor->snapshot[0] == '\0';
    const char *filter =
        is_first
            ? ""
            : text_format(
                  pool,
                  " WHERE age(t.xmin) <= (SELECT age(pg_snapshot_xmax('%s')::xid)) OR t.xmin = "
                  "ANY(ARRAY(SELECT pg_snapshot_xip('%s')::xid))",
                  cursor->snapshot,
                  cursor->snapshot);
    (void)postgres_try(
        server,
        text_format(
            pool,
            "LOCK %s IN ACCESS SHARE MODE NOWAIT; SELECT * FROM %s LIMIT 0; SELECT sum(" CHECKSUM
            "), pg_current_snapshot() FROM %s t; SELECT to_json(t.*), " CHECKSUM " FROM %s t%s",
            table,
            table,
            table,
            table,
            filter));
    struct postgres_rows found = postgres_rows_of(server);
    if (!postgres_next(&found)) {
        return false;
    }
    uint64_t checksum = is_first ? 0 : cursor->checksum;
    for (struct postgres_rows rest = found; postgres_next(&rest);) {
        checksum += number_of(postgres_cell(&rest, 1));
    }
    const struct bytes snapshot = postgres_cell(&found, 1);
    const uint64_t layout = postgres_columns_digest(&found);
    if (checksum != number_of(postgres_cell(&found, 0)) ||
        snapshot.size >= sizeof(cursor->snapshot) || (!is_first && cursor->layout != layout)) {
        return false;
    }
    add_rows(pool, found, rows);
    cursor->checksum = checksum;
    cursor->layout = layout;
    (void)snprintf(cursor->snapshot, sizeof(cursor->snapshot), "%s", text_copy(pool, snapshot));
    return true;
}

static enum server_reading read_rows(struct server_pool *server,
                                     struct text_pool *pool,
                                     const char *destination,
                                     struct server_cursor *cursor,
                                     struct buffer *rows)
{
    const char *table = server_table(pool, destination, '"');
    if (cursor->row_count >= CURSOR_ROWS_MIN && cursor->miss_count < CURSOR_MISSES_MAX) {
        if (cursor->snapshot[0] != '\0' && read_new_rows(server, pool, table, cursor, rows)) {
            cursor->miss_count = 0;
            return SERVER_READ_NEW;
        }
        cursor->miss_count++;
        cursor->snapshot[0] = '\0';
        if (read_new_rows(server, pool, table, cursor, rows)) {
            return SERVER_READ_ALL;
        }
    }
    /* After many misses, as with a changelog, it is tried again only now and then. */
    cursor->miss_count = cursor->miss_count < CURSOR_MISSES_MAX
                             ? cursor->miss_count
                             : (cursor->miss_count + 1) % (8 * CURSOR_MISSES_MAX);
    cursor->snapshot[0] = '\0';
    (void)postgres_try(server,
                       text_format(pool,
                                   "LOCK %s IN ACCESS SHARE MODE NOWAIT; SELECT * FROM %s LIMIT 0; "
                                   "SELECT to_json(t.*) FROM %s t",
                                   table,
                                   table,
                                   table));
    const struct bytes state = postgres_error(server, 'C');
    if (state.size > 0 && !words_contain("42P01 3F000 55P03", state)) { /* missing, or locked */
        postgres_fail(server, "reading the destination");
    }
    add_rows(pool, postgres_rows_of(server), rows);
    cursor->row_count = BUFFER_COUNT(rows, struct bytes);
    return words_equal(state, "55P03") || server_has_failed(server) ? SERVER_READ_NOTHING
                                                                    : SERVER_READ_ALL;
}

const struct server_kind server_postgres = {
    .service = "postgres_server",
    .name = "PostgreSQL",
    .protocol = &protocol_postgres,
    .program = "postgres",
    .folders = "/usr/lib/postgresql/*/bin /usr/pgsql-*/bin /usr/local/pgsql/bin",
    .install_hint = "on Debian or Ubuntu, `apt-get install postgresql` installs it",
    .socket_or_null = ".s.PGSQL.5432",
    .schemes_or_null = "postgresql postgres",
    .default_port = 5432,
    /* An immediate shutdown is a crash that removes the System V segment. */
    .process = {.stop_signal = SIGQUIT, .refuses_root = true},
    .survives_kill = true,
    .misconfiguration_or_null = "max_prepared_transactions",
    .create_words_or_null = create_words,
    .start_words = start_words,
    .log_in = log_in,
    .log_out_or_null = postgres_log_out,
    .reset = reset,
    .read = read_rows,
    .list_prepared = list_prepared,
    .is_blocked = is_blocked,
    .cancel_statement = cancel_statement,
    .end_session = end_session,
    .ask_settings = ask_settings,
    .claim = claim,
    .vacate = vacate,
    .scan = postgres_scan,
    .keep_start = postgres_keep_start,
    .dump = postgres_dump,
    .rewind = postgres_rewind,
    .forget = postgres_forget,
    .restart_failure = "shutdown",
    .reject_texts = postgres_reject_texts,
    .takes_clock = true,
};
