#include "sim/claims/timing/measured.h"

#include "sim/check/sql_job.h"
#include "sim/check/stages/stage.h"
#include "sim/check/subject.h"
#include "sim/check/trial_run/fit.h"
#include "sim/check/windows/plot.h"
#include "sim/claims/timing/orderings.h"
#include "sim/hosted/engines/sql.h"
#include "sim/sweep/output.h"
#include "sim/sweep/result_page.h"

#include <inttypes.h>
#include <stdlib.h>

struct measurement {
    const char *title;
    struct report_windows *report;
};

static bool write_json(const void *context, FILE *file)
{
    const struct measurement *measurement = context;
    json_t *root = json_pack("{s:i,s:[{s:o,s:o}]}",
                             "schema",
                             1,
                             "timing",
                             "scenario",
                             window_text_json(measurement->title),
                             "windows",
                             json_loads(measurement->report->json, 0, NULL));
    const bool is_written =
        root != NULL && json_dumpf(root, file, JSON_INDENT(2)) == 0 && fputc('\n', file) != EOF;
    json_decref(root);
    return is_written;
}

static bool write_page(const void *context, FILE *file)
{
    const struct measurement *measurement = context;
    return report_windows_page(file, measurement->title, measurement->report);
}

static enum status publish(const struct windows *windows, struct report_windows *report)
{
    const struct generator *generator = windows->job.generator;
    struct session *session = generator->session;
    const struct options *options = session->options;
    const struct measurement measurement = {
        text_format(&session->texts, "timing/%s", generator->settings.sink->name), report};
    (void)printf("%s: %" PRIu64 " runs\n", measurement.title, windows->job.runs);
    report_windows_text(stdout, report);
    report->svg_or_null = options->html == NULL ? NULL : window_plot_svg(windows);
    enum status status = options->plots == NULL ? STATUS_OK : window_plot_write(windows);
    status = status_worse(
        status, output_whole("--html", result_page_path(session), &measurement, write_page));
    return status_worse(status, output_whole("--json", options->json, &measurement, write_json));
}

static enum status verdict_of(const struct windows *windows, int64_t least_margin)
{
    const struct options *options = windows->job.generator->session->options;
    bool survives = true;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const struct window *window = &windows->items[i];
        if (window->limit_count > 0) {
            survives &= window->safe_up_to >= options->survive;
            least_margin =
                window_margin(window) < least_margin ? window_margin(window) : least_margin;
        }
    }
    if (!survives || (options->given[OPTION_FAIL_UNDER] && least_margin < options->fail_under)) {
        return STATUS_BROKEN;
    }
    const struct stages *stages = windows->job.stages;
    if (stages_are_over(stages) ||
        summary_breaks(stages->summary, UINT64_C(1) << SUMMARY_ORACLE_CRASH) ||
        windows_fall_short_of(windows, options->survive > 0 ? options->survive : 1)) {
        complain("timing: some delays could not be measured; sinkproof check may say why");
        return STATUS_BROKEN;
    }
    return STATUS_OK;
}

static enum status measure(struct stages *stages)
{
    struct windows *windows = windows_measure(stages, true);
    struct window_report report;
    window_report_init(&report, windows, true);
    const int64_t least_margin = orderings_search(&windows->job, &report);
    struct report_windows *result = window_report_finish(&report);
    if (windows->job.status != STATUS_OK) {
        return windows->job.status;
    }
    const enum status status = publish(windows, result);
    return status_worse(status, verdict_of(windows, least_margin));
}

static enum status prepare(struct generator *generator, struct stages *stages)
{
    const char *obstacle = window_job_obstacle(generator);
    if (obstacle != NULL) {
        complain("timing: there are no recovery windows, because %s", obstacle);
        return STATUS_USAGE;
    }
    enum status status = output_check(generator->session->options->json);
    status = status == STATUS_OK ? result_page_check(generator->session) : status;
    const struct accepted *none = text_memory(&generator->session->texts, 1, sizeof *none);
    status = status == STATUS_OK ? stages_open(stages, generator, none) : status;
    return status == STATUS_OK ? fit_stage(stages) : status;
}

static enum status measure_named(const struct options *options, struct sql_outcome *outcome_or_null)
{
    struct check_subject *subject = memory_take(sizeof *subject);
    struct stages stages = {0};
    enum status status = check_subject_open(subject, "timing", options);
    status = status == STATUS_OK ? prepare(&subject->generator, &stages) : status;
    status = status == STATUS_OK ? measure(&stages) : status;
    sql_job_keep_status(outcome_or_null, status, "measured");
    stages_close(&stages);
    check_subject_close(subject);
    free(subject);
    return status;
}

enum status timing_measure(const struct options *options)
{
    return sql_is_file(options->arguments[0]) ? sql_job_check(options, measure_named)
                                              : measure_named(options, NULL);
}
