/* A run's clock waits for a program that has work but no processor.
 *
 * link: product
 */
#include "sim/worker/real_time.h"

#include "sinks/base/test.h"

#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* The ticks are too short to sleep in, so the child runs only if the slice waits for it. */
static void a_busy_child_gets_its_processor_time(void **state)
{
    (void)state;
    const pid_t child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        while (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0) {
        }
        _exit(1);
    }
    struct real_time time = {0};
    for (int i = 0; i < 200; i++) {
        real_time_pass(&time, MS(1) / 2);
    }
    assert_int_equal(kill(child, SIGKILL), 0);
    assert_int_equal(waitpid(child, NULL, 0), child);
    assert_true(time.used >= MS(100));
}

static void jobs_are_bounded_but_never_fewer_than_processors(void **state)
{
    (void)state;
    assert_in_range(real_time_jobs(2), 2, 16);
    assert_int_equal(real_time_jobs(64), 64);
}

TEST_MAIN(real_time,
          cmocka_unit_test(a_busy_child_gets_its_processor_time),
          cmocka_unit_test(jobs_are_bounded_but_never_fewer_than_processors))
