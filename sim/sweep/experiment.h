/* Shows the cause of a finding by changing its run: which faults it needs, and where its row first fares
 * otherwise than in its twin, which is the same scenario with the empty tape. */
#ifndef SIM_SWEEP_EXPERIMENT_H
#define SIM_SWEEP_EXPERIMENT_H

#include "reports/records.h"
#include "sim/run/reproducer.h"

/* The steps of a record in one run. They outlast the run. */
struct row_path {
    record_id record;
    uint32_t count;
    struct row_step *steps;
};

/* Call while the reproducer holds the failing run. Record 0 has no steps. */
struct row_path experiment_path(const struct traced_run *run, record_id record);

struct experiment {
    struct text_pool *texts;
    struct reproducer *reproducer; /* it holds another run afterwards */
    const struct tape *tape;       /* of the failing run */
    const char *cause;
    struct row_path path;
    bool removes_each; /* also make one run for each fault of a short tape */
};

/* Fill summary->parting, or summary->needs if the twin fails too. True if it passes; the reproducer then holds it. */
bool experiment_run_twin(const struct experiment *experiment, struct report_summary *summary);

/* The faults that a run needs whose twin passes, or NULL if the runs do not show that. */
const char *experiment_needs(const struct experiment *experiment);

#endif
