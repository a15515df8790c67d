#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): unshare */
#include "sim/servers/keeper.h"

#include "sim/os/buffer.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define REQUEST_MAX     ((size_t)64 << 10)
#define FOLDER_SIZE_MAX 64u /* the path of a Unix socket in it must fit 107 bytes */
#define STOP_WAIT_MS    5000u
#define GENERATIONS_MAX 64u
#define NOBODY          65534
#define PENDING         (-1)
#define EXIT_NO_PROGRAM 127

struct keeper_jobs {
    struct job {
        _Atomic pid_t pid; /* 0: none runs */
        _Atomic int status;
    } slots[KEEPER_SLOTS];
};

/* A request is one of these and the words of a command, each with its NUL. */
struct request {
    uint32_t slot;
    int signal; /* 0: start the command; -1: the stop signal */
};

const char *keeper_folder(const struct keeper *keeper, struct text_pool *pool, uint32_t slot)
{
    return text_format(pool, "%s/%u", keeper->folder.path, (unsigned)slot);
}

/* --- in a server's process ----------------------------------------------------------------------- */

static bool write_text(const char *path, const char *text)
{
    const int file = open(path, O_WRONLY | O_CLOEXEC);
    const bool is_written = file >= 0 && write(file, text, strlen(text)) >= 0;
    (void)close(file);
    return is_written;
}

/* A namespace in which root has another number works also where root is the only user. */
static bool leave_root(const char *folder)
{
    if (unshare(CLONE_NEWUSER) == 0) {
        return write_text("/proc/self/uid_map", "65534 0 1");
    }
    return chmod("..", S_IRWXU | S_IXOTH) == 0 && chown(folder, NOBODY, NOBODY) == 0 &&
           setgroups(0, NULL) == 0 && setgid(NOBODY) == 0 && setuid(NOBODY) == 0;
}

NORETURN static void become(const char *folder, struct keeper_options options, char *const *words)
{
    sigset_t none;
    struct rlimit memory = {0};
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, NULL); /* NOLINT(concurrency-mt-unsafe): one thread */
    (void)setpgid(0, 0);
    (void)getrlimit(RLIMIT_AS, &memory);
    memory.rlim_cur = memory.rlim_max;
    (void)setrlimit(RLIMIT_AS, &memory);
    (void)mkdir(folder, S_IRWXU);
    const int log = chdir(folder) != 0
                        ? -1
                        : open("log", O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (log < 0 || dup2(log, STDOUT_FILENO) < 0 || dup2(log, STDERR_FILENO) < 0) {
        _exit(EXIT_NO_PROGRAM);
    }
    if (options.refuses_root && geteuid() == 0 && !leave_root(folder)) {
        perror("cannot become another user than root");
        _exit(EXIT_NO_PROGRAM);
    }
    (void)prctl(PR_SET_PDEATHSIG, options.stop_signal);
    (void)setenv("TMPDIR", folder, 1); /* NOLINT(concurrency-mt-unsafe): one thread */
    (void)execv(words[0], words);
    perror(words[0]);
    _exit(EXIT_NO_PROGRAM);
}

/* --- in the keeper ------------------------------------------------------------------------------- */

static void start(const struct keeper *keeper,
                  struct keeper_options options,
                  uint32_t slot,
                  char *text,
                  size_t size)
{
    struct text_pool pool = {0};
    struct buffer words = {0};
    for (size_t at = 0; at < size; at += strlen(text + at) + 1) {
        *BUFFER_ADD(&words, char *) = text + at;
    }
    *BUFFER_ADD(&words, char *) = NULL;
    const pid_t pid = fork();
    if (pid == 0) {
        become(keeper_folder(keeper, &pool, slot), options, BUFFER_AT(&words, char *, 0));
    }
    if (pid > 0) {
        (void)setpgid(pid, pid);
    }
    keeper->jobs->slots[slot].status = W_EXITCODE(EXIT_NO_PROGRAM, 0);
    keeper->jobs->slots[slot].pid = pid < 0 ? 0 : pid;
    buffer_fini(&words);
}

