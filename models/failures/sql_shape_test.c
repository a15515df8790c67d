/* link: product */
#include "models/failures/sql_shape.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static void a_shape_has_no_values_ids_or_comments(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"INSERT INTO d.fares (id) VALUES ('a'), ('b')", "INSERT INTO d.fares"},
        {"/* run 7 */ DELETE\n FROM t -- old\n WHERE id = 3", "DELETE FROM t WHERE id"},
        {"DELETE FROM t WHERE id LIKE \"a\"", "DELETE FROM t WHERE id LIKE"},
        {"MERGE `my-shop.d.t` USING `d`.`t_tmp_f4de_ab` ON(",
         "MERGE my-shop.d.t USING d.t_tmp_* ON"},
        {"SELECT 1", "SELECT"},
        {"/* open", ""},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct sql_shape shape = sql_shape_of(bytes_of_text(cases[i][0]), '`');
        assert_string_equal(shape.text, cases[i][1]);
    }
    struct sql_shape shape = sql_shape_of_write(BYTES_LITERAL("BEGIN; UPDATE \"T\" SET a=$1"), '"');
    assert_string_equal(shape.text, "UPDATE T SET a");
    shape = sql_shape_of_write(BYTES_LITERAL("SHOW server_version"), '"');
    assert_string_equal(shape.text, "");
}

static void any_text_has_a_printable_shape(void **state)
{
    (void)state;
    static const char alphabet[] = "abcdefghij  _.`1-/*\n\xc3\x1b";
    for (uint64_t seed = 0; seed < 3000; seed++) {
        uint8_t text[300];
        const size_t size = (size_t)(seed % sizeof text);
        for (size_t i = 0; i < size; i++) {
            text[i] =
                (uint8_t)alphabet[digest_fold(digest_mix(seed), i) % (1 + seed % sizeof alphabet)];
        }
        const struct sql_shape shape = sql_shape_of((struct bytes){text, size}, '`');
        assert_int_equal(shape.text[SQL_SHAPE_SIZE - 1], 0);
        for (const char *at = shape.text; *at != '\0'; at++) {
            assert_in_range(*at, ' ', '~');
        }
    }
}

TEST_MAIN(sql_shape,
          cmocka_unit_test(a_shape_has_no_values_ids_or_comments),
          cmocka_unit_test(any_text_has_a_printable_shape))
