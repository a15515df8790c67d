/* Which time counts towards a hang.
 * link: sim/os/watchdog
 */
#include "sim/os/watchdog.h"

#include "sinks/base/test.h"

#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

static pid_t start_child(bool spins)
{
    const pid_t pid = fork();
    assert_true(pid >= 0);
    if (pid == 0) {
        (void)alarm(120);
        for (;;) {
            (void)(spins ? getppid() : pause());
        }
    }
    return pid;
}

static void end_child(pid_t pid)
{
    assert_int_equal(kill(pid, SIGKILL), 0);
    assert_int_equal(waitpid(pid, NULL, 0), pid);
}

static void a_loop_and_a_blocked_call_both_hang(void **state)
{
    (void)state;
    for (int spins = 0; spins <= 1; spins++) {
        const pid_t pid = start_child(spins != 0);
        struct watchdog watchdog = watchdog_start(pid);
        bool expired = false;
        for (int i = 0; i < 600 && !expired; i++) {
            (void)poll(NULL, 0, 100);
            expired = watchdog_expired(&watchdog, 300 * NANOS_PER_MS);
        }
        (void)poll(NULL, 0, 100);
        const bool expired_without_limit = watchdog_expired(&watchdog, 0);
        end_child(pid);
        assert_true(expired);
        assert_false(expired_without_limit);
    }
}

/* Moving the last reading back stands for a minute in which the child got no processor. */
static void waiting_for_a_processor_does_not_count(void **state)
{
    (void)state;
    const pid_t pid = getpid();
    struct watchdog watchdog = watchdog_start(pid);
    for (int i = 0; i < 400; i++) {
        watchdog.wall_time -= MINUTES(1);
        assert_false(watchdog_expired(&watchdog, SECONDS(20)));
    }
}

static void a_suspended_job_does_not_hang(void **state)
{
    (void)state;
    const pid_t pid = start_child(false);
    assert_int_equal(kill(pid, SIGSTOP), 0);
    assert_int_equal(waitpid(pid, NULL, WUNTRACED), pid);
    struct watchdog watchdog = watchdog_start(pid);
    watchdog.wall_time -= MINUTES(1);
    const bool expired = watchdog_expired(&watchdog, SECONDS(1));
    end_child(pid);
    assert_false(expired);
}

TEST_MAIN(watchdog,
          TEST(a_loop_and_a_blocked_call_both_hang),
          TEST(waiting_for_a_processor_does_not_count),
          TEST(a_suspended_job_does_not_hang))
