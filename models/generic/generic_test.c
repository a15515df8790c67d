/* The generic durable target, clause by clause.
 *
 * link: models/clause_testkit models/model_testkit
 */
#include "models/generic/generic.h"

#include "models/clause_testkit.h"
#include "models/model_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/generic.h"

static struct testkit *start(void)
{
    struct testkit *kit = testkit_open(&generic_model, PROFILE_DOCUMENTED);
    testkit_init(kit);
    return kit;
}

static enum port_code put(struct testkit *kit, const char *value, const char *destination)
{
    const struct generic_put_request request = {
        .key = BYTES_LITERAL("key"),
        .value = bytes_of_text(value),
        .destination = bytes_of_text(destination),
    };
    return testkit_call(kit, &generic_put_method, &request);
}

/* Goal: OK means stored, with the value as it was put. Method: compare the entry's digest. */
static void gd_01_a_put_that_is_ok_is_stored(void **state)
{
    struct testkit *kit = start();
    (void)state;
    assert_int_equal(put(kit, "letter", "letters"), PORT_OK);
    const struct journal_entry *entry = testkit_last(kit, WORLD_CREATED);
    assert_int_equal(entry->value, digest_bytes(BYTES_LITERAL("letter")));
    assert_int_equal(entry->generation, 1);
    assert_bytes_equal(world_resource_name(kit->world, entry->resource), BYTES_LITERAL("letters"));
    const struct generic_put_result *result = kit->payload;
    assert_int_equal(result->sequence, 1);
    testkit_close(kit);
}

/* Goal: nothing is compared. Method: the same Put twice makes two entries. */
static void gd_02_a_repeated_put_makes_a_second_entry(void **state)
{
    struct testkit *kit = start();
    (void)state;
    assert_int_equal(put(kit, "letter", ""), PORT_OK);
    assert_int_equal(put(kit, "letter", ""), PORT_OK);
    assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 2);
    assert_int_equal(testkit_last(kit, WORLD_CREATED)->generation, 2);
    testkit_close(kit);
}

/* Goal: readers see an entry at once and for good. Method: look at the entries, also after the
 * heal. */
static void gd_03_entries_are_visible_at_once_and_stay(void **state)
{
    struct testkit *kit = start();
    (void)state;
    assert_int_equal(put(kit, "letter", "letters"), PORT_OK);
    testkit_run_for(kit, DAYS(40));
    testkit_heal(kit);
    assert_int_equal(testkit_last(kit, WORLD_CREATED)->time, 0);
    assert_int_equal(testkit_count(kit, WORLD_REMOVED, TESTKIT_ANY_CODE), 0);
    assert_int_equal(testkit_count(kit, WORLD_HIDDEN, TESTKIT_ANY_CODE), 0);
    testkit_close(kit);
}

/* Goal: a caller that times out knows nothing. Method: the menu has a timeout with and one without
 * effect. */
static void gd_04_a_timeout_says_nothing(void **state)
{
    (void)state;
    clause_check_fate(
        &generic_model, &generic_put_method, "request_lost", FATE_REQUEST_LOST, PORT_OK);
    clause_check_fate(
        &generic_model, &generic_put_method, "answer_lost", FATE_ANSWER_LOST, PORT_OK);
}

/* Goal: the tables agree. Method: walk them. */
static void tables_agree(void **state)
{
    (void)state;
    testkit_check_tables(&generic_model, 0x1500, 0x15ff);
}

/* Goal: equal histories have equal digests, others do not. Method: two runs that differ by a
 * value. */
static void digest_covers_what_was_stored(void **state)
{
    struct testkit *a = start();
    struct testkit *b = start();
    (void)state;
    (void)put(a, "one", "");
    (void)put(b, "one", "");
    assert_true(generic_model.digest(a->state) == generic_model.digest(b->state));
    (void)put(a, "two", "");
    (void)put(b, "three", "");
    assert_true(generic_model.digest(a->state) != generic_model.digest(b->state));
    testkit_close(a);
    testkit_close(b);
}

TEST_MAIN(generic,
          TEST_CLAUSES("GD-01", gd_01_a_put_that_is_ok_is_stored),
          TEST_CLAUSES("GD-02", gd_02_a_repeated_put_makes_a_second_entry),
          TEST_CLAUSES("GD-03", gd_03_entries_are_visible_at_once_and_stay),
          TEST_CLAUSES("GD-04", gd_04_a_timeout_says_nothing),
          TEST(tables_agree),
          TEST(digest_covers_what_was_stored))
