#include "sim/check/fuzz/history.h"

#include "sim/os/files.h"
#include "sim/sweep/plotting.h"

#include <jansson.h>

#include <inttypes.h>
#include <stdlib.h>

/* Points are kept if they are this part of the time apart, so their number grows with its logarithm. */
constexpr uint64_t resolution = 50;
constexpr uint64_t ms_per_second = 1000;

static const char *path_of(const struct fuzz_history *history)
{
    return text_format(&history->session->texts, "%s/history.json", history->folder);
}

static uint32_t count_of(const struct fuzz_history *history)
{
    return BUFFER_COUNT(&history->points, struct fuzz_point);
}

static struct fuzz_point *point_at(const struct fuzz_history *history, uint32_t index)
{
    return BUFFER_AT(&history->points, struct fuzz_point, index);
}

static bool read_point(json_t *row, struct fuzz_point *point)
{
    json_int_t v[4] = {0};
    const bool is_valid = json_unpack(row, "[IIII]", &v[0], &v[1], &v[2], &v[3]) == 0;
    *point = (struct fuzz_point){(uint64_t)v[0], (uint64_t)v[1], (uint64_t)v[2], (uint64_t)v[3]};
    return is_valid && (v[0] | v[1] | v[2] | v[3]) >= 0;
}

enum status
fuzz_history_open(struct fuzz_history *history, struct session *session, const char *folder)
{
    *history = (struct fuzz_history){.session = session, .folder = folder};
    const char *path = path_of(history);
    json_t *rows = file_exists(path) ? json_load_file(path, 0, NULL) : json_array();
    bool is_valid = json_is_array(rows);
    for (size_t i = 0; is_valid && i < json_array_size(rows); i++) {
        is_valid = read_point(json_array_get(rows, i), &history->earlier);
        *BUFFER_ADD(&history->points, struct fuzz_point) = history->earlier;
    }
    json_decref(rows);
    if (!is_valid) {
        complain("fuzz: %s is damaged; delete it to begin a new plot with the same corpus", path);
        buffer_fini(&history->points);
    }
    return is_valid ? STATUS_OK : STATUS_USAGE;
}

void fuzz_history_add(struct fuzz_history *history, struct fuzz_point point)
{
    point.ms += history->earlier.ms;
    point.runs += history->earlier.runs;
    const uint32_t count = count_of(history);
    const bool is_close =
        count >= 2 && point.ms - point_at(history, count - 2)->ms < point.ms / resolution;
    *(is_close ? point_at(history, count - 1) : BUFFER_ADD(&history->points, struct fuzz_point)) =
        point;
}

static void save(const struct fuzz_history *history)
{
    json_t *rows = json_array();
    for (uint32_t i = 0; i < count_of(history); i++) {
        const struct fuzz_point *point = point_at(history, i);
        (void)json_array_append_new(rows,
                                    json_pack("[IIII]",
                                              (json_int_t)point->ms,
                                              (json_int_t)point->runs,
                                              (json_int_t)point->branches,
                                              (json_int_t)point->orderings));
    }
    char *text = json_dumps(rows, JSON_COMPACT);
    if (text == NULL || file_write(path_of(history), bytes_of_text(text)) != ERR_OK) {
        complain("fuzz: %s cannot be written", path_of(history));
    }
    free(text);
    json_decref(rows);
}

static const char *draw(const struct fuzz_history *history, const char *title)
{
    struct text_pool *texts = &history->session->texts;
    const uint32_t count = count_of(history);
    uint64_t *times = text_memory(texts, count, sizeof *times);
    uint64_t *branches = text_memory(texts, count, sizeof *branches);
    uint64_t *orderings = text_memory(texts, count, sizeof *orderings);
    for (uint32_t i = 0; i < count; i++) {
        times[i] = point_at(history, i)->ms;
        branches[i] = point_at(history, i)->branches;
        orderings[i] = point_at(history, i)->orderings;
    }
    const struct report_series series[] = {
        {"orderings of faults and events", REPORT_SERIES_STEPS, times, orderings, count},
        {"branches of the program", REPORT_SERIES_STEPS, times, branches, count},
    };
    const struct report_plot plot = {
        .name = "coverage",
        .title = "Coverage over time",
        .subtitle = title,
        .facts = text_format(texts, "%" PRIu64 " runs", point_at(history, count - 1)->runs),
        .x = {"time spent fuzzing", "ms", "s", .shown_size = ms_per_second},
        .y = {"reached", "features", "", .shown_size = 1},
        .series = series,
        .series_count = branches[count - 1] > 0 ? ARRAY_COUNT(series) : 1,
    };
    struct plotting plotting = {
        .session = history->session, .folder = history->folder, .is_optional = true};
    plotting_add(&plotting, &plot);
    return text_format(texts,
                       "%s/coverage.%s",
                       history->folder,
                       plotting.lacks_gnuplot ? "gp, which needs gnuplot" : "svg");
}

const char *fuzz_history_close(struct fuzz_history *history, const char *title)
{
    CHECK(count_of(history) > 0);
    save(history);
    const char *plot = draw(history, title);
    buffer_fini(&history->points);
    return plot;
}
