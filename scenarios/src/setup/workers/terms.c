#include "scenarios/src/setup/workers/terms.h"

#include "scenarios/src/base/buffer.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/hosted/destinations.h"
#include "scenarios/src/setup/workers/effects/reference.h"
#include "scenarios/src/setup/workers/envelope.h"
#include "scenarios/src/setup/workers/markers.h"
#include "sim/outputs.h"
#include "sim/reading.h"
#include "sinks/base/digest.h"

#define BAD_MESSAGE "not JSON: " MARKER_PLACE

const struct worker_terms *worker_terms_of(const struct sink_type *sink)
{
    return hosted_type_of(sink) == NULL ? NULL : hosted_type_of(sink)->worker_or_null;
}

bool worker_has_shared_keys(const struct worker_terms *terms)
{
    bool has = false;
    for (uint32_t i = 0; i < terms->sample_count; i++) {
        has |= worker_input_shares_key(&terms->envelopes[i]);
    }
    return has;
}

bool worker_is_judged_by(const struct worker_terms *terms, const char *oracle, bool is_usual)
{
    const struct reference *reference = terms->reference_or_null;
    const struct bytes name = bytes_of_text(oracle);
    if (words_contain("at-least-once effectively-once exactly-once-write liveness", name)) {
        return is_usual;
    }
    return reference != NULL &&
           (words_equal(name, "value-intact") ||
            (words_equal(name, "latest-per-key") && worker_has_shared_keys(terms)) ||
            (words_equal(name, "order-per-key") && reference->flags.requires_order));
}

/* Each round begins one sample later, so that a bug which drops every fourth row looks like no filter. */
uint32_t worker_sample_of(const struct worker_terms *terms, record_id record)
{
    return (record - 1 + (record - 1) / terms->sample_count) % terms->sample_count;
}

/* --- the rows ---------------------------------------------------------------------------------- */

/* Some sample is always stored. */
uint32_t
worker_sample_for(const struct worker_terms *terms, const struct source_log *log, record_id id)
{
    uint32_t sample = worker_sample_of(terms, id);
    while ((log->records[id - 1].traits & RECORD_POISON_SERVICE) != 0 &&
           terms->is_filtered[sample]) {
        sample = (sample + 1) % terms->sample_count;
    }
    return sample;
}

const struct feed_envelope *worker_envelopes(struct text_pool *pool,
                                             const struct worker_terms *terms,
                                             const struct source_log *log,
                                             nanos shift)
{
    struct feed_envelope *all = text_memory(pool, (size_t)log->record_count + 1, sizeof(*all));
    for (record_id id = 1; id <= log->record_count; id++) {
        all[id - 1] =
            worker_envelope_fill(pool, terms->envelopes[worker_sample_for(terms, log, id)], id);
        all[id - 1].time_shift = shift;
    }
    return all;
}

static enum err make_row(struct build *build,
                         const struct worker_terms *terms,
                         record_id id,
                         struct source_record *record)
{
    const struct source_record *like = &build->log->records[id - 1];
    const uint32_t sample = worker_sample_for(terms, build->log, id);
    const bool is_bad = (like->traits & RECORD_POISON_SERIALIZER) != 0;
    const uint8_t traits = is_bad                       ? RECORD_POISON_SERIALIZER
                           : terms->is_filtered[sample] ? RECORD_SKIPPED
                                                        : like->traits & RECORD_POISON_SERVICE;
    struct text_pool scratch = {0};
    const struct bytes row =
        markers_fill(&scratch, is_bad ? BYTES_LITERAL(BAD_MESSAGE) : terms->samples[sample], id);
    const struct bytes key = markers_fill(&scratch, BYTES_LITERAL(MARKER_PLACE), id);
    *record = (struct source_record){.record = like->record,
                                     .digest = digest_bytes(row),
                                     .traits = traits,
                                     .is_optional = traits != 0};
    build->log->has_rejected |= traits == RECORD_POISON_SERVICE;
    enum err err = reader_copy(build->reader, row, &record->record.value);
    err = err == ERR_OK ? reader_copy(build->reader, key, &record->record.key) : err;
    text_pool_fini(&scratch);
    return err;
}

