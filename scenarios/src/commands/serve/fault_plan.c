/* Scripted and seeded faults. */
#include "scenarios/src/commands/serve/fault_plan.h"

#include "scenarios/src/base/seeds.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/services/served.h"

#include <inttypes.h>

#define SCRIPT_MAX       1024u
#define SEEDED_BURST_MAX 3u /* a longer outage costs minutes of real backoff */

/* The link's latency is offered as one more outcome of every method. */
#define DELAYED       "delayed"
#define DELAY_SITE    "link.latency"
#define DELAY_OUTCOME "ten_times"

struct scripted_fault {
    const char *text;
    const char *point;
    const char *destination_or_null;
    const char *outcome;
    uint64_t occurrence;
    bool has_fired;
};

struct draw {
    const struct choice_site *site;
    const struct fate *fates_or_null;
    bool is_delay;
    uint32_t mask;
    const char *point;
    const char *destination;
    struct occurrence occurrence;
};

void fault_plan_init(struct fault_plan *plan, const struct allocator *allocator)
{
    *plan = (struct fault_plan){0};
    map_init(&plan->counts, allocator);
}

void fault_plan_fini(struct fault_plan *plan)
{
    buffer_fini(&plan->fired);
    buffer_fini(&plan->script);
    map_fini(&plan->counts);
    text_pool_fini(&plan->texts);
}

static uint64_t key_of(const char *point, const char *destination_or_null)
{
    const uint64_t key = digest_bytes(bytes_of_text(point));
    return destination_or_null == NULL
               ? key
               : digest_fold(key, digest_bytes(bytes_of_text(destination_or_null)));
}

static uint32_t add_to_count(struct fault_plan *plan, uint64_t key, uint32_t added)
{
    const struct bytes name = {(const uint8_t *)&key, sizeof(key)};
    uint64_t count = 0;
    (void)map_get(&plan->counts, name, &count);
    const enum err err = map_set(&plan->counts, name, count + added);
    CHECK(err == ERR_OK);
    return (uint32_t)(count + added);
}

struct occurrence
fault_plan_reach(struct fault_plan *plan, const char *point, const char *destination)
{
    const uint32_t overall = add_to_count(plan, key_of(point, NULL), 1);
    return (struct occurrence){add_to_count(plan, key_of(point, destination), 1), overall};
}

static const struct fate_menu *menu_of(const struct model_type *model,
                                       const struct port_method *method)
{
    for (size_t i = 0; i < model->fate_count; i++) {
        if (model->fates[i].method == method) {
            return &model->fates[i];
        }
    }
    return NULL;
}

/* --- scripts ----------------------------------------------------------------------------------- */

static const char *
add_outcomes(struct text_pool *scratch, const char *list, const struct choice_site *site)
{
    for (uint32_t i = 1; i < site->outcome_count; i++) {
        list = text_format(scratch, "%s %s", list, site->outcomes[i].name);
    }
    return list;
}

/* Each after a space. Two services may have a method of the same name. */
static const char *outcomes_of(struct text_pool *scratch, struct bytes point)
{
    const char *list = "";
    for (uint32_t service = 0; service < SERVED_COUNT; service++) {
        const struct model_type *model = served_services[service]->model;
        for (size_t i = 0; i < model->site_count; i++) {
            if (words_equal(point, model->sites[i].name)) {
                return add_outcomes(scratch, "", &model->sites[i]);
            }
        }
        for (size_t i = 0; i < model->service->method_count; i++) {
            if (words_equal(point, model->service->methods[i]->name)) {
                const struct fate_menu *menu = menu_of(model, model->service->methods[i]);
                list = list[0] == '\0' ? " " DELAYED : list;
                list = menu == NULL ? list : add_outcomes(scratch, list, menu->site);
            }
        }
    }
    return list;
}

