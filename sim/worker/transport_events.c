#include "sim/worker/transport_events.h"

static void drop_message(struct peer *, struct bytes)
{
}

static void drop_end(struct peer *, uint32_t, struct bytes, struct bytes)
{
}

static uint64_t pass_number(struct worker_history *history, uint64_t seen)
{
    return worker_history_number(history, SIGHT_EVENT, seen);
}

static const char *
pass_text(struct worker_history *history, struct text_pool *texts, const char *seen_or_null)
{
    return text_copy(
        texts,
        worker_history_bytes(
            history, SIGHT_INPUT, bytes_of_text(seen_or_null == nullptr ? "" : seen_or_null)));
}

static void pass_input(struct worker_history *history, struct peer *peer, struct input *input)
{
    const uint64_t kind = pass_number(history, input->kind);
    history->reader.failed |= kind > INPUT_KAFKA;
    input->kind = (uint8_t)kind;
    input->call = pass_number(history, input->call);
    input->number = pass_number(history, input->number);
    input->has_expired_token = pass_number(history, input->has_expired_token) != 0;
    input->peer_or_null =
        pass_number(history, input->peer_or_null != nullptr) != 0 ? peer : nullptr;
    input->data = worker_history_bytes(history, SIGHT_INPUT, input->data);
}

static void pass_request(struct worker_history *history,
                         struct text_pool *texts,
                         struct responder_request *request)
{
    request->call = pass_number(history, request->call);
    request->is_https = pass_number(history, request->is_https) != 0;
    const uint64_t flags =
        pass_number(history, request->has_metadata_flavor + 2u * request->has_expired_token);
    request->has_metadata_flavor = (flags & 1) != 0;
    request->has_expired_token = (flags & 2) != 0;
    request->method = pass_text(history, texts, request->method);
    request->authority = pass_text(history, texts, request->authority);
    request->target = pass_text(history, texts, request->target);
    request->headers = worker_history_bytes(history, SIGHT_INPUT, request->headers);
    request->body = worker_history_bytes(history, SIGHT_INPUT, request->body);
}

static void pass_fields(struct worker_history *history,
                        struct text_pool *texts,
                        struct peer *peer,
                        struct transport_event *event)
{
    if (event->kind == TRANSPORT_INPUT) {
        pass_input(history, peer, &event->input);
    } else if (event->kind == TRANSPORT_REQUEST) {
        event->request.peer = peer;
        pass_request(history, texts, &event->request);
    }
}

void transport_events_keep(struct worker_history *history, const struct transport_event *event)
{
    if (history->mode == WORKER_HISTORY_RECORDS && history->is_in_virtual_time) {
        struct text_pool texts = {0};
        struct transport_event copy = *event;
        (void)pass_number(history, event->kind);
        pass_fields(history, &texts, event->input.peer_or_null, &copy);
        text_pool_fini(&texts);
    }
}

bool transport_events_next(struct worker_history *history,
                           struct text_pool *texts,
                           struct transport_event *event)
{
    const uint64_t kind = pass_number(history, TRANSPORT_NONE);
    history->reader.failed |= kind > TRANSPORT_PING;
    if (kind == TRANSPORT_NONE || !worker_history_fits(history)) {
        return false;
    }
    *event = (struct transport_event){.kind = (enum transport_event_kind)kind};
    history->absent_peer = (struct peer){.message = drop_message, .end = drop_end};
    pass_fields(history, texts, &history->absent_peer, event);
    return worker_history_fits(history);
}
