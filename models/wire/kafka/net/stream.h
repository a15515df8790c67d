/* Kafka's protocol on one connection: bytes in, bytes out. The caller owns the socket.
 *
 * As on a real broker, a request is taken only after the one before it was answered. Sending can
 * therefore produce inputs too. */
#ifndef MODELS_WIRE_KAFKA_NET_STREAM_H
#define MODELS_WIRE_KAFKA_NET_STREAM_H

#include "models/wire/net/edge.h"

struct kafka_stream;

/* Whether a connection's first byte is that of a request's size, up to Kafka's own 100 MiB. */
static inline bool kafka_stream_starts_with(uint8_t first)
{
    return first <= 6;
}

/* `address` is the `number` of its inputs. */
struct kafka_stream *kafka_stream_create(struct edge *edge, uint64_t address);

/* Cancels the request that is still open. */
void kafka_stream_destroy(struct kafka_stream *stream);

/* Both return false when the connection must be closed. */
MUST_USE bool kafka_stream_receive(struct kafka_stream *stream, struct bytes data);
/* Append what is ready to be sent. */
MUST_USE bool kafka_stream_send(struct kafka_stream *stream, struct buffer *output);

/* Whether the client owes the rest of a request. */
bool kafka_stream_awaits_client(const struct kafka_stream *stream);

#endif
