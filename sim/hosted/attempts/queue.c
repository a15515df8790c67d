#include "sim/hosted/attempts/queue.h"

struct operator_item *queue_add_effect(struct hosted_operator *op, struct sink_effect effect)
{
    struct operator_item *item = BUFFER_ADD(&op->run.queue, struct operator_item);
    *item = (struct operator_item){.effect = effect};
    return item;
}

void queue_add_call(struct hosted_operator *op, enum operator_call call)
{
    queue_add_effect(op, (struct sink_effect){0})->call = call;
}

bool queue_has_news(const struct hosted_operator *op)
{
    return op->run.env_or_null != NULL &&
           op->run.queue_taken < BUFFER_COUNT(&op->run.queue, struct operator_item);
}
