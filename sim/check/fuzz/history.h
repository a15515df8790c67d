/* How the coverage of a corpus has grown, over all commands that have fuzzed with it. */
#ifndef SIM_CHECK_FUZZ_HISTORY_H
#define SIM_CHECK_FUZZ_HISTORY_H

#include "sim/os/buffer.h"
#include "sim/sweep/session.h"

struct fuzz_point {
    uint64_t ms;
    uint64_t runs;
    uint64_t branches;
    uint64_t orderings;
};

struct fuzz_history {
    struct fuzz_point earlier; /* read: where the last command ended */
    /* private */
    struct session *session;
    const char *folder;
    struct buffer points;
};

/* Read the points that the folder has, if any. STATUS_USAGE, with a line on standard error, if they are damaged. */
MUST_USE enum status
fuzz_history_open(struct fuzz_history *history, struct session *session, const char *folder);

/* Its time and runs count from the start of this command. Close points are merged. */
void fuzz_history_add(struct fuzz_history *history, struct fuzz_point point);

/* Write the points, and draw them as coverage.svg and coverage.png if there is gnuplot. Returns the plot's path. */
const char *fuzz_history_close(struct fuzz_history *history, const char *title);

#endif
