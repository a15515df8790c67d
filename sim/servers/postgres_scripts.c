#include "sim/servers/postgres_scripts.h"

#include "models/wire/frames/protocol.h"
#include "sim/os/words.h"
#include "sim/servers/postgres_client.h"
#include "sim/servers/scripts.h"

#include <ctype.h>

#define PLACE "psql:<stdin>:"

/* All logins lead to one database, so what creates, drops or chooses one is blanked. Rows stay as they are. */
static const char *in_one_database(struct text_pool *pool, struct bytes script)
{
    char *text = text_copy(pool, script);
    bool is_in_rows = false;
    for (struct bytes rest = script; rest.size > 0;) {
        char *at = text + (script.size - rest.size);
        struct bytes line = words_split(&rest, '\n');
        if (is_in_rows) {
            is_in_rows = !words_equal(line, "\\.");
        } else if (frame_find(line, "from stdin") < line.size) {
            is_in_rows = frame_skip_words(&line, "copy") || frame_skip_words(&line, "\\copy");
        } else if (words_skip(&line, "\\")) {
            if (words_contain("c connect", words_split(&line, ' '))) {
                at[0] = at[1] = '-';
            }
        } else if (isalpha((unsigned char)*at) && (frame_skip_words(&line, "create database") ||
                                                   frame_skip_words(&line, "drop database"))) {
            for (; *at != '\0' && *at != ';'; at++) {
                *at = *at == '\n' ? '\n' : ' ';
            }
        }
    }
    return text;
}

/* False after an error. Only psql can feed a COPY. */
static bool send_whole(struct server_pool *server, struct server_script script)
{
    if (frame_find(script.text, "stdin") < script.text.size ||
        frame_find(script.text, "stdout") < script.text.size) {
        return false;
    }
    const bool is_done = postgres_try(server, (const char *)script.text.data);
    (void)postgres_run(server, "ROLLBACK");
    (void)postgres_run(server,
                       "RESET SESSION AUTHORIZATION; RESET ALL; SELECT pg_advisory_unlock_all()");
    return is_done;
}

/* --- psql ---------------------------------------------------------------------------------------- */

struct error {
    struct bytes line;  /* in which its statement ends */
    struct bytes state; /* empty for an error of psql's own */
    struct bytes message;
    struct bytes statement;
};

/* Take the next off psql's standard error. */
static bool take_error(struct bytes *rest, struct error *error)
{
    while (rest->size > 0) {
        struct bytes text = words_split(rest, '\n');
        *error = (struct error){0};
        if (!words_skip(&text, PLACE)) {
            continue;
        }
        error->line = words_split(&text, ':');
        if (words_skip(&text, " ERROR:  ")) {
            error->state = words_split(&text, ':');
            const struct bytes from_here = frame_from(*rest, frame_find(*rest, PLACE));
            struct bytes next = {from_here.data, 1 + frame_find(frame_from(from_here, 1), PLACE)};
            next = from_here.size == 0 ? from_here : frame_from(next, strlen(PLACE));
            (void)words_split(&next, ':');
            error->statement = words_skip(&next, " STATEMENT:  ") ? next : ((struct bytes){0});
        } else if (!words_skip(&text, " error:")) {
            continue;
        }
        error->message = words_trim(text);
        return true;
    }
    return false;
}

static bool begins(const struct error *error, const char *words)
{
    struct bytes statement = error->statement;
    return frame_skip_words(&statement, words);
}

/* psql goes on after any error. But a missing constraint or trigger would change the verdict, so only those
 * errors pass that leave the tables as the script means them. */
