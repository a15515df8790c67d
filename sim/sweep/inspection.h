/* Adds to a violation its place in the sink's code and, for --html, diagrams of the run and of the
 * nearest run that passes. */
#ifndef SIM_SWEEP_INSPECTION_H
#define SIM_SWEEP_INSPECTION_H

#include "reports/records.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/session.h"

/* Before the failing run. */
void inspection_prepare(struct session *session);

/* The reproducer holds that run with its trace, and afterwards another. If no run of its scenario
 * passes, the fault-free run of `simplest_or_null` is shown. Without `may_compare`, no other run is made. */
void inspection_add(struct session *session,
                    struct reproducer *reproducer,
                    const struct culprit *culprit,
                    const struct scenario *simplest_or_null,
                    bool may_compare,
                    struct report_violation *violation);

/* The diagram of the run without a violation that the reproducer holds. Record 0: follow none. */
struct report_timeline *inspection_draw_pass(struct text_pool *texts,
                                             struct reproducer *reproducer,
                                             record_id record,
                                             const char *title);

#endif
