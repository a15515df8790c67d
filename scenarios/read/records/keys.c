#include "scenarios/read/records/keys.h"

#include "models/values/json_span.h"
#include "sim/os/buffer.h"
#include "sim/os/words.h"

#define ITEMS      "[]"
#define SHOWN_SIZE 16u

bool keys_parse_names(struct text_pool *pool, const char *list, struct field_names *names)
{
    struct bytes rest = bytes_of_text(list);
    struct field_name *items = text_memory(pool, rest.size / 2 + 1, sizeof(*items));
    *names = (struct field_names){items, 0};
    do {
        (void)words_skip(&rest, " ");
        const struct bytes item = words_split(&rest, ',');
        struct bytes stored_name = item;
        const struct bytes name = words_split(&stored_name, '=');
        stored_name = name.size == item.size ? name : stored_name;
        if (name.size == 0 || stored_name.size == 0) {
            return false;
        }
        items[names->count++] =
            (struct field_name){text_copy(pool, name), text_copy(pool, stored_name)};
    } while (rest.size > 0);
    return true;
}

bool keys_name_envelope(struct field_names names)
{
    bool does = false;
    for (size_t i = 0; i < names.count; i++) {
        does |= names.items[i].stored_name[0] == '@';
    }
    return does;
}

static struct stored_field
field_of_value(struct text_pool *scratch, const struct stored_record *record, const char *name)
{
    struct stored_field field = record->service->record_field(scratch, record->value, name);
    for (const char *dot = strchr(name, '.'); dot != NULL && stored_field_is_absent(field);
         dot = strchr(dot + 1, '.')) {
        const char *outer = text_format(scratch, "%.*s", (int)(dot - name), name);
        const struct bytes json =
            values_text(scratch, record->service->record_field(scratch, record->value, outer));
        field = json.size == 0 ? field : service_json_field(scratch, json, dot + 1);
    }
    return field;
}

static const char *name_in_part(const char *name)
{
    const char *items = strstr(name, ITEMS ".");
    return items == NULL ? name : items + strlen(ITEMS ".");
}

struct stored_field
keys_field(struct text_pool *scratch, const struct stored_record *record, const char *name)
{
    if (record->part.size == 0) {
        return field_of_value(scratch, record, name);
    }
    const struct stored_field field = service_json_field(scratch, record->part, name_in_part(name));
    if (stored_field_is_absent(field)) {
        return name_in_part(name) == name ? field_of_value(scratch, record, name) : field;
    }
    return span_member(span_parse(record->part), PAYLOAD_UNTYPED).size == 0
               ? field
               : (struct stored_field){.data = values_text(scratch, field), .is_raw = true};
}

struct bytes
keys_of(struct text_pool *scratch, const struct stored_record *record, struct field_names names)
{
    struct bytes fields[KEY_FIELDS_MAX];
    CHECK(names.count <= KEY_FIELDS_MAX);
    if (names.count == 0) {
        return record->service->record_key(scratch, record->value, NULL);
    }
    for (size_t i = 0; i < names.count; i++) {
        const struct stored_field field = keys_field(scratch, record, names.items[i].stored_name);
        fields[i] = values_text(scratch, field);
        if (fields[i].size == 0) {
            return (struct bytes){0};
        }
    }
    return keys_join(scratch, fields, names.count);
}

struct bytes keys_payload(struct text_pool *scratch, const struct stored_record *whole)
{
    return whole->service->updates == UPDATES_NONE
               ? whole->service->record_key(scratch, whole->value, NULL)
               : ((struct bytes){0});
}

const char *keys_describe_payload(struct text_pool *scratch,
                                  const struct stored_record *whole,
                                  const char *problem)
{
    struct bytes start = keys_payload(scratch, whole);
    start.size = start.size < SHOWN_SIZE ? start.size : SHOWN_SIZE;
    return text_format(
        scratch, "%s, which starts with \"%s\"", problem, words_printable(scratch, start));
}

