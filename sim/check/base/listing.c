#include "sim/check/base/listing.h"

#include "scenarios/read/project/config.h"
#include "scenarios/read/text_file.h"
#include "sim/hosted/engines/sql.h"
#include "sim/os/files.h"
#include "sim/os/out_folder.h"
#include "sim/os/process.h"
#include "sim/os/words.h"
#include "sim/process/child/engine.h"
#include "sim/process/child/launch.h"
#include "sim/sweep/inputs.h"
#include "sinks/base/digest.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define BLOCK_SIZE 4096u
#define DEPTH_MAX  32u /* ends a loop of symbolic links */

struct listing {
    struct text_pool *texts;
    const struct options *given;
    const struct base_build *build;
    json_t *answers;
    struct change *change;
    const char *target_or_null; /* all text that may name the check's code; NULL: any may run */
};

/* --- files ------------------------------------------------------------------------------------- */

static bool has_same_bytes(struct base_pair paths)
{
    FILE *files[] = {fopen(paths.old, "rbe"), fopen(paths.new, "rbe")};
    bool has = files[0] != NULL && files[1] != NULL;
    for (size_t size = BLOCK_SIZE; has && size == BLOCK_SIZE;) {
        char blocks[2][BLOCK_SIZE];
        size = fread(blocks[0], 1, BLOCK_SIZE, files[0]);
        has = fread(blocks[1], 1, BLOCK_SIZE, files[1]) == size &&
              memcmp(blocks[0], blocks[1], size) == 0;
    }
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        (void)(files[i] != NULL && fclose(files[i]) == 0);
    }
    return has;
}

static bool matches_any(struct text_pool *texts, const char *patterns, const char *name)
{
    bool does = false;
    for (struct bytes rest = bytes_of_text(patterns); rest.size > 0 && !does;) {
        does = fnmatch(text_copy(texts, words_split(&rest, ' ')), name, 0) == 0;
    }
    return does;
}

/* Prose, results, and installed libraries, for which their lock file stands. */
static bool is_left_out(const struct listing *listing, const char *path, const char *name)
{
    const struct options *given = listing->given;
    const char *const own[] = {
        given->base, given->out, given->json, given->junit, given->sarif, given->summary};
    bool is = matches_any(listing->texts,
                          "*.md *.rst LICENSE* NOTICE* *.accepted.txt __pycache__ node_modules "
                          "*.egg-info " OUT_FOLDER_DEFAULT,
                          name) ||
              file_exists(text_format(listing->texts, "%s/pyvenv.cfg", path));
    for (size_t i = 0; i < ARRAY_COUNT(own); i++) {
        is |= base_build_is_same_place(path, own[i]);
    }
    return is;
}

/* Add the path of each file below a folder as a key. Of hidden files, only .env is a program's. */
static void list_files(const struct listing *listing, const char *root, json_t *files)
{
    struct text_pool *texts = listing->texts;
    struct buffer open = {0};
    *BUFFER_ADD(&open, const char *) = "";
    for (uint32_t at = 0; at < BUFFER_COUNT(&open, const char *); at++) {
        const char *folder = *BUFFER_AT(&open, const char *, at);
        const char *const *names = NULL;
        const size_t count = folder_names(texts, text_format(texts, "%s/%s", root, folder), &names);
        uint32_t depth = 0;
        for (const char *slash = folder; (slash = strchr(slash, '/')) != NULL; slash++) {
            depth++;
        }
        for (size_t i = 0; i <= count && depth < DEPTH_MAX; i++) {
            const char *name = i < count ? names[i] : ".env";
            const char *relative = text_format(texts, "%s%s", folder, name);
            const char *path = text_format(texts, "%s/%s", root, relative);
            struct stat status;
            if (stat(path, &status) != 0 || is_left_out(listing, path, name)) {
                continue;
            }
            if (S_ISDIR(status.st_mode)) {
                *BUFFER_ADD(&open, const char *) = text_format(texts, "%s/", relative);
            } else if (S_ISREG(status.st_mode)) {
                (void)json_object_set_new_nocheck(files, relative, json_true());
            }
        }
    }
    buffer_fini(&open);
}

static struct base_pair pair_of(struct text_pool *texts, struct base_pair folders, const char *file)
{
    return (struct base_pair){text_format(texts, "%s/%s", folders.old, file),
                              text_format(texts, "%s/%s", folders.new, file)};
}

/* The files that either folder has, as keys. */
static json_t *files_of(const struct listing *listing, struct base_pair folders)
{
    json_t *files = json_object();
    list_files(listing, folders.new, files);
    list_files(listing, folders.old, files);
    return files;
}

