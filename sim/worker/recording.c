#include "sim/worker/recording.h"

#include "sinks/base/digest.h"

#define MARK      "\nsinkproof recording 1\n"
#define MARK_SIZE (sizeof MARK - 1)
#define TAIL_SIZE (2 * sizeof(uint32_t) + MARK_SIZE)

struct bytes
recording_join(struct text_pool *pool, struct bytes history, struct recording recording)
{
    const struct bytes parts[] = {recording.release, recording.findings, recording.trace};
    size_t size = 0;
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++) {
        size += sizeof(uint32_t) + parts[i].size;
    }
    CHECK(size < UINT32_MAX);
    uint8_t *content = text_memory(pool, history.size + size + TAIL_SIZE, 1);
    struct byte_writer writer;
    byte_writer_init(&writer, content, history.size + size + TAIL_SIZE);
    byte_writer_bytes(&writer, history);
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++) {
        byte_writer_u32_le(&writer, (uint32_t)parts[i].size);
        byte_writer_bytes(&writer, parts[i]);
    }
    byte_writer_u32_le(&writer, (uint32_t)size);
    byte_writer_u32_le(&writer, digest_checksum((struct bytes){content + history.size, size}));
    byte_writer_text(&writer, MARK);
    return byte_writer_view(&writer);
}

struct recording recording_take(struct bytes *content)
{
    struct recording recording = {0};
    if (content->size < TAIL_SIZE) {
        return recording;
    }
    const size_t end = content->size - TAIL_SIZE;
    struct byte_reader reader;
    byte_reader_init(&reader, (struct bytes){content->data + end, TAIL_SIZE});
    const size_t size = byte_reader_u32_le(&reader);
    const uint32_t checksum = byte_reader_u32_le(&reader);
    if (!bytes_equal(byte_reader_bytes(&reader, MARK_SIZE), BYTES_LITERAL(MARK)) || size > end) {
        return recording;
    }
    const struct bytes whole = {content->data + end - size, size};
    struct bytes *const parts[] = {&recording.release, &recording.findings, &recording.trace};
    byte_reader_init(&reader, whole);
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++) {
        *parts[i] = byte_reader_bytes(&reader, byte_reader_u32_le(&reader));
    }
    if (reader.failed || checksum != digest_checksum(whole)) {
        return (struct recording){0};
    }
    content->size = end - size;
    return recording;
}
