#include "scenarios/read/contracts/type.h"

#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/services/server/hosted.h"
#include "sim/os/words.h"

#include <ctype.h>

#define NAME_SIZE_MAX    64u
#define OPTION_VALUE_MAX (INT64_MAX / 2 / (int64_t)NANOS_PER_MS)

/* No plugin has this ABI version, because the loader refuses it. */
#define HOSTED_ABI_VERSION UINT32_MAX

const struct hosted_type *hosted_type_of(const struct sink_type *sink)
{
    return sink->abi_version == HOSTED_ABI_VERSION ? (const struct hosted_type *)sink : NULL;
}

struct hosted_field hosted_field_parse(struct text_pool *pool, const char *text)
{
    struct bytes stored_name = bytes_of_text(text);
    const char *name = text_copy(pool, words_split(&stored_name, '='));
    return (struct hosted_field){name, stored_name.size > 0 ? text_copy(pool, stored_name) : name};
}

/* A copy of a text; empty if there is none. */
static const char *text_of(struct text_pool *pool, json_t *json)
{
    return json_is_string(json) ? text_copy(pool, json_string_bytes(json)) : "";
}

static const char *member(struct text_pool *pool, json_t *object, const char *key)
{
    return text_of(pool, json_object_get(object, key));
}

/* The index of a text among names that end with NULL; the index of that end if it is none of them. */
static uint32_t index_among(const char *const *names, const char *text)
{
    uint32_t index = 0;
    while (names[index] != NULL && strcmp(names[index], text) != 0) {
        index++;
    }
    return index;
}

static bool is_identifier(const char *text)
{
    const size_t size =
        strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
    /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): strspn stops at the end */
    return size > 0 && size <= NAME_SIZE_MAX && text[size] == '\0';
}

bool hosted_has_form(const char *text, const char *pattern)
{
    struct bytes name = bytes_of_text(text);
    struct bytes form = bytes_of_text(pattern);
    const bool is_one_word = memchr(name.data, ' ', name.size) == NULL;
    bool matches = name.size > 0 && is_one_word && name.data[name.size - 1] != '/';
    while (matches && form.size > 0) {
        const struct bytes wanted = words_split(&form, '/');
        if (words_equal(wanted, "[PATH]")) {
            return true;
        }
        const struct bytes segment = words_split(&name, '/');
        matches = isupper(wanted.data[0]) ? segment.size > 0 : bytes_equal(segment, wanted);
    }
    return matches && name.size == 0;
}

const char *
hosted_destination(struct text_pool *pool, const struct hosted_type *type, const char *text)
{
    struct bytes name = bytes_of_text(text);
    const bool is_folder = strstr(type->service->destination_form, "/[PATH]") != NULL;
    name.size -= is_folder && name.size > 0 && text[name.size - 1] == '/' ? 1 : 0;
    return text_copy(pool, name);
}

static const char *read_target(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    const char *name = member(pool, hello, "service");
    const char *allowed = "";
    for (size_t i = 0; i < all_service_count; i++) {
        const struct service_descriptor *service = all_services[i];
        if (service->hosted_or_null == NULL) {
            continue;
        }
        const char *known = service->served_or_null->model->name;
        if (strcmp(known, name) == 0) {
            type->service = service->hosted_or_null;
            type->served = service->served_or_null;
        }
        allowed = text_format(pool, "%s%s%s", allowed, allowed[0] == '\0' ? "" : ", ", known);
    }
    hosted_server_read(pool, hello, type);
    if (type->service == NULL) {
        return text_format(
            pool, "service \"%s\"; allowed: %s, " HOSTED_SERVER_NAMES, name, allowed);
    }
    type->sink.service = type->served->model->service;
    type->sink.further_services = &type->service->staging_or_null;
    type->sink.further_service_count = type->service->staging_or_null != NULL;
    type->destination = hosted_destination(pool, type, member(pool, hello, "destination"));
    const char *form = type->service->destination_form;
    return hosted_has_form(type->destination, form)
               ? NULL
               : text_format(pool, "destination \"%s\"; allowed: %s", type->destination, form);
}