static void add_other(const struct listing *listing, const char *name, const char *path)
{
    listing->change->digest = digest_fold(listing->change->digest, inputs_file_digest(path));
    (void)json_array_append_new(listing->change->others,
                                json_string(words_printable(listing->texts, bytes_of_text(name))));
}

/* A file or folder that a flag names. */
static void compare_input(const struct listing *listing, const char *path_or_null)
{
    if (path_or_null == NULL || !file_exists(path_or_null)) {
        return;
    }
    struct text_pool *texts = listing->texts;
    const struct base_pair paths = {
        base_build_path(texts, listing->build->folder_or_null, path_or_null), path_or_null};
    bool is_same = folder_is_readable(paths.new) || has_same_bytes(paths);
    json_t *files = files_of(listing, paths);
    for (void *at = json_object_iter(files); at != NULL; at = json_object_iter_next(files, at)) {
        is_same &= has_same_bytes(pair_of(texts, paths, json_object_iter_key(at)));
    }
    json_decref(files);
    if (!is_same) {
        add_other(listing, path_or_null, path_or_null);
    }
}

static void compare_inputs(const struct listing *listing)
{
    const struct options *given = listing->given;
    const char *target = given->arguments[0];
    const bool is_code = listing->build->kind == BASE_PLUGIN || fnmatch("*.jar", target, 0) == 0;
    if (listing->build->folder_or_null == NULL) {
        if (!is_code && file_exists(target)) {
            listing->change->uncompared_or_null = text_format(
                listing->texts, "changes to %s itself; a folder as --base compares it too", target);
        }
        return;
    }
    if (listing->build->shared_or_null != NULL) {
        listing->change->uncompared_or_null =
            text_format(listing->texts,
                        "changes to %s, which lies outside the working directory",
                        listing->build->shared_or_null);
    }
    const char *const inputs[] = {given->check_name_or_null == NULL ? NULL : PROJECT_CONFIG_DEFAULT,
                                  given->records,
                                  given->schema,
                                  given->setup,
                                  given->variables,
                                  given->flink_config,
                                  given->worker_config};
    for (size_t i = 0; i < ARRAY_COUNT(inputs); i++) {
        compare_input(listing, inputs[i]);
    }
    for (size_t i = is_code ? 1 : 0; i < given->argument_count; i++) {
        compare_input(listing, given->arguments[i]);
    }
}

/* --- code -------------------------------------------------------------------------------------- */

static bool is_reached(const struct listing *listing, json_t *method)
{
    json_t *words = json_object_get(method, "words");
    bool is = listing->target_or_null == NULL;
    for (size_t i = 0; i < json_array_size(words) && !is; i++) {
        is = strstr(listing->target_or_null, json_string_value(json_array_get(words, i))) != NULL;
    }
    return is;
}

static void add_digest(struct change *change, json_t *part)
{
    change->digest =
        digest_fold(change->digest, (uint64_t)json_integer_value(json_object_get(part, "digest")));
}

/* The host follows only the references of the user's own classes, so nothing is known of another target. */
static bool is_foreign_class(const struct listing *listing, json_t *classes_or_null)
{
    const char *target = listing->given->arguments[0];
    bool is = classes_or_null != NULL && !file_exists(target);
    for (size_t i = 0; i < json_array_size(classes_or_null) && is; i++) {
        is = strcmp(target, json_string_value(json_array_get(classes_or_null, i))) != 0;
    }
    return is;
}

static const char *take_answer(const struct listing *listing, json_t *answer)
{
    struct change *change = listing->change;
    json_t *methods = json_object_get(answer, "methods");
    const bool reaches_all = is_foreign_class(listing, json_object_get(answer, "classes"));
    for (size_t i = 0; i < json_array_size(methods); i++) {
        if (reaches_all || is_reached(listing, json_array_get(methods, i))) {
            (void)json_array_append(change->methods, json_array_get(methods, i));
            add_digest(change, json_array_get(methods, i));
        } else {
            change->unreached_count++;
        }
    }
    (void)json_array_extend(change->others, json_object_get(answer, "others"));
    add_digest(change, answer);
    return methods != NULL ? NULL
                           : text_format(listing->texts, "%s", change_text(answer, "problem"));
}

static const char *
compare_classes(const struct listing *listing, const char *kind, struct base_pair paths)
{
    struct text_pool *texts = listing->texts;
    const char *key = text_format(texts, "%s\n%s\n%s", kind, paths.old, paths.new);
    const char *problem = NULL;
    if (strcmp(paths.old, paths.new) == 0) {
        return NULL;
    }
    if (json_object_get(listing->answers, key) == NULL) {
        const char *const program[] = {"io.sinkproof.changes.Comparison", kind, paths.old, NULL};
        (void)json_object_set_new_nocheck(
            listing->answers,
            key,
            sql_ask(texts, &(struct options){0}, paths.new, program, &problem));
    }
    return problem != NULL ? problem : take_answer(listing, json_object_get(listing->answers, key));
}

