#include "sim/core/link/call_site.h"

#include "sim/core/link/link_internal.h"
#include "sinks/base/digest.h"

#include <string.h>

struct link_statement {
    uint32_t number;
    const char *shape;
    const struct link_statement *next_or_null;
};

static uint64_t fold_text(uint64_t digest, const char *text)
{
    return text[0] == '\0' ? digest : digest_fold(digest, digest_bytes(bytes_of_text(text)));
}

static const char *keep(struct world *world, const char *text)
{
    return memcpy(arena_take(world->arena, strlen(text) + 1), text, strlen(text) + 1);
}

struct call_site_key call_site_plain_key(const struct failure_call *call)
{
    const uint64_t role = digest_fold(digest_mix(call->service), lane_kind_of(call->sender));
    const uint64_t digest = fold_text(digest_fold(role, call->resource), call->name);
    return (struct call_site_key){digest, digest, digest};
}

const struct call_site *call_site_of(const struct world *world, uint32_t request)
{
    const struct call_site **site =
        arena_array_find(&world->link->sites.by_request, request, sizeof(struct call_site *));
    return site == NULL ? NULL : *site;
}

const struct call_site *call_site_first(const struct world *world)
{
    return world->link->sites.first_or_null;
}

void call_site_see_stream(struct world *world, uint32_t request, uint32_t message_count)
{
    struct call_site *const *site =
        arena_array_find(&world->link->sites.by_request, request, sizeof(struct call_site *));
    if (site != NULL && *site != NULL && message_count > (*site)->longest_stream) {
        (*site)->longest_stream = message_count;
        (*site)->longest_request = request;
    }
}

uint32_t call_site_number(const char *shape)
{
    return (uint32_t)fold_text(0, shape);
}

static const char *shape_of(const struct link_sites *sites, uint32_t number)
{
    const struct link_statement *known = sites->statements_or_null;
    while (known != NULL && known->number != number) {
        known = known->next_or_null;
    }
    return known == NULL ? "" : known->shape;
}

void call_site_see_statement(struct world *world, const char *shape)
{
    struct link_sites *sites = &world->link->sites;
    const uint32_t number = call_site_number(shape);
    if (number != 0 && sites->count < CALL_SITES_MAX && shape_of(sites, number)[0] == '\0') {
        struct link_statement *added = arena_take(world->arena, sizeof *added);
        *added = (struct link_statement){number, keep(world, shape), sites->statements_or_null};
        sites->statements_or_null = added;
    }
}

void call_site_run_statement(struct world *world, uint32_t number)
{
    world->link->sites.running = number;
}

void link_site_note(struct link *link, const struct link_call *call)
{
    struct link_sites *sites = &link->sites;
    struct world *world = link->world;
    const struct failure_wire *wire = call->wire_or_null;
    struct call_site site = {
        .call = link_failure_call(link, call),
        .statement = sites->running != 0 ? shape_of(sites, sites->running) : wire->statement,
        .code = wire->code,
        .choice_count = world->choice->recorded.count,
    };
    sites->running = 0;
    site.key = call_site_plain_key(&site.call);
    site.key.statement = fold_text(site.key.call, site.statement);
    site.key.code = fold_text(site.key.statement, site.code);
    struct call_site **place = &sites->first_or_null;
    while (*place != NULL && (*place)->key.code != site.key.code) {
        place = &(*place)->next_or_null;
    }
    if (*place == NULL && sites->count < CALL_SITES_MAX) {
        site.statement = keep(world, site.statement);
        site.code = keep(world, site.code);
        *place = memcpy(arena_take(world->arena, sizeof site), &site, sizeof site);
        sites->count++;
    }
    struct call_site **of_request =
        arena_array_at(&sites->by_request, world->arena, call->request, sizeof(struct call_site *));
    *of_request = *place;
}
