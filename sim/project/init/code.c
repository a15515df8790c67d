#include "sim/project/init/code.h"

#include "sim/os/buffer.h"
#include "sim/os/words.h"
#include "sim/project/init/language.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define WORD_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
/* How many calls inside its file may lie between a definition and the one that gets the messages. */
#define CALLS_MAX  4u
#define NAMES_MAX  32u
#define SETTING_UP "log|load_|sys.path|environ|print|warnings|dotenv|Object.define|router.|console."
#define DEFINITION                                                                                 \
    "^(((export|default|async|abstract|def|class|function|const|let|var|type) +|func "             \
    "+(\\([^)]*\\) *)?|"                                                                           \
    "(module\\.)?exports\\.)+" IDENTIFIER "|if __name__|module\\.exports *= *\\{|export *\\{)"

/* --- which definitions of a file get messages -------------------------------------------------- */

static const char *line_start(const char *text, const char *at)
{
    while (at > text && at[-1] != '\n') {
        at--;
    }
    return at;
}

static bool is_comment(const char *text, const char *at)
{
    const char *line = line_start(text, at);
    return strchr("#/*", line[strspn(line, " \t")]) != NULL;
}

static const char *find_word(const char *text, const char *from, const char *word)
{
    const char *at = strstr(from, word);
    while (at != NULL && ((at > text && strchr(WORD_BYTES, at[-1]) != NULL) ||
                          strspn(at, WORD_BYTES) != strlen(word))) {
        at = strstr(at + 1, word);
    }
    return at;
}

struct readers {
    const char *names[NAMES_MAX];
    size_t count;
    bool
        is_whole_file; /* a statement outside any definition gets messages, so importing the file does */
};

/* Adds the outermost definition around a place. It begins in the last line before it that is not indented. */
static void add_definition(struct readers *readers, const struct source *source, const char *at)
{
    const char *line = line_start(source->text, at);
    while (line > source->text && !isalpha((unsigned char)line[0]) && line[0] != '(' &&
           line[0] != '@') {
        line = line_start(source->text, line - 1);
    }
    const struct source start = {
        source->texts, "", text_format(source->texts, "%.*s", (int)strcspn(line, "\n"), line)};
    const struct source found = {source->texts, "", source_find(&start, DEFINITION)};
    readers->is_whole_file |= found.text == NULL;
    const char *name = found.text == NULL ? NULL : source_find(&found, "(" IDENTIFIER ")$");
    for (size_t i = 0; name != NULL && i < readers->count; i++) {
        name = strcmp(readers->names[i], name) == 0 ? NULL : name;
    }
    if (name != NULL && strcmp(name, "__name__") != 0 && readers->count < NAMES_MAX) {
        readers->names[readers->count++] = name;
    }
}

/* False if the file has no sign of getting messages. */
static bool
find_readers(const struct language *language, const struct source *source, struct readers *readers)
{
    const char *text = source->text;
    bool reads = false;
    for (const struct sign *sign = language->signs; sign->calls != NULL; sign++) {
        const bool may_read =
            source_mentions(source, sign->calls) &&
            (sign->beside_or_null == NULL || source_mentions(source, sign->beside_or_null));
        for (struct bytes rest = bytes_of_text(sign->calls); may_read && rest.size > 0;) {
            const char *call = text_copy(source->texts, words_split(&rest, '|'));
            const char *at = strstr(text, call);
            while (at != NULL && is_comment(text, at)) {
                at = strstr(at + 1, call);
            }
            if (at != NULL) {
                add_definition(readers, source, at);
                reads = true;
            }
        }
    }
    for (size_t round = 0, next = 0; round < CALLS_MAX; round++) {
        for (const size_t end = readers->count; next < end; next++) {
            const char *at = find_word(text, text, readers->names[next]);
            for (size_t i = 0; at != NULL && i < NAMES_MAX;
                 i++, at = find_word(text, at + 1, readers->names[next])) {
                if (!is_comment(text, at)) {
                    add_definition(readers, source, at);
                }
            }
        }
    }
    return reads;
}

static bool uses(const struct source *importer, const struct readers *readers)
{
    bool does = readers->is_whole_file;
    for (size_t i = 0; i < readers->count && !does; i++) {
        does = find_word(importer->text, importer->text, readers->names[i]) != NULL;
    }
    return does;
}

/* --- who imports a file ------------------------------------------------------------------------ */

/* The word by which others import a file. */
static const char *word_of(const struct source *source)
{
    const char *name = path_name(source->path);
    if (path_ends_in(name, ".go __init__.py index.js index.ts")) {
        return path_stem(source->texts, path_folder(source->texts, source->path));
    }
    return text_format(source->texts, "%.*s", (int)(strrchr(name, '.') - name), name);
}

static void add_importer(json_t *importers, const char *word, size_t size, size_t index)
{
    json_t *list = json_object_getn(importers, word, size);
    const json_t *last = json_array_get(list, json_array_size(list) - 1);
    if (list != NULL && (last == NULL || (size_t)json_integer_value(last) != index)) {
        (void)json_array_append_new(list, json_integer((json_int_t)index));
    }
}

