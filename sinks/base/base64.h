/* Base64 with padding (RFC 4648). libsodium's encoder runs in constant time, which is too slow for
 * whole payloads. */
#ifndef SINKS_BASE_BASE64_H
#define SINKS_BASE_BASE64_H

#include "sinks/base/bytes.h"

static inline size_t base64_size(size_t size)
{
    return (size + 2) / 3 * 4;
}

/* text has room for base64_size(source.size) characters. No NUL is added. */
static inline struct bytes base64_encode(struct bytes source, uint8_t *text)
{
    static const uint8_t digits[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    uint8_t *next = text;
    for (size_t at = 0; at < source.size; at += 3) {
        const size_t left = source.size - at;
        const uint32_t bits = (uint32_t)source.data[at] << 16 |
                              (left > 1 ? (uint32_t)source.data[at + 1] << 8 : 0) |
                              (left > 2 ? source.data[at + 2] : 0u);
        *next++ = digits[bits >> 18];
        *next++ = digits[bits >> 12 & 63];
        *next++ = left > 1 ? digits[bits >> 6 & 63] : '=';
        *next++ = left > 2 ? digits[bits & 63] : '=';
    }
    return (struct bytes){text, base64_size(source.size)};
}

/* The value of a digit of either alphabet, or -1. */
static inline int base64_digit(uint8_t digit)
{
    if (digit >= 'A' && digit <= 'Z') {
        return digit - 'A';
    }
    if (digit >= 'a' && digit <= 'z') {
        return digit - 'a' + 26;
    }
    if (digit >= '0' && digit <= '9') {
        return digit - '0' + 52;
    }
    return digit == '+' || digit == '-' ? 62 : digit == '/' || digit == '_' ? 63 : -1;
}

/* Takes the standard and the URL-safe alphabet, with or without padding. memory has room for text.size
 * bytes. False if the text is not base64. */
static inline bool base64_decode(struct bytes text, uint8_t *memory, struct bytes *data)
{
    const bool may_be_padded = text.size % 4 == 0;
    for (int i = 0; i < 2 && may_be_padded && text.size > 0 && text.data[text.size - 1] == '=';
         i++) {
        text.size--;
    }
    size_t size = 0;
    uint32_t bits = 0;
    for (size_t at = 0; at < text.size; at++) {
        const int digit = base64_digit(text.data[at]);
        if (digit < 0) {
            return false;
        }
        bits = bits << 6 | (uint32_t)digit;
        if (at % 4 != 0) {
            memory[size++] = (uint8_t)(bits >> (6 - 2 * (at % 4)));
        }
    }
    *data = (struct bytes){memory, size};
    return text.size % 4 != 1;
}

#endif
