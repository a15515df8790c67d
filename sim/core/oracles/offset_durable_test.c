/* offset-durable: what a request to commit an offset must cover, and what is no loss.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static void request_commit(struct kit *kit, uint32_t partition, uint32_t offset)
{
    const record_id last = offset == 0 ? 0 : kit->split_starts[partition] + offset;
    (void)kit_note(kit,
                   (struct journal_entry){.kind = HOST_OFFSET_COMMIT,
                                          .lane = kit_writer,
                                          .record = last,
                                          .a = partition,
                                          .b = offset});
}

static void records_that_any_attempt_stored_are_durable(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_offset_durable);
    kit_start(&kit);
    kit_accept(&kit, 1, 3);
    kit_deliver(&kit, 1, 0, 11);
    kit_restart(&kit, 0);
    kit_deliver(&kit, 2, 0, 12);
    request_commit(&kit, 0, 2);
    request_commit(&kit, 0, 0);
    request_commit(&kit, 0, 2);
    assert_int_equal(kit.judge->ledger->covered_count, 2);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

/* Goal: the request is judged, even if it is refused and the record is stored later. */
static void a_gap_below_the_offset_is_a_loss(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_offset_durable);
    kit_start(&kit);
    kit_accept(&kit, 1, 3);
    kit_deliver(&kit, 1, 0, 11);
    kit_deliver(&kit, 3, 0, 13);
    request_commit(&kit, 0, 3);
    kit_host(&kit, HOST_OFFSETS_REFUSED, 0);
    kit_deliver(&kit, 2, 0, 12);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 2);
}

static void a_commit_covers_only_its_own_partition(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_offset_durable);
    kit_regions(&kit);
    kit_start(&kit);
    kit_deliver(&kit, KIT_RECORDS / 2 + 1, 0, 11);
    request_commit(&kit, 1, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    request_commit(&kit, 0, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

/* Goal: a filtered record stays excused when another task has been handed it since. */
static void filtered_and_bad_records_are_not_owed(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_offset_durable);
    kit.records[1].is_optional = true;
    kit_start(&kit);
    kit_host(&kit, HOST_RECORD, 1);
    kit_host(&kit, HOST_SKIPPED, 1);
    kit_host(&kit, HOST_RECORD, 1);
    request_commit(&kit, 0, 2);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

TEST_MAIN(oracle_offset_durable,
          TEST(records_that_any_attempt_stored_are_durable),
          TEST(a_gap_below_the_offset_is_a_loss),
          TEST(a_commit_covers_only_its_own_partition),
          TEST(filtered_and_bad_records_are_not_owed))
