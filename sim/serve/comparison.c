/* Follows one field at a time through the journal. */
#include "sim/serve/comparison.h"

#include "models/values/json_span.h"
#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/records/fields.h"

/* The field of one record in one resource. Positions in the journal count from 1 here. */
struct copy {
    struct copy *next; /* of the same record */
    uint32_t resource;
    uint32_t written_at;
    const struct effect *wrong_or_null; /* the write of its value, if that is wrong */
};

struct scan {
    const struct effects *effects;
    const struct field_name *field;
    struct text_pool memory;
    struct copy **copies;     /* by record */
    struct buffer removed_at; /* uint32_t by resource */
    const char *unreadable_or_null;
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

static const char *difference_of(const struct scan *scan,
                                 const struct effect *effect,
                                 struct text_pool *pool,
                                 struct stored_field stored)
{
    const struct backend *backend = scan->effects->backend;
    return fields_difference(pool,
                             backend->settings->declared.added,
                             records_row(&backend->records, effect->entry.record),
                             scan->field,
                             stored);
}

static struct stored_field stored_value(const struct scan *scan,
                                        const struct effect *effect,
                                        struct text_pool *pool,
                                        const char **unreadable_or_null)
{
    const struct stored_record stored =
        effect_unpacked(effect, pool, (struct field_names){scan->field, 1}, unreadable_or_null);
    return keys_field(pool, &stored, scan->field->stored_name);
}

static void follow_write(struct scan *scan, const struct effect *effect)
{
    const struct journal_entry *entry = &effect->entry;
    const enum served_updates updates = effect_updates(effect);
    struct copy *copy = copy_of(scan, entry->record, updates == UPDATES_NONE ? 0 : entry->resource);
    struct text_pool scratch = {0};
    const char *unreadable = NULL;
    const struct stored_field stored = stored_value(scan, effect, &scratch, &unreadable);
    if (unreadable != NULL && scan->unreadable_or_null == NULL) {
        scan->unreadable_or_null = text_copy(&scan->memory, bytes_of_text(unreadable));
    }
    bool decides = copy->written_at <= *removed_at(scan, copy->resource);
    if (updates == UPDATES_FIELDS) {
        decides |= !stored_field_is_absent(stored) && entry->code != EFFECT_SHADOWED;
    } else {
        decides |= copy->wrong_or_null == NULL ||
                   (updates == UPDATES_ROWS && entry->kind == WORLD_REPLACED);
    }
    if (decides && unreadable == NULL) {
        copy->wrong_or_null =
            difference_of(scan, effect, &scratch, stored) == NULL
                ? NULL
                : memcpy(text_memory(&scan->memory, 1, sizeof(*effect)), effect, sizeof(*effect));
    }
    copy->written_at = effect->position + 1;
    text_pool_fini(&scratch);
}

/* NULL if there is none. */
static const struct effect *first_wrong_write(struct scan *scan)
{
    const struct records *records = &scan->effects->backend->records;
    scan->copies =
        text_memory(&scan->memory, records->ids.count + (size_t)1, sizeof(struct copy *));
    for (struct effect effect = {.effects = scan->effects}; effect_next(&effect);) {
        if (effect.is_selected && effect.entry.kind == WORLD_REMOVED &&
            effect.entry.resource != 0) {
            *removed_at(scan, effect.entry.resource) = effect.position + 1;
        } else if (effect_stores_record(&effect) &&
                   records_at(records, effect.entry.record)->is_expected) {
            follow_write(scan, &effect);
        }
    }
    const struct effect *first = NULL;
    for (record_id id = 1; id <= records->ids.count; id++) {
        for (const struct copy *copy = scan->copies[id]; copy != NULL; copy = copy->next) {
            const struct effect *wrong = copy->wrong_or_null;
            first = wrong != NULL && (first == NULL || wrong->position < first->position) ? wrong
                                                                                          : first;
        }
    }
    return first;
}

static const char *
describe(const struct scan *scan, const struct effect *effect, struct text_pool *pool)
{
    return text_format(pool,
                       "field \"%s\" %s",
                       scan->field->stored_name,
                       difference_of(scan, effect, pool, stored_value(scan, effect, pool, NULL)));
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

struct mismatch comparison_find_mismatch(const struct effects *effects,
                                         struct field_names fields,
                                         struct text_pool *pool)
{
    struct mismatch mismatch = {0};
    for (size_t i = 0; i < fields.count && mismatch.record == 0; i++) {
        struct scan scan = {.effects = effects, .field = &fields.items[i]};
        const struct effect *effect = is_known(&effects->backend->records, scan.field->name)
                                          ? first_wrong_write(&scan)
                                          : NULL;
        if (effect != NULL) {
            mismatch = (struct mismatch){effect->entry.record, describe(&scan, effect, pool)};
        } else if (scan.unreadable_or_null != NULL && mismatch.text == NULL) {
            mismatch.text = text_format(pool,
                                        "cannot compare the field \"%s\" in %s; give --decode, or "
                                        "leave it out of --compare",
                                        scan.field->name,
                                        scan.unreadable_or_null);
        }
        buffer_fini(&scan.removed_at);
        text_pool_fini(&scan.memory);
    }
    return mismatch;
}

bool comparison_confuses(struct bytes row,
                         struct bytes other,
                         const struct stored_record *stored,
                         struct field_names fields)
{
    struct text_pool scratch = {0};
    bool differs = false;
    bool shows = false;
    for (size_t i = 0; !shows && i < fields.count; i++) {
        const struct field_name *field = &fields.items[i];
        if (!bytes_equal(json_row_field(row, field->name), json_row_field(other, field->name))) {
            differs = true;
            shows = stored->value.size > 0 &&
                    !stored_field_is_absent(keys_field(&scratch, stored, field->stored_name));
        }
    }
    text_pool_fini(&scratch);
    return differs && !shows;
}

/* --- which fields ------------------------------------------------------------------------------ */

static struct field_names named_fields(const struct served_settings *settings)
{
    return settings->compares_all
               ? (struct field_names){settings->compared.items + 1, settings->compared.count - 1}
               : settings->compared;
}

struct field_names comparison_all_fields(const struct backend *backend, struct text_pool *pool)
{
    const struct records *records = &backend->records;
    const struct field_names named = named_fields(backend->settings);
    struct buffer found = {0};
    buffer_append(&found,
                  (struct bytes){(const uint8_t *)named.items, named.count * sizeof(*named.items)});
    for (uint32_t i = 0; i < BUFFER_COUNT(&records->expected, record_id); i++) {
        const record_id id = *BUFFER_AT(&records->expected, record_id, i);
        fields_collect(pool, span_parse(records_row(records, id)), &found);
    }
    const struct field_names all = fields_in(&found);
    struct field_name *items = text_memory(pool, all.count + 1, sizeof(*items));
    size_t count = 0;
    for (size_t i = 0; i < all.count; i++) {
        if (i < named.count || fields_find(records->key, all.items[i].name) == NULL) {
            items[count++] = all.items[i];
        }
    }
    buffer_fini(&found);
    return (struct field_names){items, count};
}

struct field_names comparison_fields(const struct backend *backend, struct text_pool *pool)
{
    return backend->settings->compares_all ? comparison_all_fields(backend, pool)
                                           : backend->settings->compared;
}

const char *comparison_unknown_field(const struct backend *backend)
{
    const struct field_names named = named_fields(backend->settings);
    for (size_t i = 0; i < named.count; i++) {
        if (!is_known(&backend->records, named.items[i].name)) {
            return named.items[i].name;
        }
    }
    return NULL;
}
