#include "sim/serve/effects.h"

#include "scenarios/read/records/fields.h"
#include "scenarios/read/records/key_index.h"
#include "sim/serve/comparison.h"
#include "sim/serve/destinations.h"

static bool changes_data(const struct journal_entry *entry)
{
    return (entry->kind >= WORLD_CREATED && entry->kind <= WORLD_HIDDEN) ||
           entry->kind == WORLD_OVERWRITTEN;
}

static bool is_compacted(const struct effect *effect)
{
    return effect->entry.service == SERVED_INDEX_kafka &&
           effect->effects->backend->settings->declared.changelog != CHANGELOG_NONE;
}

enum served_updates effect_updates(const struct effect *effect)
{
    return is_compacted(effect) ? UPDATES_ROWS : served_services[effect->entry.service]->updates;
}

static bool step_to_entry(struct effect *effect)
{
    const struct backend *backend = effect->effects->backend;
    const struct journal *journal = backend->world.journal;
    while (effect->next_position < journal->count &&
           !changes_data(journal_at(journal, effect->next_position))) {
        effect->next_position++;
    }
    if (effect->next_position == journal->count) {
        return false;
    }
    effect->position = effect->next_position++;
    effect->entry = *journal_at(journal, effect->position);
    effect->is_selected = destinations_select(backend, &effect->entry);
    effect->part = 0;
    if (is_compacted(effect) && effect->entry.kind == WORLD_CREATED) {
        effect->entry.kind = WORLD_REPLACED;
    }
    const record_id id = effect->entry.record;
    if (id != 0 && records_at(&backend->records, id)->is_batch) {
        effect->next_member = records_at(&backend->records, id)->next + 1;
    }
    return true;
}

static bool has_versions(const struct effect *effect)
{
    return effect_stores_record(effect) &&
           records_at(&effect->effects->backend->records, effect->key)->next != 0;
}

bool effect_next(struct effect *effect)
{
    const struct effects *effects = effect->effects;
    if (effect->next_member == 0 && !step_to_entry(effect)) {
        return false;
    }
    if (effect->next_member != 0) {
        const struct batch_member *member = BUFFER_AT(
            &effects->backend->records.members, struct batch_member, effect->next_member - 1);
        effect->entry.record = member->id;
        effect->part = member->part;
        effect->next_member = member->is_last ? 0 : effect->next_member + 1;
    }
    if (effects->aliases_or_null != NULL && effects->aliases_or_null[effect->entry.record] != 0) {
        effect->entry.record = effects->aliases_or_null[effect->entry.record];
    }
    effect->key = effect->entry.record;
    if (has_versions(effect) &&
        effect->next_version++ < BUFFER_COUNT(&effects->versions, record_id)) {
        effect->entry.record = *BUFFER_AT(&effects->versions, record_id, effect->next_version - 1);
    }
    return true;
}

bool effect_is_on_row(const struct effect *effect)
{
    const struct served_service *service = served_services[effect->entry.service];
    if (effect_updates(effect) == UPDATES_NONE || effect->entry.resource == 0) {
        return false;
    }
    const struct bytes name =
        world_resource_name(&effect->effects->backend->world, effect->entry.resource);
    return service->updates == UPDATES_FIELDS ||
           service_destination(service, name).size < name.size;
}

struct stored_record effect_stored(const struct effect *effect)
{
    const struct backend *backend = effect->effects->backend;
    return (struct stored_record){
        .service = served_services[effect->entry.service],
        .value = backend_value(backend, effect->entry.value),
        .part = effect->part == 0 ? ((struct bytes){0}) : backend_value(backend, effect->part),
    };
}

struct stored_record effect_unpacked(const struct effect *effect,
                                     struct text_pool *pool,
                                     struct field_names fields,
                                     const char **unreadable_or_null)
{
    struct stored_record stored = effect_stored(effect);
    for (size_t i = 0; stored.value.size > 0 && stored.part.size == 0 && i < fields.count; i++) {
        const char *name = fields.items[i].stored_name;
        if (stored_field_is_absent(keys_field(pool, &stored, name))) {
            const struct payload payload =
                backend_unpack(effect->effects->backend, pool, stored, name);
            if (payload.kind == PAYLOAD_UNREADABLE && unreadable_or_null != NULL) {
                *unreadable_or_null = keys_describe_payload(pool, &stored, payload.problem);
            }
            stored.part = payload.rows.count == 1 ? payload.rows.items[0] : stored.part;
            break;
        }
    }
    return stored;
}

/* --- keys in another encoding ------------------------------------------------------------------ */

static bool may_be_alias(const struct served_record *record)
{
    return record->stored_key_or_null != NULL && !record->is_expected;
}

/* By id: the expected record of a stored key that is not expected itself, or 0. NULL if there is no
 * such key. */
