#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): realpath */
#include "sim/servers/scripts.h"

#include "sim/os/files.h"
#include "sim/os/process.h"
#include "sim/os/words.h"
#include "sim/process/child/program.h"
#include "sim/servers/guard.h"
#include "sinks/base/digest.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#define SECONDS_MAX "300"
#define TIMED_OUT   124 /* the status of timeout(1) */

uint32_t scripts_count(const struct server_contents *contents)
{
    return (contents->schema.size > 0 ? 1 : 0) + contents->script_count;
}

struct server_script scripts_at(const struct server_contents *contents, uint32_t index)
{
    if (contents->schema.size > 0 && index-- == 0) {
        return (struct server_script){.name = "the schema", .text = contents->schema};
    }
    return contents->scripts[index];
}

static uint64_t digest_of(const struct server_contents *contents)
{
    uint64_t digest = 1;
    for (uint32_t i = 0; i < scripts_count(contents); i++) {
        digest = digest_fold(digest, digest_bytes(scripts_at(contents, i).text));
    }
    return digest;
}

bool scripts_need_client(const struct server_pool *server)
{
    return server->scripts_for_client == digest_of(server->contents);
}

void scripts_leave_to_client(struct server_pool *server)
{
    server->scripts_for_client = digest_of(server->contents);
}

static const char *folder_of(struct text_pool *pool, const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? "." : text_format(pool, "%.*s/", (int)(slash - path), path);
}

const char *
scripts_find_tool(const struct server_pool *server, struct text_pool *pool, const char *names)
{
    char real[PATH_MAX];
    const bool is_own = server->program != NULL && realpath(server->program, real) != NULL;
    for (struct bytes rest = bytes_of_text(names); rest.size > 0;) {
        const char *name = text_copy(pool, words_split(&rest, ' '));
        const char *beside = is_own ? text_format(pool, "%s%s", folder_of(pool, real), name) : "";
        const char *path = access(beside, X_OK) == 0 ? beside : program_on_path(pool, name);
        if (path != NULL) {
            return path_whole(pool, path);
        }
    }
    return NULL;
}

struct tool_output scripts_run_tool(struct server_pool *server,
                                    struct text_pool *pool,
                                    const char *const *words,
                                    struct server_script script)
{
    const char *stem = text_format(pool, "%s.tool", server->folder);
    const char *log = text_format(pool, "%s.err", stem);
    const char *const *client = server_guard_client(
        server, folder_of(pool, script.path_or_null != NULL ? script.path_or_null : ""), words);
    const char *const shell[] = {
        "/bin/sh",
        "-c",
        ("exec timeout --foreground " SECONDS_MAX " \"$@\" <\"$0\" >\"$0.out\""),
        stem,
        NULL};
    const int status = server_has_failed(server) || file_write(stem, script.text) != ERR_OK
                           ? -1
                           : process_run(server_join_words(pool, shell, client), log);
    struct tool_output result = {.has_failed = status != 0};
    if (status == TIMED_OUT) {
        server_fail(server, "%s did not finish %s in " SECONDS_MAX " s", words[0], script.name);
    } else if (status < 0 || file_read(pool, log, &result.errors) != ERR_OK ||
               file_read(pool, text_format(pool, "%s.out", stem), &result.output) != ERR_OK) {
        server_fail(server, "%s cannot be run, or prints more than 64 MiB", words[0]);
    }
    return result;
}

const char *
scripts_dump(struct server_pool *server, struct text_pool *pool, const char *const *words)
{
    const struct tool_output result = scripts_run_tool(
        server, pool, words, (struct server_script){.name = "a dump", .text = BYTES_LITERAL("")});
    if (result.has_failed) {
        server_fail(server,
                    "the database cannot be dumped: %s",
                    words_printable(pool, words_trim(result.errors)));
    }
    return text_copy(pool, result.output);
}

void scripts_refuse(struct server_pool *server,
                    struct server_script script,
                    struct bytes line,
                    struct bytes why)
{
    struct text_pool pool = {0};
    server->is_users_problem |= !server_has_failed(server);
    server_fail(server,
                "%s refuses %s%s: %s",
                server->kind->name,
                line.size == 0
                    ? ""
                    : text_format(&pool, "the statement at line %s of ", text_copy(&pool, line)),
                script.name,
                words_printable(&pool, words_trim(why)));
    text_pool_fini(&pool);
}
