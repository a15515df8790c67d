/* The binary form of the fuzzer's inputs.
 *
 * link: product
 */
#include "sim/check/fuzz/input.h"

#include "sim/guest/fuzzer/protocol.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static struct bytes rewritten(struct text_pool *texts, struct bytes input, struct probe *probe)
{
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(texts, fuzzer_input_max, 1), fuzzer_input_max);
    fuzz_input_read(input, probe);
    fuzz_input_write(probe, &writer);
    return byte_writer_view(&writer);
}

/* Users keep their corpus, so these bytes must keep their meaning. */
static void a_stored_input_has_its_seed_changes_and_tape(void **state)
{
    (void)state;
    /* clang-format off */
    static const uint8_t stored[] = {
        7, 1, 0, 0, 0, 0, 0, 0,  9, 0, 0, 0, 0, 0, 0, 0,  0,  1,
        5, 0, 0, 0,  2, 0, 0, 0,  40, 0, 0, 0, 0, 0, 0, 0,
        0x00, 0x01, 0x00, 0x08, 3, 0, 0, 1,
    };
    /* clang-format on */
    const struct bytes input = {stored, sizeof stored};
    struct text_pool texts = {0};
    struct probe *probe = text_memory(&texts, 1, sizeof *probe);
    assert_true(bytes_equal(rewritten(&texts, input, probe), input));
    assert_int_equal(probe->seed, 263);
    assert_int_equal(probe_tape(probe).identity, 9);
    assert_int_equal(probe->change_count, 1);
    assert_int_equal(probe->changes[0].index, 5);
    assert_int_equal(probe->changes[0].pick.alternative, 2);
    assert_int_equal(probe->changes[0].pick.steps, 40);
    assert_int_equal(probe->choice_count, 1);
    assert_int_equal(probe->choices[0].key, 0x0100);
    assert_int_equal(probe->choices[0].ordinal, 3);
    text_pool_fini(&texts);
}

static void any_bytes_are_an_input_that_survives_writing(void **state)
{
    (void)state;
    constexpr size_t place_of_is_seeded = 16;
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct text_pool texts = {0};
        const size_t size = seed < 4 ? fuzzer_input_max : digest_mix(seed) % (seed * 4);
        uint8_t *data = text_memory(&texts, size + 1, 1);
        for (size_t i = 0; i < size; i++) {
            data[i] = (uint8_t)(i == place_of_is_seeded ? seed % 2 : digest_fold(seed, i));
        }
        struct probe *probe = text_memory(&texts, 1, sizeof *probe);
        const struct bytes once = rewritten(&texts, (struct bytes){data, size}, probe);
        assert_true(bytes_equal(rewritten(&texts, once, probe), once));
        text_pool_fini(&texts);
    }
}

TEST_MAIN(input,
          TEST(a_stored_input_has_its_seed_changes_and_tape),
          TEST(any_bytes_are_an_input_that_survives_writing))
