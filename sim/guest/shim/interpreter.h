/* The clock of a whole program's Python code. Real time moves while such code runs, and it relies on that:
 * it names objects after the microsecond, and spins through a remainder of less than a millisecond.
 * The reads of C libraries are left alone, because their number can differ between equal runs. */
#ifndef SIM_GUEST_SHIM_INTERPRETER_H
#define SIM_GUEST_SHIM_INTERPRETER_H

#include <stdint.h>
#include <time.h>

/* Call at the start of each process, once its random bytes are seeded. */
void interpreter_start(void);

/* Note a read by the code at `caller`, which may have to sleep first. Returns what to add to the clock. */
int64_t interpreter_read_clock(const void *caller, clockid_t clock);

/* An event loop has found events without waiting. V8's garbage collector wakes Node's loop again and again
 * until its helper threads have run, so there this counts as a busy wait. */
void interpreter_note_events(void);

#endif
