/* Any bytes are a row filter's regular expression or an error, and putting a pattern in a group does
 * not change what it matches. The first byte says how much of the rest is the text. */
#include "models/bigtable/regex.h"
#include "sim/tests/fuzz/target.h"

#include <stdlib.h>

#define ARENA_SIZE       ((size_t)2 << 20)
#define PATTERN_SIZE_MAX 2048u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct byte_reader input;
    byte_reader_init(&input, (struct bytes){data, size});
    const struct bytes text = byte_reader_bytes(&input, byte_reader_u8(&input));
    const struct bytes pattern =
        byte_reader_bytes(&input, byte_reader_left(&input) % PATTERN_SIZE_MAX);
    struct arena arena;
    arena_init(&arena, malloc(ARENA_SIZE), ARENA_SIZE, ARENA_SIZE);
    struct model_scratch scratch = {.arena = &arena};
    const struct bytes opened = scratch_join(&scratch, BYTES_LITERAL("(?:"), pattern);
    struct bt_regex plain;
    struct bt_regex grouped;
    if (bt_regex_compile(&scratch, pattern, &plain) == PORT_OK &&
        bt_regex_compile(&scratch, scratch_join(&scratch, opened, BYTES_LITERAL(")")), &grouped) ==
            PORT_OK) {
        CHECK(bt_regex_matches(&plain, text) == bt_regex_matches(&grouped, text));
    }
    free(arena.memory);
    return 0;
}
