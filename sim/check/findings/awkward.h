/* Names the value of a sample row that a failure needs. The first sample has only plain values. */
#ifndef SIM_CHECK_FINDINGS_AWKWARD_H
#define SIM_CHECK_FINDINGS_AWKWARD_H

#include "scenarios/read/contracts/rows.h"
#include "sim/check/generator/generator.h"
#include "sim/run/reproducer.h"

#define AWKWARD_NAME_SIZE 400u

/* Whether a run fails if all its rows are made from this sample. A name is given if that would settle
 * the search, as in `the value null in the field "note"`. */
typedef bool awkward_trial(void *context, struct hosted_sample sample, const char *name_or_null);

/* Try each sample but the first, and then each field of those that fail. */
void awkward_search(struct generator *generator, void *context, awkward_trial *fails);

struct awkward_failure {
    struct generator *generator;
    const struct pick *recipe;
    const struct tape *tape;
    const struct culprit *culprit;
    struct reproducer *reproducer; /* give it a scenario again afterwards */
};

/* A value with which the tape fails, although it does not with plain rows; or "". */
const char *awkward_value_of(const struct awkward_failure *failure);

#endif
