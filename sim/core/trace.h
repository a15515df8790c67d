/* The trace of one run: a digest over everything that happened. Two runs of one tape must agree in it,
 * whatever the compiler. What the events were about stands in the journal. */
#ifndef SIM_CORE_TRACE_H
#define SIM_CORE_TRACE_H

#include "sinks/base/digest.h"
#include "sinks/base/units.h"

#include <stdint.h>

/* The numbers go into digests, which results store. */
enum trace_kind {
    TRACE_NONE = 0,
    TRACE_DISPATCH = 1,
    TRACE_STATE = 14,
    TRACE_JOURNAL = 15,
    TRACE_W1_REQUEST = 18,
    TRACE_W1_RESPONSE = 19,
    TRACE_W1_DEADLINE = 20,
    TRACE_W1_RETRY = 21,
    TRACE_W1_CHECKPOINT = 22,
    TRACE_W1_CRASH = 23,
    TRACE_W1_RESTORE = 24,
};

/* Zeroed, it is empty. */
struct trace {
    uint64_t digest; /* read: over all events so far */
    uint64_t count;  /* read: events so far */
};

/* Fold an event into the digest. O(1). The factors are odd, so a change
 * of any one argument changes the digest. */
static inline void trace_fold(
    struct trace *trace, enum trace_kind kind, nanos time, uint32_t node, uint64_t a, uint64_t b)
{
    const uint64_t sum = time * UINT64_C(0xbf58476d1ce4e5b9) + a * UINT64_C(0x94d049bb133111eb) +
                         b * UINT64_C(0xff51afd7ed558ccd) +
                         ((uint64_t)kind << 32 | node) * UINT64_C(0xc4ceb9fe1a85ec53);
    trace->digest = digest_fold(trace->digest, sum);
    trace->count++;
}

#endif
