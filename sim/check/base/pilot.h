/* The first seeds of a check, which each build runs by itself. They are compared, and not judged. */
#ifndef SIM_CHECK_BASE_PILOT_H
#define SIM_CHECK_BASE_PILOT_H

#include "sim/check/generator/generator.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/accepted.h"

#include <jansson.h>

/* It is 0 for a program in real time, whose runs never repeat. */
uint32_t pilot_size(const struct generator *generator);

/* The first seeds, which have each kind of large run. */
uint32_t pilot_plain_seeds(const struct generator *generator);

/* Run the seeds after those that the array has, up to `last`, and append the digest of each as a text. That of a
 * run which does not pass begins with PILOT_FAILED, or with PILOT_ACCEPTED if it has only accepted findings. */
#define PILOT_PASSED   ' '
#define PILOT_FAILED   '!'
#define PILOT_ACCEPTED '~'
void pilot_continue(struct generator *generator,
                    const struct accepted *accepted_or_null,
                    uint32_t last,
                    json_t *digests);

/* The lines of the trace of a saved failure's run, which the reproducer then holds. The caller owns the array. */
json_t *pilot_trace(struct reproducer *reproducer, nanos hang_after);

#endif
