/* Short and long inputs take different paths.
 *
 * link: product
 */
#include "models/values/crc32c.h"

#include "sinks/base/test.h"

static void the_check_value_is_the_published_one(void **state)
{
    (void)state;
    assert_int_equal(crc32c_of(BYTES_LITERAL("123456789")), 0xe3069283);
}

static void every_length_agrees_with_a_division_bit_by_bit(void **state)
{
    (void)state;
    uint8_t data[2100];
    uint32_t sum = UINT32_MAX;
    for (size_t size = 0; size < sizeof(data); size++) {
        assert_int_equal(crc32c_of((struct bytes){data, size}), ~sum);
        data[size] = (uint8_t)((sum >> 9) + size);
        sum ^= data[size];
        for (uint32_t bit = 0; bit < 8; bit++) {
            sum = sum >> 1 ^ (sum & 1) * UINT32_C(0x82f63b78);
        }
    }
}

TEST_MAIN(crc32c,
          TEST(the_check_value_is_the_published_one),
          TEST(every_length_agrees_with_a_division_bit_by_bit))
