/* The variables that a project sets for a worker. */
#ifndef SIM_PROJECT_INIT_ENVIRONMENT_H
#define SIM_PROJECT_INIT_ENVIRONMENT_H

#include "sim/project/init/launches.h"

/* Adds those of a file such as .env.example, which replace older ones. Secrets are left out, since sinkproof.yaml
 * is committed; *secrets gets their names, each after a space. */
void environment_read(const struct source *file,
                      const struct project_variable **variables,
                      const char **secrets);

/* Removes the program's variables that hold only in its image, and says so in its notes. */
void environment_leave_image(struct text_pool *texts, struct project_program *program);

/* Adds under its own variables those of .env.example and, if no launch starts it, those of its module's image. */
void environment_add_others(struct project *project,
                            const struct launch *launches,
                            struct project_program *program);

#endif
