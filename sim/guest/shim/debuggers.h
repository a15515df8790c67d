/* Recognises the debuggers that run inside a process, by their code on a thread's stack: the JVM's JDWP agent,
 * and Node's inspector. A thread that waits there keeps the turn, so the clock stands still at a breakpoint.
 * Python's debuggers say so themselves (threads.h), and Delve stops the whole process. */
#ifndef SIM_GUEST_SHIM_DEBUGGERS_H
#define SIM_GUEST_SHIM_DEBUGGERS_H

#include "sim/guest/shim/calls.h"

/* Look for them among the code that is loaded. Call without the scheduler's lock. */
void debuggers_locate(void);

bool debuggers_hold_caller(void);

/* For Stops.java: keep the turn for a moment of real time. Returns whether a debugger has held the calling thread
 * since its last call. */
EXPORTED bool debuggers_pause_java(void *jni,
                                   void *type) __asm__("Java_io_sinkproof_jvm_Stops_pause");

#endif
