/* Any bytes are either a list of distinct findings with reasons, or refused in one line. */
#include "sim/sweep/accepted.h"
#include "sim/tests/fuzz/target.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    struct accepted accepted;
    const char *problem = accepted_parse(&texts, (struct bytes){data, size}, &accepted);
    CHECK(problem == NULL || (accepted.count == 0 && strchr(problem, '\n') == NULL));
    for (uint32_t i = 0; i < accepted.count; i++) {
        CHECK(accepted_find(&accepted, accepted.entries[i].cause) == i);
        CHECK(accepted.entries[i].reason[0] != '\0');
    }
    text_pool_fini(&texts);
    return 0;
}
