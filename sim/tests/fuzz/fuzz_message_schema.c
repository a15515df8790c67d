/* The first line is a sample, and the rest a schema. They give a message, or one line of complaint. */
#include "scenarios/read/workers/binary/schema.h"
#include "sim/os/words.h"
#include "sim/tests/fuzz/target.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool pool = {0};
    struct bytes content = {data, size};
    struct bytes sample = words_split(&content, '\n');
    struct message_schema schema = {0};
    const char *problem = message_schema_read(&pool, content, "", &schema);
    problem = problem != NULL ? problem : message_schema_encode(&pool, &schema, &sample);
    CHECK(problem == NULL || strchr(problem, '\n') == NULL);
    text_pool_fini(&pool);
    return 0;
}
