/* A private folder for temporary files, which is removed with all that is in it. */
#ifndef SIM_OS_TEMPORARY_FOLDER_H
#define SIM_OS_TEMPORARY_FOLDER_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Zeroed, there is none. */
struct temporary_folder {
    char path[1024]; /* read: absolute, without symbolic links */
    pid_t owner;     /* private */
};

/* Make one in `parent_or_null`, or else a guarded one in TMPDIR or /tmp. Returns 0 or an errno. */
int temporary_folder_make(struct temporary_folder *folder, const char *parent_or_null);

/* Record in it which process owns it, and remove the folders beside it whose recorded owner is dead. So what
 * SIGKILL leaves lasts only until the next command. */
void temporary_folder_guard(const struct temporary_folder *folder);

/* Whether its file system has less than 1 MiB left. */
bool temporary_folder_is_full(const struct temporary_folder *folder);

/* Remove it, unless another process made it. Symbolic links and mount points are not followed. */
void temporary_folder_remove(struct temporary_folder *folder);

/* Remove the files for which `is_kept` is false, at any depth, but no folder. Returns the number of
 * folders. */
size_t temporary_folder_sweep(const struct temporary_folder *folder,
                              void *context,
                              bool (*is_kept)(void *context, const char *path));

#endif
