#include "sim/guest/shim/read_files.h"

#include "sim/guest/shim/opened_list.h"
#include "sim/guest/shim/read_list.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <unistd.h>

static int settings_segment = -1;
static int opened_segment = -1;

static int segment_of(const char *variable, size_t size)
{
    const char *id = getenv(variable); /* NOLINT(concurrency-mt-unsafe): before main */
    const int named = id == nullptr ? -1 : (int)strtol(id, nullptr, 10);
    /* In another IPC namespace, the same id can name a segment that is not sinkproof's. */
    struct shmid_ds status;
    return shmctl(named, IPC_STAT, &status) == 0 && status.shm_segsz == size ? named : -1;
}

/* This runs before `main` can change the environment. */
__attribute__((constructor)) static void find_segments(void)
{
    settings_segment = segment_of(READ_LIST_VARIABLE, sizeof(struct read_list));
    opened_segment = segment_of(OPENED_LIST_VARIABLE, sizeof(struct opened_list));
}

/* Symbolic links are kept, because the name of a mounted secret says what it is. */
static bool make_absolute(int folder, const char *path, char whole[READ_LIST_PATH_SIZE])
{
    ssize_t size = 0;
    if (path[0] != '/') {
        char link[sizeof "/proc/self/fd/-2147483648"] = "/proc/self/cwd";
        if (folder != AT_FDCWD) {
            (void)snprintf(link, sizeof link, "/proc/self/fd/%d", folder);
        }
        size = readlink(link, whole, READ_LIST_PATH_SIZE - 1);
    }
    const size_t room = size < 0 ? 0 : READ_LIST_PATH_SIZE - (size_t)size;
    return room > 0 &&
           (size_t)snprintf(whole + size, room, "%s%s", size > 0 ? "/" : "", path) < room;
}

static bool is_listed(const struct read_list *list, const char *path)
{
    const unsigned count = list->taken_count;
    for (unsigned i = 0; i < count && i < READ_LIST_CAPACITY; i++) {
        if (list->entries[i].is_ready && strcmp(list->entries[i].path, path) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_older_file(const char *path, struct timespec time)
{
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode)) {
        return false;
    }
    return status.st_ctim.tv_sec == time.tv_sec ? status.st_ctim.tv_nsec <= time.tv_nsec
                                                : status.st_ctim.tv_sec < time.tv_sec;
}

static void add_settings_file(void *memory, const char *path)
{
    struct read_list *list = memory;
    if (is_listed(list, path) ||
        !is_older_file(path, (struct timespec){list->created_s, list->created_ns})) {
        return;
    }
    const unsigned index = list->taken_count++;
    if (index < READ_LIST_CAPACITY) {
        memcpy(list->entries[index].path, path, strlen(path) + 1);
        list->entries[index].is_ready = true;
    }
}

/* This is FNV-1a. An empty slot has 0. */
static unsigned long long hash_of(const char *path)
{
    unsigned long long hash = 0xcbf29ce484222325u;
    for (; *path != '\0'; path++) {
        hash = (hash ^ (unsigned char)*path) * 0x100000001b3u;
    }
    return hash == 0 ? 1 : hash;
}

/* The hash follows the path, so a race or a kill can only list a path twice. */
static void add_opened_file(void *memory, const char *path)
{
    struct opened_list *list = memory;
    const unsigned long long hash = hash_of(path);
    size_t slot = hash % OPENED_LIST_SLOTS;
    for (size_t tries = 0; tries < OPENED_LIST_SLOTS && list->hashes[slot] != 0; tries++) {
        if (list->hashes[slot] == hash) {
            return;
        }
        slot = (slot + 1) % OPENED_LIST_SLOTS;
    }
    if (!is_older_file(path, (struct timespec){list->created_s, list->created_ns})) {
        return;
    }
    const size_t size = strlen(path) + 1;
    const unsigned long long offset = atomic_fetch_add(&list->taken_size, size);
    if (offset + size < OPENED_LIST_TEXT_SIZE) {
        memcpy(list->text + offset, path, size);
        list->hashes[slot] = hash;
    }
}

/* A list does not stay attached, because a process with writable shared memory cannot be copied (cloning.c). */
static void add_to(int segment, const char *path, void (*add)(void *memory, const char *path))
{
    void *list = shmat(segment, nullptr, 0);
    if ((intptr_t)list != -1) {
        add(list, path);
        (void)shmdt(list);
    }
}

__attribute__((noinline)) static void note(int folder, const char *path, bool may_have_settings)
{
    char whole[READ_LIST_PATH_SIZE];
    if (!make_absolute(folder, path, whole)) {
        return;
    }
    if (may_have_settings && read_list_takes_path(whole)) {
        add_to(settings_segment, whole, add_settings_file);
    }
    if (opened_segment >= 0) {
        add_to(opened_segment, whole, add_opened_file);
    }
}

void read_files_note(int folder, const char *path)
{
    const bool may_have_settings =
        settings_segment >= 0 && read_list_takes_name(read_list_file_name(path));
    if (may_have_settings || opened_segment >= 0) {
        const int before = errno;
        note(folder, path, may_have_settings);
        errno = before;
    }
}
