/* No mutation finds the checksum of an envelope that it has changed: the targets set it, to get behind
 * the check. */
#ifndef SIM_TESTS_FUZZ_SEAL_H
#define SIM_TESTS_FUZZ_SEAL_H

#include "sinks/base/digest.h"
#include "sinks/cloudtasks/envelope.h"

/* Put the right checksum at the end of what may be an envelope. */
static inline void seal_envelope(uint8_t *data, size_t size)
{
    const size_t sealed = ENVELOPE_VERSION_SIZE + 4;
    if (size < sealed) {
        return;
    }
    struct byte_writer writer;
    byte_writer_init(&writer, data + size - 4, 4);
    byte_writer_u32_be(
        &writer, digest_checksum((struct bytes){data + ENVELOPE_VERSION_SIZE, size - sealed}));
}

/* Of a frame whose last four bytes are the checksum of all before them. */
static inline void seal_last(uint8_t *data, size_t size)
{
    if (size >= 4) {
        struct byte_writer writer;
        byte_writer_init(&writer, data + size - 4, 4);
        byte_writer_u32_be(&writer, digest_checksum((struct bytes){data, size - 4}));
    }
}

#endif
