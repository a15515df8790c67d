/* A sink that acts on the age of its rows needs a margin for wrong clocks and for requests that
 * arrive late. This search meets each expiry with the worst of both that the conditions permit. */
#ifndef SIM_CHECK_WINDOWS_MARGINS_H
#define SIM_CHECK_WINDOWS_MARGINS_H

#include "sim/check/windows/curve.h"

/* Harm that the curve does not have. There is none if the outcome is WINDOW_NOT_REACHED. */
struct margin_breach {
    struct window_trial trial;
    struct window_run run;
    nanos before; /* the longest delay without it */
};

/* Search just before and after an expiry, with the kind of delay that the curve has measured. */
struct margin_breach margins_at_expiry(const struct curve *curve, nanos expiry);

/* Try the worst clocks with a delay that the job must survive. */
struct margin_breach margins_at_delay(const struct curve *curve, nanos length);

#endif
