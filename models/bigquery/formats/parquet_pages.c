/* Decodes the pages of a column: https://github.com/apache/parquet-format/blob/master/Encodings.md */
#include "models/bigquery/formats/parquet.h"

#define MALFORMED       "a page is malformed"
#define DELTA_BLOCK_MAX (UINT64_C(1) << 20)

enum page_type {
    PAGE_DATA = 0,
    PAGE_DICTIONARY = 2,
    PAGE_DATA_V2,
};

/* Ids of PageHeader, and of the three headers within it. */
enum page_field {
    PAGE_TYPE = 1,
    PAGE_EXPANDED_SIZE,
    PAGE_STORED_SIZE,
    PAGE_DATA_HEADER = 5,
    PAGE_DICTIONARY_HEADER = 7,
    PAGE_V2_HEADER,
    HEADER_VALUES = 1,
    DATA_ENCODING = 2,
    DATA_DEFINITION_ENCODING,
    DATA_REPETITION_ENCODING,
    V2_ENCODING = 4,
    V2_DEFINITIONS_SIZE,
    V2_REPETITIONS_SIZE,
    V2_IS_COMPRESSED,
};

enum encoding {
    ENCODING_PLAIN = 0,
    ENCODING_PLAIN_DICTIONARY = 2,
    ENCODING_RLE,
    ENCODING_DELTA = 5,
    ENCODING_DELTA_LENGTHS,
    ENCODING_DELTA_PREFIXES,
    ENCODING_RLE_DICTIONARY,
    ENCODING_STREAM_SPLIT,
};

/* The values of one page, while they are decoded. */
struct page {
    struct parquet_file *file;
    struct parquet_leaf *leaf;
    struct model_scratch *scratch;
    struct byte_reader reader;
    struct parquet_value *values;
    uint32_t count;
};

static struct bytes take_bytes(struct byte_reader *reader, uint64_t size)
{
    reader->failed = reader->failed || size > byte_reader_left(reader);
    return reader->failed ? ((struct bytes){0}) : byte_reader_bytes(reader, (size_t)size);
}

static struct bytes take_rest(struct byte_reader *reader)
{
    return take_bytes(reader, byte_reader_left(reader));
}

/* The index-th number of a width, packed from the lowest bit on. Bits behind the end are 0. */
static uint64_t unpack(struct bytes packed, uint64_t index, uint32_t width)
{
    uint64_t number = 0;
    for (uint32_t done = 0; done < width;) {
        const uint64_t bit = index * width + done;
        const uint64_t byte = bit / 8 < packed.size ? packed.data[bit / 8] : 0;
        number |= byte >> (bit % 8) << done;
        done += 8 - (uint32_t)(bit % 8);
    }
    return width < 64 ? number & ((UINT64_C(1) << width) - 1) : number;
}

static bool spend(struct parquet_file *file, uint64_t size)
{
    if (size > PARQUET_EXPANDED_MAX - file->expanded_size) {
        return parquet_exceed(file, "sinkproof expands a Parquet file to at most 128 MiB");
    }
    file->expanded_size += (size_t)size;
    return true;
}

/* --- encodings ----------------------------------------------------------------------------------- */

/* Runs of one number alternate with groups of eight packed ones. NULL: too few, or too wide. */
static uint32_t *
decode_hybrid(struct model_scratch *scratch, struct bytes data, uint32_t width, uint32_t count)
{
    uint32_t *numbers = SCRATCH_NEW(scratch, uint32_t, count);
    struct byte_reader reader;
    byte_reader_init(&reader, data);
    for (uint32_t done = 0; done < count && width > 0;) {
        const uint64_t header = byte_reader_varint(&reader);
        const bool is_packed = (header & 1) != 0;
        const uint64_t length = (header >> 1 & UINT32_MAX) * (is_packed ? 8 : 1);
        const uint64_t used = length < count - done ? length : count - done;
        const struct bytes run = take_bytes(&reader, ((is_packed ? used : 1) * width + 7) / 8);
        if (reader.failed || width > 32) {
            return NULL;
        }
        for (uint64_t i = 0; i < used; i++) {
            numbers[done++] = (uint32_t)unpack(run, is_packed ? i : 0, width);
        }
    }
    return numbers;
}

