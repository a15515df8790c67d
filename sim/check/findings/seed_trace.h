/* `check --seeds N --trace`: the run of one seed, also if it passes and so leaves no saved failure. */
#ifndef SIM_CHECK_FINDINGS_SEED_TRACE_H
#define SIM_CHECK_FINDINGS_SEED_TRACE_H

#include "sim/check/findings/findings.h"

/* Print its journal, and the command that replays it. Any other status than STATUS_OK comes with a line on standard error. */
MUST_USE enum status seed_trace_print(struct check *check);

#endif
