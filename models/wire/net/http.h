/* HTTP/1.1 for REST calls and the control endpoint, driven by the server's poll loop. */
#ifndef MODELS_WIRE_NET_HTTP_H
#define MODELS_WIRE_NET_HTTP_H

#include "models/wire/net/edge.h"

struct http;

struct http *http_create(struct edge *edge);
void http_destroy(struct http *http);

/* Take over a connected socket, or close it if there are too many. */
void http_adopt(struct http *http, int socket, uint16_t client_port);

/* From now on, a client that closes its connection before the response cancels its request. */
void http_watch_clients(struct http *http);

/* Call http_run when the descriptor (-1: none) is readable, or after the delay (or TIME_NEVER). */
int http_descriptor(const struct http *http);
nanos http_delay(const struct http *http);
void http_run(struct http *http);

/* Whether a response is still being sent. */
bool http_is_sending(const struct http *http);

#endif
