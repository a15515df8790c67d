/* Any bytes are a file of a load job or an error. The first byte picks the reader: Parquet, CSV, JSON
 * lines, a codec, or the SELECT statement that reads the table back. */
#include "models/bigquery/formats/detect.h"
#include "models/bigquery/formats/parquet.h"
#include "models/bigquery/select.h"
#include "models/bigquery/values/row_json.h"
#include "models/values/scan.h"
#include "sim/tests/fuzz/target.h"

#include <stdlib.h>

#define MEMORY_SIZE  ((size_t)1 << 30)
#define ROWS_MAX     10000u
#define EXPANDED_MAX ((size_t)1 << 16)

static void read_parquet(struct model_scratch *scratch, struct bytes source, uint32_t variant)
{
    struct parquet_file file = {.scratch = scratch, .lists = (enum parquet_lists)(variant % 3)};
    struct bytes row = {0};
    bool found = true;
    enum err err = parquet_open(&file, source);
    for (uint32_t i = 0; err == ERR_OK && found && i < ROWS_MAX; i++) {
        row_json_print(file.columns, row, &(struct byte_writer){0});
        err = parquet_next(&file, &row, &found);
    }
    CHECK((err == ERR_OK) == (file.problem == NULL));
    parquet_close(&file);
}

static void read_csv(struct model_scratch *scratch, struct bytes source, uint32_t variant)
{
    struct csv_file file = {source,
                            bytes_of_text(variant % 2 == 0 ? "," : "||"),
                            '"',
                            variant % 4 < 2,
                            variant % 8 >= 4};
    struct csv_field fields[4];
    struct csv_record record = {.fields = fields, .capacity = ARRAY_COUNT(fields)};
    bool has_header = false;
    (void)detect_csv_columns(scratch, file, true, &has_header);
    for (size_t left = file.rest.size; csv_next(&file, scratch, &record); left = file.rest.size) {
        CHECK(file.rest.size < left);
    }
}

static void read_lines(struct model_scratch *scratch, struct bytes source, uint32_t variant)
{
    const struct port_list columns = detect_json_columns(scratch, source);
    struct row_parser parser = {.scratch = scratch, .ignores_unknown = variant % 2 == 0};
    while (source.size > 0 && bigquery_check_columns(columns, &parser.error)) {
        struct bytes row = {0};
        if (row_json_store(&parser, columns, scan_line(&source), &row)) {
            row_json_print(columns, row, &(struct byte_writer){0});
        }
    }
}

static void expand(struct model_scratch *scratch, struct bytes source, uint32_t variant)
{
    struct byte_writer output = {0};
    const enum codec codec = (enum codec)(CODEC_DEFLATE + variant % CODEC_GZIP);
    CHECK(codec_expand(codec, source, scratch, EXPANDED_MAX, &output) != ERR_OK ||
          output.size <= EXPANDED_MAX);
}

static void read_select(struct model_scratch *scratch, struct bytes source, uint32_t variant)
{
    struct select select;
    (void)variant;
    CHECK(!select_parse(scratch, source, &select) || select.table.table_id.size > 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static void (*const readers[])(struct model_scratch *, struct bytes, uint32_t) = {
        read_parquet, read_csv, read_lines, expand, read_select};
    static max_align_t memory[MEMORY_SIZE / sizeof(max_align_t)];
    if (size == 0) {
        return 0;
    }
    /* A copy of exactly this size, so that a read past the end shows. */
    uint8_t *copy = malloc(size > 1 ? size - 1 : 1);
    CHECK(copy != NULL);
    memcpy(copy, data + 1, size - 1);
    struct arena arena;
    struct model_scratch scratch = {.arena = &arena};
    arena_init(&arena, memory, MEMORY_SIZE, MEMORY_SIZE);
    readers[data[0] % ARRAY_COUNT(readers)](
        &scratch, (struct bytes){copy, size - 1}, data[0] / (uint32_t)ARRAY_COUNT(readers));
    free(copy);
    return 0;
}
