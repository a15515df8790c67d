/* Each line is a request as METHOD TARGET BODY. It gets a success, or an error in JSON. */
#include "sim/os/words.h"
#include "sim/tests/fuzz/target.h"
#include "sim/worker/surroundings/schema_registry.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool pool = {0};
    struct schema_registry registry = {0};
    for (struct bytes rest = {data, size}; rest.size > 0;) {
        struct bytes line = words_split(&rest, '\n');
        struct responder_request request = {.authority = "registry"};
        request.method = text_copy(&pool, words_split(&line, ' '));
        request.target = text_copy(&pool, words_split(&line, ' '));
        request.body = line;
        struct http_response response = schema_registry_respond(&registry, &pool, request, &pool);
        CHECK(response.status == 200 || words_skip(&response.body, "{\"error_code\":"));
    }
    text_pool_fini(&pool);
    return 0;
}
