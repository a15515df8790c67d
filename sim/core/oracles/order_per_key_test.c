/* order-per-key: who was handed over first is there first.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* Records 1, 3, 5, 7 have one key, 2 and 4 another, 6 and 8 none. */
static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_order_per_key);
    for (uint32_t index = 0; index < KIT_RECORDS; index++) {
        const struct bytes keys[] = {BYTES_LITERAL("odd"), BYTES_LITERAL("even")};
        if (index % 2 == 0 || index < 4) {
            kit->records[index].record.key = keys[index % 2];
        }
    }
    kit_start(kit);
    kit_accept(kit, 1, KIT_RECORDS);
}

static void in_order_per_key_is_fine(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    const record_id order[] = {2, 1, 3, 8, 6, 5, 4, 7};
    for (size_t index = 0; index < ARRAY_COUNT(order); index++) {
        kit_deliver(&kit, order[index], 0, order[index]);
    }
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void one_that_overtakes_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_deliver(&kit, 3, 0, 3);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_deliver(&kit, 1, 0, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 1);
}

static void each_destination_has_its_own_order(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit.facts.destination_count = 2;
    kit.records[2].record.split = 1;
    kit_deliver(&kit, 3, 0, 3);
    kit_deliver(&kit, 1, 0, 1);
    kit_deliver(&kit, 7, 0, 7);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_deliver(&kit, 5, 0, 5);
    assert_int_equal(kit_finding(&kit)->other, 7);
}

