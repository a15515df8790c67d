#include "scenarios/read/workers/descriptions/described.h"

#include "models/pubsub/filter.h"
#include "scenarios/read/workers/descriptions/document_google.h"
#include "scenarios/read/workers/descriptions/settings.h"
#include "sim/os/questions.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

struct described described_default(bool is_queue)
{
    return (struct described){
        .is_queue = is_queue,
        .name = "",
        .url = {.whole = "", .authority = "", .host = "", .target = "/"},
        .method = "POST",
        .token_email = "sinkproof@p.iam.gserviceaccount.com",
        .token_audience = "",
        .subscription = {.topic = "projects/p/topics/input", .filter = "", .dead_letter_topic = ""},
        .queue = {.retry = {.backoff_min = MS(100), .backoff_max = HOURS(1), .doublings = 16},
                  .burst = 1},
    };
}

const char *described_id(const char *name)
{
    return strrchr(name, '/') == NULL ? name : strrchr(name, '/') + 1;
}

const struct described *described_find(const struct described *first_or_null, const char *name)
{
    const struct described *at = first_or_null;
    while (at != NULL && at->name[0] != '\0' &&
           strcmp(described_id(at->name), described_id(name)) != 0) {
        at = at->next;
    }
    return at;
}

nanos described_deadline(const struct described *source)
{
    const nanos timeout = source->function.timeout;
    if (timeout != 0 && (source->deadline == 0 || timeout < source->deadline)) {
        return timeout;
    }
    return source->deadline != 0                  ? source->deadline
           : source->is_queue                     ? MINUTES(10)
           : source->subscription.is_exactly_once ? SECONDS(60)
                                                  : SECONDS(10);
}

/* --- subscriptions ----------------------------------------------------------------------------- */

static void
read_push(struct document *file, const struct document_node *push, struct described *source)
{
    const struct document_node *endpoint = document_get(file, push, "pushEndpoint");
    const struct document_node *token = document_get(file, push, "oidcToken");
    const struct document_node *unwrapped = document_get(file, push, "noWrapper");
    if (endpoint != NULL && (endpoint->kind != DOCUMENT_SCALAR || endpoint->text[0] != '\0')) {
        source->token_email = token == NULL ? "" : source->token_email;
        source->subscription.is_plain_push = source->subscription.is_own =
            strstr(endpoint->text, "__GCP_CloudEventsMode") == NULL;
        if (!url_parse(file->texts, endpoint->text, &source->url)) {
            document_refuse(file, endpoint, "expected a URL");
        }
    }
    settings_read_oidc_token(file, token, source);
    source->subscription.is_unwrapped = unwrapped != NULL;
    document_flag(file,
                  document_get(file, unwrapped, "writeMetadata"),
                  &source->subscription.writes_metadata);
}

static void
read_policies(struct document *file, const struct document_node *node, struct described *source)
{
    const struct document_node *backoff = document_get(file, node, "retryPolicy");
    const struct document_node *letters = document_get(file, node, "deadLetterPolicy");
    struct pubsub_retry *retry = &source->subscription.retry;
    if (backoff != NULL) {
        *retry = (struct pubsub_retry){PUBSUB_BACKOFF_DEFAULT, PUBSUB_BACKOFF_MAX, 0};
        document_duration(file,
                          settings_get_given(file, backoff, "minimumBackoff"),
                          0,
                          PUBSUB_BACKOFF_MAX,
                          &retry->backoff_min);
        document_duration(file,
                          settings_get_given(file, backoff, "maximumBackoff"),
                          0,
                          PUBSUB_BACKOFF_MAX,
                          &retry->backoff_max);
    }
    if (document_first(file, letters, DOCUMENT_MAPPING) != NULL) {
        int32_t attempts = PUBSUB_ATTEMPTS_MIN;
        settings_read_name(file,
                           document_get(file, letters, "deadLetterTopic"),
                           "projects/*/topics/*",
                           &source->subscription.dead_letter_topic);
        document_integer(file,
                         settings_get(file, letters, "maxDeliveryAttempts"),
                         PUBSUB_ATTEMPTS_MIN,
                         PUBSUB_ATTEMPTS_MAX,
                         &attempts);
        retry->attempts_max = (uint32_t)attempts;
        if (source->subscription.dead_letter_topic[0] == '\0') {
            document_refuse(file, letters, "it needs a deadLetterTopic");
        }
    }
}

