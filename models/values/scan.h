/* Takes pieces off the front of a text, for the parsers of literals and of JSON. */
#ifndef MODELS_VALUES_SCAN_H
#define MODELS_VALUES_SCAN_H

#include "sinks/base/bytes.h"

static inline struct bytes scan_bytes(struct bytes *rest, size_t size)
{
    const struct bytes taken = {rest->data, size};
    if (size > 0) {
        *rest = (struct bytes){rest->data + size, rest->size - size};
    }
    return taken;
}

/* Take a text if it comes next. */
static inline bool scan_text(struct bytes *rest, const char *text)
{
    const size_t size = strlen(text);
    const bool found = rest->size >= size && memcmp(rest->data, text, size) == 0;
    (void)scan_bytes(rest, found ? size : 0);
    return found;
}

/* Take one of some characters and return it; 0 if none of them comes next. */
static inline uint8_t scan_any(struct bytes *rest, const char *characters)
{
    const bool found =
        rest->size > 0 && rest->data[0] != 0 && strchr(characters, rest->data[0]) != NULL;
    return found ? scan_bytes(rest, 1).data[0] : 0;
}

static inline void scan_spaces(struct bytes *rest)
{
    while (scan_any(rest, " \t\r\n") != 0) {
    }
}

/* Take a line and its newline, which the last one may lack. */
static inline struct bytes scan_line(struct bytes *rest)
{
    const uint8_t *end = rest->size == 0 ? NULL : memchr(rest->data, '\n', rest->size);
    const struct bytes line =
        scan_bytes(rest, end == NULL ? rest->size : (size_t)(end - rest->data));
    (void)scan_text(rest, "\n");
    return line;
}

static inline struct bytes scan_digits(struct bytes *rest)
{
    size_t size = 0;
    while (size < rest->size && rest->data[size] >= '0' && rest->data[size] <= '9') {
        size++;
    }
    return scan_bytes(rest, size);
}

/* Take a number of 1 to digits_max digits, which is at most 18. */
static inline bool scan_number(struct bytes *rest, size_t digits_max, int64_t *number)
{
    const struct bytes digits = scan_digits(rest);
    *number = 0;
    for (size_t i = 0; i < digits.size && i < digits_max; i++) {
        *number = *number * 10 + (digits.data[i] - '0');
    }
    return digits.size > 0 && digits.size <= digits_max;
}

/* Take an optional sign: -1 or 1. */
static inline int64_t scan_sign(struct bytes *rest)
{
    return scan_any(rest, "+-") == '-' ? -1 : 1;
}

#endif
