/* What a Dockerfile says about how its image starts. */
#ifndef SIM_PROJECT_INIT_DOCKERFILE_H
#define SIM_PROJECT_INIT_DOCKERFILE_H

#include "sim/project/init/program.h"

/* Of its last stage, or else of the last one that has a command. Any list may be empty. */
struct dockerfile {
    const char *const *entry_point;
    const char *const *command; /* the shell form is given as sh -c TEXT */
    const struct project_variable *variables;
    const char *const *copied; /* from outside the image, in all stages; the last one first */
    const char *runs;          /* the commands of RUN in all stages, as a script */
};

/* An instruction that cannot be read is left out. */
struct dockerfile dockerfile_parse(struct text_pool *texts, const char *text);

#endif
