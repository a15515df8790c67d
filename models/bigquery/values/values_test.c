/* Values of every column type, from JSON and from protobuf. Expected values are written out from
 * BigQuery's documentation; tools/interop/bigquery compares with other people's libraries.

 *
 * link: models/clause_testkit
 */
#include "models/bigquery/values/binding.h"
#include "models/bigquery/values/cell.h"
#include "models/bigquery/values/row_json.h"
#include "models/clause_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <stdio.h>

#define BIG "578960446186580977117854925043439539266.3499233282028201972879200395656481996"

struct bench {
    struct arena arena;
    struct model_scratch scratch;
    struct bigquery_table_field_schema column; /* "c" */
    const void *item;
    struct port_list columns;
    char text[512];
    max_align_t memory[4096];
};

/* A RECORD has the fields of a RANGE of dates. */
static struct bench *bench_of(const char *type)
{
    static const struct bigquery_field_element_type element = {BIGQUERY_FIELD_DATE};
    static const struct bigquery_table_field_schema range = {.type = BIGQUERY_FIELD_RANGE,
                                                             .range_element_type = &element};
    static struct bench bench;
    arena_init(&bench.arena, bench.memory, sizeof(bench.memory), sizeof(bench.memory));
    bench.scratch = (struct model_scratch){.arena = &bench.arena};
    bench.column = range;
    bench.column.name = BYTES_LITERAL("c");
    bench.column.type = cell_type_named(bytes_of_text(type));
    if (bench.column.type == BIGQUERY_FIELD_RECORD) {
        bench.column.fields = bigquery_children(&range);
    }
    bench.item = &bench.column;
    bench.columns = (struct port_list){&bench.item, 1};
    return &bench;
}

/* The value of the column without quotes, or the error. */
static const char *
result_of(struct bench *bench, struct bytes row, const struct field_error *error_or_null)
{
    struct byte_writer writer;
    size_t size = 0;
    byte_writer_init(&writer, (uint8_t *)bench->text, sizeof(bench->text) - 1);
    if (error_or_null != NULL) {
        field_error_write(error_or_null, &writer);
        size = writer.size;
    } else {
        row_json_print(bench->columns, row, &writer);
        for (size_t i = strlen("{'c':"); i + 1 < writer.size; i++) {
            bench->text[size] = bench->text[i];
            size += bench->text[i] != '"';
        }
    }
    bench->text[size] = '\0';
    return bench->text;
}

/* Single quotes stand for double ones. */
static const char *parse(struct bench *bench, const char *value)
{
    char line[256];
    uint8_t row[256];
    struct byte_writer writer;
    struct row_parser parser = {.scratch = &bench->scratch, .now = BIGQUERY_DAY + 1};
    (void)snprintf(line, sizeof(line), "{%s%s}", value[0] == '\0' ? "" : "'C': ", value);
    for (char *quote = strchr(line, '\''); quote != NULL; quote = strchr(quote, '\'')) {
        *quote = '"';
    }
    byte_writer_init(&writer, row, sizeof(row));
    const bool ok = row_json_parse(&parser, bench->columns, bytes_of_text(line), &writer);
    return result_of(bench, byte_writer_view(&writer), ok ? NULL : &parser.error);
}

