#include "models/other_job.h"

#include <string.h>

/* Where the last part of a path starts, behind any mark of a hidden file. */
static size_t start_of_prefix(struct bytes name)
{
    size_t start = name.size;
    while (start > 0 && name.data[start - 1] != '/') {
        start--;
    }
    while (start < name.size && (name.data[start] == '.' || name.data[start] == '_')) {
        start++;
    }
    return start;
}

uint32_t other_job_resource(const struct model_env *env, struct bytes own_name, uint32_t index)
{
    static const char *const insertions[OTHER_JOB_NAME_COUNT] = {"other-", "2", "-other"};
    CHECK(index < OTHER_JOB_NAME_COUNT);
    size_t cut = start_of_prefix(own_name);
    while (index > 0 && cut < own_name.size && own_name.data[cut] != '-') {
        cut++;
    }
    /* Without a dash, a longer name could be one of the sink's own later ones. */
    const char *insertion = index == 1 && cut == own_name.size ? "_other" : insertions[index];
    const size_t size = own_name.size + strlen(insertion);
    struct byte_writer name;
    byte_writer_init(&name, arena_take(env->world->arena, size), size);
    byte_writer_bytes(&name, (struct bytes){own_name.data, cut});
    byte_writer_text(&name, insertion);
    byte_writer_bytes(&name, (struct bytes){own_name.data + cut, own_name.size - cut});
    const struct model_effect effect = {
        .kind = WORLD_FOREIGN,
        .resource = world_resource(env->world, byte_writer_view(&name)),
    };
    model_note(env, &effect);
    return effect.resource;
}
