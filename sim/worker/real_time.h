/* Shares a machine among runs in real time. Their programs mostly wait, so many runs can overlap. But a
 * program that waits for a processor must not look stalled.
 *
 * In virtual time, signals interrupt waits, and child processes share the clock, except those of
 * the C function `popen`.
 *
 * Deno, Bun, statically linked programs and Go programs that cannot be built again run in real
 * time, where a run takes several seconds. `SINKPROOF_REAL_TIME=1` chooses that for any worker.
 * Such workers get 80 cells, no write slower than 7 s, outages of at most 12 calls, no windows, and
 * seeds only with `--seeds`. They may keep a message for 15 s. Their connections and access tokens
 * do not fail, and a call without a timeout ends after two minutes.
 *
 * Up to eight such runs share each processor, unless `--jobs` sets another number. A run's clock
 * stops while its program waits for a processor, so a busy machine does not make it look stalled.
 *
 * A failing run gets six tries to fail again, or else the status is 3. `replay` applies the faults
 * of a saved failure to such a program again, which may then behave differently. The failure's
 * `.history` file has all that the program did. With the same flags and release of sinkproof, it
 * repeats the run exactly, and without the program:
 *
 *     sinkproof replay FAILURE.json --records orders.jsonl -- FAILURE.history
 *
 * A later release only prints the finding and the trace that the file stores. */
#ifndef SIM_WORKER_REAL_TIME_H
#define SIM_WORKER_REAL_TIME_H

#include "sinks/base/units.h"

/* How many runs may overlap. Call after the trial run, which shows how much memory one takes. */
uint32_t real_time_jobs(uint32_t processors);

/* Zero it to begin. */
struct real_time {
    nanos passed; /* on the run's clock, in this slice */
    nanos used;   /* processor time of the descendants when the slice began */
};

/* Sleep for a tick of the run's clock. After each tenth of a second, also wait until the descendants of
 * this process have nothing to do, or have had that much processor time. */
void real_time_pass(struct real_time *time, nanos tick);

#endif
