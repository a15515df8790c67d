/* What a client does, without its transport: the network side produces these, and calls.h takes them. */
#ifndef MODELS_WIRE_INPUT_H
#define MODELS_WIRE_INPUT_H

#include "sinks/base/bytes.h"
#include "sinks/base/units.h"

/* The numbers are stored in histories. */
enum input_kind {
    INPUT_TICK = 0, /* time passes */
    INPUT_OPEN,     /* a gRPC call; data: its path; number: its timeout in ns, or 0 */
    INPUT_MESSAGE,  /* data: one request */
    INPUT_HALF_CLOSE,
    INPUT_CANCEL, /* the client is gone; its peer is not called again */
    /* data: verb, target and If-Match, each ended by a newline, then the body. Before its newline,
     * If-Match may be followed by other headers, each as "\rname:value". */
    INPUT_HTTP,
    INPUT_REFUSED, /* data: why the transport refused something, for the report */
    INPUT_END,     /* data: why the client did not finish; empty if it did */
    /* data: one Kafka request. number: the IPv4 address that it came in on, shifted left by 16, and
     * the port. */
    INPUT_KAFKA,
    INPUT_FAULTS, /* only in histories: the faults that were chosen during the next input */
    INPUT_KIND_COUNT,
};

/* How the transport fails instead of delivering the end of a call. */
enum peer_failure {
    PEER_INTACT = 0,
    PEER_CLOSED,   /* the socket is closed, which ends all calls on it */
    PEER_RESET,    /* gRPC: RST_STREAM with INTERNAL_ERROR */
    PEER_GOAWAY,   /* gRPC: GOAWAY, and RST_STREAM with REFUSED_STREAM */
    PEER_CUT_BODY, /* HTTP: the socket is closed in the middle of the body */
};

/* Where the responses to a call go. Both callbacks only queue; `end` is the last one. */
struct peer {
    void (*message)(struct peer *peer, struct bytes message);
    /* gRPC: code, message and the encoded google.rpc.Status, if it has details. HTTP: status, body
     * and further headers, each as "Name: value\n". Kafka: 0 and the response, if there is one; any
     * other code closes the connection. */
    void (*end)(struct peer *peer, uint32_t code, struct bytes text, struct bytes details);
    uint8_t failure; /* enum peer_failure; set before `end` is called */
};

struct input {
    uint8_t kind; /* enum input_kind */
    nanos time;   /* since the start */
    uint64_t call;
    uint64_t number;
    struct bytes data;
    struct peer *peer_or_null; /* OPEN, HTTP, KAFKA; not recorded */
    struct bytes
        metadata; /* OPEN: of a method that is not Google's, as lines "name: value"; not recorded */
    bool has_expired_token; /* OPEN, HTTP; tokens expire only in virtual time */
};

#endif
