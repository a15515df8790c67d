/* The search of `sinkproof fuzz`, which takes the place of a check's cells, windows and seeds.
 *
 * libFuzzer keeps each input that reaches a new feature (sim/sweep/footprint.h), and prefers to mutate those with
 * rare ones. Each input runs as a probe, so its findings are shrunk, saved and reported like any other.
 *
 *   libfuzzer.c  the process that holds libFuzzer
 *   input.c      probes as bytes
 *   mutation.c   from one probe to the next
 *   history.c    the plot of coverage over time */
#ifndef SIM_CHECK_FUZZ_FUZZ_H
#define SIM_CHECK_FUZZ_FUZZ_H

#include "sim/check/stages/stage.h"

/* Fuzz until the budget is spent or the stages are over. The statuses are those of stage_run, and STATUS_USAGE. */
MUST_USE enum status fuzz_run(struct stages *stages);

#endif
