#include "sim/check/findings/saved_paths.h"

#include "sim/os/files.h"
#include "sim/os/out_folder.h"
#include "sim/os/words.h"

#include <string.h>
#include <sys/stat.h>

static bool is_default(const struct options *options)
{
    struct bytes rest = bytes_of_text(options->out);
    return words_skip(&rest, OUT_FOLDER_DEFAULT) &&
           (rest.size == 0 || (options->check_name_or_null != NULL && words_skip(&rest, "/") &&
                               words_equal(rest, options->check_name_or_null)));
}

/* Whether a name in the default folder belongs to a check of sinkproof.yaml. */
static bool is_of_a_check(const struct options *options, const char *name)
{
    return options->check_names_or_null != NULL &&
           words_contain(options->check_names_or_null, bytes_of_text(name));
}

/* A link is not followed, since it may lead back. */
static bool is_subfolder(const char *path)
{
    struct stat file;
    return lstat(path, &file) == 0 && S_ISDIR(file.st_mode);
}

struct buffer saved_paths_list(struct text_pool *texts, const struct options *options)
{
    const bool is_deep = is_default(options);
    struct buffer paths = {0};
    struct buffer folders = {0};
    *BUFFER_ADD(&folders, const char *) = options->out;
    if (is_deep && strcmp(options->out, OUT_FOLDER_DEFAULT) != 0) {
        *BUFFER_ADD(&folders, const char *) = OUT_FOLDER_DEFAULT;
    }
    for (uint32_t at = 0; at < BUFFER_COUNT(&folders, const char *); at++) {
        const char *folder = *BUFFER_AT(&folders, const char *, at);
        const bool is_top = strcmp(folder, OUT_FOLDER_DEFAULT) == 0;
        const char *const *names = NULL;
        const size_t count = folder_names(texts, folder, &names);
        if (is_subfolder(folder) && !folder_is_readable(folder)) {
            *BUFFER_ADD(&paths, const char *) = folder;
        }
        for (size_t i = 0; i < count; i++) {
            const char *path = text_format(texts, "%s/%s", folder, names[i]);
            const char *ending = strrchr(names[i], '.');
            if (!is_subfolder(path) && ending != NULL && strcmp(ending, ".json") == 0) {
                *BUFFER_ADD(&paths, const char *) = path;
            } else if (is_deep && is_subfolder(path) && strcmp(names[i], QUESTIONS_FOLDER) != 0 &&
                       !(is_top && is_of_a_check(options, names[i]))) {
                *BUFFER_ADD(&folders, const char *) = path;
            }
        }
    }
    buffer_fini(&folders);
    return paths;
}
