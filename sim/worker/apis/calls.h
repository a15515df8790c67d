/* Carries each HTTP or gRPC call of a process to an API through the relay, as a connection with one
 * request. So it has the relay's faults, and a history keeps it. */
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
