#include "sim/worker/surroundings/asker.h"

#include "models/wire/rest/http_route.h"
#include "scenarios/read/contracts/sites.h"
#include "sim/core/link/later_steps.h"
#include "sim/os/words.h"

const struct failure *asker_draw(const struct asker *asker, const char *step)
{
    return asker->world_or_null == NULL
               ? NULL
               : failure_draw_at_source(
                     asker->world_or_null,
                     (struct source_step){
                         step, asker->reader.lane, asker->reader.attempt, asker->now, 0});
}

enum registry_fate asker_draw_registry(const struct asker *asker)
{
    struct world *world = asker->world_or_null;
    if (world == NULL) {
        return REGISTRY_AT_ONCE;
    }
    const enum registry_fate fate = (enum registry_fate)fault_pick(
        world->fault, &hosted_sites[HOSTED_SITE_REGISTRY], lane_make(LANE_RUN, 0), CHOICE_ALL);
    if (fate != REGISTRY_AT_ONCE) {
        const struct source_step step = {
            .sender = asker->reader.lane, .attempt = asker->reader.attempt, .now = asker->now};
        failure_note_look_up(world, step, fate == REGISTRY_SLOW ? LOOK_UP_DELAY : 0);
    }
    return fate;
}

struct bytes asker_parameter(const struct asker *asker, struct bytes *rest, const char *name)
{
    while (rest->size > 0) {
        const struct bytes value = http_parameter(asker->texts, words_split(rest, '&'), name);
        if (value.size > 0) {
            return value;
        }
    }
    return (struct bytes){0};
}

struct http_response asker_error(const struct asker *asker, enum port_code code, const char *why)
{
    const uint32_t status = service_http_status(code);
    const struct rpc_status error = {.code = (int32_t)code, .message = bytes_of_text(why)};
    return http_json(asker->texts, status, service_http_error(status, &error));
}
