/* The messages of HTTP/1.1 (RFC 9112). Every function takes a whole message. */
#ifndef MODELS_WIRE_FRAMES_HTTP_H
#define MODELS_WIRE_FRAMES_HTTP_H

#include "models/wire/frames/protocol.h"

/* sinkproof adds these to a worker's call of an API: the name of its call site, and whether it only reads. */
#define HTTP_CALL_HEADER  "Sinkproof-Call"
#define HTTP_READS_HEADER "Sinkproof-Reads"

/* How many items of the request can fail singly; and the positions from 0, separated by spaces, of those that
 * the relay lets fail. */
#define HTTP_ITEMS_HEADER        "Sinkproof-Items"
#define HTTP_FAILED_ITEMS_HEADER "Sinkproof-Failed-Items"

/* A response of that API may say why it is an error, or which items have failed or were rejected. */
#define HTTP_WHY_HEADER "Sinkproof-Why"

/* The code of a gRPC call, where it does not follow from the status. */
#define HTTP_GRPC_HEADER "Grpc-Status"

/* Word 0 or 1 of the first line: a request's method and target, or a response's version and status. */
struct bytes http1_word(struct bytes message, uint32_t index);

/* The header lines, for http1_next_header. */
struct bytes http1_headers(struct bytes message);
bool http1_next_header(struct bytes *lines, struct bytes *name, struct bytes *value);

/* The value of a header, whatever the case of its name; empty if there is none. */
struct bytes http1_header(struct bytes message, const char *name);
struct bytes http1_header_among(struct bytes lines, const char *name);

/* The body, joined from its chunks. */
struct bytes http1_body(struct text_pool *pool, struct bytes message);

/* The first line and the headers of a message, with another body, which is not encoded. */
struct bytes http1_with_body(struct text_pool *pool, struct bytes message, struct bytes body);

/* A message with further header lines, each of which ends in CR LF. */
struct bytes http1_with_headers(struct text_pool *pool, struct bytes message, const char *lines);

/* The response of a failure. Unless that is a proxy's page, its body is the JSON, which may be empty. */
struct bytes http1_failure(struct text_pool *pool,
                           struct bytes request,
                           const struct failure *failure,
                           struct bytes json);

/* A response that ends in the middle of its body, or without a body in its first line. */
struct bytes http1_cut(struct bytes response);

/* The members of protocol_http, for protocols on top of it. */
enum frame http1_frame_request(struct framer *framer, struct bytes input);
void http1_classify(struct dialogue *dialogue, struct bytes request);
void http1_expect(struct dialogue *dialogue, struct bytes request);
enum frame http1_frame_response(struct dialogue *dialogue, struct bytes input);
void http1_describe(struct bytes request, uint64_t sequence, struct byte_writer *writer);

#endif
