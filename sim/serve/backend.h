/* The deterministic part of the server: the link and the models, driven by a sequence of inputs
 * instead of the simulated engine. It has no socket and no clock. The same settings and inputs give
 * the same responses and journal, which is all that a history needs.
 *
 *   backend.c   the world and its time
 *   traffic.c   requests and their faults
 *   identify.c  the records in stored values
 *   control.c   the control endpoint
 *   creation.c  destinations that the user declares
 *   relayed.c   a real server, with which a replay gives the same journal but other responses */
#ifndef SIM_SERVE_BACKEND_H
#define SIM_SERVE_BACKEND_H

#include "models/wire/calls.h"
#include "scenarios/read/services/service.h"
#include "sim/core/link/link.h"
#include "sim/core/outputs.h"
#include "sim/serve/decoder.h"
#include "sim/serve/faults/late_writes.h"
#include "sim/serve/faults/plan.h"
#include "sim/serve/records.h"
#include "sim/serve/settings.h"
#include "sim/servers/relay.h"

#define BACKEND_TIME_MAX                                                                           \
    CALLS_TIMEOUT_MAX /* of a run, and of all that the control endpoint skips */

/* How the client ended. The numbers are stored in histories, with INPUT_END. */
enum client_end {
    CLIENT_END_OTHER = 0, /* it finished, or was interrupted */
    CLIENT_END_FAILED,    /* it reported an error */
    CLIENT_END_HUNG,
    CLIENT_END_LINGERED, /* it finished, but processes that it left behind had to be ended */
    CLIENT_END_COUNT,
};

struct served_responses {
    struct buffer items; /* struct call_response */
    struct text_pool texts;
};

struct backend {
    struct served_decoder *decoder_or_null;     /* set before the first input */
    struct served_responses *responses_or_null; /* set between inputs: gets a copy of each */
    const char *doubt_or_null; /* set by a replay: why the stored data may not be the run's */
    /* read */
    struct served_settings *settings;
    struct world world;
    struct fault_plan plan;
    struct records records;
    struct map notes; /* text to count: unimplemented and refused requests */
    uint32_t request_count;
    struct calls calls;
    uint64_t response_digest;
    bool expects_faults;      /* a run without any does not count */
    uint32_t services_called; /* a bit for each index */
    bool has_seen_write;
    bool has_unserved; /* a request was refused, or not fully understood */
    bool has_refused_control;
    bool finish_requested;
    bool is_over_limit;             /* it takes no more input */
    const char *unfinished_or_null; /* why the client's work is not known to be complete */
    uint8_t client_end;             /* enum client_end */
    /* private */
    json_t *json;       /* of the settings */
    json_t *first_json; /* the same before any reset */
    json_t *next_json_or_null;
    struct arena arena;
    struct allocator allocator; /* over the arena */
    struct choice choice;
    struct sched sched;
    struct journal journal;
    struct trace trace;
    struct fault fault;
    struct outputs outputs;
    struct service services[SERVED_COUNT];
    struct model_env envs[SERVED_COUNT];
    uint32_t client_node;
    uint32_t active_service;
    nanos skipped;
    struct map value_indexes;    /* digest to an index of values */
    struct buffer values;        /* struct bytes in the arena */
    struct arena_array requests; /* struct served_request by the link's number */
    struct buffer messages;      /* by Pub/Sub's id, for subscriber.c */
    struct served_request *sending_or_null;
    struct late_writes late_writes;
    struct relay relay;
    struct text_pool scratch; /* emptied after each input */
    struct text_pool texts;
};

/* `json` holds the settings and is borrowed. `expected` is the content of a file of expected records,
 * if that has a name. Names are for messages. Returns NULL after a line on standard error. */
struct backend *backend_create(json_t *json,
                               const char *name,
                               const char *expected_name_or_null,
                               struct bytes expected);
void backend_destroy(struct backend *backend);

/* Before the first input: reset this server, if any, and put it behind the link. */
void relayed_begin(struct backend *backend, struct server_pool *server_or_null);
bool relayed_has_failed(const struct backend *backend);

/* Any sequence of inputs is safe. */
void backend_input(struct backend *backend, const struct input *input);

/* When the next INPUT_TICK is needed; TIME_NEVER if none is. */
nanos backend_next_due(struct backend *backend);

/* The request with a number from the journal; its method is NULL if there is none. */
const struct served_request *backend_request(const struct backend *backend, uint32_t number);

/* A record as it was stored, by its digest in the journal. Values are kept only for --compare, dead
 * letters and repeated keys; otherwise it is empty. */
struct bytes backend_value(const struct backend *backend, uint64_t digest);

/* The rows of a stored value, by --decode unless the first has this field without it. */
struct payload backend_unpack(const struct backend *backend,
                              struct text_pool *scratch,
                              struct stored_record stored,
                              const char *field);

/* An arena whose pages cost nothing until they are used. False if there is no address space. */
MUST_USE bool backend_map_arena(struct arena *arena, size_t soft_cap);
void backend_unmap_arena(struct arena *arena);

/* Between the files of the backend. */
void backend_note(struct backend *backend, const char *text);
void backend_run_until(struct backend *backend, nanos until);
void backend_heal(struct backend *backend);
uint32_t backend_current_request(const struct backend *backend);
/* Start afresh with these settings when the current input is done. NULL, or what is wrong. */
const char *backend_request_reset(struct backend *backend, json_t *json);
record_id identify_value(void *context, struct bytes value, uint64_t digest);
bool identify_rejects(void *context, struct bytes resource, struct bytes value);
void relayed_see_input(struct backend *backend, const struct input *input);
void traffic_init(struct backend *backend);
uint64_t traffic_fold_response(uint64_t digest, const struct call_response *response);
choice_policy traffic_pick;
/* Land the late writes that waited for an entry of the journal from this position on. */
void traffic_see_effects(struct backend *backend, uint32_t position);
/* Each returns NULL, or what is wrong. */
const char *creation_of_one(struct backend *backend, struct bytes name, struct bytes schema);
const char *creation_of_settings(struct backend *backend);
/* The body of the response, or NULL with *problem set, or not set if there is no such path. */
json_t *
control_handle(struct backend *backend, const struct http_request *request, const char **problem);

#endif
