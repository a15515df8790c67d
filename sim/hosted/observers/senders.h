/* Which operator and subtask of a slot makes a call or sends a request. This is only for traces and
 * diagrams, so a run without an observer keeps none of it. */
#ifndef SIM_HOSTED_OBSERVERS_SENDERS_H
#define SIM_HOSTED_OBSERVERS_SENDERS_H

#include "sim/hosted/attempts/driver.h"

/* A copy of a name that lasts for the run; NULL if it is empty, or nobody observes the run. */
const char *senders_keep(struct hosted *hosted, struct bytes name);

/* Take the host's reply `connected`, which says who has opened a connection. */
void senders_hear(struct hosted *hosted, json_t *reply);

/* Who has opened the connection from a port, or NULL. */
const char *senders_at_port(const struct hosted *hosted, uint16_t port);

/* Name the sender of the calls that are noted from now on; NULL for the slot itself. */
void senders_name_call(struct hosted *hosted, const char *sender_or_null);

/* Name the sender of a request of this step, and forget those of the last step. */
void senders_name_request(struct hosted *hosted, uint64_t request, const char *sender_or_null);
void senders_begin_step(struct hosted *hosted);

void senders_end_run(struct hosted *hosted);

#endif
