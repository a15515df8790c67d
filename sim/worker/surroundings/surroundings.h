/* What a worker finds around it besides the models: the settings of its source, and what --setup declares. */
#ifndef SIM_WORKER_SURROUNDINGS_SURROUNDINGS_H
#define SIM_WORKER_SURROUNDINGS_SURROUNDINGS_H

#include "models/wire/id_tokens.h"
#include "scenarios/read/workers/descriptions/described.h"
#include "scenarios/read/workers/descriptions/setup_file.h"
#include "sim/worker/flags.h"
#include "sim/worker/surroundings/schema_registry.h"

struct surroundings {
    const struct described *subscriptions_or_null;
    struct described pushed; /* the source of a worker that listens */
    struct setup_file setup;
    const char *hosts; /* that resolve besides those of the models; each is followed by a space */
    const char *project;
    const char *port;          /* the values of PORT */
    const char *brokers;       /* and KAFKA_BOOTSTRAP_SERVERS */
    const char *event_or_null; /* the type of --event, unless it is Pub/Sub's */
    bool has_message_schema;
    struct schema_registry registry; /* as each run finds it */
    struct id_tokens tokens;
    char unjudged_services[80]; /* of operations.h that it has used, separated by commas */
    /* Of the last run. */
    struct {
        struct text_pool texts;
        struct schema_registry registry;
        /* By enum setup_kind: the last thing that the worker asked for in vain; may be NULL. */
        const char *missing[SETUP_PROGRAM + 1];
        const char *unserved_or_null; /* the lines that would declare a call that no model has */
        const char *hidden_or_null;   /* a host of a model, whose writes got a declared response */
        char last_host[256];          /* of an HTTP request */
        const char *problem_or_null;  /* of an entry of the setup file */
    } run;
};

/* Read the files that the flags name into a zeroed struct. Returns NULL, or what is wrong. */
const char *surroundings_read(struct surroundings *surroundings,
                              struct text_pool *texts,
                              const struct worker_flags *flags);
void surroundings_begin_run(struct surroundings *surroundings);
void surroundings_fini(struct surroundings *surroundings);

void surroundings_miss(struct surroundings *surroundings, enum setup_kind kind, const char *name);

/* A call that no model has: the path of a gRPC method, or the method and path of the last HTTP request. */
void surroundings_miss_call(struct surroundings *surroundings, struct bytes call);

/* A secret or response that the last run lacked, or a bad entry, as a clause; or NULL. */
const char *surroundings_lack(struct surroundings *surroundings);

/* The lines that would declare what the last run lacked, to end a refusal with; may be empty. */
const char *surroundings_advice(struct surroundings *surroundings, const char *unreached_or_null);

#endif
