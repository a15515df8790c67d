#include "sim/guest/shim/family.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/scheduler.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/un.h>

enum {
    FIRST_DESCRIPTOR = 600, /* above those that shells and libraries choose for themselves */
    NAME_SIZE = 5,          /* of an address that the kernel picks; see "Autobind" in unix(7) */
    PATIENCE_MS = 5000,
    WORK_MIN_MS = 25,    /* of processor time in that period, for a member that is only slow */
    SIGNAL_EXPECTED = -1 /* in shim_time.signal: another process may have sent one */
};

/* A member also sends a pid_t, once, and questions for sinkproof. */
struct report {
    struct shim_idle idle;
    uint32_t has_run;
    uint32_t has_signalled;
};

struct member {
    int socket;
    pid_t id;
    bool has_turn;
    bool has_seed;
    bool is_stuck;
    bool expects_signal;
    struct shim_idle idle;
};

static struct {
    bool exists;
    int parent;
    int listener; /* 0 in a member */
    char name[NAME_SIZE + 1];
    atomic_bool has_signalled;
    struct member members[FAMILY_MEMBERS_MAX];
    size_t member_count;
    struct shim_idle past; /* the counts of members that have ended or got stuck */
} family;

static void require(bool holds, const char *what)
{
    if (!holds) {
        dprintf(
            STDERR_FILENO, "sinkproof: child processes cannot stay in virtual time: %s\n", what);
        _exit(EXIT_FAILURE);
    }
}

static int move_up(int fd)
{
    if (fd >= FIRST_DESCRIPTOR) {
        return fd;
    }
    const int moved = fcntl(fd, F_DUPFD_CLOEXEC, FIRST_DESCRIPTOR);
    require(moved >= 0, "too many open files");
    REAL(close)(fd);
    return moved;
}

static void open_listener(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct sockaddr *any = (struct sockaddr *)&address;
    family.listener = move_up(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0));
    require(REAL(bind)(family.listener, any, sizeof(sa_family_t)) == 0 &&
                REAL(listen)(family.listener, SOMAXCONN) == 0 &&
                getsockname(family.listener, any, &(socklen_t){sizeof address}) == 0,
            "a Unix socket could not be opened");
    memcpy(family.name, address.sun_path + 1, NAME_SIZE);
}

/* A setting is "1" from sinkproof, the root's address for a member, and for the root after an exec
 * also its listener and each member's socket and process id. */
int family_start(int parent, const char *setting)
{
    family.exists = true;
    family.parent = move_up(parent);
    if (strlen(setting) < NAME_SIZE) {
        open_listener();
    } else {
        memcpy(family.name, setting, NAME_SIZE);
        char *rest = NULL;
        family.listener = (int)strtol(setting + NAME_SIZE, &rest, 10);
        while (*rest == ' ' && family.member_count < FAMILY_MEMBERS_MAX) {
            struct member *member = &family.members[family.member_count++];
            member->socket = (int)strtol(rest, &rest, 10);
            member->id = (pid_t)strtol(rest, &rest, 10);
        }
    }
    family_set_descriptor_flags(FD_CLOEXEC);
    return family.parent;
}

void family_describe(bool is_same_process, char setting[FAMILY_SETTING_SIZE])
{
    char *end = setting + sprintf(setting, SHIM_PROGRAM_VARIABLE "=%s", family.name);
    if (is_same_process && family.listener != 0) {
        end += sprintf(end, " %d", family.listener);
        for (size_t i = 0; i < family.member_count; i++) {
            end += sprintf(end, " %d %d", family.members[i].socket, (int)family.members[i].id);
        }
    }
}

void family_set_descriptor_flags(int flags)
{
    if (family.listener != 0) {
        fcntl(family.listener, F_SETFD, flags);
    }
    for (size_t i = 0; i < family.member_count; i++) {
        fcntl(family.members[i].socket, F_SETFD, flags);
    }
}

void family_stop(void)
{
    if (family.listener != 0) {
        REAL(close)(family.listener);
    }
    for (size_t i = 0; i < family.member_count; i++) {
        REAL(close)(family.members[i].socket);
    }
    family.exists = false;
    family.listener = 0;
    family.member_count = 0;
    family.past = (struct shim_idle){0};
}

