/* From stored values to rows.
 * link: product
 */
#include "scenarios/read/workers/markers.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/decode/row_values.h"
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
    {"{ cut {n}", "@data={ cut {n} |"},
    {"eyBjdXQgMTM1NzAwMDE0OA==", "@data={ cut {n} @encoding=base64 |"},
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

static void damaged_values_keep_their_marker(void **state)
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

TEST_MAIN(contents,
          TEST(a_value_has_one_part_for_each_message),
          TEST(damaged_values_keep_their_marker),
          TEST(a_compressed_body_has_the_rows_of_its_content),
          TEST(items_and_attributes_in_json_are_split_into_fields),
          TEST(names_match_patterns_and_flags))
