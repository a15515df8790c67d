#include "sim/check/findings/failure_file.h"

#include "sim/check/findings/minimize.h"
#include "sim/check/findings/saved.h"
#include "sim/check/generator/limit_rules.h"
#include "sim/os/files.h"
#include "sim/os/masking.h"
#include "sim/os/out_folder.h"
#include "sim/os/temporary_folder.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SHOWN_MAX 64 /* characters of a value; the saved file has them all */

static void mask_string(struct text_pool *texts, json_t *value)
{
    const char *text = json_string_value(value);
    const char *masked = text == NULL ? NULL : masking_text(texts, text);
    if (masked != NULL && strcmp(masked, text) != 0) {
        (void)json_string_set(value, masked);
    }
}

/* Only --set brings a secret into a scenario. Its records must stay as they are, or the run would change. */
static void mask_settings(struct text_pool *texts, json_t *scenario)
{
    const json_t *about = json_object_get(scenario, "about");
    for (size_t i = 0; i < json_array_size(about); i++) {
        mask_string(texts, json_array_get(about, i));
    }
    json_t *options = json_object_get(json_object_get(scenario, "sink"), "options");
    for (void *at = json_object_iter(options); at != NULL;
         at = json_object_iter_next(options, at)) {
        mask_string(texts, json_object_iter_value(at));
    }
}

bool failure_file_write(struct text_pool *texts, const char *path, json_t *json)
{
    mask_settings(texts, json);
    char *dump = json_dumps(json, JSON_INDENT(2));
    const bool is_written =
        dump != NULL && file_write(path, bytes_of_text(text_format(texts, "%s\n", dump))) == ERR_OK;
    free(dump);
    json_decref(json);
    return is_written;
}

const char *failure_file_stem(struct generator *generator, const char *what, uint64_t seed)
{
    struct text_pool *texts = &generator->session->texts;
    const char *folder = generator->session->options->out;
    const struct condition *focus = generator->focus_or_null;
    char *stem = text_format(texts,
                             "%s%s%s-%s-seed%" PRIu64,
                             generator->settings.sink->name,
                             focus != NULL ? "-without-" : "",
                             focus != NULL ? focus->name : "",
                             what,
                             seed);
    for (char *at = stem; *at != '\0'; at++) {
        *at = isalnum((unsigned char)*at) || *at == '_' ? *at : '-';
    }
    return text_format(texts, "%s/%s", folder, stem);
}

/* /dev/shm has room when the disk has none. The folder is guarded, so the next check removes it. */
static const char *write_elsewhere(struct text_pool *texts, const char *path, json_t *json)
{
    const char *const parents[] = {NULL, "/dev/shm"};
    for (size_t i = 0; i < ARRAY_COUNT(parents); i++) {
        struct temporary_folder folder = {0};
        if (temporary_folder_make(&folder, parents[i]) != 0) {
            continue;
        }
        temporary_folder_guard(&folder);
        const char *other = text_format(texts, "%s%s", folder.path, strrchr(path, '/'));
        if (failure_file_write(texts, other, json_incref(json))) {
            return other;
        }
        temporary_folder_remove(&folder);
    }
    return NULL;
}

const char *
failure_file_save(struct generator *generator, json_t *json, const char *what, uint64_t seed)
{
    struct text_pool *texts = &generator->session->texts;
    const char *stem = failure_file_stem(generator, what, seed);
    const char *path = text_format(texts, "%s.json", stem);
    for (uint32_t number = 2; access(path, F_OK) == 0 && !saved_is_same(path, json); number++) {
        path = text_format(texts, "%s-%" PRIu32 ".json", stem, number);
    }
    const bool is_saved = out_folder_make(generator->session->options->out) == ERR_OK &&
                          failure_file_write(texts, path, json_incref(json));
    const char *saved = is_saved ? path : write_elsewhere(texts, path, json);
    json_decref(json);
    if (!is_saved) {
        complain("cannot write \"%s\"%s; --out DIR names another folder",
                 path,
                 saved == NULL ? "" : ", so the failure is in a temporary folder");
    }
    return saved;
}

/* The connector's limits that the run has lowered, each kind after a comma. */
static const char *lowered_limits_of(const struct generator *generator,
                                     const struct setting_value *values)
{
    struct text_pool *texts = &generator->session->texts;
    const char *words = "";
    for (enum limit_kind kind = LIMIT_COUNTS; kind < LIMIT_KIND_COUNT; kind++) {
        const char *limits = limit_rules_lowered(generator, kind, values);
        words =
            limits == NULL
                ? words
                : text_format(texts, "%s, %s, as under a load that reaches yours", words, limits);
    }
    return words;
}

const char *failure_file_settings(struct generator *generator, const struct pick *recipe)
{
    struct text_pool *texts = &generator->session->texts;
    const struct setting_value *values = ruleset_apply(&generator->rules, recipe, texts);
    const uint64_t dropped = generator->rules.tuning.dropped;
    generator->rules.tuning.dropped = UINT64_MAX;
    const struct setting_value *plain =
        ruleset_apply(&generator->rules, generator->simplest_recipe, texts);
    generator->rules.tuning.dropped = dropped;
    const char *words = lowered_limits_of(generator, values);
    for (uint32_t i = 0; i < generator->settings.count; i++) {
        const struct setting *setting = &generator->settings.items[i];
        const char *text = setting_format(texts, setting, &values[i]);
        const bool is_next = setting->place == SETTING_NEXT_OPTION;
        const char *usual = setting_format(texts, setting, is_next ? &values[i - 1] : &plain[i]);
        if (setting->is_from_user) {
            text = setting_format(texts, setting, &setting->initial);
        }
        if (setting->is_from_user || (minimize_is_telling(setting) &&
                                      (values[i].given || is_next) && strcmp(text, usual) != 0)) {
            words = text_format(texts,
                                "%s, %s=%.*s%s",
                                words,
                                setting->path,
                                SHOWN_MAX,
                                text,
                                strlen(text) > SHOWN_MAX ? "..." : "");
        }
    }
    return words[0] == '\0' ? "one record, default settings" : words + strlen(", ");
}
