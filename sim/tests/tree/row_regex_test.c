/* Regular expressions: RE2's own syntax by example, and the common part against the C library.
 */
#include "models/bigtable/regex.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <regex.h>
#include <stdio.h>
#include <stdlib.h>

#define ARENA_SIZE ((size_t)1 << 20)

/* PORT_OK if it matches, PORT_NOT_FOUND if not, or why it does not compile. */
static enum port_code match(const char *pattern, struct bytes text)
{
    struct arena arena;
    arena_init(&arena, malloc(ARENA_SIZE), ARENA_SIZE, ARENA_SIZE);
    struct model_scratch scratch = {.arena = &arena};
    struct bt_regex regex;
    enum port_code code = bt_regex_compile(&scratch, bytes_of_text(pattern), &regex);
    code = code != PORT_OK || bt_regex_matches(&regex, text) ? code : PORT_NOT_FOUND;
    free(arena.memory);
    return code;
}

static void escapes_and_errors_follow_re2(void **state)
{
    (void)state;
    assert_int_equal(match("a\\.b\\x00\\\xff", BYTES_LITERAL("a.b\0\xff")), PORT_OK);
    assert_int_equal(match("\\C\\d\\W[\\w-]\\t(?:x)*?", BYTES_LITERAL("\n7 -\t")), PORT_OK);
    assert_int_equal(match("^a{,2}$", BYTES_LITERAL("a{,2}")), PORT_OK);
    assert_int_equal(match(".", BYTES_LITERAL("\n")), PORT_NOT_FOUND);
    assert_int_equal(match("(a*)*b", BYTES_LITERAL("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")),
                     PORT_NOT_FOUND);
    static const char *const invalid[] = {
        "(", ")", "[a", "a**", "\\", "[b-a]", "a{2,1}", "a{1001}", "\\xg0"};
    for (size_t i = 0; i < ARRAY_COUNT(invalid); i++) {
        assert_int_equal(match(invalid[i], BYTES_LITERAL("a")), PORT_INVALID_ARGUMENT);
    }
    static const char *const unsupported[] = {"(?i)a", "\\pL", "[[:alpha:]]", "(a{999}){999}"};
    for (size_t i = 0; i < ARRAY_COUNT(unsupported); i++) {
        assert_int_equal(match(unsupported[i], BYTES_LITERAL("a")), PORT_UNIMPLEMENTED);
    }
}

static void random_patterns_match_as_in_posix(void **state)
{
    (void)state;
    static const char *const tokens[] = {"a",
                                         "b",
                                         ".",
                                         "[ab]",
                                         "[^a]",
                                         "(",
                                         "(",
                                         ")",
                                         ")*",
                                         "){1,2}",
                                         ")+",
                                         "|",
                                         "a*",
                                         "b?",
                                         ".{2}",
                                         "a{0}",
                                         "b{2,}"};
    uint64_t seed = 1;
    uint32_t matched = 0;
    for (uint32_t round = 0; round < 8000; round++) {
        char pattern[64] = "";
        char anchored[80];
        for (size_t i = 0, size = 0; i <= round % 7; i++) {
            seed = digest_fold(seed, 1);
            size += (size_t)snprintf(
                pattern + size, sizeof(pattern) - size, "%s", tokens[seed % ARRAY_COUNT(tokens)]);
        }
        if (match(pattern, BYTES_LITERAL("")) == PORT_INVALID_ARGUMENT) {
            continue; /* unbalanced */
        }
        regex_t reference;
        (void)snprintf(anchored, sizeof(anchored), "^(%s)$", pattern);
        assert_int_equal(regcomp(&reference, anchored, REG_EXTENDED | REG_NOSUB), 0);
        for (uint32_t bits = 1; bits < 32; bits++) { /* every text of a and b up to 4 bytes */
            char text[8] = "";
            for (uint32_t i = 0; i < highest_bit(bits); i++) {
                text[i] = "ab"[bits >> i & 1];
            }
            const bool expected = regexec(&reference, text, 0, NULL, 0) == 0;
            if ((match(pattern, bytes_of_text(text)) == PORT_OK) != expected) {
                fail_msg("\"%s\" on \"%s\": expected %d", pattern, text, expected);
            }
            matched += expected ? 1 : 0;
        }
        regfree(&reference);
    }
    assert_true(matched > 5000);
}

TEST_MAIN(bigtable_regex,
          TEST(escapes_and_errors_follow_re2),
          TEST(random_patterns_match_as_in_posix))
