/* What init knows about the workers of one programming language. */
#ifndef SIM_PROJECT_INIT_LANGUAGE_H
#define SIM_PROJECT_INIT_LANGUAGE_H

#include "sim/project/init/launches.h"

struct language {
    const char *endings;   /* of its source files */
    const char *manifests; /* the files that mark a module's folder */
    /* Parts of code that gets messages, separated by bars: sure signs, and likely ones. */
    const char *reads;
    const char *may_read;
    /* A regular expression for the text by which a file names others; NULL if it may do so anywhere. */
    const char *import_or_null;
    /* Regular expressions whose group is a variable that the code reads without a default. */
    const char *variables[2];

    /* Adds the programs that begin in a file of this language, going by the code and the manifests. */
    void (*infer)(struct project *project,
                  const struct source *source,
                  const char *module,
                  struct program_list *programs);
    /* Adds the program that a launch starts, with a command that works outside a container. It adds nothing
     * if that program is in another language, or unknown. */
    void (*adopt)(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs);
};

extern const struct language language_go;
extern const struct language language_jvm;
extern const struct language language_node;
extern const struct language language_python;

#endif
