/* A history of 0.2.0 holds its seed but not its faults, so they are drawn again exactly as that
 * release drew them: through the link's own sites, and among the outcomes that existed then. */
#include "sim/serve/faults/plan.h"

#define BURST_MAX     3u
#define DELAY_SITE    "link.latency"
#define DELAY_OUTCOME 2u /* ten_times */

static uint32_t outcomes_of_0_2(const struct choice_site *site)
{
    static const struct {
        const char *name;
        uint8_t count;
    } sites[] = {
#define X(name, count) {name, count},
#include "sim/serve/faults/sites_0_2.def"
#undef X
    };
    for (size_t i = 0; i < ARRAY_COUNT(sites); i++) {
        if (strcmp(sites[i].name, site->name) == 0) {
            return (UINT32_C(1) << sites[i].count) - 1;
        }
    }
    return strncmp(site->name, "link.", strlen("link.")) == 0 ? CHOICE_ALL : 1;
}

static bool is_transient(const struct fate *fate)
{
    const uint32_t codes = PORT_CODE_BIT(PORT_OK) | PORT_CODE_BIT(PORT_UNAVAILABLE) |
                           PORT_CODE_BIT(PORT_DEADLINE_EXCEEDED) |
                           PORT_CODE_BIT(PORT_RESOURCE_EXHAUSTED) | PORT_CODE_BIT(PORT_ABORTED) |
                           PORT_CODE_BIT(PORT_INTERNAL);
    return (codes & PORT_CODE_BIT(fate->code)) != 0 && fate->action != FATE_WRAPPED &&
           fate->burst <= BURST_MAX;
}

static uint32_t transient_faults(const struct fault_draw *draw, const struct fate *fates_or_null)
{
    uint32_t mask = 0;
    for (uint32_t i = 1; i < draw->site_or_null->outcome_count; i++) {
        const enum fault_kind kind = (enum fault_kind)draw->site_or_null->outcomes[i].kind;
        if ((kind == FAULT_ORDER || fault_kind_is_fault(kind)) &&
            (fates_or_null == NULL || is_transient(&fates_or_null[i]))) {
            mask |= draw->mask & UINT32_C(1) << i;
        }
    }
    return mask;
}

static uint32_t pick_seeded(const struct fault_draw *draw,
                            const struct fate *fates_or_null,
                            bool is_delay,
                            uint64_t site_seed)
{
    const struct choice_site *site = draw->site_or_null;
    const uint64_t nth = draw->occurrence.at_destination;
    const uint64_t random =
        digest_fold(digest_fold(site_seed, fault_plan_key(draw->point, draw->destination)), nth);
    const uint32_t readings = fault_plan_of_kind(site, draw->mask, FAULT_READING);
    if (readings != 1) {
        return fault_plan_weighted(site, readings, site_seed);
    }
    if (random % (nth + 4) >= (fates_or_null != NULL ? 2u : 1u)) {
        return 0;
    }
    if (is_delay) {
        return (draw->mask >> DELAY_OUTCOME & 1) * DELAY_OUTCOME;
    }
    return fault_plan_weighted(site, transient_faults(draw, fates_or_null), random);
}

uint32_t seeds_0_2_pick(struct fault_plan *plan,
                        struct served_request *request,
                        uint32_t number,
                        const struct choice_site *site,
                        uint32_t mask)
{
    if (!plan->draws && plan->script.size == 0) {
        return 0;
    }
    const struct fate_menu *own =
        request->method == NULL
            ? NULL
            : menu_of_model(served_services[request->service]->model, request->method);
    const struct fate *fates = own != NULL && own->site == site ? own->fates : NULL;
    const bool is_delay = request->method != NULL && strcmp(site->name, DELAY_SITE) == 0;
    const bool is_call = request->method != NULL && (is_delay || fates != NULL);
    struct fault_draw draw = {
        .point = is_call ? request->method->name : site->name,
        .destination = request->method == NULL ? "" : request->destination,
        .site_or_null = site,
        .mask = mask & outcomes_of_0_2(site) & (is_delay ? 1 | 1 << DELAY_OUTCOME : CHOICE_ALL),
        .is_call = is_call,
        .request = request,
        .number = number,
    };
    draw.occurrence =
        is_call ? request->occurrence : fault_plan_reach(plan, draw.point, draw.destination);
    struct served_menu menu;
    menu_of_site(plan->settings, site, draw.mask, &menu);
    if (is_delay) {
        menu.items[0].name = "delayed";
    }
    const uint64_t site_seed = digest_fold(digest_mix(plan->settings->seed), site->key);
    const struct served_fault *fault = fault_plan_scripted(plan, &draw, &menu);
    if (fault == NULL && plan->draws && request->is_write) {
        const uint32_t value = pick_seeded(&draw, fates, is_delay, site_seed);
        for (uint32_t i = 0; i < menu.count; i++) {
            fault = menu.items[i].outcome == value ? &menu.items[i] : fault;
        }
    }
    if (fault != NULL) {
        fault_plan_note(plan, &draw, fault);
        return fault->outcome;
    }
    return request->is_write
               ? fault_plan_weighted(site,
                                     fault_plan_of_kind(site, draw.mask, FAULT_NONE),
                                     digest_fold(site_seed, request->occurrence.at_destination))
               : 0;
}
