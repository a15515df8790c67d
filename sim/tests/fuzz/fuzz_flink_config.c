/* Any bytes are either Flink settings or refused in one line. */
#include "scenarios/read/flink/settings.h"
#include "sim/tests/fuzz/target.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    struct flink_settings settings = {0};
    const char *problem = flink_settings_parse(&texts, (struct bytes){data, size}, true, &settings);
    CHECK(problem != NULL ? strchr(problem, '\n') == NULL
                          : strstr(settings.report, " -> ") != NULL);
    text_pool_fini(&texts);
    return 0;
}
