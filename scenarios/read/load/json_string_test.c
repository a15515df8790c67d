/* Two scanners skip the plain parts of a JSON string in large steps.
 *
 * link: product
 */
#include "models/values/json_span.h"
#include "scenarios/read/load/scenario_reader.h"
#include "sinks/base/test.h"

#include <stdio.h>

#define PLAIN "ab !#[]\177ghijklmnopqrstuvwxyz"

/* A quoted PLAIN with something inserted, and more text behind it. */
static struct bytes make_text(char *text, size_t size, int place, const char *inserted)
{
    (void)snprintf(text, size, "\"\303\251%.*s%s%s\" ", place, PLAIN, inserted, &PLAIN[place]);
    return bytes_of_text(text);
}

static void an_escape_is_found_at_every_place(void **state)
{
    (void)state;
    static const char *const escapes[][2] = {{"\\\"", "\""}, {"\\\\", "\\"}, {"\\\\\\\"", "\\\""}};
    for (int place = 0; place < (int)sizeof(PLAIN); place++) {
        for (size_t i = 0; i < ARRAY_COUNT(escapes); i++) {
            char memory[2][64];
            uint8_t unescaped[64];
            const struct bytes text = make_text(memory[0], 64, place, escapes[i][0]);
            const struct bytes wanted = make_text(memory[1], 64, place, escapes[i][1]);
            assert_int_equal(span_string_end(text, 0), text.size - 1);
            assert_int_equal(span_parse(text).size, text.size - 1);
            struct byte_writer writer;
            byte_writer_init(&writer, unescaped, sizeof(unescaped));
            span_unescape(span_parse(text), &writer);
            assert_int_equal(writer.size, wanted.size - 3);
            assert_memory_equal(unescaped, wanted.data + 1, writer.size);
        }
    }
}

static void a_bare_quote_or_control_character_is_found_at_every_place(void **state)
{
    (void)state;
    for (int place = 0; place < (int)sizeof(PLAIN); place++) {
        char memory[64];
        assert_int_equal(span_parse(make_text(memory, sizeof(memory), place, "\x1f")).size, 0);
        const struct bytes text = make_text(memory, sizeof(memory), place, "\"");
        assert_int_equal(span_parse(text).size, 0);
        assert_int_equal(span_string_end(text, 0), place + 4);
    }
}

static void a_member_is_found_behind_any_value_and_under_any_spelling(void **state)
{
    (void)state;
    const struct bytes object = BYTES_LITERAL(
        "{ \"a\" : {\"id\": [1, \"}\"]} , \"i\": \"id,\", \"\": 0 , \"\\u0069d\" : 1.50 }");
    assert_bytes_equal(span_member(object, "id"), BYTES_LITERAL("1.50"));
    assert_bytes_equal(span_member(object, ""), BYTES_LITERAL("0"));
    assert_int_equal(span_member(object, "ids").size, 0);
    assert_int_equal(span_member(BYTES_LITERAL("[\"id\", 1]"), "id").size, 0);
}

TEST_MAIN(json_string,
          TEST(a_member_is_found_behind_any_value_and_under_any_spelling),
          TEST(an_escape_is_found_at_every_place),
          TEST(a_bare_quote_or_control_character_is_found_at_every_place))
