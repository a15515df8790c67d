/* timing of anything that `check` takes: its windows and orderings, measured from outside. */
#ifndef SIM_CLAIMS_TIMING_MEASURED_H
#define SIM_CLAIMS_TIMING_MEASURED_H

#include "scenarios/read/options.h"
#include "sim/os/status.h"

enum status timing_measure(const struct options *options);

#endif
