/* Whether the run of a saved failure is lawful in this check. It may have been saved by another release, or with
 * other flags. What this check rules out is changed, and the caller runs the result to see whether that mattered. */
#ifndef SIM_CHECK_FINDINGS_SAVED_TERMS_H
#define SIM_CHECK_FINDINGS_SAVED_TERMS_H

#include "sim/check/generator/generator.h"

/* What a file records of the check that saved it. Files up to 0.8.0 have neither list. */
struct saved_terms {
    const char *fixed_or_null; /* the settings that the user had fixed, separated by commas */
    const char *outside;       /* likewise, the conditions that its run had left */
};

struct saved_terms saved_terms_of(struct generator *generator, const struct pick *recipe);

/* As conditions_notes, for the conditions that both the run and this check leave. */
const char *const *saved_terms_notes(struct generator *generator,
                                     struct saved_terms terms,
                                     json_t *scenario,
                                     size_t *count);

/* What the run needs and this check does not ask for, whatever its settings; or NULL. */
const char *
saved_terms_obstacle(struct generator *generator, struct saved_terms terms, json_t *scenario);

/* Bring a scenario within this check's flags, contract and conditions. Returns the settings that it had
 * instead, or "" if it is unchanged. */
const char *
saved_terms_adapt(struct generator *generator, struct saved_terms terms, json_t *scenario);

#endif
