/* Topics and Publish. */
#include "models/pubsub/filter.h"
#include "models/pubsub/state.h"
#include "sim/core/outputs.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

/* PS-09. */
#define ATTRIBUTES_MAX      100u
#define ATTRIBUTE_KEY_MAX   256u
#define ATTRIBUTE_VALUE_MAX 1024u
#define ORDERING_KEY_MAX    1024u

#define PROPAGATION_MAX SECONDS(5) /* assumed: no source gives a bound for PS-22 */
#define ID_DIGITS_MAX   10u

struct topic *pubsub_add_topic(struct pubsub *model, const struct pubsub_topic *settings)
{
    struct topic *topic = arena_take_zeroed(model->env.world->arena, sizeof(*topic));
    topic->settings = scratch_keep_message(&model->scratch, &pubsub_topic_message, settings);
    topic->node.key = topic->settings->name;
    topic->resource = world_resource(model->env.world, settings->name);
    list_init(&topic->subscriptions);
    tree_insert(&model->topics, &topic->node);
    return topic;
}

/* PS-14. */
static void remove_topic(struct pubsub *model, struct topic *topic)
{
    while (!list_is_empty(&topic->subscriptions)) {
        struct subscription *orphan =
            LIST_ITEM(list_pop_front(&topic->subscriptions), struct subscription, link);
        CLAUSE_APPLIES("PS-14");
        orphan->topic = NULL;
        orphan->settings->topic = BYTES_LITERAL("_deleted-topic_");
    }
    tree_remove(&model->topics, &topic->node);
    model->digest = digest_fold(model->digest, topic->resource);
}

static void note_configured(struct pubsub *model,
                            const struct topic *topic,
                            enum configured how,
                            const struct model_request *request)
{
    const struct model_effect effect = {.kind = WORLD_CONFIGURED,
                                        .code = (uint8_t)how,
                                        .resource = topic->resource,
                                        .request_or_null = request};
    model_note(&model->env, &effect);
}

void pubsub_handle_create_topic(struct pubsub *model,
                                const struct model_request *request,
                                struct model_replies *replies)
{
    const struct pubsub_topic *settings = request->payload;
    SOMETIMES(
        model->env.world, PUBSUB_TOPIC_EXISTS, tree_find(&model->topics, settings->name) != NULL);
    if (settings->schema_settings != NULL) {
        model_fail(replies, PORT_UNIMPLEMENTED, "topic schemas are not modelled");
    } else if (pubsub_check_new_name(&model->topics, "topics", settings->name, replies)) {
        struct topic *topic = pubsub_add_topic(model, settings);
        topic->visible_by = world_now(model->env.world) + PROPAGATION_MAX;
        note_configured(model, topic, CONFIGURED_CREATED, request);
        model_reply(replies, PORT_OK, topic->settings);
    }
}

void pubsub_handle_get_topic(struct pubsub *model,
                             const struct model_request *request,
                             struct model_replies *replies)
{
    const struct pubsub_get_topic_request *get = request->payload;
    const struct topic *topic = pubsub_find(&model->topics, get->topic, replies);
    if (topic != NULL) {
        model_reply(replies, PORT_OK, topic->settings);
    }
}

void pubsub_handle_delete_topic(struct pubsub *model,
                                const struct model_request *request,
                                struct model_replies *replies)
{
    const struct pubsub_delete_topic_request *deletion = request->payload;
    struct topic *topic = pubsub_find(&model->topics, deletion->topic, replies);
    if (topic != NULL) {
        remove_topic(model, topic);
        note_configured(model, topic, CONFIGURED_REMOVED, request);
        model_reply(replies, PORT_OK, NULL);
    }
}

/* --- Publish ----------------------------------------------------------------------------------- */

/* PS-23. The exceptions are what Google's libraries add for tracing, and the service for schemas. */
static bool is_reserved(struct bytes key)
{
    struct bytes allowed = BYTES_LITERAL(
        "googclient_traceparent googclient_tracestate googclient_baggage "
        "googclient_OpenTelemetrySpanContext "
        "googclient_schemaname googclient_schemaencoding googclient_schemarevisionid");
    for (size_t i = 0; i < strlen("goog"); i++) {
        if (i == key.size || (key.data[i] | 0x20) != "goog"[i]) {
            return false;
        }
    }
    while (allowed.size > 0) {
        if (bytes_equal(bytes_next_word(&allowed), key)) {
            return false;
        }
    }
    return true;
}

