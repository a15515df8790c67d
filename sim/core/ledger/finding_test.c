/* Messages of findings: headings, placeholders, and names in the place of numbers. */
#include "sim/core/ledger/finding.h"

#include "sinks/base/format.h"
#include "sinks/base/test.h"

#include <string.h>

PRINTF_LIKE(1, 2) static struct finding finding_of(const char *format, ...)
{
    struct finding finding = {.class = FINDING_ORDER, .record = 1, .other = 12, .resource = 3};
    va_list arguments;
    va_start(arguments, format);
    finding_format(&finding, format, arguments);
    va_end(arguments);
    return finding;
}

static void
name_records(const void *context, enum finding_role role, uint32_t id, struct byte_writer *writer)
{
    (void)context;
    if (role != FINDING_ROLE_RESOURCE) {
        format_append(writer, "key-%u", (unsigned)id);
    }
}

static void assert_renders(const struct finding *finding, const char *expected)
{
    uint8_t text[2 * ORACLE_MESSAGE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof(text));
    finding_render(finding, &writer, NULL, name_records);
    assert_bytes_equal(byte_writer_view(&writer), bytes_of_text(expected));
}

static void names_replace_exactly_their_mentions(void **state)
{
    const struct finding finding = finding_of("{other} passed {record} in {resource}, %d times", 2);
    (void)state;
    assert_string_equal(finding.message,
                        "out of order: record 12 passed record 1 in resource 3, 2 times");
    assert_renders(&finding, "out of order: key-12 passed key-1 in resource 3, 2 times");
}

static void a_user_s_text_stays_text(void **state)
{
    const struct finding finding = finding_of("{record} holds %s", "{other} record 1");
    (void)state;
    assert_renders(&finding, "out of order: key-1 holds {other} record 1");
}

static void a_mention_at_the_end_of_the_space_is_cut_safely(void **state)
{
    (void)state;
    for (int width = ORACLE_MESSAGE_SIZE - 40; width < ORACLE_MESSAGE_SIZE + 10; width++) {
        const struct finding finding = finding_of("%*s{resource}{resource}", width, "");
        assert_true(strlen(finding.message) < ORACLE_MESSAGE_SIZE);
        assert_renders(&finding, finding.message);
    }
}

TEST_MAIN(finding,
          TEST(names_replace_exactly_their_mentions),
          TEST(a_user_s_text_stays_text),
          TEST(a_mention_at_the_end_of_the_space_is_cut_safely))
