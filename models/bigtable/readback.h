/* What a reader gets from Bigtable at the end of a run. */
#ifndef MODELS_BIGTABLE_READBACK_H
#define MODELS_BIGTABLE_READBACK_H

#include "sim/core/readback.h"

/* A row is an encoded MutateRowsRequest.Entry that sets the newest cell of each column. Rows with an
 * aggregate, an increment or an append are left out, since no single write gives their value. */
void bigtable_read_back(const struct service *service, void *context, readback_receiver *receive);

#endif
