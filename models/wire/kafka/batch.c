/* Reads the batches of producers, and writes those of the log. */
#include "models/wire/kafka/batch.h"

#include "models/values/crc32c.h"
#include "models/wire/kafka/compression.h"
#include "models/wire/served.h"

#define FORMAT           2
#define LENGTH_END       12u /* the length counts the bytes from here on */
#define CRC_END          21u /* and so does the CRC */
#define COMPRESSION_MASK 0x07
#define IS_TRANSACTIONAL 0x10
#define IS_CONTROL       0x20

/* --- reading ---------------------------------------------------------------------------------- */

/* A list of zeroed items. It is empty, and the reader has failed, if there cannot be so many. */
static void *
take_list(struct kafka_reader *reader, int64_t count, size_t size, struct port_list *list)
{
    reader->bytes.failed |= count < 0 || count > (int64_t)byte_reader_left(&reader->bytes);
    if (reader->bytes.failed || count == 0) {
        return NULL;
    }
    uint8_t *items = kafka_take(reader->memory, (size_t)count, size);
    const void **pointers = kafka_take(reader->memory, (size_t)count, sizeof(*pointers));
    if (items == NULL || pointers == NULL) {
        reader->bytes.failed = true;
        return NULL;
    }
    for (size_t i = 0; i < (size_t)count; i++) {
        pointers[i] = items + i * size;
    }
    *list = (struct port_list){pointers, (uint32_t)count};
    return items;
}

/* Returns the record's timestamp, relative to the batch's. */
static int64_t
read_record(struct kafka_reader *records, uint32_t index, struct kafka_record *record)
{
    struct kafka_reader reader = {.memory = records->memory};
    byte_reader_init(&reader.bytes, kafka_read_zigzag_bytes(records));
    (void)byte_reader_u8(&reader.bytes);
    const int64_t timestamp = kafka_read_zigzag(&reader);
    const int64_t offset = kafka_read_zigzag(&reader);
    record->key = kafka_read_zigzag_bytes(&reader);
    record->has_key = record->key.data != NULL;
    record->value = kafka_read_zigzag_bytes(&reader);
    record->has_value = record->value.data != NULL;
    const int64_t count = kafka_read_zigzag(&reader);
    struct kafka_header *headers = take_list(&reader, count, sizeof(*headers), &record->headers);
    for (uint32_t i = 0; headers != NULL && i < record->headers.count; i++) {
        headers[i].key = kafka_read_zigzag_bytes(&reader);
        headers[i].value = kafka_read_zigzag_bytes(&reader);
        headers[i].has_value = headers[i].value.data != NULL;
        reader.bytes.failed |= headers[i].key.data == NULL;
    }
    records->bytes.failed |=
        reader.bytes.failed || byte_reader_left(&reader.bytes) > 0 || offset != index;
    return timestamp;
}

static enum broker_error read_records(struct kafka_reader *reader,
                                      int32_t count,
                                      int64_t first_timestamp,
                                      struct kafka_batch *batch)
{
    struct kafka_record *records = take_list(reader, count, sizeof(*records), &batch->records);
    int64_t *timestamps = kafka_take(reader->memory, batch->records.count, sizeof(*timestamps));
    if (records == NULL || timestamps == NULL) {
        return BROKER_INVALID_RECORD;
    }
    for (uint32_t i = 0; i < batch->records.count; i++) {
        timestamps[i] =
            (int64_t)((uint64_t)first_timestamp + (uint64_t)read_record(reader, i, &records[i]));
    }
    batch->timestamps = (struct port_i64s){timestamps, batch->records.count};
    return reader->bytes.failed || byte_reader_left(&reader->bytes) > 0 ? BROKER_INVALID_RECORD
                                                                        : BROKER_NONE;
}

