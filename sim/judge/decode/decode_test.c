/* From stored values to rows, and from samples to their variants.
 * link: product
 */
#include "models/values/json_span.h"
#include "scenarios/read/workers/markers.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/decode/row_values.h"
#include "sim/judge/learn/variants.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define SAMPLE "{\"id\":\"o-{n}\",\"cents\":1250,\"lines\":[\"bolt\",\"nut\"]}"

static const char *printed(struct text_pool *pool, struct bytes value)
{
    const struct decoded_rows rows = rows_of_stored(
        pool, &(struct rows_source){.opened = rows_open(pool, &stored_storage, value)});
    const char *text = "";
    for (uint32_t i = 0; i < rows.count; i++) {
        const struct row_values values = row_without_marker(pool, rows.items[i], 1);
        for (const struct decoded_field *field = values.fields;
             field < values.fields + values.count;
             field++) {
            text = field->word != 0
                       ? text
                       : text_format(
                             pool, "%s%s=%s ", text, field->name, text_copy(pool, field->text));
        }
        text = text_format(pool, "%s|", text);
    }
    return text;
}

static const char *const values[][2] = {
    {SAMPLE, "id=o-{n} cents=1250 lines[0]=bolt lines[1]=nut |"},
    {"{\"a\":\"{\\\"b\\\":12.50}\",\"c\":null,\"d\":[[1],[2]]}",
     "a.b=12.5 a:@encoding=quoted d[0][0]=1 d[1][0]=2 |"},
    {"{\"n\":2,\"all\":[{\"id\":{n}},{\"id\":{n}}]}", "all[].id={n} |all[].id={n} |n=2 |"},
    {"{\"o-{n}\":7}", "*=7 @member=o-{n} |"},
    {"{\"raw\":\"eyJpZCI6MTM1NzAwMDE0OH0=\"}", "raw.id={n} raw:@encoding=quoted |"},
    {"id,cents\n{n},5\n", "@data=id,cents |@data={n},5 |"},
    {"{\"a\":1.50E3,\"b\":\"{}\",\"c\":\"{n} {n}\"}", "a=1.50E3 c={n} {n} |"},
    {"{\"both\":\"{n} 1357000285\",\"id\":{n}}", "both=1357000148 1357000285 id={n} |"},
    {"[[[[[[[[[[[[[[[[[[[7]]]]]]]]]]]]]]]]]]]",
     "[0][0][0][0][0][0][0][0][0][0][0][0][0][0][0][0]=[[[7]]] |"},
    {"[]", "|"},
    {"W3siaWQiOjEzNTcwMDAxNDh9XQ==", "id={n} @encoding=base64 |"},
    {"\x01{n}\n2", "@data=\x01{n}\n2 |"},
    {"\xff{n}\n2", "@data=\xff{n}\n2 |"},
    {"\x1f\x8b\x08 cut {n}", "@data=\x1f\x8b\x08 cut {n} |"},
    {"eyJpZCI6MTM1NzAwMDE0OH0=", "id={n} @encoding=base64 |"},
};

static void a_value_has_one_part_for_each_message(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(values); i++) {
        assert_string_equal(printed(&pool, markers_fill(&pool, bytes_of_text(values[i][0]), 1)),
                            values[i][1]);
    }
    text_pool_fini(&pool);
}

static void a_compressed_body_has_the_rows_of_its_content(void **)
{
    static const char gzip[] =
        "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff\xab\x56\xca\x4c\x51\xb2\x32\x34\x36\x35\x37\x30"
        "\x30\x30\x34\xb1\xa8\x05\x00\x3a\x0c\x27\xda\x11\x00\x00\x00";
    struct text_pool pool = {0};
    assert_string_equal(printed(&pool, (struct bytes){(const uint8_t *)gzip, sizeof gzip - 1}),
                        "id={n} @encoding=gzip |");
    text_pool_fini(&pool);
}

static void items_and_attributes_in_json_are_split_into_fields(void **)
{
    const struct stored_item items[] = {{"a", BYTES_LITERAL("{\"b\":1}"), STORED_JSON},
                                        {"c", BYTES_LITERAL("not JSON"), STORED_JSON}};
    const struct opened opened = {&stored_storage, .stored = {STORED_ITEMS, items, 2, {0}}};
    struct text_pool pool = {0};
    const struct decoded_rows rows =
        rows_of_stored(&pool, &(struct rows_source){.opened = &opened});
    assert_true(
        row_equals(rows.items[0], row_of_message(&pool, BYTES_LITERAL("{\"a\":{\"b\":1}}"))));
    assert_false(row_equals(rows.items[0], row_of_message(&pool, BYTES_LITERAL("{\"b\":1}"))));
    text_pool_fini(&pool);
}

static void damaged_values_keep_their_marker_and_variants_their_form(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 3000; seed++) {
        struct text_pool pool = {0};
        const uint64_t random = digest_mix(seed);
        char *text = text_copy(&pool, bytes_of_text(values[seed % 6][0]));
        text[random % strlen(text)] = "\"[]{},: 09z\n"[(random >> 32) % 12];
        const struct bytes value = markers_fill(&pool, bytes_of_text(text), 1);
        assert_true(strstr(printed(&pool, value), MARKER_PLACE) != NULL ||
                    strstr(text, MARKER_PLACE) == NULL);
        const struct bytes variant =
            variants_make(&pool, bytes_of_text(text), (uint32_t)(random >> 48) % 3);
        assert_true(variant.size == 0 || span_parse(value).size == 0 ||
                    span_parse(markers_fill(&pool, variant, 1)).size > 0);
        text_pool_fini(&pool);
    }
}

static void names_match_patterns_and_flags(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    assert_string_equal(names_pattern(&pool, BYTES_LITERAL("tmp_123e4567-dead-42d3_rows_2027")),
                        "tmp_#_rows_#");
    assert_true(names_fit("v2/2027/01/09", "v2/2027/02/10", true));
    assert_false(names_fit("v2/2027/01/09", "v2/2027/02/10", false));
    assert_false(names_fit("orders_2/2027", "orders_1/2027", true));
    assert_string_equal(names_pattern(&pool, BYTES_LITERAL("a\tb")), "#");
    assert_false(names_fit("v2/2027/01", "v2/2027/x1", true));
    assert_false(names_fit("t_1_2", "t_1", false));
    assert_string_equal(names_widen(&pool, "t_1_2", "t_3"), "t_#");
    assert_true(names_list_resource("orders", "orders"));
    assert_false(names_list_resource("order", "orders"));
    assert_false(names_list_resource("shop.order", "projects/p/datasets/shop/tables/orders"));
    assert_true(names_list_field("x, cents", "d:order.cents"));
    assert_false(names_list_field("cent", "d:order.cents"));
    assert_true(names_list_resource("x,shop.orders", "projects/p/datasets/shop/tables/orders"));
    text_pool_fini(&pool);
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

TEST_MAIN(contents,
          TEST(a_value_has_one_part_for_each_message),
          TEST(damaged_values_keep_their_marker_and_variants_their_form),
          TEST(a_compressed_body_has_the_rows_of_its_content),
          TEST(items_and_attributes_in_json_are_split_into_fields),
          TEST(a_variant_leaves_what_it_cannot_change),
          TEST(names_match_patterns_and_flags),
          TEST(a_variant_of_a_setup_changes_only_its_values))
