#include "sim/serve/faults/plan.h"

#include "sim/os/seeds.h"
#include "sim/os/words.h"

#include <inttypes.h>

#define SCRIPT_MAX 1024u

/* A lasting outage ends after so many calls or so much time, whichever comes first. */
#define OUTAGE_CALLS         25u
#define OUTAGE_TIME          SECONDS(5)
#define OUTAGE_VIRTUAL_CALLS 200u
#define OUTAGE_VIRTUAL_TIME  MINUTES(15)

struct scripted_fault {
    const char *text;
    const char *point;
    const char *destination_or_null;
    const char *outcome;
    uint64_t occurrence;
    bool has_fired;
    bool was_due;
};

void fault_plan_init(struct fault_plan *plan,
                     const struct served_settings *settings,
                     const struct allocator *allocator)
{
    *plan = (struct fault_plan){.settings = settings};
    map_init(&plan->track_indexes, allocator);
    map_init(&plan->attempts, allocator);
}

void fault_plan_fini(struct fault_plan *plan)
{
    buffer_fini(&plan->fired);
    buffer_fini(&plan->points);
    buffer_fini(&plan->chosen);
    buffer_fini(&plan->script);
    buffer_fini(&plan->outages);
    buffer_fini(&plan->tracks);
    map_fini(&plan->track_indexes);
    map_fini(&plan->attempts);
    text_pool_fini(&plan->texts);
}

/* --- counts ------------------------------------------------------------------------------------ */

uint64_t fault_plan_key(const char *point, const char *destination_or_null)
{
    const uint64_t key = digest_bytes(bytes_of_text(point));
    return destination_or_null == NULL
               ? key
               : digest_fold(key, digest_bytes(bytes_of_text(destination_or_null)));
}

static struct bytes as_key(const uint64_t *number)
{
    return (struct bytes){(const uint8_t *)number, sizeof(*number)};
}

struct fault_track *
fault_plan_track(struct fault_plan *plan, const char *point, const char *destination_or_null)
{
    const uint64_t key = fault_plan_key(point, destination_or_null);
    const uint32_t count = BUFFER_COUNT(&plan->tracks, struct fault_track);
    uint32_t *recent = &plan->recent_tracks[key % ARRAY_COUNT(plan->recent_tracks)];
    if (*recent < count && BUFFER_AT(&plan->tracks, struct fault_track, *recent)->key == key) {
        return BUFFER_AT(&plan->tracks, struct fault_track, *recent);
    }
    uint64_t index = count;
    if (!map_get(&plan->track_indexes, as_key(&key), &index)) {
        const enum err err = map_set(&plan->track_indexes, as_key(&key), index);
        CHECK(err == ERR_OK);
        *BUFFER_ADD(&plan->tracks, struct fault_track) = (struct fault_track){.key = key};
    }
    *recent = (uint32_t)index;
    return BUFFER_AT(&plan->tracks, struct fault_track, (size_t)index);
}

struct fault_track fault_plan_counts(const struct fault_plan *plan, const char *point)
{
    const uint64_t key = fault_plan_key(point, NULL);
    uint64_t index = 0;
    return map_get(&plan->track_indexes, as_key(&key), &index)
               ? *BUFFER_AT(&plan->tracks, struct fault_track, (size_t)index)
               : ((struct fault_track){0});
}

struct occurrence
fault_plan_reach(struct fault_plan *plan, const char *point, const char *destination)
{
    const uint32_t overall = ++fault_plan_track(plan, point, NULL)->count;
    return (struct occurrence){++fault_plan_track(plan, point, destination)->count, overall};
}

static uint64_t payload_key(const struct served_request *request)
{
    return digest_fold(fault_plan_key(request->method->name, NULL), request->payload_digest);
}

/* A retry repeats a faulted payload or, as it may have new timestamps or fewer entries, follows a
 * faulted call. */
static void count_attempt(struct fault_plan *plan, struct served_request *request)
{
    struct fault_track *track = fault_plan_track(plan, request->method->name, request->destination);
    uint64_t attempt = 0;
    if (plan->attempts.count > 0) {
        const uint64_t key = payload_key(request);
        (void)map_get(&plan->attempts, as_key(&key), &attempt);
    }
    request->attempt = attempt > track->streak ? (uint8_t)attempt : track->streak;
    track->streak = 0;
    if (request->attempt == 0) {
        track->first_attempts++;
        fault_plan_track(plan, request->method->name, NULL)->first_attempts++;
    }
}

