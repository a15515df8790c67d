/* StreamingPull (PS-25). Each request gets one response, which may be empty; messages that become ready
 * later are pushed. A lease outlives its stream, and max_outstanding_messages counts those of a worker's
 * stream. For any other client it counts all leases of the subscription. */
#include "models/pubsub/state.h"
#include "sim/core/link/link.h"

#define RESPONSE_MESSAGES_MAX 100u

struct pull_stream {
    struct list_link link;
    uint64_t number;
    struct subscription *subscription;
    nanos ack_deadline;
    uint32_t outstanding_max;
    struct feed_reader reader;
};

void pubsub_streams_wake(struct pubsub *model, nanos due)
{
    if (!list_is_empty(&model->streams) && due < model->push_at) {
        model->push_at = due;
        (void)model_at(&model->env, due, EVENT_PUSH, 0, 0);
    }
}

static void close_stream(struct pubsub *model, struct pull_stream *stream)
{
    list_remove(&model->streams, &stream->link);
    arena_give_recycled(model->env.world->arena, stream, sizeof(*stream));
}

static const struct pubsub_streaming_pull_response *next_response(struct pubsub *model,
                                                                  const struct pull_stream *stream)
{
    struct backlog *backlog = &stream->subscription->backlog;
    backlog->stream = model->serves_worker ? stream->number : 0;
    uint32_t room = RESPONSE_MESSAGES_MAX;
    if (stream->outstanding_max > 0) {
        const uint32_t left =
            stream->outstanding_max - backlog_count_leases(model, backlog, stream->outstanding_max);
        room = left < room ? left : room;
    }
    model->reader = stream->reader;
    const nanos own_deadline = backlog->ack_deadline;
    backlog->ack_deadline = stream->ack_deadline;
    struct pubsub_subscription_properties *properties =
        scratch_take(&model->scratch, sizeof(*properties));
    struct pubsub_streaming_pull_response *response =
        scratch_take(&model->scratch, sizeof(*response));
    *properties = (struct pubsub_subscription_properties){backlog->exactly_once, backlog->ordered};
    *response =
        (struct pubsub_streaming_pull_response){pubsub_receive(model, backlog, room), properties};
    backlog->ack_deadline = own_deadline;
    backlog->stream = 0;
    CLAUSE_APPLIES("PS-25");
    return response;
}

/* False if the stream has ended. */
static bool push(struct pubsub *model, const struct pull_stream *stream)
{
    struct link *link = model->env.world->link;
    if (stream->subscription->is_deleted) {
        (void)link_push(link,
                        stream->number,
                        &(struct model_reply){.kind = PORT_STREAM_END,
                                              .status = port_status_grpc(PORT_NOT_FOUND)});
        return false;
    }
    for (uint32_t left = stream->subscription->backlog.count; left > 0; left--) {
        scratch_reset(&model->scratch);
        const struct pubsub_streaming_pull_response *response = next_response(model, stream);
        if (response->received_messages.count == 0) {
            break;
        }
        if (!link_push(link,
                       stream->number,
                       &(struct model_reply){.kind = PORT_STREAM_MESSAGE, .payload = response})) {
            return false;
        }
    }
    pubsub_streams_wake(model, backlog_next_expiry(&stream->subscription->backlog));
    return true;
}

void pubsub_streams_push(struct pubsub *model)
{
    if (world_now(model->env.world) < model->push_at) {
        return; /* an earlier event replaced this one */
    }
    model->push_at = TIME_NEVER;
    struct list_link *first = list_first(&model->streams);
    if (model->fed_or_null != NULL && first != NULL) { /* a worker's instances take turns */
        list_remove(&model->streams, first);
        list_push_back(&model->streams, first);
    }
    for (struct list_link *link = list_first(&model->streams); link != NULL;) {
        struct pull_stream *stream = LIST_ITEM(link, struct pull_stream, link);
        link = list_next(&model->streams, link);
        if (!push(model, stream)) {
            close_stream(model, stream);
        }
    }
}

static struct pull_stream *find_stream(const struct pubsub *model, uint64_t number)
{
    for (struct list_link *link = list_first(&model->streams); link != NULL;
         link = list_next(&model->streams, link)) {
        if (LIST_ITEM(link, struct pull_stream, link)->number == number) {
            return LIST_ITEM(link, struct pull_stream, link);
        }
    }
    return NULL;
}

static struct pull_stream *open_stream(struct pubsub *model,
                                       const struct model_request *request,
                                       struct model_replies *replies)
{
    const struct pubsub_streaming_pull_request *first = request->payload;
    struct subscription *found = pubsub_find(&model->subscriptions, first->subscription, replies);
    if (found == NULL) {
        return NULL;
    }
    struct pull_stream *stream = arena_take_recycled(model->env.world->arena, sizeof(*stream));
    const int64_t outstanding = first->max_outstanding_messages;
    *stream = (struct pull_stream){.number = request->stream,
                                   .subscription = found,
                                   .reader = model->reader,
                                   .outstanding_max = outstanding > 0 && outstanding <= UINT32_MAX
                                                          ? (uint32_t)outstanding
                                                          : 0};
    list_push_back(&model->streams, &stream->link);
    pubsub_feed_subscription(model, found);
    return stream;
}

/* Why the request is invalid, or NULL. */
static const char *take_request(struct pubsub *model,
                                struct pull_stream *stream,
                                const struct pubsub_streaming_pull_request *pull)
{
    struct backlog *backlog = &stream->subscription->backlog;
    const int32_t seconds = pull->stream_ack_deadline_seconds;
    if (seconds != 0 || stream->ack_deadline == 0) {
        if (seconds < ACK_SECONDS_MIN || seconds > ACK_SECONDS_MAX) {
            return "stream_ack_deadline_seconds must be 10 to 600";
        }
        stream->ack_deadline = SECONDS(seconds);
    }
    if (pull->modify_deadline_seconds.count != pull->modify_deadline_ack_ids.count) {
        return "modify_deadline_seconds and modify_deadline_ack_ids must have the same length";
    }
    (void)pubsub_settle(model, backlog, pull->ack_ids, TIME_NEVER);
    for (uint32_t i = 0; i < pull->modify_deadline_seconds.count; i++) {
        const int32_t extension = pull->modify_deadline_seconds.items[i];
        if (extension < 0 || extension > ACK_SECONDS_MAX) {
            return "modify_deadline_seconds must be 0 to 600";
        }
        (void)pubsub_settle(model,
                            backlog,
                            (struct port_texts){&pull->modify_deadline_ack_ids.items[i], 1},
                            world_now(model->env.world) + SECONDS(extension));
    }
    return NULL;
}

void pubsub_handle_streaming_pull(struct pubsub *model,
                                  const struct model_request *request,
                                  struct model_replies *replies)
{
    struct pull_stream *stream = find_stream(model, request->stream);
    if (request->kind == PORT_STREAM_SEND) {
        stream = stream != NULL ? stream : open_stream(model, request, replies);
        const char *problem = stream == NULL ? NULL : take_request(model, stream, request->payload);
        if (stream != NULL && problem == NULL) {
            model_reply(replies, PORT_OK, next_response(model, stream));
            return;
        }
        if (problem != NULL) {
            model_fail(replies, PORT_INVALID_ARGUMENT, "%s", problem);
        }
        replies->items[0].kind = PORT_STREAM_END;
    }
    if (stream != NULL) {
        close_stream(model, stream);
    }
}
