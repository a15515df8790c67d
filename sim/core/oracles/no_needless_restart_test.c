/* no-needless-restart: which failures of the job are blamed on the sink.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* The sink absorbs refusals and outages with UNAVAILABLE, and has three attempts. */
static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_no_needless_restart);
    kit->facts.absorbed_attempts = 3;
    kit->facts.absorbed_kinds = UINT32_C(1) << FAULT_REFUSED | UINT32_C(1) << FAULT_OUTAGE;
    kit->facts.absorbed_codes = PORT_CODE_BIT(PORT_UNAVAILABLE);
    kit->facts.stop_reasons = 1u << SINK_REASON_SERIALIZER;
    kit_start(kit);
}

static void refuse(struct kit *kit, lane sender, uint8_t code)
{
    const uint32_t request = kit_send(kit, sender, 0);
    struct journal_entry entry = {
        .kind = HOST_INJECTED, .code = FAULT_REFUSED, .lane = sender, .request = request};
    (void)kit_note(kit, entry);
    entry.kind = WIRE_ANSWERED;
    entry.code = code;
    (void)kit_note(kit, entry);
}

static enum verdict give_up(struct kit *kit, lane who, uint8_t reason)
{
    (void)kit_note(kit,
                   (struct journal_entry){.kind = HOST_HALF_FAILED, .code = reason, .lane = who});
    return kit_verdict(kit);
}

static void a_sink_may_give_up_only_after_its_last_attempt(void **state)
{
    (void)state;
    for (uint32_t failures = 0; failures <= 3; failures++) {
        struct kit kit;
        prepare(&kit);
        for (uint32_t i = 0; i < failures; i++) {
            refuse(&kit, kit_writer, PORT_UNAVAILABLE);
        }
        assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_EXHAUSTED),
                         failures < 3 ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

static void another_code_another_fault_or_a_declared_reason_excuses(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    refuse(&kit, kit_writer, PORT_PERMISSION_DENIED);
    assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_SERVICE), VERDICT_OK);
    prepare(&kit);
    kit_inject(&kit, FAULT_PAUSE, SECONDS(1));
    assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_SERVICE), VERDICT_OK);
    prepare(&kit);
    assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_SERIALIZER), VERDICT_OK);
}

static void an_outage_may_show_first_in_another_request(void **state)
{
    (void)state;
    for (uint32_t overtakes = 0; overtakes < 2; overtakes++) {
        struct kit kit;
        prepare(&kit);
        const uint32_t first = kit_send(&kit, kit_writer, 0);
        const uint32_t second = kit_send(&kit, kit_writer, 0);
        struct journal_entry entry = {
            .kind = HOST_INJECTED, .code = FAULT_OUTAGE, .lane = kit_writer, .request = first};
        (void)kit_note(&kit, entry);
        entry.kind = WIRE_ANSWERED;
        if (overtakes == 0) {
            entry.code = PORT_UNAVAILABLE;
            (void)kit_note(&kit, entry);
        }
        entry.request = second;
        entry.code = PORT_PERMISSION_DENIED;
        (void)kit_note(&kit, entry);
        assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_SERVICE),
                         overtakes == 1 ? VERDICT_OK : VERDICT_VIOLATION);
    }
}

static void the_dead_letter_queue_has_its_own_budget(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    refuse(&kit, kit_policy, PORT_UNAVAILABLE);
    assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_POLICY), VERDICT_OK);
    prepare(&kit);
    refuse(&kit, kit_policy, PORT_UNAVAILABLE);
    assert_int_equal(give_up(&kit, kit_policy, SINK_REASON_EXHAUSTED), VERDICT_OK);
    /* Handing a retryable error to the policy is the sink's mistake. */
    prepare(&kit);
    refuse(&kit, kit_writer, PORT_UNAVAILABLE);
    assert_int_equal(give_up(&kit, kit_writer, SINK_REASON_POLICY), VERDICT_VIOLATION);
}

TEST_MAIN(no_needless_restart,
          TEST(a_sink_may_give_up_only_after_its_last_attempt),
          TEST(another_code_another_fault_or_a_declared_reason_excuses),
          TEST(an_outage_may_show_first_in_another_request),
          TEST(the_dead_letter_queue_has_its_own_budget))
