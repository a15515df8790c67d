/* gzip and zstd by their libraries; the two small LZ77 formats by their descriptions:
 * https://github.com/google/snappy/blob/main/format_description.txt
 * https://github.com/lz4/lz4/blob/dev/doc/lz4_Block_format.md and lz4_Frame_format.md
 * LZ4's own checksums are skipped: the CRC of the batch covers the same bytes. */
#define ZLIB_CONST
#include "scenarios/src/run/edge/kafka/compression.h"

#include "sinks/base/units.h"

#include <zlib.h>
#include <zstd.h>

#define STEP      65536u
#define GZIP_ONLY 16 /* added to the window bits */

/* Java's clients frame their snappy blocks; librdkafka sends one bare block. */
#define XERIAL_MAGIC       "\x82SNAPPY\0"
#define XERIAL_HEADER_SIZE 16u

#define LZ4_MAGIC            UINT32_C(0x184d2204)
#define LZ4_HAS_BLOCK_SUMS   0x10u
#define LZ4_HAS_CONTENT_SIZE 0x08u
#define LZ4_HAS_CONTENT_SUM  0x04u
#define LZ4_STORED           UINT32_C(0x80000000)

struct output {
    struct buffer *plain;
    size_t size_max;
    enum err err; /* the first */
};

static void fail_if(struct output *output, bool condition, enum err err)
{
    if (condition && output->err == ERR_OK) {
        output->err = err;
    }
}

static bool has_room(struct output *output, uint64_t size)
{
    fail_if(output, size > output->size_max - output->plain->size, ERR_LIMIT);
    return output->err == ERR_OK;
}

static void copy_literal(struct output *output, struct byte_reader *input, uint64_t size)
{
    fail_if(output, size > byte_reader_left(input), ERR_CORRUPT);
    if (has_room(output, size)) {
        buffer_append(output->plain, byte_reader_bytes(input, (size_t)size));
    }
}

/* A match may overlap its own output. */
static void copy_match(struct output *output, uint64_t distance, uint64_t size)
{
    fail_if(output, distance == 0 || distance > output->plain->size, ERR_CORRUPT);
    if (has_room(output, size)) {
        uint8_t *to = buffer_extend(output->plain, (size_t)size);
        const uint8_t *from = to - distance;
        for (size_t i = 0; i < size; i++) {
            to[i] = from[i];
        }
    }
}

static uint64_t read_little_endian(struct byte_reader *input, uint32_t size)
{
    uint64_t value = 0;
    for (uint32_t i = 0; i < size; i++) {
        value |= (uint64_t)byte_reader_u8(input) << 8 * i;
    }
    return value;
}

static void read_snappy_block(struct output *output, struct bytes block)
{
    struct byte_reader input;
    byte_reader_init(&input, block);
    const size_t start = output->plain->size;
    const uint64_t size = byte_reader_varint(&input);
    while (byte_reader_left(&input) > 0 && output->err == ERR_OK) {
        const uint32_t tag = byte_reader_u8(&input);
        const uint32_t high = tag >> 2;
        if ((tag & 3) == 0) {
            copy_literal(
                output, &input, 1 + (high < 60 ? high : read_little_endian(&input, high - 59)));
        } else if ((tag & 3) == 1) {
            copy_match(output, (high >> 3) << 8 | byte_reader_u8(&input), 4 + (high & 7));
        } else {
            copy_match(output, read_little_endian(&input, (tag & 3) == 2 ? 2 : 4), 1 + high);
        }
    }
    fail_if(output, input.failed || output->plain->size - start != size, ERR_CORRUPT);
}

static void read_snappy(struct output *output, struct bytes compressed)
{
    if (compressed.size < XERIAL_HEADER_SIZE ||
        memcmp(compressed.data, XERIAL_MAGIC, sizeof(XERIAL_MAGIC) - 1) != 0) {
        read_snappy_block(output, compressed);
        return;
    }
    struct byte_reader input;
    byte_reader_init(&input, compressed);
    (void)byte_reader_bytes(&input, XERIAL_HEADER_SIZE);
    while (byte_reader_left(&input) > 0 && output->err == ERR_OK) {
        const uint32_t size = byte_reader_u32_be(&input);
        read_snappy_block(output, byte_reader_bytes(&input, size));
    }
}

static uint64_t read_lz4_length(struct byte_reader *input, uint32_t nibble)
{
    uint64_t length = nibble;
    for (uint8_t more = nibble == 15 ? 255 : 0; more == 255; length += more) {
        more = byte_reader_u8(input);
    }
    return length;
}

