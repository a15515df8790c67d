/* An application that consumes every topic. It stores the id of a message atomically with the
 * message's effect, and then acknowledges it. */
#include "models/pubsub/state.h"
#include "sinks/base/digest.h"

#define POLL_DELAY MS(20)
#define POLL_MAX   64u

struct seen_id {
    struct tree_node node;
    nanos until;
};

static void poll_after(struct pubsub *model, nanos delay)
{
    const nanos due = world_now(model->env.world) + delay;
    if (due < model->poll_at) {
        model->poll_at = due;
        (void)model_at(&model->env, due, EVENT_POLL, 0, 0);
    }
}

void pubsub_consumer_offer(struct pubsub *model, const struct published *published)
{
    if (pubsub_option(model, OPTION_CONSUMER) != CONSUMER_NONE) {
        backlog_add(model, &model->inbox, published);
        poll_after(model, POLL_DELAY);
    }
}

/* Empty if the consumer has nothing to deduplicate by. */
static struct bytes id_of(const struct pubsub *model, const struct pubsub_message *message)
{
    const uint64_t kind = pubsub_option(model, OPTION_CONSUMER);
    for (uint32_t i = 0; kind == CONSUMER_BY_EVENT_ID && i < message->attributes.count; i++) {
        const struct pubsub_message_attributes_entry *entry = message->attributes.items[i];
        if (bytes_equal(entry->key, BYTES_LITERAL(PUBSUB_CONSUMER_ATTRIBUTE))) {
            return entry->value;
        }
    }
    return kind == CONSUMER_BY_MESSAGE_ID ? message->message_id : (struct bytes){0};
}

/* False if the id is remembered already. */
static bool remember(struct pubsub *model, struct bytes id)
{
    const nanos now = world_now(model->env.world);
    const nanos memory = pubsub_option(model, OPTION_CONSUMER_MEMORY);
    struct seen_id *seen = tree_find(&model->seen, id);
    if (seen == NULL) {
        seen = arena_take_zeroed(model->env.world->arena, sizeof(*seen));
        seen->node.key = scratch_keep(&model->scratch, id);
        tree_insert(&model->seen, &seen->node);
    } else if (now < seen->until) {
        COVER(model->env.world, PUBSUB_DEDUPLICATED);
        return false;
    }
    seen->until = memory == 0 ? TIME_NEVER : now + memory;
    return true;
}

static void process(struct pubsub *model, const struct published *published)
{
    struct model_effect effect = {
        .kind = WORLD_VISIBLE,
        .code = PUBSUB_READER_SUBSCRIBER,
        .resource = published->resource,
        .generation = published->id,
        .content = published->content,
    };
    model_note(published->origin, &effect);
    const struct bytes id = id_of(model, published->message);
    if (id.size == 0 || remember(model, id)) {
        effect.code = PUBSUB_READER_CONSUMER;
        model_note(published->origin, &effect);
    }
}

void pubsub_consumer_poll(struct pubsub *model)
{
    if (world_now(model->env.world) < model->poll_at) {
        return; /* an earlier poll replaced this one */
    }
    model->poll_at = TIME_NEVER;
    struct lease leases[POLL_MAX];
    const uint32_t count = backlog_pull(model, &model->inbox, POLL_MAX, leases);
    for (uint32_t i = 0; i < count; i++) {
        const bool may_repeat = !model->inbox.exactly_once && leases[i].attempt == 1;
        const uint32_t outcome =
            pubsub_pick(model, SITE_DELIVERY, may_repeat ? CHOICE_ALL : ~(1u << DELIVERY_REPEATED));
        model->digest = digest_fold(model->digest, outcome);
        if (outcome == DELIVERY_LOST) {
            break; /* with the rest of the response, so that no message overtakes this one */
        }
        process(model, leases[i].published);
        if (outcome == DELIVERY_ACKNOWLEDGED) {
            backlog_acknowledge(model, &model->inbox, leases[i].published->id);
        }
    }
    if (model->inbox.count > 0) {
        poll_after(model, count > 0 ? POLL_DELAY : model->inbox.ack_deadline);
    }
}
