/* Keeps sinkproof and its child on one processor during a run. Their threads take turns, hundreds of
 * times a run, and a turn that moves to another processor costs an interrupt and a cold cache.
 * All of it is advice to the kernel: where a call is refused, runs are only slower. */
#ifndef SIM_PROCESS_CHILD_PROCESSOR_H
#define SIM_PROCESS_CHILD_PROCESSOR_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define PROCESSOR_SET_WORDS 16u

struct processor {
    uint64_t allowed[PROCESSOR_SET_WORDS]; /* before processor_share */
    bool is_shared;
    pid_t child; /* that was last moved */
    int number;  /* to which it was moved */
};

/* Stay on the processor that the kernel now picks for this process, and move the child's threads there. */
void processor_share(struct processor *processor, pid_t child);

/* Let this process, and those that it starts, run anywhere again. */
void processor_release(struct processor *processor);

#endif