/* Make the reader one of what its rest holds. */
static bool decompress(struct kafka_reader *reader, enum kafka_compression compression)
{
    struct kafka_memory *memory = reader->memory;
    const struct bytes rest = byte_reader_bytes(&reader->bytes, byte_reader_left(&reader->bytes));
    struct buffer plain = {0};
    const size_t room = memory->used < KAFKA_DECODED_MAX ? KAFKA_DECODED_MAX - memory->used : 0;
    const enum err err = kafka_decompress(compression, rest, room, &plain);
    memory->is_over_limit |= err == ERR_LIMIT;
    /* What is thrown away counts too, so that the work for one request is bounded. */
    uint8_t *copy = kafka_take(memory, plain.size, 1);
    const bool is_read = err == ERR_OK && copy != NULL && plain.size > 0;
    if (is_read) {
        byte_reader_init(&reader->bytes,
                         (struct bytes){memcpy(copy, plain.data, plain.size), plain.size});
    }
    buffer_fini(&plain);
    return is_read;
}

static enum broker_error read_batch(struct kafka_reader *reader,
                                    struct bytes data,
                                    bool allows_zstd,
                                    struct kafka_batch *batch)
{
    (void)kafka_read_i64(reader); /* base offset */
    const int32_t length = kafka_read_i32(reader);
    (void)kafka_read_i32(reader); /* leader epoch */
    const uint8_t format = byte_reader_u8(&reader->bytes);
    const uint32_t crc = byte_reader_u32_be(&reader->bytes);
    const int16_t attributes = kafka_read_i16(reader);
    const int64_t last_offset = kafka_read_i32(reader);
    const int64_t first_timestamp = kafka_read_i64(reader);
    (void)kafka_read_i64(reader); /* the greatest timestamp */
    batch->producer_id = kafka_read_producer_id(reader);
    const int16_t epoch = kafka_read_i16(reader);
    const int32_t sequence = kafka_read_i32(reader);
    const int32_t count = kafka_read_i32(reader);
    if (reader->bytes.failed || format != FORMAT || length != (int64_t)(data.size - LENGTH_END)) {
        return BROKER_INVALID_RECORD;
    }
    if (crc != crc32c_of((struct bytes){data.data + CRC_END, data.size - CRC_END})) {
        return BROKER_CORRUPT_MESSAGE;
    }
    const int compression = attributes & COMPRESSION_MASK;
    if (compression > (allows_zstd ? KAFKA_ZSTD : KAFKA_LZ4)) {
        return BROKER_UNSUPPORTED_COMPRESSION_TYPE;
    }
    if ((attributes & IS_CONTROL) != 0 || last_offset + 1 != count ||
        (batch->producer_id != 0 && (epoch < 0 || sequence < 0))) {
        return BROKER_INVALID_RECORD;
    }
    batch->is_transactional = (attributes & IS_TRANSACTIONAL) != 0;
    batch->epoch = batch->producer_id == 0 ? 0 : (uint32_t)epoch;
    batch->sequence = batch->producer_id == 0 ? 0 : (uint32_t)sequence;
    if (compression != KAFKA_UNCOMPRESSED &&
        !decompress(reader, (enum kafka_compression)compression)) {
        return BROKER_INVALID_RECORD;
    }
    return read_records(reader, count, first_timestamp, batch);
}

