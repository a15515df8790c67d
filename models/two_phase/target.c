/* Journalling, listings and replies for the models of two-phase commit targets. */
#include "models/two_phase/target.h"

#include "sim/core/reading.h"
#include "sinks/base/digest.h"

#include <string.h>

const char *const target_causes[] = {
    "none", "committed", "aborted", "timed_out", "heuristic", "disconnected", NULL};

void target_enter(struct target *target, const struct model_request *request_or_null)
{
    target->request_or_null = request_or_null;
    target->name_count = 0;
    target->digest = digest_fold(target->digest, world_now(target->env.world));
    if (request_or_null != NULL) {
        const struct port_method *method = request_or_null->method;
        target->digest = digest_fold(target->digest + method->id,
                                     port_digest(method->request, request_or_null->payload));
    }
}

void *target_take(const struct target *target, size_t size)
{
    return arena_take_zeroed(target->env.world->arena, size);
}

uint32_t target_child(const struct target *target, struct bytes parent, struct bytes child)
{
    struct world *world = target->env.world;
    const size_t size = parent.size + 1 + child.size;
    struct byte_writer name;
    byte_writer_init(&name, arena_take_recycled(world->arena, size), size);
    byte_writer_bytes(&name, parent);
    byte_writer_u8(&name, '/');
    byte_writer_bytes(&name, child);
    const uint32_t resource = world_resource(world, byte_writer_view(&name));
    arena_give_recycled(world->arena, name.data, size);
    return resource;
}

uint32_t target_pick(struct target *target, const struct choice_site *site, uint32_t wanted)
{
    struct world *world = target->env.world;
    if (reading_is_reader_calling(world)) {
        return 0;
    }
    const uint32_t outcome =
        fault_pick(world->fault, site, world->nodes[target->env.node].lane, wanted);
    target->digest = digest_fold(target->digest, outcome);
    return outcome;
}

void target_note(const struct target *target,
                 enum journal_kind kind,
                 uint32_t resource,
                 enum target_cause cause)
{
    const struct model_effect effect = {
        .kind = (uint8_t)kind,
        .code = (uint8_t)cause,
        .resource = resource,
        .generation = 1,
        .request_or_null = cause <= TARGET_ABORTED ? target->request_or_null : NULL,
    };
    model_note(&target->env, &effect);
}

void target_list(struct target *target, uint32_t resource, struct bytes prefix)
{
    const struct bytes name = world_resource_name(target->env.world, resource);
    if (name.size < prefix.size || !bytes_equal((struct bytes){name.data, prefix.size}, prefix)) {
        return;
    }
    if (target->name_count == target->name_capacity) {
        target->name_capacity = 2 * target->name_capacity + 8;
        struct bytes *names = target_take(target, target->name_capacity * sizeof(*names));
        if (target->name_count > 0) {
            memcpy(names, target->names, target->name_count * sizeof(*names));
        }
        target->names = names;
    }
    target->names[target->name_count] = name;
    target->name_count++;
}

void target_reply(const struct target *target,
                  struct model_replies *replies,
                  enum port_code code,
                  const void *response)
{
    const bool responds = code == PORT_OK && target->request_or_null->method->response != NULL;
    model_reply(replies, code, responds ? response : NULL);
}

void target_fail(struct model_replies *replies,
                 enum port_code code,
                 uint16_t reason,
                 const char *name)
{
    (void)model_fail(replies, code, "%s", name);
    replies->items[replies->count - 1].status.causes[0].reason = reason;
}

uint64_t target_digest(const void *state)
{
    const struct target *target = state;
    return target->digest;
}
