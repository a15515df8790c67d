/* The shim survives an exec, because `java` and `python3` are often scripts that start the real
 * program. The child processes of a whole program share its clock, except those of `popen`, whose caller
 * waits in real time. In those of a host or a server, the shim only guards. */
#include "sim/guest/shim/process.h"

#include "sim/guest/shim/debuggers.h"
#include "sim/guest/shim/family.h"
#include "sim/guest/shim/guard.h"
#include "sim/guest/shim/inheritance.h"
#include "sim/guest/shim/interpreter.h"
#include "sim/guest/shim/isolation.h"
#include "sim/guest/shim/ports.h"
#include "sim/guest/shim/program_kind.h"
#include "sim/guest/shim/randomness.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/sockets.h"
#include "sim/guest/shim/threads.h"
#include "sim/guest/shim/timers.h"
#include "sim/guest/shim/writes.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>

static struct {
    pid_t id;
    int parent;
} process;

/* During a fork: the child's socket to the root. */
static _Thread_local int reserved;

/* What passes the shim on to another program. */
struct inheritance {
    int parent;
    char fd_setting[sizeof SHIM_FD_VARIABLE + 16];
    char family_setting[FAMILY_SETTING_SIZE];
    char **environment;
};

static void begin(int parent)
{
    process.id = real_pid();
    process.parent = parent;
    fcntl(parent, F_SETFD, FD_CLOEXEC);
    scheduler_start(parent);
    threads_init();
    if (family_exists()) {
        scheduler_await_start();
        interpreter_start();
    }
}

/* An idle process notices the closed socket. This ends a busy or stuck one. */
static void end_with_parent(void)
{
    REAL(prctl)(PR_SET_PDEATHSIG, (unsigned long)SIGKILL, 0UL, 0UL, 0UL);
}

static void before_fork(void)
{
    reserved = family_exists() ? family_reserve() : -1;
}

static void after_fork_in_parent(void)
{
    if (reserved >= 0) {
        REAL(close)(reserved);
    }
}

static void after_fork_in_child(void)
{
    if (scheduler_is_active()) {
        scheduler_stop();
        timers_reset();
        REAL(close)(process.parent);
    }
    if (reserved >= 0) {
        family_join(reserved);
        begin(reserved);
    }
}

__attribute__((constructor)) static void start(void)
{
    calls_resolve();
    const char *fd_setting = inheritance_take(SHIM_FD_VARIABLE "=");
    guard_start();
    if (fd_setting == NULL && !guard_is_on()) {
        return;
    }
    inheritance_start(guard_is_on() && guard_value(GUARD_WORKER) == NULL &&
                      getenv(SHIM_PROGRAM_VARIABLE) == NULL);
    writes_start();
    if (fd_setting == NULL) {
        return;
    }
    ports_start();
    debuggers_locate();
    const int parent = (int)strtol(strchr(fd_setting, '=') + 1, NULL, 10);
    const char *seed = getenv(SHIM_SEED_VARIABLE); /* NOLINT(concurrency-mt-unsafe): before main */
    if (seed != NULL) {
        randomness_seed(strtoull(seed, NULL, 10));
    }
    const char *program = inheritance_take(SHIM_PROGRAM_VARIABLE "=");
    /* A member may outlive the thread that started it. */
    if (program == NULL || strcmp(program, SHIM_PROGRAM_VARIABLE "=1") == 0) {
        end_with_parent();
    }
    pthread_atfork(before_fork, after_fork_in_parent, after_fork_in_child);
    sockets_note(STDIN_FILENO);
    begin(program != NULL ? family_start(parent, strchr(program, '=') + 1) : parent);
    if (scheduler_must_greet()) {
        struct shim_greeting greeting = {
            process.id, getppid(), dlsym(RTLD_DEFAULT, "Py_Initialize") != NULL};
        family_ask(process.parent, &greeting, sizeof greeting);
    }
}

void sinkproof_shim_attach(int parent)
{
    begin(family_start(parent, "1"));
    end_with_parent();
}

void process_attach_copy(int parent)
{
    REAL(close)(process.parent);
    process.id = real_pid();
    process.parent = family_start(parent, "1");
    end_with_parent();
    scheduler_set_parent(process.parent);
}

void process_report_rest(void)
{
    const struct shim_idle idle = {.next_deadline = SHIM_NEVER};
    REAL(send)(process.parent, &idle, sizeof idle, MSG_NOSIGNAL);
}

static bool bequeath(char *const *environment, bool is_same_process, struct inheritance *heir)
{
    fcntl(heir->parent, F_SETFD, 0);
    (void)snprintf(heir->fd_setting, sizeof heir->fd_setting, SHIM_FD_VARIABLE "=%d", heir->parent);
    if (family_exists()) {
        family_describe(is_same_process, heir->family_setting);
    }
    heir->environment = inheritance_make(
        environment,
        (char *[]){heir->fd_setting, family_exists() ? heir->family_setting : NULL, NULL});
    return heir->environment != NULL;
}

/* For a program that runs in real time. Returns a block from malloc, or NULL. */
static char **bequeath_guard(char *const *environment)
{
    return inheritance_make(environment, (char *[]){NULL});
}

