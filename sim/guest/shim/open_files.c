#include "sim/guest/shim/open_files.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/family.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>

/* The next descriptor after the standard streams, or -1. */
static int next_open(DIR *list, struct stat *status)
{
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): the list is the caller's own */
    for (const struct dirent *entry = NULL; (entry = readdir(list)) != NULL;) {
        const int fd = (int)strtol(entry->d_name, NULL, 10);
        if (fd > STDERR_FILENO && fd != dirfd(list) && fstat(fd, status) == 0) {
            return fd;
        }
    }
    return -1;
}

static bool replace(int fd, int other)
{
    return dup3(other, fd, (fcntl(fd, F_GETFD) & FD_CLOEXEC) != 0 ? O_CLOEXEC : 0) == fd;
}

static bool reopen(int fd)
{
    char path[sizeof "/proc/self/fd/" + 16];
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    const int own = REAL(open)(path, O_RDONLY);
    const bool is_done =
        own >= 0 && lseek(own, lseek(fd, 0, SEEK_CUR), SEEK_SET) >= 0 && replace(fd, own);
    REAL(close)(own);
    return is_done;
}

bool open_files_separate(void)
{
    DIR *list = opendir("/proc/self/fd");
    if (list == NULL) {
        return false;
    }
    bool is_done = true;
    struct stat status;
    for (int fd = next_open(list, &status); fd >= 0; fd = next_open(list, &status)) {
        /* A namespace looks like an empty file. */
        if (S_ISREG(status.st_mode) && status.st_size > 0 && status.st_nlink > 0 &&
            (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY) {
            is_done &= reopen(fd);
        }
    }
    (void)closedir(list);
    return is_done;
}

void open_files_disconnect(int kept)
{
    DIR *list = opendir("/proc/self/fd");
    const int nothing = REAL(open)("/dev/null", O_RDWR);
    if (list == NULL || nothing < 0) {
        abort();
    }
    struct stat status;
    for (int fd = next_open(list, &status); fd >= 0; fd = next_open(list, &status)) {
        const bool is_file =
            S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISCHR(status.st_mode);
        if (!is_file && fd != kept && !family_owns(fd) && !replace(fd, nothing)) {
            abort();
        }
    }
    REAL(close)(nothing);
    (void)closedir(list);
}
