/* Carries each HTTP or gRPC call of a process to an API through the relay, as a connection with one
 * request. So it has the relay's faults, and a history keeps it.
 *
 * A call meets the faults of the relay, in virtual and in real time. They include errors before and
 * after the effect, 429 with `Retry-After`, and a lost, cut or slow response. In virtual time, a
 * connection can also be refused, and a look-up can take 75 s. A request with a bad message gets
 * status 400 as a whole. A GraphQL call can get status 200 with `errors`, before or after its
 * effect. A gRPC client gets the corresponding status codes, and also UNKNOWN, ABORTED, CANCELLED
 * and DATA_LOSS.
 *
 * The table of a row is the host and the path, with `{id}` for each segment that looks like an id.
 * In its name, slashes become underscores. A row has the fields of a JSON, form or multipart body,
 * or else the body as `body`. It also has the query, a path with an id, and each header that has a
 * message's number. The fields of a protobuf message go by their numbers. */
#ifndef SIM_WORKER_APIS_CALLS_H
#define SIM_WORKER_APIS_CALLS_H

#include "models/wire/input.h"
#include "sim/os/buffer.h"
#include "sim/worker/apis/request.h"

struct api_calls {
    /* set before the first call */
    const struct setup_file *setup;
    struct api_keys *keys;
    void (*take)(void *context, const struct input *input); /* gets the inputs of the relay */
    void *context;
    /* private */
    struct buffer open; /* struct api_call * */
};

/* The client gets its response through the peer. */
void api_calls_start_http(struct api_calls *calls,
                          uint64_t id,
                          struct peer *peer,
                          const struct api_request *request);

/* The entry of --setup for a gRPC method, or NULL. */
const struct setup_entry *api_calls_find_entry(const struct setup_file *setup, const char *method);

/* See an input of the transport. False if it must go on to the models. */
bool api_calls_take_input(struct api_calls *calls, const struct input *input);

/* Close the connections of the calls that have had their response. */
void api_calls_close_ended(struct api_calls *calls);

void api_calls_fini(struct api_calls *calls);

#endif
