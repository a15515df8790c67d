/* The inputs under which a sink did something new. The checklist combines them with faults. */
#ifndef SIM_CHECK_INPUTS_KEPT_H
#define SIM_CHECK_INPUTS_KEPT_H

#include "sim/os/text.h"

#define KEPT_INPUTS_MAX 6u

struct kept_inputs {
    struct kept_input {
        const char *name;     /* "with a null key" */
        const char *settings; /* as those of a probe */
    } items[KEPT_INPUTS_MAX];
    uint32_t count;
};

static inline void kept_inputs_add(struct kept_inputs *kept, struct kept_input input)
{
    CHECK(kept->count < KEPT_INPUTS_MAX);
    kept->items[kept->count++] = input;
}

#endif
