#include "sim/check/checklist/recovery.h"

#include "scenarios/read/contracts/sites.h"
#include "sinks/base/digest.h"

#define HANDLERS_MAX     8u
#define HANDLERS_OF_SITE 4u
#define STEPS_MAX        4u /* of a handler, up to its retry */
#define TABLES_MAX       7u
#define CROWD_PLACES     3u

/* A request that a handler makes, with a point for each table of failures. */
struct step {
    struct point points[TABLES_MAX];
    uint32_t point_count;
    const struct known_site *site;
};

struct handler {
    const struct cell *cell;
    uint64_t digest;
    struct step steps[STEPS_MAX];
    uint32_t step_count;
    bool is_pressed;
};

/* A request that is in flight together with others of its call. */
struct crowd {
    const struct small_job *job;
    struct point point;
    const struct known_site *site;
};

void recovery_fini(struct recovery *recovery)
{
    buffer_fini(&recovery->handlers);
    buffer_fini(&recovery->crowds);
}

/* --- what the runs show ------------------------------------------------------------------------ */

void recovery_see_job(struct recovery *recovery,
                      const struct cells *cells,
                      const struct small_job *job,
                      const struct sighting *sighting)
{
    for (uint32_t i = 0; job->is_crowded && i < sighting->point_count; i++) {
        const struct point *point = &sighting->points[i];
        const struct known_site *site = sites_find(&cells->sites, point->origin);
        if (point->table_or_null != NULL && point->has_company && site != NULL) {
            *BUFFER_ADD(&recovery->crowds, struct crowd) = (struct crowd){job, *point, site};
        }
    }
}

static void add_points(struct step *step, const struct sighting *sighting, uint32_t request)
{
    for (uint32_t i = 0; i < sighting->point_count && step->point_count < TABLES_MAX; i++) {
        const struct point *point = &sighting->points[i];
        if (point->table_or_null != NULL && point->call.request == request) {
            step->points[step->point_count++] = *point;
        }
    }
}

static void
list_steps(struct handler *handler, const struct cells *cells, const struct sighting *sighting)
{
    const struct failure_call *failed = &sighting->script.aims[0].point.call;
    uint32_t last = sighting->hit_request;
    for (uint32_t i = 0; i < sighting->point_count && handler->step_count < STEPS_MAX; i++) {
        const struct point *point = &sighting->points[i];
        const struct known_site *site = sites_find(&cells->sites, point->origin);
        if (point->table_or_null == NULL || !point->is_after_faults || site == NULL ||
            point->call.request <= last) {
            continue;
        }
        last = point->call.request;
        handler->steps[handler->step_count].site = site;
        add_points(&handler->steps[handler->step_count++], sighting, last);
        handler->digest = digest_fold(handler->digest, point->origin.code);
        if (script_is_same_call(&point->call, failed)) {
            return;
        }
    }
}

/* Jitter seldom changes the number of digits. */
static uint32_t magnitude_of(nanos pause)
{
    uint32_t digits = 0;
    for (nanos rest = pause / MS(100); rest > 0; rest /= 10) {
        digits++;
    }
    return digits;
}

/* A mistake in a handler loses no rows that the failed request has stored all the same. */
static bool has_effect(const struct cell *cell)
{
    const struct aim *aim = &cell->script.aims[0];
    return aim->point.table_or_null->failures[aim->outcome - 1].effect != APPLIED_NO;
}

void recovery_see_cell(struct recovery *recovery,
                       const struct cells *cells,
                       const struct cell *cell,
                       const struct sighting *sighting)
{
    const bool has_retried = sighting->reaction == REACTION_RETRIED;
    if (!cell->is_first || cell->script.aim_count != 1 || sighting->hit_request == 0 ||
        sighting->finding[0] != '\0' ||
        (!has_retried && sighting->reaction != REACTION_FAILED_JOB)) {
        return;
    }
    struct handler handler = {
        .cell = cell,
        .digest = digest_fold(cell->site_or_null->label.key.code, sighting->reaction)};
    if (has_retried) {
        handler.digest = digest_fold(handler.digest, magnitude_of(sighting->pause));
        list_steps(&handler, cells, sighting);
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(&recovery->handlers, struct handler); i++) {
        struct handler *known = BUFFER_AT(&recovery->handlers, struct handler, i);
        if (known->digest == handler.digest) {
            *known = has_effect(known->cell) && !has_effect(cell) && !known->is_pressed ? handler
                                                                                        : *known;
            return;
        }
    }
    *BUFFER_ADD(&recovery->handlers, struct handler) = handler;
}

/* --- cells ------------------------------------------------------------------------------------- */

static struct cell pressed(const struct handler *handler)
{
    struct cell cell = *handler->cell;
    cell.rank = RANK_PRESSING;
    cell.is_first = false;
    cell.is_broad = false;
    cell.is_last = true;
    return cell;
}

static bool can_meet(const struct crowd *crowd, const struct cell *cell)
{
    const struct aim *aim = &cell->script.aims[0];
    const struct point *point = &crowd->point;
    return crowd->site == cell->site_or_null && point->table_or_null == aim->point.table_or_null &&
           (point->mask >> aim->outcome & 1) != 0;
}

