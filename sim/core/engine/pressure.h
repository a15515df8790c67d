/* Makes few seeds count: those of a hosted sink, and of a scenario with faults.planned_crashes.
 *
 * The swarm leaves each kind of fault out of half the runs, and a crash is rare at any one point. That
 * suits a sink that gets 20,000 runs. Here the seed picks a point for each crash that the scenario allows,
 * and the crash is all but certain there. Only the weights of seeded draws change: the tape records the
 * result as usual, and a replay needs none of this. */
#ifndef SIM_CORE_ENGINE_PRESSURE_H
#define SIM_CORE_ENGINE_PRESSURE_H

#include "sim/core/world.h"

enum pressure_awaits {
    AWAITS_NOTHING = 0,
    AWAITS_BARRIER,
    AWAITS_CHECKPOINT,
    AWAITS_COMMIT, /* a request of a committer */
};

struct pressure {
    /* private */
    uint32_t record_count;
    uint32_t crashes;       /* that had fired when the next was planned */
    uint32_t after_records; /* first, until the journal has this many records handed to a writer */
    uint32_t
        after_milestones; /* then, until it has more of what is awaited; UINT32_MAX: not yet known */
    uint32_t after_events; /* and then for this many events */
    enum pressure_awaits awaits;
    bool prefers_zombie;
    bool aims_at_commits;
    uint16_t commit_scale; /* of faults of a committer's requests; 0 until a commit is measured */
};

/* Call before the first event. */
void pressure_init(struct pressure *pressure, struct world *world, uint32_t record_count);

/* A committer's requests come late, when those of start-up and writing have used up the caps. After this
 * call some seeds keep the faults of requests, and the first crash, for them. */
void pressure_aim_at_commits(struct pressure *pressure, const struct world *world);

/* Call before each event, or at least before each that offers a crash. */
void pressure_update(struct pressure *pressure, struct world *world);

#endif