static record_id *find_aliases(const struct records *records, struct text_pool *pool)
{
    record_id first = 1;
    while (first <= records->ids.count && !may_be_alias(records_at(records, first))) {
        first++;
    }
    if (first > records->ids.count || records->expected.size == 0) {
        return NULL;
    }
    struct text_pool scratch = {0};
    struct key_index index = {
        .entries = text_memory(&scratch, records->ids.count, sizeof(struct key_entry)),
        .key = records->key,
    };
    for (record_id id = 1; id <= records->ids.count; id++) {
        if (records_at(records, id)->is_expected && !records_at(records, id)->is_later_version) {
            key_index_add(&index, records_row(records, id), id);
        }
    }
    key_index_sort(&index);
    record_id *aliases = text_memory(pool, records->ids.count + (size_t)1, sizeof(*aliases));
    for (record_id id = first; id <= records->ids.count; id++) {
        if (may_be_alias(records_at(records, id))) {
            aliases[id] =
                key_index_find(&index, records_at(records, id)->stored_key_or_null, NULL, NULL);
        }
    }
    text_pool_fini(&scratch);
    return aliases;
}

/* --- versions ---------------------------------------------------------------------------------- */

struct chooser {
    struct effects *effects;
    struct field_names fields;
    record_id *cursors;          /* by key: the version after the last one that was stored first */
    bool *is_stored;             /* by id */
    struct stored_record stored; /* of the current write */
};

/* Fields that the write leaves out decide nothing. UINT32_MAX if it cannot be this version. */
static uint32_t
differences(const struct chooser *chooser, const struct effect *effect, record_id version)
{
    const struct records *records = &chooser->effects->backend->records;
    if (records_at(records, version)->is_delete && effect_is_on_row(effect)) {
        return UINT32_MAX;
    }
    const struct field_rules rules = {chooser->fields,
                                      chooser->effects->backend->settings->declared.added};
    const struct bytes row = records_row(records, version);
    struct text_pool scratch = {0};
    const uint32_t count = chooser->stored.value.size == 0 || row.size == 0
                               ? 0
                               : fields_compare(&scratch, rules, row, &chooser->stored).wrong_count;
    text_pool_fini(&scratch);
    return count;
}

/* The version that it differs least from, and of those one that is not stored yet. Writes mostly come
 * in order, so the search starts at the next version and ends there. */
static record_id choose_version(struct chooser *chooser, const struct effect *effect)
{
    const struct records *records = &chooser->effects->backend->records;
    const record_id start =
        chooser->cursors[effect->key] != 0 ? chooser->cursors[effect->key] : effect->key;
    record_id best = start;
    uint64_t best_cost = UINT64_MAX;
    record_id version = start;
    do {
        const uint64_t cost =
            2 * (uint64_t)differences(chooser, effect, version) + chooser->is_stored[version];
        if (cost < best_cost) {
            best = version;
            best_cost = cost;
        }
        version = records_at(records, version)->next != 0 ? records_at(records, version)->next
                                                          : effect->key;
    } while (version != start && best_cost > 0);
    const record_id next = records_at(records, best)->next;
    if (next != 0 && differences(chooser, effect, next) != UINT32_MAX &&
        comparison_confuses(records_row(records, best),
                            records_row(records, next),
                            &chooser->stored,
                            chooser->fields)) {
        chooser->effects->ambiguous = best;
    }
    chooser->cursors[effect->key] = next;
    chooser->is_stored[best] = true;
    return best;
}

void effects_init(struct effects *effects, const struct backend *backend)
{
    const struct records *records = &backend->records;
    *effects =
        (struct effects){.backend = backend,
                         .is_changelog = backend->settings->declared.changelog != CHANGELOG_NONE};
    effects->aliases_or_null = find_aliases(records, &effects->memory);
    if (records->later_version_count == 0 && !records->has_deletes) {
        effects->custody = subscriber_custody(effects, &effects->memory);
        return;
    }
    const size_t room = records->ids.count + (size_t)1;
    struct chooser chooser = {
        .effects = effects,
        .fields = comparison_all_fields(backend, &effects->memory),
        .cursors = text_memory(&effects->memory, room, sizeof(record_id)),
        .is_stored = text_memory(&effects->memory, room, sizeof(bool)),
    };
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        effects->is_changelog |= effect_stores_record(&effect) && effect_is_on_row(&effect);
        if (has_versions(&effect)) {
            struct text_pool scratch = {0};
            chooser.stored = effect_unpacked(&effect, &scratch, chooser.fields, NULL);
            const record_id version = choose_version(&chooser, &effect);
            text_pool_fini(&scratch);
            *BUFFER_ADD(&effects->versions, record_id) = version;
        }
    }
}

void effects_fini(struct effects *effects)
{
    buffer_fini(&effects->versions);
    text_pool_fini(&effects->memory);
}
