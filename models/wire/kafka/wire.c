/* Reads and writes Kafka's primitive types. */
#include "models/wire/kafka/wire.h"

#include "sinks/base/varint.h"

void *kafka_take(struct kafka_memory *memory, size_t count, size_t size)
{
    const size_t overhead = 32; /* of a block in the pool */
    if (memory->used > KAFKA_DECODED_MAX || count > (KAFKA_DECODED_MAX - memory->used) / size) {
        memory->is_over_limit = true;
        return NULL;
    }
    memory->used += count * size + overhead;
    return text_memory(memory->scratch, count, size);
}

int16_t kafka_read_i16(struct kafka_reader *reader)
{
    const uint8_t *data = byte_reader_consume(&reader->bytes, 2);
    return (int16_t)(data == NULL ? 0 : data[0] << 8 | data[1]);
}

int32_t kafka_read_i32(struct kafka_reader *reader)
{
    return (int32_t)byte_reader_u32_be(&reader->bytes);
}

int64_t kafka_read_i64(struct kafka_reader *reader)
{
    return (int64_t)byte_reader_u64_be(&reader->bytes);
}

int64_t kafka_read_zigzag(struct kafka_reader *reader)
{
    const uint64_t value = byte_reader_varint(&reader->bytes);
    return (int64_t)(value >> 1 ^ (0 - (value & 1)));
}

uint64_t kafka_read_producer_id(struct kafka_reader *reader)
{
    const int64_t id = kafka_read_i64(reader);
    return id < 0 ? 0 : (uint64_t)(id == 0 ? INT64_MAX : id);
}

/* -1 for a null. Nothing that has a length takes less than a byte per unit. */
static int64_t checked_length(struct kafka_reader *reader, int64_t length)
{
    reader->bytes.failed |= length < -1 || length > (int64_t)byte_reader_left(&reader->bytes);
    return reader->bytes.failed ? 0 : length;
}

static int64_t read_length(struct kafka_reader *reader, bool is_short)
{
    if (reader->is_flexible) {
        const uint64_t stored = byte_reader_varint(&reader->bytes);
        return checked_length(reader, stored > INT32_MAX ? INT64_MAX : (int64_t)stored - 1);
    }
    return checked_length(reader, is_short ? kafka_read_i16(reader) : kafka_read_i32(reader));
}

static struct bytes read_run(struct kafka_reader *reader, int64_t length)
{
    if (length <= 0) {
        return length < 0 ? ((struct bytes){0}) : BYTES_LITERAL("");
    }
    return byte_reader_bytes(&reader->bytes, (size_t)length);
}

struct bytes kafka_read_string(struct kafka_reader *reader)
{
    const struct bytes text = read_run(reader, read_length(reader, true));
    reader->bytes.failed |= text.size > INT16_MAX || !bytes_is_utf8(text);
    return text;
}

struct bytes kafka_read_bytes(struct kafka_reader *reader)
{
    return read_run(reader, read_length(reader, false));
}

struct bytes kafka_read_zigzag_bytes(struct kafka_reader *reader)
{
    return read_run(reader, checked_length(reader, kafka_read_zigzag(reader)));
}

uint32_t kafka_read_nullable_count(struct kafka_reader *reader, bool *is_null)
{
    const int64_t count = read_length(reader, false);
    *is_null = count < 0;
    if (count > KAFKA_ITEMS_MAX - reader->memory->item_count) {
        reader->memory->is_over_limit = true;
        reader->bytes.failed = true;
    }
    const uint32_t taken = *is_null || reader->bytes.failed ? 0 : (uint32_t)count;
    reader->memory->item_count += taken;
    return taken;
}

uint32_t kafka_read_count(struct kafka_reader *reader)
{
    bool is_null = false;
    return kafka_read_nullable_count(reader, &is_null);
}

void kafka_skip_tags(struct kafka_reader *reader)
{
    struct byte_reader *bytes = &reader->bytes;
    uint64_t count = reader->is_flexible ? byte_reader_varint(bytes) : 0;
    for (; count > 0 && !bytes->failed; count--) {
        (void)byte_reader_varint(bytes);
        const uint64_t size = byte_reader_varint(bytes);
        (void)byte_reader_bytes(bytes, size > INT32_MAX ? SIZE_MAX : (size_t)size);
    }
}

void kafka_patch_int(struct kafka_writer *writer, size_t place, int64_t value, size_t size)
{
    CHECK(place + size <= writer->bytes.size);
    for (size_t i = 0; i < size; i++) {
        writer->bytes.data[place + i] = (uint8_t)((uint64_t)value >> 8 * (size - 1 - i));
    }
}

void kafka_write_int(struct kafka_writer *writer, int64_t value, size_t size)
{
    (void)buffer_extend(&writer->bytes, size);
    kafka_patch_int(writer, writer->bytes.size - size, value, size);
}

static void write_varint(struct kafka_writer *writer, uint64_t value)
{
    (void)varint_put(buffer_extend(&writer->bytes, varint_size(value)), value);
}

void kafka_write_zigzag(struct kafka_writer *writer, int64_t value)
{
    write_varint(writer, (uint64_t)value << 1 ^ (value < 0 ? UINT64_MAX : 0));
}

static void write_length(struct kafka_writer *writer, int64_t length, size_t size)
{
    if (writer->is_flexible) {
        write_varint(writer, (uint64_t)(length + 1));
    } else {
        kafka_write_int(writer, length, size);
    }
}

void kafka_write_string(struct kafka_writer *writer, struct bytes text)
{
    write_length(writer, (int64_t)text.size, 2);
    buffer_append(&writer->bytes, text);
}

void kafka_write_null_string(struct kafka_writer *writer)
{
    write_length(writer, -1, 2);
}

void kafka_write_count(struct kafka_writer *writer, size_t count)
{
    write_length(writer, (int64_t)count, 4);
}

void kafka_write_tags(struct kafka_writer *writer)
{
    if (writer->is_flexible) {
        write_varint(writer, 0);
    }
}
