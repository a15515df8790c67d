/* Decides which of the transactions that a recovery scan finds are this subtask's to abort.
 *
 * Aborting too much loses data: the restored checkpoint's transactions may still await their commit
 * in another subtask, and an attempt that was replaced during its scan sees its successor's.
 * Aborting too little leaves locks, files or stalled readers behind. */
#ifndef SINKS_GENERIC_TWO_PHASE_RECOVERY_H
#define SINKS_GENERIC_TWO_PHASE_RECOVERY_H

#include "sinks/generic/two_phase/state.h"

struct two_phase_recovery {
    struct two_phase_id self;
    bool restored;
    struct two_phase_id *states; /* the writer state that this subtask was given */
    uint32_t state_count;
    bool can_defer; /* an abort can wait for the proof that this attempt is current */
};

enum two_phase_ruling {
    TWO_PHASE_KEEP = 0,
    TWO_PHASE_ABORT,
    /* Of another submission or attempt, which may be an earlier or a later one. */
    TWO_PHASE_ABORT_IF_CURRENT,
};

enum two_phase_ruling two_phase_rule(const struct two_phase_recovery *recovery,
                                     const struct two_phase_id *found);

#endif
