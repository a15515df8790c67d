/* timely-send: idle time of a writer that holds an overdue record.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* Record 2 arrives while record 1 is in flight for `busy`, and is sent `idle` after that. */
static enum verdict verdict_of(nanos busy, nanos idle, bool has_fault)
{
    struct kit kit;
    kit_init(&kit, &oracle_timely_send);
    kit.facts.send_within = MS(100);
    kit_start(&kit);
    kit_accept(&kit, 1, 1);
    const uint32_t first = kit_send(&kit, kit_writer, 0);
    kit_effect(&kit, WORLD_CREATED, 1, 1, first);
    kit_accept(&kit, 2, 2);
    kit_wait(&kit, busy);
    if (has_fault) {
        kit_inject(&kit, FAULT_REFUSED, 0);
    }
    (void)kit_note(
        &kit, (struct journal_entry){.kind = WIRE_ANSWERED, .lane = kit_writer, .request = first});
    kit_wait(&kit, idle);
    kit_effect(&kit, WORLD_CREATED, 2, 2, kit_send(&kit, kit_writer, 0));
    return kit_verdict(&kit);
}

static void only_idle_time_after_the_delay_counts(void **state)
{
    (void)state;
    assert_int_equal(verdict_of(0, MS(100), false), VERDICT_OK);
    assert_int_equal(verdict_of(MS(60), MS(40), false), VERDICT_OK);
    assert_int_equal(verdict_of(SECONDS(5), 0, false), VERDICT_OK);
    assert_int_equal(verdict_of(0, MS(120), false), VERDICT_VIOLATION);
    assert_int_equal(verdict_of(MS(60), MS(60), false), VERDICT_VIOLATION);
    assert_int_equal(verdict_of(SECONDS(5), MS(20), false), VERDICT_VIOLATION);
}

static void a_backoff_after_a_fault_is_lawful(void **state)
{
    (void)state;
    assert_int_equal(verdict_of(0, SECONDS(5), true), VERDICT_OK);
}

TEST_MAIN(oracle_timely_send,
          TEST(only_idle_time_after_the_delay_counts),
          TEST(a_backoff_after_a_fault_is_lawful))
