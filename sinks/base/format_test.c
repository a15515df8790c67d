/* The bounded formatter.
 */
#include "sinks/base/format.h"

#include "sinks/base/test.h"

static void text_is_appended_and_measured(void **state)
{
    (void)state;
    uint8_t buffer[16];
    const struct bytes name = {(const uint8_t *)"tables", 5};
    const struct bytes empty = {0};
    struct byte_writer writer;
    byte_writer_init(&writer, buffer, sizeof(buffer));
    format_append(&writer, "%.*s%.*s", FORMAT_BYTES(name), FORMAT_BYTES(empty));
    format_append(&writer, " %d", -12);
    assert_bytes_equal(byte_writer_view(&writer), BYTES_LITERAL("table -12"));
    assert_false(writer.overflowed);
    byte_writer_init(&writer, NULL, 0);
    format_append(&writer, "%d", 1234);
    assert_int_equal(writer.size, 4);
}

static void cut_text_is_marked_and_stays_utf8(void **state)
{
    (void)state;
    const char *text = "a\xe2\x82\xac\xf0\x9f\x98\x80\xc3\xa9z";
    uint8_t buffer[16];
    for (size_t capacity = 1; capacity <= strlen(text); capacity++) {
        const struct bytes cut = format_into(buffer, capacity, "%s", text);
        assert_int_equal(cut.size, capacity);
        assert_int_equal(cut.data[capacity - 1], '.');
        assert_true(bytes_is_utf8(cut));
    }
    assert_bytes_equal(format_into(buffer, strlen(text) + 1, "%s", text), bytes_of_text(text));
}

TEST_MAIN(format, TEST(text_is_appended_and_measured), TEST(cut_text_is_marked_and_stays_utf8))
