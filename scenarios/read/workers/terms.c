#include "scenarios/read/workers/terms.h"

#include "scenarios/read/contracts/destinations.h"
#include "scenarios/read/workers/envelope.h"
#include "scenarios/read/workers/markers.h"
#include "sim/core/outputs.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#define BAD_MESSAGE "not JSON: " MARKER_PLACE

const struct worker_terms *worker_terms_of(const struct sink_type *sink)
{
    return hosted_type_of(sink) == NULL ? NULL : hosted_type_of(sink)->worker_or_null;
}

bool worker_has_entities(const struct worker_terms *terms)
{
    bool has = false;
    for (uint32_t i = 0; i < terms->sample_count; i++) {
        has |= terms->follows[i] > 0;
    }
    return has;
}

bool worker_has_shared_keys(const struct worker_terms *terms)
{
    bool has = worker_has_entities(terms);
    for (uint32_t i = 0; i < terms->sample_count; i++) {
        has |= worker_input_shares_key(&terms->envelopes[i]);
    }
    return has;
}

bool worker_is_judged_by(const struct worker_terms *terms, const char *oracle, bool is_usual)
{
    const struct bytes name = bytes_of_text(oracle);
    if (terms->fails_on_batches) {
        return words_equal(name, "liveness");
    }
    if (words_equal(name, "contract")) {
        return terms->input.habits.job.has_conflict || terms->has_weak_writes;
    }
    if (words_contain("at-least-once effectively-once exactly-once-write liveness", name)) {
        return is_usual;
    }
    return terms->reference_or_null != NULL &&
           (words_equal(name, "value-intact") ||
            (words_equal(name, "latest-per-key") && worker_has_shared_keys(terms)) ||
            (words_equal(name, "order-per-key") && terms->requires_order));
}

/* Each round begins one sample later, so that a bug which drops every fourth row looks like no filter. The
 * messages of an entity must keep their order, though. */
uint32_t worker_sample_of(const struct worker_terms *terms, record_id record)
{
    const uint32_t round = worker_has_entities(terms) ? 0 : (record - 1) / terms->sample_count;
    return (record - 1 + round) % terms->sample_count;
}

record_id worker_marker_of(const struct worker_terms *terms, record_id record)
{
    return record - terms->follows[worker_sample_of(terms, record)];
}

record_id worker_last_of_entity(const struct worker_terms *terms, record_id record)
{
    const record_id first = worker_marker_of(terms, record);
    record_id last = first + terms->sample_count - 1;
    while (worker_marker_of(terms, last) != first) {
        last--;
    }
    return last;
}

bool worker_sample_is_joined(const struct worker_terms *terms, uint32_t sample)
{
    return terms->input.has_joins &&
           worker_last_of_entity(terms, sample + 1) != worker_marker_of(terms, sample + 1);
}

/* --- the rows ---------------------------------------------------------------------------------- */

/* The rows of a join describe one event. */
static struct bytes with_times(struct text_pool *pool,
                               const struct worker_terms *terms,
                               const struct job_config *job,
                               record_id id,
                               struct bytes text)
{
    const record_id timed = terms->input.has_joins ? worker_marker_of(terms, id) : id;
    return sample_times_fill(
        pool, &terms->input.times, text, worker_input_time(job->log->plan_or_null, job, timed));
}

static struct feed_envelope envelope_with_times(struct text_pool *pool,
                                                const struct worker_terms *terms,
                                                const struct job_config *job,
                                                record_id id,
                                                struct feed_envelope envelope)
{
    struct feed_attribute *all =
        text_memory(pool, (size_t)envelope.attribute_count + 1, sizeof(*all));
    for (uint32_t i = 0; i < envelope.attribute_count; i++) {
        all[i] = envelope.attributes[i];
        all[i].value = with_times(pool, terms, job, id, all[i].value);
    }
    envelope.attributes = all;
    envelope.key = with_times(pool, terms, job, id, envelope.key);
    return envelope;
}

