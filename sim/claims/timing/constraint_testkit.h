/* Finds a timing constraint by its name, for tests. */
#ifndef SIM_CLAIMS_TIMING_CONSTRAINT_TESTKIT_H
#define SIM_CLAIMS_TIMING_CONSTRAINT_TESTKIT_H

#include "sim/claims/timing/constraint.h"

#include <string.h>

/* There must be one. */
static inline const struct timing_constraint *
timing_constraint_find(const struct timing_constraints *constraints, const char *name)
{
    for (uint32_t i = 0; i < constraints->count; i++) {
        if (strcmp(constraints->items[i].timing->name, name) == 0) {
            return &constraints->items[i];
        }
    }
    UNREACHABLE();
}

#endif
