#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): fts */
#include "sim/check/base/folders.h"

#include "sim/os/out_folder.h"
#include "sim/os/words.h"

#include <fnmatch.h>
#include <fts.h>
#include <string.h>

enum {
    BLOCK_SIZE = 4096
};

#define LEFT_OUT ".git *.accepted.txt " OUT_FOLDER_DEFAULT

/* A walk through the regular files below a folder. It follows symbolic links, except into a loop. */
struct walk {
    FTS *entries_or_null;
    size_t root_size;
    const struct options *given;
};

bool folders_have_same_file(struct base_pair paths)
{
    FILE *files[] = {fopen(paths.old, "rbe"), fopen(paths.new, "rbe")};
    bool has = files[0] != nullptr && files[1] != nullptr;
    for (size_t size = BLOCK_SIZE; has && size == BLOCK_SIZE;) {
        char blocks[2][BLOCK_SIZE];
        size = fread(blocks[0], 1, BLOCK_SIZE, files[0]);
        has = fread(blocks[1], 1, BLOCK_SIZE, files[1]) == size &&
              memcmp(blocks[0], blocks[1], size) == 0;
    }
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        (void)(files[i] != nullptr && fclose(files[i]) == 0);
    }
    return has;
}

struct base_pair folders_pair(struct text_pool *texts, struct base_pair folders, const char *file)
{
    return (struct base_pair){text_format(texts, "%s/%s", folders.old, file),
                              text_format(texts, "%s/%s", folders.new, file)};
}

static bool is_left_out(const struct walk *walk, const FTSENT *entry)
{
    struct text_pool texts = {};
    const struct options *given = walk->given;
    const char *const own[] = {
        given->base, given->out, given->json, given->junit, given->sarif, given->summary};
    bool is = false;
    for (struct bytes rest = BYTES_LITERAL(LEFT_OUT); rest.size > 0;) {
        is |= fnmatch(text_copy(&texts, words_split(&rest, ' ')), entry->fts_name, 0) == 0;
    }
    for (size_t i = 0; i < ARRAY_COUNT(own); i++) {
        is |= base_build_is_same_place(entry->fts_path, own[i]);
    }
    text_pool_fini(&texts);
    return is;
}

/* The order of a folder's entries must not depend on the file system, because it enters a change's digest. */
static int compare_names(const FTSENT **left, const FTSENT **right)
{
    return strcmp((*left)->fts_name, (*right)->fts_name);
}

static void walk_start(struct walk *walk, struct text_pool *texts, const char *folder)
{
    char *const roots[] = {text_format(texts, "%s/.", folder), nullptr};
    walk->root_size = strlen(roots[0]) + 1;
    walk->entries_or_null = fts_open(roots, FTS_LOGICAL | FTS_NOCHDIR, compare_names);
}

/* The relative path of the next file, which lasts until the next call; or NULL. */
static const char *walk_next(const struct walk *walk)
{
    FTSENT *entry = nullptr;
    while (walk->entries_or_null != nullptr &&
           (entry = fts_read(walk->entries_or_null)) != nullptr) {
        const bool is_wanted = entry->fts_info == FTS_D || entry->fts_info == FTS_F;
        if (!is_wanted || entry->fts_level == FTS_ROOTLEVEL) {
            continue;
        }
        if (is_left_out(walk, entry)) {
            (void)fts_set(walk->entries_or_null, entry, FTS_SKIP);
        } else if (entry->fts_info == FTS_F) {
            return entry->fts_path + walk->root_size;
        }
    }
    return nullptr;
}

static void walk_end(const struct walk *walk)
{
    if (walk->entries_or_null != nullptr) {
        (void)fts_close(walk->entries_or_null);
    }
}

json_t *folders_list(struct text_pool *texts, const struct options *given, struct base_pair folders)
{
    json_t *files = json_object();
    const char *const roots[] = {folders.new, folders.old};
    for (size_t i = 0; i < ARRAY_COUNT(roots); i++) {
        struct walk walk = {.given = given};
        walk_start(&walk, texts, roots[i]);
        for (const char *file = walk_next(&walk); file != nullptr; file = walk_next(&walk)) {
            (void)json_object_set_new_nocheck(files, file, json_true());
        }
        walk_end(&walk);
    }
    return files;
}
