/* Judges the sink's collections in a run that is large enough to fill a cache. They are counted a few
 * times, and one is a leak if it has passed its budget and still grows at the same rate. */
#ifndef SIM_HOSTED_OBSERVERS_MEMORY_TRIAL_H
#define SIM_HOSTED_OBSERVERS_MEMORY_TRIAL_H

#include "scenarios/read/load/memory_trial_kind.h"
#include "sim/hosted/attempts/driver.h"

#define MEMORY_TRIAL_NAME_SIZE 120u

/* Plain values. They describe the largest collection that kept growing, or else the largest. */
struct memory_trial_result {
    bool is_complete; /* the last count was made */
    bool is_growing;
    bool is_leak;
    uint32_t rows;
    uint32_t extent; /* the destinations of those rows in that experiment, or else the rows */
    int64_t size;
    char name[MEMORY_TRIAL_NAME_SIZE];
};

/* Of one run. All of it is private. */
struct memory_trial {
    enum memory_trial_kind kind;
    uint32_t entries_max;
    uint32_t asked; /* counts */
    uint32_t heard;
    uint32_t rows; /* at the count that was asked for last */
    uint32_t first_requests;
    /* By name, of the collections that have grown at each count; null for those that are not judged. */
    json_t *sizes_or_null;
    struct memory_trial_result result;
};

/* Before a command: ask the host for a count if one is due. False if the run is no trial. */
bool memory_trial_prepare(struct memory_trial *trial, const struct hosted_operator *op);
void memory_trial_hear(struct memory_trial *trial, struct hosted *hosted, json_t *collections);

#endif
