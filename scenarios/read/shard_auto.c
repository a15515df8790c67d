#include "scenarios/read/shard_auto.h"

#include <stdlib.h>
#include <string.h>

#define WITH_COUNT "auto/"

/* A task's position among its siblings, from 0. A count of 0 is unknown. */
struct position {
    uint64_t index;
    uint64_t count;
};

static const char *variable(const char *name)
{
    const char *value = getenv(name); /* NOLINT(concurrency-mt-unsafe): one thread */
    return value == NULL ? "" : value;
}

static bool read_number(const char *name, uint64_t *number)
{
    return number_parse(variable(name), number) == ERR_OK;
}

static bool read_number_if_set(const char *name, uint64_t *number)
{
    return variable(name)[0] == '\0' || read_number(name, number);
}

/* https://slurm.schedmd.com/job_array.html */
static const char *from_slurm(struct position *position)
{
    uint64_t id = 0;
    uint64_t min = 0;
    uint64_t step = 1;
    uint64_t count = 0;
    if (!read_number("SLURM_ARRAY_TASK_ID", &id) || !read_number("SLURM_ARRAY_TASK_MIN", &min) ||
        !read_number("SLURM_ARRAY_TASK_COUNT", &count) ||
        !read_number_if_set("SLURM_ARRAY_TASK_STEP", &step) || count == 0 || step == 0) {
        return "SLURM_ARRAY_TASK_ID, _MIN, _COUNT and _STEP must be the numbers that sbatch sets";
    }
    const uint64_t last = min + (count - 1) * step;
    uint64_t max = last;
    if (!read_number_if_set("SLURM_ARRAY_TASK_MAX", &max) || max != last || id < min ||
        (id - min) % step != 0) {
        return "the Slurm array has gaps; use a range such as --array=0-7, or give I/N";
    }
    if (position->count != 0 && position->count != count) {
        return "N differs from SLURM_ARRAY_TASK_COUNT";
    }
    *position = (struct position){.index = (id - min) / step, .count = count};
    return NULL;
}

/* https://kubernetes.io/docs/concepts/workloads/controllers/job/#completion-mode */
static const char *from_kubernetes(struct position *position)
{
    if (!read_number("JOB_COMPLETION_INDEX", &position->index)) {
        return "JOB_COMPLETION_INDEX is not a number";
    }
    return position->count == 0 ? "Kubernetes does not pass the number of shards; write auto/N, "
                                  "where N is the Job's spec.completions"
                                : NULL;
}

const char *shard_auto(const char *text, struct shard *shard)
{
    struct position position = {0};
    if (strcmp(text, "auto") != 0 &&
        (strncmp(text, WITH_COUNT, strlen(WITH_COUNT)) != 0 ||
         number_parse(text + strlen(WITH_COUNT), &position.count) != ERR_OK ||
         position.count == 0)) {
        return "allowed: auto, or auto/N with N at least 1";
    }
    const bool slurm = variable("SLURM_ARRAY_TASK_ID")[0] != '\0';
    const bool kubernetes = variable("JOB_COMPLETION_INDEX")[0] != '\0';
    if (slurm == kubernetes) {
        return slurm ? "both SLURM_ARRAY_TASK_ID and JOB_COMPLETION_INDEX are set; give I/N"
                     : "neither SLURM_ARRAY_TASK_ID nor JOB_COMPLETION_INDEX is set; give I/N";
    }
    const char *cause = slurm ? from_slurm(&position) : from_kubernetes(&position);
    if (cause != NULL) {
        return cause;
    }
    if (position.count > SHARD_COUNT_MAX) {
        return "at most 65536 shards are allowed";
    }
    if (position.index >= position.count) {
        return "this task's index is beyond the number of shards";
    }
    *shard = (struct shard){(uint32_t)position.index + 1, (uint32_t)position.count};
    return NULL;
}