/* The array that a name marks with "[]"; NULL if none does. */
static const char *marked_array(struct text_pool *scratch, struct field_names names)
{
    for (size_t i = 0; i < names.count; i++) {
        const char *name = names.items[i].stored_name;
        const char *items = strstr(name, ITEMS ".");
        if (items != NULL && items > name) {
            return text_format(scratch, "%.*s", (int)(items - name), name);
        }
    }
    return NULL;
}

/* The envelope may itself be wrapped, or be one of several. */
static struct payload
unpack_array(struct text_pool *scratch, const struct stored_record *whole, const char *array)
{
    static const struct payload_hints plain = {0};
    struct bytes items = values_text(scratch, field_of_value(scratch, whole, array));
    if (items.size > 0) {
        return payload_read(scratch, items, &plain);
    }
    const struct payload envelopes = payload_read(scratch, keys_payload(scratch, whole), &plain);
    if (envelopes.kind != PAYLOAD_ROWS) {
        return envelopes;
    }
    struct buffer all = {0};
    for (uint32_t i = 0; i < envelopes.rows.count; i++) {
        items = service_json_key(scratch, envelopes.rows.items[i], array);
        buffer_append(&all, items.size > 0 ? items : envelopes.rows.items[i]);
    }
    items = (struct bytes){(const uint8_t *)text_copy(scratch, buffer_bytes(&all)), all.size};
    buffer_fini(&all);
    return items.size > 0 ? payload_read(scratch, items, &plain) : (struct payload){0};
}

static bool each_has(struct port_texts rows, const char *field)
{
    bool has = rows.count > 0;
    for (uint32_t i = 0; has && i < rows.count; i++) {
        struct text_pool scratch = {0};
        has = !stored_field_is_absent(service_json_field(&scratch, rows.items[i], field));
        text_pool_fini(&scratch);
    }
    return has;
}

struct payload keys_unpack(struct text_pool *scratch,
                           const struct stored_record *whole,
                           const struct keys_layout *layout)
{
    const char *array = marked_array(scratch, layout->key);
    if (array != NULL) {
        return unpack_array(scratch, whole, array);
    }
    const struct bytes data = keys_payload(scratch, whole);
    if (data.size == 0 || layout->key.count == 0) {
        return (struct payload){0};
    }
    const char *key = layout->key.items[0].stored_name;
    const bool has_key = !stored_field_is_absent(field_of_value(scratch, whole, key));
    if (has_key && span_is(span_parse(data), '{')) {
        return (struct payload){0};
    }
    /* An attribute that names the record leaves no need to search the payload for it. */
    const struct payload_hints hints = {
        .key_or_null = name_in_part(key[0] == '@' ? layout->key.items[0].name : key),
        .opens_envelopes = !has_key && key[0] != '@',
        .columns = layout->columns,
        .column_count = layout->column_count,
    };
    const struct payload payload = payload_read(scratch, data, &hints);
    const bool is_one_record = has_key && payload.kind == PAYLOAD_ROWS && payload.rows.count != 1 &&
                               !each_has(payload.rows, key);
    return !is_one_record ? payload : (struct payload){0};
}

struct bytes keys_join(struct text_pool *scratch, const struct bytes *fields, size_t count)
{
    if (count == 1) {
        return fields[0];
    }
    size_t room = count;
    for (size_t i = 0; i < count; i++) {
        room += 2 * fields[i].size;
    }
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(scratch, room, 1), room);
    for (size_t i = 0; i < count; i++) {
        byte_writer_text(&writer, i == 0 ? "" : ",");
        for (size_t at = 0; at < fields[i].size; at++) {
            const uint8_t byte = fields[i].data[at];
            byte_writer_text(&writer, byte == ',' || byte == '\\' ? "\\" : "");
            byte_writer_u8(&writer, byte);
        }
    }
    return byte_writer_view(&writer);
}
