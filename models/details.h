/* The standard details of a google.rpc.Status, by which Google's clients decide what to do next. */
#ifndef MODELS_DETAILS_H
#define MODELS_DETAILS_H

#include "models/scratch.h"
#include "sinks/port/wellknown.h"

/* type is a full protobuf name, such as "google.protobuf.Empty". */
const struct proto_any *
details_any(struct model_scratch *scratch, const char *type, struct bytes value);

/* Each returns a list of one detail. */
struct port_list details_retry_info(struct model_scratch *scratch, nanos delay);
struct port_list
details_resource_info(struct model_scratch *scratch, const char *type, struct bytes name);

#endif