static const char *read_guarantee(struct text_pool *pool, json_t *hello, struct sink_type *sink)
{
    static const char *const guarantees[] = {
        "at-least-once", "effectively-once", "exactly-once", NULL};
    static const char *const committers[] = {"none", "subtask", "global", NULL};
    const char *guarantee = member(pool, hello, "guarantee");
    const char *committer = member(pool, hello, "committer");
    if (guarantees[index_among(guarantees, guarantee)] == NULL) {
        return text_format(
            pool,
            "guarantee \"%s\"; allowed: at-least-once, effectively-once, exactly-once",
            guarantee);
    }
    if (committers[index_among(committers, committer)] == NULL) {
        return text_format(pool, "committer \"%s\"; allowed: none, subtask, global", committer);
    }
    sink->guarantee = (uint8_t)(SINK_AT_LEAST_ONCE + index_among(guarantees, guarantee));
    sink->committer_kind = (uint8_t)index_among(committers, committer);
    return NULL;
}

static const char *read_range(json_t *json, struct sink_option *option)
{
    const uint64_t unit = option->type == SINK_OPTION_DURATION ? NANOS_PER_MS : 1;
    json_int_t min = 0;
    json_int_t fallback = 0;
    json_int_t max = 0;
    if (json_unpack(json, "{s:I,s:I,s:I}", "min", &min, "default", &fallback, "max", &max) != 0 ||
        min < 0 || fallback < min || max < fallback || max > OPTION_VALUE_MAX) {
        return "allowed: whole numbers with 0 <= min <= default <= max";
    }
    option->min = (uint64_t)min * unit;
    option->fallback = (uint64_t)fallback * unit;
    option->max = (uint64_t)max * unit;
    return NULL;
}

static const char *read_names(struct text_pool *pool, json_t *json, struct sink_option *option)
{
    json_t *values = json_object_get(json, "values");
    const char **names = text_memory(pool, json_array_size(values) + 1, sizeof(*names));
    for (size_t i = 0; i < json_array_size(values); i++) {
        names[i] = text_of(pool, json_array_get(values, i));
        if (names[i][0] == '\0' || strpbrk(names[i], "'|{") != NULL) {
            return "allowed: values that are not empty and have none of ' | {";
        }
    }
    option->names = names;
    option->fallback = index_among(names, member(pool, json, "default"));
    option->max = json_array_size(values) - 1;
    return names[option->fallback] == NULL ? "allowed: a default that is among its values" : NULL;
}

static const char *read_option(struct text_pool *pool, json_t *json, struct sink_option *option)
{
    static const char *const types[] = {"bool", "count", "bytes", "duration", "enum", NULL};
    const uint32_t index = index_among(types, member(pool, json, "type"));
    *option = (struct sink_option){
        .key = member(pool, json, "name"),
        .type = (uint8_t)(SINK_OPTION_BOOL + index),
        .sentence = "declared by the sink",
    };
    if (!is_identifier(option->key)) {
        return "allowed: a name of up to 64 letters, digits and underscores";
    }
    if (types[index] == NULL) {
        return "allowed: the types bool, count, bytes, duration, enum";
    }
    if (option->type == SINK_OPTION_BOOL) {
        option->fallback = json_is_true(json_object_get(json, "default"));
        option->max = 1;
        return NULL;
    }
    return option->type == SINK_OPTION_ENUM ? read_names(pool, json, option)
                                            : read_range(json, option);
}

static const char *read_options(struct text_pool *pool, json_t *list, struct sink_type *sink)
{
    struct sink_option *options = text_memory(pool, json_array_size(list) + 1, sizeof(*options));
    sink->options = options;
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *problem = read_option(pool, json_array_get(list, i), &options[i]);
        for (size_t k = 0; problem == NULL && k < i; k++) {
            problem = strcmp(options[k].key, options[i].key) == 0 ? "it is declared twice" : NULL;
        }
        if (problem != NULL) {
            return text_format(pool, "option \"%s\": %s", options[i].key, problem);
        }
        sink->option_count++;
    }
    return NULL;
}

static void read_fields(struct text_pool *pool, json_t *list_or_null, struct hosted_type *type)
{
    struct hosted_field *fields =
        text_memory(pool, json_array_size(list_or_null) + 1, sizeof(*fields));
    for (size_t i = 0; i < json_array_size(list_or_null); i++) {
        fields[type->field_count++] =
            hosted_field_parse(pool, text_of(pool, json_array_get(list_or_null, i)));
    }
    type->fields_or_null = json_is_array(list_or_null) ? fields : NULL;
}

