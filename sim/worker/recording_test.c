/* Tests of the end of a history.
 *
 * link: product
 */
#include "sim/worker/recording.h"

#include "sinks/base/test.h"

static struct bytes joined(struct text_pool *pool)
{
    return recording_join(pool,
                          BYTES_LITERAL("history"),
                          (struct recording){BYTES_LITERAL("1.2.3"),
                                             BYTES_LITERAL("a finding\n"),
                                             BYTES_LITERAL("#0 a step\n")});
}

static void both_parts_come_back(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct bytes content = joined(&pool);
    const struct recording recording = recording_take(&content);
    assert_true(bytes_equal(content, BYTES_LITERAL("history")));
    assert_true(bytes_equal(recording.release, BYTES_LITERAL("1.2.3")));
    assert_true(bytes_equal(recording.findings, BYTES_LITERAL("a finding\n")));
    assert_true(bytes_equal(recording.trace, BYTES_LITERAL("#0 a step\n")));
    assert_int_equal(recording_take(&content).release.size, 0);
    text_pool_fini(&pool);
}

static void any_change_or_cut_of_a_recording_is_noticed(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct bytes whole = joined(&pool);
    for (size_t at = sizeof "history" - 1; at < whole.size; at++) {
        uint8_t *copy = (uint8_t *)text_copy(&pool, whole);
        struct bytes changed = {copy, whole.size};
        struct bytes cut = {whole.data, at};
        copy[at] ^= 0x41;
        assert_int_equal(recording_take(&changed).release.size, 0);
        assert_int_equal(changed.size, whole.size);
        assert_int_equal(recording_take(&cut).release.size, 0);
    }
    text_pool_fini(&pool);
}

TEST_MAIN(recording, TEST(both_parts_come_back), TEST(any_change_or_cut_of_a_recording_is_noticed))