static struct parquet_value value_of(struct bytes bytes)
{
    return (struct parquet_value){unpack(bytes, 0, 64), bytes};
}

static bool decode_plain(struct page *page)
{
    const struct parquet_leaf *leaf = page->leaf;
    struct byte_reader *reader = &page->reader;
    if (leaf->type == PARQUET_BOOLEAN) {
        const struct bytes packed = take_bytes(reader, (page->count + 7) / 8);
        for (uint32_t i = 0; i < page->count; i++) {
            page->values[i].bits = unpack(packed, i, 1);
        }
        return true;
    }
    for (uint32_t i = 0; i < page->count && !reader->failed; i++) {
        const uint32_t size = leaf->width > 0 ? leaf->width : byte_reader_u32_le(reader);
        page->values[i] = value_of(take_bytes(reader, size));
    }
    return true;
}

static bool decode_indexes(struct page *page)
{
    const uint32_t width = byte_reader_u8(&page->reader);
    const uint32_t *indexes =
        decode_hybrid(page->scratch, take_rest(&page->reader), width, page->count);
    for (uint32_t i = 0; i < page->count; i++) {
        if (indexes == NULL || indexes[i] >= page->leaf->dictionary_count) {
            return false;
        }
        page->values[i] = page->leaf->dictionary[indexes[i]];
    }
    return true;
}

static bool decode_booleans(struct page *page)
{
    const struct bytes data = take_bytes(&page->reader, byte_reader_u32_le(&page->reader));
    const uint32_t *bits = decode_hybrid(page->scratch, data, 1, page->count);
    for (uint32_t i = 0; bits != NULL && i < page->count; i++) {
        page->values[i].bits = bits[i];
    }
    return bits != NULL;
}

/* Set the bits of each value. Sums wrap around, as the format says. */
static bool decode_deltas(struct page *page, struct parquet_value *values)
{
    struct byte_reader *reader = &page->reader;
    const uint64_t block = byte_reader_varint(reader);
    const uint64_t parts = byte_reader_varint(reader);
    const uint64_t total = byte_reader_varint(reader);
    uint64_t last = (uint64_t)thrift_take_integer(reader);
    if (total != page->count || parts == 0 || block > DELTA_BLOCK_MAX || block / parts < 8) {
        return false;
    }
    values[0].bits = last;
    for (uint32_t done = 1; done < page->count && !reader->failed;) {
        const uint64_t least = (uint64_t)thrift_take_integer(reader);
        const struct bytes widths = take_bytes(reader, parts);
        for (size_t part = 0; part < widths.size && done < page->count; part++) {
            const struct bytes packed = take_bytes(reader, block / parts * widths.data[part] / 8);
            if (widths.data[part] > 64) {
                return false;
            }
            for (uint64_t i = 0; i < block / parts && done < page->count; i++) {
                last += least + unpack(packed, i, widths.data[part]);
                values[done++].bits = last;
            }
        }
    }
    return true;
}

static bool decode_lengths(struct page *page)
{
    const bool ok = decode_deltas(page, page->values);
    for (uint32_t i = 0; ok && i < page->count; i++) {
        page->values[i].bytes = take_bytes(&page->reader, (uint32_t)page->values[i].bits);
    }
    return ok;
}

/* Each value begins with some bytes of the one before. */
static bool decode_prefixes(struct page *page)
{
    struct parquet_value *prefixes = SCRATCH_NEW(page->scratch, struct parquet_value, page->count);
    if (!decode_deltas(page, prefixes) || !decode_lengths(page)) {
        return false;
    }
    struct bytes last = {0};
    for (uint32_t i = 0; i < page->count; i++) {
        const uint32_t shared = (uint32_t)prefixes[i].bits;
        if (shared > last.size || !spend(page->file, shared + page->values[i].bytes.size)) {
            return false;
        }
        last =
            scratch_join(page->scratch, (struct bytes){last.data, shared}, page->values[i].bytes);
        page->values[i].bytes = last;
    }
    return true;
}

/* First the first byte of each value, then the second. */
static bool decode_split(struct page *page)
{
    const uint32_t width = page->leaf->width;
    const struct bytes split = take_bytes(&page->reader, (uint64_t)width * page->count);
    uint8_t *joined = scratch_take(page->scratch, split.size);
    for (size_t i = 0; i < split.size; i++) {
        joined[i % page->count * width + i / page->count] = split.data[i];
    }
    byte_reader_init(&page->reader, (struct bytes){joined, split.size});
    return width > 0 && decode_plain(page);
}

