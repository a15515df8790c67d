#include "sim/servers/mariadb_tables.h"

#include "models/wire/frames/mysql.h"
#include "sim/os/words.h"
#include "sim/servers/mirror.h"
#include "sim/servers/mysql_client.h"
#include "sinks/base/digest.h"
#include "sinks/base/format.h"

#include <inttypes.h>

struct table {
    struct bytes name; /* as the judge knows it */
    const char *quoted_database;
    const char *quoted;
};

static void list_tables(struct server_pool *server)
{
    server_forget_tables(server);
    struct text_pool *pool = &server->tables.texts;
    struct buffer databases = {0};
    mysql_list_databases(server, pool, &databases);
    for (uint32_t i = 0; i < BUFFER_COUNT(&databases, const char *); i++) {
        const char *database = *BUFFER_AT(&databases, const char *, i);
        const char *quoted = server_quote(pool, bytes_of_text(database), '`');
        const char *prefix =
            strcmp(database, server->database) == 0 ? "" : text_format(pool, "%s.", database);
        for (struct mysql_result list =
                 mysql_select(server, pool, text_format(pool, "SHOW FULL TABLES FROM %s", quoted));
             list.column_count > 1 && mysql_next_row(&list);) {
            if (!words_contain("VIEW SEQUENCE", list.cells[1])) {
                *BUFFER_ADD(&server->tables.list, struct table) = (struct table){
                    bytes_of_text(text_format(pool, "%s%.*s", prefix, FORMAT_BYTES(list.cells[0]))),
                    quoted,
                    text_format(pool, "%s.%s", quoted, server_quote(pool, list.cells[0], '`'))};
            }
        }
    }
    buffer_fini(&databases);
}

/* False if a lock keeps readers out. */
static bool scan_table(struct server_pool *server, struct mirror *mirror, const struct table *table)
{
    struct text_pool pool = {0};
    const uint32_t number = mirror_table(mirror, table->name);
    const uint32_t error = mysql_try(server, text_format(&pool, "SELECT * FROM %s", table->quoted));
    if (error == MYSQL_LOCK_TIMEOUT) {
        mirror_skip_table(mirror, number);
    } else if (error != 0 && error != MYSQL_NO_TABLE) {
        mysql_fail(server, "reading the worker's tables");
    }
    struct mysql_result result = mysql_result_of(&pool, server);
    result.is_plain = true;
    while (mysql_next_row(&result)) {
        struct mirror_row row = {.table = number, .json = mysql_row_as_json(&pool, &result)};
        row.has_primary_key = mysql_row_key(&pool, &result, &row.key);
        (void)mirror_see(mirror, row);
    }
    text_pool_fini(&pool);
    return error != MYSQL_LOCK_TIMEOUT;
}

enum server_scan mariadb_scan(struct server_pool *server, struct mirror *mirror, bool is_first)
{
    (void)is_first;
    list_tables(server);
    mirror_begin_scan(mirror);
    bool is_whole = true;
    for (uint32_t i = 0; i < BUFFER_COUNT(&server->tables.list, struct table); i++) {
        is_whole &= scan_table(server, mirror, BUFFER_AT(&server->tables.list, struct table, i));
    }
    return server_has_failed(server) ? SERVER_SCANNED_NOTHING
           : is_whole                ? SERVER_SCANNED_ALL
                                     : SERVER_SCANNED_SOME;
}

static bool add_triggers(struct server_pool *server, const struct table *table, const char *pattern)
{
    static const char *const events[] = {"INSERT", "UPDATE"};
    struct text_pool pool = {0};
    bool is_done =
        mysql_try(server, text_format(&pool, "SELECT * FROM %s LIMIT 0", table->quoted)) == 0;
    const struct mysql_result result = mysql_result_of(&pool, server);
    const char *cells = "' '";
    for (uint32_t i = 0; i < result.column_count; i++) {
        cells = text_format(&pool,
                            "%s, CAST(NEW.%s AS BINARY)",
                            cells,
                            server_quote(&pool, mysql_column_name(&result, i), '`'));
    }
    for (size_t i = 0; i < ARRAY_COUNT(events) && is_done; i++) {
        const char *name = text_format(&pool,
                                       "%s." SERVER_REJECTION "_%" PRIx64 "_%zu",
                                       table->quoted_database,
                                       digest_bytes(table->name),
                                       i);
        /* MySQL matches no binary strings, and Latin-1 has a character for each byte. */
        const char *statement = text_format(
            &pool,
            "DROP TRIGGER IF EXISTS %s; CREATE TRIGGER %s BEFORE %s ON %s FOR EACH ROW IF "
            "CONVERT(CONCAT_WS(%s) USING latin1) REGEXP '%s' THEN %s; END IF",
            name,
            name,
            events[i],
            table->quoted,
            cells,
            pattern,
            mysql_rejection(server));
        is_done = mysql_try(server, statement) == 0;
    }
    text_pool_fini(&pool);
    return is_done;
}

bool mariadb_reject_texts(struct server_pool *server, struct bytes name, struct port_texts texts)
{
    struct text_pool pool = {0};
    bool is_done = false;
    for (uint32_t i = 0; i < BUFFER_COUNT(&server->tables.list, struct table); i++) {
        const struct table *table = BUFFER_AT(&server->tables.list, struct table, i);
        if (bytes_equal(table->name, name)) {
            is_done = add_triggers(server, table, server_any_of(&pool, texts));
        }
    }
    text_pool_fini(&pool);
    return is_done;
}

/* Statements and scripts may name the database. So it takes its name from the worker's first login, and
 * no script runs before that. */
static void adopt_database(struct server_pool *server, struct bytes name)
{
    if (name.size > 0 && !mysql_is_system_database(name)) {
        server->database = text_copy(&server->texts, name);
    }
    server->has_login = true;
    server_reset(server, server->contents);
}

/* A session has its own clock. Setting it would change what these functions report. */
struct bytes mariadb_see_request(struct server_pool *server,
                                 struct text_pool *pool,
                                 const struct dialogue *dialogue,
                                 struct bytes request,
                                 nanos wall)
{
    if (!server->has_login && request.size > 0) {
        adopt_database(server, mysql_login_database(dialogue, request));
    }
    if (!mysql_runs_statement(dialogue, request) ||
        frame_find(request, "row_count(") < request.size ||
        frame_find(request, "found_rows(") < request.size) {
        return (struct bytes){0};
    }
    struct buffer packets = {0};
    mysql_add_packets(&packets,
                      0,
                      bytes_of_text(text_format(pool,
                                                "%cSET timestamp = %" PRIu64 ".%06" PRIu64,
                                                MYSQL_COMMAND_QUERY,
                                                wall / NANOS_PER_S,
                                                wall % NANOS_PER_S / 1000)));
    return frame_keep(pool, &packets);
}
