/* Sample messages for a worker or job, from the project's fixtures. */
#ifndef SIM_PROJECT_INIT_SAMPLES_H
#define SIM_PROJECT_INIT_SAMPLES_H

#include "sim/project/init/program.h"

/* The better kinds come later. */
enum samples_kind {
    SAMPLES_NONE = 0, /* the lines are a placeholder */
    SAMPLES_FIXTURE,
    SAMPLES_READY, /* the file has {n}, and can be used as it is */
};

struct samples {
    enum samples_kind kind;
    const char *origin; /* the file that they come from */
    const char *lines;  /* JSON Lines with {n} */
};

/* Of the fixtures in the program's module, the one with the most fields that its code names. */
struct samples samples_find(struct project *project, const struct project_program *program);

#endif
