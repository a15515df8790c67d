/* Starts and ends the client's command. */
#include "scenarios/src/commands/serve/net/child.h"

#include "scenarios/src/base/words.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

extern char **environ; /* NOLINT(cppcoreguidelines-avoid-non-const-global-variables): POSIX */

struct lines child_variables(struct text_pool *pool, const char *endpoint)
{
    struct lines variables = {0};
    lines_add(&variables, pool, text_format(pool, "SINKPROOF_ENDPOINT=%s", endpoint));
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        const struct served_service *service = served_services[i];
        for (struct bytes names = bytes_of_text(service->host_variable); names.size > 0;) {
            const char *name = text_copy(pool, words_split(&names, ' '));
            lines_add(&variables,
                      pool,
                      text_format(pool, "%s=%s%s", name, service->host_prefix, endpoint));
        }
    }
    return variables;
}

static bool is_overridden(struct lines variables, const char *inherited)
{
    for (size_t i = 0; i < variables.count; i++) {
        if (strncmp(variables.items[i], inherited, strcspn(inherited, "=") + 1) == 0) {
            return true;
        }
    }
    return false;
}

/* posix_spawn does not change its lists, although their type allows it. */
static char *const *as_spawn_list(const char *const *list)
{
    char *const *result = NULL;
    memcpy(&result, &list, sizeof(result));
    return result;
}

int child_start(const struct server_options *options,
                struct lines variables,
                struct text_pool *pool,
                pid_t *child)
{
    for (char **inherited = environ; *inherited != NULL; inherited++) {
        if (!is_overridden(variables, *inherited)) {
            lines_add(&variables, pool, *inherited);
        }
    }
    lines_add(&variables, pool, NULL);

    posix_spawn_file_actions_t files;
    (void)posix_spawn_file_actions_init(&files);
    (void)posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDWR, 0);
    if (options->hides_output) {
        (void)posix_spawn_file_actions_adddup2(&files, STDIN_FILENO, STDOUT_FILENO);
        (void)posix_spawn_file_actions_adddup2(&files, STDIN_FILENO, STDERR_FILENO);
    }
    posix_spawnattr_t attributes;
    sigset_t none;
    (void)sigemptyset(&none);
    (void)posix_spawnattr_init(&attributes);
    (void)posix_spawnattr_setsigmask(&attributes, &none);
    (void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
    const char *const *command = options->command_or_null;
    const int error = posix_spawnp(child,
                                   command[0],
                                   &files,
                                   &attributes,
                                   as_spawn_list(command),
                                   as_spawn_list(variables.items));
    (void)posix_spawnattr_destroy(&attributes);
    (void)posix_spawn_file_actions_destroy(&files);
    return error;
}

/* It is not reaped yet, so that the id of its group cannot be reused before child_finish. */
bool child_has_ended(pid_t child)
{
    siginfo_t info = {0};
    return waitid(P_PID, (id_t)child, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0;
}

const char *child_finish(pid_t child, struct text_pool *pool)
{
    int status = 0;
    CHECK(child > 1);
    (void)kill(-child, SIGKILL);
    if (waitpid(child, &status, 0) != child) {
        return "the command's exit status is unknown";
    }
    if (WIFSIGNALED(status)) {
        return text_format(pool, "the command was killed by signal %d", WTERMSIG(status));
    }
    return WEXITSTATUS(status) == 0
               ? ""
               : text_format(pool, "the command exited with status %d", WEXITSTATUS(status));
}
