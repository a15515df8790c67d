/* The process of a host, with its lines. It runs only inside guest_run, and its clock moves only there. */
#ifndef SIM_PROCESS_CHILD_GUEST_H
#define SIM_PROCESS_CHILD_GUEST_H

#include "sim/os/buffer.h"
#include "sim/process/child/launch.h"
#include "sim/process/debugger/attendant.h"
#include "sim/process/driver/process_tree.h"

#include <sys/types.h>

/* Zeroed, there is none. */
struct guest {
    /* read */
    struct process_tree tree;       /* the caller may set its hooks */
    struct temporary_folder folder; /* its $TMPDIR */
    struct confinement *confinement;
    struct attendant attendant;
    bool was_too_costly;   /* it was killed for the processor time of one run */
    bool was_kept;         /* it has served another process or check */
    bool has_served_other; /* it has loaded the subject of another check */
    uint32_t progress;     /* set by the caller: checkpoints of this run, which raise its limit */
    /* to be changed between rounds */
    struct shim_time time;
    nanos hang_after; /* 0: never */
    /* private */
    pid_t parent;
    struct temporary_folder outer; /* holds the other one, and what its confinement needs */
    nanos run_began;               /* in processor time; 0 before the first seed */
    uint64_t load_digest;          /* of the last line of guest_load, or 0 */
    uint32_t rounds;
    int lines;
    int log;
    off_t log_taken;
    struct buffer said;
    size_t said_sent;
    struct buffer heard;
    size_t heard_taken;
    char problem[240];
};

/* Start it and wait until it is idle. This and guest_run return NULL, or why the child cannot go on;
 * it has then been killed, and its log and lines can still be read. */
const char *guest_start(struct guest *child, const struct launch *launch, nanos hang_after);

/* Send what was said and the time, and wait until it is idle again. A new seed begins a run, which
 * may take only a few times hang_after of processor time. */
const char *guest_run(struct guest *child);

/* Kill it, unless another process started it, and free everything. */
void guest_stop(struct guest *child);

/* Whether this process started it. A fork must start its own. */
bool guest_is_own(const struct guest *child);

/* The two halves of guest_start. */
const char *guest_spawn(struct guest *child, const struct launch *launch);
const char *guest_await_start(struct guest *child);

/* Say a line and run, with as much time as a start may take. */
const char *guest_load(struct guest *child, struct bytes line);

/* Make a guest of this process, or of one that it was forked from, its own; and undo that once the
 * guest is silent, which means that all lines were sent and taken. */
void guest_borrow(struct guest *child, const struct guest *kept, nanos hang_after);
bool guest_is_silent(const struct guest *child);
void guest_return(struct guest *child, struct guest *kept, pid_t starter);

/* Queue bytes for the host. */
void guest_say(struct guest *child, struct bytes data);

/* The same, before all that has not been sent. False if some of that is on its way already. */
bool guest_say_first(struct guest *child, struct bytes data);

/* Whether something that was said has not been sent. */
bool guest_has_unsent(const struct guest *child);

/* Read what it has written. False if that was nothing. */
bool guest_listen(struct guest *child);

/* Whether it wrote so much that it may be waiting for room, and must run again. */
bool guest_is_speaking(const struct guest *child);

/* Take the next whole line, which is valid until guest_listen. */
bool guest_line(struct guest *child, struct bytes *line);

/* Its last lines on standard output and standard error since guest_clear_log, each with a newline. */
const char *guest_log(const struct guest *child, struct text_pool *pool, uint32_t line_count);
/* The whole lines that it has printed since the last call; of very many, only the first. */
struct bytes guest_take_log(struct guest *child, struct text_pool *pool);
void guest_clear_log(struct guest *child);

/* Its resident bytes, or 0 if they cannot be read. */
uint64_t guest_memory(const struct guest *child);

/* Let it reach a port of sinkproof on loopback. Returns the port. */
uint16_t guest_admit(const struct guest *child, uint16_t port);

/* Whether the shim has refused a write that a copy of the working directory may allow. If so, the launch's
 * next child gets one. */
bool guest_asks_for_copy(const struct guest *child, const struct launch *launch);

/* The first thing that the shim has refused since the last call, such as "a connection to localhost:6379";
 * or NULL. */
const char *guest_take_refusal(const struct guest *child, struct text_pool *pool);

#endif
