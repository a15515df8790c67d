/* How a failure of the catalogue looks on the wire of a model's client. */
#ifndef MODELS_WIRE_FAILURES_H
#define MODELS_WIRE_FAILURES_H

#include "models/wire/input.h"
#include "models/wire/served.h"
#include "sim/core/link/failure.h"

#define FAILURE_RETRY_DELAY SECONDS(1) /* of FAILURE_RETRY_HINT */

enum peer_failure failure_of_transport(const struct failure *failure);

/* The response of a Google REST API, for a failure with a number. */
struct http_response failure_rest_response(struct text_pool *scratch,
                                           const struct failure *failure,
                                           const char *resource);

/* The HTML with which a proxy reports a status. */
struct bytes failure_page(struct text_pool *scratch, uint32_t status);

/* The details of a status that has only a RetryInfo. */
struct port_list failure_retry_info(struct text_pool *scratch, nanos delay);

#endif
