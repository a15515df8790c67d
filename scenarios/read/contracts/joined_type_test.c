/* The type that stands for both sides of an upgrade.
 *
 * link: product
 */
#include "scenarios/read/contracts/joined_type.h"

#include "sinks/base/test.h"

#include <string.h>

#define HELLO                                                                                      \
    "{\"protocol\":1,\"name\":\"S\",\"service\":\"kafka\",\"guarantee\":\"exactly-once\","         \
    "\"destination\":\"orders\",\"key\":\"id\",\"committer\":\"none\"}"

struct join {
    struct text_pool texts;
    struct hosted_type old;
    struct hosted_type new;
    struct joined_columns columns;
    const char *problem;
};

static void read_side(struct join *join, json_t *changes, struct hosted_type *type)
{
    json_t *hello = json_loads(HELLO, 0, NULL);
    assert_int_equal(json_object_update_new(hello, changes), 0);
    assert_null(hosted_type_read(&join->texts, hello, type));
    json_decref(hello);
}

/* Each side is HELLO with these members. */
static void join_sides(struct join *join, json_t *old, json_t *new)
{
    text_pool_fini(&join->texts);
    read_side(join, old, &join->old);
    read_side(join, new, &join->new);
    join->problem = joined_type_make(&join->texts, &join->old, &join->new, &join->columns);
}

static json_t *with_row(const char *row, const char *schema)
{
    return json_pack("{s:[s],s:s}", "rows", row, "schema", schema);
}

static void equal_sides_keep_their_rows_and_fields(void **state)
{
    (void)state;
    struct join join = {0};
    join_sides(&join, json_object(), json_object());
    assert_null(join.problem);
    assert_null(join.new.fields_or_null);
    assert_false(join.new.has_own_rows);
    assert_string_equal(join.new.limits, "");
    text_pool_fini(&join.texts);
}

static void rows_have_all_columns_and_the_old_values(void **state)
{
    (void)state;
    struct join join = {0};
    join_sides(&join,
               with_row("{\"id\":1,\"size\":2,\"gone\":3}", ""),
               with_row("{\"id\":1,\"size\":5000000000,\"come\":4}", ""));
    assert_null(join.problem);
    assert_string_equal(text_copy(&join.texts, join.new.rows[0]),
                        "{\"id\":1,\"size\":2,\"gone\":3,\"come\":4}");
    assert_int_equal(join.new.field_count, 1);
    assert_string_equal(join.new.fields_or_null[0].name, "size");
    assert_string_equal(join.columns.dropped.items[0].name, "gone");
    assert_string_equal(join.columns.added.items[0].name, "come");
    assert_non_null(strstr(join.new.limits, "only one side stores them: gone, come\n"));
    text_pool_fini(&join.texts);
}

static void the_schema_is_that_with_the_columns_of_both(void **state)
{
    (void)state;
    struct join join = {0};
    join_sides(&join, with_row("{\"id\":1,\"a\":2}", "wide"), with_row("{\"id\":1}", "narrow"));
    assert_string_equal(join.new.schema, "wide");
    join_sides(&join, with_row("{\"id\":1}", "narrow"), with_row("{\"id\":1,\"a\":2}", "wide"));
    assert_string_equal(join.new.schema, "wide");
    join_sides(&join, with_row("{\"id\":1,\"a\":2}", "a"), with_row("{\"id\":1,\"b\":2}", "b"));
    assert_non_null(strstr(join.problem, "as two upgrades"));
    text_pool_fini(&join.texts);
}

static void only_what_both_declare_is_judged(void **state)
{
    (void)state;
    struct join join = {0};
    join_sides(&join,
               json_pack("{s:s}", "guarantee", "at-least-once"),
               json_pack("{s:s}", "second_destination", "invoices"));
    assert_int_equal(join.new.sink.guarantee, SINK_AT_LEAST_ONCE);
    assert_int_equal(join.new.declared.second_destination, 0);
    assert_int_equal(join.new.declared.destination_count, 1);
    join_sides(&join, json_pack("{s:s}", "key", "id,day"), json_object());
    assert_non_null(strstr(join.problem, "another key"));
    text_pool_fini(&join.texts);
}

TEST_MAIN(joined_type,
          TEST(equal_sides_keep_their_rows_and_fields),
          TEST(rows_have_all_columns_and_the_old_values),
          TEST(the_schema_is_that_with_the_columns_of_both),
          TEST(only_what_both_declare_is_judged))
