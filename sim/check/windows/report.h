/* Measured windows as the lines and the JSON of a report. */
#ifndef SIM_CHECK_WINDOWS_REPORT_H
#define SIM_CHECK_WINDOWS_REPORT_H

#include "reports/windows.h"
#include "sim/check/windows/windows.h"
#include "sim/os/buffer.h"
#include "sim/sweep/json_input.h"

struct window_report {
    struct text_pool *texts;
    json_t *json; /* the caller may add keys */
    struct buffer lines;
    bool is_explained[TIME_LIMIT_COUNT];
};

/* Describe the windows, and save a run for each limit. Equal windows share their lines. */
void window_report_init(struct window_report *report, struct windows *windows, bool has_margins);

/* The text must live in the report's pool. */
void window_report_add(struct window_report *report, const char *label, const char *text);

/* Ends the report's life. The result lives in its pool. */
struct report_windows *window_report_finish(struct window_report *report);

/* The same from the JSON of an earlier result. */
const struct report_windows *window_report_read(struct json_input *input, json_t *json);

/* "the transaction timeout (15m)". */
const char *window_cause_text(struct text_pool *texts, enum time_limit cause, nanos length);

/* What is left of a window after one restart, or after the delay of --survive. */
int64_t window_margin(const struct window *window);

/* "5m", "-30s". */
const char *window_margin_text(struct text_pool *texts, int64_t margin);

/* NULL gives null, and bytes that are not UTF-8 are escaped. */
json_t *window_text_json(const char *text_or_null);

#endif