bool family_exists(void)
{
    return family.exists;
}

/* The lowest of the family's descriptors from `first` on; UINT32_MAX if there is none. */
static unsigned next_owned(unsigned first)
{
    unsigned lowest = UINT32_MAX;
    for (size_t i = 0; family.exists && i < family.member_count + 2; i++) {
        const int fd = i == 0   ? family.parent
                       : i == 1 ? family.listener
                                : family.members[i - 2].socket;
        if (fd != 0 && (unsigned)fd >= first && (unsigned)fd < lowest) {
            lowest = (unsigned)fd;
        }
    }
    return lowest;
}

bool family_owns(int fd)
{
    return fd >= FIRST_DESCRIPTOR && next_owned((unsigned)fd) == (unsigned)fd;
}

int shim_close_range(unsigned first, unsigned last, int flags)
{
    for (unsigned fd = next_owned(first); fd != UINT32_MAX && fd <= last; fd = next_owned(first)) {
        if (fd > first && REAL(syscall)(SYS_close_range, first, fd - 1, flags) != 0) {
            return -1;
        }
        if (fd == last) {
            return 0;
        }
        first = fd + 1;
    }
    return (int)REAL(syscall)(SYS_close_range, first, last, flags);
}

/* --- In a member ---------------------------------------------------------------------------- */

static void send_message(int socket, const void *message, size_t size)
{
    while (REAL(send)(socket, message, size, MSG_NOSIGNAL) < 0 && errno == EINTR) {
    }
}

/* A peer that closes without reading all causes one ECONNRESET, before its last messages. */
static ssize_t receive_message(int socket, void *message, size_t capacity)
{
    ssize_t size = 0;
    do {
        size = REAL(recv)(socket, message, capacity, 0);
    } while (size < 0 && (errno == EINTR || errno == ECONNRESET));
    return size;
}

void family_ask(int parent, void *question, size_t size)
{
    send_message(parent, question, size);
    receive_message(parent, question, size);
}

int family_reserve(void)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    memcpy(address.sun_path + 1, family.name, NAME_SIZE);
    const int fd = move_up(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
    require(REAL(connect)(fd, (struct sockaddr *)&address, sizeof(sa_family_t) + 1 + NAME_SIZE) ==
                0,
            "the first process cannot be reached");
    return fd;
}

void family_announce(int socket, pid_t id)
{
    send_message(socket, &id, sizeof id);
}

void family_join(int socket)
{
    family_stop();
    family.exists = true;
    family.parent = socket;
    family_announce(socket, real_pid());
}

void family_note_signal(void)
{
    family.has_signalled = true;
}

struct shim_time family_report(int parent, struct shim_idle idle, bool has_run)
{
    if (family.exists && family.listener == 0) {
        const struct report report = {idle, has_run, atomic_exchange(&family.has_signalled, false)};
        send_message(parent, &report, sizeof report);
    } else {
        send_message(parent, &idle, sizeof idle);
    }
    struct shim_time time;
    if (receive_message(parent, &time, sizeof time) != sizeof time) {
        _exit(EXIT_FAILURE); /* the parent has gone */
    }
    if (time.signal > 0) {
        REAL(kill)(real_pid(), (int)time.signal);
    }
    if (time.signal != 0) {
        scheduler_expect_signal();
    }
    return time;
}

/* --- In the root ---------------------------------------------------------------------------- */

static bool await_input(int fd, int timeout_ms)
{
    int ready = 0;
    do {
        ready = REAL(poll)(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, timeout_ms);
    } while (ready < 0 && errno == EINTR);
    return ready > 0;
}

static void accept_members(void)
{
    for (int fd = 0; (fd = REAL(accept4)(family.listener, NULL, NULL, SOCK_CLOEXEC)) >= 0;) {
        struct ucred peer;
        if (getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) != 0 ||
            peer.uid != geteuid()) {
            REAL(close)(fd);
            continue;
        }
        family.members[family.member_count++] =
            (struct member){.socket = move_up(fd), .has_turn = true};
        if (family.member_count == FAMILY_MEMBERS_MAX) {
            return;
        }
    }
}