static void what_comes_again_is_no_first_occurrence(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_deliver(&kit, 1, 0, 1);
    kit_deliver(&kit, 3, 0, 3);
    kit_deliver(&kit, 1, 0, 9);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

/* Goal: each attempt has an order of its own, and what an old one still does is of no order. */
static void attempts_are_judged_apart(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    const uint32_t old = kit_send(&kit, kit_writer, 0);
    kit_deliver(&kit, 3, 0, 3);
    kit_restart(&kit, 0);
    kit_accept(&kit, 1, KIT_RECORDS);
    kit_deliver(&kit, 1, 0, 1);
    kit_effect(&kit, WORLD_CREATED, 7, 7, old);
    kit_deliver(&kit, 5, 0, 5);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_deliver(&kit, 3, 0, 4);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void subtasks_are_judged_apart(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_restart(&kit, 0);
    kit_host(&kit, HOST_RECORD, 1);
    (void)kit_note(
        &kit, (struct journal_entry){.kind = HOST_RECORD, .lane = kit_writer + 1, .record = 3});
    kit_deliver(&kit, 3, 0, 3);
    kit_deliver(&kit, 1, 0, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

/* All records have one ordering key. Attempt 1 writes record 2, and attempt 2 record 1. */
static void fill_a_gap(struct kit *kit)
{
    prepare(kit);
    for (uint32_t index = 0; index < KIT_RECORDS; index++) {
        kit->records[index].order_key = 1;
    }
    kit_deliver(kit, 2, 0, 1);
    kit_restart(kit, 0);
    kit_deliver(kit, 1, 0, 1);
}

static void records_after_a_gap_must_be_written_again(void **state)
{
    (void)state;
    struct kit kit;
    fill_a_gap(&kit);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
    fill_a_gap(&kit);
    kit_deliver(&kit, 2, 0, 1);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void an_ordering_key_stays_in_one_partition(void **state)
{
    (void)state;
    struct kit kit;
    fill_a_gap(&kit);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_deliver(&kit, 2, 0, 2);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

/* Records 1 and 2 share an ordering key, and 2 is stored first. */
static void overtake(struct kit *kit)
{
    kit_init(kit, &oracle_order_per_key);
    kit->log.by_key = true;
    for (uint32_t i = 0; i < 2; i++) {
        kit->records[i].record.key = bytes_of_text(i == 0 ? "a" : "b");
        kit->records[i].order_key = 1;
    }
    kit_start(kit);
    kit_accept(kit, 1, 2);
    kit_deliver(kit, 2, 0, 7);
}

static void an_ordering_key_keeps_its_order_and_its_partition(void **state)
{
    (void)state;
    struct kit kit;
    overtake(&kit);
    kit_deliver(&kit, 1, 0, 7);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    overtake(&kit);
    kit_deliver(&kit, 2, 0, 8);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void what_follows_a_filled_gap_must_be_written_again(void **state)
{
    (void)state;
    for (record_id last = 1; last <= 2; last++) {
        struct kit kit;
        overtake(&kit);
        kit_restart(&kit, 0);
        kit_deliver(&kit, 1, 0, 7);
        kit_deliver(&kit, last, 0, 7);
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE),
                         last == 2 ? VERDICT_OK : VERDICT_VIOLATION);
    }
}

static void a_copy_beside_a_zombie_may_be_its_own(void **state)
{
    (void)state;
    const uint8_t events[] = {HOST_ZOMBIE, HOST_ZOMBIE_ENDED};
    const lane writer = lane_make(LANE_WRITER, 0);
    struct kit kit;
    for (uint32_t count = 0; count <= ARRAY_COUNT(events); count++) {
        fill_a_gap(&kit);
        kit_deliver(&kit, 2, 0, 1);
        for (uint32_t i = 0; i < count; i++) {
            (void)kit_note(&kit, (struct journal_entry){.kind = events[i], .lane = writer});
        }
        kit_restart(&kit, 0);
        kit_deliver(&kit, 3, 0, 1);
        kit_deliver(&kit, 1, 0, 1);
        assert_int_equal(kit_verdict(&kit), count == 1 ? VERDICT_OK : VERDICT_VIOLATION);
    }
    overtake(&kit);
    (void)kit_note(&kit, (struct journal_entry){.kind = HOST_ZOMBIE, .lane = writer});
    kit_deliver(&kit, 1, 0, 7);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void a_shared_request_may_outlast_the_zombie(void **state)
{
    (void)state;
    const uint8_t events[][3] = {{HOST_ZOMBIE, HOST_RECORD, HOST_ZOMBIE_ENDED},
                                 {HOST_ZOMBIE, HOST_ZOMBIE_ENDED, HOST_RECORD}};
    struct kit kit;
    for (uint32_t order = 0; order < ARRAY_COUNT(events); order++) {
        fill_a_gap(&kit);
        kit_deliver(&kit, 2, 0, 1);
        kit_restart(&kit, 0);
        for (uint32_t i = 0; i < ARRAY_COUNT(events[order]); i++) {
            const uint8_t kind = events[order][i];
            (void)kit_note(&kit,
                           (struct journal_entry){.kind = kind,
                                                  .lane = lane_make(LANE_WRITER, 0),
                                                  .record = kind == HOST_RECORD ? 1 : 0});
        }
        kit_deliver(&kit, 3, 0, 1);
        kit_deliver(&kit, 1, 0, 1);
        assert_int_equal(kit_verdict(&kit), order == 0 ? VERDICT_OK : VERDICT_VIOLATION);
    }
}

TEST_MAIN(oracle_order_per_key,
          TEST(a_shared_request_may_outlast_the_zombie),
          TEST(a_copy_beside_a_zombie_may_be_its_own),
          TEST(an_ordering_key_keeps_its_order_and_its_partition),
          TEST(what_follows_a_filled_gap_must_be_written_again),
          TEST(in_order_per_key_is_fine),
          TEST(one_that_overtakes_is_a_violation),
          TEST(each_destination_has_its_own_order),
          TEST(what_comes_again_is_no_first_occurrence),
          TEST(attempts_are_judged_apart),
          TEST(subtasks_are_judged_apart),
          TEST(records_after_a_gap_must_be_written_again),
          TEST(an_ordering_key_stays_in_one_partition))
