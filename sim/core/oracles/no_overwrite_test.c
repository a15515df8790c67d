/* no-overwrite and no-stale-overwrite: whose data a write may destroy.
 * link: product sim/core/ledger/oracle_testkit
 */
#include "sim/core/ledger/oracle_testkit.h"
#include "sinks/base/test.h"

/* Store record 2, and destroy a victim's data if the kind says so. */
static enum verdict
verdict_of(const struct oracle_type *type, enum journal_kind kind, record_id victim)
{
    struct kit kit;
    kit_init(&kit, type);
    kit_start(&kit);
    const uint32_t request = kit_send(&kit, kit_writer, 0);
    kit_effect(&kit, WORLD_CREATED, 2, 1, request);
    kit_effect(&kit, kind, victim, 1, request);
    return kit_end(&kit, RUN_END_COMPLETE);
}

static void any_destroyed_data_is_an_overwrite(void **state)
{
    (void)state;
    assert_int_equal(verdict_of(&oracle_no_overwrite, WORLD_REPLACED, 2), VERDICT_OK);
    for (record_id victim = 0; victim <= 3; victim++) {
        assert_int_equal(verdict_of(&oracle_no_overwrite, WORLD_OVERWRITTEN, victim),
                         VERDICT_VIOLATION);
    }
}

static void only_replacing_a_later_record_is_stale(void **state)
{
    (void)state;
    for (record_id victim = 0; victim <= 3; victim++) {
        assert_int_equal(verdict_of(&oracle_no_stale_overwrite, WORLD_OVERWRITTEN, victim),
                         victim == 3 ? VERDICT_VIOLATION : VERDICT_OK);
    }
}

TEST_MAIN(oracle_no_overwrite,
          TEST(any_destroyed_data_is_an_overwrite),
          TEST(only_replacing_a_later_record_is_stale))
