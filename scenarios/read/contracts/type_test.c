/* The description of a hosted sink, and the rows that are made from it.
 *
 * link: product
 */
#include "scenarios/read/contracts/type.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define HELLO                                                                                      \
    "{\"protocol\":1,\"name\":\"S\",\"service\":\"bigquery\",\"guarantee\":\"exactly-once\","      \
    "\"destination\":\"projects/p/datasets/d/tables/t\",\"key\":\"id\",\"committer\":\"global\"}"

/* Reads HELLO with the members of `changes`. */
static const char *read_with(struct text_pool *texts, json_t *changes, struct hosted_type *type)
{
    json_t *hello = json_loads(HELLO, 0, NULL);
    assert_int_equal(json_object_update_new(hello, changes), 0);
    const char *problem = hosted_type_read(texts, hello, type);
    json_decref(hello);
    return problem;
}

static void a_wrong_description_is_refused_by_its_cause(void **state)
{
    static const char *const cases[][2] = {
        {"{\"protocol\":4}", "another version"},
        {"{\"service\":\"bq\"}", "allowed: cloudtasks"},
        {"{\"guarantee\":\"once\"}", "guarantee \"once\""},
        {"{\"key\":\"\"}", "no key field"},
        {"{\"destination\":\"projects/p/datasets/d/tables/t/x\"}", "projects/PROJECT"},
        {"{\"destination\":\"projects//datasets/d/tables/t\"}", "projects/PROJECT"},
        {"{\"rows\":[\"[1]\"]}", "sample row 1: it is not a JSON object"},
        {"{\"rows\":[\"{\\\"id\\\":1.5}\"]}", "a text or a whole number"},
        {"{\"padding\":\"id\"}", "padding"},
        {"{\"dropped_fields\":[\"id\"]}", "dropped field \"id\" cannot be its key"},
        {"{\"dropped_fields\":[\"size\"]}", "not in the first sample"},
        {"{\"widened_fields\":\"[]\"}", "must be a JSON object"},
        {"{\"widened_fields\":\"{\\\"payload\\\":1}\",\"dropped_fields\":[\"payload\"]}", "both"},
        {"{\"second_destination\":\"projects/p/datasets/d/tables/t\"}", "other than the first"},
        {"{\"options\":[{\"name\":\"a b\",\"type\":\"bool\"}]}", "option \"a b\""},
        {"{\"options\":[{\"name\":\"a\",\"type\":\"count\",\"min\":2,\"default\":1,\"max\":3}]}",
         "min <= default"},
        {"{\"options\":[{\"name\":\"a\",\"type\":\"enum\",\"default\":\"x\",\"values\":[]}]}",
         "among its values"},
        {"{\"options\":[{\"name\":\"a\",\"type\":\"bool\"},{\"name\":\"a\",\"type\":\"bool\"}]}",
         "twice"},
    };
    (void)state;
    struct text_pool texts = {0};
    struct hosted_type type;
    assert_null(read_with(&texts, json_object(), &type));
    assert_int_equal(type.sink.committer_kind, SINK_COMMITTER_GLOBAL);
    assert_ptr_equal(hosted_type_of(&type.sink), &type);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *problem = read_with(&texts, json_loads(cases[i][0], 0, NULL), &type);
        if (problem == NULL || strstr(problem, cases[i][1]) == NULL) {
            fail_msg("%s: %s", cases[i][0], problem == NULL ? "accepted" : problem);
        }
    }
    text_pool_fini(&texts);
}

