/* The events of a worker's transport come back from a history as they were kept.
 * link: product
 */
#include "sim/worker/transport_events.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define SERIES_SIZE 6u

static struct transport_event event_of(uint64_t seed, struct peer *peer)
{
    static const uint8_t data[200] = {1, 0, 0xff};
    const uint64_t draw = digest_mix(seed);
    const struct bytes some = {data, draw % sizeof(data)};
    return (struct transport_event){
        .kind = (enum transport_event_kind)(1 + draw % TRANSPORT_PING),
        .input = {.kind = (uint8_t)(1 + (draw >> 8) % INPUT_KAFKA),
                  .call = seed,
                  .number = draw,
                  .data = some,
                  .peer_or_null = (draw >> 16 & 1) != 0 ? peer : nullptr,
                  .has_expired_token = (draw >> 17 & 1) != 0},
        .request = {"POST",
                    "h",
                    "/a?b",
                    some,
                    BYTES_LITERAL("A: b\n"),
                    (draw >> 18 & 1) != 0,
                    (draw >> 19 & 1) != 0,
                    peer,
                    seed,
                    false}};
}

static void assert_same(const struct transport_event *kept, const struct transport_event *seen)
{
    assert_int_equal(kept->kind, seen->kind);
    if (seen->kind == TRANSPORT_INPUT) {
        assert_int_equal(kept->input.kind, seen->input.kind);
        assert_int_equal(kept->input.call, seen->input.call);
        assert_int_equal(kept->input.number, seen->input.number);
        assert_int_equal(kept->input.has_expired_token, seen->input.has_expired_token);
        assert_int_equal(kept->input.peer_or_null == nullptr, seen->input.peer_or_null == nullptr);
        assert_true(bytes_equal(kept->input.data, seen->input.data));
    } else if (seen->kind == TRANSPORT_REQUEST) {
        assert_int_equal(kept->request.call, seen->request.call);
        assert_int_equal(kept->request.is_https, seen->request.is_https);
        assert_int_equal(kept->request.has_metadata_flavor, seen->request.has_metadata_flavor);
        assert_string_equal(kept->request.method, seen->request.method);
        assert_string_equal(kept->request.authority, seen->request.authority);
        assert_string_equal(kept->request.target, seen->request.target);
        assert_true(bytes_equal(kept->request.headers, seen->request.headers));
        assert_true(bytes_equal(kept->request.body, seen->request.body));
        assert_non_null(kept->request.peer);
    }
}

static void a_series_is_replayed_in_its_order_and_then_ends(void **)
{
    struct peer peer = {0};
    for (uint64_t seed = 0; seed < UINT64_C(200) * SERIES_SIZE; seed += SERIES_SIZE) {
        struct text_pool pool = {0};
        struct worker_history live = {.mode = WORKER_HISTORY_RECORDS, .is_in_virtual_time = true};
        struct worker_history replay = {0};
        struct transport_event kept = {0};
        for (uint64_t i = 0; i < SERIES_SIZE; i++) {
            const struct transport_event seen = event_of(seed + i, &peer);
            transport_events_keep(&live, &seen);
        }
        assert_false(transport_events_next(&live, &pool, &kept));
        assert_true(worker_history_open(&replay, worker_history_seal(&live, &pool)));
        for (uint64_t i = 0; i < SERIES_SIZE; i++) {
            const struct transport_event seen = event_of(seed + i, &peer);
            assert_true(transport_events_next(&replay, &pool, &kept));
            assert_same(&kept, &seen);
        }
        assert_false(transport_events_next(&replay, &pool, &kept));
        assert_true(worker_history_fits(&replay));
        assert_false(transport_events_next(&replay, &pool, &kept));
        assert_false(worker_history_fits(&replay));
        worker_history_fini(&live);
        text_pool_fini(&pool);
    }
}

/* Histories in real time keep their format, which earlier releases have stored. */
static void a_history_in_real_time_gets_no_events_and_no_news(void **)
{
    struct worker_history live = {.mode = WORKER_HISTORY_RECORDS};
    transport_events_keep(&live, &(struct transport_event){.kind = TRANSPORT_PING});
    (void)worker_history_news(&live, SIGHT_CALLS, BYTES_LITERAL("write\n"));
    assert_int_equal(live.written.size, 0);
}

TEST_MAIN(transport_events,
          TEST(a_series_is_replayed_in_its_order_and_then_ends),
          TEST(a_history_in_real_time_gets_no_events_and_no_news))
