/* The base64 encoder against libsodium's.
 */
#include "sinks/base/base64.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <sodium.h>

static void every_length_agrees_with_libsodium(void **state)
{
    (void)state;
    uint8_t data[300] = {0};
    uint8_t text[400];
    char expected[401];
    for (size_t size = 0; size < sizeof(data); size++) {
        (void)sodium_bin2base64(
            expected, sizeof(expected), data, size, sodium_base64_VARIANT_ORIGINAL);
        assert_bytes_equal(base64_encode((struct bytes){data, size}, text),
                           bytes_of_text(expected));
        data[size] = (uint8_t)digest_fold(1, size);
    }
}

TEST_MAIN(base64, TEST(every_length_agrees_with_libsodium))
