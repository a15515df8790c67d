#include "sim/servers/mysql_scripts.h"

#include "sim/os/words.h"
#include "sim/servers/mysql_client.h"
#include "sim/servers/scripts.h"

#include <inttypes.h>

#define CLIENTS(server) (mysql_is_mariadb(server) ? "mariadb mysql" : "mysql mariadb")

/* These errors leave the tables as the script means them: a database that exists already, a variable of
 * another release, accounts on a server that has none, and the replication state in a dump. */
#define HARMLESS_ERRORS "1007 1193 1290 1777 1840 3546"

enum {
    ERROR_DATABASE_EXISTS = 1007,
};

/* MariaDB before 11.4 has the collations of MySQL 8 only under its own names. */
static struct bytes with_own_collations(struct text_pool *pool, struct bytes text)
{
    text = frame_replace(pool, text, "utf8mb4_0900_bin", "utf8mb4_nopad_bin");
    return frame_replace(pool, text, "utf8mb4_0900_a", "utf8mb4_uca1400_nopad_a");
}

static const char *start_of_session(const struct server_pool *server, struct text_pool *pool)
{
    return text_format(pool, "SET timestamp = %" PRIu64, server->contents->wall / NANOS_PER_S);
}

/* A dump changes settings and locks tables, so the session ends afterwards. False after an error, which is a
 * failure if no client is installed. */
static bool
send_whole(struct server_pool *server, struct text_pool *pool, struct server_script script)
{
    const char *database = server_quote(pool, bytes_of_text(server->database), '`');
    const char *text = text_copy(pool, script.text);
    uint32_t error = mysql_try(server,
                               text_format(pool,
                                           "USE %s; %s, lock_wait_timeout = DEFAULT; %s",
                                           database,
                                           start_of_session(server, pool),
                                           text));
    if (error == ERROR_DATABASE_EXISTS && !server->is_external) { /* it creates the worker's own */
        (void)mysql_try(server, text_format(pool, "DROP DATABASE %s", database));
        error = mysql_try(server, text);
    }
    if (error != 0 && scripts_find_tool(server, pool, CLIENTS(server)) == NULL) {
        server->is_users_problem = true;
        mysql_fail(server,
                   text_format(pool,
                               "%s (a dump may need `apt-get install mariadb-client-core`)",
                               script.name));
    }
    mysql_renew_session(server);
    return error == 0;
}

/* Each error is a line such as "ERROR 1064 (42000) at line 7: MESSAGE". */
static void
run_client(struct server_pool *server, struct text_pool *pool, struct server_script script)
{
    const char *const options[] = {
        "--batch",
        "--force",
        "--local-infile=1",
        "--loose-commands", /* from 8.4 on, MySQL needs it for `source` */
        text_format(pool, "--init-command=%s", start_of_session(server, pool)),
        server->database,
        NULL};
    const char *client = scripts_find_tool(server, pool, CLIENTS(server));
    const struct tool_output result = scripts_run_tool(
        server,
        pool,
        server_join_words(
            pool, mysql_tool_words(server, pool, client != NULL ? client : "mysql"), options),
        script);
    bool has_error = false;
    for (struct bytes rest = result.errors; rest.size > 0;) {
        struct bytes message = words_split(&rest, '\n');
        if (!words_skip(&message, "ERROR")) {
            continue;
        }
        has_error = true;
        struct bytes head = words_trim(words_split(&message, ':'));
        const struct bytes line = frame_from(head, frame_find(head, "line ") + strlen("line "));
        if (!words_contain(HARMLESS_ERRORS, words_split(&head, ' '))) {
            scripts_refuse(server, script, line, message);
        }
    }
    if (result.has_failed && !has_error) {
        scripts_refuse(server, script, (struct bytes){0}, result.errors);
    }
}

bool mysql_run_scripts(struct server_pool *server)
{
    struct text_pool pool = {0};
    const bool needs_client = scripts_need_client(server);
    bool is_done = true;
    for (uint32_t i = 0;
         i < scripts_count(server->contents) && is_done && !server_has_failed(server);
         i++) {
        struct server_script script = scripts_at(server->contents, i);
        if (mysql_is_mariadb(server)) {
            script.text = with_own_collations(&pool, script.text);
        }
        if (needs_client) {
            run_client(server, &pool, script);
        } else {
            is_done = send_whole(server, &pool, script);
        }
    }
    if (!is_done) {
        scripts_leave_to_client(server);
    }
    text_pool_fini(&pool);
    return is_done;
}

const char *mysql_dump(struct server_pool *server, struct text_pool *pool)
{
    const char *name = mysql_is_mariadb(server) ? "mariadb-dump" : "mysqldump";
    const char *tool = scripts_find_tool(server, pool, name);
    if (tool == NULL) {
        server_fail(server, "it needs %s, which `apt-get install mariadb-client` installs", name);
        return "";
    }
    const char *const options[] = {
        "--skip-comments", "--hex-blob", "--routines", server->database, NULL};
    return scripts_dump(
        server, pool, server_join_words(pool, mysql_tool_words(server, pool, tool), options));
}
