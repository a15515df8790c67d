/* rolled-back: restoring an older checkpoint leaves later commits in place.
 * link: product sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static enum verdict restore(uint32_t checkpoint)
{
    struct kit kit;
    kit_init(&kit, &oracle_rolled_back);
    kit_start(&kit);
    kit_accept(&kit, 1, 3);
    for (record_id record = 1; record <= 2; record++) {
        kit_checkpoint(&kit, record, NULL);
        kit_deliver(&kit, record, 0, record);
    }
    kit_restart(&kit, checkpoint);
    return kit_verdict(&kit);
}

static void only_the_latest_checkpoint_matches_the_destination(void **state)
{
    (void)state;
    assert_int_equal(restore(2), VERDICT_OK);
    assert_int_equal(restore(1), VERDICT_VIOLATION);
}

TEST_MAIN(oracle_rolled_back, TEST(only_the_latest_checkpoint_matches_the_destination))
