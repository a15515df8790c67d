/* Drives a model with lines of text, for unit tests and for the comparison with real servers.
 *
 *   METHOD FIELD...     a call; fields in order, "-" for none, lists as a,b and their items as k:v
 *   read READER PREFIX  the sorted values that a reader sees in resources with this prefix
 *   wait MILLISECONDS   let time pass
 *   restart             make the next attempt of the job the caller
 *   zombie              make the attempt before it the caller
 *   pin SITE OUTCOME    fix a draw
 *   set OPTION NUMBER   set an option of the model
 *
 * The result is "OK" and the response's fields, or the name of the error. Values are positive
 * numbers. What a reader sees is taken from the journal, which is what the oracles judge. */
#ifndef MODELS_TWO_PHASE_SCRIPT_TESTKIT_H
#define MODELS_TWO_PHASE_SCRIPT_TESTKIT_H

#include "models/model_testkit.h"
#include "models/two_phase/target.h"

struct script {
    struct testkit *kit; /* the caller closes it */
    uint16_t attempt;
    char result[4096];
};

void script_open(struct script *script, const struct model_type *type);

/* Run one line. The result is valid until the next one. */
const char *script_run(struct script *script, struct bytes line);

#endif