static enum err make_rows(struct build *build, const struct worker_terms *terms)
{
    struct source_log *log = build->log;
    struct source_record *records =
        scenario_take(build->reader->memory, log->record_count * sizeof(*records));
    if (records == NULL) {
        return reader_out_of_memory(build->reader);
    }
    enum err err = ERR_OK;
    for (record_id id = 1; err == ERR_OK && id <= log->record_count; id++) {
        err = make_row(build, terms, id, &records[id - 1]);
        err = err == ERR_OK
                  ? worker_input_shape(build, terms, worker_sample_for(terms, log, id), records, id)
                  : err;
    }
    log->records = records;
    log->equal_payloads = false;
    log->by_key = true;
    log->json_rows = true;
    return err;
}

/* --- what was stored --------------------------------------------------------------------------- */

/* The row, or if it has no marker, its fields with their base64 decoded. */
static struct bytes opened(struct text_pool *pool, struct bytes row)
{
    struct bytes rest = row;
    if (markers_next(&rest) != 0) {
        return row;
    }
    const struct part part = parts_of_message(pool, row);
    struct buffer texts = {0};
    for (uint32_t i = 0; i < part.count; i++) {
        buffer_append(&texts, part.fields[i].text);
        buffer_append(&texts, BYTES_LITERAL(" "));
    }
    row = (struct bytes){(const uint8_t *)text_copy(pool, buffer_bytes(&texts)), texts.size};
    buffer_fini(&texts);
    return row;
}

/* One stored row may have a marker in several fields, and the markers of several records. */
static void add_records(const struct source_log *log, struct bytes row, struct buffer *found)
{
    const uint32_t first = BUFFER_COUNT(found, struct model_content);
    const uint64_t digest = digest_bytes(row);
    struct text_pool scratch = {0};
    row = opened(&scratch, row);
    for (record_id id = markers_next(&row); id != 0; id = markers_next(&row)) {
        bool is_new = id <= log->record_count;
        for (uint32_t i = first; is_new && i < BUFFER_COUNT(found, struct model_content); i++) {
            is_new = BUFFER_AT(found, struct model_content, i)->record != id;
        }
        if (is_new) {
            *BUFFER_ADD(found, struct model_content) =
                (struct model_content){.record = id, .digest = digest};
        }
    }
    text_pool_fini(&scratch);
}

/* The value may be of any service, and its payload may be compressed or hold many rows. */
static struct buffer records_in(const struct source_log *log, struct bytes value)
{
    static const struct served_service *const carriers[] = {
        &served_storage, &served_pubsub, &served_kafka, &served_cloudtasks};
    struct text_pool scratch = {0};
    struct buffer found = {0};
    for (size_t i = 0; i < ARRAY_COUNT(carriers) && found.size == 0; i++) {
        const struct stored_record whole = {.service = carriers[i], .value = value};
        const struct payload payload =
            payload_read(&scratch, keys_payload(&scratch, &whole), &(struct payload_hints){0});
        for (uint32_t k = 0; payload.kind == PAYLOAD_ROWS && k < payload.rows.count; k++) {
            add_records(log, payload.rows.items[k], &found);
        }
    }
    if (found.size == 0) {
        add_records(log, value, &found);
    }
    text_pool_fini(&scratch);
    return found;
}

static struct model_content
content_of(void *context, struct world *world, struct bytes value, uint64_t digest)
{
    struct buffer found = records_in(context, value);
    struct reading_pack pack = {.count = BUFFER_COUNT(&found, struct model_content)};
    struct model_content content = {.digest = digest};
    if (pack.count > 0) {
        pack.rows = BUFFER_AT(&found, struct model_content, 0);
        content = pack.count == 1 ? pack.rows[0] : reading_add_pack(world, digest, pack);
    }
    buffer_fini(&found);
    return content;
}

static record_id identify(void *context, struct bytes value, uint64_t digest)
{
    (void)digest;
    struct buffer found = {0};
    add_records(context, value, &found);
    const record_id id = BUFFER_COUNT(&found, struct model_content) == 1
                             ? BUFFER_AT(&found, struct model_content, 0)->record
                             : 0;
    buffer_fini(&found);
    return id;
}

