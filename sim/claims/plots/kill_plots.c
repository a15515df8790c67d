#include "sim/claims/plots/kill_plots.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/claims/plots/plot_points.h"
#include "sim/sweep/command.h"

#include <inttypes.h>
#include <stdlib.h>

/* From the runs that each bug needed, the bugs that are killed within so many runs. */
static void accumulate(uint64_t *runs, size_t killed, struct points *points)
{
    qsort(runs, killed, sizeof *runs, points_compare);
    for (size_t i = 0; i < killed; i++) {
        if (i == 0) {
            points_add(points, runs[0], 0);
        }
        if (i + 1 == killed || runs[i] != runs[i + 1]) {
            points_add(points, runs[i], i + 1);
        }
    }
}

enum status
kill_plots_of_records(struct session *session, const struct report_mutant *records, size_t count)
{
    struct plotting plotting;
    const enum status status = plotting_open(&plotting, session);
    if (status != STATUS_OK) {
        return status;
    }
    uint64_t *runs = text_memory(&session->texts, count + 1, sizeof *runs);
    size_t judged = 0;
    size_t killed = 0;
    for (size_t i = 0; i < count; i++) {
        /* A unit test judges without runs. */
        if (records[i].scenario[0] == '\0') {
            continue;
        }
        judged++;
        if (records[i].killed) {
            runs[killed++] = records[i].runs_to_kill;
        }
    }
    struct points points = {0};
    accumulate(runs, killed, &points);
    const struct report_series series =
        points_series(&points,
                      text_format(&session->texts, "seeds: %zu of %zu killed", killed, judged),
                      REPORT_SERIES_STEPS);
    const struct report_plot plot = {
        .name = "runs-to-kill",
        .title = "Runs to kill: planted bugs that are killed within so many runs",
        .subtitle = "each in the scenario, the profile and by the oracle that its patch names",
        .facts = text_format(&session->texts,
                             "version %s, digest of the clauses 0x%016" PRIx64,
                             SINKPROOF_VERSION,
                             catalogue_clause_digest()),
        .x = {.label = "runs", .unit = "runs", .shown = "", .shown_size = 1, .log_base = 10},
        .y = {.label = "planted bugs killed", .unit = "mutants", .shown = "", .shown_size = 1},
        .series = &series,
        .series_count = 1,
    };
    plotting_add(&plotting, &plot);
    plotting_close(&plotting);
    points_free(&points, 1);
    return plotting.status;
}
