/* Writes whose call has failed but whose effect is still to come. They land on an event and not
 * after a fixed time, so that a client is not safe from them merely by being slow:
 *
 *   applied_later          after the next write to the destination that is not a copy of it
 *   applied_after_restart  after the first such write that follows a sign of a restart: a second
 *                          without requests, or a call that is not a write
 *   applied_at_end         when the run ends or is healed
 *
 * None waits for longer than LATE_WRITE_DELAY_MAX. */
#ifndef SIM_SERVE_FAULTS_LATE_WRITES_H
#define SIM_SERVE_FAULTS_LATE_WRITES_H

#include "sim/core/link/link.h"
#include "sim/os/buffer.h"
#include "sim/serve/faults/menus.h"

#define LATE_WRITE_DELAY_MAX MINUTES(10)

/* Zeroed, it is empty. */
struct late_writes {
    struct buffer held;    /* private */
    nanos last_request_at; /* private */
};

/* `traits` are those of its fault. */
void late_writes_hold(struct late_writes *writes,
                      const struct served_request *request,
                      uint32_t number,
                      uint8_t traits);
void late_writes_see_request(struct late_writes *writes,
                             const struct served_request *request,
                             nanos now);
/* The request has changed stored data. */
void late_writes_see_effect(struct late_writes *writes,
                            const struct served_request *request,
                            uint32_t number,
                            struct link *link);

/* A request waits for a lock, which the session of a late write may hold: all of them land. */
void late_writes_see_lock_wait(struct late_writes *writes, uint32_t service, struct link *link);

static inline bool late_writes_are_held(const struct late_writes *writes)
{
    return writes->held.size > 0;
}

void late_writes_fini(struct late_writes *writes);

#endif
