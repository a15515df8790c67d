/* Any bytes are rows, or have a problem that can be shown. The first byte picks the hints. */
#include "models/wire/served.h"
#include "scenarios/read/records/payload.h"
#include "scenarios/read/services/service.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/decode/row_values.h"
#include "sim/tests/fuzz/target.h"
#include "sim/worker/learning/variants.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const columns[] = {"id", "a", "b"};
    if (size == 0) {
        return 0;
    }
    const struct payload_hints hints = {
        .key_or_null = "id",
        .opens_envelopes = data[0] % 2 == 1,
        .columns = columns,
        .column_count = data[0] / 2u % 4u,
    };
    struct text_pool pool = {0};
    const struct payload payload = payload_read(&pool, (struct bytes){data + 1, size - 1}, &hints);
    CHECK(payload.kind != PAYLOAD_WHOLE);
    CHECK((payload.kind == PAYLOAD_ROWS) == (payload.problem == NULL));
    CHECK(payload.kind == PAYLOAD_ROWS || payload.rows.count == 0);
    for (uint32_t i = 0; i < payload.rows.count; i++) {
        (void)service_json_key(&pool, payload.rows.items[i], "id");
    }
    const struct bytes value = {data + 1, size - 1};
    const struct rows_source source = {
        .opened = rows_open(&pool, stored_forms[data[0] % SERVED_COUNT], value), .column = "f:c"};
    const struct decoded_rows rows = rows_of_stored(&pool, &source);
    for (uint32_t i = 0; i < rows.count; i++) {
        CHECK(row_without_marker(&pool, rows.items[i], 1).count == rows.items[i].count);
    }
    CHECK(variants_make(&pool, value, data[0] % 4u).size < size);
    struct setup_variant variant = {.number = data[0] / 3u % 4u, .keys = BYTES_LITERAL("a 1")};
    CHECK(variants_of_setup(&pool, value, data[0] % 3u, &variant).size < 2 * size);
    CHECK(strlen(names_pattern(&pool, value)) < size);
    text_pool_fini(&pool);
    return 0;
}
