/* The Subscriber API: pull subscriptions and their ack ids. */
#include "models/pubsub/filter.h"
#include "models/pubsub/messages.h"
#include "models/pubsub/state.h"

#include <inttypes.h>

#define ACK_SECONDS_EXACTLY_ONCE 60
#define PULL_MAX                 1000u
#define ACK_ID_SIZE              16u /* hex digits: the message id, then the attempt */

static nanos retention_of(const struct proto_duration *duration_or_null, nanos fallback)
{
    return duration_or_null == NULL ? fallback
                                    : nanos_mul(NANOS_PER_S, (uint64_t)duration_or_null->seconds);
}

static nanos backoff_of(const struct proto_duration *duration_or_null, nanos fallback)
{
    return nanos_add(retention_of(duration_or_null, fallback),
                     duration_or_null == NULL ? 0 : (nanos)duration_or_null->nanos);
}

static const struct pubsub_more_settings *
more_settings_of(struct pubsub *model, const struct pubsub_subscription *settings)
{
    static const struct pubsub_more_settings none = {0};
    const struct port_message *message = &pubsub_more_settings_message;
    struct port_view view = {0};
    return settings->unknown_fields.size == 0 ||
                   port_check(message, settings->unknown_fields, &view) != ERR_OK
               ? &none
               : port_view_into(message,
                                settings->unknown_fields,
                                scratch_take(&model->scratch, view.block_size),
                                view.block_size);
}

static struct pubsub_retry retry_of(struct pubsub *model,
                                    const struct pubsub_subscription *settings)
{
    struct pubsub_retry retry = {0};
    const struct pubsub_retry_policy *policy = more_settings_of(model, settings)->retry_policy;
    if (policy != NULL && model->serves_worker) {
        retry.backoff_min = backoff_of(policy->minimum_backoff, PUBSUB_BACKOFF_DEFAULT);
        retry.backoff_max = backoff_of(policy->maximum_backoff, PUBSUB_BACKOFF_MAX);
    }
    if (settings->dead_letter_policy != NULL) {
        const int32_t attempts = settings->dead_letter_policy->max_delivery_attempts;
        retry.attempts_max = attempts == 0 ? PUBSUB_ATTEMPTS_MIN : (uint32_t)attempts;
    }
    return retry;
}

static void validate_policies(struct pubsub *model,
                              const struct pubsub_subscription *settings,
                              struct model_replies *replies)
{
    const struct pubsub_retry retry = retry_of(model, settings);
    if (retry.backoff_min > PUBSUB_BACKOFF_MAX || retry.backoff_max > PUBSUB_BACKOFF_MAX) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "a backoff must be 0 to 600 seconds");
    } else if (retry.attempts_max > PUBSUB_ATTEMPTS_MAX ||
               (retry.attempts_max > 0 && retry.attempts_max < PUBSUB_ATTEMPTS_MIN)) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "max_delivery_attempts must be 5 to 100");
    } else if (settings->dead_letter_policy != NULL) {
        CLAUSE_APPLIES("PS-16");
        (void)pubsub_find(&model->topics, settings->dead_letter_policy->dead_letter_topic, replies);
    }
}

static bool validate(struct pubsub *model,
                     const struct pubsub_subscription *settings,
                     struct model_replies *replies)
{
    const nanos retention = retention_of(settings->message_retention_duration, DAYS(7));
    bool passes = false;
    const enum port_code filter =
        pubsub_filter_run(settings->filter, (struct port_list){0}, &passes);
    if ((settings->push_config != NULL && settings->push_config->push_endpoint.size > 0) ||
        (settings->dead_letter_policy != NULL && !model->serves_worker)) {
        model_fail(replies,
                   PORT_UNIMPLEMENTED,
                   model->serves_worker
                       ? "a push subscription is modelled only with --push or --subscription"
                       : "push delivery and dead-letter policies are not modelled");
    } else if (filter != PORT_OK) {
        model_fail(replies,
                   filter,
                   filter == PORT_UNIMPLEMENTED ? "an escape in the filter is not modelled"
                                                : "the filter is invalid or longer than 256 bytes");
    } else if (settings->ack_deadline_seconds < 0 ||
               settings->ack_deadline_seconds > ACK_SECONDS_MAX) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "ack_deadline_seconds must be 10 to 600");
    } else if (retention < MINUTES(10) || retention > DAYS(31)) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "the retention must be 10 minutes to 31 days");
    } else {
        validate_policies(model, settings, replies);
    }
    return replies->count == 0;
}

