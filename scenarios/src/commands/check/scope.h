/* What a check covered, collected for its report. */
#ifndef SCENARIOS_SRC_COMMANDS_CHECK_SCOPE_H
#define SCENARIOS_SRC_COMMANDS_CHECK_SCOPE_H

#include "reports/records.h"
#include "scenarios/src/commands/check/generator.h"
#include "scenarios/src/run/sweep/summary.h"

/* Call after the sweep has been reviewed. The result lives as long as the session. */
struct report_scope *
scope_of(struct generator *generator, const struct summary *summary, const struct report_run *run);

#endif
