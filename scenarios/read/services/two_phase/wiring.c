/* The descriptors of the broker, the file system and the database: how a record is serialized, what
 * the oracles may assume, and what `check` varies. */
#include "scenarios/read/services/wiring.h"

#include "models/two_phase/target.h"
#include "sinks/base/format.h"
#include "sinks/port/broker.h"
#include "sinks/port/database.h"
#include "sinks/port/files.h"
#include "sinks/port/kafka.h"

#include <inttypes.h>

static void serialize_record(const struct wiring_input *input,
                             const struct source_record *source,
                             struct byte_writer *writer)
{
    (void)input;
    const struct broker_record record = {.key = source->record.key, .value = source->record.value};
    port_encode(&broker_record_message, &record, writer);
}

static void serialize_kafka_record(const struct wiring_input *input,
                                   const struct source_record *source,
                                   struct byte_writer *writer)
{
    (void)input;
    const struct kafka_record record = {.key = source->record.key,
                                        .has_key = source->record.key.size > 0,
                                        .value = source->record.value,
                                        .has_value = true};
    port_encode(&kafka_record_message, &record, writer);
}

static void serialize_line(const struct wiring_input *input,
                           const struct source_record *source,
                           struct byte_writer *writer)
{
    (void)input;
    port_encode(&files_line_message, &(struct files_line){.value = source->record.value}, writer);
}

/* The key is the source position, which a replay reproduces. */
static void serialize_row(const struct wiring_input *input,
                          const struct source_record *source,
                          struct byte_writer *writer)
{
    (void)input;
    const struct sink_record *record = &source->record;
    uint8_t key[32];
    const struct database_row row = {
        .key =
            format_into(key, sizeof(key), "%" PRIu32 ":%" PRIu64, record->split, record->position),
        .value = record->value,
    };
    port_encode(&database_row_message, &row, writer);
}

static struct bytes destinations(const struct wiring_input *input)
{
    const struct port_service *service = input->model->service;
    const char *key = service == &database_service ? "table"
                      : service == &files_service  ? "directory"
                                                   : "topic";
    const struct sink_option_table table = wiring_sink_options(input);
    const struct bytes name = wiring_option_text(&table, key);
    return name.size > 0 ? name : BYTES_LITERAL("out");
}

static void windows_of(const struct wiring_input *input, struct wiring_windows *windows)
{
    const struct sink_option_table table = wiring_sink_options(input);
    const bool is_staged = input->sink->committer_or_null != NULL;
    const nanos timeout = wiring_option(&table, "request_timeout", SECONDS(60));
    const nanos backoff = wiring_option(&table, "retry_max_backoff", SECONDS(10));
    const uint64_t attempts = wiring_option(&table, "retry_max_attempts", 0);
    const nanos attempt = nanos_add(timeout, nanos_add(backoff, backoff / 4));
    *windows = (struct wiring_windows){
        .request_timeout = timeout,
        .residence = nanos_mul(attempt, attempts == 0 ? 8 : attempts),
        .retry = {{wiring_option(&table, "retry_initial_backoff", 0), backoff, (uint32_t)attempts}},
        .resources = {.recovers = true},
        .send_within = is_staged ? 0 : wiring_option(&table, "linger", 0),
        .commit_requests = is_staged ? 1 : 0,
        .writer_waits = is_staged,
    };
}

static void windows_of_broker(const struct wiring_input *input, struct wiring_windows *windows)
{
    const struct sink_option_table table = wiring_sink_options(input);
    windows_of(input, windows);
    windows->recovery_window = wiring_option(&table, "transaction_timeout", 0);
    windows->control_methods = UINT64_C(1) << broker_init_method.id | UINT64_C(1)
                                                                          << broker_list_method.id;
}

