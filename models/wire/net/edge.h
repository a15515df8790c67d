/* What the two protocols share: the way to their owner, and the limits on clients. */
#ifndef MODELS_WIRE_NET_EDGE_H
#define MODELS_WIRE_NET_EDGE_H

#include "models/wire/input.h"
#include "models/wire/responder.h"
#include "models/wire/tls.h"
#include "models/wire/watcher.h"
#include "sim/os/buffer.h"
#include "sinks/base/err.h"

#define EDGE_OUTPUT_LARGE ((size_t)32 << 10)
#define EDGE_MESSAGE_MAX  ((size_t)32 << 20) /* one request, also after decompression */
#define EDGE_BUFFERED_MAX                                                                          \
    ((size_t)512 << 20) /* incomplete requests and unread responses together */
#define EDGE_TOO_LARGE       "the request exceeds sinkproof's limit of 32 MiB"
#define EDGE_TOO_MUCH        "clients exceed sinkproof's limit of 512 MiB in transit"
#define EDGE_CONNECTIONS_MAX 480u /* per protocol: both stay within 1,024 descriptors */

struct edge {
    void (*take)(void *context, const struct input *input); /* which is borrowed */
    /* Called before responses leave, which they do not if it returns false. May be NULL. */
    bool (*flush)(void *context);
    const struct edge_watcher *watcher_or_null;
    edge_responder *responder_or_null;
    void *context;
    nanos now; /* since the start */
    nanos stall_timeout;
    bool is_loopback; /* then an HTTP request must be addressed to localhost or an IP address */
    const struct tls *tls_or_null;
    const struct protocol *protocol_or_null; /* of a real server, which relayed connections speak */
    bool has_large_output; /* set when more is sent than the kernel surely delivers at once */
    struct tunnels *tunnels_or_null; /* private to tunnels.c */
    struct buffer draining;          /* int; private to draining.c */
    uint16_t http_client_port;       /* while the owner takes an HTTP request */
    uint64_t call_count;
    size_t buffered;
};

/* Stamp an input with the time and hand it to the owner. */
void edge_input(struct edge *edge, struct input input);
void edge_refused(struct edge *edge, const char *why);

/* Call before responses leave. False if they must not. */
bool edge_flush(struct edge *edge);

/* Buffers that count towards EDGE_BUFFERED_MAX. False, and nothing is added, at the limit. */
MUST_USE bool edge_buffer(struct edge *edge, struct buffer *buffer, struct bytes data);
void edge_release(struct edge *edge, struct buffer *buffer);

/* Append what gzip or zlib data holds. ERR_OK, ERR_CORRUPT, ERR_LIMIT (above EDGE_MESSAGE_MAX). */
MUST_USE enum err edge_inflate(struct bytes compressed, struct buffer *plain);

#endif
