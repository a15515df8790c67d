/* Compares the checklist of a check with that of its baseline. */
#ifndef SIM_SWEEP_BASELINE_REACTIONS_H
#define SIM_SWEEP_BASELINE_REACTIONS_H

#include "reports/checklist.h"
#include "sim/os/text.h"

struct old_reaction;

/* Zeroed, the baseline has no checklist. */
struct old_reactions {
    const struct old_reaction *items;
    size_t count;
};

/* From an item of the baseline's `evidence`, which may be NULL. A malformed cell is never compared. */
struct old_reactions baseline_reactions_read(struct text_pool *texts, json_t *evidence_or_null);

/* A sentence for each call and change of reaction for the worse. Returns their number. */
size_t baseline_reactions_worse(struct text_pool *texts,
                                struct old_reactions old,
                                const struct report_checklist *now,
                                const char ***sentences);

#endif
