/* The services that any program on Google Cloud may call beside its work. Permission tests grant all that
 * they are asked for. Logging, Monitoring, Trace and Error Reporting accept every write and keep nothing,
 * so a message that is only logged is lost. */
#ifndef SIM_WORKER_SURROUNDINGS_OPERATIONS_H
#define SIM_WORKER_SURROUNDINGS_OPERATIONS_H

#include "models/wire/responder.h"
#include "sim/worker/surroundings/asker.h"

/* Each is followed by a space. */
#define OPERATIONS_HOSTS                                                                           \
    "logging.googleapis.com monitoring.googleapis.com cloudtrace.googleapis.com "                  \
    "clouderrorreporting.googleapis.com telemetry.googleapis.com "                                 \
    "cloudresourcemanager.googleapis.com "

/* The status is 0 if the request is for none of these. */
struct http_response operations_respond(const struct asker *asker,
                                        struct responder_request request);

/* `method` is the path of a gRPC call. */
bool operations_serve(const char *method);
struct fixed_reply
operations_reply(const struct asker *asker, const char *method, struct bytes request);

#endif