/* Each part of a name counts, and for a file such as "orders.service.ts" also the whole. */
static void add_imports(json_t *importers,
                        const struct language *language,
                        const struct source *source,
                        size_t index)
{
    struct buffer line = {0};
    for (struct bytes rest = bytes_of_text(source->text); rest.size > 0; line.size = 0) {
        buffer_append(&line, words_split(&rest, '\n'));
        *BUFFER_ADD(&line, char) = '\0';
        const struct source import = {source->texts, "", (const char *)line.data};
        if (!source_mentions(&import, language->imports) || is_comment(import.text, import.text)) {
            continue;
        }
        for (const char *const *bytes = ARGV(WORD_BYTES "-", WORD_BYTES "-."); *bytes != NULL;
             bytes++) {
            for (const char *at = import.text; *at != '\0';) {
                const size_t size = strspn(at, *bytes);
                const size_t ending = size > 3 && (strncmp(at + size - 3, ".js", 3) == 0 ||
                                                   strncmp(at + size - 3, ".ts", 3) == 0)
                                          ? 3
                                          : 0;
                add_importer(importers, at, size - ending, index);
                at += size > 0 ? size : 1;
            }
        }
    }
    buffer_fini(&line);
    if (path_ends_in(source->path, ".go")) { /* the files of a package see each other */
        add_importer(importers, word_of(source), strlen(word_of(source)), index);
    }
}

/* An importer that has a file of the same name beside it means that one. */
static bool is_shadowed(struct project *project, const char *importer, const char *path)
{
    const char *folder = path_folder(project->texts, importer);
    return !path_ends_in(path, ".go __init__.py index.js index.ts") &&
           strcmp(folder, path_folder(project->texts, path)) != 0 &&
           project_has(project, folder, path_name(path));
}

/* Goes from the files that get messages to their importers, breadth first, so that each file is met once. */
static void
follow_imports(struct project *project, const struct language *language, struct code code)
{
    size_t *queue = text_memory(project->texts, code.count, sizeof(*queue));
    struct buffer readers = {0}; /* of the first files in the queue */
    json_t *importers = json_object();
    size_t count = 0;
    for (size_t i = 0; i < code.count; i++) {
        struct readers own = {.is_whole_file = language->has_one_class_per_file};
        if (find_readers(language, &code.files[i].source, &own)) {
            *BUFFER_ADD(&readers, struct readers) = own;
            code.files[i].reader_or_null = code.files[i].source.path;
            queue[count++] = i;
        }
        (void)json_object_set_new(importers, word_of(&code.files[i].source), json_array());
    }
    for (size_t i = 0; i < code.count && count > 0; i++) {
        add_imports(importers, language, &code.files[i].source, i);
    }
    for (size_t next = 0; next < count; next++) {
        const struct code_file *file = &code.files[queue[next]];
        const bool is_reader = next < BUFFER_COUNT(&readers, struct readers);
        const json_t *list = json_object_get(importers, word_of(&file->source));
        for (size_t k = 0; k < json_array_size(list); k++) {
            const size_t index = (size_t)json_integer_value(json_array_get(list, k));
            struct code_file *importer = &code.files[index];
            if (importer->reader_or_null == NULL &&
                !is_shadowed(project, importer->source.path, file->source.path) &&
                (!is_reader ||
                 uses(&importer->source, BUFFER_AT(&readers, struct readers, next)))) {
                importer->reader_or_null = file->reader_or_null;
                queue[count++] = index;
            }
        }
    }
    json_decref(importers);
    buffer_fini(&readers);
}

/* --- the files --------------------------------------------------------------------------------- */

static int compare_files(const void *first, const void *second)
{
    const struct code_file *a = first;
    const struct code_file *b = second;
    const int by_module = strcmp(a->module, b->module);
    return by_module != 0 ? by_module : strcmp(a->source.path, b->source.path);
}

struct code code_of_project(struct project *project, const struct language *language)
{
    struct code code = {
        text_memory(project->texts, argv_count(project->paths) + 1, sizeof(struct code_file)), 0};
    for (const char *const *path = project->paths; *path != NULL; path++) {
        if (path_ends_in(*path, language->endings) && !path_is_test(project->texts, *path)) {
            code.files[code.count++] =
                (struct code_file){.source = project_source(project, *path),
                                   .module = project_module(project, *path, language->manifests)};
        }
    }
    qsort(code.files, code.count, sizeof(*code.files), compare_files);
    for (size_t i = 0; i < code.count;) {
        const struct code module = code_of_module(code, code.files[i].module);
        follow_imports(project, language, module);
        i += module.count;
    }
    return code;
}

struct code code_of_module(struct code code, const char *module)
{
    size_t first = 0;
    for (size_t end = code.count; first < end;) {
        const size_t middle = first + (end - first) / 2;
        if (strcmp(code.files[middle].module, module) < 0) {
            first = middle + 1;
        } else {
            end = middle;
        }
    }
    struct code part = {code.files + first, 0};
    while (first + part.count < code.count && strcmp(part.files[part.count].module, module) == 0) {
        part.count++;
    }
    return part;
}

const char *code_reader(struct code code, const char *path_or_null)
{
    for (const struct code_file *file = code.files; file < code.files + code.count; file++) {
        if (path_or_null != NULL ? strcmp(file->source.path, path_or_null) == 0
                                 : file->reader_or_null == file->source.path) {
            return file->reader_or_null;
        }
    }
    return NULL;
}

bool code_is_main(const struct code_file *file, const char *statement)
{
    struct source rest = file->source;
    struct source found = {rest.texts, "", file->reader_or_null == NULL ? NULL : ""};
    while (found.text != NULL && (found.text[0] == '\0' || source_mentions(&found, SETTING_UP))) {
        found.text = source_take(&rest, statement);
    }
    return found.text != NULL;
}
