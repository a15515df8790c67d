/* Fits generated scenarios to a file of records. */
#include "sim/check/generator/user_records.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/load/change_events.h"
#include "scenarios/read/load/record_index.h"
#include "scenarios/read/tables/user_table.h"
#include "sim/sweep/session.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <string.h>

#define WINDOW_RECORDS_MAX 400u
#define WINDOW_RECORDS_MIN 4u
#define WINDOW_BYTES       (128u << 10) /* keeps runs of large records cheap */
#define STRETCHES          16u          /* a range favours its low end; many short ones do not */

static void pin(struct settings *settings, const char *assignment)
{
    const char *problem = settings_pin(settings, assignment);
    CHECK(problem == NULL);
    const char *path =
        text_format(settings->texts, "%.*s", (int)strcspn(assignment, "="), assignment);
    settings->items[settings_find(settings, path)].is_from_user = false;
}

static enum err
pin_keys(struct reader *reader, const struct record_file *file, struct settings *settings)
{
    struct record_index keys = {0};
    const char *assignment = "workload.keys=unique";
    const enum err error = record_index_init(reader, file->count, &keys);
    for (uint32_t i = 0; error == ERR_OK && i < file->count; i++) {
        if (file->records[i].key.size == 0) {
            assignment = "workload.keys=none";
            break;
        }
        if (!record_index_add(&keys, digest_bytes(file->records[i].key), i + 1)) {
            assignment = "workload.keys=shared";
        }
    }
    pin(settings, assignment);
    return error;
}

static void pin_changes(const struct record_file *file, struct settings *settings)
{
    const char *assignment = "workload.changes=updates";
    for (uint32_t i = 0; i < file->count; i++) {
        if (file->records[i].change == SINK_DELETE) {
            assignment = "workload.changes=upserts";
        }
    }
    if (!engine_descriptor_of(settings->sink)->is_hosted) { /* whose contract says it */
        pin(settings, assignment);
    }
    /* Rules take the primary key from it, so it loses the path of the envelope. */
    pin(settings, text_format(settings->texts, "workload.key=%s", file->key_or_null));
}

/* Rows without fields are all alike, so a run would compare nothing. */
static enum err check_fields(struct reader *reader, const struct user_records *records)
{
    const struct record_file *file = &records->file;
    uint32_t empty = 0;
    for (uint32_t i = 0; file->is_rows && i < file->count; i++) {
        empty += bytes_equal(file->records[i].value, BYTES_LITERAL("{}")) ? 1 : 0;
    }
    const char *kind = records->ignores_unknown ? "field of the schema" : "field";
    if (empty == file->count) {
        return reader_say(reader, ERR_INVALID, "", "no row has any %s", kind);
    }
    if (empty > 0) {
        complain("%" PRIu32 " of %" PRIu32 " rows have no %s", empty, file->count, kind);
    }
    if (file->guessed_header.size > 0) {
        complain("%s: the first line is taken as the column names: %.200s",
                 reader->name,
                 (const char *)file->guessed_header.data);
    }
    return ERR_OK;
}

static void measure(struct user_records *records)
{
    const struct record_file *file = &records->file;
    uint64_t total = 1;
    for (uint32_t i = 0; i < file->count; i++) {
        const uint64_t size = file->records[i].key.size + file->records[i].value.size;
        records->bytes_max = size > records->bytes_max ? size : records->bytes_max;
        total += size;
    }
    uint64_t window = WINDOW_RECORDS_MIN + (uint64_t)WINDOW_BYTES * file->count / total;
    window = window < WINDOW_RECORDS_MAX ? window : WINDOW_RECORDS_MAX;
    records->window_max = window < file->count ? (uint32_t)window : file->count;
}

/* Scenarios see only windows, so the whole file is held against the schema here. */
static enum err read_table(struct reader *reader,
                           const char *path,
                           const struct record_file_options *options,
                           struct user_records *records)
{
    struct source_log log = {0};
    struct user_table table = {.ignores_unknown = records->ignores_unknown};
    enum err error =
        schema_file_load(reader, path, (struct bytes){0}, &table.schema, &records->schema_text);
    error =
        error == ERR_OK ? user_table_read(reader, &table, options, &records->file, &log) : error;
    if (error != ERR_OK) {
        return error;
    }
    records->schema_or_null = table.schema;
    user_table_warn(&log, stderr);
    if (table.rows_with_unknown > 0) {
        complain("%" PRIu32 " of %" PRIu32 " rows have fields that the schema lacks; %s",
                 table.rows_with_unknown,
                 log.record_count,
                 table.ignores_unknown ? "these fields are dropped"
                                       : "--ignore-unknown-values drops these fields");
    }
    return log.flawed_count < log.record_count
               ? ERR_OK
               : reader_say(reader, ERR_INVALID, "", "no row fits the schema");
}

static enum record_format format_of(const char *name)
{
    const char *const *names = scenario_fields[FIELD_WORKLOAD_FORMAT].names;
    for (uint32_t i = 0; names[i] != NULL; i++) {
        if (strcmp(names[i], name) == 0) {
            return (enum record_format)i;
        }
    }
    return RECORD_FORMAT_AUTO;
}

