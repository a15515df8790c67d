/* Decides which format the rows of a file have, and makes a record of each. */
#include "scenarios/read/load/record_file.h"

#include "scenarios/read/load/change_events.h"
#include "scenarios/read/load/csv_rows.h"
#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/load/other_changes.h"
#include "scenarios/read/load/workload.h"
#include "scenarios/read/text_file.h"
#include "scenarios/read/workers/descriptions/document_syntax.h"
#include "sim/os/buffer.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static const char *const change_names[] = {"+I", "-U", "+U", "-D", NULL};

enum line_field {
    LINE_KEY = 0,
    LINE_VALUE,
    LINE_SPLIT,
    LINE_CHANGE,
    LINE_TIME,
    LINE_FIELD_COUNT,
};

static const struct field line_fields[LINE_FIELD_COUNT] = {
    [LINE_KEY] = {.type = FIELD_TYPE_TEXT, .key = "key", .max = 65536},
    [LINE_VALUE] = {.type = FIELD_TYPE_TEXT, .key = "value", .max = WORKLOAD_BYTES_MAX},
    [LINE_SPLIT] = {.type = FIELD_TYPE_COUNT, .key = "split", .max = WORKLOAD_SPLIT_MAX - 1},
    [LINE_CHANGE] = {.type = FIELD_TYPE_ENUM, .key = "change", .names = change_names},
    [LINE_TIME] = {.type = FIELD_TYPE_COUNT, .key = "time_ms", .max = INT64_MAX / 1000000},
};

static json_t *parse_valid(struct bytes text)
{
    const size_t flags = JSON_DECODE_ANY | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL;
    return json_loadb((const char *)text.data, text.size, flags, NULL);
}

static void place_of(const struct json_row *row, const char *key, char place[READER_PATH_SIZE])
{
    (void)snprintf(place, READER_PATH_SIZE, "line %" PRIu32 ": %.100s", row->line, key);
}

/* --- the record format --------------------------------------------------------------------------- */

static uint32_t line_field_of(const char *key)
{
    uint32_t index = 0;
    while (index < LINE_FIELD_COUNT && strcmp(key, line_fields[index].key) != 0) {
        index++;
    }
    return index;
}

static enum err
read_record(struct reader *reader, const struct json_row *row, struct sink_record *record)
{
    struct field_value values[LINE_FIELD_COUNT] = {0};
    char place[READER_PATH_SIZE];
    json_t *object = parse_valid(row->text);
    json_make_integers(object);
    enum err err = ERR_OK;
    const char *key = NULL;
    json_t *value = NULL;
    json_object_foreach(object, key, value)
    {
        const uint32_t index = line_field_of(key);
        place_of(row, key, place);
        err = index < LINE_FIELD_COUNT
                  ? reader_value(reader, &line_fields[index], place, value, &values[index])
                  : reader_reject(reader,
                                  ERR_INVALID,
                                  place,
                                  "unknown key",
                                  "key, value, split, change, time_ms");
        if (err != ERR_OK) {
            break;
        }
    }
    if (err == ERR_OK && json_object_get(object, "value") == NULL) {
        place_of(row, "value", place);
        err = reader_reject(reader, ERR_INVALID, place, "missing", "the record's value as a text");
    }
    json_decref(object);
    *record = (struct sink_record){.key = values[LINE_KEY].text,
                                   .value = values[LINE_VALUE].text,
                                   .change = (uint8_t)values[LINE_CHANGE].number,
                                   .event_time = MS(values[LINE_TIME].number),
                                   .split = (uint32_t)values[LINE_SPLIT].number};
    return err;
}

/* --- rows ---------------------------------------------------------------------------------------- */

static enum err
reject_key(struct reader *reader, const struct json_row *row, const char *field, const char *seen)
{
    char place[READER_PATH_SIZE];
    char names[READER_PATH_SIZE] = "";
    json_t *object = parse_valid(row->text);
    for (void *at = json_object_iter(object); at != NULL; at = json_object_iter_next(object, at)) {
        reader_add_name(names, sizeof names, json_object_iter_key(at));
    }
    json_decref(object);
    place_of(row, field, place);
    return reader_reject(reader,
                         ERR_INVALID,
                         place,
                         seen,
                         "a key field with a value in every row (this row has: %s)",
                         names);
}

