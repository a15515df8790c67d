/* Writes the checks of sinkproof.yaml, and the files of samples that they need. */
#ifndef SIM_PROJECT_INIT_DRAFT_H
#define SIM_PROJECT_INIT_DRAFT_H

#include "scenarios/read/project/sources.h"
#include "sim/project/init/program.h"

#include <stdio.h>

struct draft {
    struct project *project;
    FILE *file;
    const char *names;   /* of the checks so far, each after a space */
    const char *guesses; /* lines for the terminal */
    const char *name;    /* private: of the check that is being written */
};

/* Write the check of a program. */
void draft_add(struct draft *draft, const struct project_program *program);

/* Add a key to the last check. */
void draft_set(const struct draft *draft, const char *key, const char *value);

#endif
