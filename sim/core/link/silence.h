/* A connection that has died without a sign. Its request stays open until the client gives up, even
 * after faults have ended. So a client without a timeout hangs, and the oracle liveness reports that. */
#ifndef SIM_CORE_LINK_SILENCE_H
#define SIM_CORE_LINK_SILENCE_H

#include "sim/core/world.h"

/* Oracles count this much of the wait as the fault's. BigQuery's servers may take four minutes. */
#define SILENCE_EXCUSED MINUTES(5)

/* A client with a later deadline counts as one without any. */
#define SILENCE_DEADLINE_MAX HOURS(1)

/* Call before each event. The silence ends when the job stops, because the engine then cancels its tasks. */
void silence_watch(struct world *world);

/* When the silence of the call that still waits began, or TIME_NEVER. */
nanos silence_since(const struct world *world);

/* A client has sent an HTTP/2 ping. A keepalive would get no answer, so the connection is reset,
 * unless the failure is one that answers pings. */
void silence_hear_ping(struct world *world, nanos now);

/* The longest wait for a lost request that the client did not end itself. */
struct silence_wait {
    nanos length; /* 0: there was none */
    bool
        is_ended_by_engine; /* by the checkpoint timeout; otherwise the network reset the connection */
};

struct silence_wait silence_longest_wait(const struct world *world);

#endif
