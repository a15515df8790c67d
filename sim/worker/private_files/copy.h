/* Makes a folder that looks like another, and that can be changed without changing the other. */
#ifndef SIM_WORKER_PRIVATE_FILES_COPY_H
#define SIM_WORKER_PRIVATE_FILES_COPY_H

#include "sim/os/text.h"

struct folder_copy {
    const char *source;
    const char *layer;    /* an empty folder; the result is LAYER/view */
    const char *left_out; /* a folder whose content is not needed */
    bool may_mount;
    bool copies_content; /* otherwise, only new names can be written where an overlay fails */
};

/* Use an overlay where the kernel allows one, and otherwise copy. Libraries, very large files and what
 * exceeds a budget are not copied: they are bound read-only, or linked. A source that does not exist is
 * empty. Returns NULL, or the path at which it failed, with errno set. */
const char *folder_copy_make(struct text_pool *texts, const struct folder_copy *copy);

/* The same with an overlay alone. */
bool folder_copy_overlay(struct text_pool *texts, const struct folder_copy *copy);

/* A value that changes with any write to the result. */
uint64_t folder_copy_fingerprint(const char *layer);

/* Whether a path is that folder, or lies below it. */
bool path_is_within(const char *path, const char *folder);

#endif
