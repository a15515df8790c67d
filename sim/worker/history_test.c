/* What is kept of a worker in real time.
 * link: product
 * link: sim/os/text sim/os/words sim/os/buffer sim/os/escape
 */
#include "sim/worker/history.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

static struct input input_of(uint64_t seed)
{
    static const uint8_t data[200] = {1, 0, 0xff};
    const uint64_t draw = digest_mix(seed);
    return (struct input){.kind = (uint8_t)(1 + draw % INPUT_KAFKA),
                          .call = seed,
                          .number = draw,
                          .data = {data, draw % sizeof(data)}};
}

/* A trial run, a run that is replaced, and one with an input. */
static struct bytes record(struct text_pool *pool, uint64_t seed)
{
    struct worker_history history = {.mode = WORKER_HISTORY_RECORDS};
    struct input input = input_of(seed);
    (void)worker_history_command(&history, pool, (const char *const[]){"node", "", NULL});
    worker_history_rewind(&history);
    assert_int_equal(worker_history_number(&history, SIGHT_STOP, seed), seed);
    worker_history_rewind(&history);
    worker_history_keep_input(&history, &input);
    assert_false(worker_history_next_input(&history, &input));
    const struct bytes file = worker_history_seal(&history, pool);
    worker_history_fini(&history);
    return file;
}

static void the_last_run_can_be_replayed_again_and_again(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 300; seed++) {
        struct text_pool pool = {0};
        struct worker_history history = {0};
        assert_true(worker_history_open(&history, record(&pool, seed)));
        const char *const *words =
            worker_history_command(&history, &pool, (const char *const[]){NULL});
        assert_string_equal(words[0], "node");
        assert_string_equal(words[1], "");
        assert_null(words[2]);
        for (int round = 0; round < 2; round++) {
            struct input input = {0};
            worker_history_rewind(&history);
            assert_true(worker_history_next_input(&history, &input));
            assert_int_equal(input.kind, input_of(seed).kind);
            assert_int_equal(input.number, input_of(seed).number);
            assert_true(bytes_equal(input.data, input_of(seed).data));
            assert_false(worker_history_next_input(&history, &input));
            assert_true(worker_history_fits(&history));
        }
        worker_history_rewind(&history);
        assert_int_equal(worker_history_number(&history, SIGHT_STOP, 1), 0);
        assert_false(worker_history_fits(&history));
        text_pool_fini(&pool);
    }
}

static void a_cut_or_damaged_file_is_refused(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct worker_history history = {0};
    const struct bytes file = record(&pool, 1);
    for (size_t i = 0; i < file.size; i++) {
        uint8_t *copy = memcpy(text_memory(&pool, file.size, 1), file.data, file.size);
        copy[i] ^= 4;
        assert_false(worker_history_open(&history, (struct bytes){copy, file.size}));
        assert_false(worker_history_open(&history, (struct bytes){file.data, i}));
    }
    text_pool_fini(&pool);
}

static void a_file_without_a_recording_gives_the_requests_of_its_last_run(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct worker_history history = {.mode = WORKER_HISTORY_RECORDS};
    (void)worker_history_command(&history, &pool, (const char *const[]){"node", NULL});
    for (uint64_t call = 1; call <= 2; call++) {
        struct input input = {.kind = INPUT_HTTP, .call = call, .data = BYTES_LITERAL("GET\n/a\n")};
        (void)worker_history_number(&history, SIGHT_COMMAND, 7); /* the digest of a sample */
        worker_history_keep_input(&history, &input);
        assert_false(worker_history_next_input(&history, &input));
        (void)worker_history_text(&history, SIGHT_OUTPUT, &pool, "done");
        (void)worker_history_number(&history, SIGHT_DIGEST, call);
    }
    const struct bytes file = worker_history_seal(&history, &pool);
    assert_int_equal(worker_history_recover(&pool, file).release.size, 0);
    uint8_t *earlier = (uint8_t *)text_copy(&pool, file);
    earlier[strlen("sinkproof worker history ")] = '2';
    const struct recording recording =
        worker_history_recover(&pool, (struct bytes){earlier, file.size});
    assert_string_equal(text_copy(&pool, recording.release), "0.8");
    assert_string_equal(text_copy(&pool, recording.trace),
                        "  call 2: HTTP request\n    GET\n    /a\n  output\n    done\n");
    assert_int_equal(
        worker_history_recover(&pool, (struct bytes){earlier, file.size - 1}).release.size, 0);
    worker_history_fini(&history);
    text_pool_fini(&pool);
}

TEST_MAIN(worker_history,
          TEST(a_file_without_a_recording_gives_the_requests_of_its_last_run),
          TEST(the_last_run_can_be_replayed_again_and_again),
          TEST(a_cut_or_damaged_file_is_refused))