static int32_t ack_seconds_of(const struct pubsub_subscription *settings)
{
    if (settings->ack_deadline_seconds == 0 && settings->enable_exactly_once_delivery) {
        return ACK_SECONDS_EXACTLY_ONCE;
    }
    return settings->ack_deadline_seconds < ACK_SECONDS_MIN ? ACK_SECONDS_MIN
                                                            : settings->ack_deadline_seconds;
}

static void configure(struct pubsub *model,
                      struct subscription *subscription,
                      const struct pubsub_subscription *settings)
{
    const struct topic *topic = subscription->topic;
    const nanos own = retention_of(settings->message_retention_duration, DAYS(7));
    const nanos of_topic =
        topic == NULL ? 0 : retention_of(topic->settings->message_retention_duration, 0);
    subscription->settings =
        scratch_keep_message(&model->scratch, &pubsub_subscription_message, settings);
    subscription->settings->ack_deadline_seconds = ack_seconds_of(settings);
    subscription->backlog.retry = retry_of(model, settings);
    subscription->backlog.ordered = settings->enable_message_ordering;
    subscription->backlog.exactly_once = settings->enable_exactly_once_delivery;
    subscription->backlog.ack_deadline = SECONDS(subscription->settings->ack_deadline_seconds);
    *(subscription == model->fed_or_null ? &model->counts.retention
                                         : &subscription->backlog.retention) =
        own > of_topic ? own : of_topic;
}

void pubsub_handle_create_subscription(struct pubsub *model,
                                       const struct model_request *request,
                                       struct model_replies *replies)
{
    const struct pubsub_subscription *settings = request->payload;
    if (!validate(model, settings, replies) ||
        !pubsub_check_new_name(&model->subscriptions, "subscriptions", settings->name, replies)) {
        return;
    }
    struct topic *topic = pubsub_find(&model->topics, settings->topic, replies);
    if (topic == NULL) {
        return;
    }
    struct subscription *made = arena_take_zeroed(model->env.world->arena, sizeof(*made));
    made->topic = topic;
    configure(model, made, settings);
    made->node.key = made->settings->name;
    tree_insert(&model->subscriptions, &made->node);
    list_push_back(&topic->subscriptions, &made->link);
    model_reply(replies, PORT_OK, made->settings);
}

/* False for a field that is fixed at creation. One that the model does not use keeps its value. */
static bool update_field(struct pubsub *model,
                         struct pubsub_subscription *settings,
                         const struct pubsub_subscription *wanted,
                         struct bytes path)
{
    if (bytes_equal(path, BYTES_LITERAL("ack_deadline_seconds"))) {
        settings->ack_deadline_seconds = wanted->ack_deadline_seconds;
    } else if (bytes_equal(path, BYTES_LITERAL("message_retention_duration"))) {
        settings->message_retention_duration = wanted->message_retention_duration;
    } else if (bytes_equal(path, BYTES_LITERAL("enable_exactly_once_delivery"))) {
        settings->enable_exactly_once_delivery = wanted->enable_exactly_once_delivery;
    } else if (bytes_equal(path, BYTES_LITERAL("push_config"))) {
        settings->push_config = wanted->push_config;
    } else if (bytes_equal(path, BYTES_LITERAL("dead_letter_policy"))) {
        settings->dead_letter_policy = wanted->dead_letter_policy;
    } else if (bytes_equal(path, BYTES_LITERAL("retry_policy")) && model->serves_worker) {
        struct pubsub_more_settings more = *more_settings_of(model, settings);
        more.retry_policy = more_settings_of(model, wanted)->retry_policy;
        settings->unknown_fields =
            scratch_encode(&model->scratch, &pubsub_more_settings_message, &more);
    }
    return !bytes_equal(path, BYTES_LITERAL("filter")) &&
           !bytes_equal(path, BYTES_LITERAL("topic")) &&
           !bytes_equal(path, BYTES_LITERAL("name")) &&
           !bytes_equal(path, BYTES_LITERAL("enable_message_ordering"));
}

