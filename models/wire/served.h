/* What the server must know of a service besides its model. The rest of the server has no
 * per-service code. Every result lives in the `scratch` pool that is passed in. */
#ifndef MODELS_WIRE_SERVED_H
#define MODELS_WIRE_SERVED_H

#include "models/wire/unread_fields.h"
#include "models/wire/values.h"
#include "sim/core/model.h"
#include "sim/os/text.h"

#include <jansson.h>

/* For a method whose published tables differ from Google's messages. */
struct translation {
    const struct port_method *wire; /* Google's shape, with the name of the model's method */
    /* The model's request, or NULL for a feature that is not modelled. NULL: no change. */
    const void *(*request)(struct text_pool *scratch, const void *wire);
    /* Also called for an error inside a stream, where the payload may be NULL. */
    const void *(*response)(struct text_pool *scratch,
                            const void *payload,
                            const struct rpc_status *status);
};

struct served_api {
    const char *name;                       /* "google.pubsub.v1.Publisher" */
    const char *methods_or_null;            /* with spaces; NULL: all */
    const struct translation *translations; /* ends with a zeroed one; may be NULL */
};

struct http_request {
    struct bytes verb;
    struct bytes path;
    struct bytes query;
    struct bytes if_match;
    struct bytes headers; /* read them with service_http_header */
    struct bytes body;
};

struct http_response {
    uint32_t status;
    /* Each as "Name: value\n". A Location may be a path. The Content-Type is JSON unless one is given. */
    struct bytes headers;
    struct bytes body;
};

struct rest_call {
    const struct port_method *method; /* NULL: no such route */
    const void *payload;
    const char *error_or_null; /* why the request is invalid */
    struct bytes resource;
    struct bytes sender; /* the operator, if the Java host names it */
    uint64_t context;    /* handed to rest_response */
    struct unread_fields unread;
};

/* What a later write can do to a stored record. */
enum served_updates {
    UPDATES_NONE = 0,
    UPDATES_ROWS,   /* WORLD_REPLACED replaces the whole row */
    UPDATES_FIELDS, /* a resource is a row, and a write changes the fields that it has */
};

/* The calls that create a destination, its parents first. */
struct creation {
    struct {
        const struct port_method *method;
        const void *payload;
    } steps[2];
    uint32_t step_count;       /* 0: the name is not of this service */
    const char *error_or_null; /* what is wrong with the schema */
};

typedef struct creation
service_creator(struct text_pool *scratch, struct bytes name, struct bytes schema);

/* How an idempotent producer numbered a request. */
struct served_sequence {
    uint32_t first;
    uint32_t digest; /* equal for a request that the service takes for a retry; 0: not numbered */
};

struct served_service {
    const struct model_type *model;
    const struct served_api *apis; /* ends with a zeroed one */
    const char *host_variable;     /* one name, or several separated by spaces */
    const char *host_prefix;
    const char *default_options;   /* of the model, as JSON */
    const char *write_methods;     /* those that store or commit records, separated by spaces */
    uint32_t destination_segments; /* of a resource name that name the queue, table or topic */
    /* A field of a stored record, or its payload if none is named. Empty if it has none. */
    struct bytes (*record_key)(struct text_pool *scratch,
                               struct bytes value,
                               const char *field_or_null);
    /* A field of a stored record that has a key. */
    struct stored_field (*record_field)(struct text_pool *scratch,
                                        struct bytes value,
                                        const char *field);
    enum served_updates updates;
    /* PORT_CODE_BIT of each code besides UNAVAILABLE that all of Google's clients retry on a write
     * by default. A client may give up after any other. */
    uint32_t retried_codes;
    /* The following may be NULL. */
    service_creator *create;
    /* For --create MODEL=STATEMENTS: run them on the model's state. Returns the error, or nothing. */
    struct bytes (*create_by_statements)(void *state, struct bytes statements);
    /* Whether a call waits for a lock, which a write that is held back may own. */
    bool (*has_lock_waits)(const void *state);
    /* Of a service that also stages data for others. It holds records only in a destination that
     * begins with this, which its model takes as the option "destinations". */
    const char *destination_scheme;
    const char *destination_advice; /* for a client that calls nothing else, and names none */
    /* Where requests name only a database: the table of a resource in the journal. */
    struct bytes (*table_of)(struct bytes resource);
    /* What to report about a request that the model will accept but not honour; or NULL. */
    const char *(*request_note)(struct text_pool *scratch,
                                const struct port_method *method,
                                const void *payload);
    struct served_sequence (*sequence_of)(const struct port_method *method, const void *payload);
    void (*add_details)(struct text_pool *scratch,
                        uint16_t reason,
                        struct bytes resource,
                        struct rpc_status *status);
    struct rest_call (*rest_request)(struct text_pool *scratch, const struct http_request *request);
    /* The body, or NULL for none. */
    json_t *(*rest_response)(const struct port_answer *answer,
                             const struct rpc_status *status,
                             uint64_t context,
                             uint32_t *http_status);
    /* Instead of rest_response, for responses that have headers or are not JSON. */
    struct http_response (*rest_reply)(struct text_pool *scratch,
                                       const struct port_answer *answer,
                                       const struct rpc_status *status,
                                       uint64_t context);
};

/* The services behind one endpoint. Routes and calls name a service by its index here. */
struct served_table {
    const struct served_service *const *items;
    uint32_t count;
};

struct route {
    uint32_t service;
    const struct port_method *method; /* the model's; NULL: not served */
    const struct translation *translation_or_null;
};

/* Look up "/package.Service/Method". */
struct route service_route(struct served_table table, struct bytes path);

/* The first resource name among the top-level fields of a request; may be empty. */
struct bytes service_resource(const struct port_message *message, const void *payload);
struct bytes service_destination(const struct served_service *service, struct bytes resource);

/* Whether a name has the form of a pattern in which "*" stands for one segment. `ids` gets these
 * segments, and needs room for them. */
bool service_match(struct bytes name, const char *pattern, struct bytes *ids);

/* The name without its last collection and id. */
struct bytes service_parent(struct bytes name);

/* The Int64Value named "offset" of a request, or -1. */
int64_t service_offset(const struct port_message *message, const void *payload);

/* NULL if the bytes are malformed, or take more than SERVICE_DECODED_MAX as structs. */
#define SERVICE_DECODED_MAX ((size_t)128 << 20)
const void *
service_parse(struct text_pool *scratch, const struct port_message *message, struct bytes encoded);
struct bytes
service_encode(struct text_pool *scratch, const struct port_message *message, const void *value);

/* A record_field for a JSON object. */
struct stored_field
service_json_field(struct text_pool *scratch, struct bytes json, const char *field);

/* A record_key for a JSON object: a string's content, or the text of any other value. */
struct bytes
service_json_key(struct text_pool *scratch, struct bytes json, const char *field_or_null);

/* The value of a header whose name, given in lower case, is "range" or "x-goog-hash" or begins with
 * "content-", "x-upload-", "x-guploader-" or "x-goog-upload-"; empty if the request has none. */
struct bytes service_http_header(const struct http_request *request, const char *name);

/* The HTTP status of a code, and the error body of Google's REST APIs. */
uint32_t service_http_status(enum port_code code);
json_t *service_http_error(uint32_t http_status, const struct rpc_status *status);

/* A struct in the pool, initialised like a compound literal. */
#define POOL_NEW(scratch, type, ...)                                                               \
    ((type *)memcpy(text_memory(scratch, 1, sizeof(type)), &(type){__VA_ARGS__}, sizeof(type)))

#endif
