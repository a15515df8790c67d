#include "sim/check/keys/short_names.h"

#include <ctype.h>
#include <string.h>

#define ENOUGH_BITS 60u /* for a billion names */
#define PLACES_MIN  4u  /* fewer may be an encoded counter; such names also collide in the seeds */
#define PLACES_MAX  20u
/* A random decimal digit takes fewer values in SHORT_NAMES_COUNT names about once in 20 million times. */
#define RANDOM_VALUES_MIN 5u
/* A number's sign and first digit are not random. */
#define LEADING_PLACES 2u

/* The character at a distance from the start or the end, or 0. */
static uint8_t character_at(struct bytes name, size_t distance, bool is_from_end)
{
    return distance >= name.size ? 0 : name.data[is_from_end ? name.size - 1 - distance : distance];
}

static uint32_t values_at(const struct bytes *names, size_t distance, bool is_from_end)
{
    bool is_seen[UINT8_MAX + 1] = {false};
    uint32_t count = 0;
    for (uint32_t i = 0; i < SHORT_NAMES_COUNT; i++) {
        const uint8_t c = character_at(names[i], distance, is_from_end);
        count += is_seen[c] ? 0 : 1;
        is_seen[c] = true;
    }
    return count;
}

static void drop_common(struct bytes *names, bool is_from_end)
{
    size_t size = 0;
    while (character_at(names[0], size, is_from_end) != 0 &&
           values_at(names, size, is_from_end) == 1) {
        size++;
    }
    for (uint32_t i = 0; i < SHORT_NAMES_COUNT; i++) {
        names[i] = (struct bytes){names[i].data + (is_from_end ? 0 : size), names[i].size - size};
    }
}

/* Times rise, or fall if they are reversed. */
static bool are_sorted(const struct bytes *names)
{
    uint32_t rises = 0;
    for (uint32_t i = 1; i < SHORT_NAMES_COUNT; i++) {
        rises += names[i].size != names[i - 1].size
                     ? names[i].size > names[i - 1].size
                     : memcmp(names[i].data, names[i - 1].data, names[i].size) > 0;
    }
    return rises <= 2 || rises >= SHORT_NAMES_COUNT - 3;
}

/* In tenths of a bit, by the smallest usual alphabet that has all characters. */
static uint32_t bits_per_place(const struct bytes *names)
{
    bool is_decimal = true;
    bool is_hex = true;
    bool is_text = true;
    for (uint32_t i = 0; i < SHORT_NAMES_COUNT; i++) {
        for (size_t at = 1; at < names[i].size; at++) {
            is_decimal &= isdigit(names[i].data[at]) != 0;
            is_hex &= isxdigit(names[i].data[at]) != 0;
            is_text &= isgraph(names[i].data[at]) != 0;
        }
    }
    return is_decimal ? 33 : is_hex ? 40 : is_text ? 60 : 80;
}

uint32_t short_names_bits(const struct bytes names[SHORT_NAMES_COUNT])
{
    struct bytes parts[SHORT_NAMES_COUNT];
    memcpy(parts, names, sizeof parts);
    drop_common(parts, false);
    drop_common(parts, true);
    size_t places = 0;
    for (uint32_t i = 0; i < SHORT_NAMES_COUNT; i++) {
        places = parts[i].size > places ? parts[i].size : places;
    }
    if (places < PLACES_MIN || places > PLACES_MAX || are_sorted(parts)) {
        return 0;
    }
    const uint32_t tenths = bits_per_place(parts);
    for (size_t at = 0; at + (tenths == 33 ? LEADING_PLACES : 0) < places; at++) {
        if (values_at(parts, at, true) < RANDOM_VALUES_MIN) {
            return 0;
        }
    }
    const uint32_t bits = (uint32_t)places * tenths / 10;
    return bits < ENOUGH_BITS ? bits : 0;
}

/* The birthday bound is 1.18 times the square root of the number of values. */
uint64_t short_names_collide_within(uint32_t bits)
{
    const uint64_t count = (UINT64_C(1) << bits / 2) * (bits % 2 == 0 ? 118 : 167) / 100;
    uint64_t step = 1;
    while (count / step >= 10) {
        step *= 10;
    }
    return (count + step - 1) / step * step;
}
