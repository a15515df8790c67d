/* The subscriptions that a worker reads. Their messages come from the engine's feed, not from a topic. */
#include "models/pubsub/envelope.h"
#include "models/pubsub/filter.h"
#include "models/pubsub/state.h"
#include "sim/core/link/later_steps.h"

#include <inttypes.h>

#define PULL_WAIT_MIN MS(500)
#define PULL_WAIT_MAX SECONDS(20)

static struct port_list attributes_of(struct pubsub *model, struct feed_envelope envelope)
{
    const void **items = SCRATCH_NEW(&model->scratch, const void *, envelope.attribute_count + 1);
    for (uint32_t i = 0; i < envelope.attribute_count; i++) {
        struct pubsub_message_attributes_entry *entry =
            SCRATCH_NEW(&model->scratch, struct pubsub_message_attributes_entry, 1);
        *entry = (struct pubsub_message_attributes_entry){.key = envelope.attributes[i].name,
                                                          .value = envelope.attributes[i].value};
        items[i] = entry;
    }
    return (struct port_list){items, envelope.attribute_count};
}

static struct subscription *subscription_for(const struct pubsub *model,
                                             struct feed_envelope envelope)
{
    const struct feed *feed = feed_of(model->env.world);
    const uint32_t index = feed_other_index(feed, envelope.topic);
    return index < feed_plan(feed)->habits.others.count ? model->other_fed[index]
                                                        : model->fed_or_null;
}

/* The id of a first row is 0. */
static void
publish(struct pubsub *model, struct feed_envelope envelope, struct bytes data, record_id id)
{
    struct subscription *subscription = subscription_for(model, envelope);
    const nanos now = world_now(model->env.world);
    const nanos exact = clock_true_wall(now) + envelope.time_shift;
    const nanos wall = pubsub_publish_time(model->last_publish_time, exact);
    model->last_publish_time = wall;
    const struct proto_timestamp time = {(int64_t)(wall / NANOS_PER_S),
                                         (int32_t)(wall % NANOS_PER_S)};
    model->last_id++;
    model->fed_at = now;
    feed_note_hold_max(feed_of(model->env.world),
                       SECONDS((uint64_t)subscription->settings->ack_deadline_seconds));
    const struct pubsub_message message = {
        .data = data,
        .attributes = attributes_of(model, envelope),
        .message_id = scratch_format(&model->scratch, "%" PRIu64, PUBSUB_FIRST_ID + model->last_id),
        .publish_time = &time,
        .ordering_key = model->serves_worker ? envelope.ordering_key : (struct bytes){0},
    };
    bool passes = false;
    (void)pubsub_filter_run(subscription->settings->filter, message.attributes, &passes);
    if (!passes && model->serves_worker) {
        if (id != 0) {
            feed_release(feed_of(model->env.world), model->reader, id, FEED_FILTERED);
        }
        return;
    }
    const bool is_overtaken =
        model->serves_worker && pubsub_pick(model, SITE_ORDER, CHOICE_ALL) == ORDER_OVERTAKEN;
    backlog_add(model,
                &subscription->backlog,
                &(struct published){.message = &message,
                                    .id = model->last_id,
                                    .at = now,
                                    .ready_at = now + (is_overtaken ? PUBSUB_OVERTAKEN_BY : 0),
                                    .input = id,
                                    .origin = &model->env});
    pubsub_streams_wake(model, now);
}

static void produce(void *context, record_id id, const struct sink_record *record)
{
    struct pubsub *model = context;
    scratch_reset(&model->scratch);
    publish(model, feed_envelope_of(feed_of(model->env.world), id), record->value, id);
}

void pubsub_feed_attach(struct pubsub *model)
{
    struct feed *feed = feed_of(model->env.world);
    const struct feed_first_rows rows = feed_first_rows(feed);
    bool is_ready = model->fed_or_null != NULL && feed_source(feed)->kind == FEED_NONE;
    for (uint32_t i = 0; i < feed_plan(feed)->habits.others.count; i++) {
        is_ready &= model->other_fed[i] != NULL;
    }
    for (uint32_t i = 0; is_ready && !model->has_first_rows && i < rows.count; i++) {
        publish(model, rows.items[i].envelope, rows.items[i].data, 0);
    }
    model->has_first_rows |= is_ready && rows.count > 0;
    for (uint32_t i = 0; is_ready && i < rows.count; i++) {
        is_ready = subscription_for(model, rows.items[i].envelope)->backlog.count == 0;
    }
    if (is_ready) {
        (void)feed_attach(
            feed,
            &(struct feed_source){FEED_SUBSCRIPTION, model->fed_or_null->node.key, model, produce});
    }
}

/* Retention only bounds the recovery windows. */
void pubsub_feed_subscription(struct pubsub *model, struct subscription *subscription)
{
    struct feed *feed = feed_of(model->env.world);
    if (feed == NULL) {
        return;
    }
    const uint32_t other = feed_other_index(feed, subscription->node.key);
    if (feed_wants(feed, FEED_SUBSCRIPTION, subscription->node.key) && model->fed_or_null == NULL) {
        model->fed_or_null = subscription;
        model->counts.retention = subscription->backlog.retention;
        subscription->backlog.retention = TIME_NEVER;
    } else if (other < feed_plan(feed)->habits.others.count) {
        model->other_fed[other] = subscription;
        subscription->backlog.retention = TIME_NEVER;
    }
    pubsub_feed_attach(model);
}

struct pubsub_worker_counts pubsub_model_worker_counts(const struct service *service)
{
    const struct pubsub *model = service->state;
    struct pubsub_worker_counts counts = model->counts;
    if (model->fed_or_null != NULL) {
        counts.retry = model->fed_or_null->backlog.retry;
    }
    return counts;
}

const struct failure *
pubsub_draw_step(struct pubsub *model, const struct backlog *backlog, const char *name)
{
    bool is_fed = model->fed_or_null != NULL && backlog == &model->fed_or_null->backlog;
    for (uint32_t i = 0; i < FEED_OTHERS_MAX; i++) {
        is_fed |= model->other_fed[i] != NULL && backlog == &model->other_fed[i]->backlog;
    }
    if (!is_fed) {
        return NULL;
    }
    struct world *world = model->env.world;
    return failure_draw_at_source(
        world,
        (struct source_step){name, model->reader.lane, model->reader.attempt, world_now(world), 0});
}

/* pubsub.proto lets the service wait a bounded time for a message. The wait grows with the silence, so that
 * an idle worker costs few requests. */
nanos pubsub_pull_wait(struct pubsub *model, const struct model_request *request, uint32_t count)
{
    const nanos now = world_now(model->env.world);
    if (count > 0) {
        model->fed_at = now;
        return 0;
    }
    const nanos wanted = PULL_WAIT_MIN + (now - model->fed_at) / 2;
    const nanos left = nanos_sub(request->deadline, now) / 2;
    const nanos limit = left < PULL_WAIT_MAX ? left : PULL_WAIT_MAX;
    return wanted < limit ? wanted : limit;
}
