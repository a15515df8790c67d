/* The operator, calls and the batcher, tested through a small writer that is built from them.
 * link: sinks/host_testkit
 */
#include "sinks/batcher.h"

#include "sinks/effects.h"
#include "sinks/host_testkit.h"
#include "sinks/port/keyed.h"

struct writer {
    struct sink_operator op;
    struct batcher batcher;
    struct batch_queue queue;
};

static const struct call_policy policy = {{SECONDS(1), SECONDS(1), 3}, SECONDS(20), SECONDS(30)};

static void on_record(void *state, const struct sink_event *event)
{
    struct writer *writer = state;
    const struct sink_record *record = &event->u.record;
    uint8_t buffer[64];
    struct byte_writer payload;
    byte_writer_init(&payload, buffer, sizeof(buffer));
    port_encode(&keyed_entry_message, &(struct keyed_entry){.value = record->value}, &payload);
    struct batch_entry *entry = batch_entry_create(&writer->batcher,
                                                   record->token,
                                                   &keyed_entry_message,
                                                   byte_writer_view(&payload),
                                                   (struct bytes){0});
    if (entry != NULL) {
        effects_token(writer->op.effects, SINK_EFFECT_ACCEPTED, record->token);
        batch_queue_add(&writer->queue, entry, record->key);
    }
}

static void on_done(void *state, struct sink_call *call, const struct port_answer *answer)
{
    struct batch *batch = batch_of(call);
    const uint16_t code = port_status_first(&answer->status);
    if (code == PORT_UNAVAILABLE) {
        call_retry_or_fail(state, call, &answer->status);
    } else if (code == PORT_INVALID_ARGUMENT) {
        batch_isolate(batch);
    } else {
        for (uint32_t i = 0; i < batch->count; i++) {
            const struct batch_entry *entry = batch->entries[i];
            if (code == PORT_OUT_OF_RANGE) {
                operator_reject(
                    state, entry->token, SINK_REASON_REJECTED, entry->payload, (struct bytes){0});
            }
            batch_settle(batch, i);
        }
        batch_finish(batch);
    }
}

static void advance(void *state)
{
    struct writer *writer = state;
    for (struct batch *batch; (batch = batcher_next(&writer->batcher, false)) != NULL;) {
        struct keyed_append_request *request = batch->request;
        request->entries = (struct port_list){batch->items, batch->count};
        const struct call_spec spec = {
            .method = &keyed_append_method, .request = request, .policy = &policy, .done = on_done};
        call_start(&writer->op, &batch->call, &spec);
    }
}

static bool is_full(const void *state)
{
    return batcher_is_full(&((const struct writer *)state)->batcher);
}

static bool is_drained(const void *state)
{
    return ((const struct writer *)state)->batcher.pending.count == 0;
}

static enum err init(void *state, const struct sink_env *env)
{
    static const struct operator_handlers handlers = {.on = {[SINK_EVENT_RECORD] = on_record},
                                                      .advance = advance,
                                                      .is_full = is_full,
                                                      .is_drained = is_drained};
    struct writer *writer = state;
    operator_init(&writer->op, env, &handlers);
    batcher_init(&writer->batcher, &writer->op, env->user->context);
    batch_queue_init(&writer->queue, &writer->batcher, 0);
    return ERR_OK;
}

static uint64_t digest(const void *state)
{
    const struct writer *writer = state;
    return batcher_digest(operator_digest(&writer->op), &writer->batcher);
}

static void fini(void *state)
{
    struct writer *writer = state;
    batcher_fini(&writer->batcher);
    operator_fini(&writer->op);
}

static void start(struct host *host, struct batch_load batch_max, struct batch_load pending_max)
{
    static const struct sink_half half = {sizeof(struct writer), init, operator_step, digest, fini};
    struct batcher_options options = {
        batch_max, pending_max, SECONDS(5), sizeof(struct keyed_append_request), 0};
    const struct sink_user user = {.context = &options};
    assert_int_equal(host_init(host, &half, &(struct sink_env){.user = &user}), ERR_OK);
    host_open(host);
}

/* The values of all requests so far, with "|" after each request. Values are lower-case letters,
 * which no tag or length of these small messages is. */
static void assert_sent(const struct host *host, const char *expected)
{
    uint8_t buffer[64];
    struct byte_writer sent;
    byte_writer_init(&sent, buffer, sizeof(buffer));
    for (uint32_t i = 0; i < host->send_count; i++) {
        for (size_t at = 0; at < host->sends[i].size; at++) {
            if (host->sends[i].bytes[at] >= 'a') {
                byte_writer_u8(&sent, host->sends[i].bytes[at]);
            }
        }
        byte_writer_u8(&sent, '|');
    }
    assert_bytes_equal(byte_writer_view(&sent), bytes_of_text(expected));
}

