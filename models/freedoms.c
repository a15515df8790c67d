#include "models/freedoms.h"

#include "sim/core/link/failure.h"

#include <string.h>

static bool is_named(const struct failure *failure_or_null, const char *name)
{
    return failure_or_null != NULL && strcmp(failure_or_null->name, name) == 0;
}

struct freedom freedom_draw(const struct model_env *env, uint32_t count)
{
    struct freedom freedom = {.count = count};
    if (env->world->served && count > 0) {
        const struct failure *drawn = failure_draw(env->world, count == 1 ? AT_READ : AT_ITEMS);
        freedom.count = is_named(drawn, "short_page") ? count / 2 : freedom.count;
        freedom.count = is_named(drawn, "empty_page") ? 0 : freedom.count;
        freedom.is_reversed = drawn != NULL && freedom.count == count;
    }
    return freedom;
}

struct freedom freedom_draw_look_up(const struct model_env *env, uint32_t count, uint32_t found)
{
    struct freedom freedom = freedom_draw(env, count);
    if (env->world->served && !freedom.is_reversed && found > 0 && found < count) {
        freedom.is_reversed = failure_draw(env->world, AT_MIXED) != NULL;
    }
    return freedom;
}

struct freedom freedom_draw_order(const struct model_env *env, uint32_t count)
{
    return (struct freedom){
        count, count > 1 && env->world->served && failure_draw(env->world, AT_UNORDERED) != NULL};
}
