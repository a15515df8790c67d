/* Transaction names, checkpoint frames and the rule for leftovers.
 *
 * link: sinks/generic/two_phase/state sinks/generic/two_phase/recovery
 */
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/generic/two_phase/recovery.h"

#define PREFIX BYTES_LITERAL("tx-")

static void only_our_own_names_parse(void **state)
{
    (void)state;
    static const char *const foreign[] = {
        "",
        "tx",
        "tx-",
        "ty-00000000000000ab-1-2-0-7",
        "tx-2-00000000000000ab-1-2-0-7",
        "tx-00000000000000AB-1-2-0-7",
        "tx-00000000000000ab-1-2-0",
        "tx-00000000000000ab-1-2-0-07",
        "tx-00000000000000ab-1-2-0-7.crc",
        "tx-00000000000000ab-4294967297-2-0-7",
    };
    struct two_phase_id id;
    assert_true(two_phase_name_parse(PREFIX, BYTES_LITERAL("tx-00000000000000ab-1-2-0-7"), &id));
    assert_true(id.job == 0xab && id.attempt == 1 && id.parallelism == 2 && id.number == 7);
    for (size_t i = 0; i < ARRAY_COUNT(foreign); i++) {
        assert_false(two_phase_name_parse(PREFIX, bytes_of_text(foreign[i]), &id));
    }
}

static void assert_damage_is_refused(const struct byte_writer *frame)
{
    struct two_phase_id id;
    struct two_phase_transaction transaction;
    for (size_t i = 0; i < frame->size; i++) {
        const struct bytes forms[] = {{frame->data, i}, byte_writer_view(frame)};
        frame->data[i] ^= 0x10;
        for (size_t k = 0; k < ARRAY_COUNT(forms); k++) {
            assert_int_not_equal(two_phase_id_decode(forms[k], &id), ERR_OK);
            assert_int_not_equal(two_phase_transaction_decode(forms[k], &transaction), ERR_OK);
        }
        frame->data[i] ^= 0x10;
    }
}

/* Seeded ids of every magnitude, with the longest prefix. */
static void frames_round_trip_and_refuse_damage(void **state)
{
    (void)state;
    static const uint8_t longest[TWO_PHASE_PREFIX_MAX] = {'p'};
    const struct bytes prefix = {longest, sizeof(longest)};
    for (uint64_t seed = 0; seed < 128; seed++) {
        const uint64_t bits = (seed == 0 ? UINT64_MAX : digest_mix(seed)) >> seed % 64;
        const uint32_t low = (uint32_t)bits | 1;
        const struct two_phase_id id = {bits, low, low, low - 1, bits};
        uint8_t memory[2][TWO_PHASE_FRAME_MAX];
        struct byte_writer name;
        struct byte_writer frame;
        struct two_phase_id found;
        byte_writer_init(&name, memory[0], TWO_PHASE_NAME_MAX);
        two_phase_name_write(prefix, &id, &name);
        assert_false(name.overflowed);

        struct two_phase_transaction transaction;
        byte_writer_init(&frame, memory[1], TWO_PHASE_FRAME_MAX);
        (void)two_phase_transaction_encode(
            &(struct two_phase_transaction){byte_writer_view(&name), bits, ~bits, low}, &frame);
        assert_int_equal(two_phase_transaction_decode(byte_writer_view(&frame), &transaction),
                         ERR_OK);
        assert_true(transaction.records == bits && transaction.producer_id == ~bits &&
                    transaction.epoch == low);
        assert_true(two_phase_name_parse(prefix, transaction.name, &found));
        assert_true(two_phase_id_digest(0, &found) == two_phase_id_digest(0, &id));
        assert_int_equal(two_phase_id_decode(byte_writer_view(&frame), &found), ERR_INVALID);
        assert_damage_is_refused(&frame);

        byte_writer_init(&frame, memory[1], TWO_PHASE_FRAME_MAX);
        two_phase_id_encode(&id, &frame);
        assert_int_equal(two_phase_id_decode(byte_writer_view(&frame), &found), ERR_OK);
        assert_true(two_phase_id_digest(0, &found) == two_phase_id_digest(0, &id));
        assert_damage_is_refused(&frame);
    }
}

#define JOB (UINT64_C(1) << 32) /* plus what a writer has drawn */

/* How many subtasks give this ruling, when attempt 4 of a job runs at one parallelism and has
 * restored what attempt 2 checkpointed at another, after 5 transactions per subtask. */
static uint32_t
rulings(const uint32_t parallelism[2], struct two_phase_id found, enum two_phase_ruling ruling)
{
    uint32_t count = 0;
    for (uint32_t subtask = 0; subtask < parallelism[1]; subtask++) {
        struct two_phase_id states[4];
        struct two_phase_recovery recovery = {
            {JOB + 4, 4, parallelism[1], subtask, 0}, true, states, 0, true};
        for (uint32_t old = 0; old < parallelism[0]; old++) {
            if (old * parallelism[1] / parallelism[0] == subtask) {
                states[recovery.state_count] =
                    (struct two_phase_id){JOB + 2, 2, parallelism[0], old, 5};
                recovery.state_count++;
            }
        }
        count += two_phase_rule(&recovery, &found) == ruling ? 1u : 0u;
    }
    return count;
}

static void exactly_one_subtask_aborts_each_leftover(void **state)
{
    (void)state;
    for (uint32_t i = 0; i < 4 * 4 * 6; i++) {
        const uint32_t scale[] = {1 + i % 4, 1 + i / 4 % 4};
        const uint32_t subtask = i / 16;
        const struct two_phase_id checkpointed = {JOB + 2, 2, scale[0], subtask % scale[0], 4};
        const struct two_phase_id after_barrier = {JOB + 2, 2, scale[0], subtask % scale[0], 5};
        const struct two_phase_id of_failed_rescale = {JOB + 3, 3, 6, subtask, 0};
        const struct two_phase_id own = {JOB + 4, 4, scale[1], subtask % scale[1], 0};
        const struct two_phase_id of_successor = {JOB + 5, 5, 6, subtask, 0};
        const struct two_phase_id of_other_submission = {2 * JOB, 1, 6, subtask, 0};
        const struct two_phase_id under_the_same_id = {JOB + 9, 2, scale[0], subtask % scale[0], 4};
        assert_int_equal(rulings(scale, checkpointed, TWO_PHASE_KEEP), scale[1]);
        assert_int_equal(rulings(scale, after_barrier, TWO_PHASE_ABORT), 1);
        assert_int_equal(rulings(scale, of_failed_rescale, TWO_PHASE_ABORT), 1);
        assert_int_equal(rulings(scale, own, TWO_PHASE_KEEP), scale[1]);
        assert_int_equal(rulings(scale, of_successor, TWO_PHASE_ABORT_IF_CURRENT), 1);
        assert_int_equal(rulings(scale, under_the_same_id, TWO_PHASE_ABORT), 1);
        assert_int_equal(rulings(scale, of_other_submission, TWO_PHASE_ABORT_IF_CURRENT), 1);
    }
}

TEST_MAIN(two_phase_state,
          TEST(only_our_own_names_parse),
          TEST(frames_round_trip_and_refuse_damage),
          TEST(exactly_one_subtask_aborts_each_leftover))
