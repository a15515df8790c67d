/* Measured windows agree with the formulas of the sinks in C, and the commands act on them.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/check/windows/windows.h"

#include "sim/check/stages/stage.h"
#include "sim/check/subject.h"
#include "sim/claims/timing/constraint.h"
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define NAMED       "cloudtasks-at-least-once-named --jobs 1 "
#define CHECK_NAMED "\"$SINKPROOF\" check " NAMED "--seeds 1-20 "

struct expectation {
    const char *sink;
    const char *setting;
    enum window_outcome outcome;
    enum time_limit cause;
};

/* The longest recovery that the rules about a crash allow, in the scenario of the first limit. */
static nanos limit_by_formula(struct workshop *workshop, struct windows *windows)
{
    struct generator *generator = windows->job.generator;
    assert_non_null(window_job_save(&windows->job, &windows->items[0].limits[0].trial, "limit"));
    const char *path = text_format(&workshop->texts,
                                   "%s/windows/%s-limit.json",
                                   workshop->folder,
                                   generator->settings.sink->name);
    struct scenario *scenario = NULL;
    assert_int_equal(session_scenario(generator->session, path, &scenario), STATUS_OK);
    struct timing_constraints *all = text_memory(&workshop->texts, 1, sizeof *all);
    timing_constraints_of(scenario, all);
    uint32_t index = 0;
    while (index < all->count && all->items[index].shape != TIMING_SHAPE_CRASH) {
        index++;
    }
    assert_true(index < all->count);
    scenario_destroy(scenario);
    return (nanos)(all->items[index].margin + (int64_t)all->facts.recovery);
}

static void assert_agreement(struct workshop *workshop,
                             const struct expectation *expected,
                             const char *interval,
                             const char *duration)
{
    const struct options options = {.program = "sinkproof",
                                    .arguments = &expected->sink,
                                    .jobs = 1,
                                    .shard = {1, 1},
                                    .out = workshop->folder,
                                    .sets = {interval, duration, expected->setting},
                                    .set_count = expected->setting == NULL ? 2 : 3};
    struct check_subject *subject = text_memory(&workshop->texts, 1, sizeof *subject);
    assert_int_equal(check_subject_open(subject, "test", &options), STATUS_OK);
    struct stages stages;
    const struct accepted *none = text_memory(&workshop->texts, 1, sizeof *none);
    assert_int_equal(stages_open(&stages, &subject->generator, none), STATUS_OK);
    struct windows *windows = windows_measure(&stages, false);
    const struct window *downtime = &windows->items[0];
    assert_int_equal(downtime->limits[0].outcome, expected->outcome);
    assert_int_equal(downtime->limits[0].cause, expected->cause);
    assert_int_equal(downtime->limits[0].fault, WINDOW_FAULT_NONE);
    const nanos formula = limit_by_formula(workshop, windows);
    assert_in_range(downtime->safe_up_to, formula - formula / 50, formula + formula / 50);
    stages_close(&stages);
    check_subject_close(subject);
}

static void measured_limits_are_within_two_percent_of_the_formulas(void **state)
{
    static const struct expectation all[] = {
        {"cloudtasks-exactly-once", NULL, WINDOW_STOPS, TIME_LIMIT_RECOVERY_WINDOW},
        {"cloudtasks-at-least-once-named", NULL, WINDOW_DUPLICATES, TIME_LIMIT_TASK_NAME},
        {"bigquery-exactly-once", NULL, WINDOW_STOPS_AND_LOSES, TIME_LIMIT_BUFFERED_STREAM},
        {"generic-transactional", NULL, WINDOW_STOPS_AND_LOSES, TIME_LIMIT_STAGED_UNIT},
        {"broker-two-phase", NULL, WINDOW_STOPS_AND_LOSES, TIME_LIMIT_TRANSACTION},
        {"spanner-ledger", "model.ledger_retention=1h", WINDOW_DUPLICATES, TIME_LIMIT_LEDGER_ROW},
        {"bigquery-file-loads",
         "model.storage.object_lifetime=1d",
         WINDOW_STOPS_AND_LOSES,
         TIME_LIMIT_OBJECT},
    };
    for (size_t i = 0; i < ARRAY_COUNT(all); i++) {
        assert_agreement(
            *state, &all[i], "engine.checkpoint.interval=1s", "engine.checkpoint.duration=0s");
        assert_agreement(
            *state, &all[i], "engine.checkpoint.interval=5m", "engine.checkpoint.duration=2m");
    }
}

static void survive_fails_only_beyond_the_window(void **state)
{
    workshop_must(*state, CHECK_NAMED "--survive 59m", 0);
    workshop_must(
        *state, "\"$SINKPROOF\" replay sinkproof-failures/windows/*-downtime-duplicates.json", 1);
    workshop_must(*state, CHECK_NAMED "--survive 61m", 1);
    workshop_must(*state, CHECK_NAMED "--survive 59m", 0); /* in spite of the saved failure */
    workshop_must(*state, CHECK_NAMED "--survive 61m --set model.tombstone_ttl=1d", 0);
    workshop_must(
        *state, "\"$SINKPROOF\" check cloudtasks-exactly-once --seeds 1-20 --survive 1h", 1);
    workshop_must(*state, CHECK_NAMED "--survive 366d", 2);
}

static void a_declared_window_allows_no_duplicate(void **state)
{
    workshop_must(*state, CHECK_NAMED "--recovery-window 30m", 1);
}

static void merge_keeps_the_windows_of_the_first_shard(void **state)
{
    workshop_must(*state, CHECK_NAMED "--survive 1m --shard 1/2 --json 1.json", 0);
    workshop_must(*state, CHECK_NAMED "--survive 1m --shard 2/2 --json 2.json", 0);
    workshop_must(*state, "\"$SINKPROOF\" merge 2.json 1.json | grep -q 'safe for up to 59m'", 0);
}

static void timing_and_explore_take_a_sink(void **state)
{
    workshop_must(*state,
                  "\"$SINKPROOF\" timing " NAMED
                  "--fail-under 1s --plots . && test -s windows-*.tsv",
                  0);
    workshop_must(
        *state, "\"$SINKPROOF\" timing " NAMED "--fail-under 0s --set engine.restart.delay=2h", 1);
    workshop_must(*state,
                  "\"$SINKPROOF\" timing generic-idempotent --jobs 1",
                  0); /* it refuses some backoffs */
    workshop_must(*state, "\"$SINKPROOF\" timing two-phase/timeout-15m --survive 1h", 2);
    workshop_must(*state, "\"$SINKPROOF\" explore " NAMED "--deviations 1", 0);
    workshop_must(*state, "\"$SINKPROOF\" explore wrong-memory-only --deviations 1", 1);
}

TEST_MAIN(windows,
          WORKSHOP_TEST(measured_limits_are_within_two_percent_of_the_formulas),
          WORKSHOP_TEST(survive_fails_only_beyond_the_window),
          WORKSHOP_TEST(a_declared_window_allows_no_duplicate),
          WORKSHOP_TEST(merge_keeps_the_windows_of_the_first_shard),
          WORKSHOP_TEST(timing_and_explore_take_a_sink))
