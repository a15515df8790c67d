#include "scenarios/read/project/sources.h"

#include "scenarios/read/text_file.h"
#include "sim/os/buffer.h"
#include "sim/os/files.h"
#include "sim/os/out_folder.h"
#include "sim/os/words.h"

#include <regex.h>
#include <string.h>
#include <sys/stat.h>

#define ENTRIES_MAX 50000u
/* No reader wants these, so they are not listed and do not count. */
#define ASSETS                                                                                     \
    ".png .jpg .jpeg .gif .webp .svg .ico .pdf .mp3 .mp4 .wav .woff .woff2 .ttf .zip .gz "         \
    ".parquet .avro .csv .txt .log .md .html .css .map .class .pyc .o"
#define SOURCE_SIZE_MAX ((size_t)1 << 20)
#define GENERATED                                                                                  \
    "node_modules target build dist out vendor third_party site-packages "                         \
    "__pycache__ " OUT_FOLDER_DEFAULT

/* A package of Java may have the name of a build's folder. */
static bool is_generated(struct text_pool *texts, const char *path)
{
    return (words_contain(GENERATED, bytes_of_text(path_name(path))) &&
            strstr(path, "src/main/") == NULL) ||
           file_exists(text_format(texts, "%s/pyvenv.cfg", path));
}

/* sinkproof.yaml could not name any other file. */
static bool is_printable(struct text_pool *texts, const char *name)
{
    return strcmp(words_printable(texts, bytes_of_text(name)), name) == 0;
}

void project_init(struct project *project, struct text_pool *texts)
{
    struct buffer folders = {0};
    struct buffer files = {0};
    size_t entries = 0;
    *BUFFER_ADD(&folders, const char *) = "";
    for (uint32_t i = 0; i < BUFFER_COUNT(&folders, const char *) && entries < ENTRIES_MAX; i++) {
        const char *folder = *BUFFER_AT(&folders, const char *, i);
        const char *const *names = NULL;
        const size_t count = folder_names(texts, text_format(texts, "./%s", folder), &names);
        for (size_t k = 0; k < count; k++) {
            const char *path = text_format(texts, "%s%s", folder, names[k]);
            struct stat status;
            if (path_ends_in(path, ASSETS) || !is_printable(texts, names[k])) {
                continue;
            }
            entries++;
            if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode)) {
                if (!is_generated(texts, path)) {
                    *BUFFER_ADD(&folders, const char *) = text_format(texts, "%s/", path);
                }
            } else if (stat(path, &status) == 0 && S_ISREG(status.st_mode)) {
                *BUFFER_ADD(&files, const char *) = path;
            }
        }
    }
    *BUFFER_ADD(&files, const char *) = NULL;
    *project = (struct project){
        .texts = texts,
        .paths = memcpy(text_memory(texts, files.size, 1), files.data, files.size),
        .is_whole = entries < ENTRIES_MAX,
        .problems = "",
        .known_texts = json_object(),
    };
    buffer_fini(&folders);
    buffer_fini(&files);
}

void project_fini(struct project *project)
{
    json_decref(project->known_texts);
}

struct source project_source(struct project *project, const char *path)
{
    struct stat status;
    if (json_object_get(project->known_texts, path) == NULL && stat(path, &status) == 0 &&
        S_ISREG(status.st_mode)) {
        struct text_file file;
        /* "./" keeps a file named "-" from standing for standard input. */
        const char *name = text_format(project->texts, "./%s", path);
        const bool is_read = text_file_read(name, SOURCE_SIZE_MAX, &file) == ERR_OK;
        (void)json_object_set_new(
            project->known_texts, path, json_string(is_read ? (const char *)file.data : ""));
        text_file_fini(&file);
    }
    const char *text = json_string_value(json_object_get(project->known_texts, path));
    return (struct source){project->texts, path, text != NULL ? text : ""};
}

struct source project_source_in(struct project *project, const char *folder, const char *name)
{
    return project_source(project, path_join(project->texts, folder, name));
}

void project_note_problem(struct project *project, const char *problem)
{
    if (strstr(project->problems, problem) == NULL) {
        project->problems =
            text_format(project->texts, "%s  Not read: %s\n", project->problems, problem);
    }
}

bool project_has(struct project *project, const char *folder, const char *names)
{
    bool has = false;
    for (struct bytes rest = bytes_of_text(names); rest.size > 0 && !has;) {
        const char *name = text_copy(project->texts, words_split(&rest, ' '));
        has = file_exists(text_format(project->texts, "%s%s", folder, name));
    }
    return has;
}