static void read_lz4_block(struct output *output, struct bytes block)
{
    struct byte_reader input;
    byte_reader_init(&input, block);
    while (byte_reader_left(&input) > 0 && output->err == ERR_OK) {
        const uint32_t token = byte_reader_u8(&input);
        copy_literal(output, &input, read_lz4_length(&input, token >> 4));
        if (byte_reader_left(&input) > 0) {
            const uint64_t distance = read_little_endian(&input, 2);
            copy_match(output, distance, 4 + read_lz4_length(&input, token & 15));
        }
    }
    fail_if(output, input.failed, ERR_CORRUPT);
}

static void read_lz4(struct output *output, struct bytes compressed)
{
    struct byte_reader input;
    byte_reader_init(&input, compressed);
    fail_if(output, byte_reader_u32_le(&input) != LZ4_MAGIC, ERR_CORRUPT);
    const uint32_t flags = byte_reader_u8(&input);
    fail_if(output, (flags & 0xc3) != 0x40, ERR_CORRUPT); /* version 1, without a dictionary */
    (void)byte_reader_bytes(&input, (flags & LZ4_HAS_CONTENT_SIZE) != 0 ? 10 : 2);
    for (uint32_t size = byte_reader_u32_le(&input); size != 0 && output->err == ERR_OK;
         size = byte_reader_u32_le(&input)) {
        if ((size & LZ4_STORED) != 0) {
            copy_literal(output, &input, size - LZ4_STORED);
        } else {
            read_lz4_block(output, byte_reader_bytes(&input, size));
        }
        (void)byte_reader_bytes(&input, (flags & LZ4_HAS_BLOCK_SUMS) != 0 ? 4 : 0);
    }
    (void)byte_reader_bytes(&input, (flags & LZ4_HAS_CONTENT_SUM) != 0 ? 4 : 0);
    fail_if(output, input.failed || byte_reader_left(&input) > 0, ERR_CORRUPT);
}

static void read_gzip(struct output *output, struct bytes compressed)
{
    z_stream stream = {.next_in = compressed.data, .avail_in = narrow_u32(compressed.size)};
    int result = inflateInit2(&stream, MAX_WBITS + GZIP_ONLY);
    while (result == Z_OK && output->err == ERR_OK) {
        stream.next_out = buffer_extend(output->plain, STEP);
        stream.avail_out = STEP;
        result = inflate(&stream, Z_NO_FLUSH);
        output->plain->size -= stream.avail_out;
        fail_if(output, output->plain->size > output->size_max, ERR_LIMIT);
    }
    (void)inflateEnd(&stream);
    fail_if(output, result != Z_STREAM_END || stream.avail_in > 0, ERR_CORRUPT);
}

static void read_zstd(struct output *output, struct bytes compressed)
{
    ZSTD_DCtx *context = ZSTD_createDCtx();
    CHECK(context != NULL);
    ZSTD_inBuffer input = {compressed.data, compressed.size, 0};
    for (size_t awaited = 1; (awaited > 0 || input.pos < input.size) && output->err == ERR_OK;) {
        ZSTD_outBuffer step = {buffer_extend(output->plain, STEP), STEP, 0};
        awaited = ZSTD_decompressStream(context, &step, &input);
        output->plain->size -= STEP - step.pos;
        const bool is_cut = awaited > 0 && input.pos == input.size && step.pos < STEP;
        fail_if(output, ZSTD_isError(awaited) || is_cut, ERR_CORRUPT);
        fail_if(output, output->plain->size > output->size_max, ERR_LIMIT);
    }
    (void)ZSTD_freeDCtx(context);
}

enum err kafka_decompress(enum kafka_compression compression,
                          struct bytes compressed,
                          size_t size_max,
                          struct buffer *plain)
{
    static void (*const readers[])(struct output *, struct bytes) = {[KAFKA_GZIP] = read_gzip,
                                                                     [KAFKA_SNAPPY] = read_snappy,
                                                                     [KAFKA_LZ4] = read_lz4,
                                                                     [KAFKA_ZSTD] = read_zstd};
    CHECK(compression > KAFKA_UNCOMPRESSED && compression <= KAFKA_ZSTD);
    CHECK(plain->size == 0);
    struct output output = {plain, size_max, ERR_OK};
    readers[compression](&output, compressed);
    return output.err;
}
