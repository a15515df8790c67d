/* One document in each syntax and spelling that users have.
 *
 * link: product
 */
#include "scenarios/read/load/record_file.h"
#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/tables/schema_file.h"
#include "scenarios/read/workers/binary/schema.h"
#include "scenarios/read/workers/descriptions/document_google.h"
#include "sim/os/buffer.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

/* All its documents as a JSON array, or the problem. */
static const char *read_as_json(struct text_pool *texts, const char *text)
{
    struct document file = {.texts = texts, .path = "f"};
    const struct document_node *all = document_parse(&file, bytes_of_text(text));
    return file.problem_or_null != NULL ? file.problem_or_null : document_json(&file, all);
}

static void expect_start(const char *text, const char *start)
{
    if (strncmp(text, start, strlen(start)) != 0) {
        fail_msg("\"%s\" does not begin with \"%s\"", text, start);
    }
}

static void each_syntax_is_read_or_refused_with_its_place(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"/* a */ {\"u\": \"http://h\", // b\n\"n\": [1.10,],}",
         "[{\"u\":\"http://h\",\"n\":[1.10]}]"},
        {"{\"a\": \"\\ud83d\\ude00\\/\"}", "[{\"a\":\"\xf0\x9f\x98\x80/\"}]"},
        {"{\"a\": 1}\n\n{\"a\": null}\n", "[{\"a\":1},{\"a\":null}]"},
        {"{u: http://h, n: 1}", "[{\"u\":\"http://h\",\"n\":1}]"},
        {"a: {n: }", "[{\"a\":{\"n\":null}}]"},
        {"a:\n  id: {n}", "f:2: id: YAML reads {n} as a mapping"},
        {"// c\n{\"a\": 1}\n{\"a\" 1}", "f:3: column 6: not valid JSON: ':' expected"},
        {"{\"a\": 1,\n\"a\": 2}", "f:2: a: the key appears twice"},
        {"{\"a\": \"\\u0000\"}", "f:1: a: NUL characters"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        expect_start(read_as_json(&texts, cases[i][0]), cases[i][1]);
    }
    text_pool_fini(&texts);
}

static void marks_of_copying_are_named(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"```yaml\na: 1\n```\n", "; remove the lines that begin with ```"},
        {"a:\n\tb: 1\n", "; indent with spaces"},
        {"a:\xc2\xa0x\nb: 1\n", "replace the no-break space"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_non_null(strstr(read_as_json(&texts, cases[i][0]), cases[i][1]));
    }
    assert_null(strchr(read_as_json(&texts, "a: b: 1\n"), ';'));
    text_pool_fini(&texts);
}

struct generator {
    uint64_t state;
    struct buffer plain;
    struct buffer decorated;
};

static uint64_t draw(struct generator *generator, uint64_t bound)
{
    generator->state++;
    return digest_bytes((struct bytes){(const uint8_t *)&generator->state, sizeof(uint64_t)}) %
           bound;
}

static void emit(struct generator *generator, const char *token)
{
    static const char *const gaps[] = {"", " ", "\n\t", "/* ] \" */", " // }, \"\n"};
    buffer_append(&generator->plain, bytes_of_text(token));
    buffer_append(&generator->decorated, bytes_of_text(gaps[draw(generator, ARRAY_COUNT(gaps))]));
    buffer_append(&generator->decorated, bytes_of_text(token));
}

/* NOLINTNEXTLINE(misc-no-recursion): the depth ends it */
static void emit_value(struct generator *generator, uint32_t depth)
{
    static const char *const scalars[] = {
        "null", "true", "-0.10", "12345678901234567890", "\"1\"", "\"// ,]\"", "\"\\\"\\\\\""};
    static const char *const keys[] = {"\"a\"", "\"/*\"", "\"\""};
    if (depth > 3 || (depth > 0 && draw(generator, 2) == 0)) {
        emit(generator, scalars[draw(generator, ARRAY_COUNT(scalars))]);
        return;
    }
    const bool is_list = draw(generator, 2) == 0;
    const uint64_t count = draw(generator, ARRAY_COUNT(keys) + 1);
    emit(generator, is_list ? "[" : "{");
    for (uint64_t i = 0; i < count; i++) {
        emit(generator, i == 0 ? "" : ",");
        emit(generator, is_list ? "" : keys[i]);
        emit(generator, is_list ? "" : ":");
        emit_value(generator, depth + 1);
    }
    const bool has_comma = count > 0 && draw(generator, 2) == 0;
    buffer_append(&generator->decorated, bytes_of_text(has_comma ? "," : ""));
    emit(generator, is_list ? "]" : "}");
}

/* Behind "---", the same text goes to the parser of YAML. */
static void comments_commas_and_the_parser_change_no_value(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 2000; seed++) {
        struct text_pool texts = {0};
        struct generator generator = {.state = seed << 32};
        emit_value(&generator, 0);
        const char *plain = text_copy(&texts, buffer_bytes(&generator.plain));
        char *decorated = text_copy(&texts, buffer_bytes(&generator.decorated));
        const char *wanted = text_format(&texts, "[%s]", plain);
        assert_string_equal(read_as_json(&texts, decorated), wanted);
        assert_string_equal(read_as_json(&texts, text_format(&texts, "---\n%s", plain)), wanted);
        decorated[strlen(decorated) - 1] = '\0';
        expect_start(read_as_json(&texts, decorated), "f:");
        buffer_fini(&generator.plain);
        buffer_fini(&generator.decorated);
        text_pool_fini(&texts);
    }
}

