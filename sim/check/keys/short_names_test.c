/* Which names are too short to stay unique.
 *
 * link: sim/check/keys/short_names sim/os/text
 */
#include "sim/check/keys/short_names.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <inttypes.h>

/* Eight ways to name a row, each with 100 seeded hash functions. */
static void only_short_hashes_are_named(void **state)
{
    static const uint32_t wanted[] = {32, 33, 48, 0, 0, 0, 0, 0};
    (void)state;
    for (uint64_t seed = 0; seed < 100; seed++) {
        struct text_pool pool = {0};
        struct bytes names[ARRAY_COUNT(wanted)][SHORT_NAMES_COUNT];
        for (uint32_t i = 0; i < SHORT_NAMES_COUNT; i++) {
            const uint64_t hash = digest_mix(digest_fold(seed, i));
            const char *const forms[ARRAY_COUNT(wanted)] = {
                text_format(&pool, "q/tasks/%08" PRIx64, hash >> 32),
                text_format(&pool, "%" PRIu64 ".json", hash >> 32),
                text_format(&pool, "%012" PRIx64, hash >> 16),
                text_format(&pool, "%016" PRIx64, hash),
                text_format(&pool, "%04" PRIx64 "%" PRIu32, hash >> 48, 100 + i),
                text_format(&pool, "%" PRIu32 "-%04" PRIx64, i, hash >> 48),
                text_format(&pool, "row-%04" PRIu32, i),
                text_format(&pool, "%" PRIu64, (uint64_t)i * 1000000 + hash % 1000000),
            };
            for (size_t form = 0; form < ARRAY_COUNT(forms); form++) {
                names[form][i] = bytes_of_text(forms[form]);
            }
        }
        for (size_t form = 0; form < ARRAY_COUNT(wanted); form++) {
            assert_int_equal(short_names_bits(names[form]), wanted[form]);
        }
        text_pool_fini(&pool);
    }
    assert_int_equal(short_names_collide_within(32), 80000);
}

TEST_MAIN(short_names, TEST(only_short_hashes_are_named))
