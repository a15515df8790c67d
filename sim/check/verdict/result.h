/* The one place that assembles the result of a check, from the evidence of its stages. */
#ifndef SIM_CHECK_VERDICT_RESULT_H
#define SIM_CHECK_VERDICT_RESULT_H

#include "sim/check/check.h"
#include "sim/check/verdict/quotas.h"
#include "sim/sweep/baseline.h"
#include "sim/sweep/sweep.h"

struct check_evidence {
    struct sweep sweep; /* its summary has the runs of all stages */
    bool has_seeds;
    struct seed_range seeds; /* that ran */
    uint64_t seeds_chosen;   /* unless it is 0, only so many of them did */
    const struct report_checklist *checklist_or_null;
    struct windows *windows_or_null;
    struct quota_projection quotas;
    const char *left_out_or_null; /* the runs of the budget that were not made, and why */
    bool lacks_older_state;       /* no run that restored it was judged */
    const char *lack_or_null;     /* what a pass needs, and --time-limit has cut off */
    enum status status;           /* of problems that still allow a report */
};

struct check_result {
    struct report_run run;
    const struct report_baseline *compared_or_null;
    enum status status; /* of the command */
    /* private */
    const struct summary *summary;
    const char *breaches;
    const char *left_out_or_null;
    const char *hosted_notes;
    bool is_unrepeated; /* some runs did not repeat, beside a finding that did */
};

/* Judge the runs, shrink and save their findings, and add those of the plan.
 * The stages must still be open. */
void check_result_assemble(struct check *check,
                           const struct check_evidence *evidence,
                           struct baseline *baseline_or_null,
                           struct check_result *result);

/* Print the report on standard output. */
void check_result_print(const struct generator *generator, const struct check_result *result);

#endif
