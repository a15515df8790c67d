/* The fork servers that all attempts of a worker descend from, in all processes of sinkproof.
 *
 *   cold origin ---- a branch for each instance ---- attempts
 *        |
 *        `-- rehearsed origin ---- a branch for each instance ---- attempts
 *
 * The cold origin has loaded the libraries, and has run none of the worker's code. The rehearsed one is a
 * copy of it that has run a few attempts itself (rehearsal.h); only a JVM has one. A branch is a copy in the
 * namespaces of one instance, where that instance's folder lies over the origin's.
 *
 * The process that owns the origins makes the trial runs, and confirms what the others find, so its
 * attempts are cold. Those of the processes that it forks after a rehearsal are not.
 *
 * --- What runs share ---
 *
 * Each attempt is a new process. To start it cheaply, sinkproof loads the libraries once, and forks
 * each attempt from there. `SINKPROOF_NO_FORK=1` runs the whole command in each attempt, and
 * `SINKPROOF_NO_START_CACHE=1` keeps later runs from using what the first one loaded.
 *
 * --- Python workers ---
 *
 * Attempts share well-known libraries, and the installed packages whose import had no side effect
 * in the first run, such as a thread, a connection or a random value. Your own code is never
 * shared.
 *
 * sinkproof does not notice a random value or a time that native code takes for itself, or a patch
 * that your code applies before an import, except those of gevent, eventlet and ddtrace. Use
 * `SINKPROOF_NO_FORK=1` for such a worker.
 *
 * --- JVM workers ---
 *
 * Attempts share the loaded classes of the JDK and your libraries, but no library's static state.
 * Such attempts are called cold.
 *
 * Each attempt starts a new JVM instead, at about twice the cost, in these cases:
 *
 * - A script starts `java`.
 * - The command has another agent, its own system class loader, an `@` file of arguments, or flags
 *   for class data sharing.
 * - The JVM has writable shared memory, as with ZGC.
 * - The processor is not x86-64, or the kernel lacks `PR_GET_TID_ADDRESS`.
 *
 * Folders on the class path may then be searched last, unless one of their files also exists in
 * another entry. */
#ifndef SIM_WORKER_FORKS_ORIGINS_H
#define SIM_WORKER_FORKS_ORIGINS_H

#include "sim/guest/shim/server_protocol.h"
#include "sim/worker/forks/fork_server.h"

enum origin_kind {
    ORIGIN_COLD = 0,
    ORIGIN_REHEARSED,
    ORIGIN_KIND_COUNT,
};

enum origins_phase {
    ORIGINS_WAITING = 0, /* for the first run's list of classes or imports */
    ORIGINS_COLD,
    ORIGINS_REHEARSING, /* attempts run inside the rehearsed origin */
    ORIGINS_COMPARING,  /* the owner's attempts are forks of it */
    ORIGINS_REHEARSED,
};

/* Set the command and the owner, and zero the rest. */
struct origins {
    const struct worker_command *command;
    pid_t owner;
    enum origins_phase phase;
    bool wants_cold_start; /* for the next attempt of this process */
    bool has_rehearsed;    /* or has tried to */
    /* read */
    struct spawn spawn;                            /* of the cold one, once it was started */
    struct fork_server servers[ORIGIN_KIND_COUNT]; /* zeroed if it does not run */
    enum shim_rehearsal_word refusal;              /* of the rehearsals */
    char last_line[200];                           /* of the log at that refusal */
    const char *end_or_null;                       /* why they could not go on */
    int log; /* of the spawn that they share; 0 before the first */
    /* private */
    bool was_started;
};

void origins_fini(struct origins *origins);

/* Start the cold one, if this process can and has not tried yet. Returns whether it runs. */
bool origins_start(struct origins *origins);

/* Where the next attempt comes from. */
enum origin_kind origins_choose(struct origins *origins);

/* Begin an attempt inside the rehearsed origin, whose tree then awaits its first time. All have the same
 * spawn. False if that origin has ended. */
bool origins_begin_rehearsal(struct origins *origins, const struct spawn *spawn);

/* Whether that attempt would have ended its process. */
bool origins_rehearsal_has_exited(struct origins *origins);

/* Abandon that attempt, as if it were killed. */
void origins_end_rehearsal(struct origins *origins);

/* Between two: see SHIM_REQUEST_SETTLE. */
void origins_stop_compiling(struct origins *origins);

/* After the last: let the rehearsed origin serve. False if it cannot. */
bool origins_end_rehearsals(struct origins *origins);

/* From now on, all attempts are cold. */
void origins_drop_rehearsed(struct origins *origins);

#endif
