#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): unshare */
#include "sim/worker/private_files/mounts.h"

#include "sim/guest/shim/worker_settings.h"
#include "sim/os/files.h"
#include "sim/worker/private_files/copy.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <mntent.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static bool separate(const char *shared, const char *authority)
{
    static const char *const bundles[] = {SHIM_TRUST_BUNDLES};
    if (unshare(CLONE_NEWNS) != 0 || mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0) {
        return false;
    }
    for (size_t i = 0; i < ARRAY_COUNT(bundles); i++) {
        (void)mount(
            authority, bundles[i], NULL, MS_BIND, NULL); /* a system has only some of them */
    }
    return mounts_attach(shared, shared);
}

static bool await_byte(int socket)
{
    ssize_t size = 0;
    do {
        size = recv(socket, &(char){0}, 1, 0);
    } while (size < 0 && errno == EINTR);
    return size == 1;
}

int mounts_separate(const char *shared, const char *authority)
{
    int ends[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
        return -1;
    }
    const pid_t holder = fork();
    if (holder == 0) {
        (void)close(ends[0]);
        _exit(separate(shared, authority) && send(ends[1], "", 1, MSG_NOSIGNAL) == 1 &&
              await_byte(ends[1]));
    }
    (void)close(ends[1]);
    char path[64];
    (void)snprintf(path, sizeof(path), "/proc/%d/ns/mnt", (int)holder);
    const int space = await_byte(ends[0]) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    (void)close(ends[0]);
    while (holder > 0 && waitpid(holder, NULL, 0) < 0 && errno == EINTR) {
    }
    return space;
}

bool mounts_enter(int space)
{
    return setns(space, CLONE_NEWNS) == 0;
}

void mounts_keep_right_to_enter(void)
{
    static const unsigned long needed[] = {CAP_SYS_ADMIN, CAP_SYS_CHROOT};
    struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
    struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3] = {{0}};
    (void)syscall(SYS_capget, &header, sets);
    for (size_t i = 0; i < ARRAY_COUNT(needed) && geteuid() != 0; i++) {
        sets[0].inheritable |= UINT32_C(1) << needed[i];
        (void)syscall(SYS_capset, &header, sets);
        (void)prctl(PR_CAP_AMBIENT, (unsigned long)PR_CAP_AMBIENT_RAISE, needed[i], 0UL, 0UL);
    }
}

static bool holds_files(const struct mntent *entry)
{
    const char *path = entry->mnt_dir;
    return strcmp(entry->mnt_type, "autofs") != 0 && strcmp(entry->mnt_type, "nsfs") != 0 &&
           !path_is_within(path, "/proc") && !path_is_within(path, "/sys") &&
           (!path_is_within(path, "/dev") || path_is_within(path, "/dev/shm"));
}

/* A user namespace may add flags to an inherited mount, but must repeat those that it has. A mount that is
 * out of our reach, or that another one hides, is out of the worker's reach too. */
static bool protect(const char *path)
{
    struct statvfs status;
    if (statvfs(path, &status) != 0 || (status.f_flag & ST_RDONLY) != 0) {
        return true;
    }
    const unsigned long kept = status.f_flag & (MS_NOSUID | MS_NODEV | MS_NOEXEC);
    return mount(NULL, path, NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | kept, NULL) == 0 ||
           errno == EINVAL;
}

const char *mounts_protect(struct text_pool *texts, const char *shared)
{
    FILE *table = setmntent("/proc/self/mounts", "re");
    if (table == NULL) {
        return "/proc/self/mounts";
    }
    const char *failed = NULL;
    struct mntent entry;
    char line[8192];
    while (failed == NULL && getmntent_r(table, &entry, line, sizeof(line)) != NULL) {
        if (holds_files(&entry) && !path_is_within(entry.mnt_dir, shared) &&
            !protect(entry.mnt_dir)) {
            failed = text_copy(texts, bytes_of_text(entry.mnt_dir));
        }
    }
    (void)endmntent(table);
    return failed;
}

bool mounts_renew_memory(const char *path)
{
    mounts_detach(path);
    return folder_make(path) == ERR_OK &&
           mount("sinkproof", path, "tmpfs", MS_NOSUID | MS_NODEV, NULL) == 0;
}

const char *mounts_pin(struct text_pool *texts, const char *path)
{
    return text_format(texts, "/proc/self/fd/%d", open(path, O_PATH | O_CLOEXEC));
}

bool mounts_attach(const char *source, const char *target)
{
    return folder_make(target) == ERR_OK &&
           mount(source, target, NULL, MS_BIND | MS_REC, NULL) == 0;
}

void mounts_detach(const char *target)
{
    (void)umount2(target, MNT_DETACH);
}
