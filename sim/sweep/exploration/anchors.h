/* A tape counts each site's draws from the start of the run, so taking one choice away moves all later ones.
 * An anchor names a choice by what the job was doing instead, and so finds it again in a run that differs. */
#ifndef SIM_SWEEP_EXPLORATION_ANCHORS_H
#define SIM_SWEEP_EXPLORATION_ANCHORS_H

#include "sim/run/reproducer.h"

struct anchor_place {
    uint16_t key;
    lane lane;
    uint32_t starts;      /* of the job or a region, so far */
    uint32_t checkpoints; /* completed since the last of those */
    uint32_t after;       /* for a crash: the kind and method of the last journal entry */
};

struct anchor {
    struct anchor_place place;
    uint32_t earlier; /* draws at that place */
    uint32_t value;
    enum fault_kind kind;
    uint32_t position; /* of the next journal entry */
    uint32_t request;  /* that it was drawn for, or 0 */
};

struct anchors {
    struct anchor *items;
    uint32_t count;
    uint64_t identity; /* of the tape */
};

/* Run a tape, and return its choices in the pool. The reproducer then holds that run, with its causes. */
struct anchors
anchors_of_tape(struct text_pool *texts, struct reproducer *reproducer, const struct tape *tape);

/* Make the run that has these choices wherever it reaches their places, and return its causes. */
const struct causes *anchors_run(struct reproducer *reproducer, const struct anchors *anchors);

#endif
