/* Names the features of a modelled service that its model lacks, so that a refusal need not show a path. */
#ifndef MODELS_WIRE_UNMODELLED_H
#define MODELS_WIRE_UNMODELLED_H

#include "models/wire/served.h"

/* Each returns words that can follow "sinkproof does not model", or NULL. */
const char *unmodelled_of_grpc(struct bytes path);
const char *unmodelled_of_http(const struct http_request *request);

#endif
