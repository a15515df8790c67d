/* A program of the user's that answers the calls of an API. It is an HTTP server, and runs as a side program. */
#ifndef SIM_WORKER_APIS_RESPONDER_H
#define SIM_WORKER_APIS_RESPONDER_H

#include "sim/worker/apis/server.h"

struct api_answer {
    struct bytes response;
    struct bytes
        row; /* what takes effect: the request's row without the items that fail; or empty */
};

/* For a request in the form of request.h, whose entry has a program. */
struct api_answer api_responder_ask(struct api_server *server,
                                    struct text_pool *texts,
                                    const struct setup_entry *entry,
                                    struct bytes request);

#endif