/* An entry without content is about a transaction, or about the other producer's record. */
static void
print_effect(const struct journal_entry *entry, const char *resource, struct byte_writer *writer)
{
    static const char *const endings[] = {
        [TARGET_CAUSE_NONE] = "now awaits a commit or abort",
        [TARGET_COMMITTED] = "was committed",
        [TARGET_ABORTED] = "was discarded",
        [TARGET_TIMED_OUT] = "timed out and was discarded",
        [TARGET_HEURISTIC] = "was resolved from outside the job",
        [TARGET_DISCONNECTED] = "was rolled back when its session ended",
    };
    if (entry->value != 0) {
        return;
    }
    if (entry->kind == WORLD_HIDDEN || entry->kind == WORLD_VISIBLE) {
        format_append(writer,
                      "another producer's record in %s %s",
                      resource,
                      entry->kind == WORLD_HIDDEN ? "was committed" : "became readable");
    } else if (entry->kind == WORLD_CREATED || entry->kind == WORLD_REMOVED ||
               entry->kind == WORLD_EXPIRED) {
        format_append(writer, "%s %s", resource, endings[entry->code]);
    }
}

static const struct print_label labels[] = {{"transactional_id", "id"},
                                            {"transactional_ids", "ids"},
                                            {"producer_id", NULL},
                                            {"rules", NULL},
                                            {"modified_ms", NULL},
                                            {NULL, NULL}};
static const struct wiring_print print = {.labels = labels, .effect = print_effect};

/* Sequence number 0 matters, and would be left out as a default. */
static void summarize_produce(const struct kafka_produce_request *request,
                              struct byte_writer *writer)
{
    for (uint32_t i = 0; i < request->batches.count; i++) {
        const struct kafka_batch *batch = request->batches.items[i];
        if (i == 0 && batch->producer_id != 0) {
            format_append(writer,
                          " producer_id=%" PRIu64 " epoch=%" PRIu32,
                          batch->producer_id,
                          batch->epoch);
        }
        format_append(writer, " %.*s/%" PRIu32, FORMAT_BYTES(batch->topic), batch->partition);
        if (batch->producer_id != 0) {
            format_append(writer, " sequence=%" PRIu32, batch->sequence);
        }
    }
    if (request->transactional_id.size > 0) {
        format_append(writer, " id=%.*s", FORMAT_BYTES(request->transactional_id));
    }
}

/* Each partition of a response, as "orders/2: NOT_LEADER_OR_FOLLOWER". */
static void
summarize_kafka(const struct port_message *message, const void *value, struct byte_writer *writer)
{
    if (message == &kafka_produce_request_message) {
        summarize_produce(value, writer);
    }
    const struct kafka_results *results = value;
    for (uint32_t i = 0; message == &kafka_results_message && i < results->partitions.count; i++) {
        const struct kafka_result *result = results->partitions.items[i];
        const char *error = broker_error_name(result->error);
        format_append(writer,
                      "%s%.*s/%" PRIu32 ": %s",
                      i == 0 ? "" : ", ",
                      FORMAT_BYTES(result->topic),
                      result->index,
                      error == NULL ? "NONE" : error);
    }
}

static void print_kafka_effect(const struct journal_entry *entry,
                               const char *resource,
                               struct byte_writer *writer)
{
    if (entry->kind == WORLD_REMOVED && entry->code == TARGET_CAUSE_NONE) {
        format_append(writer, "a tombstone for %s was written", resource);
    } else if (entry->kind == WORLD_VISIBLE && entry->value == 0 && entry->request != 0) {
        format_append(writer, "a record without a value was appended to %s", resource);
    } else {
        print_effect(entry, resource, writer);
    }
}

static enum print_meaning meaning_of_kafka(const struct port_message *message, const void *value)
{
    const struct kafka_results *results = value;
    for (uint32_t i = 0; message == &kafka_results_message && i < results->partitions.count; i++) {
        const struct kafka_result *result = results->partitions.items[i];
        if (result->error != 0) {
            return PRINT_FAILS;
        }
    }
    return PRINT_PLAIN;
}

static const struct print_label kafka_labels[] = {{"transactional_id", "id"},
                                                  {"key", NULL},
                                                  {"value", NULL},
                                                  {"timestamps", NULL},
                                                  {"wire_bytes", NULL},
                                                  {"is_transactional", NULL},
                                                  {"acks", NULL},
                                                  {NULL, NULL}};