/* A topic's retention also keeps the messages that its subscriptions have not acknowledged. */
static void
read_lifetimes(struct document *file, const struct document_node *node, struct described *source)
{
    const struct document_node *expiration = document_get(file, node, "expirationPolicy");
    nanos of_topic = 0;
    document_duration(file,
                      settings_get(file, node, "messageRetentionDuration"),
                      MINUTES(10),
                      DAYS(31),
                      &source->retention);
    document_duration(file,
                      settings_get(file, node, "topicMessageRetentionDuration"),
                      MINUTES(10),
                      DAYS(31),
                      &of_topic);
    if (of_topic > (source->retention != 0 ? source->retention : DAYS(7))) {
        source->retention = of_topic;
    }
    source->subscription.idle_max = expiration != NULL ? TIME_NEVER : 0;
    document_duration(file,
                      settings_get(file, expiration, "ttl"),
                      DAYS(1),
                      DAYS(36500),
                      &source->subscription.idle_max);
}

static void
read_subscription(struct document *file, const struct document_node *node, struct described *source)
{
    int32_t seconds = 0;
    bool passes = false;
    *source = described_default(false);
    settings_read_name(
        file, document_get(file, node, "name"), "projects/*/subscriptions/*", &source->name);
    const struct document_node *topic = document_get(file, node, "topic");
    if (topic != NULL && strcmp(topic->text, "_deleted-topic_") != 0) {
        settings_read_name(file, topic, "projects/*/topics/*", &source->subscription.topic);
    }
    document_integer(file, settings_get(file, node, "ackDeadlineSeconds"), 10, 600, &seconds);
    source->deadline = SECONDS(seconds);
    document_flag(
        file, document_get(file, node, "enableMessageOrdering"), &source->subscription.is_ordered);
    document_flag(file,
                  document_get(file, node, "enableExactlyOnceDelivery"),
                  &source->subscription.is_exactly_once);
    const struct document_node *filter = document_get(file, node, "filter");
    if (filter != NULL) {
        source->subscription.filter = filter->text;
        if (filter->kind != DOCUMENT_SCALAR ||
            pubsub_filter_run(bytes_of_text(filter->text), (struct port_list){0}, &passes) !=
                PORT_OK) {
            document_refuse(
                file,
                filter,
                "expected a valid filter of up to 256 bytes, with no escapes but \\\" and \\\\");
        }
    }
    read_policies(file, node, source);
    read_lifetimes(file, node, source);
    read_push(file, document_get(file, node, "pushConfig"), source);
}

/* The worker would get other messages than the samples, or none. No transform is run. */
static void refuse_other_messages(struct document *file, const struct document_node *node)
{
    static const char *const exports[] = {"bigqueryConfig", "cloudStorageConfig", "bigtableConfig"};
    for (size_t i = 0; i < ARRAY_COUNT(exports); i++) {
        if (settings_get(file, node, exports[i]) != NULL) {
            document_refuse(file,
                            document_get(file, node, exports[i]),
                            "this subscription exports its messages, so a worker gets none");
        }
    }
    if (settings_get(file, node, "detached") != NULL) {
        document_refuse(
            file,
            document_get(file, node, "detached"),
            "this subscription gets no messages; remove the setting to check the worker");
    }
    for (const struct document_node *at =
             document_first(file, settings_get(file, node, "messageTransforms"), DOCUMENT_LIST);
         at != NULL;
         at = at->next) {
        if (settings_get(file, at, "disabled") == NULL) {
            questions_add(file->texts,
                          &file->questions,
                          (struct report_question){
                              .id = "setting/messageTransforms",
                              .text = "The subscription's transforms do not run. Are the samples "
                                      "the messages as the transforms leave them?",
                              .remedy = "if not, give samples that are"});
        }
    }
}

/* labels, tags and analyticsHubSubscriptionInfo only describe a subscription, and state is momentary.
 * retainAckedMessages matters only to a seek, which is not served. */
