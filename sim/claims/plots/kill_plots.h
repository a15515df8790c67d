/* How many runs it takes until planted bugs are killed. */
#ifndef SIM_CLAIMS_PLOTS_KILL_PLOTS_H
#define SIM_CLAIMS_PLOTS_KILL_PLOTS_H

#include "reports/records.h"
#include "sim/sweep/session.h"

/* STATUS_OK, or what went wrong with the files. */
MUST_USE enum status
kill_plots_of_records(struct session *session, const struct report_mutant *records, size_t count);

#endif
