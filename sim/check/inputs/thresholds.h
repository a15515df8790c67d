/* Finds the number of rows, and then of bytes, at which a sink begins a new request. Each is tested
 * from both sides, in runs without faults. The sink's largest request then meets the service's limit.
 *
 * Thresholds. A whole check looks for the number of records, up to 1,280, and the size at which the
 * sink splits a request. Both sides of each threshold are tested, also with faults. `--set
 * workload.padding_bytes=N` gives the size of your largest record, or `workload.key_bytes` where a
 * SQL table's only text column tells its rows apart. */
#ifndef SIM_CHECK_INPUTS_THRESHOLDS_H
#define SIM_CHECK_INPUTS_THRESHOLDS_H

#include "sim/check/inputs/kept.h"
#include "sim/check/stages/stage.h"

#define THRESHOLDS_KEPT_MAX 2u
#define THRESHOLDS_RUNS     12u /* roughly */

/* False if the user has given the rows, their number or their size. */
bool thresholds_are_sought(const struct generator *generator);

/* Keeps each threshold, except a costly one that the seeds lower. */
MUST_USE enum status thresholds_find(struct stages *stages, struct kept_inputs *kept);

#endif
