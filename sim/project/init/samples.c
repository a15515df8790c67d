#include "sim/project/init/samples.h"

#include "models/wire/json_text.h"
#include "scenarios/read/workers/descriptions/document.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define SAMPLES_MAX  5u
#define DEPTH_MAX    6u
#define FIELDS_MAX   500u
#define NAMED_AS_BAD 10000 /* more than any fixture's fields can score */
/* JSON cannot hold a bare {n}, so this string stands for it until the line is printed. */
#define NUMBER_MARK "<{n}>"
#define FIXTURE     "[Ss]ample|[Ff]ixture|[Ee]xample|testdata|[Mm]essage|[Ee]vent|[Pp]ayload"

/* --- the line of a sample ---------------------------------------------------------------------- */

/* Puts {n} into the first field that is named like an id, or else into the first string. */
static bool add_number(struct text_pool *texts, json_t *sample)
{
    for (int needs_id = 1; needs_id >= 0; needs_id--) {
        for (void *at = json_object_iter(sample); at != NULL;
             at = json_object_iter_next(sample, at)) {
            const struct source key = {texts, "", json_object_iter_key(at)};
            json_t *value = json_object_iter_value(at);
            const bool is_id = source_has(&key, "^(id|ID|key|uuid)$|[_-](id|ID)$|[a-z]I[dD]$");
            if (json_is_string(value) && (is_id || needs_id == 0)) {
                /* A program may insist on the form of a UUID. */
                const struct source old = {texts, "", json_string_value(value)};
                const char *start = source_find(&old, "^([0-9a-fA-F-]{26})[0-9a-fA-F]{10}$");
                return json_string_set(value,
                                       start != NULL ? text_format(texts, "%s{n}", start)
                                                     : text_format(texts, "%s-{n}", old.text)) == 0;
            }
            if (json_is_integer(value) && is_id) {
                return json_object_iter_set_new(sample, at, json_string(NUMBER_MARK)) == 0;
            }
        }
    }
    return false;
}

/* Takes the sample. Its line is empty if no field can hold {n}. */
static const char *line_of(struct text_pool *texts, json_t *sample_or_null)
{
    char *dump = json_is_object(sample_or_null) && add_number(texts, sample_or_null)
                     ? json_dumps(sample_or_null, JSON_REAL_PRECISION(15))
                     : NULL;
    const char *mark = dump == NULL ? NULL : strstr(dump, "\"" NUMBER_MARK "\"");
    const char *line = dump == NULL   ? ""
                       : mark == NULL ? text_format(texts, "%s\n", dump)
                                      : text_format(texts,
                                                    "%.*s{n}%s\n",
                                                    (int)(mark - dump),
                                                    dump,
                                                    mark + strlen("\"" NUMBER_MARK "\""));
    free(dump);
    json_decref(sample_or_null);
    return line;
}

/* --- fixtures ---------------------------------------------------------------------------------- */

/* The data of a pushed Pub/Sub message or of a function's event; else a copy of the fixture. */
static json_t *payload_of(struct text_pool *texts, json_t *fixture)
{
    json_t *message = json_object_get(fixture, "message");
    const struct bytes data =
        json_string_bytes(json_object_get(json_is_object(message) ? message : fixture, "data"));
    struct bytes decoded = {0};
    json_t *payload =
        data.size > 0 && base64_decode(data, text_memory(texts, data.size, 1), &decoded)
            ? json_loads(text_copy(texts, decoded), 0, NULL)
            : NULL;
    return payload != NULL ? payload : json_deep_copy(fixture);
}

/* Settings, schemas and collections of requests are often named like fixtures. */
static bool is_message(const struct source *source)
{
    return !source_mentions(
               source,
               "\"$schema\"|\"fields\"|\"mode\"|\"_postman|\"private_key\"|"
               "\"connector.class\"|\"dependencies\"|\"panels\"|\"compilerOptions\"") &&
           !source_mentions(&(struct source){source->texts, "", source->path},
                            "schema|config|settings|credential|manifest");
}

static const char *from_fixture(const struct source *source)
{
    struct document file = {.texts = source->texts, .path = source->path};
    const struct document_node *all = document_parse(&file, bytes_of_text(source->text));
    const struct document_node *at = document_first(&file, all, DOCUMENT_LIST);
    at = at != NULL && at->kind == DOCUMENT_LIST ? at->first : at;
    const char *lines = "";
    for (uint32_t i = 0; i < SAMPLES_MAX && at != NULL; i++, at = at->next) {
        json_t *json = json_loads(document_json(&file, at), 0, NULL);
        const char *line = line_of(source->texts, payload_of(source->texts, json));
        lines = text_format(source->texts, "%s%s", lines, line);
        json_decref(json);
    }
    return lines;
}

static const char *from_json_lines(const struct source *source)
{
    return is_message(source) ? from_fixture(source) : "";
}

