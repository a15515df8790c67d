/* Says after the trial run what each call to an API is taken to mean. */
#ifndef SIM_WORKER_APIS_ANNOUNCEMENT_H
#define SIM_WORKER_APIS_ANNOUNCEMENT_H

#include "sim/worker/apis/server.h"
#include "sim/worker/learning/state.h"

void api_announce(const struct learning *learning, const struct api_server *server);

#endif
