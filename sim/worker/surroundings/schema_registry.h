/* A schema registry with Confluent's REST API:
 * https://docs.confluent.io/platform/current/schema-registry/develop/api.html
 *
 * It has the Avro schema of --message-schema under its id, the subjects of --setup, and what a run registers. A
 * subject of --setup is taken to be complete: an Avro schema that it lacks is not found, and is registered only if it
 * is compatible. Other subjects may exist in production, so they take any schema, even by a look-up. An id follows from
 * its schema, so the order in which a run registers them changes no message.
 *
 * Not modelled: the compatibility of Protobuf and JSON schemas, references between schemas, contexts, deletion, modes and authentication.
 *
 * A subject of `--setup` is taken to be complete. Looking up an Avro schema of another shape there
 * gives 404, and registering one that is incompatible gives 409. The level is `BACKWARD`, unless
 * the key `compatibility` beside `subjects` names another of Confluent's. Other subjects may exist
 * in production, so they take any schema, even by a look-up. So do subjects with Protobuf or JSON
 * schemas. */
#ifndef SIM_WORKER_SURROUNDINGS_SCHEMA_REGISTRY_H
#define SIM_WORKER_SURROUNDINGS_SCHEMA_REGISTRY_H

#include "models/wire/responder.h"
#include "models/wire/served.h"
#include "sim/os/text.h"

struct registered_schema {
    const struct registered_schema *earlier;
    const char *subject; /* empty if only its id is known */
    const char *text;
    const char *type; /* AVRO, PROTOBUF or JSON */
    uint32_t id;
    bool is_declared; /* by --setup */
};

/* A plain value; zeroed, it is empty. A copy can grow without changing the original. */
struct schema_registry {
    const struct registered_schema *last_or_null;
    const char *compatibility_or_null; /* such as FULL_TRANSITIVE; NULL: BACKWARD */
};

/* The texts are copied. An id of 0 stands for the one that the schema has already, or else a new one. */
void schema_registry_add(struct schema_registry *registry,
                         struct text_pool *pool,
                         struct registered_schema schema);

/* AVRO, PROTOBUF or JSON, by the form of a schema. */
const char *schema_registry_type_of(const char *text);

/* The request's target is relative to the registry's address. What it registers lives in `pool`, and the
 * response in `texts`. */
struct http_response schema_registry_respond(struct schema_registry *registry,
                                             struct text_pool *pool,
                                             struct responder_request request,
                                             struct text_pool *texts);

/* What it responds while its store is unavailable. */
struct http_response schema_registry_failure(struct text_pool *texts);

#endif
