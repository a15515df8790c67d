/* Defaults that depend on the size of a scenario, so that large ones need no tuning.
 *
 * The budgets exist to stop runs that never end, so they are several times what a run needs. That
 * costs nothing: memory is reserved as address space and only touched when it is used. */
#include "scenarios/read/load/scenario_reader.h"

#define BASE_ARENA_BYTES (UINT64_C(8) << 20)
#define BASE_EVENTS      (UINT64_C(1) << 20)
#define BASE_CHOICES     UINT64_C(4096)

/* A unit of work is about one barrier at one subtask. */
#define UNITS_IN_BASE     UINT64_C(4096)
#define UNITS_PER_RECORD  UINT64_C(8)
#define UNITS_PER_SUBTASK UINT64_C(1024) /* for checkpoints and retries while a sink waits */
#define UNITS_PER_SPLIT   UINT64_C(64)   /* each may have its own destination */
#define BYTES_PER_UNIT    UINT64_C(64)   /* of record values */

#define ARENA_BYTES_PER_UNIT UINT64_C(2048)
#define EVENTS_PER_UNIT      UINT64_C(256)
#define CHOICES_PER_UNIT     UINT64_C(16)

#define NARROW_SPLITS_MAX 64u
#define BURSTS_MIN        16u /* so that the input still spans several checkpoints */
#define SHORT_RECORDS_MAX 1000u

static uint64_t at_most(uint64_t value, uint64_t max)
{
    return value < max ? value : max;
}

static bool is_wide(const struct job_config *job)
{
    return job->subtasks > JOB_NARROW_MAX || job->log->split_count > NARROW_SPLITS_MAX;
}

void scenario_scale_input(const struct fields *fields, struct job_config *job)
{
    /* At one record per interval, a wide job would spend its run on empty checkpoints. */
    if (is_wide(job) && !fields->values[FIELD_ENGINE_BURST].given &&
        !fields->values[FIELD_ENGINE_RECORD_INTERVAL].given) {
        const uint32_t splits = job->log->split_count;
        const uint32_t width = splits > job->subtasks ? splits : job->subtasks;
        const uint64_t records = at_most(width, job->log->record_count / BURSTS_MIN + 1);
        job->record_burst = (uint32_t)(records + job->sources - 1) / job->sources;
    }
    job->random_fault_start = fields->values[FIELD_FAULTS_RANDOM_START].given
                                  ? field_bool(fields, FIELD_FAULTS_RANDOM_START)
                                  : is_wide(job) || job->log->record_count > SHORT_RECORDS_MAX;
}

static uint64_t units_beyond_base(const struct job_config *job, nanos emission)
{
    const struct source_log *log = job->log;
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < log->record_count; i++) {
        bytes += log->records[i].record.value.size + log->records[i].record.key.size;
    }
    const uint64_t subtasks = job_subtasks_max(job);
    const uint64_t checkpoints = job->checkpointing ? emission / job->checkpoint_interval + 1 : 1;
    const uint64_t units = UNITS_PER_RECORD * log->record_count + bytes / BYTES_PER_UNIT +
                           UNITS_PER_SUBTASK * subtasks + UNITS_PER_SPLIT * log->split_count +
                           checkpoints * (subtasks + (job->sources + log->split_count) / 16);
    return units > UNITS_IN_BASE ? at_most(units - UNITS_IN_BASE, UINT32_MAX) : 0;
}

static uint64_t budget(const struct fields *fields, enum field_id field, uint64_t computed)
{
    return fields->values[field].given ? field_number(fields, field)
                                       : at_most(computed, scenario_fields[field].max);
}

void scenario_scale_budgets(const struct fields *fields, nanos emission, struct run_config *config)
{
    const uint64_t units = units_beyond_base(&config->job, emission);
    /* A 32-bit process must fit more than one arena into its address space. */
    const uint64_t arena_max =
        at_most(SIZE_MAX / 8, scenario_fields[FIELD_BUDGETS_ARENA_BYTES].max);
    const uint64_t more_bytes = at_most(units * ARENA_BYTES_PER_UNIT, arena_max);
    config->arena_soft_cap = (size_t)at_most(
        budget(fields, FIELD_BUDGETS_ARENA_BYTES, BASE_ARENA_BYTES + more_bytes), SIZE_MAX / 2);
    config->arena_headroom = (size_t)(more_bytes / 4);
    config->events_max =
        budget(fields, FIELD_BUDGETS_EVENTS, BASE_EVENTS + units * EVENTS_PER_UNIT);
    config->choices_max =
        (uint32_t)budget(fields, FIELD_BUDGETS_CHOICES, BASE_CHOICES + units * CHOICES_PER_UNIT);
    config->facts.subtasks_max = job_subtasks_max(&config->job);
}
