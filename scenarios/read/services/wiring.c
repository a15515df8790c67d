/* The user's code of a scenario. A record is found by its split and position, which say nothing of
 * its content; what the serializer returns for it was made when the scenario was read. */
#include "scenarios/read/services/wiring.h"

#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/services/catalogue.h"
#include "sim/core/prefetch.h"
#include "sinks/base/digest.h"

#include <stdio.h>
#include <string.h>

const struct wiring *wiring_of(const struct port_service *service)
{
    for (size_t i = 0; i < all_service_count; i++) {
        const struct wiring *wiring = all_services[i]->wiring_or_null;
        if (wiring != NULL && wiring->service == service) {
            return wiring;
        }
    }
    return NULL;
}

/* --- options ------------------------------------------------------------------------------------- */

static bool service_has_option(const struct port_service *service, const char *key)
{
    for (size_t i = 0; i < catalogue_sink_count; i++) {
        const struct sink_type *sink = catalogue_sinks[i];
        for (size_t k = 0; sink->service == service && k < sink->option_count; k++) {
            if (strcmp(sink->options[k].key, key) == 0) {
                return true;
            }
        }
    }
    return false;
}

bool wiring_may_lack(const struct sink_option_table *table, const char *key)
{
    bool is_built_in = false;
    for (size_t i = 0; i < catalogue_sink_count; i++) {
        if (catalogue_sinks[i]->options == table->options) {
            is_built_in = true;
            if (service_has_option(catalogue_sinks[i]->service, key)) {
                return true;
            }
        }
    }
    for (size_t i = 0; i < catalogue_model_count; i++) {
        is_built_in = is_built_in || catalogue_models[i]->options == table->options;
    }
    return !is_built_in || table->count == 0;
}

static const struct sink_option_value *find_option(const struct sink_option_table *table,
                                                   const char *key)
{
    for (size_t i = 0; i < table->count; i++) {
        const char *other = table->options[i].key;
        /* Some serializers ask for options with every record. */
        if (other[0] == key[0] && other[1] == key[1] && strcmp(other, key) == 0) {
            return &table->values[i];
        }
    }
    CHECK_SLOW(wiring_may_lack(table, key));
    return NULL;
}

uint64_t wiring_option(const struct sink_option_table *table, const char *key, uint64_t fallback)
{
    const struct sink_option_value *value = find_option(table, key);
    return value == NULL ? fallback : value->number;
}

struct bytes wiring_option_text(const struct sink_option_table *table, const char *key)
{
    const struct sink_option_value *value = find_option(table, key);
    return value == NULL ? bytes_of_text("") : value->text;
}

static uint64_t
prefixed_option(const struct sink_option_table *table, const char *prefix, const char *rest)
{
    char key[64];
    (void)snprintf(key, sizeof(key), "%s_%s", prefix, rest);
    return wiring_option(table, key, 0);
}

nanos wiring_linger(const struct sink_option_table *table, const char *key)
{
    const nanos delay = wiring_option(table, key, TIME_NEVER);
    return delay == TIME_NEVER ? 0 : delay + 1;
}

struct judge_retry wiring_retry(const struct sink_option_table *table, const char *prefix)
{
    return (struct judge_retry){prefixed_option(table, prefix, "initial_backoff"),
                                prefixed_option(table, prefix, "max_backoff"),
                                (uint32_t)prefixed_option(table, prefix, "max_attempts")};
}

nanos wiring_retry_time(const struct judge_retry *retry, nanos attempt)
{
    nanos total = 0;
    uint32_t left = retry->attempts_max - (retry->attempts_max > 0);
    for (nanos pause = retry->initial; left > 0 && pause > 0 && pause < retry->max; left--) {
        total = nanos_add(total, pause);
        pause = nanos_mul(pause, 2);
    }
    total = nanos_add(total, nanos_mul(retry->max, left));
    return nanos_add(nanos_scale(total, (struct ratio){5, 4}),
                     nanos_mul(attempt, retry->attempts_max));
}

