/* Kafka's framing of Snappy blocks, and its other codecs. */
#include "models/wire/kafka/compression.h"

#include "models/wire/decompress.h"

#include <lz4frame.h>

/* Java's clients frame their snappy blocks; librdkafka sends one bare block. */
#define XERIAL_MAGIC       "\x82SNAPPY\0"
#define XERIAL_HEADER_SIZE 16u

#define LZ4_STEP_SIZE ((size_t)64 << 10)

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

static void read_with(enum codec codec, struct output *output, struct bytes compressed)
{
    const enum err err = decompress_append(codec, compressed, output->size_max, output->plain);
    fail_if(output, err != ERR_OK, err == ERR_LIMIT ? ERR_LIMIT : ERR_CORRUPT);
}

static void read_snappy(struct output *output, struct bytes compressed)
{
    if (compressed.size < XERIAL_HEADER_SIZE ||
        memcmp(compressed.data, XERIAL_MAGIC, sizeof(XERIAL_MAGIC) - 1) != 0) {
        read_with(CODEC_SNAPPY, output, compressed);
        return;
    }
    struct byte_reader input;
    byte_reader_init(&input, compressed);
    (void)byte_reader_bytes(&input, XERIAL_HEADER_SIZE);
    while (byte_reader_left(&input) > 0 && output->err == ERR_OK) {
        const uint32_t size = byte_reader_u32_be(&input);
        read_with(CODEC_SNAPPY, output, byte_reader_bytes(&input, size));
    }
}

/* One frame. LZ4F_decompress returns 0 at its end. */
static void read_lz4(struct output *output, struct bytes rest)
{
    LZ4F_dctx *context = NULL;
    size_t result = LZ4F_createDecompressionContext(&context, LZ4F_VERSION);
    CHECK(!LZ4F_isError(result));
    do {
        size_t read = rest.size;
        size_t written = LZ4_STEP_SIZE;
        void *room = buffer_extend(output->plain, LZ4_STEP_SIZE);
        result = LZ4F_decompress(context, room, &written, rest.data, &read, NULL);
        output->plain->size -= LZ4_STEP_SIZE - written;
        rest = (struct bytes){rest.data + read, rest.size - read};
        fail_if(output, LZ4F_isError(result) || read + written == 0, ERR_CORRUPT);
        fail_if(output, output->plain->size > output->size_max, ERR_LIMIT);
    } while (result != 0 && output->err == ERR_OK);
    fail_if(output, rest.size > 0, ERR_CORRUPT);
    output->plain->size = output->err == ERR_OK ? output->plain->size : 0;
    (void)LZ4F_freeDecompressionContext(context);
}

enum err kafka_decompress(enum kafka_compression compression,
                          struct bytes compressed,
                          size_t size_max,
                          struct buffer *plain)
{
    CHECK(compression > KAFKA_UNCOMPRESSED && compression <= KAFKA_ZSTD);
    CHECK(plain->size == 0);
    struct output output = {plain, size_max, ERR_OK};
    if (compressed.size == 0) {
        return ERR_CORRUPT;
    }
    if (compression == KAFKA_SNAPPY) {
        read_snappy(&output, compressed);
    } else if (compression == KAFKA_LZ4) {
        read_lz4(&output, compressed);
    } else {
        read_with(compression == KAFKA_GZIP ? CODEC_GZIP : CODEC_ZSTANDARD, &output, compressed);
    }
    return output.err;
}
