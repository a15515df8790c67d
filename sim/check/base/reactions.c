#include "sim/check/base/reactions.h"

#include "sim/check/base/ask.h"
#include "sim/check/base/comparison.h"
#include "sim/os/interrupt.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    FAILURES_SHOWN = 4,
    WITNESSES_TRIED = 3, /* of one call */
};

struct worse_cell {
    const struct cell *cell;
    enum report_reaction before;
};

/* --- A run that shows it ----------------------------------------------------------------------- */

struct repetition {
    struct generator *generator;
    const struct cell *cell;
    json_t *scenario_or_null;
};

static void describe(void *context, uint64_t, struct probe *probe, void *data)
{
    const struct cell *cell = ((const struct repetition *)context)->cell;
    struct sighting *sighting = data;
    sighting->script = cell->script;
    (void)snprintf(probe->name, sizeof probe->name, "checklist: %s", cell->shown.call);
    jobs_describe(cell->job, probe, sighting);
}

static bool take(void *context, uint64_t, const struct stage_outcome *outcome)
{
    struct repetition *repetition = context;
    const struct sighting *sighting = outcome->data;
    if (!outcome->is_lost && sighting->reaction == repetition->cell->shown.reaction) {
        struct probe *probe = memory_take(sizeof *probe);
        *probe = *outcome->probe;
        repetition->scenario_or_null = probe_json(repetition->generator, probe);
        free(probe);
    }
    return false;
}

/* NULL if the cell has another reaction this time, as it may in real time. The caller owns the result. */
static json_t *scenario_or_null(struct stages *stages, const struct cell *cell)
{
    struct repetition repetition = {.generator = stages->generator, .cell = cell};
    (void)!stage_run(stages,
                     &(struct stage_batch){.title = "worse than the base",
                                           .count = 1,
                                           .data_size = sizeof(struct sighting),
                                           .context = &repetition,
                                           .describe = describe,
                                           .choose = script_choose,
                                           .observe = sighting_observe,
                                           .take = take});
    return repetition.scenario_or_null;
}

/* --- The question ------------------------------------------------------------------------------ */

static const char *failure_of(struct text_pool *texts, const struct cell *cell)
{
    return text_format(
        texts, "%s%s", cell->shown.is_lasting ? "lasting " : "", cell->shown.failure);
}

/* The failures of all these cells, other than that of the one that is shown. */
static const char *further_failures(struct text_pool *texts,
                                    const struct worse_cell *cells,
                                    uint32_t count,
                                    const struct cell *shown)
{
    json_t *seen = json_pack("{s:b}", failure_of(texts, shown), true);
    const char *list = "";
    for (uint32_t i = 0; i < count; i++) {
        const char *failure = failure_of(texts, cells[i].cell);
        if (json_object_get(seen, failure) == nullptr) {
            (void)json_object_set_new(seen, failure, json_true());
            list = json_object_size(seen) > FAILURES_SHOWN + 1
                       ? list
                       : text_format(texts, "%s, %s", list, failure);
        }
    }
    const size_t further = json_object_size(seen) - 1;
    json_decref(seen);
    return further == 0
               ? ""
               : text_format(texts,
                             ", also at%s%s",
                             list + strlen(","),
                             further > FAILURES_SHOWN
                                 ? text_format(texts, " and %zu more", further - FAILURES_SHOWN)
                                 : "");
}

static const char *
sentence_of(struct text_pool *texts, const struct worse_cell *cells, uint32_t count, uint32_t index)
{
    const struct report_cell *shown = &cells[index].cell->shown;
    return text_format(
        texts,
        "When %s meets %s %s, the reaction is \"%s\", and the base's was \"%s\".%s",
        shown->call,
        failure_of(texts, cells[index].cell),
        shown->moment,
        report_reaction_name(shown->reaction),
        report_reaction_name(cells[index].before),
        count == 1 ? ""
                   : text_format(texts,
                                 " It is worse in %" PRIu32 " fault cases of the checklist%s.",
                                 count,
                                 further_failures(texts, cells, count, cells[index].cell)));
}

static void ask_about_call(struct check *check, const struct worse_cell *cells, uint32_t count)
{
    struct text_pool *texts = &check->generator->session->texts;
    const char *call = cells[0].cell->shown.call;
    bool has_asked = false;
    for (uint32_t i = 0, tries = 0;
         i < count && tries < WITNESSES_TRIED && !has_asked && !interrupt_is_pending();
         i += 1 + count / WITNESSES_TRIED, tries++) {
        json_t *scenario = scenario_or_null(&check->stages, cells[i].cell);
        has_asked = scenario != nullptr &&
                    base_ask(check,
                             &(struct base_difference){
                                 .subject = text_format(texts, "base-reaction/%s", call),
                                 .sentence = sentence_of(texts, cells, count, i),
                                 .scenario = scenario,
                                 .shows_in_trace = true});
        json_decref(scenario);
    }
}

/* By call. The worst reaction comes first, and then the cell with the fewest faults. */
static int compare_cells(const void *a, const void *b)
{
    const struct cell *left = ((const struct worse_cell *)a)->cell;
    const struct cell *right = ((const struct worse_cell *)b)->cell;
    const int orders[] = {strcmp(left->shown.call, right->shown.call),
                          (int)right->shown.reaction - (int)left->shown.reaction,
                          (int)left->script.aim_count - (int)right->script.aim_count,
                          (int)left->shown.is_lasting - (int)right->shown.is_lasting};
    for (size_t i = 0; i < ARRAY_COUNT(orders); i++) {
        if (orders[i] != 0) {
            return orders[i];
        }
    }
    return (left > right) - (left < right); /* they lie in one array, in the checklist's order */
}

void base_reactions_compare(struct check *check, json_t *reactions_or_null)
{
    const struct buffer *setbacks = &check->comparison_or_null->cells.setbacks;
    struct worse_cell *worse = text_memory(
        &check->generator->session->texts, BUFFER_COUNT(setbacks, struct cell) + 1, sizeof *worse);
    uint32_t count = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(setbacks, struct cell); i++) {
        const struct cell *cell = BUFFER_AT(setbacks, struct cell, i);
        const enum report_reaction before = base_cells_reaction_in(reactions_or_null, &cell->shown);
        if (base_cells_is_worse(cell->shown.reaction, before)) {
            worse[count++] = (struct worse_cell){cell, before};
        }
    }
    qsort(worse, count, sizeof *worse, compare_cells);
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        while (end < count &&
               strcmp(worse[end].cell->shown.call, worse[first].cell->shown.call) == 0) {
            end++;
        }
        ask_about_call(check, worse + first, end - first);
    }
}