void pubsub_handle_update_subscription(struct pubsub *model,
                                       const struct model_request *request,
                                       struct model_replies *replies)
{
    const struct pubsub_update_subscription_request *update = request->payload;
    if (update->subscription == NULL || update->update_mask == NULL ||
        update->update_mask->paths.count == 0) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "subscription and update_mask are required");
        return;
    }
    struct subscription *found =
        pubsub_find(&model->subscriptions, update->subscription->name, replies);
    if (found == NULL) {
        return;
    }
    struct pubsub_subscription settings = *found->settings;
    for (uint32_t i = 0; i < update->update_mask->paths.count; i++) {
        if (!update_field(
                model, &settings, update->subscription, update->update_mask->paths.items[i])) {
            model_fail(replies,
                       PORT_INVALID_ARGUMENT,
                       "the name, topic, filter and ordering of a subscription cannot be changed");
            return;
        }
    }
    if (validate(model, &settings, replies)) {
        configure(model, found, &settings);
        model_reply(replies, PORT_OK, found->settings);
    }
}

void pubsub_handle_get_subscription(struct pubsub *model,
                                    const struct model_request *request,
                                    struct model_replies *replies)
{
    const struct pubsub_get_subscription_request *get = request->payload;
    const struct subscription *found =
        pubsub_find(&model->subscriptions, get->subscription, replies);
    if (found != NULL) {
        model_reply(replies, PORT_OK, found->settings);
    }
}

void pubsub_handle_delete_subscription(struct pubsub *model,
                                       const struct model_request *request,
                                       struct model_replies *replies)
{
    const struct pubsub_delete_subscription_request *deletion = request->payload;
    struct subscription *found =
        pubsub_find(&model->subscriptions, deletion->subscription, replies);
    if (found == NULL) {
        return;
    }
    if (found->topic != NULL) {
        list_remove(&found->topic->subscriptions, &found->link);
    }
    backlog_clear(model, &found->backlog);
    found->is_deleted = true;
    tree_remove(&model->subscriptions, &found->node);
    model_reply(replies, PORT_OK, NULL);
}

struct port_list pubsub_receive(struct pubsub *model, struct backlog *backlog, uint32_t count_max)
{
    struct model_scratch *scratch = &model->scratch;
    struct lease *leases = SCRATCH_NEW(scratch, struct lease, count_max);
    const uint32_t count = backlog_pull(model, backlog, count_max, leases);
    const void **items = SCRATCH_NEW(scratch, const void *, count);
    for (uint32_t i = 0; i < count; i++) {
        struct pubsub_received_message *received = scratch_take(scratch, sizeof(*received));
        received->ack_id = scratch_format(
            scratch, "%08" PRIx32 "%08" PRIx32, leases[i].published->id, leases[i].attempt);
        received->message = leases[i].published->message;
        received->delivery_attempt =
            backlog->retry.attempts_max > 0 ? (int32_t)leases[i].failures + 1 : 0;
        if (received->delivery_attempt > 1 &&
            pubsub_draw_step(model, backlog, "redelivery") != NULL) {
            received->delivery_attempt = 1;
        }
        items[i] = received;
    }
    return (struct port_list){items, count};
}

