/* latest-per-key: each key ends as the last of its records left it.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

#define ODD  11u /* resources */
#define EVEN 12u

/* Records 1, 3, 5, 7 have one key, the others another. */
static void prepare(struct kit *kit, enum sink_change last_odd)
{
    const struct bytes keys[] = {BYTES_LITERAL("odd"), BYTES_LITERAL("even")};
    kit_init(kit, &oracle_latest_per_key);
    for (uint32_t index = 0; index < KIT_RECORDS; index++) {
        kit->records[index].record.key = keys[index % 2];
        kit->records[index].record.change = SINK_UPDATE_AFTER;
    }
    kit->records[6].record.change = (uint8_t)last_odd;
}

static void begin(struct kit *kit)
{
    kit_start(kit);
    kit_accept(kit, 1, KIT_RECORDS);
    kit_effect(kit, WORLD_CREATED, 2, EVEN, 0);
    kit_effect(kit, WORLD_REPLACED, 8, EVEN, 0);
}

static void the_last_value_is_fine_whatever_came_before(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit, SINK_UPDATE_AFTER);
    begin(&kit);
    kit_effect(&kit, WORLD_CREATED, 5, ODD, 0);
    kit_effect(&kit, WORLD_REPLACED, 1, ODD, 0);
    kit_effect(&kit, WORLD_REPLACED, 7, ODD, 0);
    kit_effect(&kit, WORLD_REPLACED, 7, ODD, 0);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void an_older_value_at_the_end_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit, SINK_UPDATE_AFTER);
    begin(&kit);
    kit_effect(&kit, WORLD_CREATED, 7, ODD, 0);
    kit_effect(&kit, WORLD_REPLACED, 5, ODD, 0);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 7);
}

static void a_key_without_a_value_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit, SINK_UPDATE_AFTER);
    begin(&kit);
    kit_effect(&kit, WORLD_CREATED, 7, ODD, 0);
    kit_effect(&kit, WORLD_REMOVED, 0, ODD, 0);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
}

/* Goal: a deletion leaves nothing. Method: it does, and then the value is back. */
static void a_deleted_key_must_stay_away(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit, SINK_DELETE);
    begin(&kit);
    kit_effect(&kit, WORLD_CREATED, 5, ODD, 0);
    kit_effect(&kit, WORLD_REMOVED, 0, ODD, 0);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
    prepare(&kit, SINK_DELETE);
    begin(&kit);
    kit_effect(&kit, WORLD_CREATED, 5, ODD, 0);
    kit_effect(&kit, WORLD_REMOVED, 0, ODD, 0);
    kit_effect(&kit, WORLD_CREATED, 5, ODD, 0);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 7);
}

/* Goal: what the policy has, and what a row was before, is no last change. */
static void the_last_that_counts_is_judged(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit, SINK_UPDATE_BEFORE);
    kit_start(&kit);
    kit_accept(&kit, 1, KIT_RECORDS - 1);
    kit_host(&kit, HOST_RECORD, 8);
    kit_fail_record(&kit, 8, SINK_REASON_REJECTED);
    kit_effect(&kit, WORLD_CREATED, 6, EVEN, 0);
    kit_effect(&kit, WORLD_CREATED, 5, ODD, 0);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

/* Goal: without an end there is nothing to judge, nor an order over splits. */
static void what_has_no_end_or_no_order_is_not_judged(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit, SINK_UPDATE_AFTER);
    begin(&kit);
    assert_int_equal(kit_end(&kit, RUN_END_STUCK), VERDICT_OK);
    prepare(&kit, SINK_UPDATE_AFTER);
    kit.records[6].record.split = 1;
    begin(&kit);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

/* The last record is stored, and then a request of the same or of a replaced attempt stores the first. */
static enum verdict write_older(uint32_t excuses, bool is_replaced)
{
    struct kit kit;
    kit_init(&kit, &oracle_latest_per_key);
    kit.log.by_key = true;
    kit.facts.excuses = excuses;
    kit.records[0].record.key = BYTES_LITERAL("k");
    kit.records[1].record.key = BYTES_LITERAL("k");
    kit_start(&kit);
    const uint32_t request = kit_send(&kit, kit_writer, 0);
    const uint16_t attempt = kit.attempt;
    if (is_replaced) {
        kit_restart(&kit, 0);
    }
    kit_deliver(&kit, 2, 0, 1);
    (void)kit_note(&kit,
                   (struct journal_entry){.kind = WORLD_REPLACED,
                                          .attempt = attempt,
                                          .service = KIT_TARGET,
                                          .record = 1,
                                          .resource = 1,
                                          .request = request});
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void only_a_late_write_of_a_real_client_is_exempt(void **state)
{
    (void)state;
    assert_int_equal(write_older(EXCUSE_LATE_EFFECT, true), VERDICT_INCONCLUSIVE);
    assert_int_equal(write_older(EXCUSE_LATE_EFFECT, false), VERDICT_VIOLATION);
    assert_int_equal(write_older(0, true), VERDICT_VIOLATION);
}

static void begin_real_client(struct kit *kit)
{
    prepare(kit, SINK_UPDATE_AFTER);
    kit->log.by_key = true;
    kit->facts.excuses = EXCUSE_LATE_EFFECT;
    begin(kit);
    kit_effect(kit, WORLD_CREATED, 7, ODD, 0);
}

static void a_real_client_may_hold_a_key_only_once(void **state)
{
    (void)state;
    struct kit kit;
    begin_real_client(&kit);
    kit_effect(&kit, WORLD_CREATED, 7, EVEN + 1, 0);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
}

/* Goal: the write of a job is not late because the request that started it has succeeded. Method: an
 * older value or a second row comes from a request that is open, has succeeded, or was cancelled. */
static void only_a_late_write_is_excused(void **state)
{
    (void)state;
    for (int i = 0; i < 6; i++) {
        const bool is_late = i % 3 == 2;
        struct kit kit;
        begin_real_client(&kit);
        const uint32_t request = kit_send(&kit, kit_writer, 0);
        if (is_late) {
            (void)kit_note(&kit,
                           (struct journal_entry){
                               .kind = WIRE_CANCELLED, .lane = kit_writer, .request = request});
        } else if (i % 3 == 1) {
            kit_answer(&kit, request);
        }
        if (i < 3) {
            kit_effect(&kit, WORLD_REPLACED, 5, ODD, request);
        } else {
            kit_effect(&kit, WORLD_CREATED, 7, EVEN + 1, request);
        }
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE),
                         is_late ? VERDICT_INCONCLUSIVE : VERDICT_VIOLATION);
    }
}

TEST_MAIN(oracle_latest_per_key,
          TEST(a_real_client_may_hold_a_key_only_once),
          TEST(only_a_late_write_is_excused),
          TEST(the_last_value_is_fine_whatever_came_before),
          TEST(an_older_value_at_the_end_is_a_violation),
          TEST(a_key_without_a_value_is_a_violation),
          TEST(a_deleted_key_must_stay_away),
          TEST(the_last_that_counts_is_judged),
          TEST(what_has_no_end_or_no_order_is_not_judged),
          TEST(only_a_late_write_of_a_real_client_is_exempt))
