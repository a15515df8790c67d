/* record-survives: which overwrites lose a record.
 * link: sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* Records 1 and 3 share a key; the others have none. */
static void prepare(struct kit *kit)
{
    kit_init(kit, &oracle_record_survives);
    kit->records[0].record.key = BYTES_LITERAL("k");
    kit->records[2].record.key = BYTES_LITERAL("k");
    kit_start(kit);
    kit_accept(kit, 1, KIT_RECORDS);
    kit_deliver(kit, 1, 0, 1);
}

static void overwrite(struct kit *kit, record_id victim, record_id writer, uint32_t resource)
{
    const uint32_t request = kit_send(kit, kit_writer, 0);
    kit_effect(kit, WORLD_REPLACED, writer, resource, request);
    kit_effect(kit, WORLD_OVERWRITTEN, victim, resource, request);
}

static void a_record_that_another_key_overwrites_is_lost(void **state)
{
    struct kit kit;
    (void)state;
    prepare(&kit);
    overwrite(&kit, 1, 2, 1);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_VIOLATION);
    assert_int_equal(kit_finding(&kit)->record, 1);
    assert_int_equal(kit_finding(&kit)->other, 2);
    assert_int_equal(kit_finding(&kit)->resource, 1);
}

static void an_update_of_its_key_is_no_loss(void **state)
{
    struct kit kit;
    (void)state;
    prepare(&kit);
    overwrite(&kit, 1, 3, 1);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void a_record_survives_in_any_one_place(void **state)
{
    struct kit kit;
    (void)state;
    for (uint32_t overwritten = 1; overwritten <= 3; overwritten++) {
        prepare(&kit);
        kit_deliver(&kit, 1, 0, 2);
        for (uint32_t resource = 1; resource <= 2; resource++) {
            if ((overwritten & resource) != 0) {
                overwrite(&kit, 1, 2, resource);
            }
        }
        assert_int_equal(kit_end(&kit, RUN_END_COMPLETE),
                         overwritten == 3 ? VERDICT_VIOLATION : VERDICT_OK);
    }
    prepare(&kit);
    overwrite(&kit, 1, 2, 1);
    kit_deliver(&kit, 1, 0, 2);
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

static void a_failed_job_owes_only_checkpointed_records(void **state)
{
    struct kit kit;
    (void)state;
    for (uint32_t covered = 0; covered <= 1; covered++) {
        prepare(&kit);
        (void)kit_checkpoint(&kit, covered, NULL);
        overwrite(&kit, 1, 2, 1);
        assert_int_equal(kit_fail(&kit, SINK_REASON_SERVICE),
                         covered == 1 ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

static void a_real_clients_delete_is_not_taken_for_the_write_before_it(void **state)
{
    struct kit kit;
    (void)state;
    prepare(&kit);
    kit.log.by_key = true;
    kit_deliver(&kit, 2, 0, 2);
    kit_effect(&kit, WORLD_OVERWRITTEN, 1, 1, kit_send(&kit, kit_writer, 0));
    assert_int_equal(kit_end(&kit, RUN_END_COMPLETE), VERDICT_OK);
}

TEST_MAIN(oracle_record_survives,
          TEST(a_record_that_another_key_overwrites_is_lost),
          TEST(an_update_of_its_key_is_no_loss),
          TEST(a_record_survives_in_any_one_place),
          TEST(a_failed_job_owes_only_checkpointed_records),
          TEST(a_real_clients_delete_is_not_taken_for_the_write_before_it))