static void a_batch_leaves_when_full_or_late_or_at_a_barrier(void **state)
{
    (void)state;
    struct host host = {0};
    start(&host, (struct batch_load){.count = 2, .bytes = 8}, (struct batch_load){0});
    host_record(&host, 1, "", "a");
    host_record(&host, 2, "", "b");
    host_record(&host, 3, "", "c");
    assert_sent(&host, "ab|");
    host_fire(&host);
    host_record(&host, 4, "", "d");
    host_record(&host, 5, "", "oversize");
    host_record(&host, 6, "", "e");
    host_barrier(&host, 1);
    assert_sent(&host, "ab|c|d|oversize|e|");
    for (uint32_t i = 0; i < 5; i++) {
        assert_int_equal(host.counts[SINK_EFFECT_BARRIER_DONE], 0);
        host_answer_ok(&host, i, NULL);
    }
    assert_int_equal(host.counts[SINK_EFFECT_BARRIER_DONE], 1);
    host_fini(&host);
}

static void a_key_stays_blocked_through_isolation(void **state)
{
    (void)state;
    struct host host = {0};
    start(&host, (struct batch_load){0}, (struct batch_load){.count = 3});
    host_record(&host, 1, "x", "a");
    host_record(&host, 2, "x", "b");
    host_record(&host, 3, "y", "c");
    assert_true(host.busy);
    host_answer_code(&host, 0, PORT_INVALID_ARGUMENT);
    host_answer_ok(&host, 2, NULL);
    assert_false(host.busy);
    assert_sent(&host, "ac|a|c|");
    host_answer_ok(&host, 1, NULL);
    assert_sent(&host, "ac|a|c|b|");
    host_fini(&host);
}

static void retries_end_with_the_attempts_or_the_total_timeout(void **state)
{
    (void)state;
    for (uint32_t slow = 0; slow < 2; slow++) {
        struct host host = {0};
        start(&host, (struct batch_load){.count = 1}, (struct batch_load){0});
        host_record(&host, 1, "", "a");
        for (uint32_t i = 0; !host.failed; i++) {
            host.now.monotonic += slow * host.sends[i].deadline;
            host_answer_code(&host, i, PORT_UNAVAILABLE);
            if (!host.failed) {
                host_fire(&host);
            }
        }
        host_assert_failed(&host, SINK_REASON_EXHAUSTED, "Append failed with UNAVAILABLE");
        assert_int_equal(host.send_count, slow ? 2 : 3);
        assert_int_equal(host.sends[1].deadline, slow ? MS(8750) : SECONDS(20));
        host_fini(&host);
    }
}

static void a_barrier_waits_for_every_rejection_and_the_policy_flush(void **state)
{
    (void)state;
    struct host host = {0};
    start(&host, (struct batch_load){0}, (struct batch_load){0});
    for (uint64_t token = 1; token <= 500; token++) {
        host_record(&host, token, "", "a");
    }
    host_barrier(&host, 1);
    host_answer_code(&host, 0, PORT_OUT_OF_RANGE);
    host_more(&host);
    assert_int_equal(host.counts[SINK_EFFECT_RECORD_FAILED], 500);
    for (uint64_t token = 1; token <= 500; token++) {
        assert_int_equal(host.counts[SINK_EFFECT_POLICY_FLUSH], 0);
        host_policy(&host, SINK_EVENT_POLICY_DROPPED, token);
    }
    assert_int_equal(host.counts[SINK_EFFECT_BARRIER_DONE], 0);
    host_policy(&host, SINK_EVENT_POLICY_FLUSHED, 0);
    assert_int_equal(host.counts[SINK_EFFECT_BARRIER_DONE], 1);
    host_fini(&host);
}

static void close_cancels_more_calls_than_one_step_holds(void **state)
{
    (void)state;
    struct host host = {0};
    start(&host, (struct batch_load){.count = 1}, (struct batch_load){0});
    for (uint64_t token = 1; token <= 700; token++) {
        host_record(&host, token, "", "a");
    }
    host_simple(&host, SINK_EVENT_CLOSE);
    host_answer_ok(&host, 699, NULL);
    host_more(&host);
    assert_true(host.closed);
    assert_int_equal(host.cancel_count, 699);
    host_fini(&host);
}

static void any_failed_allocation_fails_the_job_without_a_leak(void **state)
{
    (void)state;
    for (uint64_t nth = 1; nth <= 14; nth++) {
        struct host host = {0};
        start(&host, (struct batch_load){.count = 2}, (struct batch_load){0});
        host.memory.fail_at = host.memory.calls + nth;
        for (uint64_t token = 1; token <= 8 && !host.failed; token++) {
            host_record(&host, token, token % 2 == 0 ? "x" : "y", "a");
        }
        host_assert_failed(&host, SINK_REASON_MEMORY, "out of memory");
        host_simple(&host, SINK_EVENT_CLOSE);
        host_fini(&host);
    }
}

TEST_MAIN(batcher,
          TEST(a_batch_leaves_when_full_or_late_or_at_a_barrier),
          TEST(a_key_stays_blocked_through_isolation),
          TEST(retries_end_with_the_attempts_or_the_total_timeout),
          TEST(a_barrier_waits_for_every_rejection_and_the_policy_flush),
          TEST(close_cancels_more_calls_than_one_step_holds),
          TEST(any_failed_allocation_fails_the_job_without_a_leak))
