/* A pom.xml as text to search: a line "/project/PATH=TEXT" for each element, after the lines of its children. */
#ifndef SIM_PROJECT_INIT_POM_H
#define SIM_PROJECT_INIT_POM_H

#include "scenarios/read/project/sources.h"

struct pom {
    struct source own;
    struct source
        all; /* its own lines, then those of its parents in the project, then Maven's defaults */
};

/* A malformed file has no lines, and is noted as a problem of the project. */
struct pom pom_read(struct project *project, const char *module);

/* The first text among some lines whose path ends in one of these keys, which are separated by spaces, with the
 * values of ${NAME}. NULL if there is none. */
const char *pom_value(const struct pom *pom, const char *lines, const char *keys);

/* The lines of the first item of a list, such as "build/plugins/plugin", with this artifact; or "". */
const char *pom_item(const struct pom *pom, const char *list, const char *artifact);

#endif
