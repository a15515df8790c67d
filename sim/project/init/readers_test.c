/* The readers of shell text and Dockerfiles.
 *
 * link: product
 */
#include "sim/project/init/dockerfile.h"
#include "sim/project/init/shell.h"
#include "sinks/base/test.h"

#include <string.h>

#define ROUNDS 3000u

static const char *commands_of(struct text_pool *texts, const char *text)
{
    struct shell shell = {
        texts, text, variables_with(texts, NULL, "TWO", "a b"), ARGV("x y"), false};
    const char *all = "";
    for (const char *const *words = shell_next(&shell); words != NULL; words = shell_next(&shell)) {
        all = text_format(texts, "%s[%s]", all, argv_line(texts, words));
    }
    return all;
}

/* Up to 15 characters of the alphabet, by a linear congruential generator. */
static const char *random_text(struct text_pool *texts, uint64_t *seed, const char *alphabet)
{
    char *text = text_memory(texts, 16, 1);
    for (size_t i = 0; i < 15; i++) {
        *seed = *seed * 6364136223846793005u + 1442695040888963407u;
        text[i] = alphabet[(*seed >> 33) % (strlen(alphabet) + 1)];
    }
    return text;
}

static void shell_text_gives_the_words_that_a_shell_would(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"a && b || c; d | e # f\ng &", "[a][b][c][d][e][g]"},
        {"a $TWO \"$TWO\" '$TWO' $NONE ${NONE:-c}d", "[a a b 'a b' '$TWO' cd]"},
        {"a \\\n b\\ c >log 2>&1 <in d", "[a 'b c' d]"},
        {"if a; then b \"$@\"; fi", "[a][b 'x y']"},
        {"a $(b (c)) `d` \"\" e", "[a '' e]"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_string_equal(commands_of(&texts, cases[i][0]), cases[i][1]);
    }
    text_pool_fini(&texts);
}

static void a_quoted_word_is_read_back(void **state)
{
    (void)state;
    uint64_t seed = 1;
    for (uint32_t i = 0; i < ROUNDS; i++) {
        struct text_pool texts = {0};
        const char *line =
            argv_line(&texts, ARGV("a", random_text(&texts, &seed, "a1 \n'\"$\\#;>`{")));
        assert_string_equal(commands_of(&texts, line), text_format(&texts, "[%s]", line));
        text_pool_fini(&texts);
    }
}

static void damage_before_an_instruction_does_not_hide_it(void **state)
{
    (void)state;
    uint64_t seed = 2;
    for (uint32_t i = 0; i < ROUNDS; i++) {
        struct text_pool texts = {0};
        const char *damage = random_text(&texts, &seed, "a= \n[]\"'$\\{}(:-#");
        const struct dockerfile image = dockerfile_parse(
            &texts,
            text_format(
                &texts, "FROM %s\nENV %s\nCOPY %s\nRUN a\nCMD [\"b\"]", damage, damage, damage),
            "",
            NULL);
        assert_string_equal(argv_line(&texts, image.command), "b");
        text_pool_fini(&texts);
    }
}

TEST_MAIN(readers,
          TEST(shell_text_gives_the_words_that_a_shell_would),
          TEST(a_quoted_word_is_read_back),
          TEST(damage_before_an_instruction_does_not_hide_it))
