#include "sim/hosted/attempts/clients.h"

static bool is_live_borrower(const struct hosted_operator *op)
{
    return attempt_is_live(op->run.state) && op->run.client != CLIENT_OWN;
}

static struct hosted_operator *live_cause(const struct hosted *hosted)
{
    struct hosted_operator *op = hosted->run.stepping_or_null;
    return op != NULL && attempt_is_live(op->run.state) && !hosted->run.has_other_cause ? op : NULL;
}

/* The first live borrower that is in a call, or else that may still be sending rows. */
static struct hosted_operator *first_borrower(const struct hosted *hosted, bool needs_call)
{
    struct hosted_operator *found = NULL;
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        struct hosted_operator *op = hosted_operator_at(hosted, i);
        if (is_live_borrower(op) && op->run.call != CALL_NONE) {
            return op;
        }
        const bool may_send =
            is_live_borrower(op) && op->run.role == OPERATOR_WRITER && op->run.work != WORK_ENDED;
        found = found == NULL && may_send && !needs_call ? op : found;
    }
    return found;
}

/* Whether it has had something to send, and nothing rules out that it uses the owner's client. */
static bool may_share_with(const struct hosted_operator *op, const struct hosted_operator *owner)
{
    const bool has_work =
        op->run.role == owner->run.role ? op->run.work != WORK_NONE : op->run.call == CALL_COMMIT;
    return has_work && op->run.client != CLIENT_OWN &&
           !op->hosted->shared.run.has_separate_clients[op->run.role];
}

struct request_origin clients_origin(const struct hosted_operator *owner)
{
    const struct hosted *hosted = owner->hosted;
    const enum attempt_state state = owner->run.state;
    struct request_origin origin = {.owner = state, .has_live_cause = live_cause(hosted) != NULL};
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        if (op != owner && may_share_with(op, owner)) {
            origin.has_live_borrower |= attempt_is_live(op->run.state);
            origin.has_crashed_borrower |= op->run.state == ATTEMPT_CRASHED;
        }
    }
    if (state == ATTEMPT_GONE || state == ATTEMPT_CREATED) {
        /* Even with a client for each attempt, a pool may hand one on to a later attempt. */
        origin.has_live_borrower = first_borrower(hosted, false) != NULL;
    }
    return origin;
}

static void see_own_client(struct hosted_operator *owner)
{
    struct hosted *hosted = owner->hosted;
    for (uint32_t i = hosted->shared.run.last_replaced; i < hosted->run.operator_count; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        hosted->shared.run.has_separate_clients[owner->run.role] |=
            op->run.role == owner->run.role && op->run.client == CLIENT_OWN;
    }
    owner->run.client = CLIENT_OWN;
}

static struct hosted_operator *sender_beside(struct hosted_operator *owner)
{
    const bool is_done = owner->run.work == WORK_ENDED && owner->run.call != CALL_FLUSH;
    const bool is_idle = owner->run.call == CALL_NONE && clients_are_shared(owner->hosted);
    struct hosted_operator *other =
        is_done || is_idle ? first_borrower(owner->hosted, !is_done) : NULL;
    return other != NULL ? other : owner;
}

static struct hosted_operator *sender_of(struct hosted_operator *owner)
{
    const struct hosted *hosted = owner->hosted;
    struct hosted_operator *cause = live_cause(hosted);
    struct hosted_operator *stepping = hosted->run.stepping_or_null;
    /* A zombie's timers may fire just as its successor opens. */
    if (owner->run.state == ATTEMPT_ZOMBIE && (cause == NULL || cause == owner) &&
        !clients_are_shared(hosted)) {
        return owner;
    }
    if (stepping != NULL && is_live_borrower(stepping) && stepping->run.call != CALL_NONE) {
        return stepping;
    }
    if (attempt_is_live(owner->run.state)) {
        return sender_beside(owner);
    }
    struct hosted_operator *borrower = first_borrower(hosted, false);
    return borrower != NULL ? borrower : cause;
}

struct hosted_operator *clients_see_request(struct hosted_operator *owner)
{
    const bool is_live = attempt_is_live(owner->run.state);
    if (is_live && owner->run.client != CLIENT_OWN) {
        see_own_client(owner);
    }
    struct hosted_operator *sender = sender_of(owner);
    CHECK(sender != NULL);
    CHECK(attempt_is_live(sender->run.state));
    if (sender->run.client == CLIENT_UNKNOWN &&
        (!is_live || sender == owner->hosted->run.stepping_or_null)) {
        sender->run.client = CLIENT_BORROWED;
    }
    return sender;
}

bool clients_are_shared(const struct hosted *hosted)
{
    bool found = false;
    for (uint32_t i = 0; i < hosted->run.operator_count && !found; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        found = op->run.client == CLIENT_BORROWED &&
                !hosted->shared.run.has_separate_clients[op->run.role];
    }
    return found;
}
