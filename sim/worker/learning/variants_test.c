/* From samples and setups to their variants.
 * link: product
 */
#include "sim/worker/learning/variants.h"

#include "models/values/json_span.h"
#include "scenarios/read/workers/markers.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static void a_variant_of_json_is_json(void **)
{
    static const char *const samples[] = {
        "{\"id\":\"o-{n}\",\"cents\":1250,\"lines\":[\"bolt\",\"nut\"]}",
        "{\"a\":\"{\\\"b\\\":12.50}\",\"c\":null,\"d\":[[1],[2]]}",
        "{\"n\":2,\"all\":[{\"id\":{n}},{\"id\":{n}}]}",
        "{\"o-{n}\":7}",
        "{\"raw\":\"eyJpZCI6MTM1NzAwMDE0OH0=\"}",
        "id,cents\n{n},5\n"};
    for (uint64_t seed = 1; seed <= 3000; seed++) {
        struct text_pool pool = {0};
        const uint64_t random = digest_mix(seed);
        char *text = text_copy(&pool, bytes_of_text(samples[seed % ARRAY_COUNT(samples)]));
        text[random % strlen(text)] = "\"[]{},: 09z\n"[(random >> 32) % 12];
        const struct bytes value = markers_fill(&pool, bytes_of_text(text), 1);
        const struct bytes variant =
            variants_make(&pool, bytes_of_text(text), (uint32_t)(random >> 48) % 3);
        assert_true(variant.size == 0 || span_parse(value).size == 0 ||
                    span_parse(markers_fill(&pool, variant, 1)).size > 0);
        text_pool_fini(&pool);
    }
}

static const char *
varied(struct text_pool *pool, const char *content, enum setup_syntax syntax, uint32_t number)
{
    struct setup_variant variant = {.number = number,
                                    .keys = BYTES_LITERAL("{\"tenant\": \"acme\"}")};
    const char *text =
        text_copy(pool, variants_of_setup(pool, bytes_of_text(content), syntax, &variant));
    assert_int_equal(variant.has_change, strcmp(text, content) != 0);
    return text;
}

static void a_variant_leaves_what_it_cannot_change(void **)
{
    static const struct {
        enum setup_syntax syntax;
        uint32_t number;
        const char *content;
        const char *varied;
    } cases[] = {
        {SYNTAX_JSON,
         VARIANT_OF_ALL_VALUES,
         "[\"\", \"-\", null, \"b\\\"\"]",
         "[\"\", \"-\", null, \"a\\\"\"]"},
        {SYNTAX_JSON, VARIANT_OF_ALL_VALUES, "\"gold\"", "\"fold\""},
        {SYNTAX_JSON, VARIANT_OF_ALL_VALUES, "\"open", "\"open"},
        {SYNTAX_JSON, VARIANT_OF_BOOLEANS, "[false]", "[true]"},
        {SYNTAX_TEXT, VARIANT_OF_ALL_VALUES, "my_gold", "ly_gold"},
        {SYNTAX_TEXT,
         VARIANT_OF_FIRST_VALUE,
         "acme acme acme acme acme",
         "acme acme acme acme acme"},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_string_equal(varied(&pool, cases[i].content, cases[i].syntax, cases[i].number),
                            cases[i].varied);
    }
    struct setup_variant whole = {VARIANT_OF_FIRST_KEY, .keys = BYTES_LITERAL("acme")};
    assert_bytes_equal(variants_of_setup(&pool, whole.keys, SYNTAX_TEXT, &whole),
                       BYTES_LITERAL("bcme"));
    text_pool_fini(&pool);
}

static void a_variant_of_a_setup_changes_only_its_values(void **state)
{
    (void)state;
    static const char json[] =
        "{\"k\": \"acme\", \"id\": \"o-{n}\", \"m\": {n}, \"v\": [\"gold\", 12, true]}";
    static const char sql[] =
        "CREATE TABLE t (a char(4) DEFAULT 'x'); INSERT INTO t VALUES ('gold', 7); SELECT 1";
    struct text_pool pool = {0};
    assert_string_equal(
        varied(&pool, json, SYNTAX_JSON, VARIANT_OF_ALL_VALUES),
        "{\"k\": \"acme\", \"id\": \"o-{n}\", \"m\": {n}, \"v\": [\"fold\", 22, true]}");
    assert_non_null(
        strstr(varied(&pool, json, SYNTAX_JSON, VARIANT_OF_BOOLEANS), "\"gold\", 12, false]"));
    assert_non_null(strstr(varied(&pool, json, SYNTAX_JSON, VARIANT_OF_FIRST_KEY), "\"bcme\""));
    assert_non_null(
        strstr(varied(&pool, json, SYNTAX_JSON, VARIANT_OF_FIRST_VALUE + 1), "\"gold\", 22"));
    assert_string_equal(varied(&pool, json, SYNTAX_JSON, VARIANT_OF_FIRST_VALUE + 2), json);
    assert_string_equal(
        varied(&pool, sql, SYNTAX_SQL, VARIANT_OF_ALL_VALUES),
        "CREATE TABLE t (a char(4) DEFAULT 'x'); INSERT INTO t VALUES ('fold', 8); SELECT 1");
    assert_string_equal(varied(&pool, "acme,gold\n", SYNTAX_TEXT, VARIANT_OF_ALL_VALUES),
                        "acme,fold\n");
    text_pool_fini(&pool);
}

TEST_MAIN(variants,
          TEST(a_variant_of_json_is_json),
          TEST(a_variant_leaves_what_it_cannot_change),
          TEST(a_variant_of_a_setup_changes_only_its_values))
