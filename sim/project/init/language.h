/* What init knows about the workers of one programming language. */
#ifndef SIM_PROJECT_INIT_LANGUAGE_H
#define SIM_PROJECT_INIT_LANGUAGE_H

#include "sim/project/init/launches.h"

/* Parts of code that gets messages. Bars separate the parts of each member. */
struct sign {
    const char *calls;
    const char *beside_or_null; /* its file must also have one of these */
};

struct language {
    const char *endings;      /* of its source files */
    const char *manifests;    /* the files that mark a module's folder */
    const struct sign *signs; /* the last has no calls */
    const char *imports;      /* parts, separated by bars, of a line that may name another file */
    const char *arguments;    /* likewise, of a main program that may need arguments */
    bool has_one_class_per_file;
    bool runs_from_source; /* so a start script works outside the image */

    /* Adds the programs of a module, going by its code and its manifests. */
    void (*infer)(struct project *project, struct code module, struct program_list *programs);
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
