/* Rules taken from Flink's sink operators, state repartitioner and checkpoint failure manager.
 * link: sim/core/engine/toy_testkit
 */
#include "sim/core/engine/toy_testkit.h"
#include "sim/core/ledger/oracle_set.h"
#include "sinks/base/test.h"

#include <stdlib.h>

#define ENTRY(...) ((struct journal_entry){__VA_ARGS__})

/* Outcomes of the engine's sites. */
enum {
    CRASH_ALL_SHORT = 6,
    FIRST_RESCALE = 1,
    CHECKPOINT_ABORTED = 1,
};

static struct toy *make_toy(enum toy_sink sink, uint32_t records, uint32_t subtasks)
{
    struct toy *toy = malloc(sizeof *toy);
    assert_non_null(toy);
    toy_init(toy, sink, records, subtasks);
    toy->config.job.subtasks = subtasks;
    toy->config.oracles[toy->config.oracle_count++] = &oracle_contract;
    toy->config.oracles[toy->config.oracle_count++] = &oracle_at_least_once;
    return toy;
}

static void committables_staged_after_the_end_of_input_are_lost(void **state)
{
    (void)state;
    struct toy *toy = make_toy(TOY_STAGED, 15, 1);
    toy->behaviour.ignores_end_of_input = true;
    toy_run(toy);
    assert_int_equal(toy_effects_of(toy, 1), 1);
    assert_int_equal(toy_effects_of(toy, 15), 0);
    assert_int_equal(toy->result.verdict, RUN_VIOLATION);
    free(toy);
}

static void a_flush_after_the_end_of_input_is_data_loss(void **state)
{
    (void)state;
    struct toy *toy = make_toy(TOY_EAGER, 15, 1);
    toy->behaviour.sends_at_barriers = true;
    toy_run(toy);
    assert_int_equal(toy->result.verdict, RUN_OK);
    toy->behaviour.ignores_end_of_input = true;
    toy_run(toy);
    assert_int_equal(toy->result.finding_count, 1);
    assert_ptr_equal(oracle_types[toy->result.findings[0].oracle], &oracle_contract);
    assert_in_range(toy->result.findings[0].finding.subject, 11, 15);
    free(toy);
}

static struct toy *run_rescaled_from_five_to_two(enum toy_sink sink)
{
    struct toy *toy = make_toy(sink, 40, 5);
    toy->behaviour.pieces = 1;
    toy->config.job.rescale_to[0] = 2;
    toy->config.job.downtime[DOWNTIME_SHORT] = MS(1);
    (void)toy_pin(toy,
                  (struct toy_pin){.site = toy_site(ENGINE_SITE_CRASH),
                                   .value = CRASH_ALL_SHORT,
                                   .after = HOST_CHECKPOINT_COMPLETED});
    (void)toy_pin(toy,
                  (struct toy_pin){.site = toy_site(ENGINE_SITE_RESTORE), .value = FIRST_RESCALE});
    toy_run(toy);
    assert_int_equal(toy->result.verdict, RUN_OK);
    return toy;
}

static void rescaling_splits_writer_state_into_consecutive_runs(void **state)
{
    (void)state;
    struct toy *toy = run_rescaled_from_five_to_two(TOY_STATEFUL);
    assert_int_equal(toy->behaviour.piece_origins[0], 0x07);
    assert_int_equal(toy->behaviour.piece_origins[1], 0x18);
    free(toy);
}

static void rescaling_splits_committer_state_into_consecutive_runs(void **state)
{
    (void)state;
    struct toy *toy = run_rescaled_from_five_to_two(TOY_STAGED);
    for (uint32_t old = 0; old < 5; old++) {
        const lane owner = lane_make(LANE_COMMITTER, old < 3 ? 0 : 1);
        const record_id first = 8 * old + 1;
        assert_int_equal(
            toy_count(toy, ENTRY(.kind = HOST_RESTORED, .lane = owner, .record = first)), 1);
    }
    free(toy);
}

static void without_checkpoints_the_end_of_input_commits(void **state)
{
    (void)state;
    for (uint32_t topology = 0; topology < 3; topology++) {
        struct toy *toy = make_toy(topology == 2 ? TOY_STAGED_GLOBAL : TOY_STAGED, 20, 2);
        toy->config.job.chained = topology == 0;
        toy->config.job.checkpointing = false;
        toy_run(toy);
        assert_int_equal(toy->result.end, RUN_END_COMPLETE);
        assert_int_equal(toy_effects_least(toy), 1);
        assert_int_equal(toy_effects_most(toy), 1);
        assert_int_equal(toy_count(toy, ENTRY(.kind = HOST_COMMIT)), topology == 2 ? 1 : 2);
        assert_int_equal(toy->behaviour.completes_heard, 0);
        free(toy);
    }
}

/* Let checkpoint 2 time out; returns how often the job was stopped. */
static uint32_t stops_after_a_timeout(struct toy *toy)
{
    toy->config.job.checkpoint_timeout = MS(50);
    toy->behaviour.barrier_slow = 2;
    toy->behaviour.barrier_for = MS(60);
    toy_run(toy);
    assert_int_equal(
        toy_count(toy, ENTRY(.kind = HOST_CHECKPOINT_ABORTED, .code = ABORT_CAUSE_TIMEOUT)), 1);
    return toy_count(toy, ENTRY(.kind = HOST_JOB_STOPPED));
}

static void a_savepoint_that_times_out_is_no_checkpoint_failure(void **state)
{
    (void)state;
    struct toy *toy = make_toy(TOY_EAGER, 40, 1);
    assert_int_equal(stops_after_a_timeout(toy), 1);
    toy->config.job.savepoint.at = JOB_SAVEPOINT_FIRST;
    assert_int_equal(stops_after_a_timeout(toy), 0);
    free(toy);
}

static void an_abort_that_does_not_count_leaves_the_tolerance_intact(void **state)
{
    (void)state;
    for (uint32_t counts = 0; counts < 2; counts++) {
        struct toy *toy = make_toy(TOY_EAGER, 40, 1);
        toy->config.job.checkpoint_failures_tolerated = 1;
        toy->config.job.checkpoint_aborts_count = counts == 1;
        (void)toy_pin(toy,
                      (struct toy_pin){.site = toy_site(ENGINE_SITE_CHECKPOINT),
                                       .value = CHECKPOINT_ABORTED});
        assert_int_equal(stops_after_a_timeout(toy), counts);
        free(toy);
    }
}

TEST_MAIN(flink_rules,
          TEST(committables_staged_after_the_end_of_input_are_lost),
          TEST(a_flush_after_the_end_of_input_is_data_loss),
          TEST(rescaling_splits_writer_state_into_consecutive_runs),
          TEST(rescaling_splits_committer_state_into_consecutive_runs),
          TEST(without_checkpoints_the_end_of_input_commits),
          TEST(a_savepoint_that_times_out_is_no_checkpoint_failure),
          TEST(an_abort_that_does_not_count_leaves_the_tolerance_intact))
