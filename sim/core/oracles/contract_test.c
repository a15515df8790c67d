/* contract: the host says which rule is broken.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static void a_broken_rule_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_contract);
    kit_start(&kit);
    kit_accept(&kit, 1, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    (void)kit_note(
        &kit,
        (struct journal_entry){
            .kind = HOST_CONTRACT, .code = CONTRACT_UNKNOWN_TOKEN, .lane = kit_writer, .a = 9});
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, kit_writer);
}

/* Goal: memory that is still out shows when the run is disposed of, after its end. */
static void a_leak_after_the_end_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_contract);
    kit_start(&kit);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
    (void)kit_note(&kit, (struct journal_entry){.kind = HOST_CONTRACT, .code = CONTRACT_LEAK});
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void only_a_hosted_sink_may_write_at_the_snapshot_after_the_end(void **state)
{
    (void)state;
    for (int is_hosted = 0; is_hosted < 2; is_hosted++) {
        struct kit kit;
        kit_init(&kit, &oracle_contract);
        kit_start(&kit);
        kit.world.served = is_hosted != 0;
        kit_accept(&kit, 1, 1);
        kit_host(&kit, HOST_INPUT_ENDED, 0);
        kit_host(&kit, HOST_BARRIER, 0);
        kit_effect(&kit, WORLD_CREATED, 1, 1, kit_send(&kit, kit_writer, 0));
        assert_int_equal(kit_verdict(&kit), is_hosted ? VERDICT_OK : VERDICT_VIOLATION);
    }
}

TEST_MAIN(oracle_contract,
          TEST(only_a_hosted_sink_may_write_at_the_snapshot_after_the_end),
          TEST(a_broken_rule_is_a_violation),
          TEST(a_leak_after_the_end_is_a_violation))
