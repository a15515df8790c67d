#include "sim/check/checklist/load.h"

#include <inttypes.h>

/* No request tells how full a queue was when new code ran, so such a threshold is found between two of these. */
#define STEP_FIRST  160u
#define STEP_GROWTH 8u

static struct small_job
job_of(struct text_pool *texts, const struct small_job *backlog, uint32_t burst)
{
    struct small_job job = *backlog;
    job.name = text_format(texts, "with %" PRIu32 " messages at once", burst);
    job.settings = text_format(texts,
                               "%s workload.records=%" PRIu32 " engine.burst=%" PRIu32,
                               backlog->settings,
                               burst + 4,
                               burst);
    job.events = EVENTS_NONE;
    job.load = LOAD_AT_THRESHOLD;
    return job;
}

uint32_t load_list_jobs(const struct cells *cells,
                        const struct small_job *backlog,
                        const struct sighting *sighting,
                        struct small_job jobs[LOAD_JOBS_MAX])
{
    uint32_t split = 0;
    bool has_new_site = false;
    for (const struct point *at = sighting->points; at < sighting->points + sighting->point_count;
         at++) {
        split = at->split_after > split ? at->split_after : split;
        has_new_site |= at->table_or_null != NULL && at->call.request != 0 &&
                        sites_find(&cells->sites, at->origin) == NULL;
    }
    /* A full part, and half of another. The worker may take the first message alone. */
    uint32_t past_split = split == 0 ? UINT32_MAX : split + split / 2 + 1;
    uint32_t step = has_new_site ? STEP_FIRST : UINT32_MAX;
    uint32_t count = 0;
    while (count < LOAD_JOBS_MAX) {
        const uint32_t burst = past_split < step ? past_split : step;
        if (burst > sighting->rows / 2) {
            break;
        }
        jobs[count++] = job_of(cells->texts, backlog, burst);
        past_split = burst == past_split ? UINT32_MAX : past_split;
        step = burst == step ? step * STEP_GROWTH : step;
    }
    return count;
}
