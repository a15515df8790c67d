#include "sim/hosted/engines/engines.h"

#include "sim/hosted/engines/connect.h"

const struct hosted_engine *engine_of(const struct options *options, const char *name)
{
    /* Flink is last, because it claims any name that comes with a class path. */
    static const struct hosted_engine *const engines[] = {
        &engine_python, &engine_connect, &engine_flink};
    for (size_t i = 0; i < ARRAY_COUNT(engines); i++) {
        if (engines[i]->claims(options, name)) {
            return engines[i];
        }
    }
    return NULL;
}
