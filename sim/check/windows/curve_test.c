/* The bisection, on a job whose outcomes are known.
 *
 * link: sim/check/windows/curve
 */
#include "sim/check/windows/curve.h"

#include "sinks/base/test.h"

#include <stdlib.h>

/* The job stops after a delay of `limit`. Delays from a day to a month cost too much. */
struct fake {
    struct window_job job; /* first, so that it leads to the rest */
    nanos limit;
    struct curve curve;
    uint32_t first_unsafe; /* index of a point, or their count */
};

void window_job_run(struct window_job *job,
                    const struct window_trial *trials,
                    uint32_t count,
                    struct window_run *runs)
{
    const nanos limit = ((const struct fake *)job)->limit;
    for (uint32_t i = 0; i < count; i++) {
        const nanos length = trials[i].delay.length;
        const bool is_costly = length >= DAYS(1) && length <= DAYS(30);
        const enum window_outcome outcome = length < limit ? WINDOW_SAFE : WINDOW_STOPS;
        runs[i] = (struct window_run){.outcome = is_costly ? WINDOW_UNKNOWN : outcome};
    }
}

/* The caller frees the result. */
static struct fake *search(nanos limit)
{
    struct fake *fake = calloc(1, sizeof *fake);
    CHECK(fake != NULL);
    fake->limit = limit;
    struct curve *curve = &fake->curve;
    curve->job = &fake->job;
    curve->case_count = 1;
    (void)curve_probe(curve, SECONDS(1));
    (void)curve_probe(curve, DAYS(7));
    (void)curve_probe(curve, DAYS(45));
    curve_bisect(curve, &(struct curve_hints){0}, false);
    while (fake->first_unsafe < curve->count && !curve_worsens(curve, fake->first_unsafe)) {
        fake->first_unsafe++;
    }
    return fake;
}

static void a_limit_below_a_run_without_a_verdict_is_found(void **state)
{
    (void)state;
    static const nanos limits[] = {SECONDS(2), MINUTES(15), HOURS(11)};
    for (size_t i = 0; i < ARRAY_COUNT(limits); i++) {
        const nanos limit = limits[i];
        struct fake *fake = search(limit);
        const uint32_t index = fake->first_unsafe;
        assert_in_range(fake->curve.points[index].value, limit, limit + limit / 50);
        assert_in_range(curve_judged_below(&fake->curve, index), limit - limit / 50, limit - 1);
        free(fake);
    }
}

static void a_limit_among_such_runs_begins_at_the_last_verdict(void **state)
{
    (void)state;
    struct fake *fake = search(DAYS(3));
    assert_in_range(curve_judged_below(&fake->curve, fake->first_unsafe), HOURS(12), DAYS(1) - 1);
    assert_in_range(fake->curve.count, 4, 9);
    free(fake);
}

static void without_harm_no_run_is_added(void **state)
{
    (void)state;
    struct fake *fake = search(TIME_NEVER);
    assert_int_equal(fake->curve.count, 3);
    free(fake);
}

TEST_MAIN(curve,
          TEST(a_limit_below_a_run_without_a_verdict_is_found),
          TEST(a_limit_among_such_runs_begins_at_the_last_verdict),
          TEST(without_harm_no_run_is_added))
