/* The commands that a project declares: in Dockerfiles, Compose files, a Procfile, App Engine's app.yaml and
 * the scripts of package.json. Shells, start scripts and npm are followed to the commands that they run, to find
 * the program among them. */
#ifndef SIM_PROJECT_INIT_LAUNCHES_H
#define SIM_PROJECT_INIT_LAUNCHES_H

#include "scenarios/read/project/sources.h"
#include "sim/project/init/program.h"

struct launch {
    const char *origin;       /* the file that declares it */
    const char *name_or_null; /* of its service, process type or script */
    const char *declared;     /* the command that the file has */
    const char *const *words; /* at least one; paths may be those of a container */
    const struct project_variable *variables;
    const char *const *folders; /* of the project, where its files may lie; the likeliest first */
    const char *builds;         /* the commands that build its image, as a script */
    /* The outermost script that does more than start one program; this launch is one of its commands. */
    const struct launch *whole_or_null;
    const char
        *script_or_null; /* of such a script, the project's file that its second word stands for */
    const char *note_or_null;
    const char *doubt_or_null; /* what was not understood */
    bool is_understood;        /* for the caller: a language knows its program */
    struct launch *next;
};

/* The first of them, or NULL. Those of deployments come before those of package.json. */
struct launch *launches_read(struct project *project);

/* The project's file that a path in a launch stands for, or NULL. *folder is then the folder from which
 * the path, or its longest known end, leads there. */
const char *launch_locate(struct project *project,
                          const struct launch *launch,
                          const char *path,
                          const char **folder);

#endif