static void expect_retry(struct fault_plan *plan, const struct served_request *request)
{
    const uint8_t attempt = request->attempt == UINT8_MAX ? UINT8_MAX : request->attempt + 1;
    const uint64_t key = payload_key(request);
    const enum err err = map_set(&plan->attempts, as_key(&key), attempt);
    CHECK(err == ERR_OK);
    fault_plan_track(plan, request->method->name, request->destination)->streak = attempt;
}

/* --- scripts ----------------------------------------------------------------------------------- */

static const char *script_one(struct fault_plan *plan, struct text_pool *scratch, struct bytes text)
{
    struct bytes outcome = text;
    struct bytes number = words_split(&outcome, '=');
    struct bytes destination = words_split(&number, '#');
    const struct bytes point = words_split(&destination, '@');
    const char *allowed = menu_names(scratch, point);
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
        nth + fault_plan_track(plan, fault->point, fault->destination_or_null)->count;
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

static bool is_due(const struct scripted_fault *fault, const struct fault_draw *draw)
{
    const bool is_now = fault->destination_or_null == NULL
                            ? fault->occurrence == draw->occurrence.overall
                            : fault->occurrence == draw->occurrence.at_destination &&
                                  strcmp(fault->destination_or_null, draw->destination) == 0;
    return is_now && !fault->has_fired &&
           (strcmp(fault->point, draw->point) == 0 ||
            (draw->site_or_null != NULL && strcmp(fault->point, draw->site_or_null->name) == 0));
}

static bool has_due(const struct fault_plan *plan, const struct fault_draw *draw)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->script, struct scripted_fault); i++) {
        if (is_due(BUFFER_AT(&plan->script, struct scripted_fault, i), draw)) {
            return true;
        }
    }
    return false;
}

const struct served_fault *fault_plan_scripted(struct fault_plan *plan,
                                               const struct fault_draw *draw,
                                               const struct served_menu *menu)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->script, struct scripted_fault); i++) {
        struct scripted_fault *scripted = BUFFER_AT(&plan->script, struct scripted_fault, i);
        if (!is_due(scripted, draw)) {
            continue;
        }
        const struct served_fault *fault = menu_find(menu, scripted->outcome);
        scripted->was_due = true;
        if (fault != NULL) {
            scripted->has_fired = true;
            return fault;
        }
    }
    return NULL;
}

const char *fault_plan_unfired(const struct fault_plan *plan, struct text_pool *pool)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->script, struct scripted_fault); i++) {
        const struct scripted_fault *fault = BUFFER_AT(&plan->script, struct scripted_fault, i);
        if (!fault->has_fired) {
            return text_format(pool,
                               "the scripted fault %s never fired: %s",
                               fault->text,
                               fault->was_due ? "it does not apply to that call, or to its protocol"
                                              : "the client made too few such calls");
        }
    }
    return NULL;
}

/* --- what fired -------------------------------------------------------------------------------- */

static const char *
text_of(struct fault_plan *plan, const struct fault_draw *draw, const char *name, bool is_alone)
{
    const bool is_named = draw->destination[0] != '\0' && strpbrk(draw->destination, ",#=") == NULL;
    const uint32_t first_attempts =
        fault_plan_track(plan, draw->point, is_named ? draw->destination : NULL)->first_attempts;
    const uint32_t count = is_named ? draw->occurrence.at_destination : draw->occurrence.overall;
    return text_format(&plan->texts,
                       "%s%s%s#%" PRIu32 "=%s",
                       draw->point,
                       is_named ? "@" : "",
                       is_named ? draw->destination : "",
                       is_alone && first_attempts > 0 ? first_attempts : count,
                       name);
}

/* Silence lasts until the client's deadline, which may be all the time that it has for retries. */
static bool is_severe(const struct served_fault *error, const struct served_request *request)
{
    return !request->is_write || request->attempt > 0 || error->fate.burst > 0 ||
           error->obstacle == OBSTACLE_PROFILE ||
           (error->traits & (TRAIT_LASTING | TRAIT_SILENT)) != 0 ||
           (error->failure_or_null != NULL && request->form == FORM_REST);
}