void pubsub_handle_pull(struct pubsub *model,
                        const struct model_request *request,
                        struct model_replies *replies)
{
    const struct pubsub_pull_request *pull = request->payload;
    struct subscription *found = pubsub_find(&model->subscriptions, pull->subscription, replies);
    if (found == NULL) {
        return;
    }
    if (pull->max_messages <= 0) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "max_messages must be positive");
        return;
    }
    struct model_scratch *scratch = &model->scratch;
    const uint32_t wanted =
        (uint32_t)pull->max_messages < PULL_MAX ? (uint32_t)pull->max_messages : PULL_MAX;
    struct pubsub_pull_response *response = scratch_take(scratch, sizeof(*response));
    response->received_messages = pubsub_receive(model, &found->backlog, wanted);
    model_reply(replies, PORT_OK, response);
    pubsub_feed_subscription(model, found);
    if (model->fed_or_null != NULL && !pull->return_immediately) {
        replies->items[0].after =
            pubsub_pull_wait(model, request, response->received_messages.count);
    }
}

/* 0 if it is malformed. */
static uint64_t parse_ack_id(struct bytes text)
{
    static const char digits[] = "0123456789abcdef";
    uint64_t value = 0;
    for (size_t i = 0; text.size == ACK_ID_SIZE && i < text.size; i++) {
        const char *digit = memchr(digits, text.data[i], sizeof(digits) - 1);
        if (digit == NULL) {
            return 0;
        }
        value = value << 4 | (uint64_t)(digit - digits);
    }
    return value;
}

/* Whether a worker gets a message again although this acknowledgement succeeds (PS-10). */
static bool
forgets_ack(struct pubsub *model, struct backlog *backlog, uint32_t id, bool is_late, bool is_first)
{
    if (!model->serves_worker || backlog->exactly_once || !(is_late || is_first) ||
        backlog_is_acknowledged(backlog, id)) {
        return false;
    }
    return pubsub_pick(model, is_late ? SITE_LATE_ACK : SITE_ACK, CHOICE_ALL) != 0 &&
           backlog_forget_ack(model, backlog, id);
}

static uint32_t *final_attempt_of(struct pubsub *model, struct backlog *backlog, uint32_t id)
{
    return arena_array_at(&backlog->final_attempts, model->env.world->arena, id, sizeof(uint32_t));
}

/* With exactly-once delivery, only the id that has acknowledged a message stays valid (PS-11). */
static bool
repeats_ack(struct pubsub *model, struct backlog *backlog, uint32_t id, uint32_t attempt)
{
    return backlog_is_acknowledged(backlog, id) && id <= model->last_id && attempt != 0 &&
           *final_attempt_of(model, backlog, id) == attempt;
}

struct failed_ack_ids pubsub_settle(struct pubsub *model,
                                    struct backlog *backlog,
                                    struct port_texts ack_ids,
                                    nanos deadline)
{
    struct bytes *invalid = SCRATCH_NEW(&model->scratch, struct bytes, ack_ids.count);
    uint32_t invalid_count = 0;
    bool is_first_transient = false;
    for (uint32_t i = 0; i < ack_ids.count; i++) {
        const uint64_t parsed = parse_ack_id(ack_ids.items[i]);
        const uint32_t id = (uint32_t)(parsed >> 32);
        const bool leased = backlog_is_leased(model, backlog, id, (uint32_t)parsed);
        model->counts.late_acks +=
            deadline == TIME_NEVER && !leased && !backlog_is_acknowledged(backlog, id);
        const bool is_final = backlog->exactly_once && leased && deadline == TIME_NEVER;
        const struct failure *failure =
            is_final && i == 0 ? pubsub_draw_step(model, backlog, "ack-id") : NULL;
        if (failure != NULL) {
            is_first_transient = (failure->traits & FAILURE_TRANSIENT) != 0;
            invalid[invalid_count++] = ack_ids.items[i];
            if (!is_first_transient) {
                backlog_set_deadline(backlog, id, world_now(model->env.world));
            }
        } else if (parsed == 0 || (backlog->exactly_once && !leased &&
                                   !repeats_ack(model, backlog, id, (uint32_t)parsed))) {
            CLAUSE_APPLIES("PS-11");
            invalid[invalid_count++] = ack_ids.items[i];
        } else if (deadline == TIME_NEVER) {
            if (is_final) {
                *final_attempt_of(model, backlog, id) = (uint32_t)parsed;
            }
            if (!forgets_ack(model, backlog, id, !leased, i == 0)) {
                backlog_acknowledge(model, backlog, id);
            }
        } else if (leased) {
            backlog_set_deadline(backlog, id, deadline);
        }
    }
    return (struct failed_ack_ids){{invalid, invalid_count}, is_first_transient};
}

