/* Options of a sink or model: keys, units, ranges come from its own table. */
#include "scenarios/read/load/scenario_reader.h"

#include <stdio.h>
#include <string.h>

struct field option_as_field(const struct sink_option *option)
{
    static const uint8_t types[] = {
        [SINK_OPTION_NONE] = FIELD_TYPE_NONE,
        [SINK_OPTION_BOOL] = FIELD_TYPE_BOOL,
        [SINK_OPTION_COUNT] = FIELD_TYPE_COUNT,
        [SINK_OPTION_BYTES] = FIELD_TYPE_COUNT,
        [SINK_OPTION_DURATION] = FIELD_TYPE_DURATION,
        [SINK_OPTION_ENUM] = FIELD_TYPE_ENUM,
        [SINK_OPTION_TEXT] = FIELD_TYPE_TEXT,
        [MODEL_OPTION_DECIMAL] = FIELD_TYPE_DECIMAL,
        [MODEL_OPTION_OVERRIDES] = FIELD_TYPE_OPTIONS,
    };
    CHECK(option->type < ARRAY_COUNT(types));
    struct field field = {.type = types[option->type],
                          .key = option->key,
                          .min = option->min,
                          .max = option->max,
                          .names = option->names,
                          .sentence = option->sentence};
    if (option->type == SINK_OPTION_TEXT) {
        field.min = 0;
        field.max = UINT64_C(1) << 20;
    }
    return field;
}

static enum err reject_key(struct reader *reader,
                           const char *path,
                           const struct option_table *table,
                           const char *key,
                           const struct sink_option *near_or_null)
{
    char key_path[READER_PATH_SIZE];
    (void)snprintf(key_path, sizeof(key_path), "%.100s.%.50s", path, key);
    if (near_or_null != NULL) {
        return reader_reject(reader,
                             ERR_INVALID,
                             key_path,
                             "unit missing or unknown",
                             "%s_ms or %s_ns",
                             near_or_null->key,
                             near_or_null->key);
    }
    char allowed[256] = "";
    for (size_t i = 0; i < table->count; i++) {
        char name[64];
        (void)snprintf(name,
                       sizeof(name),
                       "%s%s",
                       table->options[i].key,
                       table->options[i].type == SINK_OPTION_DURATION ? "_ms" : "");
        reader_add_name(allowed, sizeof(allowed), name);
    }
    return reader_reject(reader,
                         ERR_INVALID,
                         key_path,
                         "unknown option",
                         "of %s: %s",
                         table->owner,
                         table->count == 0 ? "none" : allowed);
}

static enum err read_option(struct reader *reader,
                            const char *path,
                            const struct option_table *table,
                            const char *key,
                            json_t *json,
                            struct sink_option_value *values)
{
    size_t index = table->count;
    enum key_match match = KEY_OTHER;
    const struct sink_option *near = NULL;
    for (size_t i = 0; i < table->count && index == table->count; i++) {
        const struct sink_option *option = &table->options[i];
        match = key_match(key, option->key, option->type == SINK_OPTION_DURATION);
        if (match == KEY_WRONG_UNIT) {
            near = option;
        } else if (match != KEY_OTHER) {
            index = i;
        }
    }
    if (index == table->count) {
        return reject_key(reader, path, table, key, near);
    }
    char key_path[READER_PATH_SIZE];
    (void)snprintf(key_path, sizeof(key_path), "%.100s.%.50s", path, key);
    if (values[index].given) {
        return reader_say(reader, ERR_INVALID, key_path, "given twice, in two units");
    }
    const struct field field = option_as_field(&table->options[index]);
    values[index].given = true;
    if (field.type == FIELD_TYPE_DURATION) {
        return reader_duration(reader, key_path, json, match, &field, &values[index].number);
    }
    struct field_value value = {.text = values[index].text};
    const enum err err = reader_value(reader, &field, key_path, json, &value);
    values[index].number = value.number;
    values[index].text = value.text;
    return err;
}

static enum err check_required(struct reader *reader,
                               const char *path,
                               const struct option_table *table,
                               const struct sink_option_value *values)
{
    for (size_t i = 0; i < table->count; i++) {
        const struct sink_option *option = &table->options[i];
        if (option->required && !values[i].given) {
            char key_path[READER_PATH_SIZE];
            (void)snprintf(key_path, sizeof(key_path), "%.100s.%.50s", path, option->key);
            return reader_reject(reader, ERR_INVALID, key_path, "missing", "%s", option->sentence);
        }
    }
    return ERR_OK;
}

/* --- MODEL_OPTION_OVERRIDES ---------------------------------------------------------------------- */