static const char *const kafka_record_fields[] = {"records", NULL};
static const struct wiring_print kafka_print = {.labels = kafka_labels,
                                                .record_fields = kafka_record_fields,
                                                .effect = print_kafka_effect,
                                                .summary = summarize_kafka,
                                                .meaning = meaning_of_kafka,
                                                .has_transactions = true};

/* With $lossy=yes the target may lose a checkpointed transaction. The sink must then fail the job
 * instead of hiding the loss. With $overlap=yes restarts are quick and checkpoints slow, so that
 * a recovery meets the requests and pending transactions of other attempts. */
static const struct wiring_rule shared_rules[] = {
    {.set = "model.other_job=-|true oracles+=other-jobs-unharmed"},
    {.when = "committer!=none", .set = "oracles+=handle-safe"},
    {.when = "committer!=none $plan=recover", .set = "$lossy=no*4|yes"},
    {.scope = "lost-transaction",
     .condition = "a checkpointed transaction that the target has lost stops the job, unless "
                  "skip_lost_transactions hides the loss",
     .when = "$lossy=yes",
     .set = "stop_reasons+=expired option.skip_lost_transactions=false "
            "oracles-=at-least-once,exactly-once-write"},
    {.when = "$lossy=no workload.records<41", .set = "$overlap=no*2|yes"},
    {.when = "$overlap=yes",
     .set = "faults.kinds=order,latency,service,request_lost,applied_later,crash,restore,zombie "
            "faults.cap_total=12 faults.caps.crash=4 faults.caps.zombie=3 engine.zombies=true "
            "engine.chained=false engine.restart.delay=1ms..50ms engine.detection=- "
            "engine.checkpoint.duration=500ms..3s"},
    /* The protocol must survive a request that outlives its deadline; only its clean-up need not. */
    {.when = "committer!=none $lossy=no $plan!=absorb workload.records<41",
     .set = "$late=no*5|yes"},
    {.when = "$late=yes",
     .set =
         "link.late_effect_max=3s..12s option.request_timeout=2s "
         "engine.checkpoint.duration=1s..10s|10s faults.kinds=order,applied_later|@faults.kinds"},
    {.scope = "late-leftovers",
     .condition =
         "a request that takes effect after its deadline may leave a transaction or file behind",
     .when = "$late=yes",
     .set = "oracles-=no-leak,no-expiry"},
    /* Half of the submissions that would repeat a job id while zombies run get a new one. */
    {.when = "committer!=none engine.fixed_job_id=true faults.kinds=zombie|pause",
     .set = "$same_id=no|yes"},
    {.scope = "new-job-id",
     .condition = "a new submission has a job id of its own, or the old processes have stopped",
     .when = "$same_id=yes",
     .set = "faults.kinds-=zombie,pause",
     .without = "engine.repeats_numbers=true",
     .hazard = "of a fixed job id: a zombie takes a new submission's attempts for earlier ones"},
    {.scope = "new-job-id",
     .when = "committer!=none engine.fixed_job_id=true faults.kinds=zombie|pause $same_id=no",
     .set = "engine.fixed_job_id=false"},
    {.scope = "no-abandoned-savepoint",
     .condition = "falling back to an earlier checkpoint aborts a savepoint's transactions, so "
                  "that savepoint is not restored afterwards",
     .when = "committer!=none engine.savepoint.at!=never",
     .set = "oracles-=handle-safe"},
    {0},
};

