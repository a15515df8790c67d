/* The order in which a worker's calls leave.
 *
 * link: product
 */
#include "sim/worker/outbox.h"

#include "sinks/base/test.h"
#include "sinks/port/pubsub.h"

#define CALLS 2u

/* Starts two calls together, cancels both, and returns the topic of the one that is cancelled first. */
static const char *first_cancelled(const char *const topics[CALLS], uint64_t first_to_cancel)
{
    struct outbox outbox = {.sorts_calls = true};
    for (uint32_t i = 0; i < CALLS; i++) {
        const struct pubsub_publish_request request = {.topic = bytes_of_text(topics[i])};
        const struct port_envelope call = {.request = i + 1,
                                           .kind = PORT_CALL,
                                           .method = &pubsub_publish_method,
                                           .payload = &request};
        outbox_add(&outbox, &call, &(struct call_target){0});
    }
    outbox_cancel(&outbox, first_to_cancel);
    outbox_cancel(&outbox, CALLS + 1 - first_to_cancel);
    const struct port_envelope cancel =
        BUFFER_AT(&outbox.items, struct outbox_item, CALLS)->envelope;
    outbox_fini(&outbox);
    assert_int_equal(cancel.kind, PORT_CANCEL);
    return topics[cancel.request - 1];
}

static void cancellations_follow_from_the_content_of_their_calls(void **state)
{
    (void)state;
    static const char *const one_way[] = {"orders", "refunds"};
    static const char *const other_way[] = {"refunds", "orders"};
    const char *expected = first_cancelled(one_way, 1);
    assert_string_equal(first_cancelled(one_way, 2), expected);
    assert_string_equal(first_cancelled(other_way, 1), expected);
    assert_string_equal(first_cancelled(other_way, 2), expected);
}

TEST_MAIN(outbox, TEST(cancellations_follow_from_the_content_of_their_calls))
