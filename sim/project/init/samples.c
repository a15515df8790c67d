#include "sim/project/init/samples.h"

#include "models/wire/json_text.h"
#include "scenarios/read/workers/descriptions/document.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define SAMPLES_MAX  5u
#define FIELDS_MAX   500u
#define NAMED_AS_BAD 10000 /* more than any fixture's fields can score */
/* JSON cannot hold a bare {n}, so this string stands for it until the line is printed. */
#define NUMBER_MARK "<{n}>"
#define FIXTURE     "[Ss]ample|[Ff]ixture|[Ee]xample|testdata|[Mm]essage|[Ee]vent|[Pp]ayload"
#define NO_MESSAGE                                                                                 \
    "\"$schema\"|\"fields\"|\"mode\"|\"_postman|\"private_key\"|\"connector.class\"|"              \
    "\"dependencies\"|\"panels\"|\"compilerOptions\""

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
    const struct source path = {source->texts, "", source->path};
    return !source_mentions(source, NO_MESSAGE) &&
           !source_mentions(&path, "schema|config|settings|credential|manifest") &&
           (!path_ends_in(path.text, ".json") || source_has(&path, FIXTURE));
}

static const char *from_fixture(const struct source *source)
{
    if (!is_message(source)) {
        return "";
    }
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

/* --- choosing ---------------------------------------------------------------------------------- */

/* The fixtures of an inner module are no messages of this one. */
static bool belongs_to(struct project *project, const char *path, const char *module)
{
    const char *own = project_module(project, path, "pom.xml build.gradle package.json");
    return !path_ends_in(path, ".json") || strlen(own) <= strlen(module);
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
    const char *field = NULL;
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
    return text_mentions(samples.origin, "bad|invalid|malformed|broken") ? score - NAMED_AS_BAD
                                                                         : score;
}

struct samples samples_find(struct project *project, const struct project_program *program)
{
    json_t *code = json_object();
    const char *reader = program->reader_or_null != NULL ? program->reader_or_null : program->path;
    add_words(code, project_source(project, reader).text, 2);
    for (size_t i = 0; i < program->code.count; i++) {
        add_words(code, program->code.files[i].source.text, 1);
    }
    struct samples best = {SAMPLES_NONE, "", "{\"id\": \"order-{n}\", \"cents\": 1250}\n"};
    json_int_t best_score = 0;
    for (const char *const *path = project->paths; *path != NULL; path++) {
        if (!path_is_in(*path, program->module) || !path_ends_in(*path, ".jsonl .ndjson .json") ||
            !belongs_to(project, *path, program->module)) {
            continue;
        }
        const struct source file = project_source(project, *path);
        const bool is_ready = !path_ends_in(*path, ".json") && source_mentions(&file, "{n}");
        const struct samples samples = {is_ready ? SAMPLES_READY : SAMPLES_FIXTURE,
                                        *path,
                                        is_ready ? file.text : from_fixture(&file)};
        const json_int_t score = score_of(project->texts, code, samples);
        if (samples.lines[0] != '\0' &&
            (samples.kind > best.kind || (samples.kind == best.kind && score > best_score))) {
            best = samples;
            best_score = score;
        }
    }
    json_decref(code);
    return best;
}
