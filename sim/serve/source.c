#include "sim/serve/source.h"

#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/records/fields.h"
#include "sim/core/ledger/oracle_table.h"
#include "sim/os/words.h"

/* An index of --routes, or their count if the record has none. */
static size_t route_of(const struct backend *backend, record_id id)
{
    const struct served_declarations *declared = &backend->settings->declared;
    struct text_pool scratch = {0};
    const struct bytes value =
        service_json_key(&scratch, records_row(&backend->records, id), declared->route_by);
    const struct field_name *route = fields_find(declared->routes, text_copy(&scratch, value));
    text_pool_fini(&scratch);
    return route != NULL ? (size_t)(route - declared->routes.items) : declared->routes.count;
}

record_id source_find_unrouted(const struct backend *backend)
{
    const size_t route_count = backend->settings->declared.routes.count;
    const bool needs_routes = route_count > 0 && backend->settings->destination_or_null == NULL;
    for (record_id id = 1; needs_routes && id <= backend->records.ids.count; id++) {
        const struct served_record *record = records_at(&backend->records, id);
        if (record->is_expected && !record->may_be_dropped && !record->is_delete &&
            route_of(backend, id) == route_count) {
            return id;
        }
    }
    return 0;
}

static uint8_t traits_of(const struct served_record *record)
{
    static const uint8_t traits[ROW_MARK_COUNT] = {[ROW_BAD] = RECORD_POISON_SERIALIZER,
                                                   [ROW_SKIPPED] = RECORD_SKIPPED,
                                                   [ROW_REJECTED] = RECORD_POISON_SERVICE};
    return traits[record->mark];
}

/* A client that finishes must have stored even a bad row, if such a row should make it fail. */
static bool is_optional(const struct effects *effects, record_id id)
{
    const struct served_record *record = records_at(&effects->backend->records, id);
    const bool must_fail = effects->backend->settings->declared.policy == POLICY_FAIL &&
                           (record->mark == ROW_BAD || record->mark == ROW_REJECTED);
    const bool *is_held = effects->custody.is_held_or_null;
    return !must_fail && (record->may_be_dropped || (is_held != NULL && is_held[id]) ||
                          (effects->is_changelog && (record->next != 0 || record->is_delete)));
}

static void
number_records(struct served_source *source, const struct records *records, enum source_order order)
{
    uint32_t count = order == SOURCE_AS_COVERED ? records->covered_count
                                                : BUFFER_COUNT(&records->expected, record_id);
    for (uint32_t i = 0; order == SOURCE_AS_EXPECTED && i < count; i++) {
        source->log_ids[*BUFFER_AT(&records->expected, record_id, i)] = i + 1;
    }
    for (record_id id = 1; id <= records->ids.count; id++) {
        const struct served_record *record = records_at(records, id);
        record_id *place = &source->log_ids[id];
        *place = order == SOURCE_AS_COVERED ? record->covered_rank : *place;
        if (*place == 0 &&
            (records_is_named(record) || (records->expected.size == 0 && !record->is_batch))) {
            *place = ++count;
        }
        source->backend_ids[*place] = *place == 0 ? 0 : id;
    }
    source->split_starts[1] = count;
}

/* All versions have the key of the first. */
static void
add_keys(struct served_source *source, const struct records *records, struct source_record *items)
{
    for (record_id first = 1; first <= records->ids.count; first++) {
        const struct served_record *record = records_at(records, first);
        const bool counts =
            record->is_expected && !record->is_later_version && !record->may_be_dropped;
        for (record_id id = counts ? first : 0; id != 0; id = records_at(records, id)->next) {
            items[source->log_ids[id] - 1].record.key = source->keys[first];
        }
    }
}

static void add_order_keys(struct served_source *source,
                           const struct backend *backend,
                           struct arena *arena,
                           struct source_record *items)
{
    struct oracle_table firsts = {0};
    for (record_id id = 1; id <= source->log.record_count; id++) {
        const struct bytes value =
            json_row_field(records_row(&backend->records, source->backend_ids[id]),
                           backend->settings->order_by_or_null);
        if (value.size > 0 && !words_equal(value, "null") && !words_equal(value, "\"\"")) {
            record_id *first = oracle_table_at(&firsts, arena, digest_bytes(value), sizeof(*first));
            *first = *first == 0 ? id : *first;
            items[id - 1].order_key = *first;
            source->has_order_keys = true;
        }
    }
}

static void add_routes(struct served_source *source,
                       const struct backend *backend,
                       struct text_pool *pool,
                       struct source_record *items)
{
    const struct field_names routes = backend->settings->declared.routes;
    const char *others = backend->settings->destination_or_null;
    source->destination_count = narrow_u32(routes.count + 1);
    source->destinations = text_memory(pool, routes.count + 1, sizeof(struct bytes));
    for (size_t i = 0; i < routes.count; i++) {
        source->destinations[i] = bytes_of_text(routes.items[i].stored_name);
    }
    source->destinations[routes.count] = bytes_of_text(others != NULL ? others : "");
    for (record_id id = 1; id <= source->log.record_count; id++) {
        items[id - 1].destination = (uint16_t)(route_of(backend, source->backend_ids[id]) + 1);
    }
}

void source_build(struct served_source *source,
                  const struct effects *effects,
                  enum source_order order,
                  struct arena *arena,
                  struct text_pool *pool)
{
    const struct backend *backend = effects->backend;
    const struct records *records = &backend->records;
    const size_t room = records->ids.count + (size_t)1;
    struct source_record *items = arena_take_zeroed(arena, room * sizeof(*items));
    *source = (struct served_source){
        .log_ids = arena_take_zeroed(arena, room * sizeof(record_id)),
        .backend_ids = arena_take_zeroed(arena, room * sizeof(record_id)),
    };
    number_records(source, records, order);
    source->log = (struct source_log){
        .records = items,
        .record_count = source->split_starts[1],
        .split_starts = source->split_starts,
        .split_count = 1,
        .by_key = true,
        .allows_deletes = effects->is_changelog || backend->settings->allows_unjudged,
    };
    for (record_id place = 1; place <= source->log.record_count; place++) {
        const record_id id = source->backend_ids[place];
        const struct served_record *record = records_at(records, id);
        items[place - 1] = (struct source_record){
            .record.position = place - 1,
            .record.change = record->is_delete ? SINK_DELETE : SINK_INSERT,
            .digest = id,
            .traits = traits_of(record),
            .is_optional = is_optional(effects, id),
        };
    }
    if (order == SOURCE_AS_COVERED) {
        return;
    }
    source->keys = records_keys(records, pool);
    add_keys(source, records, items);
    if (backend->settings->order_by_or_null != NULL) {
        add_order_keys(source, backend, arena, items);
    }
    if (backend->settings->declared.routes.count > 0) {
        add_routes(source, backend, pool, items);
    }
}