/* With exactly-once delivery, Google's clients learn from this detail which ids of a request failed. */
static struct port_list invalid_id_details(struct model_scratch *scratch,
                                           struct failed_ack_ids failed)
{
    const struct port_texts ids = failed.ids;
    const void **entries = SCRATCH_NEW(scratch, const void *, ids.count);
    for (uint32_t i = 0; i < ids.count; i++) {
        struct pubsub_message_attributes_entry *entry = scratch_take(scratch, sizeof(*entry));
        entry->key = ids.items[i];
        entry->value = i == 0 && failed.is_first_transient
                           ? BYTES_LITERAL("TRANSIENT_FAILURE_UNORDERED_ACK_ID")
                           : BYTES_LITERAL("PERMANENT_FAILURE_INVALID_ACK_ID");
        entries[i] = entry;
    }
    struct proto_any *detail = scratch_take(scratch, sizeof(*detail));
    detail->type_url = BYTES_LITERAL("type.googleapis.com/google.rpc.ErrorInfo");
    detail->value = scratch_encode(
        scratch, &pubsub_error_info_message, &(struct pubsub_error_info){{entries, ids.count}});
    const void **details = SCRATCH_NEW(scratch, const void *, 1);
    details[0] = detail;
    return (struct port_list){details, 1};
}

static void settle(struct pubsub *model,
                   struct bytes name,
                   struct port_texts ack_ids,
                   nanos deadline,
                   struct model_replies *replies)
{
    struct subscription *found = pubsub_find(&model->subscriptions, name, replies);
    if (found == NULL) {
        return;
    }
    const struct failed_ack_ids invalid = pubsub_settle(model, &found->backlog, ack_ids, deadline);
    if (invalid.ids.count == 0 && ack_ids.count > 0) {
        model_reply(replies, PORT_OK, NULL);
        return;
    }
    struct rpc_status *status =
        model_fail(replies, PORT_INVALID_ARGUMENT, "an ack id is missing, malformed or expired");
    if (model->serves_worker && found->backlog.exactly_once) {
        status->details = invalid_id_details(&model->scratch, invalid);
    }
}

void pubsub_handle_acknowledge(struct pubsub *model,
                               const struct model_request *request,
                               struct model_replies *replies)
{
    const struct pubsub_acknowledge_request *ack = request->payload;
    settle(model, ack->subscription, ack->ack_ids, TIME_NEVER, replies);
}

void pubsub_handle_modify_ack_deadline(struct pubsub *model,
                                       const struct model_request *request,
                                       struct model_replies *replies)
{
    const struct pubsub_modify_ack_deadline_request *modify = request->payload;
    if (modify->ack_deadline_seconds < 0 || modify->ack_deadline_seconds > ACK_SECONDS_MAX) {
        model_fail(replies, PORT_INVALID_ARGUMENT, "ack_deadline_seconds must be 0 to 600");
        return;
    }
    const nanos deadline = world_now(model->env.world) + SECONDS(modify->ack_deadline_seconds);
    settle(model, modify->subscription, modify->ack_ids, deadline, replies);
}
