#include "sim/check/findings/saved.h"

#include "scenarios/read/text_file.h"
#include "sim/hosted/destinations/real_server.h"
#include "sim/hosted/engines/engines.h"
#include "sim/hosted/engines/fetched_jars.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/sweep/failures.h"
#include "sim/sweep/inputs.h"
#include "sim/sweep/run_reports.h"
#include "sim/worker/worker.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SAVED_SIZE_MAX ((size_t)256 << 20) /* as for any scenario */

/* The lines of a saved file's "about". */
enum about_line {
    ABOUT_INPUTS = 0,
    ABOUT_SETTINGS,
    ABOUT_SEED,
    ABOUT_SINK, /* files up to 0.4.0 end before it */
    ABOUT_CAUSE,
    ABOUT_FIXED, /* files up to 0.8.0 end before it */
    ABOUT_OUTSIDE,
    ABOUT_VALUE, /* this and the next are left out if they are empty */
    ABOUT_REMEDY,
};
static const char *const about_labels[] = {"saved by check with ",
                                           "needs: ",
                                           "first seed: ",
                                           "sink: ",
                                           "finding: ",
                                           "fixed by the user: ",
                                           "outside: ",
                                           "needs the value: ",
                                           "remedy: "};

#define LIFTED      "a lifted condition" /* for the inputs, under --without each */
#define TABLE_LABEL ", table "

/* The fingerprint up to the sink's code and the version, which may change. */
static const char *stamp_of(struct generator *generator)
{
    const char *inputs = inputs_of(generator->session, generator->simplest);
    return text_format(
        &generator->session->texts, "%.*s", (int)(strstr(inputs, " sink=") - inputs), inputs);
}

/* The sink's file or Java class, and the table of a SQL file. The class in FILE.py:CLASS is left out,
 * since it is optional and a saved file has the sink's name anyway. */
static const char *origin_of(struct generator *generator)
{
    struct text_pool *texts = &generator->session->texts;
    const struct options *options = generator->session->options;
    char *name = text_format(texts, "%s", options->arguments[0]);
    const struct hosted_engine *engine = engine_of(options, name);
    if (engine != NULL && engine->path_size_or_null != NULL) {
        name[engine->path_size_or_null(name)] = '\0';
    }
    const char *origin = text_format(texts,
                                     "%s%s%s",
                                     run_reports_path(texts, name),
                                     options->table != NULL ? TABLE_LABEL : "",
                                     options->table != NULL ? options->table : "");
    return bytes_is_utf8(bytes_of_text(origin)) ? origin : "";
}

static json_t *lines_of(const char *text)
{
    json_t *lines = json_array();
    while (*text != '\0') {
        const size_t size = strcspn(text, "\n");
        json_array_append_new(lines, json_stringn(text, size));
        text += text[size] == '\n' ? size + 1 : size;
    }
    return lines;
}

json_t *saved_json(struct generator *generator, const struct pick *recipe, const struct tape *tape)
{
    json_t *json = generator_json(generator, recipe);
    const char *text = failures_tape_text(&generator->session->texts, generator->simplest, tape);
    json_object_set_new(json, "tape", lines_of(text));
    return json;
}

void saved_stamp(struct generator *generator,
                 json_t *scenario,
                 const struct pick *recipe,
                 struct saved_notes notes,
                 const struct summary_finding *finding)
{
    const struct saved_terms terms = saved_terms_of(generator, recipe);
    const char *const texts[] = {
        [ABOUT_INPUTS] = generator->focus_or_null == NULL ? stamp_of(generator) : LIFTED,
        [ABOUT_SETTINGS] = notes.settings_or_null != NULL ? notes.settings_or_null : "",
        [ABOUT_SEED] = text_format(&generator->session->texts, "%" PRIu64, finding->seed),
        [ABOUT_SINK] = origin_of(generator),
        [ABOUT_CAUSE] = finding->cause,
        [ABOUT_FIXED] = terms.fixed_or_null,
        [ABOUT_OUTSIDE] = terms.outside,
        [ABOUT_VALUE] = notes.value,
        [ABOUT_REMEDY] = notes.remedy,
    };
    json_t *about = json_array();
    for (size_t i = 0; i < ARRAY_COUNT(texts); i++) {
        const char *text = bytes_is_utf8(bytes_of_text(texts[i])) ? texts[i] : "";
        if (i < ABOUT_VALUE || text[0] != '\0') {
            (void)json_array_append_new(about, json_sprintf("%s%s", about_labels[i], text));
        }
    }
    const struct hosted *hosted = generator->session->hosted_or_null;
    const char *server = real_server_version(hosted);
    server = server != NULL ? server : worker_servers(&generator->session->texts, hosted);
    if (server != NULL) {
        (void)json_array_append_new(about, json_sprintf(SAVED_SERVER "%s", server));
    }
    const struct fetched_jars *jars = generator->session->options->fetched_or_null;
    if (jars != NULL) {
        (void)json_array_append_new(about, json_sprintf("jars: %s", jars->versions));
    }
    (void)json_object_set_new(scenario, "about", about);
}

