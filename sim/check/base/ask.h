/* Asks whether a difference in behaviour between the two builds is intended. */
#ifndef SIM_CHECK_BASE_ASK_H
#define SIM_CHECK_BASE_ASK_H

#include "sim/check/check.h"

struct base_difference {
    const char *subject;  /* the start of the question's id, such as "base-rows/orders" */
    const char *sentence; /* what differs */
    const char *expected_or_null;
    const char *stored_or_null;
    json_t *scenario;    /* of a run that shows it, with its tape; borrowed */
    bool shows_in_trace; /* so a run that the base repeats step by step refutes it */
};

/* Save the run, find the changed lines that lead to the difference, and add the question. False if it is refuted. */
bool base_ask(struct check *check, const struct base_difference *difference);

#endif
