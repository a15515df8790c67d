/* Whose failure a crash or a failed assertion is.
 *
 * link: sim/os/internal_error
 */
#include "sim/os/internal_error.h"

#include "sim/os/status.h"
#include "sinks/base/test.h"

#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#define BY_SIGNAL 128

static int ending_of(pid_t process)
{
    int status = 0;
    (void)waitpid(process, &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : BY_SIGNAL + WTERMSIG(status);
}

/* How a process ends that fails an assertion in this file, or else gets SIGFPE. */
static int fail_in(bool is_first, bool owns_runs, const char *file_or_null)
{
    (void)fflush(NULL);
    const pid_t first = fork();
    if (first != 0) {
        return ending_of(first);
    }
    (void)close(STDERR_FILENO);
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0});
    (void)signal(SIGABRT, SIG_DFL);
    (void)signal(SIGFPE, SIG_DFL);
    internal_error_prepare();
    internal_error_own_runs(owns_runs);
    const pid_t run = is_first ? 0 : fork();
    if (run == 0 && file_or_null != NULL) {
        internal_error_of_check(file_or_null, 1, "false");
    } else if (run == 0) {
        (void)raise(SIGFPE);
    }
    _exit(run == 0 ? 0 : ending_of(run));
}

static void only_a_sink_in_c_is_blamed_for_a_crash(void **state)
{
    (void)state;
    assert_int_equal(fail_in(false, false, NULL), BY_SIGNAL + SIGFPE);
    assert_int_equal(fail_in(false, false, "sinks/retry.c"), BY_SIGNAL + SIGABRT);
    assert_int_equal(fail_in(false, false, "models/kafka/kafka.c"), STATUS_INTERNAL);
    assert_int_equal(fail_in(false, true, "./sim/core/run.c"), STATUS_INTERNAL);
    assert_int_equal(fail_in(false, true, NULL), STATUS_INTERNAL);
    assert_int_equal(fail_in(true, false, "sim/core/run.c"), STATUS_INTERNAL);
    assert_int_equal(fail_in(true, false, NULL), STATUS_INTERNAL);
}

TEST_MAIN(internal_error, TEST(only_a_sink_in_c_is_blamed_for_a_crash))
