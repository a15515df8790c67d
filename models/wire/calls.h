/* Turns gRPC, REST and Kafka calls into envelopes for the link, and the link's answers into responses.
 * `serve` has one of these for all its clients; a hosted sink has one per writer and committer. */
#ifndef MODELS_WIRE_CALLS_H
#define MODELS_WIRE_CALLS_H

#include "models/wire/input.h"
#include "models/wire/kafka/exchange.h"
#include "models/wire/served.h"
#include "sim/core/link/failure.h"
#include "sim/os/buffer.h"
#include "sinks/base/map.h"
#include "sinks/base/pool.h"

#define CALLS_TIMEOUT_MAX DAYS(3650)

/* What an envelope with a request is about. The texts live as long as the struct calls. */
struct call_target {
    uint32_t service; /* index in the table of services */
    const char *resource;
    const char *destination; /* the queue, table or topic of the resource */
    const char *statement;   /* its shape, or "" */
    struct bytes sender;     /* borrowed; as in struct rest_call */
    bool is_rest;
    bool is_kafka;
    bool has_deadline; /* of the client's own */
};

/* A message of a response, or its end, as a model gave it. */
struct call_response {
    uint64_t call; /* the id of its inputs */
    const struct port_method *method;
    uint32_t service;
    uint32_t code; /* gRPC's or HTTP's; PORT_CODE_NONE for a message */
    bool is_error;
    struct bytes data; /* borrowed */
};

/* Who owns the link. No function may call back into the struct calls. */
struct calls_driver {
    /* The envelope is borrowed. `target` is NULL where a stream is opened or half-closed. The number
     * of a call or stream is not used again while it is open; stream messages have none. */
    void (*send)(void *context,
                 const struct port_envelope *envelope,
                 const struct call_target *target_or_null);
    void (*cancel)(void *context, uint64_t number);
    /* A request that no model will see, or something else that the user should know. */
    void (*note)(void *context, const char *text);
    /* Routes that are not a service's. The body of the response; or NULL, with *problem set unless
     * there is no such route. May be NULL. */
    json_t *(*control)(void *context, const struct http_request *request, const char **problem);
    /* Whether a method that has a route is served. NULL: all are. */
    bool (*offers)(void *context, const struct port_method *method, bool is_rest);
    /* Sees what the models respond. May be NULL. */
    void (*responded)(void *context, const struct call_response *response);
};

struct calls {
    /* set before calls_init */
    struct served_table services;
    const struct calls_driver *driver;
    void *context;
    struct text_pool *scratch; /* the owner empties it between inputs */
    nanos timeout_default;     /* of a call that has none */
    struct kafka_clusters *kafka_clusters_or_null;
    const struct world *world_or_null; /* whose Kafka broker tells clients its features */
    bool allows_silence;               /* the owner makes the calls of sim/core/link/silence.h */
    /* read */
    uint32_t error_count; /* of the models' responses; wraps around */
    bool is_over_limit;   /* the allocator refused */
    /* private */
    struct map handles; /* by the id of the call */
    struct pool pool;
    struct map name_indexes;
    struct buffer names;
    struct map wire_indexes;
    struct buffer wires; /* struct failure_wire *, which lie in the pool */
    struct text_pool texts;
};

void calls_init(struct calls *calls, const struct allocator *allocator);
void calls_fini(struct calls *calls);

/* Take an input that belongs to a call. What still arrives for one that has ended is ignored. */
void calls_input(struct calls *calls, const struct input *input);

/* Say which frames of the user's code have sent one of these calls' envelopes. */
void calls_name_code(struct calls *calls, const char *code, struct port_envelope *envelope);

/* Whether an answer belongs to a call that is still open. */
bool calls_awaits(const struct calls *calls, const struct port_answer *answer);

/* Respond to the client. The call must be open. */
void calls_answer(struct calls *calls, const struct port_answer *answer);

/* The same, in the shape of the failure that the request has met. */
void calls_answer_failing(struct calls *calls,
                          const struct port_answer *answer,
                          const struct failure *failure_or_null);

/* End every open call with UNAVAILABLE. */
void calls_end_all(struct calls *calls, const char *why);

#endif
