/* The mount namespace of an instance. All but the first function change that of the caller. */
#ifndef SIM_WORKER_PRIVATE_FILES_MOUNTS_H
#define SIM_WORKER_PRIVATE_FILES_MOUNTS_H

#include "sim/os/text.h"

/* Make a namespace in which `shared` is a mount of its own, and the file `authority` replaces the system's
 * trusted certificates. Returns its descriptor, or -1. */
int mounts_separate(const char *shared, const char *authority);

bool mounts_enter(int space);

/* Let the program that this process executes next enter namespaces too, even if its user is not root. */
void mounts_keep_right_to_enter(void);

/* Make all but `shared` read-only. Returns NULL, or a mount that stays writable. */
const char *mounts_protect(struct text_pool *texts, const char *shared);

/* Replace what is mounted there with an empty folder in memory. */
bool mounts_renew_memory(const char *path);

/* A name for a folder that survives later mounts over it, until the process ends. */
const char *mounts_pin(struct text_pool *texts, const char *path);

bool mounts_attach(const char *source, const char *target);
void mounts_detach(const char *target);

#endif
