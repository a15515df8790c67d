/* The cause of a trial run in which the worker did not work, where its output and its requests show one. */
#ifndef SIM_WORKER_LEARNING_TRIAL_CAUSE_H
#define SIM_WORKER_LEARNING_TRIAL_CAUSE_H

#include "sim/os/text.h"

struct learning;

struct trial_cause {
    const char *what_or_null; /* a clause; NULL: the cause is not determined */
    const char *remedy;
};

/* What the last trial shows. */
struct trial_cause trial_cause_find(const struct learning *learning);

/* What the last output of a failed process says that it lacks: a package, a file or a variable. `program`
 * is the first word of its command. */
struct trial_cause
trial_cause_in_output(struct text_pool *texts, const char *output, const char *program);

#endif
