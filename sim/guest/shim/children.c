/* Waiting for child processes. In a family, the end of a member wakes every thread. */
#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/family.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

enum {
    BUSY_CHILD_PATIENCE_MS = 5000
};

/* vfork cannot be wrapped, but whoever waits for a child's output makes a pipe first. */
int shim_pipe2(int *fds, int flags)
{
    if (self != NULL && self->role == ROLE_APPLICATION && !self->is_at_breakpoint &&
        !family_exists()) {
        scheduler_expect_child();
    }
    return REAL(pipe2)(fds, flags);
}

int shim_pipe(int *fds)
{
    return shim_pipe2(fds, 0);
}

/* Whether a process is running or reading a disk, and so neither waits for an event nor has ended. */
static bool is_busy(pid_t id)
{
    char text[256] = "";
    (void)snprintf(text, sizeof text, "/proc/%d/stat", (int)id);
    const int file = REAL(open)(text, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    const ssize_t size = REAL(read)(file, text, sizeof text - 1);
    REAL(close)(file);
    text[size > 0 ? size : 0] = '\0';
    const char *state = strrchr(text, ')');
    return state != NULL && (strncmp(state, ") R", 3) == 0 || strncmp(state, ") D", 3) == 0);
}

/* Returns false if a signal interrupts the call. */
static bool await_member(void)
{
    scheduler_sleep(SHIM_NEVER);
    return !signals_interrupt(RESTART_IF_ASKED);
}

pid_t shim_wait4(pid_t id, int *status, int options, struct rusage *usage)
{
    if (self == NULL || !family_exists()) {
        return REAL(wait4)(id, status, options, usage);
    }
    for (bool goes_on = true;; goes_on = await_member()) {
        const pid_t ended = REAL(wait4)(id, status, options | WNOHANG, usage);
        if (ended != 0 || !goes_on) {
            return ended != 0 ? ended : -1;
        }
        if ((options & WNOHANG) != 0) {
            scheduler_spin(SPIN_POLL);
            return 0;
        }
    }
}

int shim_waitid(idtype_t kind, id_t id, siginfo_t *info, int options)
{
    if (self == NULL || !family_exists() || info == NULL || (options & WNOHANG) != 0) {
        return REAL(waitid)(kind, id, info, options);
    }
    for (bool goes_on = true;; goes_on = await_member()) {
        const int result = REAL(waitid)(kind, id, info, options | WNOHANG);
        if (result != 0 || info->si_pid != 0) {
            return result;
        }
        if (!goes_on) {
            return -1;
        }
    }
}

/* A child in real time closes its pipes a moment before it has ended. A wait with a timeout polls,
 * and would then sleep in virtual time in some runs and not in others. */
pid_t shim_waitpid(pid_t id, int *status, int options)
{
    const bool polls = self != NULL && !family_exists() && id > 0 && (options & WNOHANG) != 0;
    for (int i = 0; polls && i < BUSY_CHILD_PATIENCE_MS && is_busy(id); i++) {
        REAL(poll)(NULL, 0, 1);
    }
    return shim_wait4(id, status, options, NULL);
}

pid_t shim_wait3(int *status, int options, struct rusage *usage)
{
    return shim_wait4(-1, status, options, usage);
}

pid_t shim_wait(int *status)
{
    return shim_wait4(-1, status, 0, NULL);
}
