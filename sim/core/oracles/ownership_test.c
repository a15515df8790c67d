/* ownership: the ways of an envelope, and those that are none.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

#include <string.h>

static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_ownership);
    kit->facts.staged = true;
    kit_start(kit);
    kit_accept(kit, 1, 2);
    kit_stage(kit, 1, 21);
}

static void expect(const struct kit *kit, const char *words)
{
    assert_int_equal(kit_verdict(kit), VERDICT_VIOLATION);
    assert_non_null(strstr(kit_finding(kit)->message, words));
}

/* Goal: negative control: retry of a commit, crash, restore elsewhere, commit again. */
UNIT_TEST(the_whole_way_is_lawful)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 21);
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 21);
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_RESTORED, 21);
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 21);
    kit_envelope(&kit, HOST_FINALISED, 21);
    kit_checkpoint(&kit, 1, NULL);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

/* Goal: what no completed checkpoint holds vanishes, and the record is staged anew. */
UNIT_TEST(a_rolled_back_envelope_vanishes)
{
    struct kit kit;
    prepare(&kit);
    kit_restart(&kit, 0);
    kit_accept(&kit, 1, 1);
    kit_stage(&kit, 1, 22);
    kit_checkpoint(&kit, 1, (uint32_t[]){22, 0});
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 22);
    kit_envelope(&kit, HOST_FINALISED, 22);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

UNIT_TEST(a_key_may_be_staged_anew_by_another_attempt)
{
    struct kit kit;
    prepare(&kit);
    kit_restart(&kit, 0);
    kit_stage(&kit, 1, 21);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

UNIT_TEST(received_twice_is_in_two_places)
{
    struct kit kit;
    prepare(&kit);
    kit_envelope(&kit, HOST_RECEIVED, 21);
    expect(&kit, "twice");
}

UNIT_TEST(received_without_a_staging_is_a_violation)
{
    struct kit kit;
    prepare(&kit);
    kit_restart(&kit, 0);
    kit_envelope(&kit, HOST_RECEIVED, 21);
    expect(&kit, "not staged");
}

/* Goal: mutant m-cs-21: writer and committer both restore it. */
UNIT_TEST(staged_beside_the_restored_one_is_in_two_places)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_RESTORED, 21);
    kit_envelope(&kit, HOST_STAGED, 21);
    expect(&kit, "still hold it");
}

UNIT_TEST(staged_again_after_its_end_is_a_violation)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 21);
    kit_envelope(&kit, HOST_FINALISED, 21);
    kit_envelope(&kit, HOST_STAGED, 21);
    expect(&kit, "again");
}

UNIT_TEST(restored_twice_is_in_two_places)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_RESTORED, 21);
    kit_envelope(&kit, HOST_RESTORED, 21);
    expect(&kit, "restored twice");
}

UNIT_TEST(restored_from_elsewhere_is_a_violation)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 0, NULL);
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_RESTORED, 21);
    expect(&kit, "not in the restored checkpoint");
}

UNIT_TEST(restored_without_any_staging_is_a_violation)
{
    struct kit kit;
    prepare(&kit);
    kit_envelope(&kit, HOST_RESTORED, 33);
    expect(&kit, "never staged");
}

/* Goal: an envelope that its checkpoint holds and no subtask restores is lost. */
UNIT_TEST(not_restored_is_lost)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_restart(&kit, 1);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_checkpoint(&kit, 1, NULL);
    expect(&kit, "did not restore");
}

UNIT_TEST(a_request_list_names_only_what_is_held)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 21);
    expect(&kit, "not pending");
}

UNIT_TEST(finalised_twice_is_a_violation)
{
    struct kit kit;
    prepare(&kit);
    kit_envelope(&kit, HOST_FINALISED, 21);
    kit_envelope(&kit, HOST_FINALISED, 21);
    expect(&kit, "finalised");
}

UNIT_TEST(left_behind_at_the_end_is_lost)
{
    struct kit kit;
    prepare(&kit);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
}

/* Goal: in an unfinished run envelopes may still be anywhere. */
UNIT_TEST(an_unfinished_run_may_hold_envelopes)
{
    struct kit kit;
    prepare(&kit);
    assert_int_equal(kit_fail(&kit, SINK_REASON_SERVICE), VERDICT_OK);
}

/* Goal: two records of one key share a name; their ways cannot be told apart. */
UNIT_TEST(two_records_of_one_key_are_not_judged)
{
    struct kit kit;
    prepare(&kit);
    kit.facts.keyed = true;
    kit_stage(&kit, 2, 21);
    kit_checkpoint(&kit, 2, (uint32_t[]){21, 0});
    kit_envelope(&kit, HOST_FINALISED, 21);
    kit_envelope(&kit, HOST_FINALISED, 21);
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
}

/* Goal: what a replaced attempt still does to its envelopes is of no timeline. */
UNIT_TEST(a_replaced_attempt_owns_nothing)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_RESTORED, 21);
    kit.attempt = 1;
    kit_stage(&kit, 2, 31);
    kit_envelope(&kit, HOST_STAGED, 21);
    kit_envelope(&kit, HOST_RECEIVED, 21);
    kit_envelope(&kit, HOST_RESTORED, 21);
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 31);
    kit_envelope(&kit, HOST_FINALISED, 31);
    kit_envelope(&kit, HOST_FINALISED, 21);
    assert_int_equal(kit.judge->ledger->held, 1);
    kit.attempt = 2;
    kit_envelope(&kit, HOST_COMMIT_REQUEST, 21);
    kit_envelope(&kit, HOST_FINALISED, 21);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

UNIT_TEST(received_without_any_staging_is_a_violation)
{
    struct kit kit;
    prepare(&kit);
    kit_envelope(&kit, HOST_RECEIVED, 33);
    expect(&kit, "not staged");
}

/* Goal: a checkpoint that lists an envelope twice still restores it once. */
UNIT_TEST(listed_twice_is_restored_once)
{
    struct kit kit;
    prepare(&kit);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 21, 0});
    kit_restart(&kit, 1);
    kit_envelope(&kit, HOST_RESTORED, 21);
    kit_checkpoint(&kit, 1, (uint32_t[]){21, 0});
    assert_int_equal(kit_verdict(&kit), VERDICT_OK);
    kit_envelope(&kit, HOST_RESTORED, 21);
    expect(&kit, "restored twice");
}

/* Goal: a shared name is excused for keys only, and for other records only. */
UNIT_TEST(an_unkeyed_name_is_not_shared)
{
    struct kit kit;
    prepare(&kit);
    kit_stage(&kit, 2, 21);
    expect(&kit, "still hold it");
    kit_init(&kit, &oracle_ownership);
    kit.facts.keyed = true;
    kit.facts.staged = true;
    kit_start(&kit);
    kit_stage(&kit, 1, 21);
    kit_envelope(&kit, HOST_STAGED, 21);
    expect(&kit, "still hold it");
}

/* Goal: of a shared name one envelope is held at a time, so that the end finds nothing left. */
UNIT_TEST(a_shared_name_is_held_once)
{
    struct kit kit;
    prepare(&kit);
    kit.facts.keyed = true;
    kit_stage(&kit, 2, 21);
    assert_int_equal(kit.judge->ledger->held, 1);
    kit_envelope(&kit, HOST_FINALISED, 21);
    kit_stage(&kit, 1, 21);
    kit_envelope(&kit, HOST_FINALISED, 21);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}
