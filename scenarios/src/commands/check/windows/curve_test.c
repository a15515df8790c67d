/* The bisection, on a job whose outcomes are known.
 *
 * link: scenarios/src/commands/check/windows/curve
 */
#include "scenarios/src/commands/check/windows/curve.h"

#include "sinks/base/test.h"

/* The job stops after a delay of `limit`. Delays from a day to a month cost too much. */
static nanos limit;
static struct window_job fake_job;
static struct curve curve = {.job = &fake_job, .case_count = 1, .steps = 2};

void window_job_run(struct window_job *job,
                    const struct window_trial *trials,
                    uint32_t count,
                    struct window_run *runs)
{
    (void)job;
    for (uint32_t i = 0; i < count; i++) {
        const nanos length = trials[i].delay.length;
        const bool is_costly = length >= DAYS(1) && length <= DAYS(30);
        const enum window_outcome outcome = length < limit ? WINDOW_SAFE : WINDOW_STOPS;
        runs[i] = (struct window_run){.outcome = is_costly ? WINDOW_UNKNOWN : outcome};
    }
}

/* Returns the index of the first unsafe point, or the count. */
static uint32_t search(nanos stops_after)
{
    limit = stops_after;
    curve.count = 0;
    (void)curve_probe(&curve, SECONDS(1));
    (void)curve_probe(&curve, DAYS(7));
    (void)curve_probe(&curve, DAYS(45));
    curve_bisect(&curve, &(struct curve_hints){0}, false);
    uint32_t index = 0;
    while (index < curve.count && !curve_worsens(&curve, index)) {
        index++;
    }
    return index;
}

static void a_limit_below_a_run_without_a_verdict_is_found(void **state)
{
    (void)state;
    static const nanos limits[] = {SECONDS(2), MINUTES(15), HOURS(11)};
    for (size_t i = 0; i < ARRAY_COUNT(limits); i++) {
        const uint32_t index = search(limits[i]);
        assert_in_range(curve.points[index].value, limit, limit + limit / 50);
        assert_in_range(curve_judged_below(&curve, index), limit - limit / 50, limit - 1);
    }
}

static void a_limit_among_such_runs_begins_at_the_last_verdict(void **state)
{
    (void)state;
    const uint32_t index = search(DAYS(3));
    assert_in_range(curve_judged_below(&curve, index), HOURS(12), DAYS(1) - 1);
    assert_in_range(curve.count, 4, 9);
}

static void without_harm_no_run_is_added(void **state)
{
    (void)state;
    assert_int_equal(search(TIME_NEVER), 3);
}

TEST_MAIN(curve,
          TEST(a_limit_below_a_run_without_a_verdict_is_found),
          TEST(a_limit_among_such_runs_begins_at_the_last_verdict),
          TEST(without_harm_no_run_is_added))