/* Why a message is invalid, or NULL. */
static const char *message_error(const struct pubsub_message *message)
{
    if (message->data.size == 0 && message->attributes.count == 0) {
        CLAUSE_APPLIES("PS-03");
        return "a message has neither data nor an attribute";
    }
    if (message->attributes.count > ATTRIBUTES_MAX) {
        return "a message has more than 100 attributes";
    }
    if (message->ordering_key.size > ORDERING_KEY_MAX || !bytes_is_utf8(message->ordering_key)) {
        return "an ordering key is not a string of at most 1024 bytes";
    }
    for (uint32_t i = 0; i < message->attributes.count; i++) {
        const struct pubsub_message_attributes_entry *entry = message->attributes.items[i];
        if (entry->key.size == 0 || entry->key.size > ATTRIBUTE_KEY_MAX ||
            !bytes_is_utf8(entry->key)) {
            return "an attribute key is not a string of 1 to 256 bytes";
        }
        if (is_reserved(entry->key)) {
            CLAUSE_APPLIES("PS-23");
            return "Attribute keys must be non-empty and must not begin with 'goog' "
                   "(case-insensitive).";
        }
        if (entry->value.size > ATTRIBUTE_VALUE_MAX || !bytes_is_utf8(entry->value)) {
            return "an attribute value is not a string of at most 1024 bytes";
        }
    }
    return NULL;
}

/* The words are those in https://github.com/GoogleCloudPlatform/pubsub/issues/267. */
static bool is_within_limits(const struct pubsub *model,
                             const struct pubsub_publish_request *publish,
                             struct model_replies *replies)
{
    const bool has_too_many =
        publish->messages.count > pubsub_option(model, OPTION_REQUEST_MESSAGES);
    const uint64_t value = has_too_many
                               ? publish->messages.count
                               : port_encoded_size(&pubsub_publish_request_message, publish);
    const uint64_t limit =
        pubsub_option(model, has_too_many ? OPTION_REQUEST_MESSAGES : OPTION_REQUEST_BYTES);
    if (value > limit) {
        CLAUSE_APPLIES("PS-09 PS-27");
        SOMETIMES(model->env.world, PUBSUB_BATCH_REJECTED, publish->messages.count > 1);
        model_fail(replies,
                   PORT_INVALID_ARGUMENT,
                   "The value for %s is too large. You passed %" PRIu64
                   " in the request, but the maximum value is %" PRIu64 ".",
                   has_too_many ? "message_count" : "request_size",
                   value,
                   limit);
    }
    return value <= limit;
}

static const char *request_error(const struct pubsub_publish_request *publish)
{
    if (publish->messages.count == 0) {
        return "the request has no messages";
    }
    const char *error = NULL;
    for (uint32_t i = 0; error == NULL && i < publish->messages.count; i++) {
        error = message_error(publish->messages.items[i]);
    }
    return error;
}

static struct bytes key_at(const struct pubsub_publish_request *publish, uint32_t index)
{
    return ((const struct pubsub_message *)publish->messages.items[index])->ordering_key;
}

/* A simulated record is recognised by the data alone, so that a sink may add attributes. */
static struct bytes journal_value(struct pubsub *model, const struct pubsub_message *message)
{
    if (model->env.world->served) {
        return scratch_encode(&model->scratch, &pubsub_message_message, message);
    }
    return message->data;
}

/* As if the topic had a schema that one of the messages does not fit. */
static const char *rejection(struct pubsub *model, const struct pubsub_publish_request *publish)
{
    for (uint32_t i = 0; outputs_may_reject(&model->env) && i < publish->messages.count; i++) {
        if (outputs_rejects(
                &model->env, publish->topic, journal_value(model, publish->messages.items[i]))) {
            return "a message does not fit the topic's schema";
        }
    }
    return NULL;
}

static bool validate(struct pubsub *model,
                     const struct pubsub_publish_request *publish,
                     struct model_replies *replies)
{
    if (!is_within_limits(model, publish, replies)) {
        return false;
    }
    const char *error = request_error(publish);
    error = error != NULL ? error : rejection(model, publish);
    if (error != NULL) {
        CLAUSE_APPLIES("PS-27");
        SOMETIMES(model->env.world, PUBSUB_BATCH_REJECTED, publish->messages.count > 1);
        model_fail(replies, PORT_INVALID_ARGUMENT, "%s", error);
        return false;
    }
    for (uint32_t i = 1; i < publish->messages.count; i++) {
        if (!bytes_equal(key_at(publish, i), key_at(publish, 0))) {
            model_fail(replies,
                       PORT_FAILED_PRECONDITION,
                       "all messages of a request must have the same ordering key");
            return false;
        }
    }
    return true;
}

static struct topic *topic_to_publish_to(struct pubsub *model, struct bytes name)
{
    struct topic *topic = tree_find(&model->topics, name);
    if (topic == NULL) {
        return NULL;
    }
    const uint32_t wanted =
        (world_now(model->env.world) < topic->visible_by ? 1u << TOPIC_TOO_NEW : 0) |
        (pubsub_option(model, OPTION_TOPICS_DELETED) ? 1u << TOPIC_DELETED : 0);
    const uint32_t outcome = wanted == 0 ? TOPIC_FOUND : pubsub_pick(model, SITE_TOPIC, wanted);
    if (outcome == TOPIC_DELETED) {
        remove_topic(model, topic);
        model_note(&model->env,
                   &(struct model_effect){.kind = WORLD_CHANGED, .resource = topic->resource});
    }
    return outcome == TOPIC_FOUND ? topic : NULL;
}

