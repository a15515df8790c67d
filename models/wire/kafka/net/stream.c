/* Cuts a connection into requests, and gives responses their size. */
#include "models/wire/kafka/net/stream.h"

#include "sim/os/text.h"

#include <stdlib.h>

#define PREFIX_SIZE 4u

struct kafka_stream {
    struct peer peer; /* first */
    struct edge *edge;
    uint64_t address;
    struct buffer received;
    size_t taken;           /* of `received` */
    struct buffer response; /* the next request waits until it has been handed on */
    uint64_t open_call;     /* 0: none */
    bool is_over;
};

/* An empty text is no response at all. */
static void on_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    (void)details;
    struct kafka_stream *stream = (struct kafka_stream *)peer;
    stream->open_call = 0;
    stream->is_over |= code != 0 || peer->failure != 0;
    if (!stream->is_over && text.size > 0) {
        struct byte_writer prefix;
        byte_writer_init(&prefix, buffer_extend(&stream->response, PREFIX_SIZE), PREFIX_SIZE);
        byte_writer_u32_be(&prefix, narrow_u32(text.size));
        buffer_append(&stream->response, text);
    }
}

struct kafka_stream *kafka_stream_create(struct edge *edge, uint64_t address)
{
    struct kafka_stream *stream = memory_take(sizeof(*stream));
    *stream = (struct kafka_stream){.peer.end = on_end, .edge = edge, .address = address};
    return stream;
}

void kafka_stream_destroy(struct kafka_stream *stream)
{
    if (stream->open_call != 0) {
        edge_input(stream->edge, (struct input){.kind = INPUT_CANCEL, .call = stream->open_call});
    }
    edge_release(stream->edge, &stream->received);
    buffer_fini(&stream->response);
    free(stream);
}

static void refuse(struct kafka_stream *stream, const char *why)
{
    edge_refused(stream->edge, why);
    stream->is_over = true;
}

/* False if it has not arrived whole. */
static bool take_request(struct kafka_stream *stream)
{
    const size_t left = stream->received.size - stream->taken;
    if (left < PREFIX_SIZE) {
        return false;
    }
    const uint8_t *start = stream->received.data + stream->taken;
    const size_t size = bytes_u32_be(start);
    if (size > EDGE_MESSAGE_MAX) {
        refuse(stream, EDGE_TOO_LARGE);
    }
    if (stream->is_over || size > left - PREFIX_SIZE) {
        return false;
    }
    stream->taken += PREFIX_SIZE + size;
    stream->open_call = ++stream->edge->call_count;
    edge_input(stream->edge,
               (struct input){.kind = INPUT_KAFKA,
                              .call = stream->open_call,
                              .number = stream->address,
                              .data = {start + PREFIX_SIZE, size},
                              .peer_or_null = &stream->peer});
    return true;
}

static void take_requests(struct kafka_stream *stream)
{
    struct buffer *received = &stream->received;
    bool has_more = true;
    while (has_more && !stream->is_over && stream->open_call == 0 && stream->response.size == 0) {
        has_more = take_request(stream);
    }
    if (stream->taken > received->size / 2) {
        received->size -= stream->taken;
        stream->edge->buffered -= stream->taken;
        memmove(received->data, received->data + stream->taken, received->size);
        stream->taken = 0;
    }
}

bool kafka_stream_receive(struct kafka_stream *stream, struct bytes data)
{
    if (!edge_buffer(stream->edge, &stream->received, data)) {
        refuse(stream, EDGE_TOO_MUCH);
    }
    take_requests(stream);
    return !stream->is_over;
}

bool kafka_stream_send(struct kafka_stream *stream, struct buffer *output)
{
    take_requests(stream);
    buffer_append(output, buffer_bytes(&stream->response));
    stream->response.size = 0;
    return !stream->is_over;
}

bool kafka_stream_awaits_client(const struct kafka_stream *stream)
{
    return stream->open_call == 0 && stream->received.size > stream->taken;
}
