#include "sim/judge/decode/reading.h"

#include "scenarios/read/workers/markers.h"
#include "sim/core/reading.h"
#include "sim/os/buffer.h"
#include "sinks/base/digest.h"

/* The row, or if it has no marker, its fields with their base64 decoded. */
static struct bytes opened(struct text_pool *pool, struct bytes row)
{
    struct bytes rest = row;
    if (markers_next(&rest) != 0) {
        return row;
    }
    const struct row_values values = row_of_message(pool, row);
    struct buffer texts = {0};
    for (uint32_t i = 0; i < values.count; i++) {
        buffer_append(&texts, values.fields[i].text);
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

struct model_content
worker_reading_content(struct world *world, const struct opened *value, uint64_t digest)
{
    const struct source_log *log = world->reading_or_null->rules->context;
    struct buffer found = {0};
    for (uint32_t i = 0; value->payload.kind == PAYLOAD_ROWS && i < value->payload.rows.count;
         i++) {
        add_records(log, value->payload.rows.items[i], &found);
    }
    if (found.size == 0) {
        add_records(log, value->value, &found);
    }
    struct reading_pack pack = {.count = BUFFER_COUNT(&found, struct model_content)};
    struct model_content content = {.digest = digest};
    if (pack.count > 0) {
        pack.rows = BUFFER_AT(&found, struct model_content, 0);
        content = pack.count == 1 ? pack.rows[0] : reading_add_pack(world, digest, pack);
    }
    buffer_fini(&found);
    return content;
}

static record_id identify(void *context, struct bytes value, uint64_t)
{
    struct buffer found = {0};
    add_records(context, value, &found);
    const record_id id = BUFFER_COUNT(&found, struct model_content) == 1
                             ? BUFFER_AT(&found, struct model_content, 0)->record
                             : 0;
    buffer_fini(&found);
    return id;
}

static void explain(const void *, struct bytes, struct byte_writer *writer)
{
    byte_writer_text(writer, "it has the marker of no row");
}

enum err worker_reading_attach(struct build *build, const struct hosted_type *, struct hosted_field)
{
    struct run_config *config = build->config;
    struct reading_rules *rules = scenario_take(build->reader->memory, sizeof(*rules));
    if (rules == NULL) {
        return reader_out_of_memory(build->reader);
    }
    *rules = (struct reading_rules){.context = build->log,
                                    .service = build->target,
                                    .explain = explain,
                                    .reads_all_services = true,
                                    .keeps_envelopes = true};
    config->reading_or_null = rules;
    config->identify = identify;
    config->identify_context = build->log;
    return ERR_OK;
}
