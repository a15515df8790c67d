#include "sim/sweep/scenario_names.h"

#include "scenarios/read/load/scenario_file.h"
#include "sim/os/files.h"
#include "sim/sweep/session.h"

#include <string.h>

/* Folders below scenarios/ that hold no scenarios. */
static bool is_other_folder(const char *name)
{
    static const char *const others[] = {"claims", "corpus", "gate", "mutants", "new_sink", "read"};
    for (size_t i = 0; i < ARRAY_COUNT(others); i++) {
        if (strcmp(name, others[i]) == 0) {
            return true;
        }
    }
    return strchr(name, '.') != NULL;
}

struct listing {
    struct text_pool *texts;
    const char *stem; /* the name of the file that is being listed */
    const char **names;
    size_t count;
    size_t capacity;
};

static void add_name(void *context, const char *suffix)
{
    struct listing *list = context;
    if (list->count == list->capacity) {
        list->capacity = 2 * list->capacity + 256;
        const char **grown = text_memory(list->texts, list->capacity, sizeof *grown);
        for (size_t i = 0; i < list->count; i++) {
            grown[i] = list->names[i];
        }
        list->names = grown;
    }
    list->names[list->count++] = text_format(list->texts, "%s%s", list->stem, suffix);
}

static enum status add_folder(struct listing *list, const char *root, const char *folder)
{
    struct text_pool *texts = list->texts;
    const char *const *files = NULL;
    const size_t file_count =
        folder_names(texts, text_format(texts, "%s/%s", root, folder), &files);
    for (size_t i = 0; i < file_count; i++) {
        const size_t size = scenario_stem_size(files[i]);
        if (size == strlen(files[i])) {
            continue;
        }
        struct scenario_fault fault;
        const char *path = text_format(texts, "%s/%s/%s", root, folder, files[i]);
        list->stem = text_format(texts, "%s/%.*s", folder, (int)size, files[i]);
        if (scenario_file_list(path, &fault, list, add_name) != ERR_OK) {
            complain("%s", fault.message);
            return STATUS_USAGE;
        }
    }
    return STATUS_OK;
}

enum status scenario_names(struct text_pool *texts, const char *const **names, size_t *count)
{
    const char *const *folders = NULL;
    struct listing list = {.texts = texts};
    const char *root = scenarios_folder(texts);
    *count = 0;
    if (root == NULL) {
        complain("no folder scenarios beside the binary or above the current directory");
        return STATUS_USAGE;
    }
    const size_t folder_count = folder_names(texts, root, &folders);
    for (size_t i = 0; i < folder_count; i++) {
        if (!is_other_folder(folders[i]) && add_folder(&list, root, folders[i]) != STATUS_OK) {
            return STATUS_USAGE;
        }
    }
    *names = list.names;
    *count = list.count;
    return STATUS_OK;
}
