#include "scenarios/src/setup/services/keys.h"

#include "models/values/json_span.h"
#include "scenarios/src/base/words.h"

#define ITEMS "[]"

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

struct stored_field
keys_field(struct text_pool *scratch, const struct stored_record *record, const char *name)
{
    if (record->part.size == 0) {
        return field_of_value(scratch, record, name);
    }
    const char *items = strstr(name, ITEMS ".");
    const struct stored_field field =
        service_json_field(scratch, record->part, items == NULL ? name : items + strlen(ITEMS "."));
    return items == NULL && stored_field_is_absent(field) ? field_of_value(scratch, record, name)
                                                          : field;
}

struct stored_key
keys_of(struct text_pool *scratch, const struct stored_record *record, struct field_names names)
{
    struct stored_key key = {0};
    struct bytes fields[KEY_FIELDS_MAX];
    CHECK(names.count <= KEY_FIELDS_MAX);
    if (names.count == 0) {
        return (struct stored_key){.text =
                                       record->service->record_key(scratch, record->value, NULL)};
    }
    for (size_t i = 0; i < names.count; i++) {
        const struct stored_field field = keys_field(scratch, record, names.items[i].stored_name);
        fields[i] = values_text(scratch, field);
        if (fields[i].size == 0) {
            return (struct stored_key){0};
        }
        key.is_raw |= field.is_raw;
        key.is_numeric |= field.is_numeric;
    }
    key.text = keys_join(scratch, fields, names.count);
    return key;
}

/* False at the end, and at a line that is not JSON. */
static bool next_part(struct bytes *rest, bool is_array, struct bytes *part)
{
    if (is_array) {
        return span_next_item(rest, part);
    }
    *rest = words_trim(*rest);
    *part = words_trim(words_split(rest, '\n'));
    return part->size > 0;
}

static struct port_texts split(struct text_pool *scratch, struct bytes text)
{
    const struct bytes json = span_parse(text);
    const bool is_array = span_is(json, '[');
    struct bytes part = {0};
    uint32_t count = 0;
    if (!is_array && (json.size > 0 || !span_is(words_trim(text), '{'))) {
        return (struct port_texts){0};
    }
    for (struct bytes rest = is_array ? json : text; next_part(&rest, is_array, &part);) {
        count++;
    }
    struct bytes *parts = text_memory(scratch, count, sizeof(*parts));
    struct bytes rest = is_array ? json : text;
    for (uint32_t i = 0; i < count; i++) {
        (void)next_part(&rest, is_array, &parts[i]);
    }
    return (struct port_texts){parts, count};
}

struct port_texts keys_parts(struct text_pool *scratch,
                             const struct served_service *service,
                             struct bytes value,
                             struct field_names names)
{
    const struct stored_record whole = {.service = service, .value = value};
    for (size_t i = 0; i < names.count; i++) {
        const char *name = names.items[i].stored_name;
        const char *items = strstr(name, ITEMS ".");
        if (items != NULL && items > name) {
            const char *array = text_format(scratch, "%.*s", (int)(items - name), name);
            return split(scratch, values_text(scratch, field_of_value(scratch, &whole, array)));
        }
    }
    return names.count == 0 ? ((struct port_texts){0})
                            : split(scratch, service->record_key(scratch, value, NULL));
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

void keys_split(struct text_pool *scratch, struct bytes key, size_t count, struct bytes *fields)
{
    if (count == 1) {
        fields[0] = key;
        return;
    }
    uint8_t *room = text_memory(scratch, key.size, 1);
    size_t at = 0;
    for (size_t i = 0; i < count; i++, at++) {
        fields[i] = (struct bytes){room, 0};
        for (; at < key.size && key.data[at] != ','; at++, fields[i].size++) {
            at += key.data[at] == '\\' && at + 1 < key.size;
            *room++ = key.data[at];
        }
    }
}
