/* Protobuf's base-128 varints, for code that has made room for them. bytes.h has the bounded forms. */
#ifndef SINKS_BASE_VARINT_H
#define SINKS_BASE_VARINT_H

#include "sinks/base/check.h"
#include "sinks/base/units.h"

#include <stddef.h>
#include <stdint.h>

static inline size_t varint_size(uint64_t value)
{
    return LIKELY(value < 0x80) ? 1 : highest_bit(value) / 7 + 1;
}

/* Returns the end. */
static inline uint8_t *varint_put(uint8_t *out, uint64_t value)
{
    for (; UNLIKELY(value >= 0x80); value >>= 7) {
        *out++ = (uint8_t)(value | 0x80);
    }
    *out++ = (uint8_t)value;
    return out;
}

#endif
