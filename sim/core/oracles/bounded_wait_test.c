/* bounded-wait: how long a sink may hold up a checkpoint in an outage.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static void start(struct kit *kit)
{
    kit_init(kit, &oracle_bounded_wait);
    kit->facts.wait_bound = MINUTES(10);
    kit_start(kit);
}

static enum verdict fail_request_after(struct kit *kit, nanos wait)
{
    kit_wait(kit, wait);
    kit_inject(kit, FAULT_OUTAGE, 0);
    return kit_verdict(kit);
}

static void the_wait_counts_from_the_last_call(void **state)
{
    (void)state;
    struct kit kit;
    start(&kit);
    kit_note(&kit, (struct journal_entry){.kind = HOST_CHECKPOINT_TRIGGERED, .checkpoint = 1});
    assert_int_equal(fail_request_after(&kit, MINUTES(13)), VERDICT_OK);
    kit_accept(&kit, 1, 1);
    assert_int_equal(fail_request_after(&kit, MINUTES(13)), VERDICT_OK);
    assert_int_equal(fail_request_after(&kit, 1), VERDICT_VIOLATION);
}

static void retries_that_hold_up_no_checkpoint_may_go_on(void **state)
{
    (void)state;
    struct kit kit;
    start(&kit);
    kit_accept(&kit, 1, 2);
    kit_checkpoint(&kit, 2, NULL);
    assert_int_equal(fail_request_after(&kit, HOURS(5)), VERDICT_OK);
}

TEST_MAIN(oracle_bounded_wait,
          TEST(the_wait_counts_from_the_last_call),
          TEST(retries_that_hold_up_no_checkpoint_may_go_on))
