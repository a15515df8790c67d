#include "sim/os/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define SHOW_EVERY_MS   200
#define ESTIMATE_AFTER  20 /* runs; the first ones include the start of a sink */
#define FORECAST_WEIGHT 64 /* runs */
#define RATE_SHOWN_MIN  100
#define LINE_EVERY_MS   5000
#define LOG_EVERY_MS    30000

uint64_t wall_milliseconds(void)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

uint64_t rate_per_second(uint64_t count, uint64_t milliseconds)
{
    return count * 1000 / (milliseconds > 0 ? milliseconds : 1);
}

void progress_start(struct progress *progress, const char *label, uint64_t total)
{
    progress_start_on(progress, stderr, label, total);
}

void progress_start_on(struct progress *progress, FILE *file, const char *label, uint64_t total)
{
    const char *asked =
        getenv("SINKPROOF_PROGRESS"); /* NOLINT(concurrency-mt-unsafe): one thread */
    *progress = (struct progress){
        .on = asked == NULL || strcmp(asked, "0") != 0,
        .file = file,
        .label = label,
        .forecast.total = total,
        .started_ms = wall_milliseconds(),
        .every_ms = SHOW_EVERY_MS,
    };
    if (asked != NULL && strcmp(asked, "1") == 0) {
        progress->in_lines = true;
        progress->every_ms = LINE_EVERY_MS;
    } else if (isatty(file == stderr ? STDERR_FILENO : fileno(file)) != 1) {
        progress->in_lines = true;
        progress->every_ms = LOG_EVERY_MS;
        progress->shown_ms = progress->started_ms;
    }
}

/* Standard output may go to the same file, and its buffer may end in the middle of a line. */
static const char *start_line(const struct progress *progress)
{
    (void)fflush(stdout);
    return progress->in_lines ? "sinkproof: progress: " : "\r\033[K";
}

void progress_say(const struct progress *progress, const char *text)
{
    if (progress->on) {
        (void)fprintf(progress->file, "%s%s\n", start_line(progress), text);
    }
}

void progress_expect(struct progress *progress, struct progress_forecast forecast)
{
    forecast.done += progress->other_runs;
    forecast.total += forecast.total > 0 ? progress->other_runs : 0;
    progress->forecast = forecast;
    progress->forecast_after_ms = wall_milliseconds() - progress->started_ms;
}

/* UINT64_MAX if it is unknown. */
static uint64_t ms_of_runs_left(const struct progress *progress, uint64_t done)
{
    const struct progress_forecast *forecast = &progress->forecast;
    const uint64_t spent_ms =
        progress->shown_ms - progress->started_ms - progress->forecast_after_ms;
    if (done < forecast->done || done >= forecast->total) {
        return forecast->ms_left > spent_ms ? forecast->ms_left - spent_ms : UINT64_MAX;
    }
    const uint64_t weight = forecast->ms_left > 0 ? FORECAST_WEIGHT : 0;
    const uint64_t runs = done - forecast->done + weight;
    const uint64_t ms = spent_ms + weight * forecast->ms_left / (forecast->total - forecast->done);
    return runs < ESTIMATE_AFTER ? UINT64_MAX : (forecast->total - done) * ms / runs;
}

static void show_time_left(const struct progress *progress, uint64_t done)
{
    const uint64_t now = progress->shown_ms;
    const uint64_t deadline = progress->forecast.deadline_ms;
    const uint64_t allowed = deadline == 0 ? UINT64_MAX : deadline > now ? deadline - now : 0;
    const uint64_t needed = ms_of_runs_left(progress, done);
    const uint64_t left = needed < allowed ? needed : allowed;
    if (left == UINT64_MAX) {
        return;
    }
    const uint64_t elapsed = now - progress->started_ms;
    const uint64_t seconds = left / 1000 + 1;
    (void)fprintf(progress->file,
                  ", %" PRIu64 " %% done, %" PRIu64 " %s left",
                  100 * elapsed / (elapsed + left + 1),
                  seconds < 100 ? seconds : (seconds + 30) / 60,
                  seconds < 100 ? "s" : "min");
}

void progress_show(struct progress *progress, uint64_t done)
{
    const uint64_t now = wall_milliseconds();
    if (!progress->on || now - progress->shown_ms < progress->every_ms) {
        return;
    }
    done += progress->other_runs;
    const uint64_t elapsed = now - progress->started_ms;
    const uint64_t rate = elapsed == 0 ? 0 : done * 1000 / elapsed;
    progress->shown_ms = now;
    (void)fprintf(progress->file, "%s%s: ", start_line(progress), progress->label);
    if (progress->stage_or_null != NULL) {
        (void)fprintf(progress->file, "%s, ", progress->stage_or_null);
    }
    (void)fprintf(progress->file, "%" PRIu64, done);
    const bool has_total = progress->forecast.total > 0 && progress->forecast.total >= done;
    if (has_total) {
        (void)fprintf(progress->file, " of %" PRIu64, progress->forecast.total);
    }
    (void)fputs(done == 1 && !has_total ? " run" : " runs", progress->file);
    if (rate >= RATE_SHOWN_MIN && !has_total) {
        (void)fprintf(progress->file, ", %" PRIu64 " per s", rate);
    }
    show_time_left(progress, done);
    if (progress->finding_count > 0) {
        (void)fprintf(progress->file,
                      "; %" PRIu32 " finding%s so far",
                      progress->finding_count,
                      progress->finding_count == 1 ? "" : "s");
    }
    if (progress->finding_count > 0 && progress->in_lines) { /* a terminal's line must not wrap */
        (void)fprintf(progress->file, ", the newest %s", progress->newest_finding);
    }
    (void)fputs(progress->in_lines ? "\n" : "", progress->file);
    (void)fflush(progress->file);
}

void progress_end(struct progress *progress)
{
    if (progress->on && !progress->in_lines && progress->shown_ms > 0) {
        (void)fprintf(progress->file, "\r\033[K");
        (void)fflush(progress->file);
        progress->shown_ms = 0; /* if the work goes on, the line comes back at once */
    }
}
