/* A fixed-rate timer, such as KafkaWriter's for its metrics, makes up for every tick that a leap of
 * the clock has skipped. That sends no request, so only the host can see the cost. */
#ifndef SIM_CORE_ENGINE_DELAY_COST_H
#define SIM_CORE_ENGINE_DELAY_COST_H

#include "sim/core/world.h"

#define DELAY_LEAP_MIN MINUTES(30)

/* Report the processor time of one leap. False: it was too dear, and the delay is abandoned. */
bool delay_affords(struct world *world, nanos processor_time);

#endif
