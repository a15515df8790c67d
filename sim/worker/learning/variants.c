#include "sim/worker/learning/variants.h"

#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define YEAR_DIGITS 4u

static char other_digit(char digit)
{
    return (char)(digit == '9' ? '8' : digit + 1);
}

static char other_character(char own)
{
    return (char)(isdigit((unsigned char)own)          ? other_digit(own)
                  : tolower((unsigned char)own) == 'a' ? own + 1
                                                       : own - 1);
}

/* Its fourth or last digit, or else its first letter; NULL if it has neither before an escape. */
static char *place_to_change(char *text, const char *end)
{
    char *place = NULL;
    uint32_t digits = 0;
    for (; text < end && *text != '\\' && digits < YEAR_DIGITS; text++) {
        digits += isdigit((unsigned char)*text) != 0;
        place = isdigit((unsigned char)*text) || (place == NULL && isalpha((unsigned char)*text))
                    ? text
                    : place;
    }
    return place;
}

struct bytes variants_make(struct text_pool *pool, struct bytes sample, uint32_t variant)
{
    char *text = text_copy(pool, sample);
    const struct bytes result = {(const uint8_t *)text, sample.size};
    uint32_t strings = 0;
    for (size_t at = 0; at < sample.size; at++) {
        if (text[at] != '"') {
            const bool begins_word =
                at == 0 || (!isalnum(sample.data[at - 1]) && text[at - 1] != '.');
            if (variant == 0 && begins_word && isdigit(sample.data[at])) {
                text[at] = other_digit(text[at]);
            }
            continue;
        }
        const size_t start = ++at;
        while (at < sample.size && text[at] != '"') {
            at += text[at] == '\\' ? 2 : 1;
        }
        if (at >= sample.size) {
            break;
        }
        const bool is_name = text[at + 1 + strspn(text + at + 1, " \t\r\n")] == ':';
        const bool has_place =
            words_find((struct bytes){sample.data, at}, BYTES_LITERAL(MARKER_PLACE), start) < at;
        char *place = is_name || has_place ? NULL : place_to_change(text + start, text + at);
        if (place != NULL && ++strings == variant) {
            *place = other_character(*place);
        }
    }
    const struct bytes none = {0};
    return bytes_equal(result, sample) ? none : result;
}

struct bytes variants_of_text(struct text_pool *pool, struct bytes text)
{
    char *copy = text_copy(pool, text);
    char *place = place_to_change(copy, copy + words_find(text, BYTES_LITERAL(MARKER_PLACE), 0));
    if (place == NULL) {
        return bytes_of_text(text_format(pool, "1%s", copy));
    }
    *place = other_character(*place);
    return (struct bytes){(const uint8_t *)copy, text.size};
}

/* --- the data of --setup ----------------------------------------------------------------------- */

static void see_value(struct setup_variant *variant, char *start, const char *end)
{
    const struct bytes value = {(const uint8_t *)start, (size_t)(end - start)};
    char *place = isdigit((unsigned char)*start) && end - start < (ptrdiff_t)YEAR_DIGITS
                      ? start
                      : place_to_change(start, end);
    if (place == NULL || text_has_marker_place(value)) {
        return;
    }
    bool is_key = false;
    for (size_t at = words_find(variant->keys, value, 0); !is_key && at < variant->keys.size;
         at = words_find(variant->keys, value, at + 1)) {
        const size_t after = at + value.size;
        const bool begins_word = at == 0 || !isalnum(variant->keys.data[at - 1]);
        is_key =
            begins_word && (after == variant->keys.size || !isalnum(variant->keys.data[after]));
    }
    const uint32_t own = is_key ? VARIANT_OF_FIRST_KEY + variant->key_count++
                                : VARIANT_OF_FIRST_VALUE + variant->value_count++;
    if (is_key ? variant->number == own && own < VARIANT_OF_FIRST_VALUE
               : variant->number == own || variant->number == VARIANT_OF_ALL_VALUES) {
        *place = other_character(*place);
        variant->has_change = true;
    }
}

static bool is_keyword(struct bytes word, const char *keyword)
{
    return word.size == strlen(keyword) &&
           strncasecmp((const char *)word.data, keyword, word.size) == 0;
}

static void see_word(struct setup_variant *variant,
                     struct buffer *made,
                     struct bytes word,
                     enum setup_syntax syntax)
{
    const bool is_true = is_keyword(word, "true");
    const bool is_false = is_keyword(word, "false");
    const bool is_boolean = is_true || is_false;
    const bool flips = is_boolean && variant->number == VARIANT_OF_BOOLEANS;
    variant->has_change |= flips;
    buffer_append(made, flips ? bytes_of_text(is_true ? "false" : "true") : word);
    if (!is_boolean && (syntax == SYNTAX_TEXT || isdigit(word.data[0]))) {
        char *end = (char *)made->data + made->size;
        see_value(variant, end - word.size, end);
    }
}

/* The end of the string that begins at a quote, or the size of the text. */
static size_t closing_quote(struct bytes text, size_t at)
{
    size_t end = at + 1;
    while (end < text.size && text.data[end] != text.data[at]) {
        end += text.data[end] == '\\' ? 2 : 1;
    }
    return end < text.size ? end : text.size;
}

static bool is_of_word(uint8_t byte)
{
    return isalnum(byte) || byte == '_' || byte == '.';
}

struct bytes variants_of_setup(struct text_pool *pool,
                               struct bytes content,
                               enum setup_syntax syntax,
                               struct setup_variant *variant)
{
    const uint8_t quote = syntax == SYNTAX_SQL ? '\'' : '"';
    bool is_data = syntax != SYNTAX_SQL;
    struct buffer made = {0};
    for (size_t at = 0, end = 0; at < content.size; at = end) {
        end = at + 1;
        if (syntax != SYNTAX_TEXT && content.data[at] == quote &&
            closing_quote(content, at) < content.size) {
            end = closing_quote(content, at) + 1;
            const struct bytes rest =
                words_trim((struct bytes){content.data + end, content.size - end});
            buffer_append(&made, (struct bytes){content.data + at, end - at});
            const bool is_name = syntax == SYNTAX_JSON && rest.size > 0 && rest.data[0] == ':';
            if (is_data && end - at > 2 && !is_name) {
                char *last = (char *)made.data + made.size - 1;
                see_value(variant, last - (end - at - 2), last);
            }
            continue;
        }
        while (is_of_word(content.data[at]) && end < content.size &&
               is_of_word(content.data[end])) {
            end++;
        }
        const struct bytes word = {content.data + at, end - at};
        const bool is_place =
            at > 0 && end < content.size &&
            words_equal((struct bytes){word.data - 1, word.size + 2}, MARKER_PLACE);
        if (is_data && is_of_word(word.data[0]) && !is_place) {
            see_word(variant, &made, word, syntax);
        } else {
            buffer_append(&made, word);
        }
        if (syntax == SYNTAX_SQL) {
            is_data = is_keyword(word, "values") || (is_data && word.data[0] != ';');
        }
    }
    const struct bytes result = {(const uint8_t *)text_copy(pool, buffer_bytes(&made)), made.size};
    buffer_fini(&made);
    return result;
}
