/* The small job on which windows are measured: one subtask, two rows in each of three checkpoints,
 * the user's timing, and the least retention that the service documents. */
#ifndef SIM_CHECK_WINDOWS_JOB_H
#define SIM_CHECK_WINDOWS_JOB_H

#include "sim/check/stages/stage.h"
#include "sim/check/windows/outcome.h"

#define WINDOW_INTERVAL_PATH "engine.checkpoint.interval"

struct window_job {
    struct stages *stages;
    struct generator *generator; /* of the stages */
    nanos interval;     /* between barriers, which a checkpoint's duration and pause may lengthen */
    nanos duration;     /* of a checkpoint */
    nanos restart;      /* from a crash to the next attempt */
    nanos clock_offset; /* the most that the conditions permit, like the next */
    nanos clock_jump;
    bool has_checkpoints;      /* rather than offset commits */
    struct time_limits limits; /* that any run has met */
    uint64_t runs;
    enum status status; /* after another than STATUS_OK, nothing runs */
    /* private */
    const char *settings;
    const char *oracles;
};

/* One run of it. */
struct window_trial {
    struct delay_config delay;
    const char *path_or_null; /* a setting to change, */
    nanos value;              /* to this */
    bool must_finish;         /* even a declared stop is a violation */
};

/* How far the clocks of two attempts can be apart. */
static inline nanos window_job_skew(const struct window_job *job)
{
    return 2 * (job->clock_offset + job->clock_jump);
}

/* Why the user's job has no windows, or NULL. */
const char *window_job_obstacle(const struct generator *generator);

/* The stages must be open. */
void window_job_init(struct window_job *job, struct stages *stages);

/* The value that an option of the sink has in this job; 0 if the sink refuses the job. */
uint64_t window_job_option(const struct window_job *job, uint32_t index);

/* A run that could not be made has the outcome WINDOW_UNKNOWN. */
void window_job_run(struct window_job *job,
                    const struct window_trial *trials,
                    uint32_t count,
                    struct window_run *runs);

/* Count the run towards the verdict. */
void window_job_count(struct window_job *job, const struct window_trial *trial);

/* Save the run below --out. Returns its path, or NULL if it cannot be written. */
const char *
window_job_write(struct window_job *job, const struct window_trial *trial, const char *name);

/* The same, but returns the command that replays it. */
const char *
window_job_save(struct window_job *job, const struct window_trial *trial, const char *name);

/* Two kinds of delay hold a checkpoint back, and a worker takes none. */
bool window_job_lacks(const struct window_job *job, enum delay_kind kind);

#endif
