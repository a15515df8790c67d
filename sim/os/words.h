/* Splitting and quoting of the text that clients send. */
#ifndef SIM_OS_WORDS_H
#define SIM_OS_WORDS_H

#include "sim/os/text.h"

/* Take what comes before the separator off *rest, and the separator too; all of it if there is none. */
struct bytes words_split(struct bytes *rest, char separator);

/* Take a prefix off *text if it is there. */
bool words_skip(struct bytes *text, const char *prefix);

/* Without the white space around it. */
struct bytes words_trim(struct bytes text);

/* The first place of a part at or after `from`; the size of the whole if there is none, or the part is
 * empty. */
size_t words_find(struct bytes whole, struct bytes part, size_t from);

/* Whether a list separated by spaces has the word. */
bool words_contain(const char *list, struct bytes word);

static inline bool words_equal(struct bytes text, const char *other)
{
    return bytes_equal(text, bytes_of_text(other));
}

/* Whether a list that ends with NULL has the text. */
bool words_list_has(const char *const *list, const char *text);

bool words_start_with(const char *text, const char *prefix);

/* Valid UTF-8 without control characters: other bytes are shown as \xNN, and a long text ends in
 * "...". */
const char *words_printable(struct text_pool *pool, struct bytes text);

/* The start of a text, on one line of a trace. A control character becomes a space, and a byte that
 * is not UTF-8 a question mark. */
void words_print_start(struct bytes text, struct byte_writer *writer);

#endif
