/* A toy Kafka Connect task, for tests of the consumer group. It stores nothing, and asks to commit the
 * offsets of each poll at once. */
#ifndef SIM_CORE_ENGINE_GROUP_TESTKIT_H
#define SIM_CORE_ENGINE_GROUP_TESTKIT_H

#include "sim/core/engine/group.h"
#include "sim/core/engine/host.h"
#include "sim/core/engine/toy_testkit.h"

struct toy_group {
    /* set before the run */
    bool is_cooperative;
    bool never_commits;
    bool never_stops;
    bool is_held_up; /* by requests that an outage keeps from the service */
    /* read after the run: sums over all tasks */
    uint32_t revoked; /* partitions */
    uint32_t losses;  /* of all partitions of a task */
    uint32_t fenced;  /* commits */
    uint32_t calls;
    /* private */
    struct job_host host;
};

/* After toy_init: the job's writers become members of a group. */
void toy_use_group(struct toy *toy, struct toy_group *group);

#endif
