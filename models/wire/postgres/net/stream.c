/* Cuts a connection into round trips. The cuts depend only on the bytes, not on how they arrive. */
#include "models/wire/postgres/net/stream.h"

#include "models/wire/served.h"
#include "sinks/port/postgres.h"

#include <stdlib.h>

#define ROUND_TRIP_SIZE ((size_t)1 << 20) /* a longer pipeline or COPY is sent in parts */

struct postgres_stream {
    struct peer peer; /* first */
    struct edge *edge;
    struct buffer received;
    size_t framed; /* of `received`: whole messages that are not yet sent on */
    struct buffer response;
    uint64_t open_call; /* 0: none */
    uint64_t sequence;
    bool is_over;
};

bool postgres_stream_starts_with(struct bytes start, size_t *needed)
{
    const size_t header_size = 8;
    const uint32_t length = bytes_u32_be(start.data);
    if (length < header_size || length > POSTGRES_STARTUP_MAX) {
        return false;
    }
    *needed = length == header_size ? header_size : POSTGRES_START_SIZE;
    if (start.size < *needed) {
        return true;
    }
    const uint32_t code = bytes_u32_be(start.data + 4);
    /* Kafka's Metadata request of version 0 has the same header. It goes on with a small correlation
     * id, where PostgreSQL has the name of a parameter or the end of the message. */
    const bool is_metadata = length > POSTGRES_START_SIZE && start.data[header_size] == 0;
    return (code == POSTGRES_VERSION_3 && !is_metadata) ||
           (code >= POSTGRES_CANCEL_CODE && code <= POSTGRES_GSS_CODE);
}

static void on_message(struct peer *peer, struct bytes message)
{
    struct postgres_stream *stream = (struct postgres_stream *)peer;
    struct text_pool scratch = {0};
    const struct postgres_response *response =
        service_parse(&scratch, &postgres_response_message, message);
    stream->is_over |= response == NULL || !response->is_open;
    if (!stream->is_over) {
        stream->is_over = !edge_buffer(stream->edge, &stream->response, response->messages);
    }
    text_pool_fini(&scratch);
}

static void on_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    (void)code;
    (void)text;
    (void)details;
    struct postgres_stream *stream = (struct postgres_stream *)peer;
    stream->open_call = 0;
    stream->is_over = true;
}

struct postgres_stream *postgres_stream_create(struct edge *edge)
{
    struct postgres_stream *stream = memory_take(sizeof(*stream));
    *stream =
        (struct postgres_stream){.peer = {.message = on_message, .end = on_end}, .edge = edge};
    return stream;
}

void postgres_stream_destroy(struct postgres_stream *stream)
{
    if (stream->open_call != 0) {
        edge_input(stream->edge, (struct input){.kind = INPUT_CANCEL, .call = stream->open_call});
    }
    edge_release(stream->edge, &stream->received);
    edge_release(stream->edge, &stream->response);
    free(stream);
}

/* Tell the client why with an ErrorResponse, and close. */
static void refuse(struct postgres_stream *stream, const char *sqlstate, const char *why)
{
    char fields[] = "SFATAL\0VFATAL\0C.....\0M";
    memcpy(fields + sizeof("SFATAL\0VFATAL\0C") - 1, sqlstate, sizeof(".....") - 1);
    struct buffer error = {0};
    uint8_t head[1 + sizeof(uint32_t)];
    struct byte_writer writer;
    byte_writer_init(&writer, head, sizeof(head));
    byte_writer_u8(&writer, 'E');
    byte_writer_u32_be(&writer, narrow_u32(sizeof(uint32_t) + sizeof(fields) + strlen(why) + 1));
    buffer_append(&error, byte_writer_view(&writer));
    buffer_append(&error, (struct bytes){(const uint8_t *)fields, sizeof(fields) - 1});
    buffer_append(&error, bytes_of_text(why));
    buffer_append(&error, (struct bytes){(const uint8_t *)"\0", 2});
    const bool has_room = edge_buffer(stream->edge, &stream->response, buffer_bytes(&error));
    buffer_fini(&error);
    edge_refused(stream->edge, has_room ? why : EDGE_TOO_MUCH);
    stream->is_over = true;
}

static void send_request(struct postgres_stream *stream, struct bytes messages)
{
    if (stream->sequence == 0) {
        stream->open_call = ++stream->edge->call_count;
        edge_input(stream->edge,
                   (struct input){.kind = INPUT_OPEN,
                                  .call = stream->open_call,
                                  .data = BYTES_LITERAL("/postgres/RoundTrip"),
                                  .peer_or_null = &stream->peer});
    }
    struct text_pool scratch = {0};
    const struct postgres_request request = {++stream->sequence, messages};
    if (!stream->is_over) {
        edge_input(
            stream->edge,
            (struct input){.kind = INPUT_MESSAGE,
                           .call = stream->open_call,
                           .data = service_encode(&scratch, &postgres_request_message, &request)});
    }
    text_pool_fini(&scratch);
}

/* Whether the message is the last of a request. `pending` ends with it. */
static bool
take_message(struct postgres_stream *stream, struct postgres_message message, struct bytes pending)
{
    const bool is_first = stream->sequence == 0;
    if (is_first && bytes_u32_be(message.body.data) >= POSTGRES_SSL_CODE) {
        stream->is_over = !edge_buffer(stream->edge, &stream->response, BYTES_LITERAL("N"));
    } else if (message.kind == 'X' && pending.size == 1 + sizeof(uint32_t)) {
        stream->is_over = true; /* Terminate says no more than the end of the connection does */
    } else if (is_first || strchr("PBDECd", message.kind) == NULL ||
               pending.size >= ROUND_TRIP_SIZE) {
        send_request(stream, pending);
    } else {
        return false;
    }
    return true;
}

bool postgres_stream_receive(struct postgres_stream *stream, struct bytes data)
{
    struct buffer *received = &stream->received;
    if (!edge_buffer(stream->edge, received, data)) {
        refuse(stream, "54000", EDGE_TOO_MUCH);
    }
    size_t taken = 0;
    for (enum err err = ERR_OK; err == ERR_OK && !stream->is_over;) {
        struct bytes rest = {received->data + stream->framed, received->size - stream->framed};
        struct postgres_message message;
        err = postgres_take_message(&rest, stream->sequence == 0, &message);
        stream->framed = received->size - rest.size;
        if (err == ERR_OK &&
            take_message(
                stream, message, (struct bytes){received->data + taken, stream->framed - taken})) {
            taken = stream->framed;
        } else if (err != ERR_OK && err != ERR_TRUNCATED) {
            refuse(stream,
                   err == ERR_LIMIT ? "54000" : "08P01",
                   err == ERR_LIMIT
                       ? EDGE_TOO_LARGE
                       : "a PostgreSQL connection was closed: a message has an invalid length");
        }
    }
    if (taken > 0) {
        received->size -= taken;
        stream->framed -= taken;
        stream->edge->buffered -= taken;
        memmove(received->data, received->data + taken, received->size);
    }
    return !stream->is_over || stream->response.size > 0;
}

bool postgres_stream_send(struct postgres_stream *stream, struct buffer *output)
{
    const bool has_response = stream->response.size > 0;
    buffer_append(output, buffer_bytes(&stream->response));
    edge_release(stream->edge, &stream->response);
    return !stream->is_over || has_response;
}

bool postgres_stream_awaits_client(const struct postgres_stream *stream)
{
    return stream->received.size > stream->framed;
}
