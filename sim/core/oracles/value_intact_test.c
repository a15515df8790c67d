/* value-intact: unexplained effects, and accepted values that are nowhere.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sim/core/readback.h"
#include "sim/core/reading.h"
#include "sinks/base/test.h"

static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_value_intact);
    kit_start(kit);
    kit_accept(kit, 1, KIT_RECORDS);
    for (record_id record = 1; record < KIT_RECORDS; record++) {
        kit_deliver(kit, record, 0, 10 + record);
    }
}

static void every_value_in_place_is_fine(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_deliver(&kit, KIT_RECORDS, 0, 30);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void an_effect_that_nothing_explains_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_effect(&kit, WORLD_REPLACED, 0, 11, 0);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject_kind, SUBJECT_EFFECT);
}

/* Goal: a queue or a stream has no value; another service's values are not judged. */
static void effects_without_a_value_and_elsewhere_are_fine(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    (void)kit_note(&kit, (struct journal_entry){.kind = WORLD_CREATED, .resource = 40});
    (void)kit_note(&kit,
                   (struct journal_entry){
                       .kind = WORLD_CREATED, .service = KIT_LETTERS, .resource = 41, .value = 5});
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

/* Goal: CT-AL-5: the name was taken, the second record counts as accepted, its value is nowhere. */
static void an_accepted_value_that_is_nowhere_is_a_violation(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    const uint32_t request = kit_send(&kit, kit_writer, 0);
    (void)kit_note(&kit, (struct journal_entry){.kind = WORLD_REFUSED, .request = request});
    kit_answer(&kit, request);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, KIT_RECORDS);
}

static void an_unfinished_run_owes_no_value(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    assert_int_equal(kit_fail(&kit, SINK_REASON_SERVICE), VERDICT_OK);
}

static void a_failed_run_owes_no_covered_value(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, KIT_RECORDS, NULL);
    assert_int_equal(kit_fail(&kit, SINK_REASON_SERVICE), VERDICT_OK);
}

/* Goal: only acceptance is a claim about the value. */
static void a_value_that_was_not_accepted_is_not_judged(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_fail_record(&kit, KIT_RECORDS, SINK_REASON_REJECTED);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

#define ROW 7u

static void read_one_row(const struct service *service, void *context, readback_receiver *receive)
{
    receive(context, ROW, *(const struct bytes *)service->state);
}

/* The row of a record is its number. */
static void explain_row(const struct readback *readback,
                        record_id record,
                        struct bytes row,
                        struct byte_writer *writer)
{
    (void)readback;
    byte_writer_text(writer, row.data[0] == '0' + record ? "" : "it differs");
}

struct merge {
    const char *row; /* as it is read back after the records 1 and 2 */
    const char *second_key;
    uint8_t second_code;
    bool is_late;
};

static enum verdict merge_two_writes(struct merge merge)
{
    static const struct readback readback = {read_one_row, explain_row};
    static const struct reading_rules rules = {.readback_or_null = &readback};
    struct bytes row = bytes_of_text(merge.row);
    struct kit kit;
    kit_init(&kit, &oracle_value_intact);
    kit.world.services = &(struct service){.state = &row};
    kit.world.reading_or_null = &(struct reading_state){.rules = &rules};
    kit.log.by_key = true;
    kit.facts.excuses = EXCUSE_LATE_EFFECT;
    kit.records[0].record.key = BYTES_LITERAL("k");
    kit.records[1].record.key = bytes_of_text(merge.second_key);
    kit_start(&kit);
    const struct journal_entry second = {.kind = WORLD_REPLACED,
                                         .code = merge.second_code,
                                         .attempt = kit.attempt,
                                         .service = KIT_TARGET,
                                         .record = 2,
                                         .resource = ROW,
                                         .request = kit_send(&kit, kit_writer, 0)};
    if (merge.is_late) {
        kit_restart(&kit, 0);
    }
    kit_deliver(&kit, 1, 0, ROW);
    (void)kit_note(&kit, second);
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void a_merged_row_must_be_that_of_its_last_visible_write(void **state)
{
    (void)state;
    assert_int_equal(merge_two_writes((struct merge){"2", "k", 0, false}), VERDICT_OK);
    assert_int_equal(merge_two_writes((struct merge){"1", "k", 0, false}), VERDICT_VIOLATION);
    assert_int_equal(merge_two_writes((struct merge){"1", "k", EFFECT_SHADOWED, false}),
                     VERDICT_OK);
    assert_int_equal(merge_two_writes((struct merge){"1", "other", 0, false}), VERDICT_OK);
    assert_int_equal(merge_two_writes((struct merge){"1", "k", 0, true}), VERDICT_INCONCLUSIVE);
}

TEST_MAIN(oracle_value_intact,
          TEST(every_value_in_place_is_fine),
          TEST(an_effect_that_nothing_explains_is_a_violation),
          TEST(effects_without_a_value_and_elsewhere_are_fine),
          TEST(an_accepted_value_that_is_nowhere_is_a_violation),
          TEST(a_merged_row_must_be_that_of_its_last_visible_write),
          TEST(an_unfinished_run_owes_no_value),
          TEST(a_failed_run_owes_no_covered_value),
          TEST(a_value_that_was_not_accepted_is_not_judged))
