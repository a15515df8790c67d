/* Hints that load memory into the cache before it is used. They change no result and never fault. */
#ifndef SIM_CORE_PREFETCH_H
#define SIM_CORE_PREFETCH_H

#include <stddef.h>
#include <stdint.h>

#if defined(__GNUC__)
#    define PREFETCH(address) __builtin_prefetch(address)
#else
#    define PREFETCH(address) ((void)(address))
#endif

#define CACHE_LINE ((size_t)64)

/* Prefetch at an offset that may lie beyond the object. Each split walks the arrays of records in
 * order, but a processor's own prefetcher follows only a few dozen such walks. */
static inline void prefetch_ahead(const void *address, size_t offset)
{
    PREFETCH((const void *)((uintptr_t)address + offset)); /* NOLINT(performance-no-int-to-ptr) */
}

#endif