void kafka_batch_read(struct kafka_memory *memory,
                      struct bytes data,
                      bool allows_zstd,
                      struct kafka_batch *batch)
{
    struct kafka_reader reader = {.memory = memory};
    byte_reader_init(&reader.bytes, data);
    batch->wire_bytes = narrow_u32(data.size);
    batch->error = read_batch(&reader, data, allows_zstd, batch);
    if (batch->error != BROKER_NONE) {
        batch->records = (struct port_list){0};
        batch->timestamps = (struct port_i64s){0};
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

static void write_optional(struct kafka_writer *writer, bool is_present, struct bytes value)
{
    kafka_write_zigzag(writer, is_present ? (int64_t)value.size : -1);
    buffer_append(&writer->bytes, value);
}

static void write_record(struct kafka_writer *writer,
                         const struct kafka_record *record,
                         uint32_t index,
                         int64_t timestamp)
{
    struct kafka_writer body = {0};
    kafka_write_int(&body, 0, 1);
    kafka_write_zigzag(&body, timestamp);
    kafka_write_zigzag(&body, index);
    write_optional(&body, record->has_key, record->key);
    write_optional(&body, record->has_value, record->value);
    kafka_write_zigzag(&body, record->headers.count);
    for (uint32_t i = 0; i < record->headers.count; i++) {
        const struct kafka_header *header = record->headers.items[i];
        write_optional(&body, true, header->key);
        write_optional(&body, header->has_value, header->value);
    }
    write_optional(writer, true, buffer_bytes(&body.bytes));
    buffer_fini(&body.bytes);
}

static const struct kafka_record *
record_at(struct text_pool *scratch, const struct kafka_stored_batch *batch, uint32_t index)
{
    /* The key of a marker is a version and its type; the value a version and the coordinator's epoch. */
    static const uint8_t keys[2][4] = {{0, 0, 0, 0}, {0, 0, 0, 1}};
    static const uint8_t value[6] = {0};
    if (batch->kind >= KAFKA_BATCH_ABORT_MARKER) {
        return POOL_NEW(scratch,
                        struct kafka_record,
                        .key = {keys[batch->kind == KAFKA_BATCH_COMMIT_MARKER], sizeof(keys[0])},
                        .has_key = true,
                        .value = {value, sizeof(value)},
                        .has_value = true);
    }
    const struct kafka_record *record =
        service_parse(scratch, &kafka_record_message, batch->records.items[index]);
    CHECK(record != NULL);
    return record;
}

void kafka_batch_write(struct kafka_writer *writer,
                       struct text_pool *scratch,
                       const struct kafka_stored_batch *batch)
{
    const struct port_i64s *timestamps = &batch->timestamps;
    const bool is_marker = batch->kind >= KAFKA_BATCH_ABORT_MARKER;
    const bool has_producer = batch->producer_id != 0;
    int64_t greatest = timestamps->items[0];
    for (uint32_t i = 1; i < timestamps->count; i++) {
        greatest = timestamps->items[i] > greatest ? timestamps->items[i] : greatest;
    }
    const size_t start = writer->bytes.size;
    kafka_write_int(writer, (int64_t)batch->base_offset, 8);
    kafka_write_int(writer, 0, 4); /* length */
    kafka_write_int(writer, 0, 4); /* leader epoch */
    kafka_write_int(writer, FORMAT, 1);
    kafka_write_int(writer, 0, 4); /* CRC */
    kafka_write_int(writer,
                    (batch->kind == KAFKA_BATCH_PLAIN ? 0 : IS_TRANSACTIONAL) |
                        (is_marker ? IS_CONTROL : 0),
                    2);
    kafka_write_int(writer, timestamps->count - 1, 4);
    kafka_write_int(writer, timestamps->items[0], 8);
    kafka_write_int(writer, greatest, 8);
    kafka_write_int(writer, has_producer ? (int64_t)batch->producer_id : -1, 8);
    kafka_write_int(writer, has_producer ? (int64_t)batch->epoch : -1, 2);
    kafka_write_int(writer, has_producer && !is_marker ? (int64_t)batch->sequence : -1, 4);
    kafka_write_int(writer, timestamps->count, 4);
    for (uint32_t i = 0; i < timestamps->count; i++) {
        const uint64_t delta = (uint64_t)timestamps->items[i] - (uint64_t)timestamps->items[0];
        write_record(writer, record_at(scratch, batch, i), i, (int64_t)delta);
    }
    const size_t size = writer->bytes.size - start;
    const struct bytes checked = {writer->bytes.data + start + CRC_END, size - CRC_END};
    kafka_patch_int(writer, start + LENGTH_END - 4, (int64_t)(size - LENGTH_END), 4);
    kafka_patch_int(writer, start + CRC_END - 4, crc32c_of(checked), 4);
}
