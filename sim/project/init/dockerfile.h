/* What a Dockerfile says about how its image starts. */
#ifndef SIM_PROJECT_INIT_DOCKERFILE_H
#define SIM_PROJECT_INIT_DOCKERFILE_H

#include "sim/project/init/program.h"

/* Of one stage. Any list may be empty. */
struct dockerfile {
    const char *const *entry_point;
    const char *const *command; /* the shell form is given as sh -c TEXT */
    const struct project_variable *variables;
    const char *const *copied; /* from outside the image, in all stages; the last one first */
    const char *runs;          /* the commands of RUN in all stages, as a script */
    const char *doubt_or_null; /* what was not understood */
};

/* The stage is the one named `target`, or the last if that is empty. `arguments` replace the defaults of ARG. */
struct dockerfile dockerfile_parse(struct text_pool *texts,
                                   const char *text,
                                   const char *target,
                                   const struct project_variable *arguments);

#endif
