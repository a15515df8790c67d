/* Starts and ends the client's command. */
#include "scenarios/src/commands/serve/net/child.h"

#include "scenarios/src/base/words.h"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

extern char **environ; /* NOLINT(cppcoreguidelines-avoid-non-const-global-variables): POSIX */

struct lines child_variables(struct text_pool *pool,
                             const char *endpoint,
                             const char *control,
                             const struct served_service *replaced_or_null,
                             bool names_emulators)
{
    struct lines variables = {0};
    lines_add(&variables, pool, text_format(pool, "SINKPROOF_ENDPOINT=%s", endpoint));
    lines_add(&variables, pool, text_format(pool, "SINKPROOF_CONTROL=%s", control));
    for (uint32_t i = 0; names_emulators && i < SERVED_COUNT; i++) {
        const struct served_service *service = served_services[i];
        for (struct bytes names = bytes_of_text(service->host_variable); names.size > 0;) {
            const char *name = text_copy(pool, words_split(&names, ' '));
            lines_add(&variables,
                      pool,
                      text_format(pool,
                                  "%s=%s%s",
                                  name,
                                  service->host_prefix,
                                  service == replaced_or_null ? endpoint : control));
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

int child_start(struct child *child,
                const struct server_options *options,
                struct lines variables,
                int clock,
                struct text_pool *pool)
{
    /* Orphans then become children of the server, which can wait for them. */
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1UL);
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
    if (clock >= 0) {
        (void)posix_spawn_file_actions_adddup2(&files, clock, CHILD_CLOCK);
    }
    posix_spawnattr_t attributes;
    sigset_t none;
    (void)sigemptyset(&none);
    (void)posix_spawnattr_init(&attributes);
    (void)posix_spawnattr_setsigmask(&attributes, &none);
    (void)posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK);
    const char *const *command = options->command_or_null;
    const int error = posix_spawnp(&child->group,
                                   command[0],
                                   &files,
                                   &attributes,
                                   as_spawn_list(command),
                                   as_spawn_list(variables.items));
    (void)posix_spawnattr_destroy(&attributes);
    (void)posix_spawn_file_actions_destroy(&files);
    return error;
}

/* The id of the group cannot be reused while one of its processes is not collected. */
static void reap(struct child *child, int flags)
{
    while (child->group > 0 && !child->is_gone) {
        int status = 0;
        const pid_t ended = waitpid(-child->group, &status, flags);
        if (ended == 0) {
            return;
        }
        child->is_gone = ended < 0;
        if (ended == child->group) {
            child->has_exited = true;
            child->status = status;
        }
    }
}

void child_reap(struct child *child)
{
    reap(child, WNOHANG);
}

bool child_has_children(const struct child *child)
{
    char path[64];
    (void)snprintf(path, sizeof(path), "/proc/%d/task/%d/children", child->group, child->group);
    FILE *file = fopen(path, "re");
    const bool has_children = file != NULL && fgetc(file) != EOF;
    if (file != NULL) {
        (void)fclose(file);
    }
    return has_children;
}

void child_signal(const struct child *child, int signal_number)
{
    if (child->group > 1 && !child->is_gone) {
        (void)kill(-child->group, signal_number);
    }
}

void child_kill(struct child *child)
{
    child_signal(child, SIGKILL);
    reap(child, 0);
}

const char *child_failure(const struct child *child, struct text_pool *pool)
{
    if (!child->has_exited) {
        return "the command's exit status is unknown";
    }
    if (WIFSIGNALED(child->status)) {
        return text_format(pool, "the command was killed by signal %d", WTERMSIG(child->status));
    }
    return WEXITSTATUS(child->status) == 0
               ? ""
               : text_format(pool, "the command exited with status %d", WEXITSTATUS(child->status));
}