static bool is_harmless(const struct error *error)
{
    const struct bytes statement = error->statement;
    /* As in the output of pg_dump --clean. */
    const bool drops =
        begins(error, "drop") || (begins(error, "alter") && frame_has(statement, " drop ") &&
                                  !frame_has(statement, " add "));
    if (drops && words_contain("42P01 42704 42883 3F000", error->state)) {
        return true;
    }
    /* Settings, statistics and commands of a newer release. */
    if ((begins(error, "set") &&
         frame_has(error->message, "unrecognized configuration parameter")) ||
        (begins(error, "select") && frame_has(statement, "pg_catalog.pg_restore_")) ||
        frame_has(error->message, "invalid command \\restrict") ||
        frame_has(error->message, "invalid command \\unrestrict")) {
        return true;
    }
    /* They exist already. */
    if (words_equal(error->state, "42P06") ||
        ((begins(error, "create role") || begins(error, "create user")) &&
         words_equal(error->state, "42710"))) {
        return true;
    }
    /* Every login is a superuser's. */
    return begins(error, "grant") || begins(error, "revoke") || begins(error, "comment on") ||
           begins(error, "alter default privileges") ||
           (begins(error, "alter") && frame_has(statement, " owner to "));
}

/* A script may name its owners and its database without creating them. False for any other error. */
static bool
create_missing(struct server_pool *server, struct text_pool *pool, const struct error *error)
{
    struct bytes message = error->message;
    const struct bytes what = words_split(&message, ' ');
    if (server->is_external || !words_contain("42704 3D000", error->state) ||
        !words_contain("role database", what) || !words_skip(&message, "\"") ||
        begins(error, "drop")) {
        return false;
    }
    /* An earlier error of this script may have named it too. */
    (void)postgres_try(server,
                       text_format(pool,
                                   "CREATE %s %s",
                                   text_copy(pool, what),
                                   server_quote(pool, words_split(&message, '"'), '"')));
    return true;
}

/* False if it has created something that the script lacked. */
static bool
run_psql(struct server_pool *server, struct text_pool *pool, struct server_script script)
{
    const char *psql = scripts_find_tool(server, pool, "psql");
    if (psql == NULL) {
        scripts_refuse(
            server,
            script,
            (struct bytes){0},
            BYTES_LITERAL("it needs psql, which `apt-get install postgresql-client` installs"));
        return true;
    }
    const char *const options[] = {"--no-psqlrc",
                                   "--quiet",
                                   "--echo-errors",
                                   "--set=VERBOSITY=verbose",
                                   "--set=ON_ERROR_ROLLBACK=on",
                                   "--output=/dev/null",
                                   "--file=-",
                                   NULL};
    const struct tool_output result =
        scripts_run_tool(server,
                         pool,
                         server_join_words(pool, postgres_tool_words(server, pool, psql), options),
                         script);
    bool is_complete = true;
    struct error error;
    for (struct bytes rest = result.errors; take_error(&rest, &error);) {
        is_complete &= !create_missing(server, pool, &error);
    }
    for (struct bytes rest = result.errors; is_complete && take_error(&rest, &error);) {
        if (!is_harmless(&error)) {
            scripts_refuse(server, script, error.line, error.message);
        }
    }
    if (is_complete && result.has_failed) {
        scripts_refuse(server, script, (struct bytes){0}, result.errors);
    }
    return is_complete;
}

bool postgres_run_scripts(struct server_pool *server)
{
    struct text_pool pool = {0};
    const bool needs_client = scripts_need_client(server);
    bool is_done = true;
    for (uint32_t i = 0;
         i < scripts_count(server->contents) && is_done && !server_has_failed(server);
         i++) {
        struct server_script script = scripts_at(server->contents, i);
        script.text = bytes_of_text(in_one_database(&pool, script.text));
        is_done = needs_client ? run_psql(server, &pool, script) : send_whole(server, script);
    }
    if (!is_done) {
        scripts_leave_to_client(server);
    }
    text_pool_fini(&pool);
    return is_done;
}

const char *postgres_dump(struct server_pool *server, struct text_pool *pool)
{
    const char *name = "pg_dump";
    const char *tool = scripts_find_tool(server, pool, name);
    if (tool == NULL) {
        server_fail(
            server, "it needs %s, which `apt-get install postgresql-client` installs", name);
        return "";
    }
    const char *const options[] = {"--no-owner", "--no-privileges", NULL};
    return scripts_dump(
        server, pool, server_join_words(pool, postgres_tool_words(server, pool, tool), options));
}