static const char *from_json(const struct source *source)
{
    return source_has(&(struct source){source->texts, "", source->path}, FIXTURE)
               ? from_json_lines(source)
               : "";
}

/* --- schemas ----------------------------------------------------------------------------------- */

/* The names of types are those of Avro, protobuf, JSON Schema and BigQuery. NULL for any other. */
static json_t *example_of(const char *type, const char *field)
{
    static const char *const examples[][2] = {
        {"int long integer int32 int64 uint32 uint64 sint32 sint64 INTEGER INT64", "7"},
        {"float double number FLOAT FLOAT64 NUMERIC", "12.5"},
        {"boolean bool BOOLEAN BOOL", "true"},
        {"date-time TIMESTAMP google.protobuf.Timestamp", "\"2024-05-06T07:08:09Z\""},
        {"DATETIME", "\"2024-05-06T07:08:09\""},
        {"date DATE", "\"2024-05-06\""},
        {"uuid", "\"00000000-0000-4000-8000-000000000000\""},
        {"array", "[]"},
        {"map", "{}"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(examples); i++) {
        if (words_contain(examples[i][0], bytes_of_text(type))) {
            return json_loads(examples[i][1], JSON_DECODE_ANY, NULL);
        }
    }
    return words_contain("string bytes STRING", bytes_of_text(type)) ? json_string(field) : NULL;
}

static const char *string_at(json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

/* NOLINTBEGIN(misc-no-recursion): DEPTH_MAX bounds it. */
static json_t *value_of(json_t *schema, const char *field, uint32_t depth);

static json_t *record_of(json_t *fields, uint32_t depth)
{
    json_t *record = json_object();
    for (size_t i = 0; i < json_array_size(fields); i++) {
        json_t *field = json_array_get(fields, i);
        const char *name = string_at(field, "name");
        (void)json_object_set_new(record, name, value_of(field, name, depth + 1));
    }
    for (void *at = json_object_iter(fields); at != NULL; at = json_object_iter_next(fields, at)) {
        const char *name = json_object_iter_key(at);
        (void)json_object_set_new(
            record, name, value_of(json_object_iter_value(at), name, depth + 1));
    }
    return record;
}

/* NULL if the type is unknown; its field is then left out. */
static json_t *value_of(json_t *schema, const char *field, uint32_t depth)
{
    if (depth > 2 * DEPTH_MAX || schema == NULL) {
        return NULL;
    }
    if (json_is_string(schema)) {
        return example_of(json_string_value(schema), field);
    }
    json_t *value = NULL;
    for (size_t i = 0; i < json_array_size(schema) && value == NULL; i++) {
        value = value_of(json_array_get(schema, i), field, depth + 1);
    }
    for (const char *const *key = (const char *const[]){"symbols", "enum", "examples", NULL};
         *key != NULL && value == NULL;
         key++) {
        value = json_deep_copy(json_array_get(json_object_get(schema, *key), 0));
    }
    json_t *fields = json_object_get(schema, "fields");
    fields = fields != NULL ? fields : json_object_get(schema, "properties");
    if (value == NULL && strcmp(string_at(schema, "mode"), "REPEATED") == 0) {
        value = json_array();
    }
    value = value == NULL && fields != NULL ? record_of(fields, depth) : value;
    value = value != NULL ? value : example_of(string_at(schema, "format"), field);
    return value != NULL ? value : value_of(json_object_get(schema, "type"), field, depth + 1);
}
/* NOLINTEND(misc-no-recursion) */

static const char *from_schema(const struct source *source)
{
    json_t *schema = json_loads(source->text, 0, NULL);
    const bool is_table = json_object_get(json_array_get(schema, 0), "type") != NULL;
    const bool is_schema = words_contain("record object", bytes_of_text(string_at(schema, "type")));
    const char *line = line_of(source->texts,
                               is_table    ? record_of(schema, 0)
                               : is_schema ? value_of(schema, "", 0)
                                           : NULL);
    json_decref(schema);
    return line;
}

/* The plain fields of its first message. */
static const char *from_protobuf(const struct source *source)
{
    struct source rest = *source;
    if (source_has(source, "^service ") || source_take(&rest, "^message [^{]*\\{") == NULL) {
        return "";
    }
    rest.text = text_format(source->texts, "%.*s", (int)strcspn(rest.text, "{}"), rest.text);
    json_t *sample = json_object();
    for (uint32_t i = 0; i < FIELDS_MAX; i++) {
        const char *field = source_take(
            &rest, "^[ \t]*((optional +|required +)?[A-Za-z0-9_.]+ +" IDENTIFIER ") *=");
        if (field == NULL) {
            break;
        }
        const char *name = strrchr(field, ' ') + 1;
        const char *type =
            source_find(&(struct source){source->texts, "", field}, "([^ ]+) +[^ ]+$");
        (void)json_object_set_new(
            sample, name, strcmp(type, "bytes") == 0 ? NULL : example_of(type, name));
    }
    return line_of(source->texts, sample);
}

static const char *from_ready(const struct source *source)
{
    return source_mentions(source, "{n}") ? source->text : "";
}

/* The fixtures of another module are no messages of this one, but a schema may be shared. */
static bool belongs_to(struct project *project, const char *path, const char *module)
{
    return path_is_in(path, module) &&
           (!path_ends_in(path, ".json") ||
            strlen(project_module(project, path, "pom.xml build.gradle package.json")) <=
                strlen(module));
}

/* Adds each word in lower case and without underscores, since order_id in a message is orderId in a class. */
static void add_words(json_t *words, const char *text, json_int_t weight)
{
    char word[64];
    size_t size = 0;
    for (const char *at = text; at == text || at[-1] != '\0'; at++) {
        if (isalnum((unsigned char)*at) && size < sizeof(word)) {
            word[size++] = (char)tolower((unsigned char)*at);
        } else if (*at != '_' && size > 0) {
            if (json_integer_value(json_object_getn(words, word, size)) < weight) {
                (void)json_object_setn_new(words, word, size, json_integer(weight));
            }
            size = 0;
        }
    }
}

/* A field counts twice if the file that gets the messages names it, and against a fixture if no code does. */
static json_int_t score_of(struct text_pool *texts, json_t *code, struct samples samples)
{
    json_t *fields = json_object();
    struct source rest = {texts, "", samples.lines};
    const char *field = "";
    for (uint32_t i = 0;
         i < FIELDS_MAX && (field = source_take(&rest, "\"([A-Za-z0-9_]+)\":")) != NULL;
         i++) {
        add_words(fields, field, 1);
    }
    json_int_t score = 0;
    for (void *at = json_object_iter(fields); at != NULL; at = json_object_iter_next(fields, at)) {
        const json_int_t weight =
            json_integer_value(json_object_get(code, json_object_iter_key(at)));
        score += weight > 0 ? 4 * weight : -1;
    }
    json_decref(fields);
    return source_mentions(&(struct source){texts, "", samples.origin},
                           "bad|invalid|malformed|broken")
               ? score - NAMED_AS_BAD
               : score;
}

static struct samples best_in(struct project *project, const char *folder, json_t *code)
{
    static const struct {
        const char *endings;
        enum samples_kind kind;
        const char *(*read)(const struct source *source);
    } readers[] = {
        {".jsonl .ndjson", SAMPLES_READY, from_ready},
        {".jsonl .ndjson", SAMPLES_FIXTURE, from_json_lines},
        {".avsc", SAMPLES_AVRO, from_schema},
        {".json", SAMPLES_FIXTURE, from_json},
        {".proto", SAMPLES_PROTOBUF, from_protobuf},
        {".json", SAMPLES_SCHEMA, from_schema},
    };
    struct samples best = {0};
    json_int_t best_score = 0;
    for (size_t i = 0; i < ARRAY_COUNT(readers) && best.kind != SAMPLES_READY; i++) {
        for (const char *const *path = project->paths; *path != NULL; path++) {
            if (!path_ends_in(*path, readers[i].endings) ||
                path_ends_in(*path, "key.avsc Key.avsc") || !belongs_to(project, *path, folder)) {
                continue;
            }
            const struct source source = project_source(project, *path);
            const struct samples samples = {readers[i].kind, *path, readers[i].read(&source)};
            const json_int_t score =
                samples.lines[0] == '\0' ? 0 : score_of(project->texts, code, samples);
            if (samples.lines[0] != '\0' && (best.kind == SAMPLES_NONE || score > best_score)) {
                best = samples;
                best_score = score;
            }
        }
    }
    return best;
}

struct samples samples_find(struct project *project, const struct project_program *program)
{
    json_t *code = json_object();
    add_words(
        code,
        project_source(project,
                       program->reader_or_null != NULL ? program->reader_or_null : program->path)
            .text,
        2);
    for (size_t i = 0; i < program->code.count; i++) {
        add_words(code, program->code.files[i].source.text, 1);
    }
    struct samples samples = best_in(project, program->module, code);
    if (samples.kind == SAMPLES_NONE && program->module[0] != '\0') {
        samples = best_in(project, "", code);
    }
    /* A topic with an Avro schema may carry JSON, and code that decodes Avro names it. */
    const char *name = NULL;
    json_t *weight = NULL;
    bool names_avro = program->code.count == 0;
    json_object_foreach(code, name, weight)
    {
        names_avro |= strstr(name, "avro") != NULL || strstr(name, "schemaregistry") != NULL ||
                      strcmp(name, "specificrecord") == 0;
    }
    json_decref(code);
    samples.kind =
        samples.kind == SAMPLES_AVRO && !names_avro ? SAMPLES_AVRO_AS_JSON : samples.kind;
    return samples.kind != SAMPLES_NONE
               ? samples
               : (struct samples){SAMPLES_NONE, "", "{\"id\": \"order-{n}\", \"cents\": 1250}\n"};
}
