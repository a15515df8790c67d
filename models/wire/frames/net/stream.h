/* A client's connection to a real server: bytes in, bytes out. The caller owns the socket.
 *
 * The connection becomes one streaming call of the relay, with a message for each request. */
#ifndef MODELS_WIRE_FRAMES_NET_STREAM_H
#define MODELS_WIRE_FRAMES_NET_STREAM_H

#include "models/wire/net/edge.h"

struct relay_stream;

struct relay_stream *relay_stream_create(struct edge *edge, const struct protocol *protocol);
void relay_stream_destroy(struct relay_stream *stream);

/* Both return false when the connection must be closed. */
MUST_USE bool relay_stream_receive(struct relay_stream *stream, struct bytes data);
/* Append what is ready to be sent. */
MUST_USE bool relay_stream_send(struct relay_stream *stream, struct buffer *output);

/* Whether the client owes the rest of a request. */
bool relay_stream_awaits_client(const struct relay_stream *stream);

/* Whether the server has closed it, which may end a response. The client must then see no reset. */
bool relay_stream_ends_in_order(const struct relay_stream *stream);

#endif
