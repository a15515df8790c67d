/* How far long work has come: its stage, runs done, share done, time left. On a terminal, standard error
 * gets one line that is rewritten. Elsewhere it gets a line that begins with "sinkproof: progress: "
 * every 30 s. $SINKPROOF_PROGRESS=1 asks for such a line at once and every 5 s, and 0 for nothing. */
#ifndef SIM_OS_PROGRESS_H
#define SIM_OS_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct progress_forecast {
    uint64_t done;
    uint64_t total;       /* 0: unknown */
    uint64_t ms_left;     /* 0: unknown */
    uint64_t deadline_ms; /* the work ends then in any case; 0: never */
};

struct progress {
    bool on;
    bool in_lines;
    FILE *file;
    const char *label;
    const char *stage_or_null; /* the caller keeps these two current */
    uint64_t other_runs;       /* that `done` leaves out, such as those of a search */
    struct progress_forecast forecast;
    uint64_t forecast_after_ms; /* since the start */
    uint32_t finding_count;     /* so far; the caller keeps these two current */
    const char *newest_finding;
    uint64_t started_ms;
    uint64_t shown_ms;
    uint64_t every_ms;
};

void progress_start(struct progress *progress, const char *label, uint64_t total);
/* The same for another file than standard error. */
void progress_start_on(struct progress *progress, FILE *file, const char *label, uint64_t total);
/* The pace of the runs after a forecast gradually takes its place. */
void progress_expect(struct progress *progress, struct progress_forecast forecast);
void progress_show(struct progress *progress, uint64_t done);
/* Print a line that stays. */
void progress_say(const struct progress *progress, const char *text);
/* Wipe the line. */
void progress_end(struct progress *progress);

/* Things per second of wall time. */
uint64_t rate_per_second(uint64_t count, uint64_t milliseconds);

/* Milliseconds of wall time since some start. */
uint64_t wall_milliseconds(void);

#endif
