/* What a call to an API means. HTTP and gRPC calls both go through the relay in one form, which a history
 * keeps. It has no header with credentials:
 *
 *   POST https://pay.example/v1/orders/order-17/charges HTTP/1.1
 *   Sinkproof-Call: POST pay.example/v1/orders/{id}/charges     (see models/wire/frames/http.h)
 *   Sinkproof-Table: pay.example/v1/orders/{id}/charges
 *   Sinkproof-Key: order-17
 *
 *   {"url_path":"/v1/orders/order-17/charges","cents":1250}
 *
 * If a program responds, the request that it is to get follows the body.
 */
#ifndef SIM_WORKER_APIS_REQUEST_H
#define SIM_WORKER_APIS_REQUEST_H

#include "scenarios/read/workers/descriptions/setup_file.h"

#define API_TABLE_HEADER "Sinkproof-Table"
#define API_KEY_HEADER   "Sinkproof-Key"
#define API_ENTRY_HEADER "Sinkproof-Entry" /* the position in the file of --setup, from 1 */
#define API_ROLE_HEADER  "Sinkproof-Role"

struct api_keys;

struct api_request {
    const char *method; /* "gRPC", or that of HTTP */
    const char *host;   /* with its port; empty for gRPC */
    bool is_https;
    const char *target;   /* the path and the query */
    struct bytes headers; /* lines for http1_next_header */
    const char *body;     /* a JSON object; see body.h */
    struct bytes content; /* of HTTP: the body as it was sent, but inflated */
    const struct setup_entry *entry_or_null;
    struct api_keys *keys_or_null; /* they see each call that adds a row */
    bool has_expired_token;
};

/* The numbers are stored in histories. */
enum api_role {
    API_ROLE_NONE = 0,
    API_ADDS,         /* a row */
    API_ADDS_CHECKED, /* likewise, and its key may not come again with another body */
    API_REPLACES,     /* the row of its URL */
    API_DELETES,
    API_READS,
    API_SEEMS_TO_READ, /* by its name, its host or an experiment, so the user must confirm that */
    API_GETS_TOKEN,
    API_REPORTS, /* errors, metrics or traces */
};

enum api_role api_request_role(struct text_pool *texts, const struct api_request *request);

static inline bool api_role_adds(enum api_role role)
{
    return role == API_ADDS || role == API_ADDS_CHECKED;
}

static inline bool api_role_writes(enum api_role role)
{
    return role >= API_ADDS && role <= API_DELETES;
}

/* The name of a protocol to which the usual response would give an invented meaning; or NULL. */
const char *api_request_foreign_protocol(const struct api_request *request);

/* The form above. */
struct bytes api_request_encode(struct text_pool *texts,
                                const struct api_request *request,
                                const struct setup_file *setup);

/* Whether an envelope has a request in that form that has no effect. */
struct port_envelope;
bool api_request_only_reads(const struct port_envelope *envelope);

/* The body of that form, and the request for a program. */
struct bytes api_request_row(struct bytes encoded);
struct bytes api_request_original(struct bytes encoded);

#endif