static bool decode_values(struct page *page, int64_t encoding)
{
    const enum parquet_type type = page->leaf->type;
    page->values = SCRATCH_NEW(page->scratch, struct parquet_value, page->count);
    bool ok = false;
    if (page->count == 0) {
        ok = true;
    } else if (encoding == ENCODING_PLAIN) {
        ok = decode_plain(page);
    } else if (encoding == ENCODING_PLAIN_DICTIONARY || encoding == ENCODING_RLE_DICTIONARY) {
        ok = decode_indexes(page);
    } else if (encoding == ENCODING_RLE && type == PARQUET_BOOLEAN) {
        ok = decode_booleans(page);
    } else if (encoding == ENCODING_DELTA && (type == PARQUET_INT32 || type == PARQUET_INT64)) {
        ok = decode_deltas(page, page->values);
    } else if (encoding == ENCODING_DELTA_LENGTHS && type == PARQUET_BYTE_ARRAY) {
        ok = decode_lengths(page);
    } else if (encoding == ENCODING_DELTA_PREFIXES && type >= PARQUET_BYTE_ARRAY) {
        ok = decode_prefixes(page);
    } else if (encoding == ENCODING_STREAM_SPLIT) {
        ok = decode_split(page);
    }
    return (ok && !page->reader.failed) || parquet_fail(page->file, MALFORMED);
}

/* --- pages --------------------------------------------------------------------------------------- */

/* Point the page's reader at the decompressed data. */
static bool expand(struct page *page, enum codec codec, struct bytes data, uint64_t size)
{
    if (codec != CODEC_NONE && size > 0) {
        if (!spend(page->file, size)) {
            return false;
        }
        struct byte_writer output;
        byte_writer_init(&output, scratch_take(page->scratch, (size_t)size), (size_t)size);
        if (codec_decompress(codec, data, &output) != ERR_OK) {
            return parquet_fail(page->file, "a page cannot be decompressed");
        }
        data = byte_writer_view(&output);
    }
    byte_reader_init(&page->reader, data);
    return true;
}

static bool take_count(struct page *page, struct thrift_value header)
{
    const int64_t count = thrift_field(header, HEADER_VALUES).number;
    if (count < 0 || count > page->leaf->entries_left) {
        return parquet_fail(page->file, MALFORMED);
    }
    page->count = (uint32_t)count;
    return count <= PARQUET_PAGE_VALUES_MAX ||
           parquet_exceed(page->file, "sinkproof reads at most 4,194,304 values in a Parquet page");
}

static uint32_t *decode_levels(struct page *page, struct bytes data, uint32_t level_max)
{
    uint32_t width = 0;
    while (level_max >> width != 0) {
        width++;
    }
    return decode_hybrid(page->scratch, data, width, page->count);
}

struct levels {
    struct bytes repetitions;
    struct bytes definitions;
};

static bool decode_entries(struct page *page, struct levels levels, int64_t encoding)
{
    struct parquet_leaf *leaf = page->leaf;
    const uint32_t entry_count = page->count;
    leaf->repetitions = decode_levels(page, levels.repetitions, leaf->node->repetition);
    leaf->definitions = decode_levels(page, levels.definitions, leaf->node->definition);
    if (leaf->repetitions == NULL || leaf->definitions == NULL) {
        return parquet_fail(page->file, MALFORMED);
    }
    for (uint32_t i = 0; i < entry_count; i++) {
        page->count -= leaf->definitions[i] < leaf->node->definition;
    }
    if (!decode_values(page, encoding)) {
        return false;
    }
    leaf->values = page->values;
    leaf->entry_count = entry_count;
    leaf->entries_left -= entry_count;
    return true;
}

/* Of the first version, where levels are compressed with the values and carry their size. */
static struct bytes take_levels(struct page *page, uint32_t level_max, struct thrift_value encoding)
{
    struct byte_reader *reader = &page->reader;
    reader->failed = reader->failed || (level_max > 0 && encoding.number != ENCODING_RLE);
    return take_bytes(reader, level_max == 0 ? 0 : byte_reader_u32_le(reader));
}

