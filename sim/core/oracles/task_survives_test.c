/* task-survives: which deaths are findings. The cases in connect-tasks.toml have the catalogue's failures.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static enum verdict verdict_of_death(enum fault_kind before, enum run_end end)
{
    struct kit kit;
    kit_init(&kit, &oracle_task_survives);
    kit_start(&kit);
    if (before != FAULT_NONE) {
        kit_inject(&kit, before, 0);
    }
    (void)kit_note(&kit,
                   (struct journal_entry){.kind = HOST_HALF_FAILED,
                                          .code = SINK_REASON_EXCEPTION,
                                          .lane = kit_writer});
    kit_inject(&kit, FAULT_OUTAGE, 0);
    return kit_end(&kit, end);
}

static void a_later_fault_does_not_excuse_a_death(void **state)
{
    (void)state;
    assert_int_equal(verdict_of_death(FAULT_NONE, RUN_END_COMPLETE), VERDICT_VIOLATION);
}

static void a_task_may_die_of_more_than_one_transient_failure(void **state)
{
    (void)state;
    assert_int_equal(verdict_of_death(FAULT_OUTAGE, RUN_END_COMPLETE), VERDICT_OK);
    assert_int_equal(verdict_of_death(FAULT_ZOMBIE, RUN_END_COMPLETE), VERDICT_OK);
    assert_int_equal(verdict_of_death(FAULT_CRASH, RUN_END_COMPLETE), VERDICT_OK);
}

static void a_restart_loop_is_left_to_liveness(void **state)
{
    (void)state;
    assert_int_equal(verdict_of_death(FAULT_NONE, RUN_END_FAILED), VERDICT_OK);
}

static void a_timeout_counts_as_a_failure(void **state)
{
    (void)state;
    for (uint32_t timeouts = 1; timeouts <= 2; timeouts++) {
        struct kit kit;
        kit_init(&kit, &oracle_task_survives);
        kit_start(&kit);
        for (uint32_t i = 0; i < timeouts; i++) {
            const uint32_t request = kit_send(&kit, kit_writer, 0);
            kit_wait(&kit, SECONDS(10));
            (void)kit_note(&kit,
                           (struct journal_entry){
                               .kind = WIRE_CANCELLED, .lane = kit_writer, .request = request});
            kit_wait(&kit, MS(1));
        }
        kit_host(&kit, HOST_HALF_FAILED, 0);
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE),
                         timeouts == 1 ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

TEST_MAIN(oracle_task_survives,
          TEST(a_timeout_counts_as_a_failure),
          TEST(a_later_fault_does_not_excuse_a_death),
          TEST(a_task_may_die_of_more_than_one_transient_failure),
          TEST(a_restart_loop_is_left_to_liveness))
