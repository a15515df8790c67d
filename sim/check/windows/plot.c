#include "sim/check/windows/plot.h"

#include "sim/check/windows/words.h"
#include "sim/os/files.h"
#include "sim/os/temporary_folder.h"
#include "sim/sweep/plotting.h"

#include <inttypes.h>
#include <string.h>

/* Okabe and Ito's, like those of the other plots. */
static const char *const colours[WINDOW_OUTCOME_COUNT] = {
    [WINDOW_NOT_REACHED] = "#eeeeee",
    [WINDOW_SAFE] = "#009e73",
    [WINDOW_UNKNOWN] = "#bbbbbb",
    [WINDOW_STOPS] = "#56b4e9",
    [WINDOW_CORRUPTS] = "#f0e442",
    [WINDOW_DUPLICATES] = "#e69f00",
    [WINDOW_STOPS_AND_LOSES] = "#cc79a7",
    [WINDOW_LOSES] = "#d55e00",
};

struct picture {
    const struct windows *windows;
    const char *name; /* of plotting_name, which needs no quoting */
};

/* A kind of delay that the job lacks has no row. */
static uint32_t rows_before(const struct windows *windows, uint32_t index)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < index; i++) {
        count += !window_job_lacks(&windows->job, windows->items[i].kind);
    }
    return count;
}

/* A band has a probe's outcome up to the next probe. An unsafe end is drawn to the edge, and a safe band ends
 * at the limit of the source. */
static bool write_table(const void *context, FILE *file)
{
    const struct windows *windows = ((const struct picture *)context)->windows;
    (void)fputs("# row\tdelay\tprobe_ms\tnext_ms\toutcome\n", file);
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const struct curve *curve = &windows->items[i].curve;
        for (uint32_t k = 0; k < curve->count; k++) {
            const enum window_outcome outcome = curve_outcome(curve, k);
            const nanos last = outcome == WINDOW_SAFE ? curve->points[k].value : windows->longest;
            const struct source_limit *limit = &windows->items[i].source;
            const nanos end =
                outcome == WINDOW_SAFE && limit->id_or_null != NULL ? limit->length : TIME_NEVER;
            const nanos next = k + 1 < curve->count ? curve->points[k + 1].value : last;
            if (curve->points[k].value > end) {
                continue;
            }
            (void)fprintf(file,
                          "%" PRIu32 "\t%s\t%" PRIu64 "\t%" PRIu64 "\t%s\n",
                          rows_before(windows, i),
                          delay_kind_names[windows->items[i].kind],
                          curve->points[k].value / NANOS_PER_MS,
                          (next < end ? next : end) / NANOS_PER_MS,
                          window_outcome_name(outcome));
        }
    }
    return ferror(file) == 0;
}

static bool occurs(const struct windows *windows, enum window_outcome outcome)
{
    bool does = false;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        for (uint32_t k = 0; k < windows->items[i].curve.count; k++) {
            does |= curve_outcome(&windows->items[i].curve, k) == outcome;
        }
    }
    return does;
}

static bool write_script(const void *context, FILE *file)
{
    const struct picture *picture = context;
    const struct windows *windows = picture->windows;
    (void)fprintf(
        file,
        "name = '%s'\nset datafile separator tab\nset logscale x\n"
        "set xrange [1e3:%" PRIu64 ".0]\nset yrange [%u.6:-0.6]\n"
        "set xtics ('1s' 1e3, '10s' 1e4, '1m' 6e4, '10m' 6e5, '1h' 36e5, '6h' 216e5, '1d' 864e5, "
        "'7d' 6048e5, '45d' 3888e6)\n"
        "set xlabel 'length of the delay' offset 0,0.4\nset border 1\nset tics nomirror out\n"
        "set grid xtics linetype 1 linecolor rgb '#dddddd'\nset rmargin 4\n"
        "set key below Left reverse samplen 2\nset style fill solid noborder\nset ytics scale 0 (",
        picture->name,
        windows->longest / NANOS_PER_MS,
        rows_before(windows, WINDOW_COUNT) - 1);
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        if (window_job_lacks(&windows->job, windows->items[i].kind)) {
            continue;
        }
        (void)fprintf(file,
                      "%s'%s' %" PRIu32,
                      i == 0 ? "" : ", ",
                      window_kind_text(windows->items[i].kind, windows->job.has_checkpoints),
                      rows_before(windows, i));
    }
    (void)fputs(")\n", file);
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const nanos length = windows->items[i].safe_up_to;
        if (windows->items[i].is_bound_by_source) {
            (void)fprintf(file,
                          "set label 'limit of the source' at %" PRIu64 ".0,%" PRIu32 " %s front\n",
                          (length > SECONDS(1) ? length : SECONDS(1)) / NANOS_PER_MS,
                          rows_before(windows, i),
                          length > DAYS(1) ? "right offset -1,0" : "left offset 1,0");
        }
    }
    (void)fputs("set terminal svg size 960,360 dynamic font 'sans,13' background rgb '#ffffff'\n"
                "set output name.'.svg'\nplot \\\n",
                file);
    for (uint32_t outcome = 0; outcome < WINDOW_OUTCOME_COUNT; outcome++) {
        if (occurs(windows, outcome)) {
            (void)fprintf(
                file,
                "    name.'.tsv' using (strcol(5) eq '%s' ? $3 : NaN):1:3:4:($1-0.3):($1+0.3) with "
                "boxxyerror fillcolor rgb '%s' title '%s', \\\n",
                window_outcome_name(outcome),
                colours[outcome],
                window_outcome_sentence(outcome));
        }
    }
    (void)fputs("    name.'.tsv' using 3:1 with points pointtype 7 pointsize 0.4 linecolor rgb "
                "'#000000' title 'probe'\n"
                "set terminal pngcairo size 1200,450 font 'sans,12' background rgb '#ffffff'\n"
                "set output name.'.png'\nreplot\nset output\n",
                file);
    return ferror(file) == 0;
}

enum status window_plot_write(const struct windows *windows)
{
    const struct generator *generator = windows->job.generator;
    struct plotting plotting;
    const enum status status = plotting_open(&plotting, generator->session);
    if (status != STATUS_OK) {
        return status;
    }
    const struct picture picture = {
        windows, plotting_name(&plotting, "windows", generator->settings.sink->name)};
    plotting_write(&plotting, picture.name, &picture, write_table, write_script);
    plotting_close(&plotting);
    return plotting.status;
}

const char *window_plot_svg(const struct windows *windows)
{
    struct session *session = windows->job.generator->session;
    struct temporary_folder folder = {0};
    if (temporary_folder_make(&folder, NULL) != 0) {
        return NULL;
    }
    struct plotting plotting = {.session = session, .folder = folder.path, .is_optional = true};
    const struct picture picture = {windows, "windows"};
    plotting_write(&plotting, picture.name, &picture, write_table, write_script);
    struct bytes svg = {0};
    const enum err error = file_read(
        &session->texts, text_format(&session->texts, "%s/windows.svg", folder.path), &svg);
    temporary_folder_remove(&folder);
    return error == ERR_OK && plotting.status == STATUS_OK
               ? strstr(text_copy(&session->texts, svg), "<svg")
               : NULL;
}
