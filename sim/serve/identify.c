/* Gives each value that a model stores a record id, by its key. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/serve/backend.h"

static bool keeps_values(const struct backend *backend)
{
    return backend->settings->compared.count > 0 || backend->records.later_version_count > 0 ||
           backend->settings->declared.policy == POLICY_DEAD_LETTER;
}

static void keep_value(struct backend *backend, struct bytes value, uint64_t digest)
{
    const struct bytes key = {(const uint8_t *)&digest, sizeof(digest)};
    uint64_t index = BUFFER_COUNT(&backend->values, struct bytes);
    if (keeps_values(backend) && !map_get(&backend->value_indexes, key, &index)) {
        backend->is_over_limit |= map_set(&backend->value_indexes, key, index) != ERR_OK;
        value.data = memcpy(arena_take(&backend->arena, value.size), value.data, value.size);
        *BUFFER_ADD(&backend->values, struct bytes) = value;
    }
}

struct bytes backend_value(const struct backend *backend, uint64_t digest)
{
    const struct bytes key = {(const uint8_t *)&digest, sizeof(digest)};
    uint64_t index = 0;
    return map_get(&backend->value_indexes, key, &index)
               ? *BUFFER_AT(&backend->values, struct bytes, (size_t)index)
               : ((struct bytes){0});
}

struct payload backend_unpack(const struct backend *backend,
                              struct text_pool *scratch,
                              struct stored_record stored,
                              const char *field)
{
    const struct payload payload =
        keys_unpack(scratch, &stored, &(struct keys_layout){.key = backend->records.key});
    if (backend->decoder_or_null == NULL || keys_payload(scratch, &stored).size == 0) {
        return payload;
    }
    stored.part = payload.rows.count > 0 ? payload.rows.items[0] : stored.part;
    return stored_field_is_absent(keys_field(scratch, &stored, field))
               ? served_decoder_read(backend->decoder_or_null, keys_payload(scratch, &stored))
               : payload;
}

static struct payload
parts_of(const struct backend *backend, struct text_pool *scratch, struct stored_record stored)
{
    const struct field_names key = backend->records.key;
    return key.count > 0 ? backend_unpack(backend, scratch, stored, key.items[0].stored_name)
                         : (struct payload){0};
}

/* It may be another encoding of a key that is expected later. */
static void keep_key(struct backend *backend,
                     struct served_record *record,
                     const struct stored_record *stored,
                     struct text_pool *scratch)
{
    const struct field_names key = backend->records.key;
    if (key.count == 0 || record->is_expected || record->stored_key_or_null != NULL) {
        return;
    }
    struct stored_field *fields = arena_take(&backend->arena, key.count * sizeof(*fields));
    for (size_t i = 0; i < key.count; i++) {
        fields[i] = keys_field(scratch, stored, key.items[i].stored_name);
        const struct bytes data = fields[i].data;
        fields[i].data.data = memcpy(arena_take(&backend->arena, data.size), data.data, data.size);
    }
    record->stored_key_or_null = fields;
}

static record_id
identify_one(struct backend *backend, const struct stored_record *stored, struct text_pool *scratch)
{
    struct records *records = &backend->records;
    const struct bytes key = keys_of(scratch, stored, records->key);
    const record_id id = key.size == 0 ? 0 : records_intern(records, key);
    backend->is_over_limit |= key.size > 0 && id == 0;
    if (id != 0) {
        keep_key(backend, records_at(records, id), stored, scratch);
        records_arrive(records, id, backend_current_request(backend));
    }
    return id;
}

/* 0 if none of its parts has a key. */
static record_id identify_batch(struct backend *backend,
                                struct stored_record stored,
                                struct port_texts parts,
                                uint64_t digest)
{
    struct records *records = &backend->records;
    const uint32_t first = BUFFER_COUNT(&records->members, struct batch_member);
    bool has_key = false;
    for (uint32_t i = 0; i < parts.count; i++) {
        struct text_pool scratch = {0};
        stored.part = parts.items[i];
        const struct batch_member member = {digest_bytes(stored.part),
                                            identify_one(backend, &stored, &scratch),
                                            i + 1 == parts.count};
        *BUFFER_ADD(&records->members, struct batch_member) = member;
        has_key |= member.id != 0;
        keep_value(backend, stored.part, member.part);
        text_pool_fini(&scratch);
    }
    const uint64_t name[] = {0, digest};
    const record_id id =
        has_key ? records_intern(records, (struct bytes){(const uint8_t *)name, sizeof(name)}) : 0;
    backend->is_over_limit |= has_key && id == 0;
    if (id == 0 || records_at(records, id)->is_batch) {
        records->members.size = first * sizeof(struct batch_member);
    } else {
        records_at(records, id)->is_batch = true;
        records_at(records, id)->next = first;
    }
    return id;
}

static record_id identify_parts(struct backend *backend,
                                struct stored_record stored,
                                uint64_t digest,
                                struct text_pool *scratch)
{
    const struct payload payload = parts_of(backend, scratch, stored);
    if (payload.kind == PAYLOAD_UNREADABLE && backend->records.unreadable_or_null == NULL) {
        backend->records.unreadable_is_too_large = payload.is_too_large;
        backend->records.unreadable_or_null =
            text_copy(&backend->records.rows,
                      bytes_of_text(keys_describe_payload(scratch, &stored, payload.problem)));
    }
    backend->records.has_empty_payload |=
        stored.service->updates == UPDATES_NONE && keys_payload(scratch, &stored).size == 0;
    return identify_batch(backend, stored, payload.rows, digest);
}

record_id identify_value(void *context, struct bytes value, uint64_t digest)
{
    struct backend *backend = context;
    struct text_pool scratch = {0};
    const struct stored_record stored = {.service = served_services[backend->active_service],
                                         .value = value};
    record_id id = 0;
    if (value.size > 0 && stored.service->record_key != NULL) {
        id = identify_one(backend, &stored, &scratch);
        if (id == 0) {
            id = identify_parts(backend, stored, digest, &scratch);
        }
    }
    if (id != 0 || (value.size > 0 && backend->settings->declared.policy == POLICY_DEAD_LETTER)) {
        keep_value(backend, value, digest);
    }
    text_pool_fini(&scratch);
    return id;
}

static bool
is_rejected(const struct records *records, struct text_pool *scratch, struct stored_record stored)
{
    uint64_t id = 0;
    return map_get(&records->ids, keys_of(scratch, &stored, records->key), &id) &&
           records_at(records, (record_id)id)->mark == ROW_REJECTED;
}

/* A database names only the table. */
static bool is_for_letters(const char *letters, struct bytes resource)
{
    const char *last = strrchr(letters, '/');
    return letters[0] != '\0' && (ledger_is_within(resource, bytes_of_text(letters)) ||
                                  (last != NULL && bytes_equal(resource, bytes_of_text(last + 1))));
}

bool identify_rejects(void *context, struct bytes resource, struct bytes value)
{
    struct backend *backend = context;
    if (is_for_letters(backend->settings->declared.dead_letters, resource)) {
        return false;
    }
    struct text_pool scratch = {0};
    struct stored_record stored = {.service = served_services[backend->active_service],
                                   .value = value};
    const struct port_texts parts = parts_of(backend, &scratch, stored).rows;
    bool rejects = is_rejected(&backend->records, &scratch, stored);
    for (uint32_t i = 0; !rejects && i < parts.count; i++) {
        stored.part = parts.items[i];
        rejects = is_rejected(&backend->records, &scratch, stored);
    }
    text_pool_fini(&scratch);
    backend->records.has_rejected |= rejects;
    return rejects;
}
