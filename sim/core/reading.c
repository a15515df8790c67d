#include "sim/core/reading.h"

#include "sim/core/audit.h"

#include <string.h>

void reading_attach(struct world *world, const struct reading_rules *rules)
{
    world->reading_or_null = arena_take_zeroed(world->arena, sizeof(struct reading_state));
    world->reading_or_null->rules = rules;
    world->keeps_envelopes = rules->keeps_envelopes;
}

static const void *keep(struct world *world, const void *data, size_t size)
{
    return size == 0 ? NULL : memcpy(arena_take(world->arena, size), data, size);
}

struct model_content
reading_add_pack(struct world *world, uint64_t digest, struct reading_pack pack)
{
    struct reading_state *reading = world->reading_or_null;
    pack.rows = keep(world, pack.rows, (pack.count + pack.withdrawn_count) * sizeof(*pack.rows));
    if (pack.unreadable_or_null != NULL) {
        pack.unreadable_or_null =
            keep(world, pack.unreadable_or_null, strlen(pack.unreadable_or_null) + 1);
    }
    struct reading_pack *place =
        arena_array_at(&reading->packs, world->arena, ++reading->pack_count, sizeof(pack));
    *place = pack;
    return (struct model_content){.pack = reading->pack_count, .digest = digest};
}

struct model_content
reading_content_of(const struct model_env *env, struct bytes value, uint64_t digest)
{
    const struct reading_rules *rules = env->world->reading_or_null->rules;
    struct audit *audit = audit_watching_or_null(env->world);
    if (audit != NULL && value.size > 0) {
        return audit->type->content_of(audit, env->service, value, digest);
    }
    return value.size > 0 && (env->service == rules->service || rules->reads_all_services)
               ? rules->content_of(rules->context, env->world, value, digest)
               : (struct model_content){.digest = digest};
}

struct reading_pack reading_pack_of(const struct world *world, const struct model_content *content)
{
    if (content->pack == 0) {
        return (struct reading_pack){.rows = content, .count = content->digest != 0};
    }
    const struct reading_pack *pack =
        arena_array_find(&world->reading_or_null->packs, content->pack, sizeof(*pack));
    CHECK(pack != NULL);
    struct reading_pack found = *pack;
    if (found.closest != 0) {
        found.rows = content;
        found.count = 1;
    }
    return found;
}

bool reading_has_stray(const struct world *world, const struct model_content *content)
{
    const struct reading_pack pack = reading_pack_of(world, content);
    bool has = false;
    for (uint32_t i = 0; i < pack.count; i++) {
        has |= pack.rows[i].record == 0;
    }
    return has;
}

void reading_explain(const struct world *world, uint64_t digest, struct byte_writer *writer)
{
    const struct world_stray *stray = world->reading_or_null == NULL ? NULL : world->strays;
    while (stray != NULL && stray->digest != digest) {
        stray = stray->next;
    }
    if (stray != NULL) {
        const struct reading_rules *rules = world->reading_or_null->rules;
        rules->explain(rules->context, stray->text, writer);
    }
}

bool reading_is_left_to_reader(const struct model_env *env)
{
    const struct reading_state *reading = env->world->reading_or_null;
    return reading != NULL && reading->conclude_or_null != NULL &&
           env->service == reading->rules->service;
}

bool reading_is_reader_calling(const struct world *world)
{
    return world->reading_or_null != NULL && world->reading_or_null->is_reader_calling;
}

void reading_see_request(const struct model_env *env, const struct model_request *request)
{
    struct reading_state *reading = env->world->reading_or_null;
    if (reading_is_left_to_reader(env) && !reading->is_reader_calling) {
        reading->has_new_request = true;
        reading->last_request = *request;
        reading->last_request.payload = NULL;
    }
}

void reading_conclude(const struct world *world)
{
    const struct reading_state *reading = world->reading_or_null;
    if (reading != NULL && reading->conclude_or_null != NULL) {
        reading->conclude_or_null(reading->conclude_context);
    }
}
