/* The stage that runs the failures which earlier checks of this sink left (saved_paths.h). A run that is lawful in this
 * check (saved_terms.h) and does not pass counts like any other, and its file then stands for its finding. */
#ifndef SIM_CHECK_FINDINGS_SAVED_STAGE_H
#define SIM_CHECK_FINDINGS_SAVED_STAGE_H

#include "sim/check/findings/saved.h"
#include "sim/check/stages/stage.h"

/* A file whose run has counted for a finding. */
struct saved_failure {
    const char *path;
    struct saved_about about;
    const char *const *conditions; /* notes on those that its run has left */
    size_t condition_count;
    struct summary_finding finding; /* as its run shows it */
};

/* Zero before saved_open. */
struct saved {
    const char **limits; /* about files that neither pass nor count */
    size_t limit_count;
    uint64_t passed;
    const char *unreadable_or_null; /* their paths; they withhold the pass */
    /* private */
    struct saved_file *files;
    size_t file_count;
};

/* Read the files. Call this before stages_open, so that the workers have their scenarios. */
void saved_open(struct saved *saved, struct generator *generator);

/* As stage_run. */
MUST_USE enum status saved_run(struct saved *saved, struct stages *stages);

/* Release the scenarios. The results stay. */
void saved_close(struct saved *saved);

/* The file that shows a finding, or NULL. */
const struct saved_failure *saved_find(const struct saved *saved,
                                       const struct summary_finding *finding);

#endif