/* The key of a string is its content; that of any other value is its JSON text. */
static enum err
read_key(struct reader *reader, const struct json_row *row, const char *field, struct bytes *key)
{
    *key = json_row_field(row->text, field);
    if (key->size == 0) {
        return reject_key(reader, row, field, "missing");
    }
    if (bytes_equal(*key, BYTES_LITERAL("null")) || bytes_equal(*key, BYTES_LITERAL("\"\""))) {
        return reject_key(reader, row, field, "null or empty");
    }
    if (key->data[0] != '"') {
        return ERR_OK;
    }
    json_t *string = parse_valid(*key);
    const enum err err = string == NULL ? reader_out_of_memory(reader)
                                        : reader_copy(reader, json_string_bytes(string), key);
    json_decref(string);
    return err;
}

/* --- the file ------------------------------------------------------------------------------------ */

/* The first row decides, so a misspelled field further down is an error instead of silently
 * changing the meaning of every line. */
static bool holds_rows(struct reader *reader,
                       const struct record_file_options *options,
                       const struct json_rows *rows)
{
    if (options->schema_or_null != NULL) {
        return true;
    }
    if (options->format != RECORD_FORMAT_AUTO) {
        return options->format != RECORD_FORMAT_RECORDS;
    }
    struct scenario_fault ignored;
    struct reader trial = {.name = reader->name, .fault = &ignored, .memory = reader->memory};
    struct sink_record record;
    return options->key_or_null != NULL || read_record(&trial, &rows->items[0], &record) != ERR_OK;
}

static enum err make_records(struct reader *reader,
                             const struct record_file_options *options,
                             const struct json_rows *rows,
                             struct bytes changes,
                             struct record_file *file)
{
    struct sink_record *records = scenario_take(reader->memory, rows->count * sizeof *records);
    struct bytes *texts = scenario_take(reader->memory, rows->count * sizeof *texts);
    if (records == NULL || texts == NULL) {
        return reader_out_of_memory(reader);
    }
    const bool is_rows = holds_rows(reader, options, rows);
    const bool reads_keys = options->key_or_null != NULL && options->schema_or_null == NULL;
    *file = (struct record_file){.records = records,
                                 .texts = texts,
                                 .count = rows->count,
                                 .is_rows = is_rows,
                                 .is_changelog = changes.size > 0,
                                 .key_or_null = options->key_or_null,
                                 .has_keys = !is_rows || reads_keys};
    enum err err = ERR_OK;
    for (uint32_t i = 0; err == ERR_OK && i < rows->count; i++) {
        const struct json_row *row = &rows->items[i];
        records[i].value = row->text;
        records[i].change = changes.size > 0 ? changes.data[i] : (uint8_t)SINK_INSERT;
        texts[i] = row->text;
        err = is_rows ? ERR_OK : read_record(reader, row, &records[i]);
        if (err == ERR_OK && reads_keys) {
            err = read_key(reader, row, options->key_or_null, &records[i].key);
        }
        if (records[i].split >= file->split_count) {
            file->split_count = records[i].split + 1;
            file->split_line = row->line;
        }
    }
    if (err == ERR_INVALID && !is_rows && options->format == RECORD_FORMAT_AUTO) {
        reader_add_hint(reader,
                        "the first line is in the record format; to read plain rows, name a key "
                        "field or set workload.format to \"rows\"");
    }
    return err;
}

static enum err unwrap_changes(struct reader *reader,
                               struct record_file_options *options,
                               struct json_rows *rows,
                               struct buffer *changes)
{
    const bool is_found = options->format == RECORD_FORMAT_AUTO && options->finds_changes &&
                          change_events_fit(rows->items[0].text);
    if (!is_found && options->format != RECORD_FORMAT_CHANGES) {
        return options->format == RECORD_FORMAT_AUTO && options->data_fields_or_null != NULL
                   ? other_changes_refuse(reader, rows, options->data_fields_or_null)
                   : ERR_OK;
    }
    options->format = RECORD_FORMAT_CHANGES;
    if (options->key_or_null == NULL) {
        options->key_or_null = options->changes_key_or_null;
    }
    const enum err err =
        options->key_or_null == NULL
            ? reader_say(reader, ERR_INVALID, "", "change events need --key, to name the rows' key")
            : change_events_unwrap(reader, &options->key_or_null, rows, changes);
    if (err == ERR_INVALID && is_found) {
        reader_add_hint(reader, "to send the events as they are, set workload.format to \"rows\"");
    }
    return err;
}

