/* The real databases of a worker: PostgreSQL, MariaDB, MongoDB, Redis and OpenSearch, behind the relay's faults.
 *
 * One is served if --setup or --server declares it, or once a trial run has shown the need: a connection to
 * its port, or SQL that the model of PostgreSQL lacks. A program in real time leaves no record of failed
 * connections, so it finds MariaDB, MongoDB, Redis and an installed OpenSearch from its start. */
#ifndef SIM_WORKER_DATABASES_DATABASES_H
#define SIM_WORKER_DATABASES_DATABASES_H

#include "sim/core/world.h"
#include "sim/worker/flags.h"

struct databases;
struct endpoint;
struct worker;

/* Call once the worker has its surroundings and resources. Returns NULL, or what is wrong. */
const char *databases_open(struct worker *worker, const struct worker_flags *flags);
void databases_close(struct databases *databases_or_null);

/* In the network of an instance, before each of its starts. False if a port cannot be had. */
bool databases_listen(const struct databases *databases, struct endpoint *endpoint);

/* `shift` is that of the run's wall clock. */
void databases_begin_run(struct databases *databases, struct world *world, nanos shift);
void databases_end_run(struct databases *databases);

/* Those that the worker has used, as a list for people; NULL if it has used none. */
const char *databases_versions(const struct databases *databases, struct text_pool *pool);

/* The service, as a contract names it, of the server that had this table in the last run. */
const char *databases_service_of(const struct databases *databases, const char *table);

#endif