static void googles_spellings_and_wrappers_give_one_resource(void **state)
{
    (void)state;
    static const char queue[] = "{\"retryConfig\":{\"maxAttempts\":3},\"labels\":{\"a_b\":1}}";
    static const char *const cases[][2] = {
        {"retry_config: {max_attempts: 3}\nlabels: {a_b: 1}", queue},
        {"- retry_config: [{max_attempts: 3}]\n  labels: {a_b: 1}", queue},
        {"queues: [{retryConfig: {maxAttempts: 3}, labels: {a_b: 1}}]\nnextPageToken: x", queue},
        {"rate_limits: []\nheader_overrides: [{header: [{key: a}]}]",
         "{\"rateLimits\":null,\"headerOverrides\":[{\"header\":{\"key\":\"a\"}}]}"},
        {"retryConfig: {}\nretry_config: {}", "f:2: retry_config: the key appears twice"},
        {"{\"queues\": []}", "f: the file has no settings"},
        {"resource \"queue\" {\n}", "f:1: expected a mapping of settings"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct document file = {.texts = &texts, .path = "f"};
        const struct document_node *first =
            document_resources(&file, document_parse(&file, bytes_of_text(cases[i][0])), "");
        expect_start(first == NULL ? file.problem_or_null : document_json(&file, first),
                     cases[i][1]);
    }
    text_pool_fini(&texts);
}

/* The last row, or the problem. */
static void expect_rows(const char *path, const char *text, const char *start)
{
    struct scenario_store memory = {0};
    struct scenario_fault fault = {{0}};
    struct reader reader = {.name = path, .fault = &fault, .memory = &memory};
    struct text_pool texts = {0};
    struct record_file file = {0};
    const struct record_file_options options = {.path = path, .key_or_null = "id"};
    expect_start(record_file_parse(&reader, &options, bytes_of_text(text), &file) == ERR_OK
                     ? text_copy(&texts, file.records[file.count - 1].value)
                     : fault.message,
                 start);
    text_pool_fini(&texts);
    scenario_give_all(&memory);
}

static void rows_in_yaml_are_not_taken_for_csv(void **state)
{
    (void)state;
    expect_rows(
        "r.yml", "- id: 1\n- id: 2\n  tags: [{a: b}]\n", "{\"id\":2,\"tags\":[{\"a\":\"b\"}]}");
    expect_rows("-", "# two\nid: a\n---\nid: b\n", "{\"id\":\"b\"}");
    expect_rows("r.yaml", "rows:\n- id: 1\n- id: 2\n", "{\"id\":2}");
    expect_rows("r.yaml", "- id: 1\n\n- key: 2\n", "r.yaml: line 3");
    expect_rows("r.yaml", "- id: 1\n- text\n", "r.yaml: line 2: expected a row");
    expect_rows("r.csv", "note: a,id\nb,1\n", "{\"note: a\":\"b\",\"id\":\"1\"}");
}

static void a_tables_schema_may_be_yaml_in_either_spelling(void **state)
{
    (void)state;
    struct scenario_store memory = {0};
    struct scenario_fault fault = {{0}};
    struct reader reader = {.fault = &fault, .memory = &memory};
    const struct bigquery_table_schema *schema = NULL;
    const struct bytes text = BYTES_LITERAL("- {name: a_b, type: STRING, max_length: 7}");
    assert_int_equal(schema_file_load(&reader, "s", text, &schema, NULL), ERR_OK);
    const struct bigquery_table_field_schema *column = schema->fields.items[0];
    assert_true(bytes_equal(column->name, BYTES_LITERAL("a_b")));
    assert_int_equal(column->max_length, 7);
    scenario_give_all(&memory);
}

#define RECORD "{'type':'record','name':'R','fields':[{'name':'schema','type':'int'},]}"

static void an_avro_schema_may_have_comments_or_a_wrapper(void **state)
{
    (void)state;
    static const char *const files[] = {
        "/* licence */" RECORD,
        "definition: |\n  " RECORD "\ntype: AVRO\n",
        "{'subject': 's', 'schema': " RECORD "}",
        "{'schema': '{\\'type\\':\\'record\\',\\'name\\':\\'R\\',\\'fields\\':"
        "[{\\'name\\':\\'schema\\',\\'type\\':\\'int\\'}]}'}",
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        char *text = text_format(&texts, "%s", files[i]);
        for (char *quote = strchr(text, '\''); quote != NULL; quote = strchr(quote, '\'')) {
            *quote = '"';
        }
        struct message_schema schema = {0};
        struct bytes message = BYTES_LITERAL("{\"schema\": 3}");
        assert_null(message_schema_read(&texts, bytes_of_text(text), "", &schema));
        assert_null(message_schema_encode(&texts, &schema, &message));
        assert_true(bytes_equal(message, BYTES_LITERAL("\x06")));
    }
    text_pool_fini(&texts);
}

TEST_MAIN(document,
          TEST(each_syntax_is_read_or_refused_with_its_place),
          TEST(marks_of_copying_are_named),
          TEST(comments_commas_and_the_parser_change_no_value),
          TEST(googles_spellings_and_wrappers_give_one_resource),
          TEST(rows_in_yaml_are_not_taken_for_csv),
          TEST(a_tables_schema_may_be_yaml_in_either_spelling),
          TEST(an_avro_schema_may_have_comments_or_a_wrapper))
