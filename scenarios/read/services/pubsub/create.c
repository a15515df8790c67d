#include "scenarios/read/services/creations.h"
#include "sinks/port/pubsub.h"

struct creation pubsub_creation(struct text_pool *scratch, struct bytes name, struct bytes schema)
{
    struct bytes ids[2];
    if (!service_match(name, "projects/*/topics/*", ids)) {
        return (struct creation){0};
    }
    return (struct creation){
        .steps = {{&pubsub_create_topic_method,
                   POOL_NEW(scratch, struct pubsub_topic, .name = name)}},
        .step_count = 1,
        .error_or_null = schema.size > 0 ? "a topic takes no schema" : NULL,
    };
}