void fault_plan_note(struct fault_plan *plan,
                     const struct fault_draw *draw,
                     const struct served_fault *fault)
{
    struct served_request *request = draw->request;
    const bool is_error =
        fault->family != FAMILY_HARMLESS && fault_kind_is_fault((enum fault_kind)fault->kind);
    const struct fired_fault fired = {
        .text = text_of(plan, draw, fault->name, false),
        .alone = text_of(plan, draw, fault->name, true),
        .point = draw->point,
        .name = fault->name,
        .request = draw->number,
        .kind = fault->kind,
        .is_severe = fault->family == FAMILY_UNUSUAL || (is_error && is_severe(fault, request)),
    };
    *BUFFER_ADD(&plan->fired, struct fired_fault) = fired;
    plan->kind_counts[fault->kind]++;
    if (request->method == NULL || fault->kind == FAULT_READING || fault->kind == FAULT_NONE) {
        return;
    }
    request->is_faulted = true;
    plan->near_end_count += request->is_near_end;
    fault_plan_track(plan, draw->point, draw->destination)->fired++;
    if (!draw->is_call) {
        fault_plan_track(plan, request->method->name, request->destination)->deferred = 0;
    }
    if (is_error) {
        expect_retry(plan, request);
    }
}

uint32_t fault_plan_injected(const struct fault_plan *plan)
{
    return BUFFER_COUNT(&plan->fired, struct fired_fault) - plan->kind_counts[FAULT_READING];
}

/* --- draws ------------------------------------------------------------------------------------- */

void fault_plan_menu(const struct fault_plan *plan,
                     const struct fault_draw *draw,
                     struct served_menu *menu)
{
    if (draw->is_call) {
        menu_of_request(plan->settings, draw->request, menu);
    } else {
        menu_of_site(plan->settings, draw->site_or_null, draw->mask, menu);
    }
}

static void note_point(struct fault_plan *plan, const struct fault_draw *draw)
{
    const struct choice_site *site = draw->is_call ? NULL : draw->site_or_null;
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->points, struct fault_point); i++) {
        struct fault_point *point = BUFFER_AT(&plan->points, struct fault_point, i);
        if (point->site_or_null == site &&
            (site != NULL || point->request.method == draw->request->method)) {
            point->mask |= draw->mask;
            return;
        }
    }
    *BUFFER_ADD(&plan->points, struct fault_point) =
        (struct fault_point){site, draw->mask, *draw->request};
}

/* A history holds the search's choices as lines of "POINT#N=FAULT", so that it replays whatever the
 * search of a later release would choose. */
static const struct served_fault *
pick_dictated(struct fault_plan *plan, const struct fault_draw *draw, struct served_menu *menu)
{
    struct text_pool texts = {0};
    const char *start =
        text_format(&texts, "%s#%" PRIu32 "=", draw->point, draw->occurrence.overall);
    const struct served_fault *fault = NULL;
    for (struct bytes rest = plan->dictated; rest.size > 0 && fault == NULL;) {
        struct bytes line = words_split(&rest, '\n');
        if (words_skip(&line, start)) {
            fault_plan_menu(plan, draw, menu);
            fault = menu_find(menu, text_copy(&texts, line));
        }
    }
    text_pool_fini(&texts);
    return fault;
}

static const struct served_fault *
pick_searched(struct fault_plan *plan, const struct fault_draw *draw, struct served_menu *menu)
{
    if (plan->settings->is_replay) {
        return plan->dictated.size == 0 ? NULL : pick_dictated(plan, draw, menu);
    }
    if ((!plan->draws && plan->trial_or_null == NULL) || draw->request->method == NULL) {
        return NULL;
    }
    note_point(plan, draw);
    const struct served_fault *fault = search_pick(plan, draw, menu);
    if (fault != NULL) {
        buffer_append(&plan->chosen,
                      bytes_of_text(text_format(&plan->texts,
                                                "%s#%" PRIu32 "=%s\n",
                                                draw->point,
                                                draw->occurrence.overall,
                                                fault->name)));
    }
    return fault;
}