uint32_t wiring_word_count(struct bytes text)
{
    uint32_t count = 0;
    while (bytes_next_word(&text).size > 0) {
        count++;
    }
    return count;
}

/* --- the user's code ----------------------------------------------------------------------------- */

/* Index + 1 of the record in the log, or 0 when it is not from there. */
static record_id record_of(const struct wiring_context *context, const struct sink_record *record)
{
    const struct source_log *log = context->input.log;
    if (record->split >= log->split_count) {
        return 0;
    }
    const uint32_t start = log->split_starts[record->split];
    const uint32_t count = log->split_starts[record->split + 1] - start;
    const uint64_t index = source_log_index(log, record);
    return index < count ? start + (uint32_t)index + 1 : 0;
}

static enum sink_user_result
resolve(void *user, const struct sink_record *record, struct bytes *destination)
{
    const struct wiring_context *context = user;
    if (context->destination_count == 0) {
        return SINK_USER_NONE;
    }
    const record_id id = record_of(context, record);
    const uint8_t traits = id == 0 ? 0 : context->input.log->records[id - 1].traits;
    if ((traits & RECORD_POISON_RESOLVER) != 0) {
        return SINK_USER_FAILED;
    }
    if ((traits & RECORD_UNROUTABLE) != 0) {
        *destination = context->input.log->records[id - 1].record.value;
        return SINK_USER_UNROUTABLE;
    }
    const uint32_t index = context->input.by_split ? record->split % context->destination_count : 0;
    *destination = context->destinations[index];
    return SINK_USER_OK;
}

static enum sink_user_result serialize(void *user,
                                       const struct sink_record *record,
                                       struct bytes destination,
                                       struct bytes *payload)
{
    (void)destination;
    const struct wiring_context *context = user;
    const record_id id = record_of(context, record);
    if (id == 0) {
        return SINK_USER_FAILED;
    }
    const uint8_t traits = context->input.log->records[id - 1].traits;
    if ((traits & RECORD_POISON_SERIALIZER) != 0) {
        return SINK_USER_FAILED;
    }
    if ((traits & RECORD_SKIPPED) != 0) {
        return SINK_USER_NONE;
    }
    *payload = context->payloads[id - 1];
    prefetch_ahead(&context->payloads[id - 1], CACHE_LINE);
    prefetch_ahead(payload->data, payload->size + CACHE_LINE); /* the next ones were made next */
    prefetch_ahead(payload->data, payload->size + 2 * CACHE_LINE);
    return SINK_USER_OK;
}

/* Of code that is no function of its record: what went through before fails now. */
static enum sink_user_result serialize_again(void *user,
                                             const struct sink_record *record,
                                             struct bytes destination,
                                             struct bytes *payload)
{
    const struct wiring_context *context = user;
    const record_id id = record_of(context, record);
    const bool fails =
        id != 0 && (context->input.log->records[id - 1].traits & RECORD_POISON_AGAIN) != 0;
    return fails ? SINK_USER_FAILED : serialize(user, record, destination, payload);
}

static enum sink_user_result
extract_id(void *user, const struct sink_record *record, struct bytes *key)
{
    const struct wiring_context *context = user;
    const record_id id = record_of(context, record);
    if (id == 0 || (context->input.log->records[id - 1].traits & RECORD_POISON_EXTRACTOR) != 0) {
        return SINK_USER_FAILED;
    }
    *key = record->key;
    return record->key.size == 0 ? SINK_USER_NONE : SINK_USER_OK;
}

void wiring_serialize_plain(const struct wiring_input *input,
                            const struct source_record *source,
                            struct byte_writer *writer)
{
    (void)input;
    byte_writer_bytes(writer, source->record.value);
}

struct bytes wiring_destinations_plain(const struct wiring_input *input)
{
    (void)input;
    return BYTES_LITERAL("out");
}

