#include "sim/core/engine/terms.h"

#include "sim/core/engine/descriptor.h"

const struct terms terms_by_engine[TERMS_ENGINE_COUNT] = {
    [TERMS_FLINK] =
        {
            .engine = TERMS_FLINK,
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
#define X(slot, flink, connect, worker, job) .slot = (job),
#include "sim/core/engine/terms.def"
#undef X
        },
};

const struct terms *terms_of(const struct world *world)
{
    return &terms_by_engine[engine_descriptor_of_run(world)->terms];
}
