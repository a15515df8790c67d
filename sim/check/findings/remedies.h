/* Remedies for those who run a connector and cannot change its code. The host of a SQL table or of a Connect
 * file proposes changes of settings. One is named only after a check with it no longer had the finding, or had
 * it with fewer triggers.
 *
 * `--remedies` tries known changes for the connector, and its options for retries, flushing and
 * error handling. Each trial repeats the cells that failed, and then at least 100 seeds. A change
 * that removes the finding, and brings no other as severe, becomes its `remedy`. If a change
 * removes only some triggers, later trials keep it. The flag cannot be combined with `--for`,
 * `--time-limit`, `--seed-from` or `--shard`. */
#ifndef SIM_CHECK_FINDINGS_REMEDIES_H
#define SIM_CHECK_FINDINGS_REMEDIES_H

#include "reports/records.h"
#include "sim/check/findings/failing_cells.h"
#include "sim/sweep/session.h"

/* What is kept of a check with changed settings. */
struct remedy_outcome;

/* Makes a check, and calls remedies_keep if that has a result. */
typedef enum status remedy_checker(const struct options *options, struct remedy_outcome *outcome);

void remedies_keep(struct remedy_outcome *outcome,
                   const struct report_run *run,
                   const struct failing_cell *cells_or_null);

/* Where the progress of a check goes: that of such a check passes by its discarded output. */
FILE *remedies_progress_file(const struct remedy_outcome *outcome_or_null);

/* The first stage of such a check: run the cells that failed without the change. STATUS_BROKEN if they
 * all fail again, so that no other stage needs to run. */
MUST_USE enum status remedies_screen(struct remedy_outcome *outcome_or_null, struct stages *stages);

/* After a report was printed: name the changes. With --remedies, try them, print what helps, and make that
 * the remedy of its finding for the other formats. `given` are the options from which the session was opened. */
void remedies_find(struct session *session,
                   const struct options *given,
                   struct report_run *run,
                   const struct failing_cell *cells_or_null,
                   remedy_checker *check);

#endif
