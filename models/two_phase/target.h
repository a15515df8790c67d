/* What the models of the broker, the file system and the database share.
 *
 * Each journals a transaction (or temporary file) as a resource without a value, so that the leak,
 * handle and expiry oracles can follow it. The request that commits it has the digest of its name
 * as identity, and the records that it makes visible are attributed to that request. */
#ifndef MODELS_TWO_PHASE_TARGET_H
#define MODELS_TWO_PHASE_TARGET_H

#include "sim/core/model.h"

extern const struct model_type broker_model;
extern const struct model_type kafka_model;
extern const struct model_type files_model;
extern const struct model_type database_model;

/* Why a transaction ended. */
enum target_cause {
    TARGET_CAUSE_NONE = 0,
    TARGET_COMMITTED,
    TARGET_ABORTED,
    TARGET_TIMED_OUT,
    TARGET_HEURISTIC,
    TARGET_DISCONNECTED,
};

extern const char *const target_causes[];

/* The RPC faults of every method, as the arguments of a FATE_SITE. */
/* clang-format off */
#define TARGET_FATES(clause)                                                                       \
    FATE("delivered", 915, FAULT_NONE, NULL, FATE_DELIVERED, PORT_OK, PORT_OK, 0),                 \
    FATE("request_lost", 13, FAULT_REQUEST_LOST, clause, FATE_REQUEST_LOST, PORT_OK, PORT_OK, 0),  \
    FATE("answer_lost", 20, FAULT_ANSWER_LOST, clause, FATE_ANSWER_LOST, PORT_OK, PORT_OK, 0),     \
    FATE("applied_later", 15, FAULT_APPLIED_LATER, clause,                                         \
         FATE_APPLIED_LATER, PORT_OK, PORT_OK, 0),                                                 \
    FATE("refused_unavailable", 14, FAULT_REFUSED, clause,                                         \
         FATE_REFUSED, PORT_UNAVAILABLE, PORT_OK, 0),                                              \
    FATE("ambiguous_unavailable", 15, FAULT_AMBIGUOUS, clause,                                     \
         FATE_AMBIGUOUS, PORT_UNAVAILABLE, PORT_OK, 0),                                            \
    FATE("outage", 8, FAULT_OUTAGE, clause, FATE_REFUSED, PORT_UNAVAILABLE, PORT_OK, 3)
/* clang-format on */

/* The first member of each model's state. */
struct target {
    struct model_env env;
    const struct model_request *request_or_null; /* being handled */
    uint64_t digest;     /* of the requests, events and draws so far, which determine the state */
    struct bytes *names; /* of the listing being returned */
    uint32_t name_count;
    uint32_t name_capacity;
};

/* Start to handle a request, or a background event. */
void target_enter(struct target *target, const struct model_request *request_or_null);

/* Zeroed memory that lives as long as the run. */
void *target_take(const struct target *target, size_t size);

/* The resource "PARENT/CHILD". */
uint32_t target_child(const struct target *target, struct bytes parent, struct bytes child);

/* Draw one of the wanted outcomes of a site. */
uint32_t target_pick(struct target *target, const struct choice_site *site, uint32_t wanted);

/* Journal the start or end of a transaction. Only a start, commit or abort is the sink's doing. */
void target_note(const struct target *target,
                 enum journal_kind kind,
                 uint32_t resource,
                 enum target_cause cause);

/* Add a resource's name to the listing if it starts with the prefix. */
void target_list(struct target *target, uint32_t resource, struct bytes prefix);

/* Reply with a status; on success also with the response, if the method has one. */
void target_reply(const struct target *target,
                  struct model_replies *replies,
                  enum port_code code,
                  const void *response);

/* Reply with an error that has a number and a name of the service's own. */
void target_fail(struct model_replies *replies,
                 enum port_code code,
                 uint16_t reason,
                 const char *name);

/* Members of struct model_type. */
uint64_t target_digest(const void *state);

#endif
