/* Pub/Sub: a record becomes a message whose data is the record's value. Its key is the ordering key
 * if the sink has the option enable_message_ordering set. */
#include "scenarios/read/services/wiring.h"

#include "models/pubsub/pubsub.h"
#include "scenarios/read/services/print.h"
#include "sinks/base/format.h"

#include <inttypes.h>

#define POISON_KEY_SIZE  257u /* one more than an attribute key may have (PS-09) */
#define REQUEST_OVERHEAD 400u /* at most: the topic's name, an event id and framing */

static void serialize(const struct wiring_input *input,
                      const struct source_record *record,
                      struct byte_writer *writer)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const bool poison = (record->traits & RECORD_POISON_SERVICE) != 0;
    uint8_t long_key[POISON_KEY_SIZE];
    memset(long_key, 'a', sizeof(long_key));
    /* A message without data needs an attribute (PS-03). */
    const void *attribute = &(struct pubsub_message_attributes_entry){
        poison ? (struct bytes){long_key, sizeof(long_key)} : BYTES_LITERAL("empty"),
        BYTES_LITERAL("true")};
    const struct pubsub_message message = {
        .data = record->record.value,
        .attributes = {&attribute, poison || record->record.value.size == 0},
        .ordering_key = wiring_option(&sink, "enable_message_ordering", 0) ? record->record.key
                                                                           : (struct bytes){0},
    };
    port_encode(&pubsub_message_message, &message, writer);
}

static struct bytes destinations(const struct wiring_input *input)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const struct bytes own = wiring_option_text(&sink, "topic");
    return input->by_split || own.size == 0 ? wiring_option_text(&model, "topic") : own;
}

static void windows_of(const struct wiring_input *input, struct wiring_windows *windows)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const nanos timeout = wiring_option(&sink, "request_timeout", SECONDS(60));
    const nanos wait_max = wiring_option(&sink, "progress_timeout", SECONDS(600));
    const struct judge_retry publishing = wiring_retry(&sink, "retry");
    const struct judge_retry recovery = wiring_retry(&sink, "recovery");
    nanos budget = wait_max;
    if (publishing.attempts_max > 0 && !wiring_option(&sink, "enable_message_ordering", 0)) {
        const nanos total = wiring_option(&sink, "retry_total_timeout", TIME_NEVER);
        const nanos attempts = wiring_retry_time(&publishing, timeout);
        budget = total < budget ? total : budget;
        budget = attempts < budget ? attempts : budget;
    }
    const uint64_t request_max = wiring_option(&model, "max_request_bytes", 0);
    *windows = (struct wiring_windows){
        .request_timeout = timeout,
        .residence = nanos_add(wait_max, wiring_retry_time(&recovery, timeout)),
        .batch_delay = wiring_option(&sink, "batch_delay", 0),
        .send_within = wiring_linger(&sink, "batch_delay"),
        .data_budget = budget,
        .data_outage = nanos_sub(budget, timeout),
        .protection_window = wiring_option(&model, "consumer_memory", 0),
        .concurrency_max = (uint32_t)wiring_option(&sink, "max_in_flight_messages", 0),
        .retry_bounds =
            {
                {UINT64_C(1) << pubsub_publish_method.id,
                 publishing.attempts_max,
                 publishing.initial / 4 * 3,
                 false},
                {UINT64_C(1) << pubsub_create_topic_method.id,
                 recovery.attempts_max,
                 recovery.initial / 4 * 3,
                 false},
            },
        .record_bytes_max = request_max > REQUEST_OVERHEAD ? request_max - REQUEST_OVERHEAD : 1,
        .forbidden = 1u << CONFIGURED_REMOVED |
                     (wiring_option(&sink, "create_topic", 1) ? 0 : 1u << CONFIGURED_CREATED),
        .control_methods = UINT64_C(1) << pubsub_get_topic_method.id,
    };
}

void print_pubsub_effect(const struct journal_entry *entry,
                         const char *topic,
                         struct byte_writer *writer)
{
    if (entry->kind == WORLD_CREATED || entry->kind == WORLD_VISIBLE) {
        const char *verb = entry->kind == WORLD_CREATED              ? "stored"
                           : entry->code == PUBSUB_READER_SUBSCRIBER ? "delivered"
                                                                     : "processed by the consumer";
        format_append(writer,
                      "record %" PRIu32 " was %s as message %" PRIu32 " of %s",
                      entry->record,
                      verb,
                      entry->generation,
                      topic);
    } else if (entry->kind == WORLD_CHANGED) {
        format_append(writer, "an administrator deleted %s", topic);
    }
}