static int64_t work_of(pid_t id)
{
    clockid_t clock = 0;
    struct timespec used = {0};
    if (id > 0 && clock_getcpuclockid(id, &clock) == 0) {
        REAL(clock_gettime)(clock, &used);
    }
    return used.tv_sec * SECOND + used.tv_nsec;
}

/* A member that neither reports nor works is waiting without the C library, as Go programs do. */
static bool await_message(struct member *member)
{
    for (int64_t work = 0; !await_input(member->socket, member->is_stuck ? 0 : PATIENCE_MS);) {
        const int64_t before = work;
        work = work_of(member->id);
        if (member->is_stuck || work - before < WORK_MIN_MS * MILLISECOND) {
            family.past.stuck_children += !member->is_stuck;
            member->is_stuck = true;
            return false;
        }
    }
    member->is_stuck = false;
    return true;
}

/* A process closes its socket a moment before its other files are closed and its parent is told.
 * The waitid returns only when the kernel has also sent SIGCHLD. */
static void await_end(pid_t id)
{
    const int process = id > 0 ? (int)REAL(syscall)(SYS_pidfd_open, id, 0) : -1;
    if (process >= 0) {
        family.past.stuck_children += !await_input(process, PATIENCE_MS);
        REAL(close)(process);
        REAL(waitid)(P_ALL, 0, &(siginfo_t){0}, WEXITED | WNOHANG | WNOWAIT);
    }
}

static void add_counts(struct shim_idle *sum, const struct shim_idle *part)
{
    sum->forced_switches += part->forced_switches;
    sum->stuck_children += part->stuck_children;
}

/* Returns whether the member ran. If it has ended, its socket is -1. */
static bool run_member(struct member *member, struct shim_time time)
{
    if (!member->has_turn) {
        time.signal = member->expects_signal ? SIGNAL_EXPECTED : 0;
        time.seed = 0;
        if (!member->has_seed) {
            shim_getrandom(&time.seed, sizeof time.seed, 0);
        }
        member->has_turn = member->has_seed = true;
        member->expects_signal = false;
        member->idle.next_deadline = SHIM_NEVER;
        send_message(member->socket, &time, sizeof time);
    }
    while (await_message(member)) {
        struct report report;
        const ssize_t size = receive_message(member->socket, &report, sizeof report);
        if (size == sizeof member->id) {
            memcpy(&member->id, &report, sizeof member->id);
        } else if (size == sizeof(struct shim_dial) || size == sizeof(struct shim_greeting)) {
            family_ask(family.parent, &report, (size_t)size);
            send_message(member->socket, &report, (size_t)size);
        } else if (size == sizeof report) {
            member->has_turn = false;
            member->has_seed = report.idle.next_deadline != SHIM_AT_START;
            member->idle = report.idle;
            family.has_signalled = family.has_signalled || report.has_signalled != 0;
            return report.has_run != 0;
        } else {
            await_end(member->id);
            add_counts(&family.past, &member->idle);
            REAL(close)(member->socket);
            member->socket = -1;
            family.has_signalled = true;
            return true;
        }
    }
    return false;
}

static void pass_on_signals(void)
{
    if (atomic_exchange(&family.has_signalled, false) && family.member_count > 0) {
        scheduler_expect_signal();
        for (size_t i = 0; i < family.member_count; i++) {
            family.members[i].expects_signal = true;
        }
    }
}

bool family_run_members(struct shim_time time, struct shim_idle *idle)
{
    if (family.listener == 0) {
        return false;
    }
    require(family.member_count < FAMILY_MEMBERS_MAX, "there are more than 255");
    accept_members();
    bool has_run = family.has_signalled;
    pass_on_signals();
    for (size_t i = 0; i < family.member_count; i++) {
        has_run |= run_member(&family.members[i], time);
        pass_on_signals();
    }
    size_t kept = 0;
    for (size_t i = 0; i < family.member_count; i++) {
        const struct member member = family.members[i];
        if (member.socket < 0) {
            continue;
        }
        family.members[kept++] = member;
        add_counts(idle, &member.idle);
        idle->thread_count += member.idle.thread_count;
        if (!member.is_stuck && member.idle.next_deadline < idle->next_deadline) {
            idle->next_deadline = member.idle.next_deadline;
        }
    }
    family.member_count = kept;
    add_counts(idle, &family.past);
    return has_run;
}
