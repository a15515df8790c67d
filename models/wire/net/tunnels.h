/* Ends TLS in the owner's poll loop. A tunnel moves bytes between a client's socket and one end of a
 * socket pair, whose other end is served like any plaintext connection. */
#ifndef MODELS_WIRE_NET_TUNNELS_H
#define MODELS_WIRE_NET_TUNNELS_H

#include "models/wire/net/edge.h"

#define TUNNEL_FIRST_BYTE 0x16 /* a handshake record */

/* Take over a socket, for an edge that has TLS. Returns the plaintext socket, or -1. */
int tunnels_adopt(struct edge *edge, int socket);

/* Call tunnels_run when the descriptor (-1: none) is readable, and after writing responses. */
int tunnels_descriptor(const struct edge *edge);
void tunnels_run(struct edge *edge);

void tunnels_close(struct edge *edge);

#endif