static struct served_fault
pick(struct fault_plan *plan, const struct fault_draw *draw, bool searches)
{
    struct served_menu menu;
    const struct served_fault *fault = NULL;
    if (has_due(plan, draw)) {
        fault_plan_menu(plan, draw, &menu);
        fault = fault_plan_scripted(plan, draw, &menu);
    }
    if (fault == NULL && searches) {
        fault = pick_searched(plan, draw, &menu);
    }
    if (fault == NULL) {
        return (struct served_fault){0};
    }
    fault_plan_note(plan, draw, fault);
    return *fault;
}

static struct fault_outage *
outage_of(const struct fault_plan *plan, const struct port_method *method, nanos now)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->outages, struct fault_outage); i++) {
        struct fault_outage *outage = BUFFER_AT(&plan->outages, struct fault_outage, i);
        if (outage->method == method && outage->calls_left > 0 && now < outage->until) {
            return outage;
        }
    }
    return NULL;
}

static void start_outage(struct fault_plan *plan,
                         const struct served_fault *fault,
                         const struct port_method *method,
                         nanos now)
{
    struct fault_outage outage = {*fault, method, fault->fate.burst, TIME_NEVER};
    if ((fault->traits & TRAIT_LASTING) != 0) {
        const bool is_free = plan->settings->has_virtual_time;
        outage.calls_left = is_free ? OUTAGE_VIRTUAL_CALLS : OUTAGE_CALLS;
        outage.until = now + (is_free ? OUTAGE_VIRTUAL_TIME : OUTAGE_TIME);
    }
    if (outage.calls_left > 0) {
        *BUFFER_ADD(&plan->outages, struct fault_outage) = outage;
    }
}

struct served_fault
fault_plan_call(struct fault_plan *plan, struct served_request *request, uint32_t number, nanos now)
{
    const struct fate_menu *own =
        menu_of_model(served_services[request->service]->model, request->method);
    const struct fault_draw draw = {.point = request->method->name,
                                    .destination = request->destination,
                                    .site_or_null = own == NULL ? NULL : own->site,
                                    .is_call = true,
                                    .occurrence = request->occurrence,
                                    .request = request,
                                    .number = number};
    count_attempt(plan, request);
    struct fault_outage *outage = outage_of(plan, request->method, now);
    const struct served_fault fault = pick(plan, &draw, outage == NULL);
    if (fault.name == NULL && outage != NULL) {
        outage->calls_left--;
        request->is_faulted = true;
        expect_retry(plan, request);
        return outage->fault;
    }
    start_outage(plan, &fault, request->method, now);
    return fault;
}

uint32_t fault_plan_weighted(const struct choice_site *site, uint32_t mask, uint64_t random)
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

uint32_t fault_plan_of_kind(const struct choice_site *site, uint32_t mask, enum fault_kind kind)
{
    uint32_t result = 1;
    for (uint32_t i = 1; i < site->outcome_count; i++) {
        result |= site->outcomes[i].kind == kind ? mask & UINT32_C(1) << i : 0;
    }
    return result;
}

uint32_t fault_plan_pick(struct fault_plan *plan,
                         struct served_request *request,
                         uint32_t number,
                         const struct choice_site *site,
                         uint32_t mask)
{
    if (plan->settings->redraws_faults) {
        return seeds_0_2_pick(plan, request, number, site, mask);
    }
    struct fault_draw draw = {.point = site->name,
                              .destination = request->method == NULL ? "" : request->destination,
                              .site_or_null = site,
                              .mask = mask,
                              .request = request,
                              .number = number};
    draw.occurrence = fault_plan_reach(plan, draw.point, draw.destination);
    const struct served_fault fault = pick(plan, &draw, true);
    if (fault.name != NULL || !request->is_faulted) {
        return fault.outcome;
    }
    /* The details of a fault, such as where a stream breaks, follow the seed in a script too. */
    return fault_plan_weighted(site,
                               fault_plan_of_kind(site, mask, FAULT_NONE),
                               digest_fold(digest_fold(digest_mix(plan->settings->seed), site->key),
                                           request->occurrence.at_destination));
}

void fault_plan_heal(struct fault_plan *plan)
{
    plan->draws = false;
    plan->trial_or_null = NULL;
    plan->outages.size = 0;
}
