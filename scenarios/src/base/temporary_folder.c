#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): fts */
#include "scenarios/src/base/temporary_folder.h"

#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int temporary_folder_make(struct temporary_folder *folder, const char *parent_or_null)
{
    const char *variable = getenv("TMPDIR"); /* NOLINT(concurrency-mt-unsafe): one thread */
    const char *usual = variable == NULL || variable[0] == '\0' ? "/tmp" : variable;
    char parent[PATH_MAX];
    struct temporary_folder made = {.owner = getpid()};
    if (realpath(parent_or_null != NULL ? parent_or_null : usual, parent) == NULL) {
        return errno;
    }
    if ((size_t)snprintf(made.path, sizeof(made.path), "%s/sinkproof-XXXXXX", parent) >=
        sizeof(made.path)) {
        return ENAMETOOLONG;
    }
    if (mkdtemp(made.path) == NULL) {
        return errno;
    }
    *folder = made;
    return 0;
}

/* Without a filter, the folders go too. Returns how many it has met. */
static size_t remove_entries(const struct temporary_folder *folder,
                             void *context,
                             bool (*is_kept_or_null)(void *context, const char *path))
{
    struct temporary_folder root = *folder;
    char *const roots[] = {root.path, NULL};
    FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
    if (walk == NULL) {
        return 0;
    }
    size_t folders = 0;
    for (const FTSENT *entry = fts_read(walk); entry != NULL; entry = fts_read(walk)) {
        if (entry->fts_info == FTS_D) {
            folders++;
            if (is_kept_or_null == NULL) {
                (void)chmod(entry->fts_path, S_IRWXU); /* it may be read-only */
            }
        } else if (is_kept_or_null == NULL) {
            (void)remove(entry->fts_path);
        } else if (entry->fts_info != FTS_DP && !is_kept_or_null(context, entry->fts_path)) {
            (void)unlink(entry->fts_path);
        }
    }
    (void)fts_close(walk);
    return folders;
}

void temporary_folder_remove(struct temporary_folder *folder)
{
    if (folder->owner == getpid()) {
        (void)remove_entries(folder, NULL, NULL);
    }
    memset(folder, 0, sizeof(*folder));
}

size_t temporary_folder_sweep(const struct temporary_folder *folder,
                              void *context,
                              bool (*is_kept)(void *context, const char *path))
{
    return folder->owner == getpid() ? remove_entries(folder, context, is_kept) : 0;
}
