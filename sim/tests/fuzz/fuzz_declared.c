/* Any bytes are the settings of a subscription or a queue, or a setup file, or are refused in one line. */
#include "scenarios/read/workers/descriptions/described.h"
#include "scenarios/read/workers/descriptions/setup_file.h"
#include "sim/tests/fuzz/target.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    struct document parsed = {.texts = &texts, .path = "input"};
    const struct document_node *all = document_parse(&parsed, (struct bytes){data, size});
    struct document files[] = {parsed, parsed, parsed};
    struct described queue = described_default(true);
    (void)described_subscriptions(&files[0], all);
    described_queue(&files[1], all, "", &queue);
    /* No input may open a file. */
    if (strstr(document_json(&parsed, all), "\"file\"") == NULL) {
        (void)setup_file_read(&files[2], all, "p");
    }
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        CHECK(files[i].problem_or_null == NULL || strchr(files[i].problem_or_null, '\n') == NULL);
    }
    text_pool_fini(&texts);
    return 0;
}
