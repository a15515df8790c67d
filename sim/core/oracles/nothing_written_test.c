/* nothing-written: requests are required, effects are forbidden.
 * link: product sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static enum verdict verdict_of(enum journal_kind result)
{
    struct kit kit;
    kit_init(&kit, &oracle_nothing_written);
    kit_start(&kit);
    if (result != JOURNAL_NONE) {
        kit_effect(&kit, result, 1, 1, kit_send(&kit, kit_writer, 0));
    }
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void only_declined_requests_pass(void **state)
{
    (void)state;
    assert_int_equal(verdict_of(WORLD_REFUSED), VERDICT_OK);
    assert_int_equal(verdict_of(WORLD_CREATED), VERDICT_VIOLATION);
    assert_int_equal(verdict_of(JOURNAL_NONE), VERDICT_INCONCLUSIVE);
}

TEST_MAIN(oracle_nothing_written, TEST(only_declined_requests_pass))
