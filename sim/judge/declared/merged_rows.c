/* The last write has been found equal to its record. So the row can differ from that record only where
 * the write said nothing, or where something happened after it. Two such differences are wrong: a
 * field that has lost its value, and one that has the value of another record of the key. Any other
 * value is the service's own: a default, a generated column, or its spelling of what was written. */
#include "sim/judge/declared/merged_rows.h"

#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/services/stored.h"
#include "sim/os/words.h"

static bool is_of_other_record(const struct merged_rows *rows,
                               const struct sink_record *own,
                               const struct field_name *field,
                               struct stored_field stored)
{
    bool is = false;
    for (uint32_t i = 0; rows->log->allows_deletes && !is && i < rows->log->record_count; i++) {
        const struct sink_record *other = &rows->log->records[i].record;
        if (bytes_equal(other->key, own->key)) {
            struct text_pool scratch = {0};
            is = values_match(&scratch, json_row_field(other->value, field->name), stored);
            text_pool_fini(&scratch);
        }
    }
    return is;
}

static void
explain(const struct readback *readback, record_id id, struct bytes row, struct byte_writer *writer)
{
    const struct merged_rows *rows = (const struct merged_rows *)readback;
    const struct sink_record *record = &rows->log->records[id - 1].record;
    const struct stored_record whole = {.service = rows->service, .value = row};
    struct text_pool scratch = {0};
    for (size_t i = 0; writer->size == 0 && i < rows->rules.compared.count; i++) {
        const struct field_name *field = &rows->rules.compared.items[i];
        const struct stored_field stored = keys_field(&scratch, &whole, field->stored_name);
        const char *difference =
            fields_difference(&scratch, rows->rules.added, record->value, field, stored);
        if (difference == NULL) {
            continue;
        }
        const bool is_empty = values_match(&scratch, (struct bytes){0}, stored);
        if (is_empty || is_of_other_record(rows, record, field, stored)) {
            byte_writer_text(writer,
                             text_format(&scratch,
                                         "field \"%s\" of the row with key %s %s: it %s",
                                         field->stored_name,
                                         words_printable(&scratch, record->key),
                                         is_empty ? "has lost its value" : "keeps an older value",
                                         difference));
        }
    }
    text_pool_fini(&scratch);
}

const struct readback *merged_rows_init(struct merged_rows *rows,
                                        const struct served_service *service,
                                        const struct source_log *log,
                                        struct field_rules rules)
{
    *rows = (struct merged_rows){{.explain = explain}, service, log, rules};
    for (size_t i = 0; i < SERVED_COUNT; i++) {
        if (stored_forms[i]->service == service) {
            rows->readback.read_rows = stored_forms[i]->read_rows_or_null;
        }
    }
    return rows->readback.read_rows != NULL ? &rows->readback : NULL;
}