/* Its group is killed before it is reaped, while no other process can have its number. */
static void reap(const struct keeper *keeper)
{
    for (siginfo_t info = {0};
         waitid(P_ALL, 0, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
         info.si_pid = 0) {
        struct job *job = NULL;
        for (uint32_t i = 0; i < KEEPER_SLOTS; i++) {
            job = keeper->jobs->slots[i].pid == info.si_pid ? &keeper->jobs->slots[i] : job;
        }
        if (job != NULL) {
            (void)kill(-info.si_pid, SIGKILL);
        }
        int status = 0;
        (void)waitpid(info.si_pid, &status, 0);
        if (job != NULL) {
            job->status = status;
            job->pid = 0;
        }
    }
}

/* False if no program runs there. */
static bool send_signal(const struct keeper *keeper, uint32_t slot, int number)
{
    const pid_t pid = keeper->jobs->slots[slot].pid;
    return pid > 0 && kill(-pid, number) == 0;
}

/* Those that have left their group. False if there was none. */
static bool kill_orphans(void)
{
    char text[4096] = "";
    const int file = open("/proc/thread-self/children", O_RDONLY | O_CLOEXEC);
    const bool has_any = file >= 0 && read(file, text, sizeof(text) - 1) > 0;
    (void)close(file);
    char *end = text;
    for (long id = 0; (id = strtol(end, &end, 10)) > 0 && *end == ' ';) {
        (void)kill((pid_t)id, SIGKILL);
        (void)waitpid((pid_t)id, NULL, 0);
    }
    return has_any;
}

static void end_all(const struct keeper *keeper, int stop_signal)
{
    bool is_any_running = true;
    for (uint32_t waited = 0; is_any_running && waited <= STOP_WAIT_MS; waited++) {
        reap(keeper);
        is_any_running = false;
        for (uint32_t i = 0; i < KEEPER_SLOTS; i++) {
            is_any_running |= send_signal(keeper,
                                          i,
                                          waited == 0              ? stop_signal
                                          : waited == STOP_WAIT_MS ? SIGKILL
                                                                   : 0);
        }
        (void)poll(NULL, 0, 1);
    }
    for (uint32_t i = 0; i < GENERATIONS_MAX && kill_orphans(); i++) {
    }
}

/* Whoever waits for the end of the command's output must not wait for the keeper. */
static void close_others(int kept)
{
    DIR *open_files = opendir("/proc/self/fd");
    const struct dirent *entry = NULL;
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
    while (open_files != NULL && (entry = readdir(open_files)) != NULL) {
        const int file = (int)strtol(entry->d_name, NULL, 10);
        if (file > STDERR_FILENO && file != kept && file != dirfd(open_files)) {
            (void)close(file);
        }
    }
    if (open_files != NULL) {
        (void)closedir(open_files);
    }
    const int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
    for (int file = STDIN_FILENO; file <= STDERR_FILENO; file++) {
        (void)dup2(nothing, file);
    }
}

static void serve(const struct keeper *keeper, struct keeper_options options, int signals)
{
    char *text = memory_take(REQUEST_MAX + 1);
    for (bool is_wanted = true; is_wanted;) {
        struct pollfd polled[] = {{keeper->control, POLLIN, 0}, {signals, POLLIN, 0}};
        struct signalfd_siginfo signal_info = {0};
        (void)poll(polled, ARRAY_COUNT(polled), -1);
        if (polled[1].revents != 0 && read(signals, &signal_info, sizeof(signal_info)) > 0) {
            is_wanted = signal_info.ssi_signo != SIGTERM;
            reap(keeper);
        }
        if (polled[0].revents != 0) {
            struct request request;
            const ssize_t size = recv(keeper->control, text, REQUEST_MAX, 0);
            if (size < (ssize_t)sizeof(request)) {
                break;
            }
            memcpy(&request, text, sizeof(request));
            if (request.signal == 0) {
                start(keeper,
                      options,
                      request.slot,
                      text + sizeof(request),
                      (size_t)size - sizeof(request));
            } else {
                (void)send_signal(keeper,
                                  request.slot,
                                  request.signal < 0 ? options.stop_signal : request.signal);
            }
        }
    }
    free(text);
}

NORETURN static void keep(struct keeper *keeper, struct keeper_options options)
{
    sigset_t all;
    (void)sigfillset(&all);
    (void)sigprocmask(SIG_SETMASK, &all, NULL); /* NOLINT(concurrency-mt-unsafe): one thread */
    (void)signal(SIGCHLD, SIG_DFL);
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    (void)prctl(PR_SET_NAME, "server-keeper");
    close_others(keeper->control);
    serve(keeper, options, signalfd(-1, &all, SFD_CLOEXEC));
    end_all(keeper, options.stop_signal);
    keeper->folder.owner = getpid();
    temporary_folder_remove(&keeper->folder);
    _exit(0);
}

/* --- in the command ------------------------------------------------------------------------------ */

static int make_folder(struct temporary_folder *folder)
{
    const int error = temporary_folder_make(folder, NULL);
    /* LD_PRELOAD splits a path at the first two, and libpq at the third. */
    const bool is_one_word = strpbrk(folder->path, " :,") == NULL;
    if (error != 0 || (strlen(folder->path) <= FOLDER_SIZE_MAX && is_one_word)) {
        return error;
    }
    temporary_folder_remove(folder);
    const int second_error = temporary_folder_make(folder, "/tmp");
    if (second_error == 0) {
        temporary_folder_guard(folder);
    }
    return second_error;
}

/* The keeper is a grandchild, because a command that ends by a signal kills its children. */
int keeper_open(struct keeper *keeper, struct keeper_options options)
{
    *keeper = (struct keeper){.control = -1, .owner = getpid()};
    int ends[2];
    void *jobs = mmap(
        NULL, sizeof(*keeper->jobs), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): POSIX defines it so */
    if (jobs == MAP_FAILED || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return errno;
    }
    keeper->jobs = jobs;
    keeper->control = ends[1];
    int error = make_folder(&keeper->folder);
    const pid_t child = error != 0 ? -1 : fork();
    if (child == 0) {
        (void)setsid();
        if (fork() == 0) {
            keep(keeper, options);
        }
        _exit(0);
    }
    error = error == 0 && child < 0 ? errno : error;
    while (child > 0 && waitpid(child, NULL, 0) < 0 && errno == EINTR) {
    }
    (void)close(ends[1]);
    keeper->control = ends[0];
    return error;
}

void keeper_close(struct keeper *keeper)
{
    if (keeper->jobs == NULL) {
        return;
    }
    if (keeper->owner == getpid()) {
        char nothing = 0;
        (void)shutdown(keeper->control, SHUT_WR);
        while (recv(keeper->control, &nothing, 1, 0) < 0 && errno == EINTR) {
        }
        temporary_folder_remove(&keeper->folder); /* in case the keeper was killed */
    }
    (void)close(keeper->control);
    (void)munmap(keeper->jobs, sizeof(*keeper->jobs));
    keeper->jobs = NULL;
}

/* The keeper never writes, so its socket is readable only at its end. */
static bool is_gone_within(const struct keeper *keeper, int wait_ms)
{
    return poll(&(struct pollfd){keeper->control, POLLIN, 0}, 1, wait_ms) > 0;
}

bool keeper_start(const struct keeper *keeper, uint32_t slot, const char *const *words)
{
    struct buffer text = {0};
    *BUFFER_ADD(&text, struct request) = (struct request){.slot = slot};
    for (; *words != NULL; words++) {
        buffer_append(&text, (struct bytes){(const uint8_t *)*words, strlen(*words) + 1});
    }
    struct job *job = &keeper->jobs->slots[slot];
    job->pid = PENDING;
    bool is_sent =
        text.size <= REQUEST_MAX && send(keeper->control, text.data, text.size, MSG_NOSIGNAL) >= 0;
    while (is_sent && job->pid == PENDING) {
        is_sent = !is_gone_within(keeper, 1);
    }
    if (!is_sent) {
        job->pid = 0;
    }
    buffer_fini(&text);
    return is_sent;
}

void keeper_stop(const struct keeper *keeper, uint32_t slot)
{
    for (uint32_t waited = 0; keeper_is_running(keeper, slot); waited++) {
        if (waited % STOP_WAIT_MS == 0) {
            const struct request request = {slot, waited == 0 ? -1 : SIGKILL};
            (void)send(keeper->control, &request, sizeof(request), MSG_NOSIGNAL);
        }
        (void)is_gone_within(keeper, 1);
    }
}

bool keeper_is_running(const struct keeper *keeper, uint32_t slot)
{
    return keeper->jobs->slots[slot].pid != 0 && !is_gone_within(keeper, 0);
}

int keeper_status(const struct keeper *keeper, uint32_t slot)
{
    return keeper->jobs->slots[slot].status;
}
