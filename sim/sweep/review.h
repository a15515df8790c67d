/* What is said about a sweep of a hosted sink besides its verdict: the notes of its runs, and how many of a
 * sample came out the same in another process. The first and the last function do nothing for a sink in C. */
#ifndef SIM_SWEEP_REVIEW_H
#define SIM_SWEEP_REVIEW_H

#include "reports/records.h"
#include "sim/hosted/observers/outcome.h"
#include "sim/sweep/session.h"

struct review {
    struct session *session;
    const struct scenario *scenario;
    /* As in struct sweep_options; NULL if all seeds have that scenario. */
    const struct scenario *(*scenario_of)(void *context, uint64_t seed);
    void *context;
};

/* Call before a sweep over this many seeds. */
void review_begin(struct session *session, uint64_t seed_count);

/* For a hosted sink whose board is closed: repeat the sampled runs early. If all agree, review_finish does
 * not repeat them again. */
bool review_agrees(const struct review *review);

/* Repeat the sampled runs. *notes gets the lines to print below the verdict. STATUS_NONDETERMINISM, and
 * the verdict is in doubt, if more than a tenth of them differ or one has a new violation. */
enum status review_finish(const struct review *review, struct report_run *run, const char **notes);

#endif
