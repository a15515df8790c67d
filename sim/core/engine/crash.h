/* What reports may ask about an injected crash. */
#ifndef SIM_CORE_ENGINE_CRASH_H
#define SIM_CORE_ENGINE_CRASH_H

#include "sim/core/history/journal.h"

/* Whether a HOST_INJECTED is the failure of a task outside the sink, after which the sink is closed. */
bool crash_is_of_other_task(const struct journal_entry *injected);

#endif
