/* Any text, taken as the DDL of Spanner or PostgreSQL, gives no sample row or a JSON object. */
#include "models/values/json_span.h"
#include "scenarios/read/tables/ddl_samples.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/base/check.h"

#define SAMPLES_TRIED 8u

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool pool = {0};
    const char *ddl = text_copy(&pool, (struct bytes){data, size});
    for (uint32_t index = 0; index < SAMPLES_TRIED; index++) {
        const struct bytes spanner = ddl_sample_row(&pool, ddl, "databases/d/tables/t", index);
        const struct bytes postgres = ddl_sample_row(&pool, ddl, "t", index);
        CHECK(spanner.size == 0 || span_is(spanner, '{'));
        CHECK(postgres.size == 0 || span_is(postgres, '{'));
    }
    text_pool_fini(&pool);
    return 0;
}