static const char *about_or_null(struct text_pool *texts, json_t *scenario, enum about_line line)
{
    const json_t *about = json_object_get(scenario, "about");
    const size_t size = strlen(about_labels[line]);
    for (size_t i = 0; i < json_array_size(about); i++) {
        const char *text = json_string_value(json_array_get(about, i));
        if (text != NULL && strncmp(text, about_labels[line], size) == 0) {
            return text_format(texts, "%s", text + size);
        }
    }
    return NULL;
}

static const char *about(struct text_pool *texts, json_t *scenario, enum about_line line)
{
    const char *text = about_or_null(texts, scenario, line);
    return text != NULL ? text : "";
}

json_t *saved_load(const char *path)
{
    struct text_file text;
    json_t *json = NULL;
    if (text_file_read(path, SAVED_SIZE_MAX, &text) == ERR_OK) {
        const struct bytes content = text_file_bytes(&text);
        json = json_loadb((const char *)content.data, content.size, JSON_ALLOW_NUL, NULL);
    }
    text_file_fini(&text);
    text_file_release(path); /* this command may write a file of that name */
    return json;
}

const char *saved_cause(struct text_pool *texts, const char *path)
{
    json_t *scenario = saved_load(path);
    const char *cause = about(texts, scenario, ABOUT_CAUSE);
    json_decref(scenario);
    return cause;
}

bool saved_is_damaged(struct text_pool *texts, const char *path)
{
    struct bytes content = {0};
    return strstr(strrchr(path, '/') == NULL ? path : strrchr(path, '/'), "-seed") != NULL ||
           file_read(texts, path, &content) != ERR_OK ||
           words_find(content, BYTES_LITERAL("\n  \"sink\": {"), 0) < content.size;
}

static enum saved_kind
kind_of(struct generator *generator, const char *sink, const char *origin, const char *inputs)
{
    const char *own = origin_of(generator);
    const char *table = strstr(own, TABLE_LABEL);
    if (strcmp(sink, generator->settings.sink->name) == 0 &&
        (origin[0] == '\0' || strcmp(origin, own) == 0)) {
        return strcmp(inputs, LIFTED) == 0 ? SAVED_OF_LIFTED_CONDITION : SAVED_OF_THIS_SINK;
    }
    return table != NULL && strncmp(origin, own, (size_t)(table - own) + strlen(TABLE_LABEL)) == 0
               ? SAVED_OF_OTHER_TABLE
               : SAVED_OF_OTHER_SINK;
}

struct saved_about saved_about_of(struct generator *generator, json_t *scenario)
{
    struct text_pool *texts = &generator->session->texts;
    const char *sink =
        json_string_value(json_object_get(json_object_get(scenario, "sink"), "type"));
    const char *origin = about(texts, scenario, ABOUT_SINK);
    const char *inputs = about(texts, scenario, ABOUT_INPUTS);
    if (sink == NULL || json_object_get(scenario, "tape") == NULL) {
        return (struct saved_about){0};
    }
    const enum saved_kind kind = kind_of(generator, sink, origin, inputs);
    const char *owner = words_printable(texts, bytes_of_text(origin[0] != '\0' ? origin : sink));
    if (kind != SAVED_OF_THIS_SINK) {
        return (struct saved_about){.kind = kind, .owner = owner};
    }
    return (struct saved_about){
        .kind = kind,
        .owner = owner,
        .has_same_inputs = strcmp(inputs, stamp_of(generator)) == 0,
        .seed = strtoull(about(texts, scenario, ABOUT_SEED), NULL, 10),
        .cause = about(texts, scenario, ABOUT_CAUSE),
        .terms = {about_or_null(texts, scenario, ABOUT_FIXED),
                  about(texts, scenario, ABOUT_OUTSIDE)},
        .notes = {about_or_null(texts, scenario, ABOUT_SETTINGS),
                  about(texts, scenario, ABOUT_VALUE),
                  about(texts, scenario, ABOUT_REMEDY)},
    };
}

bool saved_is_same(const char *path, json_t *scenario)
{
    json_t *saved = saved_load(path);
    const bool is_same = json_equal(saved, scenario);
    json_decref(saved);
    return is_same;
}
