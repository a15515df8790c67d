/* The start, name and end of threads. */
#ifndef SIM_GUEST_SHIM_THREADS_H
#define SIM_GUEST_SHIM_THREADS_H

#include "sim/guest/shim/calls.h"

/* Call in the main thread, after scheduler_start. */
void threads_init(void);

/* Give a new thread of HotSpot the role that its name implies. It may then wait for its turn. */
void threads_note_name(const char *name);

/* For a host whose debugger runs inside the process, which finds this with dlsym. While
 * `is_stopped`, the calling thread waits in real time and no other application thread runs. Threads
 * that it starts meanwhile are the debugger's. */
EXPORTED void sinkproof_shim_breakpoint(int is_stopped);

/* For Go's runtime, which orders goroutines and starts processes itself; see scheduler.h. */
EXPORTED uint32_t sinkproof_shim_choose(uint32_t count);
EXPORTED void sinkproof_shim_need_real_time(void);

/* For a host that marks the places in the sink's own code where another thread may take over. The
 * second is the native method of the Java host. */
EXPORTED void sinkproof_shim_preempt(void);
EXPORTED void threads_preempt_java(void *jni,
                                   void *type) __asm__("Java_io_sinkproof_jvm_Preemption_point");

#endif