/* NULL without a declared changelog. */
static const char *data_fields_of(struct text_pool *texts, const struct hosted_type *type_or_null)
{
    if (type_or_null == NULL || type_or_null->declared.changelog == CHANGELOG_NONE) {
        return NULL;
    }
    const char *names = "";
    for (uint32_t i = 0; i < type_or_null->field_count; i++) {
        names = text_format(texts, "%s%s ", names, type_or_null->fields_or_null[i].name);
    }
    return names;
}

bool user_records_init(struct user_records *records, struct settings *settings)
{
    const struct setting *key = settings_at(settings, "workload.key");
    const char *schema = settings_at(settings, "workload.schema")->initial.text;
    const struct hosted_type *hosted = hosted_type_of(settings->sink);
    const struct record_file_options options = {
        .path = settings_at(settings, "workload.file")->initial.text,
        .key_or_null = key->pinned ? key->initial.text : NULL,
        .format = format_of(settings_at(settings, "workload.format")->initial.text),
        .finds_changes = hosted == NULL || hosted->declared.changelog != CHANGELOG_NONE,
        .changes_key_or_null = hosted == NULL ? NULL : hosted->key.name,
        .data_fields_or_null = data_fields_of(settings->texts, hosted),
    };
    if (records->ignores_unknown && schema[0] == '\0') {
        complain("check: --ignore-unknown-values needs --schema");
        return false;
    }
    if (options.path[0] == '\0') {
        const char *flag = key->pinned ? "--key" : schema[0] != '\0' ? "--schema" : NULL;
        if (flag != NULL) {
            complain("check: %s needs --records", flag);
        }
        return flag == NULL;
    }
    struct scenario_fault fault = {{0}};
    struct reader reader = {.name = options.path, .fault = &fault, .memory = &records->memory};
    const enum err error = schema[0] != '\0' ? read_table(&reader, schema, &options, records)
                                             : record_file_read(&reader, &options, &records->file);
    if (error != ERR_OK || check_fields(&reader, records) != ERR_OK ||
        (records->file.has_keys && pin_keys(&reader, &records->file, settings) != ERR_OK)) {
        complain("%s", fault.message);
        return false;
    }
    if (records->file.is_changelog) {
        pin_changes(&records->file, settings);
    } else if (options.format == RECORD_FORMAT_AUTO && change_events_fit(records->file.texts[0])) {
        complain(
            "%s: the change events are sent as they are, since the contract declares no changelog",
            options.path);
    }
    if (records->file.split_count > 1) {
        pin(settings,
            text_format(settings->texts, "workload.splits=%" PRIu32, records->file.split_count));
    }
    measure(records);
    return true;
}

void user_records_fini(struct user_records *records)
{
    scenario_give_all(&records->memory);
}

void user_records_add_rules(const struct user_records *records, struct ruleset *rules)
{
    struct text_pool *texts = rules->settings->texts;
    const uint64_t last = records->file.count - 1;
    const char *window =
        "workload.limit=@workload.records workload.records=- workload.empty=- "
        "workload.oversize=- workload.repeats=- workload.equal_payloads=- "
        "workload.payload_bytes_max=- workload.first_position=- workload.first=-*2";
    for (uint64_t i = 0; i < STRETCHES; i++) {
        window = text_format(texts,
                             "%s|%" PRIu64 "..%" PRIu64,
                             window,
                             last * i / STRETCHES,
                             last * (i + 1) / STRETCHES);
    }
    const struct wiring_rule table[] = {
        {.when = text_format(texts, "workload.records>%" PRIu32, records->window_max),
         .set = text_format(texts, "workload.records=%" PRIu32, records->window_max)},
        {.set = window},
        {0},
    };
    ruleset_add_table(rules, table);
}

void user_records_embed(const struct user_records *records, json_t *scenario)
{
    const struct record_file *file = &records->file;
    json_t *workload = json_object_get(scenario, "workload");
    if (file->count == 0) {
        return;
    }
    const json_int_t first = json_integer_value(json_object_get(workload, "first"));
    const json_int_t limit = json_integer_value(json_object_get(workload, "limit"));
    json_t *lines = json_pack("[s]", "[");
    for (json_int_t i = first; i < file->count && (limit == 0 || i < first + limit); i++) {
        const struct bytes text = file->texts[i];
        const char *opening = file->is_changelog
                                  ? change_events_opening((enum sink_change)file->records[i].change)
                                  : "";
        json_array_append_new(lines,
                              json_sprintf("%s%.*s%s,",
                                           opening,
                                           (int)text.size,
                                           (const char *)text.data,
                                           file->is_changelog ? "}" : ""));
    }
    json_array_append_new(lines, json_string("]"));
    (void)json_object_del(workload, "first");
    (void)json_object_del(workload, "limit");
    json_object_set_new(workload,
                        "format",
                        json_string(file->is_changelog ? "changes"
                                    : file->is_rows    ? "rows"
                                                       : "records"));
    json_object_set_new(workload, "file_text", lines);
    if (records->schema_text.size > 0) {
        json_object_set_new(
            workload, "schema_text", json_string((const char *)records->schema_text.data));
    }
}

uint64_t user_records_digest(const struct user_records *records)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < records->file.count; i++) {
        digest = digest_fold(digest, digest_bytes(records->file.texts[i]));
        if (records->file.is_changelog) {
            digest = digest_fold(digest, records->file.records[i].change);
        }
    }
    return digest;
}
