/* timely-output: how long a covered record may stay unreadable.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* Records 1 and 2 are covered, and only the first is stored. */
static void cover(struct kit *kit)
{
    kit_init(kit, &oracle_timely_output);
    kit->facts.output_bound = SECONDS(60);
    kit_start(kit);
    kit_accept(kit, 1, 2);
    kit_checkpoint(kit, 2, NULL);
    kit_deliver(kit, 1, 0, 11);
}

static void a_record_must_be_readable_at_the_first_checkpoint_after_the_bound(void **state)
{
    (void)state;
    struct kit kit;
    cover(&kit);
    kit_wait(&kit, SECONDS(60));
    kit_checkpoint(&kit, 2, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_wait(&kit, SECONDS(1));
    kit_checkpoint(&kit, 2, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->subject, 2);
}

static void a_late_record_counts_without_a_further_checkpoint(void **state)
{
    (void)state;
    for (uint32_t seconds = 60; seconds <= 61; seconds++) {
        struct kit kit;
        cover(&kit);
        kit_wait(&kit, SECONDS(seconds));
        kit_deliver(&kit, 2, 0, 12);
        kit_wait(&kit, HOURS(1));
        kit_deliver(&kit, 2, 0, 13);
        kit_checkpoint(&kit, 2, NULL);
        assert_int_equal(kit_verdict(&kit), seconds == 60 ? VERDICT_OK : VERDICT_VIOLATION);
    }
}

static void the_time_counts_from_the_end_of_the_last_fault(void **state)
{
    (void)state;
    struct kit kit;
    cover(&kit);
    kit_wait(&kit, SECONDS(50));
    kit_inject(&kit, FAULT_PAUSE, SECONDS(100));
    kit_wait(&kit, SECONDS(160));
    kit_checkpoint(&kit, 2, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_wait(&kit, SECONDS(1));
    kit_checkpoint(&kit, 2, NULL);
    assert_int_equal(kit_verdict(&kit), VERDICT_VIOLATION);
}

static void no_time_counts_once_the_job_has_failed_for_good(void **state)
{
    (void)state;
    struct kit kit;
    cover(&kit);
    kit_note(&kit, (struct journal_entry){.kind = HOST_JOB_FAILED});
    kit_wait(&kit, HOURS(1));
    kit_deliver(&kit, 2, 0, 12);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

static enum verdict verdict_of_drain(uint32_t accepted, nanos wait)
{
    struct kit kit;
    kit_init(&kit, &oracle_timely_output);
    kit.facts.output_bound = SECONDS(60);
    kit_start(&kit);
    kit_accept(&kit, 1, accepted);
    kit_wait(&kit, wait);
    kit_host(&kit, HOST_INPUT_ENDED, 0);
    kit_deliver(&kit, 1, 0, 11);
    return kit_verdict(&kit);
}

/* Goal: neither the end of a bounded input nor an idle source is taken for that. */
static void without_checkpoints_a_record_must_not_wait_for_the_drain(void **state)
{
    (void)state;
    assert_int_equal(verdict_of_drain(KIT_RECORDS, SECONDS(61)), VERDICT_VIOLATION);
    assert_int_equal(verdict_of_drain(KIT_RECORDS, 0), VERDICT_OK);
    assert_int_equal(verdict_of_drain(1, SECONDS(61)), VERDICT_OK);
}

TEST_MAIN(oracle_timely_output,
          TEST(without_checkpoints_a_record_must_not_wait_for_the_drain),
          TEST(no_time_counts_once_the_job_has_failed_for_good),
          TEST(a_record_must_be_readable_at_the_first_checkpoint_after_the_bound),
          TEST(a_late_record_counts_without_a_further_checkpoint),
          TEST(the_time_counts_from_the_end_of_the_last_fault))