/* Return the id of the stored message. */
static struct bytes store(struct pubsub *model,
                          struct topic *topic,
                          const struct pubsub_message *message,
                          const struct model_request *request_or_null,
                          const struct model_env *origin)
{
    const struct world *world = model->env.world;
    const nanos wall = clock_wall(&world->nodes[model->env.node].clock, world_now(world));
    const struct proto_timestamp time = {(int64_t)(wall / NANOS_PER_S),
                                         (int32_t)(wall % NANOS_PER_S)};
    CLAUSE_APPLIES("PS-01 PS-04");
    model->last_id++;
    struct byte_writer id;
    byte_writer_init(&id, scratch_take(&model->scratch, ID_DIGITS_MAX), ID_DIGITS_MAX);
    byte_writer_decimal(&id, model->last_id);
    struct pubsub_message stamped = *message;
    stamped.message_id = byte_writer_view(&id);
    stamped.publish_time = &time;
    const struct published published = {
        .message = &stamped,
        .id = model->last_id,
        .resource = topic->resource,
        .at = world_now(world),
        .content = model_content_of(&model->env, journal_value(model, message)),
        .origin = origin,
    };
    const struct model_effect effect = {
        .kind = WORLD_CREATED,
        .resource = topic->resource,
        .generation = published.id,
        .content = published.content,
        .request_or_null = request_or_null,
    };
    model_note(&model->env, &effect);
    model->digest = digest_fold(model->digest, published.content.digest);
    for (struct list_link *link = list_first(&topic->subscriptions); link != NULL;
         link = list_next(&topic->subscriptions, link)) {
        struct subscription *subscription = LIST_ITEM(link, struct subscription, link);
        bool passes = false;
        (void)pubsub_filter_run(subscription->settings->filter, message->attributes, &passes);
        if (passes) {
            backlog_add(model, &subscription->backlog, &published);
        } else {
            CLAUSE_APPLIES("PS-24");
        }
    }
    pubsub_consumer_offer(model, &published);
    return stamped.message_id;
}

static uint32_t pick_stored(struct pubsub *model, const struct pubsub_publish_request *publish)
{
    if (publish->messages.count == 1) {
        return STORED_ALL;
    }
    const bool any_part =
        key_at(publish, 0).size == 0 || pubsub_option(model, OPTION_KEYED_SUBSETS);
    return pubsub_pick(model, SITE_STORED, any_part ? CHOICE_ALL : 1u << STORED_PREFIX);
}

void pubsub_handle_publish(struct pubsub *model,
                           const struct model_request *request,
                           struct model_replies *replies)
{
    const struct pubsub_publish_request *publish = request->payload;
    struct topic *topic = topic_to_publish_to(model, publish->topic);
    if (topic == NULL) {
        COVER(model->env.world, PUBSUB_TOPIC_MISSING);
        pubsub_not_found(publish->topic, replies);
        return;
    }
    if (!validate(model, publish, replies)) {
        return;
    }
    const uint32_t count = publish->messages.count;
    const uint32_t stored = pick_stored(model, publish);
    const uint32_t end = stored == STORED_PREFIX ? count / 2 : count;
    struct bytes *ids = SCRATCH_NEW(&model->scratch, struct bytes, count);
    for (uint32_t i = stored == STORED_SUFFIX ? count / 2 : 0; i < end; i++) {
        ids[i] = store(model, topic, publish->messages.items[i], request, &model->env);
    }
    if (stored != STORED_ALL) {
        COVER(model->env.world, PUBSUB_PARTIAL_PUBLISH);
        model_reply(replies, PORT_UNAVAILABLE, NULL);
        return;
    }
    struct pubsub_publish_response *response = scratch_take(&model->scratch, sizeof(*response));
    response->message_ids = (struct port_texts){ids, count};
    model_reply(replies, PORT_OK, response);
}

void pubsub_model_relay(const struct service *service,
                        const struct pubsub_message *message,
                        const struct model_env *origin)
{
    struct pubsub *model = service->state;
    scratch_reset(&model->scratch);
    struct bytes names = model->env.options[OPTION_TOPIC].text;
    const struct pubsub_topic settings = {.name = bytes_next_word(&names)};
    struct topic *topic = tree_find(&model->topics, settings.name);
    (void)store(
        model, topic != NULL ? topic : pubsub_add_topic(model, &settings), message, NULL, origin);
}