void wiring_windows_plain(const struct wiring_input *input, struct wiring_windows *windows)
{
    (void)input;
    *windows = (struct wiring_windows){.request_timeout = SECONDS(60), .residence = MINUTES(10)};
}

enum wiring_version wiring_version_of(const struct wiring_input *input,
                                      const struct sink_record *record)
{
    return input->grows_at > 0 && source_log_index(input->log, record) >= input->grows_at
               ? WIRING_VERSION_GROWN
               : WIRING_VERSION_FIRST;
}

/* What has grown stays so: records of other splits that are older come with what is missing left out. */
static enum sink_user_result describe(void *user,
                                      const struct sink_record *record_or_null,
                                      struct bytes destination,
                                      uint64_t *version,
                                      struct bytes *description)
{
    (void)destination;
    const struct wiring_context *context = user;
    const uint64_t newest =
        context->input.grows_at > 0 ? WIRING_VERSION_GROWN : WIRING_VERSION_FIRST;
    const uint64_t own =
        record_or_null == NULL ? newest : wiring_version_of(&context->input, record_or_null);
    *version = *version > own ? *version : own;
    CHECK(*version < WIRING_VERSION_END);
    *description = context->descriptions[*version];
    return SINK_USER_OK;
}

uint64_t wiring_chunk_requests(const struct wiring_context *context, uint64_t chunk_bytes)
{
    uint64_t requests = 0;
    for (uint32_t i = 0; chunk_bytes > 0 && i < context->input.log->record_count; i++) {
        /* The service may keep little more than half of a chunk. */
        requests += 2 * (context->payloads[i].size / chunk_bytes);
    }
    return requests;
}

/* --- recognising --------------------------------------------------------------------------------- */

/* Dead letters hold a record's value or its payload: both are in the index. */
record_id wiring_identify(void *context, struct bytes value, uint64_t digest)
{
    (void)value;
    const struct wiring_context *wired = context;
    return record_index_find(&wired->index, digest);
}

/* --- making it ----------------------------------------------------------------------------------- */

static enum err make_payload(struct reader *reader,
                             const struct wiring *wiring,
                             const struct wiring_input *input,
                             uint32_t index,
                             struct bytes *payload)
{
    const struct source_record *record = &input->log->records[index];
    struct byte_writer measure;
    byte_writer_init(&measure, NULL, 0);
    wiring->serialize(input, record, &measure);
    uint8_t *memory = scenario_take(reader->memory, measure.size);
    if (memory == NULL) {
        return reader_out_of_memory(reader);
    }
    struct byte_writer writer;
    byte_writer_init(&writer, memory, measure.size);
    wiring->serialize(input, record, &writer);
    CHECK(!writer.overflowed);
    *payload = byte_writer_view(&writer);
    return ERR_OK;
}

/* Memory that is used again for each form. */
struct scratch {
    uint8_t *data;
    size_t size;
};

static enum err index_forms(struct reader *reader,
                            const struct wiring *wiring,
                            struct wiring_context *context,
                            uint32_t index,
                            struct scratch *scratch)
{
    const struct source_record *record = &context->input.log->records[index];
    for (uint32_t form = 0; form < wiring->form_count; form++) {
        struct byte_writer writer;
        byte_writer_init(&writer, scratch->data, scratch->size);
        if (!wiring->keep(&context->input, record, form, &writer)) {
            continue;
        }
        if (writer.size > scratch->size) {
            *scratch =
                (struct scratch){scenario_take(reader->memory, 2 * writer.size), 2 * writer.size};
            if (scratch->data == NULL) {
                return reader_out_of_memory(reader);
            }
            byte_writer_init(&writer, scratch->data, scratch->size);
            (void)wiring->keep(&context->input, record, form, &writer);
        }
        record_index_append(&context->index, digest_bytes(byte_writer_view(&writer)), index + 1);
    }
    return ERR_OK;
}

