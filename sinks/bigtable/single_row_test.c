/* The single-row runtime: what its failures say, and how the async operator settles inputs.
 * link: product sinks/bigtable/sinks_testkit sinks/host_testkit
 */
#include "sinks/bigtable/sinks_testkit.h"

static void an_ambiguous_failure_says_so_and_is_not_retried(void **state)
{
    (void)state;
    static const enum port_code codes[] = {
        PORT_DEADLINE_EXCEEDED, PORT_UNAVAILABLE, PORT_ABORTED, PORT_CANCELLED};
    for (size_t i = 0; i < ARRAY_COUNT(codes); i++) {
        struct fixture fixture;
        fixture_init(&fixture, &bigtable_single_row);
        struct host *host = fixture_open(&fixture, bigtable_single_row.writer);
        host_record(host, 1, "k", "v");
        host_answer_code(host, 0, codes[i]);
        host_assert_failed(host, SINK_REASON_SERVICE, "may or may not have been applied");
        assert_int_equal(host->send_count, 1);
        host_fini(host);
    }
}

static void a_response_or_a_timeout_settles_an_input_once(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_init(&fixture, &bigtable_async);
    struct host *host = fixture_open(&fixture, bigtable_async.writer);
    host_record(host, 1, "k", "v");
    host_record(host, 2, "k", "v");
    host_barrier(host, 1);
    assert_int_equal(host_count(host, SINK_EFFECT_BARRIER_DONE), 1);
    host_answer_ok(host, 1, &(struct bigtable_check_and_mutate_row_response){true});
    const struct sink_effect *result = host_effect(host, SINK_EFFECT_SETTLE, 0);
    assert_int_equal(result->u.settle.token, 2);
    assert_true(bytes_equal(result->u.settle.result, BYTES_LITERAL("\x08\x01")));
    host_step(host, &(struct sink_event){.kind = SINK_EVENT_INPUT_TIMEOUT, .u.input = 2});
    host_step(host, &(struct sink_event){.kind = SINK_EVENT_INPUT_TIMEOUT, .u.input = 1});
    assert_true(host_effect(host, SINK_EFFECT_SETTLE, 0)->u.settle.failed);
    assert_int_equal(host->cancel_count, 1);
    assert_int_equal(host->counts[SINK_EFFECT_SETTLE], 2);
    host_fini(host);
}

TEST_MAIN(bigtable_single_row,
          TEST(an_ambiguous_failure_says_so_and_is_not_retried),
          TEST(a_response_or_a_timeout_settles_an_input_once))
