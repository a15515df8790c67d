#include "models/values/crc32c.h"

#define POLYNOMIAL UINT32_C(0x82f63b78)
#define STEP       8u
#define LONG_SIZE  2048u /* from here on, the further tables cost less than they save */

/* tables[k][b] is the remainder of the byte b followed by k zero bytes. It is linear in b. */
static void fill_tables(uint32_t tables[STEP][256], uint32_t count)
{
    uint32_t remainder = 1;
    for (uint32_t k = 0; k < count; k++) {
        tables[k][0] = 0;
        for (uint32_t bit = 128; bit > 0; bit /= 2) {
            remainder = remainder >> 1 ^ (remainder & 1) * POLYNOMIAL;
            for (uint32_t higher = 0; higher < 256; higher += 2 * bit) {
                tables[k][higher + bit] = tables[k][higher] ^ remainder;
            }
        }
    }
}

uint32_t crc32c_of(struct bytes data)
{
    uint32_t tables[STEP][256];
    const bool is_long = data.size >= LONG_SIZE;
    fill_tables(tables, is_long ? STEP : 1);
    uint32_t sum = UINT32_MAX;
    size_t done = 0;
    for (; is_long && data.size - done >= STEP; done += STEP) {
        const uint8_t *at = data.data + done;
        sum = tables[7][(sum ^ at[0]) & 0xff] ^ tables[6][(sum >> 8 ^ at[1]) & 0xff] ^
              tables[5][(sum >> 16 ^ at[2]) & 0xff] ^ tables[4][sum >> 24 ^ at[3]] ^
              tables[3][at[4]] ^ tables[2][at[5]] ^ tables[1][at[6]] ^ tables[0][at[7]];
    }
    for (; done < data.size; done++) {
        sum = sum >> 8 ^ tables[0][(sum ^ data.data[done]) & 0xff];
    }
    return ~sum;
}
