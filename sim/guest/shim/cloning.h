/* A fork that keeps all threads, for a runtime that cannot run without them. Each other thread stops for
 * good in its wait for the turn, where it holds no lock of the C library. In a copy of the process, a new
 * kernel thread takes over its stack, its thread-local storage and its registers. */
#ifndef SIM_GUEST_SHIM_CLONING_H
#define SIM_GUEST_SHIM_CLONING_H

#include <stdbool.h>
#include <sys/types.h>

/* Stop the other threads. Returns NULL, or why the process cannot be copied; it must then end. */
const char *cloning_prepare(void);

/* Returns as fork does. The copy has only the calling thread, and can itself be copied. */
pid_t cloning_copy(void);

/* In a copy: start the other threads. An abandoned one is started only when it gets the turn. */
void cloning_resume(void);

#endif
