/* Creates the subscriptions, topics, queues and tables that a worker expects, as it first names them.
 * What it creates itself is left to it. */
#ifndef SIM_WORKER_RESOURCES_H
#define SIM_WORKER_RESOURCES_H

#include "models/pubsub/pubsub.h"
#include "models/wire/calls.h"
#include "scenarios/read/workers/terms.h"
#include "sim/worker/surroundings/surroundings.h"

struct databases;

struct resources {
    /* set before the first run */
    const struct worker_terms *terms;
    struct surroundings *surroundings;
    const char *schema_or_null;            /* of --schema */
    const struct setup_entry *sql_or_null; /* the same, if it is SQL: its file or its migrations */
    struct databases *databases;
    const char *destination_or_null; /* of --destination: only that table has the schema */
    /* set between runs */
    bool is_learning;
    /* A BigQuery table or dataset exists even if the worker first only asks for it. */
    bool presumes_tables;
    struct port_texts offered_topics; /* they exist when the worker lists all topics */
    /* read: of the last run */
    bool has_learnt_columns; /* which a table lacked, so that the run must be repeated */
    bool has_withheld_table; /* which presumes_tables would have created */
    char problem[400];       /* why something could not be created; may be empty */
    char refused_sql[400];   /* why the model of PostgreSQL refused a script; may be empty */
    /* read: of all runs so far */
    bool has_iceberg_table; /* among its objects */
    bool has_listed_topics;
    bool has_used_schema;
    bool has_withheld_schema; /* from a service that cannot read its form */
    bool has_late_acks;
    bool has_dead_letters;
    bool has_asked_for_end;          /* of a topic of Kafka, so it may start there */
    struct pubsub_worker_counts fed; /* of the last trial run */
    /* private */
    bool has_starting_state;
    json_t *queried_or_null; /* the name of a table that a query is the first to use */
    json_t *tables_or_null;  /* by name: the columns that were learnt */
    json_t *settled_or_null; /* the names that this run has created, or left to the worker */
};

void resources_begin_run(struct resources *resources);
/* True if the subscription gave a message up as a dead letter. */
bool resources_end_run(struct resources *resources,
                       const struct world *world,
                       uint32_t pushed_dead_letters);
void resources_forget_tables(struct resources *resources);
void resources_fini(struct resources *resources);

/* Create what --setup declares, unless this run has it. */
void resources_start(struct resources *resources, struct world *world);

/* Call before a request is sent. */
void resources_provide(struct resources *resources,
                       struct world *world,
                       const struct port_envelope *request,
                       const struct call_target *target);

/* The name of a table that was created empty because a query named it; or NULL. */
const char *resources_queried_table(const struct resources *resources);

/* Whether a table's columns were guessed from rows. */
bool resources_guessed_columns(const struct resources *resources, const char *table);

#endif
