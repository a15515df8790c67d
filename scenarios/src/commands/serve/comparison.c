/* Follows one field at a time through the journal. */
#include "scenarios/src/commands/serve/comparison.h"

#include "scenarios/src/base/words.h"
#include "scenarios/src/commands/serve/evidence.h"
#include "scenarios/src/setup/load/json_rows.h"

/* The field of one record in one resource. Positions in the journal count from 1 here. */
struct copy {
    struct copy *next; /* of the same record */
    uint32_t resource;
    uint32_t written_at;
    uint32_t wrong_at; /* 0: its value is right */
};

struct scan {
    const struct backend *backend;
    const struct compared_field *field;
    struct text_pool memory;
    struct copy **copies;     /* by record */
    struct buffer removed_at; /* uint32_t by resource */
};

static uint32_t *removed_at(struct scan *scan, uint32_t resource)
{
    while (BUFFER_COUNT(&scan->removed_at, uint32_t) <= resource) {
        *BUFFER_ADD(&scan->removed_at, uint32_t) = 0;
    }
    return BUFFER_AT(&scan->removed_at, uint32_t, resource);
}

static struct copy *copy_of(struct scan *scan, record_id record, uint32_t resource)
{
    for (struct copy *copy = scan->copies[record]; copy != NULL; copy = copy->next) {
        if (copy->resource == resource) {
            return copy;
        }
    }
    scan->copies[record] =
        POOL_NEW(&scan->memory, struct copy, .next = scan->copies[record], .resource = resource);
    return scan->copies[record];
}

static struct bytes expected_value(const struct scan *scan, const struct journal_entry *entry)
{
    return json_row_field(records_row(&scan->backend->records, entry->record), scan->field->name);
}

static struct stored_field
stored_value(const struct scan *scan, const struct journal_entry *entry, struct text_pool *pool)
{
    return served_services[entry->service]->record_field(
        pool, backend_value(scan->backend, entry->value), scan->field->stored_name);
}

static void follow_write(struct scan *scan, const struct journal_entry *entry, uint32_t position)
{
    const enum served_updates updates = served_services[entry->service]->updates;
    struct copy *copy = copy_of(scan, entry->record, updates == UPDATES_NONE ? 0 : entry->resource);
    struct text_pool scratch = {0};
    const struct stored_field stored = stored_value(scan, entry, &scratch);
    bool decides = copy->written_at <= *removed_at(scan, copy->resource);
    if (updates == UPDATES_FIELDS) {
        decides |= !stored_field_is_absent(stored) && entry->code != EFFECT_SHADOWED;
    } else {
        decides |=
            copy->wrong_at == 0 || (updates == UPDATES_ROWS && entry->kind == WORLD_REPLACED);
    }
    if (decides) {
        copy->wrong_at = values_match(&scratch, expected_value(scan, entry), stored) ? 0 : position;
    }
    copy->written_at = position;
    text_pool_fini(&scratch);
}

/* NULL if there is none. */
static const struct journal_entry *first_wrong_write(struct scan *scan)
{
    const struct journal *journal = scan->backend->world.journal;
    const struct records *records = &scan->backend->records;
    scan->copies =
        text_memory(&scan->memory, records->ids.count + (size_t)1, sizeof(struct copy *));
    for (uint32_t position = 1; position <= journal->count; position++) {
        const struct journal_entry *entry = journal_at(journal, position - 1);
        if (!evidence_includes(scan->backend, entry)) {
            continue;
        }
        if (entry->kind == WORLD_REMOVED && entry->resource != 0) {
            *removed_at(scan, entry->resource) = position;
        } else if (evidence_is_write(entry) && entry->record != 0 &&
                   records_at(records, entry->record)->is_expected) {
            follow_write(scan, entry, position);
        }
    }
    uint32_t first = UINT32_MAX;
    for (record_id id = 1; id <= records->ids.count; id++) {
        for (const struct copy *copy = scan->copies[id]; copy != NULL; copy = copy->next) {
            first = copy->wrong_at != 0 && copy->wrong_at < first ? copy->wrong_at : first;
        }
    }
    return first == UINT32_MAX ? NULL : journal_at(journal, first - 1);
}

static const char *
describe(const struct scan *scan, const struct journal_entry *entry, struct text_pool *pool)
{
    const struct bytes expected = expected_value(scan, entry);
    const struct stored_field stored = stored_value(scan, entry, pool);
    const char *quote = stored.is_raw ? "\"" : "";
    return text_format(pool,
                       "field \"%s\" is %s%s%s, expected %s",
                       scan->field->stored_name,
                       quote,
                       stored_field_is_absent(stored) ? "missing"
                                                      : words_printable(pool, stored.data),
                       quote,
                       expected.size == 0 ? "no value" : words_printable(pool, expected));
}

static bool is_known(const struct records *records, const char *field)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&records->expected, record_id); i++) {
        const record_id id = *BUFFER_AT(&records->expected, record_id, i);
        if (json_row_field(records_row(records, id), field).size > 0) {
            return true;
        }
    }
    return false;
}

struct mismatch comparison_find_mismatch(const struct backend *backend, struct text_pool *pool)
{
    struct mismatch mismatch = {0};
    for (size_t i = 0; i < backend->settings->compared_count && mismatch.record == 0; i++) {
        struct scan scan = {.backend = backend, .field = &backend->settings->compared[i]};
        const struct journal_entry *entry =
            is_known(&backend->records, scan.field->name) ? first_wrong_write(&scan) : NULL;
        if (entry != NULL) {
            mismatch = (struct mismatch){entry->record, describe(&scan, entry, pool)};
        }
        buffer_fini(&scan.removed_at);
        text_pool_fini(&scan.memory);
    }
    return mismatch;
}

const char *comparison_unknown_field(const struct backend *backend)
{
    for (size_t i = 0; i < backend->settings->compared_count; i++) {
        if (!is_known(&backend->records, backend->settings->compared[i].name)) {
            return backend->settings->compared[i].name;
        }
    }
    return NULL;
}