static void explain(const void *context, struct bytes value, struct byte_writer *writer)
{
    (void)context;
    (void)value;
    byte_writer_text(writer, "it has the marker of no row");
}

/* --- the models -------------------------------------------------------------------------------- */

/* Every model starts without resources, as under `serve`. They are created when they are first used. */
static enum err
start_empty(struct build *build, const struct served_service *served, struct run_service *service)
{
    const struct model_type *type = service->type;
    const struct option_table table = {type->name, type->options, type->option_count};
    struct hosted_model model = {
        .type = type,
        .options =
            scenario_take(build->reader->memory, type->option_count * sizeof(*model.options))};
    if (model.options == NULL) {
        return reader_out_of_memory(build->reader);
    }
    const struct sink_option_value *defaults = NULL;
    json_t *json = json_loads(served->default_options, 0, NULL);
    const enum err err = options_read(build->reader, "models", &table, json, &defaults);
    json_decref(json);
    for (size_t i = 0; err == ERR_OK && i < type->option_count; i++) {
        model.options[i] = service->options[i].given ? service->options[i] : defaults[i];
    }
    if (served == &served_storage) {
        hosted_model_set(&model, "destinations", bytes_of_text(served->destination_scheme));
    }
    service->options = model.options;
    return err;
}

static enum err
prepare_models(struct build *build, const struct worker_terms *terms, struct outputs *outputs)
{
    struct run_config *config = build->config;
    enum err err = ERR_OK;
    *outputs = *config->outputs_or_null;
    config->outputs_or_null = outputs;
    const uint32_t no_letters =
        terms->reference_or_null != NULL ? UINT32_MAX : terms->copying_services;
    for (uint32_t i = 0; i < config->service_count; i++) {
        for (uint32_t k = 0; err == ERR_OK && k < SERVED_COUNT; k++) {
            if (served_services[k]->model == config->services[i].type) {
                outputs->letter_services |= (~no_letters >> k & 1) << i;
                err = start_empty(build, served_services[k], &config->services[i]);
            }
        }
    }
    return err;
}

static enum err refuse_unsupported(const struct build *build)
{
    if (build->log->record_count > MARKER_ROWS_MAX) {
        return build_reject(build, "workload.records", "too many", "up to 29999, for a worker");
    }
    if (job_subtasks_max(&build->config->job) > WORKER_INSTANCES_MAX) {
        return build_reject(build, "engine.subtasks", "too many", "1 or 2, for a worker");
    }
    return build_number(build, FIELD_BUDGETS_STALL) == 0
               ? build_reject(build, "budgets.stall", "0", "how long a worker may keep a row")
               : ERR_OK;
}

enum err worker_wire(struct build *build, const struct hosted_type *type)
{
    struct run_config *config = build->config;
    struct reading_rules *rules = scenario_take(build->reader->memory, sizeof(*rules));
    struct outputs *outputs = scenario_take(build->reader->memory, sizeof(*outputs));
    if (rules == NULL || outputs == NULL) {
        return reader_out_of_memory(build->reader);
    }
    *rules = (struct reading_rules){.context = build->log,
                                    .service = build->target,
                                    .content_of = content_of,
                                    .explain = explain,
                                    .reads_all_services = true,
                                    .keeps_envelopes = true};
    config->reading_or_null = rules;
    config->identify = identify;
    config->identify_context = build->log;
    config->job.is_worker = true;
    config->facts.is_worker = true;
    enum err err = refuse_unsupported(build);
    err = err == ERR_OK ? worker_input_plan(build, type->worker_or_null) : err;
    err = err == ERR_OK ? make_rows(build, type->worker_or_null) : err;
    err = err == ERR_OK ? hosted_destinations_attach(build, type, type->key) : err;
    config->facts.destination_count = 0; /* only the worker knows in which one a row belongs */
    return err == ERR_OK ? prepare_models(build, type->worker_or_null, outputs) : err;
}

bool worker_may_freeze(const struct worker_terms *terms)
{
    return terms->source == FEED_TOPIC && !terms->is_in_real_time && !terms->input.runs_alone &&
           terms->reference_or_null != NULL && terms->reference_or_null->flags.requires_latest;
}
