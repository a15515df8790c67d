/* Makes the status of an injected fault look as it does when the real service sends it. */
#ifndef SCENARIOS_READ_SERVICES_INJECTED_STATUS_H
#define SCENARIOS_READ_SERVICES_INJECTED_STATUS_H

#include "scenarios/read/services/service.h"

/* For Bigtable and Spanner, whose clients retry INTERNAL only if its text names a reset stream, and
 * RESOURCE_EXHAUSTED, if at all, only with a RetryInfo. Other codes stay as they are. */
void injected_status_complete(struct text_pool *scratch,
                              nanos retry_delay,
                              struct rpc_status *status);

#endif