static void add_in_crowd(struct cells *cells, struct cell cell, uint32_t place, const char *order)
{
    static const char *const moments[CROWD_PLACES] = {
        "at an early request", "at a middle request", "at a late request"};
    cell.script.thread_order =
        script_outcome(&hosted_sites[HOSTED_SITE_THREADS], CHOICE_ALL, order);
    cell.shown.moment = moments[place];
    cell.shown.variant =
        cell.script.thread_order == 0
            ? cell.job->name
            : text_format(cells->texts, "%s and the thread order %s", cell.job->name, order);
    cells_add_own(cells, &cell);
}

/* Each place gives the delayed threads another interleaving. */
static void
add_crowds(const struct recovery *recovery, struct cells *cells, const struct handler *handler)
{
    const uint32_t all = BUFFER_COUNT(&recovery->crowds, struct crowd);
    uint32_t count = 0;
    for (uint32_t i = 0; i < all; i++) {
        count += can_meet(BUFFER_AT(&recovery->crowds, struct crowd, i), handler->cell) ? 1 : 0;
    }
    for (uint32_t i = 0, seen = 0, place = 0; i < all && place < CROWD_PLACES; i++) {
        const struct crowd *crowd = BUFFER_AT(&recovery->crowds, struct crowd, i);
        if (!can_meet(crowd, handler->cell) || seen++ < place * count / CROWD_PLACES) {
            continue;
        }
        struct cell cell = pressed(handler);
        cell.job = crowd->job;
        cell.script = (struct script){
            .polls_singly = true,
            .aim_count = 1,
            .aims = {{.point = crowd->point, .outcome = handler->cell->script.aims[0].outcome}}};
        if (place == 0) {
            add_in_crowd(cells, cell, place, "first_ready");
            add_in_crowd(cells, cell, place, "woken_first");
            add_in_crowd(cells, cell, place, "preempted");
        }
        add_in_crowd(cells, cell, place++, "delayed");
    }
}

static void add_second_failure(struct cells *cells,
                               const struct handler *handler,
                               const struct known_site *site,
                               struct aim aim)
{
    const struct failure *failure = &aim.point.table_or_null->failures[aim.outcome - 1];
    const struct report_cell *first = &handler->cell->shown;
    struct cell cell = pressed(handler);
    cell.script.aims[cell.script.aim_count++] = aim;
    cell.site_or_null = site;
    cell.gravity = cells_gravity_of(failure);
    cell.shown.call = sites_call_name(cells->texts, cell.job->is_of_worker, &aim.point.call);
    cell.shown.site = site->label.text;
    cell.shown.failure = failure->name;
    cell.shown.seen = failure->seen;
    cell.shown.moment = "during a recovery";
    cell.shown.variant = text_format(cells->texts, "after %s of %s", first->failure, first->call);
    cells_add_own(cells, &cell);
}

/* Its first final failure, its first ambiguous one, and the one that the handler is dealing with. */
static void
add_second_failures(struct cells *cells, const struct handler *handler, const struct step *step)
{
    const struct aim *first = &handler->cell->script.aims[0];
    bool has_gravity[GRAVITY_AMBIGUOUS + 1] = {[GRAVITY_OTHER] = true};
    for (const struct point *point = step->points; point < step->points + step->point_count;
         point++) {
        const struct failure_table *table = point->table_or_null;
        for (uint32_t outcome = 1; outcome <= table->count; outcome++) {
            const struct failure *failure = &table->failures[outcome - 1];
            const bool is_same = table == first->point.table_or_null && outcome == first->outcome;
            if ((point->mask >> outcome & 1) != 0 && (failure->traits & FAILURE_ON_REQUEST) == 0 &&
                (is_same || !has_gravity[cells_gravity_of(failure)])) {
                has_gravity[cells_gravity_of(failure)] = true;
                add_second_failure(
                    cells, handler, step->site, (struct aim){.point = *point, .outcome = outcome});
            }
        }
    }
}

static uint32_t count_pressed(const struct recovery *recovery, const struct known_site *site)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&recovery->handlers, struct handler); i++) {
        const struct handler *handler = BUFFER_AT(&recovery->handlers, struct handler, i);
        count += handler->is_pressed && handler->cell->site_or_null == site ? 1 : 0;
    }
    return count;
}

/* A client library retries at once from the same place. More steps mean more of the sink's own code. */
static struct handler *longest_or_null(const struct recovery *recovery)
{
    struct handler *best = NULL;
    for (uint32_t i = 0; i < BUFFER_COUNT(&recovery->handlers, struct handler); i++) {
        struct handler *handler = BUFFER_AT(&recovery->handlers, struct handler, i);
        if (!handler->is_pressed && (best == NULL || handler->step_count > best->step_count) &&
            count_pressed(recovery, handler->cell->site_or_null) < HANDLERS_OF_SITE) {
            best = handler;
        }
    }
    return best;
}

void recovery_press(struct recovery *recovery, struct cells *cells)
{
    for (uint32_t count = 0; count < HANDLERS_MAX; count++) {
        struct handler *handler = longest_or_null(recovery);
        if (handler == NULL) {
            return;
        }
        handler->is_pressed = true;
        add_crowds(recovery, cells, handler);
        if (handler->step_count > 0) {
            add_second_failures(cells, handler, &handler->steps[0]);
            add_second_failures(cells, handler, &handler->steps[handler->step_count - 1]);
        }
    }
}
