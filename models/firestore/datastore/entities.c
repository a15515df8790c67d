/* The values of entities as those of documents, and the reverse. */
#include "models/firestore/datastore/front.h"

#define INDEXED_SIZE_MAX 1500u

/* Where a value stands. */
struct place {
    struct ds_database database;
    struct bytes property;
    bool is_indexed; /* no entity around it is excluded from indexes */
};

/* NOLINTBEGIN(misc-no-recursion): PORT_NESTING_MAX bounds it. */

static const struct firestore_value *
to_value(struct firestore *model, struct place place, const struct datastore_value *given_or_null);

static bool to_fields(struct firestore *model,
                      struct place place,
                      struct port_list properties,
                      struct port_list *fields)
{
    const void **items = FS_NEW(model, const void *, properties.count);
    for (uint32_t i = 0; i < properties.count; i++) {
        const struct datastore_property *property = properties.items[i];
        place.property = property->key;
        const struct firestore_value *value = to_value(model, place, property->value);
        if (value == NULL) {
            return false;
        }
        items[i] = FS_MAKE(model, struct firestore_field, property->key, value);
    }
    *fields = (struct port_list){items, properties.count};
    return true;
}

static bool to_nested(struct firestore *model,
                      struct place place,
                      const struct datastore_value *given,
                      struct firestore_value *value)
{
    if (given->entity_value != NULL) {
        const struct datastore_key *key = given->entity_value->key;
        struct firestore_map_value *map = FS_NEW(model, struct firestore_map_value, 1);
        map->entity_key = key == NULL
                              ? (struct bytes){0}
                              : scratch_encode(&model->scratch, &datastore_key_message, key);
        value->map_value = map;
        return to_fields(model, place, given->entity_value->properties, &map->fields);
    }
    if (given->exclude_from_indexes || given->meaning != 0) {
        return FS_INVALID(model, "An array value cannot have exclude_from_indexes or a meaning.");
    }
    const struct port_list elements = given->array_value->values;
    const void **items = FS_NEW(model, const void *, elements.count);
    value->array_value = FS_MAKE(model, struct firestore_array_value, {items, elements.count});
    for (uint32_t i = 0; i < elements.count; i++) {
        items[i] = to_value(model, place, elements.items[i]);
        if (items[i] == NULL) {
            return false;
        }
    }
    return true;
}

/* The members of a value that have the same name and meaning in both APIs. */
#define SHARED_MEMBERS(from)                                                                       \
    .boolean_value = (from)->boolean_value, .has_boolean_value = (from)->has_boolean_value,        \
    .integer_value = (from)->integer_value, .has_integer_value = (from)->has_integer_value,        \
    .double_value = (from)->double_value, .has_double_value = (from)->has_double_value,            \
    .string_value = (from)->string_value, .has_string_value = (from)->has_string_value,            \
    .has_null_value = (from)->has_null_value, .geo_point_value = (from)->geo_point_value,          \
    .timestamp_value = (from)->timestamp_value, .meaning = (from)->meaning

static const struct firestore_value *
to_value(struct firestore *model, struct place place, const struct datastore_value *given_or_null)
{
    const struct datastore_value *given =
        given_or_null != NULL ? given_or_null : &(struct datastore_value){0};
    struct firestore_value *value = FS_MAKE(model,
                                            struct firestore_value,
                                            SHARED_MEMBERS(given),
                                            .bytes_value = given->blob_value,
                                            .has_bytes_value = given->has_blob_value,
                                            .has_reference_value = given->key_value != NULL,
                                            .is_unindexed = given->exclude_from_indexes);
    bool is_valid = true;
    place.is_indexed &= !given->exclude_from_indexes;
    if (given->entity_value != NULL || given->array_value != NULL) {
        is_valid = to_nested(model, place, given, value);
    } else if (given->key_value != NULL) {
        is_valid = ds_name_of(
            model, place.database, given->key_value, DS_KEY_IN_VALUE, &value->reference_value);
    } else if (place.is_indexed &&
               given->string_value.size + given->blob_value.size > INDEXED_SIZE_MAX) {
        CLAUSE_APPLIES("DS-05");
        is_valid = FS_INVALID(model,
                              "The value of property \"%.*s\" is longer than %u bytes.",
                              FORMAT_BYTES(place.property),
                              INDEXED_SIZE_MAX);
    }
    return is_valid ? value : NULL;
}