static int open_program(const char *name, bool searches)
{
    if (!searches || strchr(name, '/') != NULL) {
        return REAL(open)(name, O_RDONLY | O_CLOEXEC);
    }
    const char *rest = getenv("PATH");
    rest = rest != NULL ? rest : "/bin:/usr/bin";
    for (bool has_more = true; has_more;) {
        char path[PATH_MAX];
        const size_t size = strcspn(rest, ":");
        (void)snprintf(path, sizeof path, "%.*s%s%s", (int)size, rest, size == 0 ? "" : "/", name);
        if (access(path, X_OK) == 0) {
            return REAL(open)(path, O_RDONLY | O_CLOEXEC);
        }
        /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): strcspn stops at the end */
        has_more = rest[size] != '\0';
        rest += size + 1;
    }
    return -1;
}

/* Without namespaces, only the shim keeps a program from real services. Python runs ldconfig and
 * the dynamic loader, which are static, to learn about libraries. */
__attribute__((noinline)) static bool may_execute(const char *name, bool searches)
{
    if (!isolation_rests_on_shim() || strcmp(basename(name), "ldconfig") == 0 ||
        strncmp(basename(name), "ld-linux", strlen("ld-linux")) == 0) {
        return true;
    }
    uint8_t start[PROGRAM_START_SIZE];
    const int file = open_program(name, searches);
    const ssize_t size = REAL(read)(file, start, sizeof start);
    REAL(close)(file);
    if (size <= 0 || !program_kind_is_foreign(program_kind_read(start, (size_t)size))) {
        return true;
    }
    isolation_refuse_program(name);
    return false;
}

/* The child keeps one place while it tries the folders of PATH, and until it exits if all fail. */
static int socket_after_vfork(void)
{
    static _Thread_local pid_t child;
    if (child != real_pid()) {
        child = real_pid();
        reserved = family_reserve();
        family_announce(reserved, child);
    }
    return reserved;
}

static int
execute(execve_function *real, const char *path, char *const *arguments, char *const *environment)
{
    /* The child of a vfork shares this memory, so only its process id tells it apart. */
    const bool is_same_process = real_pid() == process.id;
    if (!may_execute(path, real == REAL(execvpe))) {
        return -1;
    }
    if (!scheduler_is_active() || (!is_same_process && !family_exists())) {
        if (!guard_is_on()) {
            return real(path, arguments, environment);
        }
        char **guarded = bequeath_guard(environment);
        if (guarded != NULL) {
            real(path, arguments, guarded);
        }
        free(guarded);
        return -1;
    }
    struct inheritance heir = {.parent = is_same_process ? process.parent : socket_after_vfork()};
    if (!bequeath(environment, is_same_process, &heir)) {
        return -1;
    }
    if (is_same_process) {
        family_set_descriptor_flags(0);
    }
    real(path, arguments, heir.environment);
    const int error = errno;
    family_set_descriptor_flags(FD_CLOEXEC);
    fcntl(heir.parent, F_SETFD, FD_CLOEXEC);
    free(heir.environment);
    errno = error;
    return -1;
}

static int spawn(posix_spawn_function *real,
                 pid_t *id_or_null,
                 const char *path,
                 const posix_spawn_file_actions_t *actions,
                 const posix_spawnattr_t *attributes,
                 char *const *arguments,
                 char *const *environment)
{
    if (!may_execute(path, real == REAL(posix_spawnp))) {
        return errno;
    }
    if (!family_exists()) {
        if (!guard_is_on()) {
            return real(id_or_null, path, actions, attributes, arguments, environment);
        }
        char **guarded = bequeath_guard(environment);
        const int error = guarded == NULL
                              ? ENOMEM
                              : real(id_or_null, path, actions, attributes, arguments, guarded);
        free(guarded);
        return error;
    }
    struct inheritance heir = {.parent = family_reserve()};
    if (!bequeath(environment, false, &heir)) {
        REAL(close)(heir.parent);
        return ENOMEM;
    }
    pid_t id = 0;
    const int error = real(&id, path, actions, attributes, arguments, heir.environment);
    family_announce(heir.parent, id);
    REAL(close)(heir.parent);
    free(heir.environment);
    if (error == 0 && id_or_null != NULL) {
        *id_or_null = id;
    }
    return error;
}

int shim_posix_spawn(pid_t *id,
                     const char *path,
                     const posix_spawn_file_actions_t *actions,
                     const posix_spawnattr_t *attributes,
                     char *const *arguments,
                     char *const *environment)
{
    return spawn(REAL(posix_spawn), id, path, actions, attributes, arguments, environment);
}

int shim_posix_spawnp(pid_t *id,
                      const char *path,
                      const posix_spawn_file_actions_t *actions,
                      const posix_spawnattr_t *attributes,
                      char *const *arguments,
                      char *const *environment)
{
    return spawn(REAL(posix_spawnp), id, path, actions, attributes, arguments, environment);
}

int shim_execve(const char *path, char *const *arguments, char *const *environment)
{
    return execute(REAL(execve), path, arguments, environment);
}

int shim_execvpe(const char *file, char *const *arguments, char *const *environment)
{
    return execute(REAL(execvpe), file, arguments, environment);
}

int shim_execv(const char *path, char *const *arguments)
{
    return shim_execve(path, arguments, environ);
}

int shim_execvp(const char *file, char *const *arguments)
{
    return shim_execvpe(file, arguments, environ);
}
