#include "sim/os/internal_error.h"

#include "sim/os/status.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct blame {
    pid_t first_process;
    volatile sig_atomic_t owns_runs;
};

/* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): a handler has no context */
static struct blame blame;

static const struct {
    int number;
    const char *line;
} crashes[] = {
    {SIGABRT, "sinkproof: internal error: it aborted\n"},
    {SIGSEGV, "sinkproof: internal error: it crashed with SIGSEGV\n"},
    {SIGBUS, "sinkproof: internal error: it crashed with SIGBUS; memory or a disk may be full\n"},
    {SIGFPE, "sinkproof: internal error: it crashed with SIGFPE\n"},
    {SIGILL, "sinkproof: internal error: it crashed with SIGILL\n"},
};

static bool is_own(void)
{
    return blame.owns_runs != 0 || blame.first_process == getpid();
}

/* The signal's default action is back, so raising it again ends the process by it. */
static void on_crash(int number)
{
    for (size_t i = 0; i < ARRAY_COUNT(crashes) && is_own(); i++) {
        if (crashes[i].number == number) {
            const ssize_t size = write(STDERR_FILENO, crashes[i].line, strlen(crashes[i].line));
            (void)size;
            _exit(STATUS_INTERNAL);
        }
    }
    (void)raise(number);
}

void internal_error_prepare(void)
{
    blame.first_process = getpid();
    for (size_t i = 0; i < ARRAY_COUNT(crashes); i++) {
        struct sigaction action = {0};
        /* A sanitizer's handler tells more. */
        if (sigaction(crashes[i].number, NULL, &action) == 0 && action.sa_handler == SIG_DFL) {
            action.sa_handler = on_crash;
            action.sa_flags = (int)SA_RESETHAND;
            (void)sigaction(crashes[i].number, &action, NULL);
        }
    }
}

void internal_error_own_runs(bool owns)
{
    blame.owns_runs = owns;
}

void internal_error_of_check(const char *file, int line, const char *what)
{
    const char *path = strncmp(file, "./", 2) == 0 ? file + 2 : file;
    const bool may_be_of_sink = strncmp(path, "sinks/", strlen("sinks/")) == 0 ||
                                strncmp(path, "sim/core/", strlen("sim/core/")) == 0;
    if (may_be_of_sink && !is_own()) {
        (void)fprintf(stderr, "%s:%d: check failed: %s\n", file, line, what);
        abort();
    }
    (void)fprintf(stderr, "sinkproof: internal error: %s:%d: check failed: %s\n", file, line, what);
    exit(STATUS_INTERNAL); /* NOLINT(concurrency-mt-unsafe): one thread */
}
