/* gRPC on one HTTP/2 connection: bytes in, bytes out. The caller owns the socket.
 * https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md */
#ifndef MODELS_WIRE_NET_GRPC_H
#define MODELS_WIRE_NET_GRPC_H

#include "models/wire/net/edge.h"

struct grpc;

struct grpc *grpc_create(struct edge *edge);

/* Cancels the calls that are still open. */
void grpc_destroy(struct grpc *grpc);

/* Both return false when the connection must be closed. */
MUST_USE bool grpc_receive(struct grpc *grpc, struct bytes data);
/* Append some of what is ready to be sent; nothing only if nothing is. */
MUST_USE bool grpc_send(struct grpc *grpc, struct buffer *output);

/* Whether the client owes the rest of a request, or has responses to read. */
bool grpc_awaits_client(const struct grpc *grpc);

#endif
