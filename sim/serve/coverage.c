#include "sim/serve/coverage.h"

static struct fault_pair *find(const struct coverage *coverage, const char *point, const char *name)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&coverage->pairs, struct fault_pair); i++) {
        struct fault_pair *pair = BUFFER_AT(&coverage->pairs, struct fault_pair, i);
        if (strcmp(pair->point, point) == 0 && strcmp(pair->name, name) == 0) {
            return pair;
        }
    }
    return NULL;
}

static const struct served_fault *first_alike(const struct served_menu *menu,
                                              const struct served_fault *fault)
{
    for (const struct served_fault *other = menu->items; other < fault; other++) {
        if (other->obstacle == fault->obstacle && menu_faults_are_alike(other, fault)) {
            return other;
        }
    }
    return fault;
}

static bool has_fired(const struct fault_plan *plan, const char *point, const char *name)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&plan->fired, struct fired_fault); i++) {
        const struct fired_fault *fault = BUFFER_AT(&plan->fired, struct fired_fault, i);
        if (strcmp(fault->point, point) == 0 && strcmp(fault->name, name) == 0) {
            return true;
        }
    }
    return false;
}

static void
add_point(struct coverage *coverage, const struct backend *backend, const struct fault_point *point)
{
    const char *name =
        point->site_or_null != NULL ? point->site_or_null->name : point->request.method->name;
    struct served_menu menu;
    if (point->site_or_null != NULL) {
        menu_of_site(backend->settings, point->site_or_null, point->mask, &menu);
    } else {
        menu_of_request(backend->settings, &point->request, &menu);
    }
    for (uint32_t i = 0; i < menu.count; i++) {
        const struct served_fault *fault = first_alike(&menu, &menu.items[i]);
        if (fault->family == FAMILY_NONE) {
            continue;
        }
        if (find(coverage, name, fault->name) == NULL) {
            *BUFFER_ADD(&coverage->pairs, struct fault_pair) =
                (struct fault_pair){.point = name,
                                    .name = fault->name,
                                    .learned = fault_plan_counts(&backend->plan, name),
                                    .family = fault->family,
                                    .obstacle = fault->obstacle,
                                    .is_write = point->request.is_write};
        }
        find(coverage, name, fault->name)->is_tried |=
            has_fired(&backend->plan, name, menu.items[i].name);
    }
}

void coverage_add(struct coverage *coverage, const struct backend *backend)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&backend->plan.points, struct fault_point); i++) {
        add_point(coverage, backend, BUFFER_AT(&backend->plan.points, struct fault_point, i));
    }
}

/* The faults of a point that were tried, or else those with this obstacle. */
static const char *names_of(const struct coverage *coverage,
                            const char *point,
                            bool is_tried,
                            uint32_t obstacle,
                            struct text_pool *pool)
{
    struct lines names = {0};
    for (uint32_t i = 0; i < BUFFER_COUNT(&coverage->pairs, struct fault_pair); i++) {
        const struct fault_pair *pair = BUFFER_AT(&coverage->pairs, struct fault_pair, i);
        if (strcmp(pair->point, point) == 0 && pair->is_tried == is_tried &&
            (is_tried || pair->obstacle == obstacle)) {
            lines_add(&names, pool, pair->name);
        }
    }
    return lines_join(names, pool, " ");
}

/* Points with the same faults share a line. */
static void describe_state(const struct coverage *coverage,
                           struct lines points,
                           uint32_t state,
                           struct text_pool *pool,
                           struct lines *lines)
{
    static const char *const titles[OBSTACLE_COUNT + 1] = {
        "tried",
        [1 + OBSTACLE_NONE] = "not tried",
        [1 + OBSTACLE_PROFILE] = "left out by --profile",
        [1 + OBSTACLE_KINDS] = "left out by the scenario's fault kinds",
        [1 + OBSTACLE_SLOW] = "left out without --virtual-time",
    };
    struct lines lists = {0};
    for (size_t i = 0; i < points.count; i++) {
        lines_add(&lists, pool, names_of(coverage, points.items[i], state == 0, state - 1, pool));
    }
    for (size_t i = 0; i < lists.count; i++) {
        if (lists.items[i][0] == '\0' ||
            lines_contain((struct lines){lists.items, i}, lists.items[i])) {
            continue;
        }
        struct lines sharing = {0};
        for (size_t k = i; k < lists.count; k++) {
            if (strcmp(lists.items[k], lists.items[i]) == 0) {
                lines_add(&sharing, pool, points.items[k]);
            }
        }
        lines_add(lines,
                  pool,
                  text_format(pool,
                              "%s: %s: %s",
                              titles[state],
                              lines_join(sharing, pool, ", "),
                              lists.items[i]));
    }
}

struct lines coverage_describe(const struct coverage *coverage, struct text_pool *pool)
{
    struct lines points = {0};
    struct lines lines = {0};
    for (uint32_t i = 0; i < BUFFER_COUNT(&coverage->pairs, struct fault_pair); i++) {
        const char *point = BUFFER_AT(&coverage->pairs, struct fault_pair, i)->point;
        if (!lines_contain(points, point)) {
            lines_add(&points, pool, point);
        }
    }
    for (uint32_t state = 0; state <= OBSTACLE_COUNT; state++) {
        describe_state(coverage, points, state, pool, &lines);
    }
    return lines;
}

void coverage_fini(struct coverage *coverage)
{
    buffer_fini(&coverage->pairs);
}
