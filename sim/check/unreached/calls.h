/* Finds the calls of a worker that can lead to a write, and that never ran because no sample leads to them.
 *
 * Most code that never ran is of another kind: the handler of an error, a branch that a setting switches off, or a
 * helper that nothing calls. No sample could change that, so it is only listed in the report. */
#ifndef SIM_CHECK_UNREACHED_CALLS_H
#define SIM_CHECK_UNREACHED_CALLS_H

#include "sim/check/unreached/program.h"

struct unreached_call {
    const struct unreached_call *next;
    const char *file;
    const struct statement *statement;
    const struct statement
        *obstacle;   /* the last that ran before it, which looks into the message */
    bool has_raised; /* that is no condition, so it has not returned */
    struct bytes name;
    uint64_t digest; /* of its text, wherever that stands */
};

/* In the order of the files and their lines. */
const struct unreached_call *unreached_calls_find(const struct program *program);

#endif
