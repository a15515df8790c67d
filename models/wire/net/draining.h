/* Sockets whose last response has not left yet. The close of a socket with SO_LINGER is a reset, which would
 * discard the rest of that response. */
#ifndef MODELS_WIRE_NET_DRAINING_H
#define MODELS_WIRE_NET_DRAINING_H

#include "models/wire/net/edge.h"

/* Call before closing a socket in order. If that would lose bytes, its connection stays open without it. */
void draining_keep(struct edge *edge, int socket);

/* The bytes that these sockets still hold. */
int draining_bytes(const struct edge *edge);

/* Close those that have sent everything, or whose client has gone. */
void draining_run(struct edge *edge);

/* Close all of them. */
void draining_close(struct edge *edge);

#endif
