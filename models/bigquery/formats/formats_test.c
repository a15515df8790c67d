/* Seeded properties of the readers of Parquet, CSV and Snappy. tools/interop/loads/calls.py compares
 * them with files that other libraries write.
 *
 * link: models/model_testkit
 */
#include "models/bigquery/bigquery.h"
#include "models/bigquery/formats/parquet.h"
#include "models/bigquery/formats/parquet_testkit.h"
#include "models/bigquery/values/row_json.h"
#include "models/formats/csv.h"
#include "models/model_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define FIELDS    3u
#define RECORDS   4u
#define FIELD_MAX 5u

static uint32_t below(uint64_t *seed, size_t bound)
{
    *seed = digest_mix(*seed + 1);
    return (uint32_t)(*seed % bound);
}

static enum err read_parquet(struct model_scratch *scratch, struct bytes bytes, uint32_t *count)
{
    struct parquet_file file = {.scratch = scratch, .lists = PARQUET_LISTS_INFERRED};
    enum err err = parquet_open(&file, bytes);
    struct bytes row = {0};
    bool found = true;
    for (*count = 0; err == ERR_OK && (err = parquet_next(&file, &row, &found)) == ERR_OK && found;
         ++*count) {
        row_json_print(file.columns, row, &(struct byte_writer){0});
    }
    assert_true((err == ERR_OK) == (file.problem == NULL));
    parquet_close(&file);
    scratch_reset(scratch);
    return err;
}

static void damaged_parquet_is_read_or_refused_with_a_reason(void **state)
{
    (void)state;
    struct testkit *kit = testkit_open(&bigquery_model, PROFILE_DOCUMENTED);
    struct model_scratch scratch = {.arena = kit->world->arena};
    uint8_t copy[sizeof(parquet_sample)];
    uint32_t count = 0;
    uint32_t refused = 0;
    assert_int_equal(read_parquet(&scratch, PARQUET_SAMPLE, &count), ERR_OK);
    assert_int_equal(count, 3);
    for (size_t size = 0; size < sizeof(copy); size++) {
        assert_int_equal(read_parquet(&scratch, (struct bytes){parquet_sample, size}, &count),
                         ERR_INVALID);
    }
    for (uint64_t round = 0, seed = 0; round < 5000; round++) {
        memcpy(copy, parquet_sample, sizeof(copy));
        const uint32_t at = below(&seed, sizeof(copy));
        copy[at] = (uint8_t)below(&seed, 256);
        refused += read_parquet(&scratch, (struct bytes){copy, sizeof(copy)}, &count) != ERR_OK;
    }
    assert_in_range(refused, 1000, 4900);
    testkit_close(kit);
}

static void write_field(uint64_t *seed, char field[FIELD_MAX], struct byte_writer *writer)
{
    static const char letters[] = "ab|\"\n\r ";
    memset(field, 0, FIELD_MAX);
    for (uint32_t i = below(seed, FIELD_MAX); i > 0; i--) {
        field[i - 1] = letters[below(seed, sizeof(letters) - 1)];
    }
    const char *quote = strpbrk(field, "|\"\n\r") != NULL || below(seed, 2) == 0 ? "\"" : "";
    byte_writer_text(writer, quote);
    for (const char *at = field; *at != '\0'; at++) {
        byte_writer_text(writer, *at == '"' ? "\"\"" : (char[]){*at, '\0'});
    }
    byte_writer_text(writer, quote);
}

static void written_csv_reads_back(void **state)
{
    (void)state;
    struct testkit *kit = testkit_open(&bigquery_model, PROFILE_DOCUMENTED);
    struct model_scratch scratch = {.arena = kit->world->arena};
    for (uint64_t round = 0, seed = 0; round < 2000; round++) {
        char written[RECORDS * FIELDS][FIELD_MAX];
        uint8_t text[sizeof(written) * 4];
        struct byte_writer writer;
        byte_writer_init(&writer, text, sizeof(text));
        for (uint32_t i = 0; i < RECORDS * FIELDS; i++) {
            byte_writer_text(&writer, i % FIELDS > 0 ? "||" : below(&seed, 2) == 0 ? "\n" : "\r\n");
            write_field(&seed, written[i], &writer);
        }
        struct csv_file file = {byte_writer_view(&writer), BYTES_LITERAL("||"), '"', true, false};
        struct csv_field fields[FIELDS];
        struct csv_record record = {.fields = fields, .capacity = FIELDS};
        for (uint32_t i = 0; i < RECORDS * FIELDS; i++) {
            assert_true(i % FIELDS > 0 || csv_next(&file, &scratch, &record));
            assert_true(record.count == FIELDS && record.problem == CSV_SOUND);
            assert_true(bytes_equal(fields[i % FIELDS].text, bytes_of_text(written[i])));
        }
        assert_false(csv_next(&file, &scratch, &record));
        scratch_reset(&scratch);
    }
    testkit_close(kit);
}

static void snappy_copies_overlap_and_stay_within_the_output(void **state)
{
    (void)state;
    uint8_t room[16];
    struct byte_writer output;
    byte_writer_init(&output, room, sizeof(room));
    assert_int_equal(codec_decompress(CODEC_SNAPPY, BYTES_LITERAL("\x07\x04xy\x05\x02"), &output),
                     ERR_OK);
    assert_true(bytes_equal(byte_writer_view(&output), BYTES_LITERAL("xyxyxyx")));
    assert_int_equal(codec_decompress(CODEC_SNAPPY, BYTES_LITERAL("\x07\x04xy\x05\x03"), &output),
                     ERR_INVALID);
    assert_int_equal(codec_decompress(CODEC_SNAPPY, BYTES_LITERAL("\x08\x04xy\x05\x02"), &output),
                     ERR_INVALID);
    assert_int_equal(codec_decompress(CODEC_SNAPPY, BYTES_LITERAL("\xff\xff\xff\x7f"), &output),
                     ERR_LIMIT);
}

TEST_MAIN(formats,
          TEST(damaged_parquet_is_read_or_refused_with_a_reason),
          TEST(written_csv_reads_back),
          TEST(snappy_copies_overlap_and_stay_within_the_output))
