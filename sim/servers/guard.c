#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): symlink */
#include "sim/servers/guard.h"

#include "sim/guest/shim/worker_settings.h"
#include "sim/os/files.h"
#include "sim/process/child/launch.h"
#include "sim/servers/clock.h"

#include <sys/stat.h>
#include <unistd.h>

static bool is_guarded(const struct server_pool *server)
{
    return server->context == NULL;
}

static bool leaves_root(const struct server_pool *server)
{
    return server->kind->process.refuses_root && geteuid() == 0;
}

/* It lies beside the server's folder, in which MariaDB would take it for a database. */
static const char *opened_folder(struct server_pool *server)
{
    return text_format(&server->lease_texts, "%s.opened", server->folder);
}

/* LD_PRELOAD cannot have a path with a space. A server that leaves root may be unable to read the
 * installation, so it gets a copy. */
static bool provide_shim(struct server_pool *server, const char *path)
{
    const char *shim = launch_shim(&server->lease_texts);
    struct bytes content = {0};
    (void)unlink(path);
    if (shim == NULL || !leaves_root(server)) {
        return shim != NULL && symlink(shim, path) == 0;
    }
    return file_read(&server->lease_texts, shim, &content) == ERR_OK &&
           file_write(path, content) == ERR_OK && chmod(path, 0755) == 0;
}

const char *const *server_guard_words(struct server_pool *server, const char *const *words)
{
    if (!is_guarded(server)) {
        return words;
    }
    struct text_pool *texts = &server->lease_texts;
    const char *shim = text_format(texts, "%s/guard.so", server->folder);
    const char *opened = opened_folder(server);
    (void)mkdir(server->folder, S_IRWXU);
    (void)mkdir(opened, S_IRWXU);
    if (chmod(opened, leaves_root(server) ? ACCESSPERMS : S_IRWXU) != 0 ||
        !provide_shim(server, shim)) {
        server_fail(server, "the shim that guards %s cannot be prepared", server->kind->name);
    }
    const char *const first[] = {
        "/usr/bin/env",
        text_format(texts, "LD_PRELOAD=%s %s", server_clock_preload(server), shim),
        text_format(texts, SHIM_OPENED_VARIABLE "=%s", opened),
        NULL};
    return server_join_words(texts, first, words);
}

const char *const *
server_guard_client(struct server_pool *server, const char *folder, const char *const *words)
{
    struct text_pool *texts = &server->lease_texts;
    const char *opened = opened_folder(server);
    const char *shim = text_format(texts, "%s/guard.so", server->folder);
    if (server->is_external) { /* no start has prepared these */
        const char *host = server->address.is_ipv6 ? "::1" : "127.0.0.1";
        const char *entry =
            text_format(texts, "%s/" SHIM_OPENED_PORT, opened, "tcp", host, server->address.port);
        if (folder_make(server->folder) != ERR_OK || folder_make(opened) != ERR_OK ||
            !provide_shim(server, shim) || file_write(entry, BYTES_LITERAL("")) != ERR_OK) {
            server_fail(server, "the shim that guards %s cannot be prepared", words[0]);
        }
    }
    const char *const first[] = {"/usr/bin/env",
                                 "--ignore-environment",
                                 text_format(texts, "--chdir=%s", folder),
                                 "PATH=/usr/bin:/bin",
                                 text_format(texts, "HOME=%s", server->folder),
                                 text_format(texts, "LD_PRELOAD=%s", shim),
                                 text_format(texts, SHIM_OPENED_VARIABLE "=%s", opened),
                                 NULL};
    return server_join_words(texts, first, words);
}

/* The shim notes each socket that the server opens. */
void server_guard_confirm(struct server_pool *server)
{
    const char *const *names = NULL;
    if (is_guarded(server) &&
        folder_names(&server->lease_texts, opened_folder(server), &names) == 0) {
        server_fail(server,
                    "%s did not load the library that keeps it from other servers; it must be "
                    "linked with glibc, and TMPDIR must allow execution",
                    server->kind->name);
    }
}