static void json_values_are_stored_or_refused(void **state)
{
    static const char *const cases[][3] = {
        {"int64", "-9223372036854775808", "-9223372036854775808"},
        {"INTEGER", "'9223372036854775807'", "9223372036854775807"},
        {"INTEGER", "9223372036854775808", "field c: not a valid INTEGER"},
        {"INTEGER", "1.5", "field c: not a valid INTEGER"},
        {"INTEGER", "null", ""},
        {"INTEGER", "1, 'c': 2", "field c: given twice"},
        {"INTEGER", "1, 'd': 2", "field d: no such column"},
        {"BOOL", "'Yes'", "true"},
        {"BOOL", "2", "field c: not a valid BOOLEAN"},
        {"FLOAT", "0.1", "0.1"},
        {"FLOAT", "'-inf'", "-Infinity"},
        {"FLOAT", "'1x'", "field c: not a valid FLOAT"},
        {"NUMERIC", "-0.0000000005", "-0.000000001"},
        {"NUMERIC", "1.28e2", "128"},
        {"NUMERIC",
         "99999999999999999999999999999.999999999",
         "99999999999999999999999999999.999999999"},
        {"NUMERIC", "1e29", "field c: not a valid NUMERIC"},
        {"BIGNUMERIC", BIG "7", BIG "7"},
        {"BIGNUMERIC", "-" BIG "8", "-" BIG "8"},
        {"BIGNUMERIC", BIG "8", "field c: not a valid BIGNUMERIC"},
        {"STRING", "'\\u00e9\\ud83d\\ude00\\n'", "\xc3\xa9\xf0\x9f\x98\x80\\u000a"},
        {"STRING", "[1]", "field c: not a valid STRING"},
        {"BYTES", "'-_8'", "+/8="},
        {"BYTES", "'*'", "field c: not base64"},
        {"DATE", "'2000-2-29'", "2000-02-29"},
        {"DATE", "'1900-02-29'", "field c: not a valid DATE"},
        {"TIME", "'23:59:59.5'", "23:59:59.500000"},
        {"TIME", "'24:00:00'", "field c: not a valid TIME"},
        {"DATETIME", "'0001-01-01 00:00:00.000001'", "0001-01-01T00:00:00.000001"},
        {"TIMESTAMP", "'2018-08-19 07:11:35.220 -05:00'", "1534680695220000"},
        {"TIMESTAMP", "1534680695.22", "1534680695220000"},
        {"TIMESTAMP", "'9999/12/31 23:59 UTC'", "253402300740000000"},
        {"TIMESTAMP", "'9999-12-31T23:59:00-01'", "field c: not a valid TIMESTAMP"},
        {"INTERVAL", "'P1Y14M-3DT-90M'", "2-2 -3 -1:30:0"},
        {"INTERVAL", "'-0-1 2 3:4:5.6'", "-0-1 2 3:4:5.600000"},
        {"INTERVAL", "'10001-0 0 0:0:0'", "field c: not a valid INTERVAL"},
        {"GEOGRAPHY", "'point(1 2)'", "point(1 2)"},
        {"GEOGRAPHY", "'Paris'", "field c: not a valid GEOGRAPHY"},
        {"JSON", "[1,null]", "[1,null]"},
        {"RANGE", "'[2020-01-01, UNBOUNDED)'", "{start:2020-01-01}"},
        {"RANGE",
         "{'end':'2020-01-01','start':'2020-01-01'}",
         "field c: the start of a range must be before its end"},
        {"STRUCT", "{}", "{}"},
        {"STRUCT", "{'END':7}", "field c.end: not a valid DATE"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_string_equal(parse(bench_of(cases[i][0]), cases[i][1]), cases[i][2]);
    }
}

static void modes_parameters_and_defaults_apply(void **state)
{
    (void)state;
    struct bench *bench = bench_of("NUMERIC");
    bench->column.precision = 3;
    bench->column.scale = 2;
    bench->column.mode = BIGQUERY_FIELD_REPEATED;
    assert_string_equal(parse(bench, "[1.005, 9.994]"), "[1.01,9.99]");
    assert_string_equal(parse(bench, "[9.995]"),
                        "field c: more digits than the column's precision");
    assert_string_equal(parse(bench, "[null]"), "field c: a list cannot hold null");
    assert_string_equal(parse(bench, "1"), "field c: a REPEATED column needs an array");
    bench = bench_of("STRING");
    bench->column.max_length = 1;
    assert_string_equal(parse(bench, "'\xc3\xa9'"), "\xc3\xa9");
    assert_string_equal(parse(bench, "'ab'"), "field c: longer than the column's maximum length");
    bench = bench_of("DATE");
    bench->column.mode = BIGQUERY_FIELD_REQUIRED;
    bench->column.default_value_expression = BYTES_LITERAL("CURRENT_DATE()");
    assert_string_equal(parse(bench, ""), "1970-01-02");
    bench->column.default_value_expression = BYTES_LITERAL("DATE '2020-02-02'");
    assert_string_equal(parse(bench, ""), "2020-02-02");
    assert_string_equal(parse(bench, "null"), "field c: a REQUIRED column has no value");
}

/* The descriptor has this field as number 1, the enum E and the message M. */
static const char *
convert(struct bench *bench, struct bigquery_field_descriptor field, const char *row)
{
    const struct bigquery_enum_value value = {BYTES_LITERAL("SEVEN"), 7};
    const struct bigquery_enum_descriptor enumeration = {BYTES_LITERAL("E"),
                                                         {(const void *[]){&value}, 1}};
    const struct bigquery_field_descriptor inner[] = {
        {.name = BYTES_LITERAL("END"), .number = 1, .type = BIGQUERY_TYPE_INT32},
        {.name = BYTES_LITERAL("start"), .number = 2, .type = BIGQUERY_TYPE_INT32}};
    const struct bigquery_descriptor message = {
        .name = BYTES_LITERAL("M"), .field = {(const void *[]){&inner[0], &inner[1]}, 2}};
    const struct bigquery_descriptor root = {BYTES_LITERAL("Row"),
                                             {(const void *[]){&field}, 1},
                                             {(const void *[]){&message}, 1},
                                             {(const void *[]){&enumeration}, 1}};
    struct binder binder = {.scratch = &bench->scratch, .descriptor = &root};
    struct converter converter = {.scratch = {.arena = &bench->arena}};
    struct bytes stored = {0};
    field.name = BYTES_LITERAL("C");
    field.number = 1;
    struct binding *binding = binding_of_descriptor(&binder, bench->columns, bench->columns);
    if (binder.fit != SCHEMA_FITS) {
        return "schema refused";
    }
    const bool ok = binding_convert(binding, &converter, bytes_of_text(row), &stored);
    return result_of(bench, stored, ok ? NULL : &converter.error);
}

static void bqw_28_a_column_takes_several_protobuf_types(void **state)
{
    static const struct {
        const char *column;
        uint32_t type;
        const char *type_name;
        const char *row;
        const char *result;
    } cases[] = {
        {"BOOL", BIGQUERY_TYPE_BOOL, "", "\x08\x01", "true"},
        {"DATE", BIGQUERY_TYPE_INT32, "", "\x08\xff\xff\xff\xff\x0f", "1969-12-31"},
        {"DATE", BIGQUERY_TYPE_INT32, "", "\x08\xa0\x81\xb3\x01", "9999-12-31"},
        {"DATE", BIGQUERY_TYPE_INT32, "", "\x08\xa1\x81\xb3\x01", "field c: not a valid DATE"},
        {"DATETIME", BIGQUERY_TYPE_STRING, "", "\n\0122020-01-02", "2020-01-02T00:00:00"},
        {"DATETIME", BIGQUERY_TYPE_INT64, "", "\x08\x05", "field c: not a valid DATETIME"},
        {"TIME", BIGQUERY_TYPE_INT64, "", "\x08\x80\x80\xc0\x80\x10", "01:00:01"},
        {"BYTES", BIGQUERY_TYPE_STRING, "", "\n\001a", "YQ=="},
        {"INTEGER", BIGQUERY_TYPE_UINT32, "", "\x08\x01\x10\x01\x08\x02", "2"},
        {"INTEGER", BIGQUERY_TYPE_UINT64, "", "", "schema refused"},
        {"INTEGER", BIGQUERY_TYPE_ENUM, "E", "\x08\x07", "7"},
        {"STRING", BIGQUERY_TYPE_ENUM, ".pkg.Row.E", "\x08\x07", "SEVEN"},
        {"JSON", BIGQUERY_TYPE_STRING, "", "\n\001{", "field c: not a valid JSON"},
        {"NUMERIC", BIGQUERY_TYPE_BYTES, "", "\n\002\xfe\xff", "-0.000000002"},
        {"NUMERIC", BIGQUERY_TYPE_SINT32, "", "\x08\x03", "-2"},
        {"NUMERIC", BIGQUERY_TYPE_DOUBLE, "", "\x09\x9a\x99\x99\x99\x99\x99\xb9\x3f", "0.1"},
        {"INTEGER", BIGQUERY_TYPE_MESSAGE, "google_protobuf_Int64Value", "\n\002\x08\x05", "5"},
        {"TIMESTAMP",
         BIGQUERY_TYPE_MESSAGE,
         ".google.protobuf.Timestamp",
         "\n\002\x08\x05",
         "5000000"},
        {"INTERVAL",
         BIGQUERY_TYPE_MESSAGE,
         ".google.protobuf.Duration",
         "\n\002\x08\x3d",
         "0-0 0 0:1:1"},
        {"RECORD",
         BIGQUERY_TYPE_NONE,
         "M",
         "\n\002\x08\x02\n\002\x10\x01",
         "{start:1970-01-02,end:1970-01-03}"},
        {"RECORD", BIGQUERY_TYPE_MESSAGE, "Missing", "", "schema refused"},
        {"RECORD", BIGQUERY_TYPE_MESSAGE, "Row", "", "schema refused"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct bigquery_field_descriptor field = {
            .type = cases[i].type, .type_name = bytes_of_text(cases[i].type_name)};
        assert_string_equal(convert(bench_of(cases[i].column), field, cases[i].row),
                            cases[i].result);
    }
}

static void labels_and_defaults_come_from_the_descriptor(void **state)
{
    (void)state;
    struct bench *bench = bench_of("INTEGER");
    struct bigquery_field_descriptor field = {.type = BIGQUERY_TYPE_INT64,
                                              .default_value = BYTES_LITERAL("0"),
                                              .has_default_value = true};
    assert_string_equal(convert(bench, field, ""), "0");
    bench->column.mode = BIGQUERY_FIELD_REPEATED;
    assert_string_equal(convert(bench, field, "\x08\x01"), "schema refused");
    field.label = BIGQUERY_LABEL_REPEATED;
    assert_string_equal(convert(bench, field, "\x08\x01\n\002\x02\x03"), "[1,2,3]");
}

static void seeded_times_and_decimals_read_back(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 2000; seed++) {
        const uint64_t bits = digest_mix(seed);
        const int64_t micros =
            BIGQUERY_MICROS_MIN + (int64_t)(bits % (BIGQUERY_MICROS_MAX - BIGQUERY_MICROS_MIN));
        int64_t back = 0;
        assert_true(civil_unpack(civil_pack(micros, true), true, &back));
        assert_true(back == micros);
        char text[64];
        (void)snprintf(text, sizeof(text), "%lld.%u1", (long long)bits, (unsigned)seed);
        assert_string_equal(parse(bench_of("BIGNUMERIC"), text), text);
    }
}

TEST_MAIN(bigquery_values,
          TEST(json_values_are_stored_or_refused),
          TEST(modes_parameters_and_defaults_apply),
          TEST_CLAUSES("BQW-28", bqw_28_a_column_takes_several_protobuf_types),
          TEST(labels_and_defaults_come_from_the_descriptor),
          TEST(seeded_times_and_decimals_read_back))
