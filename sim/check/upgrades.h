/* What `check` does differently for an upgrade. Without one, the functions do nothing.
 *
 * --- The report ---
 *
 * The result is inconclusive if no state passed between the sides, if the old side makes
 * committables but none was pending at a change, or if no requested rollback happened. In JSON,
 * `evidence[].check.upgrade` has the counts.
 *
 * Each failure is replayed on each side alone. Its faults may hit other requests there, so each
 * side also runs 48 seeds.
 *
 * - `upgrade-loud`: Only the upgrade fails, and the job stops.
 * - `upgrade-silent`: Only the upgrade fails, and the job goes on.
 * - `old-side`, `new-side`, `both-sides`: A side fails by itself, which may hide another fault.
 *
 * If you accept a finding of one side, you also accept a finding of the upgrade that has the same
 * id.
 *
 * --- In every check of a Java or SQL job ---
 *
 * A resubmitted job is built afresh, and its state is matched by operator id or `setUidHash`. So a
 * random `uid` is found.
 *
 * Another parallelism can change the id of an operator without a `uid`. In a `SinkUnderTest` that
 * fails the restore. In a `StreamUnderTest` or a SQL job, the same operator keeps its state, and
 * `--verbose` says under `not judged` that Flink would refuse the restore. */
#ifndef SIM_CHECK_UPGRADES_H
#define SIM_CHECK_UPGRADES_H

#include "reports/records.h"
#include "sim/check/generator/generator.h"
#include "sim/hosted/exchange/sides.h"
#include "sim/run/reproducer.h"

/* What has crossed in the runs so far; NULL without an upgrade. */
const struct report_upgrade *upgrades_counts(const struct generator *generator);

/* After the sweep: there is no verdict if too little has crossed. */
void upgrades_require_state(struct generator *generator, struct report_run *run);

/* For the later runs of this process; there must be an upgrade. */
void upgrades_set_course(struct session *session, enum sides_course course);

/* Whether the build that the reproducer runs has a finding of a saved failure. It may make other requests than the
 * build that failed, so that the tape's choices fall elsewhere. So other seeds of the same scenario are tried too. */
bool upgrades_has_cause(struct reproducer *reproducer, struct cause_key key, nanos hang_after);

/* Replay the tape of a saved failure from old to old and from new to new, and add a note to the run's
 * violation that says whose it is. */
void upgrades_blame(struct generator *generator,
                    const struct scenario *scenario,
                    struct report_run *one);

/* The note that upgrades_blame has left, joined to others. */
void upgrades_join_notes(struct text_pool *texts,
                         const struct report_violation *blamed,
                         struct report_violation *violation);

#endif