static void
summarise(const struct port_message *message, const void *value, struct byte_writer *writer)
{
    if (message == &pubsub_publish_response_message) {
        const struct port_texts ids = ((const struct pubsub_publish_response *)value)->message_ids;
        for (uint32_t i = 0; i < ids.count; i++) {
            format_append(
                writer, "%s%.*s", i == 0 ? "message_ids=" : ",", FORMAT_BYTES(ids.items[i]));
        }
    }
}

static const struct wiring_print print = {
    .summary = summarise, .records = "messages", .effect = print_pubsub_effect};

#define TOPIC "projects/p/topics/events"

static const struct wiring_rule rules[] = {
    {.set = "option.topic=" TOPIC
            " model.topic=@option.topic sink.destination=-|by_split oracles+=scope "
            "option.create_topic=-*4|false option.max_consecutive_rejections=0 "
            "option.batch_delay=-*2|0|5ms..2s*4|20m option.max_batch_bytes=-|60..4000 "
            "option.retry_total_timeout=- option.progress_timeout=- "
            "option.max_active_publishers=-|1..3 option.publisher_idle_timeout=-|100ms..3s"},
    {.when = "sink.destination=by_split",
     .set = "model.topic=@option.topic{2}*2|@option.topic{7} workload.splits=2..8"},
    {.when = "sink.destination=by_split option.topic=" TOPIC,
     .set = "model.topic=@model.topic*3|'" TOPIC " projects/q/topics/events'"},
    RULE_TIMELY_SEND("batch_delay"),
    {.when = "policy=dead_letter", .set = "dead_letter_queue.type=-|pubsub*3"},
    {.when = "$plan=absorb",
     .set = "absorbs+=RESOURCE_EXHAUSTED,ABORTED,INTERNAL,UNKNOWN,CANCELLED "
            "option.retry_total_timeout==- option.progress_timeout==-"},
    {.when = "$plan=exhaust",
     .set = "option.retry_total_timeout=-|5s..30s option.progress_timeout=-|20s..60s"},

    /* Missing topics. */
    {.when = "option.create_topic=true",
     .set = "model.topics_exist=-|false model.topics_deleted=-|true"},
    {.when = "option.create_topic=false $plan!=absorb", .set = "model.topics_deleted=-|true"},
    {.scope = "missing-topic",
     .condition = "without create_topic, a missing topic stops the job",
     .when = "option.create_topic=false model.topics_deleted=true",
     .set = "stop_reasons+=service"},
    {.scope = "missing-topic",
     .when = "option.create_topic=false model.topics_exist=false",
     .set = "stop_reasons+=service"},

    /* Messages that the service rejects. */
    {.when = "$bad=yes", .set = "workload.poison.service=-|1/6*3|1/2*2 workload.oversize=-*7|1/5"},
    /* Each restart of a long outage isolates them again. */
    {.when = "$bad=yes $plan=exhaust", .set = "budgets.choices=100000"},
    {.when = "workload.oversize>0", .set = "model.max_request_bytes=3000"},
    {.when = "$bad=yes $plan=exhaust", .set = "option.max_consecutive_rejections=0*3|1..5"},
    {.scope = "rejection-limit",
     .condition = "more rejected records in a row than max_consecutive_rejections stop the job",
     .when = "$bad=yes option.max_consecutive_rejections>0",
     .set = "stop_reasons+=rejected"},

    /* Ordering. Equal values cannot be told apart, so their order cannot be judged. */
    {.when = "option.enable_message_ordering=true",
     .set = "option.retry_max_attempts=- option.retry_total_timeout=- workload.keys=shared*7|- "
            "workload.key_count=1..4"},
    {.scope = "order-per-topic",
     .condition =
         "order is kept per topic, key, subtask and attempt; retries and replays repeat messages",
     .when = "has=enable_message_ordering"},
    {.when = "option.enable_message_ordering=true",
     .set = "oracles+=order-per-key workload.repeats==0/1 workload.empty==0/1 "
            "workload.equal_payloads==false"},
    {.scope = "known-behaviour",
     .when = "option.enable_message_ordering=true",
     .hazard = "PS-13: a failed publish may store other messages than a prefix of its batch"},

    /* A consumer that deduplicates by event id. */
    {.when = "option.event_id=source_position $bad=no",
     .set = "model.consumer=event_id model.exactly_once_delivery=-|true consumer=consumer "
            "oracles+=end-to-end"},
    {.scope = "subscribed",
     .condition = "a stored message counts as written, even if its topic has no subscription"},
    {0},
};

const struct wiring wiring_pubsub = {
    .service = &pubsub_service,
    .rules = rules,
    .print = &print,
    .serialize = serialize,
    .effects_name_destinations = true,
    .destinations = destinations,
    .windows = windows_of,
};
