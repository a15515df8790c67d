/* Replays the failures that earlier checks of this sink left under --out. */
#ifndef SCENARIOS_SRC_COMMANDS_CHECK_SAVED_H
#define SCENARIOS_SRC_COMMANDS_CHECK_SAVED_H

#include "scenarios/src/commands/check/generator.h"
#include "scenarios/src/run/sweep/summary.h"

struct saved {
    struct summary summary; /* of the runs that fail again */
    struct report_violation *violations;
    size_t violation_count;
    const char **cautions; /* about files that neither pass nor count as a failure */
    size_t caution_count;
    uint64_t passed;
};

/* Record in a file that is about to be saved which check made it. `settings` is for its report. */
void saved_stamp(struct generator *generator,
                 json_t *scenario,
                 const char *settings,
                 uint64_t seed);

/* A failure counts only if it was saved with the present flags and contract, because another may lie
 * outside the present conditions. Any status other than STATUS_OK comes with a line on standard error. */
MUST_USE enum status saved_replay(struct generator *generator, struct saved *saved);

/* Add the violations of oracles that the sweep did not break, and change its verdict accordingly. */
void saved_join(struct text_pool *texts, const struct saved *saved, struct report_run *run);

#endif