static const struct wiring_rule broker_rules[] = {
    {.set = "option.partitions=1..4*7|64 model.marker_lag=-|1ms..1s oracles+=no-expiry"},
    {.scope = "transaction-timeout",
     .condition =
         "transaction_timeout outlasts a checkpoint and the longest recovery (see `timing`)",
     .set = "option.transaction_timeout=20d model.transaction_max_timeout=20d "
            "model.transactional_id_expiration=60d",
     .without = "option.transaction_timeout=1s..1m"},
    /* The whole job is down for those days; otherwise its checkpoint timer would use up the run. */
    {.when = "$lossy=yes",
     .set = "engine.downtimes=short,after_window faults.kinds-=pause $regions=no"},
    {.scope = "lost-transaction", .when = "$lossy=yes", .set = "oracles-=no-expiry"},
    {.scope = "ordered-splits",
     .condition = "offsets in the transaction need each split to reach one subtask, in order",
     .when = "sink.type=broker-consume-produce",
     .set = "engine.routing=forward engine.barriers=-"},
    {.scope = "stable-offsets",
     .condition = "with offsets in the transaction, the retry budget outlasts the recovery of "
                  "pending transactions",
     .when = "sink.type=broker-consume-produce",
     .set =
         "option.retry_max_attempts=- option.retry_initial_backoff=- option.retry_max_backoff=-"},
    {.scope = "one-submission",
     .condition = "with offsets in the transaction, a job is resubmitted only under a new id and "
                  "after its old processes have stopped",
     .when = "sink.type=broker-consume-produce",
     .set = "$resubmit=no|yes"},
    {.scope = "one-submission",
     .when = "sink.type=broker-consume-produce $resubmit=no",
     .set = "$redeploy=no engine.savepoint.at=-"},
    {.scope = "one-submission",
     .when = "$resubmit=yes",
     .set = "faults.kinds-=zombie,pause engine.fixed_job_id=false"},
    {.when = "$resubmit=yes $plan!=absorb $bad=no", .set = "engine.stateless_restores=-|beginning"},
    {.when = "engine.stateless_restores=beginning", .set = "$regions=no"},
    {.scope = "discarded-state",
     .condition = "a restart without state may abort the transactions of that state",
     .when = "sink.type=broker-consume-produce engine.stateless_restores=beginning",
     .set = "oracles-=handle-safe"},
    {0},
};

static const struct wiring_rule files_rules[] = {
    {.scope = "files-kept",
     .condition = "nobody else deletes or moves a file before the next checkpoint completes",
     .when = "committer!=none",
     .set = "model.cleaner=-",
     .without = "model.cleaner=true"},
    {.when = "$lossy=yes", .set = "model.cleaner=true"},
    {.when = "sink.type=files-manifest", .set = "reader=manifest*3|-"},
    {0},
};

static const struct wiring_rule database_rules[] = {
    {.scope = "durable-prepare",
     .condition = "a prepared transaction survives a disconnect, and nobody else rolls it back",
     .when = "committer!=none",
     .set = "model.prepared=-*2|heuristic_commit",
     .without = "model.prepared=manual_rollback|heuristic_rollback|lost_on_disconnect"},
    {.when = "$lossy=yes",
     .set = "model.prepared=manual_rollback|heuristic_rollback|lost_on_disconnect"},
    {.set = "oracles+=value-stable"},
    RULE_TIMELY_SEND("linger committer=none"),
    {.scope = "deterministic-values",
     .condition = "without transactions, a replay must compute the same row",
     .when = "committer=none",
     .set = "option.processing_time=false",
     .without = "option.processing_time=true"},
    {0},
};

const struct wiring wiring_broker = {
    .service = &broker_service,
    .print = &print,
    .shared_rules = shared_rules,
    .rules = broker_rules,
    .serialize = serialize_record,
    .destinations = destinations,
    .windows = windows_of_broker,
};

const struct wiring wiring_kafka = {
    .service = &kafka_service,
    .print = &kafka_print,
    .serialize = serialize_kafka_record,
    .destinations = destinations,
    .windows = windows_of,
};

const struct wiring wiring_files = {
    .service = &files_service,
    .print = &print,
    .shared_rules = shared_rules,
    .rules = files_rules,
    .serialize = serialize_line,
    .destinations = destinations,
    .windows = windows_of,
};

const struct wiring wiring_database = {
    .service = &database_service,
    .print = &print,
    .shared_rules = shared_rules,
    .rules = database_rules,
    .serialize = serialize_row,
    .destinations = destinations,
    .windows = windows_of,
};
