/* PostgreSQL's protocol on one connection: bytes in, bytes out. The caller owns the socket.
 *
 * The connection becomes one streaming call of the postgres model, which reads the messages. */
#ifndef MODELS_WIRE_POSTGRES_NET_STREAM_H
#define MODELS_WIRE_POSTGRES_NET_STREAM_H

#include "models/wire/net/edge.h"

#define POSTGRES_START_SIZE 9u

struct postgres_stream;

/* Whether a connection that starts with these four or more bytes may be PostgreSQL's. That is certain
 * from `*needed` bytes on, which are at most POSTGRES_START_SIZE. */
bool postgres_stream_starts_with(struct bytes start, size_t *needed);

struct postgres_stream *postgres_stream_create(struct edge *edge);
void postgres_stream_destroy(struct postgres_stream *stream);

/* Both return false when the connection must be closed. */
MUST_USE bool postgres_stream_receive(struct postgres_stream *stream, struct bytes data);
/* Append what is ready to be sent. */
MUST_USE bool postgres_stream_send(struct postgres_stream *stream, struct buffer *output);

/* Whether the client owes the rest of a message. */
bool postgres_stream_awaits_client(const struct postgres_stream *stream);

#endif