static enum err
make_payloads(struct reader *reader, const struct wiring *wiring, struct wiring_context *context)
{
    const struct source_log *log = context->input.log;
    context->payloads = scenario_take(reader->memory, log->record_count * sizeof(struct bytes));
    if (context->payloads == NULL) {
        return reader_out_of_memory(reader);
    }
    struct scratch scratch = {0};
    struct wiring_windows windows = {0};
    wiring->windows(&context->input, &windows);
    const uint32_t forms = wiring->keep == NULL ? 1 : wiring->form_count;
    enum err err = record_index_init(reader, (2 + forms) * log->record_count, &context->index);
    /* Equal values are one entry: the first record's. All values stand in a row, for they are what
     * is looked for. */
    for (uint32_t i = 0; err == ERR_OK && i < log->record_count; i++) {
        record_index_append(&context->index, log->records[i].digest, i + 1);
    }
    for (uint32_t i = 0; err == ERR_OK && i < log->record_count; i++) {
        err = make_payload(reader, wiring, &context->input, i, &context->payloads[i]);
        /* What the service refuses is found as it was sent: among dead letters. */
        const bool is_refused = (log->records[i].traits & RECORD_POISON_SERVICE) != 0;
        if (err == ERR_OK && wiring->keep != NULL && !is_refused) {
            err = index_forms(reader, wiring, context, i, &scratch);
        }
        const bool is_oversize =
            windows.record_bytes_max > 0 && context->payloads[i].size > windows.record_bytes_max;
        if (err == ERR_OK && (wiring->keep == NULL || is_refused || is_oversize)) {
            record_index_append(&context->index, digest_bytes(context->payloads[i]), i + 1);
        }
    }
    record_index_finish(&context->index);
    return err;
}

static enum err make_descriptions(struct reader *reader,
                                  const struct wiring *wiring,
                                  struct wiring_context *context)
{
    for (uint32_t i = WIRING_VERSION_FIRST; i < WIRING_VERSION_END; i++) {
        const enum wiring_version version = (enum wiring_version)i;
        struct byte_writer measure;
        byte_writer_init(&measure, NULL, 0);
        wiring->describe(&context->input, version, &measure);
        uint8_t *memory = scenario_take(reader->memory, measure.size);
        if (memory == NULL) {
            return reader_out_of_memory(reader);
        }
        struct byte_writer writer;
        byte_writer_init(&writer, memory, measure.size);
        wiring->describe(&context->input, version, &writer);
        CHECK(!writer.overflowed);
        context->descriptions[i] = byte_writer_view(&writer);
    }
    return ERR_OK;
}

enum err wiring_create(struct reader *reader,
                       const struct wiring *wiring,
                       const struct wiring_input *input,
                       struct wiring_context **context)
{
    struct wiring_context *made = scenario_take(reader->memory, sizeof(*made));
    if (made == NULL) {
        return reader_out_of_memory(reader);
    }
    made->input = *input;
    struct bytes names = wiring->destinations(input);
    made->destination_count = wiring_word_count(names);
    made->destinations =
        scenario_take(reader->memory, made->destination_count * sizeof(struct bytes));
    if (made->destinations == NULL) {
        return reader_out_of_memory(reader);
    }
    for (uint32_t i = 0; i < made->destination_count; i++) {
        made->destinations[i] = bytes_next_word(&names);
    }
    made->user = (struct sink_user){.context = made,
                                    .resolve = resolve,
                                    .serialize = serialize,
                                    .extract_id = input->extractor ? extract_id : NULL,
                                    .describe = wiring->describe != NULL ? describe : NULL};
    made->user_again = made->user;
    made->user_again.serialize = serialize_again;
    *context = made;
    const enum err err =
        wiring->describe != NULL ? make_descriptions(reader, wiring, made) : ERR_OK;
    return err != ERR_OK ? err : make_payloads(reader, wiring, made);
}