/* Some sample is always stored. */
uint32_t
worker_sample_for(const struct worker_terms *terms, const struct source_log *log, record_id id)
{
    uint32_t sample = worker_sample_of(terms, id);
    while ((log->records[id - 1].traits & RECORD_POISON_SERVICE) != 0 &&
           terms->is_filtered[sample] && !worker_has_entities(terms)) {
        sample = (sample + 1) % terms->sample_count;
    }
    return sample;
}

const struct feed_envelope *worker_envelopes(struct text_pool *pool,
                                             const struct worker_terms *terms,
                                             const struct job_config *job,
                                             nanos shift)
{
    const struct source_log *log = job->log;
    struct feed_envelope *all = text_memory(pool, (size_t)log->record_count + 1, sizeof(*all));
    for (record_id id = 1; id <= log->record_count; id++) {
        const uint32_t sample = worker_sample_for(terms, log, id);
        all[id - 1] = worker_envelope_fill(
            pool,
            worker_envelope_for(pool, terms->envelopes[sample], terms->samples[sample]),
            worker_marker_of(terms, id));
        if (terms->input.times.count > 0) {
            all[id - 1] = envelope_with_times(pool, terms, job, id, all[id - 1]);
        }
        all[id - 1].time_shift = shift - worker_input_age(log->plan_or_null, job, id);
        all[id - 1].joins =
            terms->input.has_joins && terms->follows[sample] > 0 ? worker_marker_of(terms, id) : 0;
    }
    return all;
}

/* What a join makes of an entity that lacks a row is not known, so all its rows are bad or none. */
static bool
has_bad_partner(const struct worker_terms *terms, const struct source_log *log, record_id id)
{
    const record_id first = worker_marker_of(terms, id);
    const record_id last = terms->input.has_joins ? worker_last_of_entity(terms, id) : 0;
    bool has = false;
    for (record_id other = first; other <= last && other <= log->record_count; other++) {
        has |= worker_marker_of(terms, other) == first &&
               (log->records[other - 1].traits & RECORD_POISON_SERIALIZER) != 0;
    }
    return has;
}

/* A service rejects rows by their marker, and nothing can follow a bad message. So only the first message
 * of an entity says whether its rows are rejected. */
static uint8_t
traits_of(const struct worker_terms *terms, const struct source_log *log, record_id id)
{
    const uint8_t own = log->records[id - 1].traits;
    const uint8_t first = log->records[worker_marker_of(terms, id) - 1].traits;
    if (((own | first) & RECORD_POISON_SERIALIZER) != 0 || has_bad_partner(terms, log, id)) {
        return RECORD_POISON_SERIALIZER;
    }
    const bool *withheld_or_null = log->plan_or_null->withheld_or_null;
    return (withheld_or_null != NULL && withheld_or_null[id]) ||
                   terms->is_filtered[worker_sample_for(terms, log, id)]
               ? RECORD_SKIPPED
               : first & RECORD_POISON_SERVICE;
}

static enum err make_row(struct build *build,
                         const struct worker_terms *terms,
                         record_id id,
                         struct source_record *record)
{
    const struct source_record *like = &build->log->records[id - 1];
    const uint32_t sample = worker_sample_for(terms, build->log, id);
    const uint8_t traits = traits_of(terms, build->log, id);
    const bool is_bad = traits == RECORD_POISON_SERIALIZER;
    const record_id marker = is_bad ? id : worker_marker_of(terms, id);
    struct text_pool scratch = {0};
    const struct bytes timed =
        with_times(&scratch, terms, &build->config->job, id, terms->samples[sample]);
    const struct bytes row =
        markers_fill(&scratch, is_bad ? BYTES_LITERAL(BAD_MESSAGE) : timed, marker);
    const struct bytes key =
        markers_fill(&scratch, BYTES_LITERAL(MARKER_PLACE), worker_marker_of(terms, id));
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
        hosted_model_set(&model, "destinations", BYTES_LITERAL("gs:// s3://"));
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
    struct outputs *outputs = scenario_take(build->reader->memory, sizeof(*outputs));
    if (outputs == NULL) {
        return reader_out_of_memory(build->reader);
    }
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
    return terms->source == FEED_TOPIC && !terms->is_in_real_time && !terms->input.runs_alone;
}
