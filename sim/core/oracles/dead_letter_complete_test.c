/* dead-letter-complete: letters before the completion.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sim/core/outputs.h"
#include "sinks/base/test.h"

static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_dead_letter_complete);
    kit->facts.policy = SINK_POLICY_DEAD_LETTER;
    kit_start(kit);
    kit_host(kit, HOST_RECORD, 1);
    kit_fail_record(kit, 1, SINK_REASON_REJECTED);
}

static void a_letter_before_the_completion_is_fine(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_letter(&kit, 1);
    kit_letter(&kit, 1);
    kit_host(&kit, HOST_DROPPED, 1);
    kit_checkpoint(&kit, 1, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

/* Goal: mutant m-ct-11: the letter comes after the completion. */
static void a_letter_after_the_completion_is_too_late(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_host(&kit, HOST_DROPPED, 1);
    kit_checkpoint(&kit, 1, NULL);
    kit_letter(&kit, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 1);
}

static void a_failed_record_needs_its_letter_before_it_is_dropped(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void a_letter_of_another_record_does_not_count(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_letter(&kit, 2);
    kit_host(&kit, HOST_DROPPED, 1);
    kit_checkpoint(&kit, 1, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void an_uncovered_record_needs_no_letter(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_host(&kit, HOST_DROPPED, 1);
    kit_checkpoint(&kit, 0, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

/* Goal: the record was rolled back and is stored by the surviving timeline. */
static void a_record_that_survives_otherwise_needs_no_letter(void **state)
{
    (void)state;
    struct kit kit;
    prepare(&kit);
    kit_host(&kit, HOST_DROPPED, 1);
    kit_restart(&kit, 0);
    kit_accept(&kit, 1, 1);
    kit_checkpoint(&kit, 1, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

static void other_policies_are_not_judged(void **state)
{
    (void)state;
    struct kit kit;
    kit_init(&kit, &oracle_dead_letter_complete);
    kit.facts.policy = SINK_POLICY_DROP;
    kit_start(&kit);
    kit_host(&kit, HOST_DROPPED, 1);
    kit_checkpoint(&kit, 1, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_NOT_JUDGED);
}

/* Records 1 and 2 of a real client are bad. It writes two letters; 0 names no record.
 * If neither names one, record 3 is bad too. */
static enum verdict after_letters(record_id first, record_id second, bool has_checkpoint)
{
    struct kit kit;
    kit_init(&kit, &oracle_dead_letter_complete);
    kit.log.by_key = true;
    kit.facts.staged = false;
    kit.records[0].traits = RECORD_POISON_SERIALIZER;
    kit.records[1].traits = RECORD_POISON_SERVICE;
    kit.records[2].traits = second == 0 && first == 0 ? RECORD_POISON_SERVICE : 0;
    kit_start(&kit);
    kit_accept(&kit, 1, 3);
    for (uint32_t i = 0; i < 2; i++) {
        (void)kit_note(&kit,
                       (struct journal_entry){.kind = WORLD_SECONDARY,
                                              .code = SECONDARY_DEAD_LETTER,
                                              .service = KIT_LETTERS,
                                              .record = i == 0 ? first : second});
    }
    if (has_checkpoint) {
        kit_checkpoint(&kit, 1, NULL);
        return kit_verdict(&kit);
    }
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void the_bad_records_of_a_real_client_and_no_others_need_a_letter(void **state)
{
    (void)state;
    assert_int_equal(after_letters(1, 2, false), VERDICT_OK);
    assert_int_equal(after_letters(1, 1, true), VERDICT_OK);
    assert_int_equal(after_letters(1, 1, false), VERDICT_VIOLATION);
    assert_int_equal(after_letters(2, 2, true), VERDICT_VIOLATION);
    assert_int_equal(after_letters(1, 3, true), VERDICT_VIOLATION);
}

static void a_letter_that_names_no_record_stands_for_one(void **state)
{
    (void)state;
    assert_int_equal(after_letters(0, 2, false), VERDICT_OK);
    assert_int_equal(after_letters(0, 0, false), VERDICT_VIOLATION);
}

TEST_MAIN(oracle_dead_letter_complete,
          TEST(the_bad_records_of_a_real_client_and_no_others_need_a_letter),
          TEST(a_letter_that_names_no_record_stands_for_one),
          TEST(a_letter_before_the_completion_is_fine),
          TEST(a_letter_after_the_completion_is_too_late),
          TEST(a_failed_record_needs_its_letter_before_it_is_dropped),
          TEST(a_letter_of_another_record_does_not_count),
          TEST(an_uncovered_record_needs_no_letter),
          TEST(a_record_that_survives_otherwise_needs_no_letter),
          TEST(other_policies_are_not_judged))
