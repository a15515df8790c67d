/* The terms in which reports speak of the engine of a run. A sentence takes them from here when it is made,
 * so that no finished text, which may hold a user's names, is ever rewritten. */
#ifndef SIM_CORE_ENGINE_TERMS_H
#define SIM_CORE_ENGINE_TERMS_H

struct world;

enum terms_engine {
    TERMS_FLINK = 0, /* also a sink in C or Python */
    TERMS_CONNECT,
    TERMS_WORKER,
    TERMS_FLINK_JOB,
    TERMS_ENGINE_COUNT,
};

struct terms {
    enum terms_engine engine;
#define X(slot, ...) const char *slot;
#include "sim/core/engine/terms.def"
#undef X
};

extern const struct terms terms_by_engine[TERMS_ENGINE_COUNT];

const struct terms *terms_of(const struct world *world);

#endif
