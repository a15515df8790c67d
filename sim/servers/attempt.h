/* What the relay does to one request on its way to the server and back: the faults. */
#ifndef SIM_SERVERS_ATTEMPT_H
#define SIM_SERVERS_ATTEMPT_H

#include "models/two_phase/target.h"
#include "models/wire/frames/protocol.h"

struct attempt {
    /* set before attempt_start */
    const struct protocol *protocol;
    struct dialogue *dialogue;
    struct target *target;
    const struct model_request *origin;
    struct bytes request; /* the client's */
    bool may_kill;
    uint32_t further_places; /* enum failure_place, beyond what its protocol can tell */
    /* set while it waits */
    bool is_cancelled;
    bool is_lock_timeout; /* rather than the statement's */
    /* read */
    struct text_pool texts;
    bool is_answered; /* without the server */
    bool is_lost;
    bool loses_response;
    bool ends_session; /* after its response */
    bool kills_before;
    bool kills_after;
    const struct failure *failure_or_null;
    /* private */
    struct item_list items; /* only if one of them fails */
};

/* Classify the request and draw its faults. Returns what the server gets. */
struct injection attempt_start(struct attempt *attempt);

/* Draw whether a search comes before the refresh that would show recent writes. */
bool attempt_misses_writes(struct attempt *attempt);

/* The client's response, from the server's or the injection's. */
struct bytes attempt_finish(struct attempt *attempt, struct bytes response);

/* Set the result of the exchange from a response that did not come through the channel. */
void attempt_see_response(struct attempt *attempt, struct bytes response);

#endif
