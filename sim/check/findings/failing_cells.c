#include "sim/check/findings/failing_cells.h"

#include "scenarios/read/contracts/type.h"

#include <string.h>

static bool has_cell(const struct failing_cell *list_or_null, const struct summary_finding *finding)
{
    for (const struct failing_cell *cell = list_or_null; cell != NULL; cell = cell->next_or_null) {
        if (strcmp(cell->cause, finding->cause) == 0 &&
            strcmp(cell->triggers.text, finding->triggers.text) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns the probe of a new cell for the caller to fill, or NULL if no cell is needed. */
static struct probe *add(struct stages *stages, const struct summary_finding *finding)
{
    const struct hosted_type *type = hosted_type_of(stages->generator->settings.sink);
    if (type == NULL || !type->declared.has_settings || finding->cause[0] == '\0' ||
        has_cell(stages->failing_cells_or_null, finding)) {
        return NULL;
    }
    struct failing_cell *cell = text_memory(&stages->generator->session->texts, 1, sizeof *cell);
    memcpy(cell->cause, finding->cause, sizeof cell->cause);
    cell->triggers = finding->triggers;
    cell->next_or_null = stages->failing_cells_or_null;
    stages->failing_cells_or_null = cell;
    return &cell->probe;
}

void failing_cells_add(struct stages *stages, const struct probe *probe, const struct summary *run)
{
    for (uint32_t i = 0; i < run->finding_count; i++) {
        struct probe *added = add(stages, &run->findings[i]);
        if (added != NULL) {
            *added = *probe;
        }
    }
}

void failing_cells_add_seed(struct stages *stages,
                            const struct summary_finding *finding,
                            const struct tape *tape)
{
    struct probe *added = tape->count <= PROBE_CHOICES_MAX ? add(stages, finding) : NULL;
    if (added != NULL) {
        added->seed = finding->seed;
        added->choice_count = tape->count;
        memcpy(added->choices, tape->entries, tape->count * sizeof *tape->entries);
    }
}

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)data;
    *probe = ((const struct failing_cell *)context)[index].probe;
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    struct failing_cell *cell = (struct failing_cell *)context + index;
    for (uint32_t i = 0; i < outcome->summary->finding_count; i++) {
        cell->still_fails |= strcmp(outcome->summary->findings[i].cause, cell->cause) == 0;
    }
    return false;
}

enum status failing_cells_run(struct stages *stages, struct failing_cell *cells, size_t count)
{
    const struct stage_batch batch = {.title = "failing fault cases",
                                      .count = count,
                                      .context = cells,
                                      .describe = describe,
                                      .take = take};
    return stage_run(stages, &batch);
}
