/* Which files of a project a file leads to. A file counts as imported if an import has its name, or that of its
 * package, as a word. That finds too many rather than too few, and needs no resolver for each language. */
#ifndef SIM_PROJECT_INIT_IMPORTS_H
#define SIM_PROJECT_INIT_IMPORTS_H

#include "sim/project/init/language.h"

/* The files of this language in a folder and below, without tests; NULL last. */
const char *const *
imports_all(struct project *project, const struct language *language, const char *folder);

/* The program's own file, and then those that it reaches, the nearest first; NULL last. */
const char *const *imports_reached(struct project *project,
                                   const struct language *language,
                                   const struct project_program *program);

#endif
