#include "scenarios/read/services/creations.h"
#include "sinks/port/cloudtasks.h"

struct creation
cloudtasks_creation(struct text_pool *scratch, struct bytes name, struct bytes schema)
{
    struct bytes ids[3];
    if (!service_match(name, "projects/*/locations/*/queues/*", ids)) {
        return (struct creation){0};
    }
    const struct cloudtasks_queue *queue = POOL_NEW(scratch, struct cloudtasks_queue, .name = name);
    const void *request = POOL_NEW(scratch,
                                   struct cloudtasks_create_queue_request,
                                   .parent = service_parent(name),
                                   .queue = queue);
    return (struct creation){
        .steps = {{&cloudtasks_create_queue_method, request}},
        .step_count = 1,
        .error_or_null = schema.size > 0 ? "a queue takes no schema" : NULL,
    };
}
