#include "scenarios/read/contracts/field_changes.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/records/fields.h"

#include <string.h>

/* Returns NULL, or why the field cannot change. */
static const char *
obstacle(struct text_pool *pool, const struct hosted_type *type, const char *how, const char *field)
{
    const struct hosted_declarations *declared = &type->declared;
    if (span_member(type->rows[0], field).size == 0) {
        return text_format(pool, "its %s field \"%s\" is not in the first sample row", how, field);
    }
    if (fields_find(type->terms.key, field) != NULL || strcmp(field, declared->version) == 0 ||
        strcmp(field, declared->order_by) == 0 || strcmp(field, declared->route_by) == 0) {
        return text_format(pool,
                           "its %s field \"%s\" cannot be its key, version, ordering or routing "
                           "field",
                           how,
                           field);
    }
    return NULL;
}

static const char *read_widened(struct text_pool *pool, json_t *json, struct hosted_type *type)
{
    if (json == NULL || json_is_null(json)) {
        return NULL;
    }
    struct bytes rest = span_parse(bytes_of_text(text_copy(pool, json_string_bytes(json))));
    type->declared.widened_fields = rest;
    const bool is_object = span_is(rest, '{');
    const char *problem = "its widened fields must be a JSON object that is not empty";
    for (struct bytes name = {0}, value = {0};
         is_object && span_next_member(&rest, &name, &value);) {
        problem = obstacle(pool, type, "widened", hosted_row_member_name(pool, name));
        if (problem != NULL) {
            break;
        }
    }
    return problem;
}

const char *field_changes_read(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    const char *problem = read_widened(pool, json_object_get(hello, "widened_fields"), type);
    json_t *list = json_object_get(hello, "dropped_fields");
    struct field_name *dropped = text_memory(pool, json_array_size(list) + 1, sizeof(*dropped));
    for (size_t i = 0; problem == NULL && i < json_array_size(list); i++) {
        const char *name = text_copy(pool, json_string_bytes(json_array_get(list, i)));
        dropped[i] = (struct field_name){name, name};
        type->declared.dropped_fields = (struct field_names){dropped, i + 1};
        problem = span_member(type->declared.widened_fields, name).size > 0
                      ? text_format(pool, "its field \"%s\" is both widened and dropped", name)
                      : obstacle(pool, type, "dropped", name);
    }
    return problem;
}

bool field_changes_exist(const struct hosted_declarations *declared)
{
    return declared->new_fields.size > 0 || declared->widened_fields.size > 0 ||
           declared->dropped_fields.count > 0;
}

static struct bytes with_members(struct text_pool *pool, struct bytes row, struct bytes members)
{
    for (struct bytes name = {0}, value = {0}; span_next_member(&members, &name, &value);) {
        row = hosted_row_set(pool, row, hosted_row_member_name(pool, name), value);
    }
    return row;
}

struct bytes field_changes_apply(struct text_pool *pool,
                                 const struct hosted_declarations *declared,
                                 struct bytes row)
{
    row = with_members(pool, row, declared->new_fields);
    row = with_members(pool, row, declared->widened_fields);
    for (size_t i = 0; i < declared->dropped_fields.count; i++) {
        row = hosted_row_remove(pool, row, declared->dropped_fields.items[i].name);
    }
    return row;
}
