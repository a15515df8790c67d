/* The processes of a worker: its command, started any number of times, with all that it forks. */
#ifndef SIM_WORKER_PROGRAM_H
#define SIM_WORKER_PROGRAM_H

#include "sim/os/text.h"
#include "sim/process/driver/process_tree.h"
#include "sinks/base/units.h"

/* What a command finally runs; see launcher.h. Zeroed, each attempt runs the command as it is. */
struct worker_target {
    bool is_python;
    bool is_java;
    bool is_forked;
    bool accepts_short_key; /* for its service account, which some libraries for Node refuse */
    const char *repeated_because_or_null; /* continues "the launcher" */
    const char *file_or_null; /* a Python that is started in place of the command, with the rest */
    const char *directory;
    const char *const *words;
    const char *const *variables;
};

struct worker_command {
    const char *const *words;     /* as the user typed them; NULL last */
    const char *const *variables; /* NAME=VALUE, or NAME to remove it; NULL last */
    const char *shim_or_null;     /* NULL: it runs in real time */
    const char *folder;           /* temporary, and shared by all processes of sinkproof */
    nanos hang_after;
    const char *const *volumes_or_null; /* whole paths; NULL last */
    struct worker_target target;
    struct origins *origins_or_null; /* see forks/origins.h */
    bool is_flink_job;               /* its launcher needs the folder of flink_job/channel.h */
    bool needs_real_time;            /* a trial run in virtual time has shown that */
};

/* Times are those of the run: the wall clock is CLOCK_BASE + wall_shift + now. */
struct worker_clock {
    nanos now;
    uint64_t seed;  /* of random bytes; read at a start */
    uint16_t order; /* enum shim_order */
    uint32_t shuffle;
    nanos wall_shift;
};

enum worker_state {
    WORKER_IDLE = 0,
    WORKER_EXITED,
    WORKER_BROKEN, /* it hangs, or has left virtual time, and was killed */
};

enum worker_breakage {
    WORKER_HAS_PROBLEM = 0,
    WORKER_WAS_INTERRUPTED,
    WORKER_NEEDS_REAL_TIME,
};

struct worker_stop {
    enum worker_state state;
    nanos deadline;                /* IDLE: the next of any thread, or TIME_NEVER */
    int status;                    /* EXITED: as a shell has it, so 128 plus a signal's number */
    const char *problem;           /* BROKEN; valid until the next start */
    enum worker_breakage breakage; /* BROKEN */
};

/* Runs one instance at a time, always in the same network namespace, which the caller has entered when
 * it calls start. The command is borrowed. In a fork of its creator, destroy only frees it. */
struct worker_program;
struct worker_program *worker_program_create(const struct worker_command *command);
void worker_program_destroy(struct worker_program *program);

/* With a `dial`, it is asked before each connection. */
void worker_program_set_hooks(struct worker_program *program, struct process_hooks hooks);

/* The next start finds its volumes as they were before the check. */
void worker_program_begin_run(struct worker_program *program);

/* In a run that is debugged, call this before each start and each run, with the number of steps in the journal.
 * The attempt that is watched stops where the debugger says. */
struct debugger;
void worker_program_debug(struct worker_program *program,
                          struct debugger *debugger,
                          bool is_watched,
                          uint32_t step_count);

/* Each returns when all threads of all its processes wait. In real time it returns at once. */
struct worker_stop worker_program_start(struct worker_program *program, struct worker_clock clock);
struct worker_stop worker_program_run(struct worker_program *program, struct worker_clock clock);

/* SIGTERM for the first process, which handles it in the next worker_program_run. */
void worker_program_terminate(struct worker_program *program);

/* End all its processes, if there are any. */
void worker_program_kill(struct worker_program *program);

/* The last lines of its output since the start, each with a newline. They outlast its end. */
const char *worker_program_log(const struct worker_program *program,
                               struct text_pool *pool,
                               uint32_t line_count);

/* The last HOST:PORT that it failed to reach since the start, or NULL. */
const char *worker_program_unreached(const struct worker_program *program, struct text_pool *pool);

/* The descriptor of the file with all output of the last process. */
int worker_program_log_file(const struct worker_program *program);

/* The folder for flink_job/channel.h. */
const char *worker_program_job_folder(const struct worker_program *program);

/* The path of the file for call_log.h. Its reader empties it. */
const char *worker_program_calls(const struct worker_program *program);

#endif