static const char *script_one(struct fault_plan *plan, struct text_pool *scratch, struct bytes text)
{
    struct bytes outcome = text;
    struct bytes number = words_split(&outcome, '=');
    struct bytes destination = words_split(&number, '#');
    const struct bytes point = words_split(&destination, '@');
    const char *allowed = outcomes_of(scratch, point);
    uint64_t nth = 1;
    if (outcome.size == 0 ||
        (number.size > 0 && number_parse(text_copy(scratch, number), &nth) != ERR_OK) || nth == 0 ||
        nth > UINT32_MAX) {
        return "expected METHOD[@DESTINATION][#N]=FAULT with N from 1, as in "
               "CreateTask#3=answer_lost";
    }
    if (allowed[0] == '\0') {
        return "no served model has such a method or site";
    }
    if (!words_contain(allowed, outcome)) {
        return text_format(scratch, "no such fault; allowed:%s", allowed);
    }
    if (BUFFER_COUNT(&plan->script, struct scripted_fault) == SCRIPT_MAX) {
        return text_format(scratch, "a run takes at most %u scripted faults", SCRIPT_MAX);
    }
    struct scripted_fault *fault = BUFFER_ADD(&plan->script, struct scripted_fault);
    *fault = (struct scripted_fault){
        .text = words_printable(&plan->texts, text),
        .point = text_copy(&plan->texts, point),
        .destination_or_null = destination.size == 0 ? NULL : text_copy(&plan->texts, destination),
        .outcome = text_copy(&plan->texts, outcome),
    };
    fault->occurrence =
        nth + add_to_count(plan, key_of(fault->point, fault->destination_or_null), 0);
    return NULL;
}

const char *fault_plan_script(struct fault_plan *plan, struct text_pool *scratch, struct bytes list)
{
    const size_t size = plan->script.size;
    while (list.size > 0) {
        (void)words_skip(&list, " ");
        const struct bytes text = words_split(&list, ',');
        const char *problem = script_one(plan, scratch, text);
        if (problem != NULL) {
            plan->script.size = size;
            return text_format(scratch, "\"%s\": %s", words_printable(scratch, text), problem);
        }
    }
    return NULL;
}

/* 0 if the draw does not offer it. */
static uint32_t offered(const struct draw *draw, const char *name)
{
    if (draw->is_delay) {
        name = strcmp(name, DELAYED) == 0 ? DELAY_OUTCOME : "";
    }
    for (uint32_t i = 1; i < draw->site->outcome_count; i++) {
        if ((draw->mask >> i & 1) != 0 && strcmp(draw->site->outcomes[i].name, name) == 0) {
            return i;
        }
    }
    return 0;
}

static bool is_due(const struct scripted_fault *fault, const struct draw *draw)
{
    const bool is_now = fault->destination_or_null == NULL
                            ? fault->occurrence == draw->occurrence.overall
                            : fault->occurrence == draw->occurrence.at_destination &&
                                  strcmp(fault->destination_or_null, draw->destination) == 0;
    return is_now &&
           (strcmp(fault->point, draw->point) == 0 || strcmp(fault->point, draw->site->name) == 0);
}

static uint32_t pick_scripted(struct fault_plan *plan, const struct draw *draw)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->script, struct scripted_fault); i++) {
        struct scripted_fault *fault = BUFFER_AT(&plan->script, struct scripted_fault, i);
        const uint32_t value =
            !fault->has_fired && is_due(fault, draw) ? offered(draw, fault->outcome) : 0;
        if (value != 0) {
            fault->has_fired = true;
            return value;
        }
    }
    return 0;
}

/* --- seeds ------------------------------------------------------------------------------------- */

/* A seed injects only what a client is expected to recover from. Wrapped errors arise inside
 * client libraries, so a server cannot send them. */
static bool is_transient(const struct fate *fate)
{
    const uint32_t codes = PORT_CODE_BIT(PORT_OK) | PORT_CODE_BIT(PORT_UNAVAILABLE) |
                           PORT_CODE_BIT(PORT_DEADLINE_EXCEEDED) |
                           PORT_CODE_BIT(PORT_RESOURCE_EXHAUSTED) | PORT_CODE_BIT(PORT_ABORTED) |
                           PORT_CODE_BIT(PORT_INTERNAL);
    return (codes & PORT_CODE_BIT(fate->code)) != 0 && fate->action != FATE_WRAPPED &&
           fate->burst <= SEEDED_BURST_MAX;
}

static uint32_t pick_weighted(const struct choice_site *site, uint32_t mask, uint64_t random)
{
    uint32_t chosen = 0;
    uint64_t total = 0;
    for (uint32_t i = 0; i < site->outcome_count; i++) {
        const uint32_t weight = (mask >> i & 1) * site->outcomes[i].weight;
        total += weight;
        if (weight > 0 && digest_fold(random, i) % total < weight) {
            chosen = i;
        }
    }
    return chosen;
}

static uint32_t outcomes_of_kind(const struct draw *draw, enum fault_kind kind)
{
    uint32_t mask = 1;
    for (uint32_t i = 1; i < draw->site->outcome_count; i++) {
        mask |= draw->site->outcomes[i].kind == kind ? draw->mask & UINT32_C(1) << i : 0;
    }
    return mask;
}

