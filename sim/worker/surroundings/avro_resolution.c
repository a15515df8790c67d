#include "sim/worker/surroundings/avro_resolution.h"

#include "sim/os/words.h"

#include <jansson.h>

#include <string.h>

#define DEPTH_MAX 32u    /* of types in types; a recursive type ends there */
#define STEPS_MAX 10000u /* for one pair of schemas */

struct resolution {
    const json_t *reader_root;
    const json_t *writer_root;
    bool is_exact;
    uint32_t steps;
};

static const char *text_of(const json_t *json, const char *key)
{
    const char *text = json_string_value(json_object_get(json, key));
    return text == NULL ? "" : text;
}

/* Resolution ignores namespaces. */
static bool is_same_name(const char *a, const char *b)
{
    return strcmp(strrchr(a, '.') == NULL ? a : strrchr(a, '.') + 1,
                  strrchr(b, '.') == NULL ? b : strrchr(b, '.') + 1) == 0;
}

static bool has_name(const json_t *list, const char *name)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *each = json_string_value(json_array_get(list, i));
        if (each != NULL && is_same_name(each, name)) {
            return true;
        }
    }
    return false;
}

/* Of fields, and of named types. */
static bool stands_for(const json_t *reader, const json_t *writer)
{
    const char *name = text_of(writer, "name");
    return is_same_name(text_of(reader, "name"), name) ||
           has_name(json_object_get(reader, "aliases"), name);
}

static const char *kind_of(const json_t *type)
{
    return json_is_string(type) ? json_string_value(type) : text_of(type, "type");
}

static bool is_kind(const json_t *type, const char *kinds)
{
    return words_contain(kinds, bytes_of_text(kind_of(type)));
}

static bool is_promoted(const json_t *reader, const json_t *writer)
{
    return (is_kind(writer, "int") && is_kind(reader, "long float double")) ||
           (is_kind(writer, "long float") && is_kind(reader, "float double")) ||
           (is_kind(writer, "string bytes") && is_kind(reader, "string bytes"));
}

static bool
reads_symbols(const struct resolution *resolution, const json_t *reader, const json_t *writer)
{
    const json_t *symbols = json_object_get(writer, "symbols");
    bool reads = true;
    for (size_t i = 0; i < json_array_size(symbols); i++) {
        const char *symbol = json_string_value(json_array_get(symbols, i));
        reads &= symbol == NULL || has_name(json_object_get(reader, "symbols"), symbol);
    }
    return reads || (!resolution->is_exact && json_object_get(reader, "default") != NULL);
}

/* NOLINTBEGIN(misc-no-recursion): jansson bounds the depth of a document, and DEPTH_MAX that of `reads`. */

static const json_t *definition_or_null(const json_t *within, const char *name)
{
    if (json_is_object(within) && is_kind(within, "record enum fixed") &&
        is_same_name(text_of(within, "name"), name)) {
        return within;
    }
    static const char *const keys[] = {"fields", "type", "items", "values"};
    const json_t *found = NULL;
    for (size_t i = 0; found == NULL && json_is_object(within) && i < ARRAY_COUNT(keys); i++) {
        found = definition_or_null(json_object_get(within, keys[i]), name);
    }
    for (size_t i = 0; found == NULL && i < json_array_size(within); i++) {
        found = definition_or_null(json_array_get(within, i), name);
    }
    return found;
}

static const json_t *resolved_or_null(const json_t *root, const json_t *type)
{
    const bool is_defined =
        json_is_array(type) ||
        is_kind(type,
                "null boolean int long float double bytes string record enum fixed array map");
    return is_defined ? type : definition_or_null(root, kind_of(type));
}

static bool
reads(struct resolution *resolution, const json_t *reader, const json_t *writer, uint32_t depth);

static bool reads_field(struct resolution *resolution,
                        const json_t *field,
                        const json_t *writer,
                        uint32_t depth)
{
    const json_t *written = json_object_get(writer, "fields");
    for (size_t i = 0; i < json_array_size(written); i++) {
        const json_t *other = json_array_get(written, i);
        if (stands_for(field, other)) {
            return reads(
                resolution, json_object_get(field, "type"), json_object_get(other, "type"), depth);
        }
    }
    return !resolution->is_exact && json_object_get(field, "default") != NULL;
}

/* Each branch of the writer needs one of the reader. */
static bool reads_union(struct resolution *resolution,
                        const json_t *reader,
                        const json_t *writer,
                        uint32_t depth)
{
    bool does = json_is_array(writer);
    for (size_t i = 0; does && i < json_array_size(writer); i++) {
        does = reads(resolution, reader, json_array_get(writer, i), depth);
    }
    for (size_t i = 0; !does && !json_is_array(writer) && i < json_array_size(reader); i++) {
        does = reads(resolution, json_array_get(reader, i), writer, depth);
    }
    return does;
}

static bool
reads(struct resolution *resolution, const json_t *reader, const json_t *writer, uint32_t depth)
{
    if (depth == DEPTH_MAX || ++resolution->steps > STEPS_MAX) {
        return true;
    }
    reader = resolved_or_null(resolution->reader_root, reader);
    writer = resolved_or_null(resolution->writer_root, writer);
    if (reader == NULL || writer == NULL) {
        return true;
    }
    if (json_is_array(reader) || json_is_array(writer)) {
        return reads_union(resolution, reader, writer, depth + 1);
    }
    if (strcmp(kind_of(reader), kind_of(writer)) != 0) {
        return !resolution->is_exact && is_promoted(reader, writer);
    }
    if (is_kind(reader, "array map")) {
        const char *key = is_kind(reader, "array") ? "items" : "values";
        return reads(
            resolution, json_object_get(reader, key), json_object_get(writer, key), depth + 1);
    }
    if (!is_kind(reader, "record enum fixed")) {
        return true;
    }
    const json_t *fields = json_object_get(reader, "fields");
    bool does = stands_for(reader, writer) && reads_symbols(resolution, reader, writer) &&
                json_integer_value(json_object_get(reader, "size")) ==
                    json_integer_value(json_object_get(writer, "size"));
    for (size_t i = 0; does && i < json_array_size(fields); i++) {
        does = reads_field(resolution, json_array_get(fields, i), writer, depth + 1);
    }
    return does;
}

/* NOLINTEND(misc-no-recursion) */

static bool resolve(struct avro_pair pair, bool is_exact)
{
    json_t *reader = json_loads(pair.reader, JSON_DECODE_ANY, NULL);
    json_t *writer = json_loads(pair.writer, JSON_DECODE_ANY, NULL);
    const bool does = reads(&(struct resolution){reader, writer, is_exact, 0}, reader, writer, 0);
    json_decref(reader);
    json_decref(writer);
    return does;
}

bool avro_can_read(struct avro_pair pair)
{
    return resolve(pair, false);
}

bool avro_has_same_shape(struct avro_pair pair)
{
    return resolve(pair, true) && resolve((struct avro_pair){pair.writer, pair.reader}, true);
}
