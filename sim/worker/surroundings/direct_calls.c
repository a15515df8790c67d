#include "sim/worker/surroundings/direct_calls.h"

#include "sim/os/words.h"

struct direct_reply direct_call(struct world *world,
                                struct text_pool *texts,
                                const struct port_method *method,
                                const void *payload)
{
    const struct service *service = model_of(world, method->service);
    const struct model_request request = {.sender = lane_make(LANE_RUN, 0),
                                          .method = method,
                                          .payload = payload,
                                          .issued = world_now(world),
                                          .deadline = TIME_NEVER,
                                          .kind = PORT_CALL};
    struct model_replies *replies = text_memory(texts, 1, sizeof(*replies));
    const struct fault fault = *world->fault;
    fault_heal(world->fault);
    service->type->handle(service->state, &request, replies);
    *world->fault = fault;
    const struct port_status *status = &replies->items[0].status;
    if (status->count == 0) {
        return (struct direct_reply){.payload = replies->items[0].payload};
    }
    const struct rpc_status *detail = port_status_detail(status);
    return (struct direct_reply){.error_or_null = detail == NULL
                                                      ? port_code_name(port_status_first(status))
                                                      : words_printable(texts, detail->message),
                                 .exists = port_status_first(status) == PORT_ALREADY_EXISTS};
}

const char *direct_create(struct world *world, struct text_pool *texts, struct creation creation)
{
    const char *problem = creation.error_or_null;
    for (uint32_t i = 0; problem == NULL && i < creation.step_count; i++) {
        const struct direct_reply reply =
            direct_call(world, texts, creation.steps[i].method, creation.steps[i].payload);
        problem = reply.exists ? NULL : reply.error_or_null;
    }
    return problem;
}