static const struct datastore_value *from_value(struct firestore *model,
                                                const struct firestore_value *given)
{
    struct datastore_value *value = FS_MAKE(model,
                                            struct datastore_value,
                                            SHARED_MEMBERS(given),
                                            .blob_value = given->bytes_value,
                                            .has_blob_value = given->has_bytes_value,
                                            .exclude_from_indexes = given->is_unindexed);
    if (given->has_reference_value) {
        value->key_value = ds_key_of(model, given->reference_value);
    } else if (given->array_value != NULL) {
        value->array_value = FS_MAKE(
            model, struct datastore_array_value, ds_from_values(model, given->array_value->values));
    } else if (given->map_value != NULL) {
        const struct bytes key = given->map_value->entity_key;
        struct datastore_entity *entity = FS_NEW(model, struct datastore_entity, 1);
        entity->key = key.size == 0 ? NULL : ds_decode(model, &datastore_key_message, key);
        entity->properties = ds_from_fields(model, given->map_value->fields);
        value->entity_value = entity;
    }
    return value;
}

struct port_list ds_from_values(struct firestore *model, struct port_list values)
{
    const void **items = FS_NEW(model, const void *, values.count);
    for (uint32_t i = 0; i < values.count; i++) {
        items[i] = from_value(model, values.items[i]);
    }
    return (struct port_list){items, values.count};
}

struct port_list ds_from_fields(struct firestore *model, struct port_list fields)
{
    const void **items = FS_NEW(model, const void *, fields.count);
    for (uint32_t i = 0; i < fields.count; i++) {
        const struct firestore_field *field = fields.items[i];
        items[i] =
            FS_MAKE(model, struct datastore_property, field->key, from_value(model, field->value));
    }
    return (struct port_list){items, fields.count};
}

/* NOLINTEND(misc-no-recursion) */

const struct firestore_value *ds_to_value(struct firestore *model,
                                          struct ds_database database,
                                          const struct datastore_value *value_or_null)
{
    return to_value(model, (struct place){.database = database, .is_indexed = true}, value_or_null);
}

bool ds_to_fields(struct firestore *model,
                  struct ds_database database,
                  struct port_list properties,
                  struct port_list *fields)
{
    return to_fields(
        model, (struct place){.database = database, .is_indexed = true}, properties, fields);
}

const struct firestore_document_mask *
ds_mask_or_null(struct firestore *model, const struct datastore_property_mask *mask_or_null)
{
    return mask_or_null == NULL
               ? NULL
               : FS_MAKE(model, struct firestore_document_mask, mask_or_null->paths);
}

int64_t ds_version_of(const struct proto_timestamp *update_time)
{
    return update_time->seconds * FS_MICROS_PER_S + update_time->nanos / (int32_t)NANOS_PER_US;
}

struct datastore_entity_result *ds_result_of(struct firestore *model,
                                             const struct firestore_document *document,
                                             const struct firestore_document_mask *mask_or_null)
{
    const struct firestore_document *part = fs_masked(model, document, mask_or_null);
    CHECK(part != NULL);
    struct datastore_entity *entity = FS_NEW(model, struct datastore_entity, 1);
    entity->key = ds_key_of(model, document->name);
    entity->properties = ds_from_fields(model, part->fields);
    return FS_MAKE(model,
                   struct datastore_entity_result,
                   .entity = entity,
                   .version = ds_version_of(document->update_time),
                   .update_time = document->update_time,
                   .create_time = document->create_time);
}

static void *take(void *scratch, size_t size)
{
    return scratch_take(scratch, size);
}

const void *
ds_decode(struct firestore *model, const struct port_message *message, struct bytes encoded)
{
    const struct allocator allocator = {.context = &model->scratch, .allocate = take};
    void *value = NULL;
    size_t size = 0;
    return port_parse(message, encoded, &allocator, &value, &size) == ERR_OK ? value : NULL;
}
