/* A missing record that the sink stored outside the destinations of its contract. */
#ifndef SCENARIOS_SRC_RUN_STORY_MISPLACED_H
#define SCENARIOS_SRC_RUN_STORY_MISPLACED_H

#include "scenarios/src/run/story/chain.h"

struct misplaced {
    uint32_t position;    /* of the last such effect, or NO_POSITION */
    const char *sentence; /* names the request, the place and the destination */
    bool is_final;        /* no request or committable followed, as one would in a staging area */
};

/* Searches the chain from the record's last write up to `end`. */
struct misplaced misplaced_find(const struct traced_run *run,
                                const struct chain *chain,
                                uint32_t write,
                                uint32_t end);

#endif
