#include "sim/core/livelock.h"

#define EVENTS_PER_REQUEST 64u /* generous */

bool livelock_look(struct livelock *livelock, const struct livelock_sample *sample)
{
    struct livelock_sample *since = &livelock->since;
    if (sample->progress != since->progress || sample->now < sample->faults_until) {
        *since = *sample;
    }
    if (sample->now != since->now) {
        since->now = sample->now;
        since->events = sample->events;
    }
    return sample->requests - since->requests > livelock->patience ||
           sample->events - since->events > livelock->patience * EVENTS_PER_REQUEST;
}

bool livelock_is_hopeless(const struct livelock *livelock,
                          const struct livelock_sample *since,
                          const struct livelock_sample *sample,
                          nanos quiet)
{
    const uint64_t requests = sample->requests - since->requests;
    const nanos waited = nanos_sub(sample->now - since->now, quiet);
    return (requests > 4 * livelock->patience && waited > MINUTES(20)) ||
           (requests > 24 * livelock->patience && waited > MINUTES(2));
}