/* Takes over the files. */
static const char *compare_modules(const struct listing *listing, json_t *files)
{
    struct text_pool *texts = listing->texts;
    const char *python = engine_variable("SINKPROOF_PYTHON");
    const char *package = launch_python_package(texts);
    const char *const words[] = {
        "env",
        text_format(texts, "PYTHONPATH=%s", package == NULL ? "" : package),
        "PYTHONSAFEPATH=1",
        python[0] == '\0' ? "python3" : python,
        "-m",
        "sinkproof.host.changes",
        NULL};
    json_t *question = json_pack("{s:s,s:s,s:o,s:s}",
                                 "old",
                                 listing->build->code.old,
                                 "new",
                                 listing->build->code.new,
                                 "files",
                                 files,
                                 "command",
                                 listing->target_or_null);
    char *text = json_dumps(question, 0);
    json_decref(question);
    struct bytes output = {0};
    json_t *answer = text != NULL && process_filter(words, bytes_of_text(text), texts, &output) == 0
                         ? json_loadb((const char *)output.data, output.size, 0, NULL)
                         : NULL;
    free(text);
    const char *problem =
        answer == NULL ? "Python could not compare the modules" : take_answer(listing, answer);
    json_decref(answer);
    return problem;
}

static const char *compare_folders(const struct listing *listing)
{
    struct text_pool *texts = listing->texts;
    json_t *files = files_of(listing, listing->build->code);
    json_t *modules = json_array();
    bool has_changed_module = false;
    struct base_pair classes = {"", ""};
    for (void *at = json_object_iter(files); at != NULL; at = json_object_iter_next(files, at)) {
        const char *file = json_object_iter_key(at);
        const struct base_pair paths = pair_of(texts, listing->build->code, file);
        const bool differs = !has_same_bytes(paths);
        if (matches_any(texts, "*.py", file) &&
            json_array_append_new(modules, json_string(file)) == 0) {
            has_changed_module |= differs;
        } else if (differs && matches_any(texts, "*.jar *.class", file)) {
            classes = (struct base_pair){text_format(texts, "%s:%s", classes.old, paths.old),
                                         text_format(texts, "%s:%s", classes.new, paths.new)};
        } else if (differs) {
            add_other(listing, file, paths.new);
        }
    }
    json_decref(files);
    const char *problem =
        has_changed_module ? compare_modules(listing, json_incref(modules)) : NULL;
    json_decref(modules);
    return problem != NULL ? problem : compare_classes(listing, "program", classes);
}

/* The words that start the program, and unless it is in Python also the files that they name. */
static const char *target_of(const struct listing *listing)
{
    struct text_pool *texts = listing->texts;
    const struct options *given = listing->given;
    const bool has_files =
        listing->build->kind != BASE_PYTHON && listing->build->kind != BASE_WORKER;
    const char *text = text_format(texts,
                                   "%s %s",
                                   given->decode == NULL ? "" : given->decode,
                                   given->service == NULL ? "" : given->service);
    for (size_t i = 0; i <= given->argument_count; i++) {
        const char *word = i < given->argument_count ? given->arguments[i] : given->worker_config;
        struct bytes content = {0};
        if (word == NULL) {
            continue;
        }
        /* A variable, or a file in a folder, may name any class. */
        if (has_files && file_exists(word) &&
            (file_read_text(texts, word, &content) != ERR_OK ||
             strstr(text_copy(texts, content), "${") != NULL)) {
            return NULL;
        }
        text = text_format(texts, "%s %s %s", text, word, text_copy(texts, content));
    }
    return text;
}

/* A jar's main class is known only to its manifest. */
static const char *kind_of_job(const struct options *given)
{
    return fnmatch("*.jar", given->arguments[0], 0) == 0 ? "program" : "job";
}

const char *listing_compare(struct text_pool *texts,
                            const struct options *given,
                            const struct base_build *build,
                            json_t *answers,
                            struct change *change)
{
    *change = (struct change){.methods = json_array(), .others = json_array()};
    struct listing listing = {texts, given, build, answers, change, NULL};
    listing.target_or_null = target_of(&listing);
    if (build->kind == BASE_PYTHON || build->kind == BASE_WORKER) {
        return compare_folders(&listing);
    }
    compare_inputs(&listing);
    if (build->kind != BASE_PLUGIN) {
        return compare_classes(&listing,
                               build->kind == BASE_JOB       ? kind_of_job(given)
                               : build->kind == BASE_CONNECT ? "connect"
                                                             : "flink",
                               build->code);
    }
    if (!has_same_bytes(build->code)) {
        add_other(&listing, build->code.new, build->code.new);
    }
    return NULL;
}