static const char *read_rows(struct text_pool *pool, json_t *list, struct hosted_type *type)
{
    struct bytes *rows = text_memory(pool, json_array_size(list) + 1, sizeof(*rows));
    type->rows = rows;
    type->has_own_rows = json_array_size(list) > 0;
    if (!type->has_own_rows) {
        rows[type->row_count++] = hosted_row_default(pool, type->key.name);
        for (size_t i = 1; i < type->terms.key.count; i++) {
            rows[0] = hosted_row_set(
                pool, rows[0], type->terms.key.items[i].name, BYTES_LITERAL("\"a\""));
        }
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *text = text_of(pool, json_array_get(list, i));
        const char *problem = hosted_row_take_sample(pool, text, type->key.name, &rows[i]);
        if (problem != NULL) {
            return text_format(pool, "sample row %zu: %s", i + 1, problem);
        }
        type->row_count++;
    }
    hosted_rows_use_schema(pool, type);
    return NULL;
}

static void read_refusals(struct text_pool *pool, json_t *modes_or_null, struct hosted_type *type)
{
    static const char *const names[HOSTED_MODE_COUNT] = {"batch",
                                                         "streaming",
                                                         "object_reuse",
                                                         "unchained",
                                                         "at_least_once",
                                                         "unaligned",
                                                         "concurrent"};
    for (uint32_t i = 0; i < HOSTED_MODE_COUNT; i++) {
        struct bytes text = bytes_of_text(member(pool, modes_or_null, names[i]));
        type->tasks.refusals_or_null[i] =
            text.size == 0 ? NULL : words_printable(pool, words_split(&text, '\n'));
    }
}

static const char *limit_of(struct text_pool *pool, json_t *hello)
{
    const char *text = member(pool, hello, "caution");
    return text[0] == '\0' ? "" : text_format(pool, "%s\n", text);
}

const char *hosted_type_read(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    *type = (struct hosted_type){
        .sink = {.abi_version = HOSTED_ABI_VERSION,
                 .name = words_printable(pool, bytes_of_text(member(pool, hello, "name"))),
                 .sentence = "A sink in a process of its own.",
                 .kind = SINK_KIND_SINK},
        .schema = member(pool, hello, "schema"),
        .model_rule = member(pool, hello, "model_rule"),
        .padding = member(pool, hello, "padding"),
        .limits = limit_of(pool, hello),
    };
    type->can = hosted_abilities_of(json_integer_value(json_object_get(hello, "protocol")));
    type->tasks.has_committer = json_is_true(json_object_get(hello, "has_committer"));
    type->tasks.needs_streaming = json_is_true(json_object_get(hello, "needs_streaming"));
    type->tasks.is_stateless = json_is_true(json_object_get(hello, "stateless"));
    read_refusals(pool, json_object_get(hello, "refused_modes"), type);
    type->tasks.count_max = (uint32_t)json_integer_value(json_object_get(hello, "tasks_max"));
    type->never_deletes = json_is_true(json_object_get(hello, "never_deletes"));
    type->sql_or_null = sql_table_read(pool, hello);
    type->is_on_flink = json_is_true(json_object_get(hello, "flink"));
    if (type->can == NULL) {
        return "its host speaks another version of the protocol; allowed: 1, 2, 3";
    }
    if (type->sink.name[0] == '\0' || strlen(type->sink.name) > NAME_SIZE_MAX) {
        return "its name must have 1 to 64 characters";
    }
    const char *problem = record_terms_read(pool, hello, &type->terms);
    if (problem != NULL) {
        return problem;
    }
    type->key =
        (struct hosted_field){type->terms.key.items[0].name, type->terms.key.items[0].stored_name};
    if (strcmp(type->padding, type->key.name) == 0) {
        return "its key cannot be its padding field";
    }
    read_fields(pool, json_object_get(hello, "fields"), type);
    problem = read_target(pool, hello, type);
    problem = problem != NULL ? problem : read_guarantee(pool, hello, &type->sink);
    problem = problem != NULL ? problem
                              : read_options(pool, json_object_get(hello, "options"), &type->sink);
    problem = problem != NULL ? problem : read_rows(pool, json_object_get(hello, "rows"), type);
    return problem != NULL ? problem : hosted_declarations_read(pool, hello, type);
}
