/* Where the requests of a real client come from. A sink handles errors separately at each place that
 * sends a request, so the checklist must fail each of them. None of this is part of a run's digest. */
#ifndef SIM_CORE_LINK_CALL_SITE_H
#define SIM_CORE_LINK_CALL_SITE_H

#include "sim/core/link/failure.h"

/* Further sites of a run are told apart only by their call. */
#define CALL_SITES_MAX 256u

/* Digests that are the same in every run. Each includes those before it. */
struct call_site_key {
    uint64_t call; /* role, service, method and resource */
    uint64_t statement;
    uint64_t code; /* equal to `statement` if the code is not known */
};

struct call_site {
    struct call_site_key key;
    struct failure_call call; /* its first request */
    const char *statement;    /* the shape of its SQL, or "" */
    const char *code;         /* the frames of the user's code, or "" */
    uint32_t choice_count;    /* on the tape before the first request */
    uint32_t longest_stream;  /* the most messages in one of its responses */
    uint32_t longest_request; /* the first that got so many */
    struct call_site *next_or_null;
};

/* The key of a call whose statement and code are not known. */
struct call_site_key call_site_plain_key(const struct failure_call *call);

/* NULL for a connection, a token, or a request of a sink in C. */
const struct call_site *call_site_of(const struct world *world, uint32_t request);

/* The list of a run's sites, in the order of their first requests; or NULL. */
const struct call_site *call_site_first(const struct world *world);

/* For the link: a request gets a stream of so many messages. */
void call_site_see_stream(struct world *world, uint32_t request, uint32_t message_count);

/* A number that stands for the shape of a statement; 0 for an empty one. */
uint32_t call_site_number(const char *shape);

/* For a model, during name_request: it has seen a shape; the request runs the shape of this number.
 * A prepared statement is seen in one request and run in later ones. */
void call_site_see_statement(struct world *world, const char *shape);
void call_site_run_statement(struct world *world, uint32_t number);

#endif
