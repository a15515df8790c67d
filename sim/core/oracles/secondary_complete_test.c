/* secondary-complete: entries in the secondary output against writes to the destination.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

static enum finding_class class_of(uint32_t writes, uint32_t entries, record_id entry_record)
{
    struct kit kit;
    kit_init(&kit, &oracle_secondary_complete);
    kit.facts.secondary_output_or_null = "the outbox";
    kit_start(&kit);
    kit_accept(&kit, 1, 1);
    for (uint32_t i = 0; i < writes; i++) {
        kit_deliver(&kit, 1, 0, 1);
    }
    for (uint32_t i = 0; i < entries; i++) {
        kit_effect(&kit, WORLD_SECONDARY, entry_record, 2, 0);
    }
    (void)kit_end(&kit, RUN_END_COMPLETE);
    return (enum finding_class)kit_finding(&kit)->class;
}

static void each_stored_record_has_an_entry_and_no_more_than_writes(void **state)
{
    (void)state;
    assert_int_equal(class_of(0, 0, 1), FINDING_NONE);
    assert_int_equal(class_of(1, 1, 1), FINDING_NONE);
    assert_int_equal(class_of(2, 1, 1), FINDING_NONE);
    assert_int_equal(class_of(2, 2, 1), FINDING_NONE);
    assert_int_equal(class_of(1, 0, 1), FINDING_DISCARDED);
    assert_int_equal(class_of(2, 0, 1), FINDING_DISCARDED);
    assert_int_equal(class_of(0, 1, 1), FINDING_UNEXPECTED_WRITE);
    assert_int_equal(class_of(1, 2, 1), FINDING_UNEXPECTED_WRITE);
    assert_int_equal(class_of(1, 1, 0), FINDING_CORRUPT);
}

static void a_sink_without_one_is_not_judged(void **state)
{
    struct kit kit;
    (void)state;
    kit_init(&kit, &oracle_secondary_complete);
    kit_start(&kit);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_NOT_JUDGED);
}

TEST_MAIN(oracle_secondary_complete,
          TEST(each_stored_record_has_an_entry_and_no_more_than_writes),
          TEST(a_sink_without_one_is_not_judged))