/* Whatever the samples' keys are, made rows are JSON, keep their other fields, and differ in their keys. */
static void made_rows_have_keys_of_their_own(void **state)
{
    static const char *const keys[] = {"7",
                                       "-1",
                                       "\"\"",
                                       "\"a-0001\"",
                                       "\"\\u00e9\\\"\"",
                                       "\"0f8fad5b-d9cb-469f-a165-70867728950e\"",
                                       "\"aaaaaaaaaaaaaaaaaaaa\\u0041\"",
                                       "\"zw\xc3\xb6lf mal gr\xc3\xbc\xc3\x9f\xc3\xa9n\""};
    (void)state;
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct text_pool texts = {0};
        struct hosted_type type;
        json_t *samples = json_array();
        for (uint64_t i = 0; i <= seed % 3; i++) {
            const char *key = keys[digest_fold(seed, i) % ARRAY_COUNT(keys)];
            (void)json_array_append_new(
                samples,
                json_sprintf("{ \"n\": 12345678901234567890.5, \"id\": %s, \"t\": \"a b\" }", key));
        }
        assert_null(read_with(&texts, json_pack("{s:o}", "rows", samples), &type));
        json_t *seen = json_object();
        for (uint32_t number = 1; number <= 30; number++) {
            const struct bytes row = hosted_row_pad(
                &texts, hosted_row_make(&texts, &type, (struct hosted_sample){0}, number), "t", 10);
            assert_int_equal(span_parse(row).size, row.size);
            assert_string_equal(text_copy(&texts, json_row_field(row, "n")),
                                "12345678901234567890.5");
            assert_string_equal(text_copy(&texts, json_row_field(row, "t")), "\"a bxxxxxxx\"");
            assert_int_equal(json_object_set_new(
                                 seen, text_copy(&texts, json_row_field(row, "id")), json_null()),
                             0);
        }
        assert_int_equal(json_object_size(seen), 30);
        json_decref(seen);
        text_pool_fini(&texts);
    }
}

static void a_schema_holds_every_row(void **state)
{
    const struct bytes rows[] = {
        BYTES_LITERAL("{\"id\":1,\"price\":2,\"note\":null,\"mixed\":1}"),
        BYTES_LITERAL("{\"id\":2,\"price\":2.5,\"note\":\"x\",\"mixed\":\"y\",\"late\":true}"),
    };
    (void)state;
    struct text_pool texts = {0};
    struct hosted_type type;
    assert_null(read_with(&texts,
                          json_pack("{s:s,s:s}",
                                    "service",
                                    "spanner",
                                    "destination",
                                    "projects/p/instances/i/databases/d/tables/t"),
                          &type));
    assert_string_equal(
        hosted_rows_schema(&texts, &type, (struct hosted_field){"id", "k"}, rows, 2),
        "CREATE TABLE `t` (`k` INT64, `price` FLOAT64, `note` STRING(MAX), `mixed` JSON, `late` "
        "BOOL) PRIMARY KEY (`k`)");
    text_pool_fini(&texts);
}

static void every_field_of_a_key_is_in_the_rows_and_the_primary_key(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct hosted_type type;
    json_t *changes = json_pack("{s:s,s:s,s:s}",
                                "key",
                                "id,day=d",
                                "service",
                                "spanner",
                                "destination",
                                "projects/p/instances/i/databases/d/tables/t");
    assert_null(read_with(&texts, changes, &type));
    const struct bytes row = hosted_row_make(&texts, &type, (struct hosted_sample){0}, 1);
    assert_string_equal(hosted_rows_schema(&texts, &type, type.key, &row, 1),
                        "CREATE TABLE `t` (`id` STRING(MAX), `d` STRING(MAX), `payload` "
                        "STRING(MAX)) PRIMARY KEY (`id`, `d`)");
    text_pool_fini(&texts);
}

static void a_folder_may_end_in_a_slash(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct hosted_type type;
    json_t *changes = json_pack("{s:s,s:s}", "service", "storage", "destination", "gs://b/folder/");
    assert_null(read_with(&texts, changes, &type));
    assert_string_equal(type.destination, "gs://b/folder");
    text_pool_fini(&texts);
}

TEST_MAIN(hosted_type,
          TEST(a_folder_may_end_in_a_slash),
          TEST(every_field_of_a_key_is_in_the_rows_and_the_primary_key),
          TEST(a_wrong_description_is_refused_by_its_cause),
          TEST(made_rows_have_keys_of_their_own),
          TEST(a_schema_holds_every_row))
