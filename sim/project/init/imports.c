#include "sim/project/init/imports.h"

#include "sim/os/buffer.h"

#include <string.h>

#define REACHED_MAX 500u
#define WORD_BYTES  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-"

static const char *const *take_list(struct text_pool *texts, struct buffer *paths)
{
    *BUFFER_ADD(paths, const char *) = NULL;
    const char *const *list = argv_join(texts, BUFFER_AT(paths, const char *, 0), ARGV_NONE);
    buffer_fini(paths);
    return list;
}

const char *const *
imports_all(struct project *project, const struct language *language, const char *folder)
{
    struct buffer paths = {0};
    for (const char *const *path = project->paths; *path != NULL; path++) {
        if (path_is_in(*path, folder) && path_ends_in(*path, language->endings) &&
            !path_is_test(project->texts, *path)) {
            *BUFFER_ADD(&paths, const char *) = *path;
        }
    }
    return take_list(project->texts, &paths);
}

/* The word by which others import a file. */
static const char *word_of(struct text_pool *texts, const char *path)
{
    const char *name = path_name(path);
    if (path_ends_in(name, ".go __init__.py index.js index.ts")) {
        return path_stem(texts, path_folder(texts, path));
    }
    return text_format(texts, "%.*s", (int)(strrchr(name, '.') - name), name);
}

/* Each part of a name counts, and for a file such as "orders.service.ts" also the whole. */
static void add_words(json_t *words, const char *text)
{
    for (const char *const *bytes = ARGV(WORD_BYTES, WORD_BYTES "."); *bytes != NULL; bytes++) {
        for (const char *at = text; *at != '\0';) {
            const size_t size = strspn(at, *bytes);
            const size_t ending = size > 3 && strncmp(at + size - 3, ".js", 3) == 0 ? 3 : 0;
            (void)json_object_setn_new(words, at, size - ending, json_true());
            at += size > 0 ? size : 1;
        }
    }
}

static void add_imports(json_t *words, const struct language *language, struct source source)
{
    if (language->import_or_null == NULL) {
        add_words(words, source.text);
        return;
    }
    for (const char *import = source_take(&source, language->import_or_null); import != NULL;
         import = source_take(&source, language->import_or_null)) {
        add_words(words, import);
    }
}

const char *const *imports_reached(struct project *project,
                                   const struct language *language,
                                   const struct project_program *program)
{
    struct text_pool *texts = project->texts;
    const char *const *all = imports_all(project, language, program->module);
    const char **names = text_memory(texts, argv_count(all) + 1, sizeof(*names));
    const char *own = path_folder(texts, program->path);
    struct buffer reached = {0};
    *BUFFER_ADD(&reached, const char *) = program->path;
    for (size_t i = 0; all[i] != NULL; i++) {
        const bool is_of_package =
            path_ends_in(all[i], ".go") && strcmp(path_folder(texts, all[i]), own) == 0;
        if (strcmp(all[i], program->path) == 0) {
            continue;
        }
        if (is_of_package || program->reaches_all) {
            *BUFFER_ADD(&reached, const char *) = all[i];
        } else {
            names[i] = word_of(texts, all[i]);
        }
    }
    json_t *words = json_object();
    for (uint32_t next = 0; next < BUFFER_COUNT(&reached, const char *) && next < REACHED_MAX;
         next++) {
        add_imports(
            words, language, project_source(project, *BUFFER_AT(&reached, const char *, next)));
        for (size_t i = 0; all[i] != NULL; i++) {
            if (names[i] != NULL && names[i][0] != '\0' &&
                json_object_get(words, names[i]) != NULL) {
                *BUFFER_ADD(&reached, const char *) = all[i];
                names[i] = NULL;
            }
        }
    }
    json_decref(words);
    return take_list(texts, &reached);
}
