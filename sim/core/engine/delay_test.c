/* Delays begin at their moment, last their length and stay cheap; a declared window allows one stop.
 * link: sim/core/engine/toy_testkit
 */
#include "sim/core/engine/delay.h"

#include "sim/core/engine/toy_testkit.h"
#include "sim/core/ledger/recovery_window.h"
#include "sinks/base/test.h"

#define RECORDS 6u /* two in each checkpoint */
#define LENGTH  DAYS(30)

/* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): too large for the stack */
static struct toy toy;

static void prepare(enum delay_kind kind, enum delay_moment moment)
{
    toy_init(&toy, TOY_STAGED, RECORDS, 1);
    toy.config.job.record_interval = MS(51);
    toy.config.job.delay =
        (struct delay_config){.kind = kind, .moment = moment, .length = LENGTH, .steps = 4};
}

static const struct journal_entry *restart(void)
{
    const uint32_t position =
        toy_find(&toy, 0, (struct journal_entry){.kind = HOST_JOB_STARTED, .attempt = 2});
    assert_true(toy_is_found(position, &toy));
    return journal_at(toy_journal(&toy), position);
}

/* The toy service stores a repeated commit again, which shows what was committed before the crash. */
static void downtime_begins_at_its_moment(void **state)
{
    (void)state;
    static const struct {
        enum delay_moment moment;
        uint32_t restored;
        uint32_t copies_of_first;
        uint32_t copies_of_third;
    } cases[] = {{DELAY_BEFORE_CHECKPOINT, 1, 2, 1},
                 {DELAY_BEFORE_COMMIT, 2, 1, 1},
                 {DELAY_IN_COMMIT, 2, 1, 2}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        prepare(DELAY_DOWNTIME, cases[i].moment);
        toy_run(&toy);
        assert_int_equal(restart()->time, delay_of(toy.runner.world)->begin + LENGTH);
        assert_int_equal(restart()->checkpoint, cases[i].restored);
        assert_int_equal(toy_effects_of(&toy, 1), cases[i].copies_of_first);
        assert_int_equal(toy_effects_of(&toy, 3), cases[i].copies_of_third);
    }
}

static void a_short_downtime_lasts_the_restart_delay(void **state)
{
    (void)state;
    prepare(DELAY_DOWNTIME, DELAY_BEFORE_COMMIT);
    toy.config.job.delay.length = MS(1);
    toy_run(&toy);
    assert_int_equal(restart()->time, delay_of(toy.runner.world)->begin + MS(110));
}

static void a_month_of_any_delay_takes_few_events_and_no_restart_attempt(void **state)
{
    (void)state;
    for (enum delay_kind kind = DELAY_DOWNTIME; kind < DELAY_KIND_COUNT; kind++) {
        prepare(kind, DELAY_BEFORE_CHECKPOINT);
        toy.config.job.restart_attempts = 1;
        toy_run(&toy);
        assert_int_equal(toy.result.end, RUN_END_COMPLETE);
        assert_in_range(toy.result.ended_at, LENGTH, LENGTH + MINUTES(2));
        assert_in_range(toy.result.events, 1, 2000);
        assert_true(toy_effects_least(&toy) > 0);
    }
}

/* The commits of the first checkpoint have succeeded when every later one begins to fail. */
static void run_until_stopped(nanos window)
{
    prepare(DELAY_DOWNTIME, DELAY_BEFORE_COMMIT);
    toy.config.facts.declared_window = window;
    toy.config.job.final_reasons = UINT64_C(1) << SINK_REASON_EXPIRED;
    toy.config.job.restart_attempts = 4;
    toy_run(&toy);
    assert_true(runner_begin(&toy.runner, &toy.config, &toy.request, &toy.result));
    while (runner_step(&toy.runner)) {
        toy.behaviour.commits_fail = delay_of(toy.runner.world)->phase != DELAY_AHEAD ? 1 : 0;
    }
    runner_finish(&toy.runner, &toy.result);
    assert_int_equal(toy.result.end, RUN_END_FAILED);
}

static void only_a_stop_after_the_window_counts_as_expired(void **state)
{
    (void)state;
    run_until_stopped(LENGTH);
    assert_int_equal(toy.result.failed_reason, SINK_REASON_EXPIRED);
    run_until_stopped(LENGTH + MINUTES(1));
    assert_int_not_equal(toy.result.failed_reason, SINK_REASON_EXPIRED);
}

static void a_row_is_kept_by_its_committable_until_its_staging_expires(void **state)
{
    (void)state;
    run_until_stopped(LENGTH);
    assert_false(recovery_window_keeps(toy.runner.judge, 1));
    assert_true(recovery_window_keeps(toy.runner.judge, 3));
    toy.runner.world->limits.staged_rows = DAYS(7);
    assert_false(recovery_window_keeps(toy.runner.judge, 3));
}

TEST_MAIN(delay,
          TEST(downtime_begins_at_its_moment),
          TEST(a_short_downtime_lasts_the_restart_delay),
          TEST(a_month_of_any_delay_takes_few_events_and_no_restart_attempt),
          TEST(only_a_stop_after_the_window_counts_as_expired),
          TEST(a_row_is_kept_by_its_committable_until_its_staging_expires))
