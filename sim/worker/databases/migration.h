/* The user's command that migrates a database. It runs once, as a worker would but without faults. A dump of
 * its result is then a script like any other. */
#ifndef SIM_WORKER_DATABASES_MIGRATION_H
#define SIM_WORKER_DATABASES_MIGRATION_H

#include "sim/worker/databases/database.h"

struct worker;

/* Fill in declared.migrated_or_null, if there is one. Returns NULL, or what is wrong. */
const char *migration_run(struct worker *worker, struct database *database);

#endif