/* Replace YAML with JSON in which each row starts on the same line. */
static enum err convert_yaml(struct reader *reader, struct text_file *text)
{
    struct text_pool texts = {0};
    struct document document = {.texts = &texts, .path = ""};
    const struct document_node *all = document_parse(&document, text_file_bytes(text));
    struct buffer json = {0};
    size_t line = 1;
    for (const struct document_node *root = document_first(&document, all, DOCUMENT_LIST);
         root != NULL;
         root = root->next) {
        const bool is_list = root->kind == DOCUMENT_LIST;
        for (const struct document_node *row = is_list ? root->first : root; row != NULL;
             row = is_list ? row->next : NULL) {
            if (row->kind != DOCUMENT_MAPPING) {
                document_refuse(&document, row, "expected a row, as in \"key: value\"");
            }
            for (; line < row->line; line++) {
                *BUFFER_ADD(&json, char) = '\n';
            }
            buffer_append(&json, bytes_of_text(is_list ? "[" : ""));
            buffer_append(&json, bytes_of_text(document_json(&document, row)));
            buffer_append(&json, bytes_of_text(is_list ? "]" : ""));
        }
    }
    *BUFFER_ADD(&json, char) = '\0';
    text_file_fini(text);
    *text = (struct text_file){.data = json.data, .size = json.size - 1};
    const char *problem = document.problem_or_null;
    const enum err err =
        problem == NULL ? ERR_OK : reader_say(reader, ERR_INVALID, "", "%s", problem);
    text_pool_fini(&texts);
    return err;
}

static enum err read_decoded(const struct reader *outer,
                             const struct record_file_options *options,
                             enum err decoding,
                             struct text_file *text,
                             struct record_file *file)
{
    struct reader reader = *outer;
    reader.name = options->path;
    if (decoding != ERR_OK) {
        return reader_say(&reader, decoding, "", "%s", text->problem);
    }
    const bool is_yaml = options->rows.size == 0 && options->format != RECORD_FORMAT_HEADER &&
                         document_is_yaml(options->path, text_file_bytes(text));
    if (is_yaml && convert_yaml(&reader, text) != ERR_OK) {
        text_file_fini(text);
        return ERR_INVALID;
    }
    struct json_rows rows;
    struct record_file_options own = *options;
    struct buffer changes = {0};
    struct bytes guessed_header = {0};
    const bool is_csv = options->rows.size == 0 && !is_yaml &&
                        (options->format == RECORD_FORMAT_HEADER ||
                         csv_rows_fit(options->path, text_file_bytes(text)));
    own.format = is_csv && own.format == RECORD_FORMAT_AUTO ? RECORD_FORMAT_ROWS : own.format;
    enum err err =
        is_csv ? csv_rows_split(&reader, options, text_file_bytes(text), &rows, &guessed_header)
               : json_rows_split(&reader, text, &rows);
    text_file_fini(text);
    err = err == ERR_OK ? unwrap_changes(&reader, &own, &rows, &changes) : err;
    err = err == ERR_OK ? make_records(&reader, &own, &rows, buffer_bytes(&changes), file) : err;
    file->guessed_header = guessed_header;
    buffer_fini(&changes);
    free(rows.items);
    return err;
}

enum err record_file_read(struct reader *reader,
                          const struct record_file_options *options,
                          struct record_file *file)
{
    struct text_file text;
    const enum err decoding = options->rows.size > 0
                                  ? text_file_decode(options->rows, &text)
                                  : text_file_read(options->path, WORKLOAD_BYTES_MAX, &text);
    return read_decoded(reader, options, decoding, &text, file);
}

enum err record_file_parse(struct reader *reader,
                           const struct record_file_options *options,
                           struct bytes content,
                           struct record_file *file)
{
    struct text_file text;
    return read_decoded(reader, options, text_file_decode(content, &text), &text, file);
}