static bool read_data(struct page *page, struct thrift_value outer, struct bytes data)
{
    const struct thrift_value header = thrift_field(outer, PAGE_DATA_HEADER);
    const struct parquet_node *node = page->leaf->node;
    const uint64_t size = (uint64_t)thrift_field(outer, PAGE_EXPANDED_SIZE).number;
    if (!take_count(page, header) || !expand(page, page->leaf->codec, data, size)) {
        return false;
    }
    struct levels levels;
    levels.repetitions =
        take_levels(page, node->repetition, thrift_field(header, DATA_REPETITION_ENCODING));
    levels.definitions =
        take_levels(page, node->definition, thrift_field(header, DATA_DEFINITION_ENCODING));
    return decode_entries(page, levels, thrift_field(header, DATA_ENCODING).number);
}

static bool read_data_v2(struct page *page, struct thrift_value outer, struct bytes data)
{
    const struct thrift_value header = thrift_field(outer, PAGE_V2_HEADER);
    const struct thrift_value is_compressed = thrift_field(header, V2_IS_COMPRESSED);
    const uint64_t size = (uint64_t)thrift_field(outer, PAGE_EXPANDED_SIZE).number;
    struct byte_reader reader;
    byte_reader_init(&reader, data);
    struct levels levels;
    levels.repetitions =
        take_bytes(&reader, (uint64_t)thrift_field(header, V2_REPETITIONS_SIZE).number);
    levels.definitions =
        take_bytes(&reader, (uint64_t)thrift_field(header, V2_DEFINITIONS_SIZE).number);
    if (reader.failed || size < reader.offset) {
        return parquet_fail(page->file, MALFORMED);
    }
    const uint64_t values_size = size - reader.offset;
    const enum codec codec =
        is_compressed.type == 0 || is_compressed.number != 0 ? page->leaf->codec : CODEC_NONE;
    return take_count(page, header) && expand(page, codec, take_rest(&reader), values_size) &&
           decode_entries(page, levels, thrift_field(header, V2_ENCODING).number);
}

static bool read_dictionary(struct page *page, struct thrift_value outer, struct bytes data)
{
    struct parquet_leaf *leaf = page->leaf;
    const int64_t count =
        thrift_field(thrift_field(outer, PAGE_DICTIONARY_HEADER), HEADER_VALUES).number;
    const uint64_t size = (uint64_t)thrift_field(outer, PAGE_EXPANDED_SIZE).number;
    page->scratch = &leaf->chunk_scratch;
    if (!expand(page, leaf->codec, data, size)) {
        return false;
    }
    if (leaf->dictionary != NULL || count < 0 || count > PARQUET_PAGE_VALUES_MAX ||
        (uint64_t)count > byte_reader_left(&page->reader)) {
        return parquet_fail(page->file, "a dictionary is malformed, or has too many values");
    }
    page->count = (uint32_t)count;
    if (!spend(page->file, page->count) || !decode_values(page, ENCODING_PLAIN)) {
        return false;
    }
    leaf->dictionary = page->values;
    leaf->dictionary_count = page->count;
    return true;
}

bool parquet_read_page(struct parquet_file *file, struct parquet_leaf *leaf)
{
    bool ok = true;
    leaf->entry = 0;
    leaf->entry_count = 0;
    while (ok && leaf->entry_count == 0) {
        scratch_reset(&leaf->page_scratch);
        struct page page = {.file = file, .leaf = leaf, .scratch = &leaf->page_scratch};
        const struct thrift_value header = thrift_take_struct(&leaf->pages);
        const struct bytes data =
            take_bytes(&leaf->pages, (uint64_t)thrift_field(header, PAGE_STORED_SIZE).number);
        const int64_t type = thrift_field(header, PAGE_TYPE).number;
        if (leaf->pages.failed) {
            return parquet_fail(file, "a column ends before its last value");
        }
        ok = spend(file, header.bytes.size) && /* columns may share their pages */
             (type == PAGE_DATA         ? read_data(&page, header, data)
              : type == PAGE_DATA_V2    ? read_data_v2(&page, header, data)
              : type == PAGE_DICTIONARY ? read_dictionary(&page, header, data)
                                        : true);
    }
    return ok;
}
