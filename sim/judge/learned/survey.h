/* The first step from runs without faults to a reference: its outputs, and the copies of each message. */
#ifndef SIM_JUDGE_LEARNED_SURVEY_H
#define SIM_JUDGE_LEARNED_SURVEY_H

#include "sim/judge/learned/reference.h"
#include "sim/judge/learned/study.h"

enum {
    SURVEY_TRIAL = 0,
    SURVEY_UNLIKE,
    SURVEY_PAIR,                /* the runs so far, which each survey has */
    SURVEY_ALONE = SURVEY_PAIR, /* with the samples that have left no trace in them */
    SURVEY_RUNS_MAX,
};

struct survey {
    struct holdings *runs[SURVEY_RUNS_MAX];
    struct copy **copies[SURVEY_RUNS_MAX]; /* by record, the last written first */
    uint32_t run_count;
};

/* Given the pair of runs, fill in the rest, and the reference's outputs and borrowed fields. */
void survey_make(struct survey *survey, struct reference *reference, struct study *study);

/* The copies of any run, as above. */
struct copy **survey_copies(const struct reference *reference, struct holdings *run);

/* Likewise, each with its effect. */
struct copy **survey_effects(const struct reference *reference, struct holdings *run);

#endif
