/* Finds the engine that runs a sink. */
#ifndef SIM_HOSTED_ENGINES_ENGINES_H
#define SIM_HOSTED_ENGINES_ENGINES_H

#include "sim/process/child/engine.h"

/* NULL if no engine claims the name: it is then that of a sink in C. */
const struct hosted_engine *engine_of(const struct options *options, const char *name);

#endif
