/* The life of one attempt of a writer, committer, slot or worker.
 *
 *   unused -> created -> opening -> running -> closing -> gone
 *                           |          |          |        ^
 *                           +-> zombie <          |        |
 *                           v     v    v          v        |
 *                           +----- crashed -------+-> cleaned up
 *
 * An attempt that is opening, or a zombie, can also be told to close. A hosted sink's attempts share one
 * child, so a crash cannot kill their threads. The host cleans up instead, and the last three states say
 * how far that has come. */
#ifndef SIM_PROCESS_DRIVER_ATTEMPT_H
#define SIM_PROCESS_DRIVER_ATTEMPT_H

#include <stdbool.h>

enum attempt_state {
    ATTEMPT_UNUSED = 0,
    ATTEMPT_CREATED, /* the engine has it, and the sink has not heard of it */
    ATTEMPT_OPENING,
    ATTEMPT_RUNNING,
    ATTEMPT_ZOMBIE, /* it has been replaced, and still runs */
    ATTEMPT_CLOSING,
    ATTEMPT_CRASHED,    /* the host is still freeing its threads */
    ATTEMPT_CLEANED_UP, /* the host has finished, but it may have left threads and timers */
    ATTEMPT_ABANDONED,  /* its process has been replaced, and it did not fall silent */
    ATTEMPT_GONE,       /* it has closed in order, or was seen to fall silent */
    ATTEMPT_STATE_COUNT,
};

bool attempt_may_move(enum attempt_state from, enum attempt_state to);

/* The move must be allowed. */
void attempt_move(enum attempt_state *state, enum attempt_state to);

/* Whether its code would be running in production. */
bool attempt_is_live(enum attempt_state state);

/* Whether it has crashed in a process that has not been replaced yet. */
bool attempt_has_crashed(enum attempt_state state);

#endif
