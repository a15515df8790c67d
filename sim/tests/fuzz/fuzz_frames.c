/* A protocol's name and a newline, the size of the client's bytes in four bytes, these, and the
 * server's. Any such input is framed alike, whether it arrives at once or in small reads. */
#include "models/wire/frames/conversation.h"
#include "sim/os/words.h"
#include "sim/tests/fuzz/target.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct bytes rest = {data, size};
    const struct protocol *protocol = protocol_named(words_split(&rest, '\n'));
    struct byte_reader reader;
    byte_reader_init(&reader, rest);
    const struct bytes client = byte_reader_bytes(&reader, byte_reader_u32_be(&reader));
    if (protocol == NULL || reader.failed) {
        return 0;
    }
    const struct bytes server = frame_from(rest, reader.offset);
    const struct conversation whole = conversation_of(protocol, client, server, SIZE_MAX);
    const struct conversation parts = conversation_of(protocol, client, server, 1 + size % 7);
    CHECK(whole.digest == parts.digest);
    CHECK(whole.error_count == parts.error_count);
    return 0;
}