const char *project_module(struct project *project, const char *path, const char *names)
{
    const char *folder = path_folder(project->texts, path);
    while (folder[0] != '\0' && !project_has(project, folder, names)) {
        folder = path_join(project->texts, folder, "../");
    }
    return folder;
}

const char *source_take(struct source *source, const char *pattern)
{
    regex_t regex;
    regmatch_t groups[2];
    const int error = regcomp(&regex, pattern, REG_EXTENDED | REG_NEWLINE);
    CHECK(error == 0);
    const char *text = source->text;
    const bool matches = regexec(&regex, text, ARRAY_COUNT(groups), groups, 0) == 0;
    regfree(&regex);
    if (!matches) {
        return NULL;
    }
    source->text += groups[0].rm_eo;
    return groups[1].rm_so < 0 ? ""
                               : text_format(source->texts,
                                             "%.*s",
                                             (int)(groups[1].rm_eo - groups[1].rm_so),
                                             text + groups[1].rm_so);
}

const char *source_find(const struct source *source, const char *pattern)
{
    struct source copy = *source;
    return source_take(&copy, pattern);
}

bool source_has(const struct source *source, const char *pattern)
{
    return source_find(source, pattern) != NULL;
}

bool source_mentions(const struct source *source, const char *parts)
{
    char part[128];
    bool mentions = false;
    for (struct bytes rest = bytes_of_text(parts); rest.size > 0 && !mentions;) {
        const struct bytes next = words_split(&rest, '|');
        CHECK(next.size < sizeof(part));
        memcpy(part, next.data, next.size);
        part[next.size] = '\0';
        mentions = strstr(source->text, part) != NULL;
    }
    return mentions;
}

const char *path_name(const char *path)
{
    return strrchr(path, '/') == NULL ? path : strrchr(path, '/') + 1;
}

const char *path_folder(struct text_pool *texts, const char *path)
{
    return text_format(texts, "%.*s", (int)(path_name(path) - path), path);
}

const char *path_stem(struct text_pool *texts, const char *path)
{
    const size_t size = strlen(path) - (path_ends_in(path, "/") ? 1 : 0);
    const char *name = path_name(text_format(texts, "%.*s", (int)size, path));
    return text_format(texts, "%.*s", (int)strcspn(name, "."), name);
}

const char *path_join(struct text_pool *texts, const char *folder, const char *path)
{
    const char *whole = text_format(texts, "%s%s", folder, path);
    char *joined = text_memory(texts, strlen(whole) + 2, 1);
    size_t size = 0;
    for (struct bytes rest = bytes_of_text(whole); rest.size > 0;) {
        const struct bytes part = words_split(&rest, '/');
        if (words_equal(part, "..")) {
            for (size -= size > 0 ? 1 : 0; size > 0 && joined[size - 1] != '/'; size--) {
            }
        } else if (part.size > 0 && !words_equal(part, ".")) {
            memcpy(joined + size, part.data, part.size);
            size += part.size;
            joined[size++] = '/';
        }
    }
    joined[size > 0 && !path_ends_in(whole, "/") ? size - 1 : size] = '\0';
    return joined;
}

const char *path_from(struct text_pool *texts, const char *folder, const char *path)
{
    const char *up = "";
    for (; !path_is_in(path, folder); folder = path_join(texts, folder, "../")) {
        up = text_format(texts, "../%s", up);
    }
    return text_format(texts, "%s%s", up, path + strlen(folder));
}

bool path_is_in(const char *path, const char *folder)
{
    return strncmp(path, folder, strlen(folder)) == 0;
}

bool path_ends_in(const char *path, const char *endings)
{
    const size_t size = strlen(path);
    bool ends = false;
    for (struct bytes rest = bytes_of_text(endings); rest.size > 0;) {
        const struct bytes ending = words_split(&rest, ' ');
        ends |= size >= ending.size && words_equal(ending, path + size - ending.size);
    }
    return ends;
}

bool path_is_test(struct text_pool *texts, const char *path)
{
    const struct source rooted = {texts, path, text_format(texts, "/%s", path)};
    return source_mentions(&rooted, "/test/|/tests/|/__tests__/|/test_|_test.|.test.|.spec.") &&
           strstr(path, "src/main/") == NULL;
}
