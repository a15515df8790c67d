/* A failure of a hosted sink as it was first seen. It is saved at once, because repeating its run may
 * take longer than an interrupt allows, and a kill allows nothing. */
#ifndef SIM_CHECK_FINDINGS_UNCONFIRMED_H
#define SIM_CHECK_FINDINGS_UNCONFIRMED_H

#include "sim/check/findings/minimize.h"
#include "sim/check/stages/stage.h"

/* Save the failure of a finding that the last probe or seed has added to the summary. */
void unconfirmed_save(struct stages *stages, const struct summary_finding *finding);

struct unconfirmed *unconfirmed_find(struct unconfirmed *list_or_null,
                                     const struct summary_finding *finding);

/* Fill *minimal with the run as it was found. False if the finding has another run by now, or if its
 * tape was too long to keep. */
bool unconfirmed_as_minimal(const struct unconfirmed *failure_or_null,
                            const struct summary_finding *finding,
                            struct minimal *minimal);

/* Its report. The file then stays. */
struct report_violation unconfirmed_report(struct unconfirmed *failure);

/* Once the findings have their reports: remove the files that none of them names. */
void unconfirmed_remove_rest(const struct unconfirmed *list_or_null);

/* What can be said of a finding without repeating its run. */
struct report_violation unconfirmed_violation(struct generator *generator,
                                              const struct summary_finding *finding,
                                              const struct tape *tape);

#endif
