/* Encodes the details of google/rpc/error_details.proto. */
#include "models/details.h"

const struct proto_any *
details_any(struct model_scratch *scratch, const char *type, struct bytes value)
{
    struct proto_any *any = SCRATCH_NEW(scratch, struct proto_any, 1);
    any->type_url = scratch_format(scratch, "type.googleapis.com/%s", type);
    any->value = value;
    return any;
}

static struct port_list list_of(struct model_scratch *scratch, const char *type, struct bytes value)
{
    const void **items = SCRATCH_NEW(scratch, const void *, 1);
    items[0] = details_any(scratch, type, value);
    return (struct port_list){items, 1};
}

struct port_list details_retry_info(struct model_scratch *scratch, nanos delay)
{
    const struct proto_duration duration = {(int64_t)(delay / NANOS_PER_S),
                                            (int32_t)(delay % NANOS_PER_S)};
    const struct rpc_retry_info info = {&duration};
    return list_of(
        scratch, "google.rpc.RetryInfo", scratch_encode(scratch, &rpc_retry_info_message, &info));
}

struct port_list
details_resource_info(struct model_scratch *scratch, const char *type, struct bytes name)
{
    const struct rpc_resource_info info = {scratch_format(scratch, "type.googleapis.com/%s", type),
                                           name};
    return list_of(scratch,
                   "google.rpc.ResourceInfo",
                   scratch_encode(scratch, &rpc_resource_info_message, &info));
}