static void refuse_unapplied(struct document *file, const struct document_node *node)
{
    const struct document_node *push = document_get(file, node, "pushConfig");
    const struct document_node *attributes = document_get(file, push, "attributes");
    const struct document_node *version = settings_get(file, attributes, "x-goog-version");
    refuse_other_messages(file, node);
    settings_allow(
        file,
        node,
        "name topic ackDeadlineSeconds enableMessageOrdering enableExactlyOnceDelivery filter "
        "retryPolicy deadLetterPolicy pushConfig expirationPolicy messageRetentionDuration "
        "topicMessageRetentionDuration messageTransforms retainAckedMessages labels tags state "
        "analyticsHubSubscriptionInfo " SETTINGS_OF_TERRAFORM);
    settings_allow(file, document_get(file, node, "retryPolicy"), "minimumBackoff maximumBackoff");
    settings_allow(
        file, document_get(file, node, "deadLetterPolicy"), "deadLetterTopic maxDeliveryAttempts");
    settings_allow(file, document_get(file, node, "expirationPolicy"), "ttl");
    settings_allow(file, push, "pushEndpoint oidcToken noWrapper pubsubWrapper attributes");
    settings_allow(file, document_get(file, push, "oidcToken"), "serviceAccountEmail audience");
    settings_allow(file, document_get(file, push, "noWrapper"), "writeMetadata");
    settings_allow(file, attributes, "x-goog-version");
    if (version != NULL && !words_contain("v1 v1beta2", bytes_of_text(version->text))) {
        document_refuse(file, version, "sinkproof sends only the format of v1");
    }
}

const struct described *described_subscriptions(struct document *document,
                                                const struct document_node *all)
{
    const struct described *first = NULL;
    const struct described **last = &first;
    for (const struct document_node *node =
             document_resources(document, all, "google_pubsub_subscription");
         node != NULL;
         node = node->next) {
        struct described *source = text_memory(document->texts, 1, sizeof(*source));
        read_subscription(document, node, source);
        struct document own = {.texts = document->texts, .path = document->path};
        const bool is_alone = first == NULL && node->next == NULL;
        refuse_unapplied(&own, node);
        source->unapplied_or_null = own.problem_or_null;
        source->questions = own.questions;
        if (is_alone && document->problem_or_null == NULL) {
            document->problem_or_null = own.problem_or_null;
        }
        *last = source;
        last = &source->next;
    }
    return document->problem_or_null == NULL ? first : NULL;
}

/* --- in words ---------------------------------------------------------------------------------- */

static const char *length_text(struct text_pool *texts, nanos length)
{
    return length % NANOS_PER_S == 0 ? text_format(texts, "%" PRIu64 " s", length / NANOS_PER_S)
                                     : text_format(texts, "%" PRIu64 " ms", length / NANOS_PER_MS);
}

static const char *backoff_text(struct text_pool *texts, nanos least, nanos most)
{
    return most == 0 ? ""
                     : text_format(texts,
                                   ", a backoff from %s to %s",
                                   length_text(texts, least),
                                   length_text(texts, most));
}

const char *described_summary(struct text_pool *texts, const struct described *source)
{
    const char *deadline = length_text(texts, described_deadline(source));
    const uint32_t concurrency = source->function.concurrency;
    if (concurrency != 0) {
        deadline = text_format(texts,
                               "%s, %" PRIu32 " request%s at a time in each instance",
                               deadline,
                               concurrency,
                               concurrency == 1 ? "" : "s");
    }
    if (source->is_queue) {
        const struct cloudtasks_retry retry = source->queue.retry;
        return text_format(
            texts,
            "a deadline of %s%s%s%s%s",
            deadline,
            backoff_text(texts, retry.backoff_min, retry.backoff_max),
            retry.attempts_max == 0
                ? ""
                : text_format(texts, ", %" PRIu64 " attempts", retry.attempts_max),
            retry.duration_max == 0
                ? ""
                : text_format(texts, ", retries for %s", length_text(texts, retry.duration_max)),
            source->queue.concurrency == 0
                ? ""
                : text_format(texts, ", up to %" PRId32 " at once", source->queue.concurrency));
    }
    const struct pubsub_retry retry = source->subscription.retry;
    return text_format(
        texts,
        "a deadline of %s%s%s%s%s%s",
        deadline,
        source->subscription.is_ordered ? ", ordering" : "",
        source->subscription.is_exactly_once ? ", exactly-once delivery" : "",
        source->subscription.filter[0] != '\0' ? ", a filter" : "",
        backoff_text(texts, retry.backoff_min, retry.backoff_max),
        retry.attempts_max == 0
            ? ""
            : text_format(texts, ", dead letters after %" PRIu32 " attempts", retry.attempts_max));
}
