/* What `replay` adds to a run: the place of its violation in the sink, and the page of --html. */
#ifndef SIM_CLI_REPLAY_INSPECT_H
#define SIM_CLI_REPLAY_INSPECT_H

#include "sim/run/reproducer.h"
#include "sim/sweep/session.h"

/* The reproducer holds the run with its trace. `doubt_or_null`: why it is no pass without a violation.
 * Any status other than STATUS_OK comes with a line on standard error. */
MUST_USE enum status
replay_inspect(struct session *session, struct reproducer *reproducer, const char *doubt_or_null);

#endif
