/* Tests of how the text of clients is quoted.
 *
 * link: product
 */
#include "sim/os/words.h"

#include "sinks/base/test.h"

#define TEN   "0123456789"
#define FIFTY TEN TEN TEN TEN TEN

static void the_start_of_a_text_keeps_whole_characters(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        const char *printed;
    } cases[] = {{"insert into größen values ('東京')", "insert into größen values ('東京')"},
                 {"a\nb\x1b[0m\x7f\xc2\x9b.", "a b [0m  ."},
                 {"\xff\xe6\x9d", "???"},
                 {FIFTY TEN, FIFTY TEN},
                 {FIFTY TEN "x", FIFTY TEN "..."},
                 {FIFTY "012345678😀", FIFTY "012345678😀"},
                 {FIFTY "012345678😀x", FIFTY "012345678😀..."}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        char printed[80] = {0};
        struct byte_writer writer;
        byte_writer_init(&writer, (uint8_t *)printed, sizeof(printed) - 1);
        words_print_start(bytes_of_text(cases[i].text), &writer);
        assert_string_equal(printed, cases[i].printed);
    }
}

TEST_MAIN(words, TEST(the_start_of_a_text_keeps_whole_characters))
