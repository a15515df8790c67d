/* The cells that showed a finding, one for each of its triggers. They tell within seconds whether a
 * changed setting can help. */
#ifndef SIM_CHECK_FINDINGS_FAILING_CELLS_H
#define SIM_CHECK_FINDINGS_FAILING_CELLS_H

#include "sim/check/stages/stage.h"

struct failing_cell {
    struct failing_cell *next_or_null;
    char cause[CAUSE_ID_SIZE];
    struct triggers triggers;
    struct probe probe;
    bool still_fails; /* with that cause, in failing_cells_run */
};

/* Keep the probe for each cause and trigger of its run that has none yet. */
void failing_cells_add(struct stages *stages, const struct probe *probe, const struct summary *run);

/* The same for the first seed that has a finding. */
void failing_cells_add_seed(struct stages *stages,
                            const struct summary_finding *finding,
                            const struct tape *tape);

/* Run cells of an earlier check again. They do not count towards this one's verdict. */
MUST_USE enum status
failing_cells_run(struct stages *stages, struct failing_cell *cells, size_t count);

#endif
