/* Answers HTTP requests that are for no model.  */
#ifndef MODELS_WIRE_RESPONDER_H
#define MODELS_WIRE_RESPONDER_H

#include "sinks/base/bytes.h"

struct http_response;
struct peer;
struct text_pool;

struct responder_request {
    const char *method;
    const char *authority; /* the Host header */
    const char *target;    /* with its query, not decoded */
    struct bytes body;     /* inflated */
    struct bytes headers;  /* each as "Name: value\n" */
    bool is_https;
    bool has_metadata_flavor;
    /* For a response that comes later. The call may be cancelled until then, as any other. */
    struct peer *peer;
    uint64_t call;
    bool has_expired_token;
};

/* The data of an INPUT_REFUSED for a connection whose first bytes are of no known protocol. */
#define RESPONDER_UNKNOWN_PROTOCOL                                                                 \
    "a connection was closed: it is not plaintext HTTP (TLS needs --tls)"

/* The start of such data for a client that has broken off a TLS handshake. */
#define RESPONDER_FAILED_HANDSHAKE                                                                 \
    "a TLS handshake failed (does the client have a trust store of its own?)"

#define RESPONDER_LATER 1u

/* It gets the context of the edge. If it leaves the status 0, the request goes to the models. With the status
 * RESPONDER_LATER, it keeps the peer and ends the call itself. */
typedef void edge_responder(void *context,
                            struct responder_request request,
                            struct text_pool *texts,
                            struct http_response *response);

#endif
