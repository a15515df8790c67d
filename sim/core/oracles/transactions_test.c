/* The oracles of transactions, each just inside and just outside its rule.
 *
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static void start(struct kit *kit, const struct oracle_type *type)
{
    kit_init(kit, type);
    kit->facts.resources.recovers = true;
    kit->facts.stall_bound = SECONDS(2);
    kit_start(kit);
}

static void note(struct kit *kit, enum journal_kind kind, uint32_t request)
{
    (void)kit_note(kit,
                   (struct journal_entry){
                       .kind = (uint8_t)kind, .attempt = 1, .request = request, .resource = 1});
}

/* The first attempt opens a transaction, before or after it is replaced. Nobody resolves it. */
static enum verdict abandon(const struct oracle_type *type, bool after_restart)
{
    struct kit kit;
    start(&kit, type);
    const uint32_t request = kit_send(&kit, kit_writer, 0);
    if (after_restart) {
        kit_restart(&kit, 0);
    }
    note(&kit, WORLD_CREATED, request);
    if (type == &oracle_no_expiry) {
        note(&kit, WORLD_EXPIRED, 0);
    }
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void only_a_replaced_attempt_may_abandon_a_transaction(void **state)
{
    (void)state;
    assert_int_equal(abandon(&oracle_no_expiry, false), VERDICT_VIOLATION);
    assert_int_equal(abandon(&oracle_no_expiry, true), VERDICT_OK);
    assert_int_equal(abandon(&oracle_no_leak, false), VERDICT_VIOLATION);
    assert_int_equal(abandon(&oracle_no_leak, true), VERDICT_OK);
}

static enum verdict stall(nanos length)
{
    struct kit kit;
    start(&kit, &oracle_bounded_stall);
    note(&kit, WORLD_HIDDEN, 0);
    if (length != TIME_NEVER) {
        kit_wait(&kit, length);
        note(&kit, WORLD_VISIBLE, 0);
    }
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void a_stall_may_reach_its_bound(void **state)
{
    (void)state;
    assert_int_equal(stall(SECONDS(2)), VERDICT_OK);
    assert_int_equal(stall(SECONDS(2) + 1), VERDICT_VIOLATION);
    assert_int_equal(stall(TIME_NEVER), VERDICT_VIOLATION);
    struct kit alone;
    start(&alone, &oracle_bounded_stall);
    assert_int_equal(kit_end(&alone, RUN_END_COMPLETE), VERDICT_INCONCLUSIVE);
}

static void only_another_partition_may_follow_later(void **state)
{
    (void)state;
    struct kit kit;
    start(&kit, &oracle_partition_atomic);
    const uint32_t commit = kit_send(&kit, kit_committer, 0);
    kit_effect(&kit, WORLD_CREATED, 1, 1, commit);
    kit_effect(&kit, WORLD_CREATED, 2, 1, commit);
    kit.sched.stepped++;
    kit_effect(&kit, WORLD_CREATED, 3, 2, commit);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_effect(&kit, WORLD_CREATED, 4, 1, commit);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void a_record_may_be_rewritten_only_with_its_value(void **state)
{
    (void)state;
    struct kit kit;
    start(&kit, &oracle_value_stable);
    struct journal_entry write = {.kind = WORLD_CREATED, .record = 1, .resource = 1, .value = 7};
    (void)kit_note(&kit, write);
    write.kind = WORLD_REPLACED;
    (void)kit_note(&kit, write);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    write.value = 8;
    (void)kit_note(&kit, write);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

TEST_MAIN(transactions,
          TEST(only_a_replaced_attempt_may_abandon_a_transaction),
          TEST(a_stall_may_reach_its_bound),
          TEST(only_another_partition_may_follow_later),
          TEST(a_record_may_be_rewritten_only_with_its_value))
