/* Any JSON is either the description of a hosted sink, whose rows then have keys of their own, or is
 * refused with a reason. The same bytes are read as the start of its program, and as a response to a push. */
#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/load/json_rows.h"
#include "sim/process/child/program.h"
#include "sim/tests/fuzz/target.h"
#include "sim/worker/push_request.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    struct hosted_type type;
    CHECK(program_kind_of((struct bytes){data, size}) <= PROGRAM_RELOCATABLE);
    CHECK(push_request_status((struct bytes){data, size}, true) != 0);
    json_t *hello = json_loadb((const char *)data, size, 0, NULL);
    if (hosted_type_read(&texts, hello, &type) == NULL) {
        const struct bytes first = hosted_row_make(&texts, &type, (struct hosted_sample){0}, 1);
        const struct bytes second = hosted_row_pad(
            &texts, hosted_row_make(&texts, &type, (struct hosted_sample){0}, 2), type.padding, 40);
        CHECK(span_parse(first).size == first.size);
        CHECK(span_parse(second).size == second.size);
        CHECK(!bytes_equal(json_row_field(first, type.key.name),
                           json_row_field(second, type.key.name)));
        (void)hosted_rows_schema(&texts, &type, type.key, type.rows, type.row_count);
    }
    json_decref(hello);
    text_pool_fini(&texts);
    return 0;
}
