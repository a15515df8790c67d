#include "sim/core/engine/terms.h"

#include "sim/core/engine/feed.h"
#include "sim/core/engine/flink_job.h"
#include "sim/core/engine/group.h"

const struct terms terms_by_engine[TERMS_ENGINE_COUNT] = {
    [TERMS_FLINK] =
        {
            .engine = TERMS_FLINK,
            .has_committables = true,
#define X(slot, flink, connect, worker, job) .slot = (flink),
#include "sim/core/engine/terms.def"
#undef X
        },
    [TERMS_CONNECT] =
        {
            .engine = TERMS_CONNECT,
#define X(slot, flink, connect, worker, job) .slot = (connect),
#include "sim/core/engine/terms.def"
#undef X
        },
    [TERMS_WORKER] =
        {
            .engine = TERMS_WORKER,
#define X(slot, flink, connect, worker, job) .slot = (worker),
#include "sim/core/engine/terms.def"
#undef X
        },
    [TERMS_FLINK_JOB] =
        {
            .engine = TERMS_FLINK_JOB,
            .keeps_state = true,
            .runs_cluster = true,
#define X(slot, flink, connect, worker, job) .slot = (job),
#include "sim/core/engine/terms.def"
#undef X
        },
};

const struct terms *terms_of(const struct world *world)
{
    return &terms_by_engine[!group_exists(world)      ? TERMS_FLINK
                            : flink_job_exists(world) ? TERMS_FLINK_JOB
                            : feed_of(world) != NULL  ? TERMS_WORKER
                                                      : TERMS_CONNECT];
}
