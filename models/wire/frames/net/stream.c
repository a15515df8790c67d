#include "models/wire/frames/net/stream.h"

#include "models/wire/frames/messages.h"
#include "models/wire/frames/protocol.h"
#include "models/wire/served.h"

#include <stdlib.h>

struct relay_stream {
    struct peer peer; /* first */
    struct edge *edge;
    const struct protocol *protocol;
    struct framer framer;
    struct buffer received;
    struct buffer response;
    uint64_t open_call; /* 0: none */
    uint64_t sequence;
    bool is_over;
    bool ends_in_order;
};

static void respond(struct relay_stream *stream, struct bytes data)
{
    stream->is_over = stream->is_over || !edge_buffer(stream->edge, &stream->response, data);
}

static void on_message(struct peer *peer, struct bytes message)
{
    struct relay_stream *stream = (struct relay_stream *)peer;
    struct text_pool scratch = {0};
    const struct relay_response *response =
        service_parse(&scratch, &relay_response_message, message);
    if (response == NULL || !response->is_open) {
        stream->is_over = true;
    } else {
        respond(stream, response->data);
        stream->ends_in_order = response->is_last;
        stream->is_over |= response->is_last;
    }
    text_pool_fini(&scratch);
}

static void on_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    (void)code;
    (void)text;
    (void)details;
    struct relay_stream *stream = (struct relay_stream *)peer;
    stream->open_call = 0;
    stream->is_over = true;
}

static void send_request(struct relay_stream *stream, struct bytes data)
{
    struct edge *edge = stream->edge;
    if (stream->sequence == 0) {
        stream->open_call = ++edge->call_count;
        edge_input(edge,
                   (struct input){.kind = INPUT_OPEN,
                                  .call = stream->open_call,
                                  .data = BYTES_LITERAL(RELAY_PATH),
                                  .peer_or_null = &stream->peer});
    }
    struct text_pool scratch = {0};
    const struct relay_request request = {
        ++stream->sequence, bytes_of_text(stream->protocol->name), data};
    if (!stream->is_over) {
        edge_input(
            edge,
            (struct input){.kind = INPUT_MESSAGE,
                           .call = stream->open_call,
                           .data = service_encode(&scratch, &relay_request_message, &request)});
    }
    text_pool_fini(&scratch);
}

struct relay_stream *relay_stream_create(struct edge *edge, const struct protocol *protocol)
{
    struct relay_stream *stream = memory_take(sizeof(*stream));
    *stream = (struct relay_stream){
        .peer = {.message = on_message, .end = on_end}, .edge = edge, .protocol = protocol};
    if (protocol->server_greets) {
        send_request(stream, BYTES_LITERAL(""));
    }
    return stream;
}

void relay_stream_destroy(struct relay_stream *stream)
{
    if (stream->open_call != 0) {
        edge_input(stream->edge, (struct input){.kind = INPUT_CANCEL, .call = stream->open_call});
    }
    edge_release(stream->edge, &stream->received);
    edge_release(stream->edge, &stream->response);
    free(stream);
}

static void refuse(struct relay_stream *stream, const char *why)
{
    edge_refused(stream->edge, why);
    stream->is_over = true;
}

/* Returns how many bytes it has used up. */
static size_t take_request(struct relay_stream *stream, struct bytes pending)
{
    struct framer *framer = &stream->framer;
    enum frame frame = stream->protocol->frame_request(framer, pending);
    if (frame == FRAME_CONTINUES) {
        respond(stream, framer->reply);
        frame = stream->protocol->frame_request(framer, pending);
    }
    const size_t size = frame == FRAME_PARTIAL ? pending.size : framer->at;
    if (size > FRAME_REQUEST_MAX) {
        refuse(stream, EDGE_TOO_LARGE);
    } else if (frame == FRAME_INVALID) {
        refuse(
            stream,
            "a connection was closed: a request is malformed, too large, encrypted or of another "
            "protocol than the server's");
    } else if (frame == FRAME_GOODBYE) {
        stream->is_over = true;
    } else if (frame == FRAME_LOCAL) {
        respond(stream, framer->reply);
    } else if (frame == FRAME_WHOLE) {
        send_request(stream, (struct bytes){pending.data, size});
    } else {
        return 0;
    }
    framer_next(framer, frame);
    return size;
}

bool relay_stream_receive(struct relay_stream *stream, struct bytes data)
{
    struct buffer *received = &stream->received;
    if (!edge_buffer(stream->edge, received, data)) {
        refuse(stream, EDGE_TOO_MUCH);
    }
    size_t taken = 0;
    for (size_t size = 1; size > 0 && !stream->is_over; taken += size) {
        size = take_request(stream, frame_from(buffer_bytes(received), taken));
    }
    if (taken > 0) {
        received->size -= taken;
        stream->edge->buffered -= taken;
        memmove(received->data, received->data + taken, received->size);
    }
    return !stream->is_over || stream->response.size > 0;
}

bool relay_stream_send(struct relay_stream *stream, struct buffer *output)
{
    const bool has_response = stream->response.size > 0;
    buffer_append(output, buffer_bytes(&stream->response));
    edge_release(stream->edge, &stream->response);
    return !stream->is_over || has_response;
}

bool relay_stream_awaits_client(const struct relay_stream *stream)
{
    return stream->received.size > stream->framer.at;
}

bool relay_stream_ends_in_order(const struct relay_stream *stream)
{
    return stream->ends_in_order;
}
