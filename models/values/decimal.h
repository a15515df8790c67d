/* Exact decimal numbers for NUMERIC and BIGNUMERIC. Rounding is half away from zero. */
#ifndef MODELS_VALUES_DECIMAL_H
#define MODELS_VALUES_DECIMAL_H

#include "sinks/base/bytes.h"

#define DECIMAL_SIZE 33u /* one byte more than a BIGNUMERIC, for the sign */

struct decimal {
    uint8_t magnitude[DECIMAL_SIZE]; /* little-endian */
    uint32_t scale;                  /* digits after the point */
    bool negative;
    bool overflowed; /* the magnitude needed more than 256 bits */
    bool rounded;    /* parsing dropped digits other than 0 */
};

/* Parse "-12.5e3" to a scale. False: it is no number, or too large. */
bool decimal_parse(struct bytes text, uint32_t scale, struct decimal *number);
/* The same for a result that fits an int64_t. With scale 0 the number must be whole. */
bool decimal_parse_i64(struct bytes text, uint32_t scale, int64_t *value);
/* Read an unscaled value in two's complement. */
struct decimal decimal_of_bytes(struct bytes bytes, bool big_endian, uint32_t scale);
void decimal_rescale(struct decimal *number, uint32_t scale);
uint32_t decimal_digit_count(struct decimal number);
/* The unscaled value in the shortest little-endian two's complement, as protobuf rows have it. */
struct bytes decimal_to_bytes(struct decimal number, uint8_t room[DECIMAL_SIZE]);
/* Write without trailing zeros. The scale is at most 38. */
void decimal_print(struct decimal number, struct byte_writer *writer);

#endif
