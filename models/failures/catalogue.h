/* The documented failures of every destination. sim/core/link/failure.h says how they are drawn. */
#ifndef MODELS_FAILURES_CATALOGUE_H
#define MODELS_FAILURES_CATALOGUE_H

#include "sim/core/link/failure.h"

extern const struct failure_catalogue failure_catalogue;

/* NULL if the destination, or else any, has no entry of that name. */
const struct failure *failure_named(const char *destination_or_null, const char *name);

#endif
