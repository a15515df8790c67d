/* A finding that needs a long delay is accepted with the length of its window, so that a shorter
 * window fails again. */
#ifndef SIM_CHECK_WINDOWS_ACCEPTANCE_H
#define SIM_CHECK_WINDOWS_ACCEPTANCE_H

#include "sim/check/check.h"
#include "sim/check/windows/windows.h"

/* Put the length into the lines that such findings offer, and caution against entries that lack it. */
void windows_narrow_acceptance(const struct check *check,
                               const struct windows *windows_or_null,
                               const struct summary *summary,
                               struct report_run *run);

#define PLAIN_RESTART SECONDS(1) /* the shortest delay of a search */

/* The length that the report prints for the window which this delay exceeds. */
const char *
windows_length_below(struct text_pool *texts, const struct windows *windows_or_null, nanos delay);

#endif
