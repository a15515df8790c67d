/* other-jobs-unharmed: who may touch whose resources.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* Resource 1 is another job's. */
static enum verdict verdict_of(enum journal_kind kind, uint32_t resource, bool by_sink)
{
    struct kit kit;
    kit_init(&kit, &oracle_other_jobs_unharmed);
    kit_start(&kit);
    kit_effect(&kit, WORLD_FOREIGN, 0, 1, 0);
    kit_effect(&kit, kind, 0, resource, by_sink ? kit_send(&kit, kit_writer, 0) : 0);
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void only_the_sink_s_harm_to_another_job_is_a_violation(void **state)
{
    static const enum journal_kind harms[] = {WORLD_REMOVED, WORLD_REPLACED, WORLD_OVERWRITTEN};
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(harms); i++) {
        assert_int_equal(verdict_of(harms[i], 1, true), VERDICT_VIOLATION);
        assert_int_equal(verdict_of(harms[i], 2, true), VERDICT_OK);
        assert_int_equal(verdict_of(harms[i], 1, false), VERDICT_OK);
    }
}

TEST_MAIN(oracle_other_jobs_unharmed, TEST(only_the_sink_s_harm_to_another_job_is_a_violation))
