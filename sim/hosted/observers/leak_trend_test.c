/* Which series of counts are leaks.
 * link: sim/hosted/observers/leak_trend
 */
#include "sim/hosted/observers/leak_trend.h"

#include "sinks/base/test.h"

#define SERIES(...) is_leak((const int64_t[LEAKS_RISES + 1]){__VA_ARGS__})

static bool is_leak(const int64_t *counts)
{
    struct leak_trend trend = {0};
    for (uint32_t i = 0; i <= LEAKS_RISES; i++) {
        assert_false(leak_trend_is_leak(&trend));
        leak_trend_add(&trend, counts[i]);
    }
    return leak_trend_is_leak(&trend);
}

static void a_leak_may_pause_or_dip(void **state)
{
    (void)state;
    assert_true(SERIES(5, 6, 7, 8, 9, 10, 11, 12, 13));
    assert_true(SERIES(5, 6, 6, 7, 8, 9, 10, 11, 12));
    assert_true(SERIES(9, 5, 12, 20, 18, 30, 30, 30, 45));
}

static void a_pool_that_fills_and_noise_are_no_leak(void **state)
{
    (void)state;
    assert_false(SERIES(5, 25, 45, 65, 85, 105, 125, 128, 128));
    assert_false(SERIES(5, 20, 20, 20, 20, 20, 20, 20, 21));
    assert_false(SERIES(5, 4, 6, 5, 6, 7, 6, 7, 8));
}

TEST_MAIN(leak_trend,
          cmocka_unit_test(a_leak_may_pause_or_dip),
          cmocka_unit_test(a_pool_that_fills_and_noise_are_no_leak))
