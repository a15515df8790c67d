#include "models/wire/decompress.h"

#define GROWTH   4u
#define ROOM_MIN 256u

bool decompress_is_gzip(struct bytes data)
{
    return data.size >= 2 && data.data[0] == 0x1f && data.data[1] == 0x8b;
}

enum err
decompress_append(enum codec codec, struct bytes data, size_t size_max, struct buffer *plain)
{
    CHECK(plain->size <= size_max);
    const size_t start = plain->size;
    const size_t allowed = size_max - start;
    enum err err = ERR_LIMIT;
    /* One byte beyond the limit tells data that just fits from data that does not. */
    for (size_t room = 0; err == ERR_LIMIT && room <= allowed;) {
        const size_t base = room == 0 ? data.size + ROOM_MIN : room;
        room = base > allowed / GROWTH ? allowed + 1 : GROWTH * base;
        struct byte_writer output;
        byte_writer_init(&output, buffer_extend(plain, room), room);
        err = codec_decompress(codec, data, &output);
        err = err == ERR_OK && output.size > allowed ? ERR_LIMIT : err;
        plain->size = start + (err == ERR_OK ? output.size : 0);
    }
    return err;
}