static uint32_t transient_faults(const struct draw *draw)
{
    uint32_t mask = 0;
    for (uint32_t i = 1; i < draw->site->outcome_count; i++) {
        const enum fault_kind kind = (enum fault_kind)draw->site->outcomes[i].kind;
        if ((kind == FAULT_ORDER || fault_kind_is_fault(kind)) &&
            (draw->fates_or_null == NULL || is_transient(&draw->fates_or_null[i]))) {
            mask |= draw->mask & UINT32_C(1) << i;
        }
    }
    return mask;
}

/* The length of a run is not known in advance. The n-th call fails with probability 2 / (n + 4), so
 * each tenfold stretch of a run gets about as many faults: 2 in 10 calls, 15 in 10,000. Delays and
 * the faults inside a model come half as often. */
static uint32_t pick_seeded(const struct draw *draw, uint64_t site_seed)
{
    const uint64_t nth = draw->occurrence.at_destination;
    const uint64_t random =
        digest_fold(digest_fold(site_seed, key_of(draw->point, draw->destination)), nth);
    const uint32_t interpretations = outcomes_of_kind(draw, FAULT_READING);
    if (interpretations != 1) {
        return pick_weighted(draw->site, interpretations, site_seed);
    }
    if (random % (nth + 4) >= (draw->fates_or_null != NULL ? 2u : 1u)) {
        return 0;
    }
    return draw->is_delay ? offered(draw, DELAYED)
                          : pick_weighted(draw->site, transient_faults(draw), random);
}

/* --- draws ------------------------------------------------------------------------------------- */

static void
note_fired(struct fault_plan *plan, const struct draw *draw, uint32_t request, uint32_t value)
{
    const struct choice_outcome *outcome = &draw->site->outcomes[value];
    const bool is_named = draw->destination[0] != '\0' && strpbrk(draw->destination, ",#=") == NULL;
    *BUFFER_ADD(&plan->fired, struct fired_fault) = (struct fired_fault){
        .text = text_format(&plan->texts,
                            "%s%s%s#%" PRIu32 "=%s",
                            draw->point,
                            is_named ? "@" : "",
                            is_named ? draw->destination : "",
                            is_named ? draw->occurrence.at_destination : draw->occurrence.overall,
                            draw->is_delay ? DELAYED : outcome->name),
        .request = request,
        .kind = outcome->kind,
    };
}

uint32_t fault_plan_pick(struct fault_plan *plan,
                         const struct served_request *request,
                         uint32_t number,
                         const struct choice_site *site,
                         uint32_t mask)
{
    if (!plan->draws && plan->script.size == 0) {
        return 0;
    }
    struct draw draw = {.site = site, .mask = mask, .point = site->name, .destination = ""};
    if (request->method != NULL) {
        const struct fate_menu *menu =
            menu_of(served_services[request->service]->model, request->method);
        draw.fates_or_null = menu != NULL && menu->site == site ? menu->fates : NULL;
        draw.is_delay = strcmp(site->name, DELAY_SITE) == 0;
        draw.destination = request->destination;
        if (draw.is_delay || draw.fates_or_null != NULL) {
            draw.point = request->method->name;
        }
    }
    draw.occurrence = draw.point == site->name
                          ? fault_plan_reach(plan, draw.point, draw.destination)
                          : request->occurrence;
    const uint64_t site_seed = digest_fold(digest_mix(plan->seed), site->key);
    uint32_t value = pick_scripted(plan, &draw);
    if (value == 0 && plan->draws && request->is_write) {
        value = pick_seeded(&draw, site_seed);
    }
    if (value != 0) {
        note_fired(plan, &draw, number, value);
        return value;
    }
    /* The details of a fault, such as how late it is, follow the seed in a script too. */
    return request->is_write
               ? pick_weighted(site,
                               outcomes_of_kind(&draw, FAULT_NONE),
                               digest_fold(site_seed, request->occurrence.at_destination))
               : 0;
}

const char *fault_plan_unfired(const struct fault_plan *plan)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->script, struct scripted_fault); i++) {
        const struct scripted_fault *fault = BUFFER_AT(&plan->script, struct scripted_fault, i);
        if (!fault->has_fired) {
            return fault->text;
        }
    }
    return NULL;
}

uint32_t fault_plan_injected(const struct fault_plan *plan)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->fired, struct fired_fault); i++) {
        count += BUFFER_AT(&plan->fired, struct fired_fault, i)->kind != FAULT_READING;
    }
    return count;
}
