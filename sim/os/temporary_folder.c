#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): fts */
#include "sim/os/temporary_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define PREFIX     "sinkproof-"
#define OWNER_LINK ".owner" /* a symbolic link, which is made whole or not at all */
#define OWNER_SIZE 160u
#define FREE_MIN   (1u << 20)

int temporary_folder_make(struct temporary_folder *folder, const char *parent_or_null)
{
    const char *variable = getenv("TMPDIR"); /* NOLINT(concurrency-mt-unsafe): one thread */
    const char *usual = variable == NULL || variable[0] == '\0' ? "/tmp" : variable;
    char parent[PATH_MAX];
    struct temporary_folder made = {.owner = getpid()};
    if (realpath(parent_or_null != NULL ? parent_or_null : usual, parent) == NULL) {
        return errno;
    }
    if ((size_t)snprintf(made.path, sizeof(made.path), "%s/" PREFIX "XXXXXX", parent) >=
        sizeof(made.path)) {
        return ENAMETOOLONG;
    }
    if (mkdtemp(made.path) == NULL) {
        return errno;
    }
    *folder = made;
    if (parent_or_null == NULL) {
        temporary_folder_guard(folder);
    }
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

/* A process id means something only in one namespace of one running system. False if they are unknown. */
static bool describe_system(char text[OWNER_SIZE])
{
    char boot[40] = "";
    struct stat namespace;
    FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
    const bool is_known = file != NULL && fscanf(file, "%39s", boot) == 1 &&
                          stat("/proc/self/ns/pid", &namespace) == 0;
    if (file != NULL) {
        (void)fclose(file);
    }
    return is_known &&
           snprintf(text, OWNER_SIZE, "%s:%lu:", boot, (unsigned long)namespace.st_ino) > 0;
}

static bool is_abandoned(const char *path, const char *system)
{
    char link[PATH_MAX];
    char owner[OWNER_SIZE] = "";
    struct stat folder;
    (void)snprintf(link, sizeof link, "%s/" OWNER_LINK, path);
    if (lstat(path, &folder) != 0 || !S_ISDIR(folder.st_mode) || folder.st_uid != geteuid() ||
        readlink(link, owner, sizeof owner - 1) < 0 ||
        strncmp(owner, system, strlen(system)) != 0) {
        return false;
    }
    const pid_t process = (pid_t)strtol(owner + strlen(system), NULL, 10);
    return process > 0 && kill(process, 0) != 0 && errno == ESRCH;
}

void temporary_folder_guard(const struct temporary_folder *folder)
{
    char system[OWNER_SIZE];
    char owner[2 * OWNER_SIZE];
    char path[PATH_MAX];
    if (!describe_system(system)) {
        return;
    }
    (void)snprintf(owner, sizeof owner, "%s%ld", system, (long)folder->owner);
    (void)snprintf(path, sizeof path, "%s/" OWNER_LINK, folder->path);
    const bool is_marked = symlink(owner, path) == 0;
    const int parent_size = (int)(strrchr(folder->path, '/') - folder->path) + 1;
    (void)snprintf(path, sizeof path, "%.*s", parent_size, folder->path);
    DIR *parent = is_marked ? opendir(path) : NULL;
    if (parent == NULL) {
        return;
    }
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
    for (const struct dirent *entry = readdir(parent); entry != NULL; entry = readdir(parent)) {
        struct temporary_folder other = {0};
        if (strncmp(entry->d_name, PREFIX, strlen(PREFIX)) == 0 &&
            (size_t)snprintf(
                other.path, sizeof other.path, "%.*s%s", parent_size, folder->path, entry->d_name) <
                sizeof other.path &&
            is_abandoned(other.path, system)) {
            (void)remove_entries(&other, NULL, NULL);
        }
    }
    (void)closedir(parent);
}

bool temporary_folder_is_full(const struct temporary_folder *folder)
{
    struct statvfs system;
    return statvfs(folder->path, &system) == 0 && system.f_blocks > 0 &&
           (geteuid() == 0 ? system.f_bfree : system.f_bavail) * system.f_frsize < FREE_MIN;
}

size_t temporary_folder_sweep(const struct temporary_folder *folder,
                              void *context,
                              bool (*is_kept)(void *context, const char *path))
{
    return folder->owner == getpid() ? remove_entries(folder, context, is_kept) : 0;
}