struct overrides {
    struct reader *reader;
    const struct option_table *table;
    const struct sink_option *option;
    struct bytes resources; /* their names, separated by spaces */
    struct sink_option_value *scratch;
    struct byte_writer encoded;
};

static bool may_override(const struct sink_option *overrides, const char *key)
{
    const char *const *name = overrides->names;
    while (*name != NULL && strcmp(*name, key) != 0) {
        name++;
    }
    return *name != NULL;
}

static bool find_word(struct bytes text, const char *wanted, uint64_t *position)
{
    for (*position = 0; text.size > 0; (*position)++) {
        if (bytes_equal(bytes_next_word(&text), bytes_of_text(wanted))) {
            return true;
        }
    }
    return false;
}

static enum err
read_resource(struct overrides *work, const char *path, const char *resource, json_t *json)
{
    const struct option_table *table = work->table;
    uint64_t position = 0;
    if (!find_word(work->resources, resource, &position) || !json_is_object(json)) {
        return reader_reject(work->reader,
                             ERR_INVALID,
                             path,
                             resource,
                             "a name from the option %s, with an object of settings",
                             table->options[work->option->max].key);
    }
    memset(work->scratch, 0, table->count * sizeof *work->scratch);
    const char *key = NULL;
    json_t *item = NULL;
    json_object_foreach(json, key, item)
    {
        const enum err err = read_option(work->reader, path, table, key, item, work->scratch);
        if (err != ERR_OK) {
            return err;
        }
    }
    for (size_t i = 0; i < table->count; i++) {
        if (!work->scratch[i].given) {
            continue;
        }
        if (!may_override(work->option, table->options[i].key)) {
            char allowed[256] = "";
            reader_list_names(work->option->names, allowed, sizeof allowed);
            return reader_reject(
                work->reader, ERR_INVALID, path, table->options[i].key, "%s", allowed);
        }
        byte_writer_u64_le(&work->encoded, position);
        byte_writer_u64_le(&work->encoded, i);
        byte_writer_u64_le(&work->encoded, work->scratch[i].number);
    }
    return ERR_OK;
}

static enum err
read_overrides(struct overrides *work, const char *path, json_t *options, struct bytes *encoded)
{
    json_t *json = json_object_get(options, work->option->key);
    const size_t capacity = json_object_size(json) * work->table->count * 3 * sizeof(uint64_t);
    uint8_t *memory = scenario_take(work->reader->memory, capacity);
    work->scratch = scenario_take(work->reader->memory, work->table->count * sizeof *work->scratch);
    if (memory == NULL || work->scratch == NULL) {
        return reader_out_of_memory(work->reader);
    }
    byte_writer_init(&work->encoded, memory, capacity);
    char key_path[READER_PATH_SIZE];
    (void)snprintf(key_path, sizeof key_path, "%.100s.%.50s", path, work->option->key);
    const char *resource = NULL;
    json_t *settings = NULL;
    json_object_foreach(json, resource, settings)
    {
        const enum err err = read_resource(work, key_path, resource, settings);
        if (err != ERR_OK) {
            return err;
        }
    }
    *encoded = byte_writer_view(&work->encoded);
    return ERR_OK;
}

enum err options_read(struct reader *reader,
                      const char *path,
                      const struct option_table *table,
                      json_t *json_or_null,
                      const struct sink_option_value **values)
{
    struct sink_option_value *read =
        scenario_take(reader->memory, table->count * sizeof(struct sink_option_value));
    if (read == NULL) {
        return reader_out_of_memory(reader);
    }
    for (size_t i = 0; i < table->count; i++) {
        const struct sink_option *option = &table->options[i];
        read[i].number = option->fallback;
        read[i].text = bytes_of_text(option->fallback_text == NULL ? "" : option->fallback_text);
    }
    *values = read;
    enum err err = ERR_OK;
    const char *key = NULL;
    json_t *item = NULL;
    json_object_foreach(json_or_null, key, item)
    {
        err = read_option(reader, path, table, key, item, read);
        if (err != ERR_OK) {
            break;
        }
    }
    for (size_t i = 0; i < table->count && err == ERR_OK; i++) {
        const struct sink_option *option = &table->options[i];
        if (option->type == MODEL_OPTION_OVERRIDES && read[i].given) {
            struct overrides work = {.reader = reader,
                                     .table = table,
                                     .option = option,
                                     .resources = read[option->max].text};
            err = read_overrides(&work, path, json_or_null, &read[i].text);
        }
    }
    return err == ERR_OK ? check_required(reader, path, table, read) : err;
}
