/* Virtual clocks and sleeps. A deadline is an instant on the monotonic clock, or SHIM_NEVER. */
#ifndef SIM_GUEST_SHIM_CLOCKS_H
#define SIM_GUEST_SHIM_CLOCKS_H

#include "sim/guest/shim/calls.h"

#include <stdint.h>
#include <time.h>

int64_t clocks_nanoseconds(struct timespec time);
struct timespec clocks_timespec(int64_t nanoseconds);

/* NULL and a negative number of milliseconds mean no deadline. */
int64_t clocks_deadline_after(const struct timespec *span_or_null);
int64_t clocks_deadline_after_ms(int milliseconds);
int64_t clocks_deadline_at(clockid_t clock, const struct timespec *instant_or_null);

/* For a host: put the calling thread's wall clock ahead of the process's. The second is the native
 * method of the Java host. */
EXPORTED void sinkproof_shim_skew(int64_t nanoseconds);
EXPORTED void clocks_skew_java(void *jni,
                               void *type,
                               int64_t nanoseconds) __asm__("Java_io_sinkproof_jvm_Machine_skew");

#endif
