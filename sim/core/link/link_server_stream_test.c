/* The link, server-streaming calls: order, broken streams, cancellation, timeouts.
 * link: sim/core/link/link_testkit
 */
#include "sim/core/link/link_internal.h"
#include "sim/core/link/link_testkit.h"
#include "sinks/base/test.h"

#define MESSAGES 20u

static void start(struct toy *toy, enum toy_fate fate, enum link_cut cut)
{
    const struct toy_add add = {.amount = MESSAGES};
    const struct port_envelope call = {.request = 7,
                                       .kind = PORT_CALL,
                                       .method = &toy_count_method,
                                       .deadline = SECONDS(1),
                                       .payload = &add};
    toy_open(toy, &(struct link_options){0}, NULL, NULL, 0xa5);
    toy_pin(toy, &toy_feed_site, 0, fate);
    toy_pin(toy, toy_link_site("link.cut"), 0, cut);
    assert_true(link_takes(toy->link, &call));
    (void)link_send(toy->link, TOY_SENDER_NODE, 1, lane_make(LANE_WRITER, 0), 1, &call);
}

static void every_fault_gives_a_prefix_and_one_end(void **state)
{
    (void)state;
    static const struct {
        enum toy_fate fate;
        enum link_cut cut;
        uint32_t applied;
        uint32_t messages;
        enum port_code code;
        enum port_outcome outcome;
    } cases[] = {
        {TOY_DELIVERED, 0, 1, MESSAGES, PORT_OK, PORT_OUTCOME_OK},
        {TOY_DUPLICATED, 0, 2, MESSAGES, PORT_OK, PORT_OUTCOME_OK},
        {TOY_CUT_APPLIED, CUT_AT_START, 1, 0, PORT_ABORTED, PORT_OUTCOME_UNKNOWN},
        {TOY_CUT_APPLIED, CUT_AFTER_HALF, 1, MESSAGES / 2, PORT_ABORTED, PORT_OUTCOME_UNKNOWN},
        {TOY_CUT_APPLIED, CUT_AT_END, 1, MESSAGES, PORT_ABORTED, PORT_OUTCOME_UNKNOWN},
        {TOY_CUT_NOT_APPLIED, 0, 0, 0, PORT_UNAVAILABLE, PORT_OUTCOME_UNKNOWN},
        {TOY_ANSWER_LOST, 0, 1, 0, PORT_DEADLINE_EXCEEDED, PORT_OUTCOME_UNKNOWN},
        {TOY_REFUSED_PERMISSION, 0, 0, 0, PORT_PERMISSION_DENIED, PORT_OUTCOME_ERROR},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct toy toy;
        start(&toy, cases[i].fate, cases[i].cut);
        toy_run(&toy);
        assert_int_equal(toy.state->count, cases[i].applied);
        assert_int_equal(toy.heard_count, cases[i].messages + 1);
        for (uint32_t k = 0; k < cases[i].messages; k++) {
            assert_int_equal(toy.heard[k].kind, PORT_STREAM_MESSAGE);
            assert_int_equal(toy.heard[k].request, 7);
            assert_int_equal(toy.heard[k].total, k + 1);
        }
        const struct toy_heard *end = &toy.heard[cases[i].messages];
        assert_int_equal(end->kind, PORT_STREAM_END);
        assert_int_equal(end->code, cases[i].code);
        assert_int_equal(end->outcome, cases[i].outcome);
        assert_int_equal(toy_notes(&toy, WIRE_ANSWERED), 1);
        toy_close(&toy);
    }
}

static void cancel(struct toy *toy, const struct link_answer *answer)
{
    assert_true(link_cancel(toy->link, answer->sender, answer->sender_request));
}

static void die(struct toy *toy, const struct link_answer *answer)
{
    link_forget(toy->link, answer->sender);
}

static void nothing_follows_a_cancellation_or_a_crash(void **state)
{
    (void)state;
    for (int crashes = 0; crashes < 2; crashes++) {
        struct toy toy;
        start(&toy, TOY_DELIVERED, 0);
        toy.on_answer = crashes ? die : cancel;
        toy_run(&toy);
        assert_int_equal(toy.heard_count, 1);
        assert_int_equal(toy_notes(&toy, WIRE_DROPPED), 1);
        toy_close(&toy);
    }
}

TEST_MAIN(link_server_stream,
          TEST(every_fault_gives_a_prefix_and_one_end),
          TEST(nothing_follows_a_cancellation_or_a_crash))
