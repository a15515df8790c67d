/* What a reader gets from Spanner at the end of a run. */
#ifndef MODELS_SPANNER_READBACK_H
#define MODELS_SPANNER_READBACK_H

#include "sim/core/readback.h"

/* A row is an encoded Mutation that replaces all columns. */
void spanner_read_back(const struct service *service, void *context, readback_receiver *receive);

#endif
