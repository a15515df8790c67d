/* Any bytes are YAML or JSON, or are refused in one line. What was read survives being printed as JSON. */
#include "scenarios/read/workers/descriptions/described.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/base/check.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    struct document file = {.texts = &texts, .path = "input"};
    const struct document_node *all = document_parse(&file, (struct bytes){data, size});
    for (const struct document_node *root = document_first(&file, all, DOCUMENT_LIST); root != NULL;
         root = root->next) {
        if (root->kind != DOCUMENT_SCALAR) {
            const char *json = document_json(&file, root);
            struct document again = {.texts = &texts, .path = "again"};
            const struct document_node *read = document_parse_one(&again, bytes_of_text(json));
            CHECK(read == NULL || strcmp(document_json(&again, read), json) == 0);
        }
    }
    struct described source = described_default(false);
    described_function(&file, all, &source);
    CHECK(file.problem_or_null == NULL || strchr(file.problem_or_null, '\n') == NULL);
    text_pool_fini(&texts);
    return 0;
}
