/* When a busy job counts as getting nowhere. */
#include "sim/core/livelock.h"

#include "sinks/base/test.h"

static bool look(struct livelock *livelock, uint64_t progress, uint64_t requests, nanos now)
{
    const struct livelock_sample sample = {progress, requests, 4 * requests, now, SECONDS(5)};
    return livelock_look(livelock, &sample);
}

static void only_requests_since_the_last_progress_count(void **state)
{
    (void)state;
    struct livelock livelock = {.patience = 100};
    assert_false(look(&livelock, 1, 500, SECONDS(10)));
    assert_false(look(&livelock, 1, 600, SECONDS(11)));
    assert_true(look(&livelock, 1, 601, SECONDS(12)));
    assert_false(look(&livelock, 2, 900, SECONDS(13)));
}

static void requests_during_a_fault_do_not_count(void **state)
{
    (void)state;
    struct livelock livelock = {.patience = 100};
    assert_false(look(&livelock, 0, 5000, SECONDS(4)));
    assert_false(look(&livelock, 0, 5100, SECONDS(6)));
    assert_true(look(&livelock, 0, 5200, SECONDS(7)));
}

static void timers_count_only_while_time_stands_still(void **state)
{
    (void)state;
    struct livelock livelock = {.patience = 100};
    struct livelock_sample sample = {.events = 1000000, .now = SECONDS(1)};
    assert_false(livelock_look(&livelock, &sample));
    sample.events += 1000000;
    assert_true(livelock_look(&livelock, &sample));
}

static void hopeless_needs_both_many_requests_and_a_long_wait(void **state)
{
    (void)state;
    const struct livelock livelock = {.patience = 100};
    const struct livelock_sample since = {.requests = 50, .now = HOURS(1)};
    const struct livelock_sample slow = {.requests = 451, .now = HOURS(1) + MINUTES(21)};
    const struct livelock_sample few = {.requests = 450, .now = DAYS(1)};
    const struct livelock_sample fast = {.requests = 2451, .now = HOURS(1) + MINUTES(3)};
    assert_true(livelock_is_hopeless(&livelock, &since, &slow, 0));
    assert_true(livelock_is_hopeless(&livelock, &since, &fast, 0));
    assert_false(livelock_is_hopeless(&livelock, &since, &few, 0));
    assert_false(livelock_is_hopeless(&livelock, &since, &fast, MINUTES(1)));
}

TEST_MAIN(livelock,
          cmocka_unit_test(hopeless_needs_both_many_requests_and_a_long_wait),
          cmocka_unit_test(only_requests_since_the_last_progress_count),
          cmocka_unit_test(requests_during_a_fault_do_not_count),
          cmocka_unit_test(timers_count_only_while_time_stands_still))
