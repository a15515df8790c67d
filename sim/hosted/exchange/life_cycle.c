#include "sim/hosted/exchange/life_cycle.h"

#include "sim/hosted/attempts/clients.h"
#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/exchange/requests.h"
#include "sim/hosted/observers/stacks.h"

#include <stdlib.h>

static struct hosted_operator *next_operator(struct hosted *hosted)
{
    const uint32_t index = hosted->run.operator_count;
    const bool is_new = index == BUFFER_COUNT(&hosted->operators, struct hosted_operator *);
    struct hosted_operator *op =
        is_new ? memory_take(sizeof(*op)) : hosted_operator_at(hosted, index);
    op->hosted = hosted;
    op->number = index + 1;
    if (!requests_open(op)) {
        CHECK(is_new);
        free(op);
        return NULL;
    }
    if (is_new) {
        *BUFFER_ADD(&hosted->operators, struct hosted_operator *) = op;
        *BUFFER_ADD(&hosted->endpoints, struct endpoint *) = op->endpoint;
    }
    hosted->run.operator_count++;
    return op;
}

/* Frees what belongs to the attempt, and not to its endpoint. */
static void clear_attempt(struct hosted_operator *op)
{
    for (uint32_t i = op->run.queue_taken; i < BUFFER_COUNT(&op->run.queue, struct operator_item);
         i++) {
        json_decref(BUFFER_AT(&op->run.queue, struct operator_item, i)->reply_or_null);
    }
    buffer_fini(&op->run.committer_requests);
    buffer_fini(&op->run.open);
    buffer_fini(&op->run.queue);
    text_pool_fini(&op->run.queue_memory);
    memset(&op->run, 0, sizeof(op->run));
}

/* In a series of failovers, an attempt takes over the endpoint of a closed one. With a new port each
 * time, a cache of clients by address would look like a leak. NULL if there is none to take. */
static struct hosted_operator *succeed_closed(struct hosted *hosted, enum operator_role role)
{
    for (uint32_t i = 0; host_has_failovers(hosted->run.world) && i < hosted->run.operator_count;
         i++) {
        struct hosted_operator *op = hosted_operator_at(hosted, i);
        if (op->run.env_or_null == NULL && op->run.state == ATTEMPT_GONE && op->run.role == role) {
            const struct hosted_operator closed = *op;
            clear_attempt(op);
            op->run.calls = closed.run.calls;
            op->run.lent_calls = closed.run.lent_calls;
            op->run.committable_count = closed.run.committable_count;
            return op;
        }
    }
    return NULL;
}

struct hosted_operator *life_cycle_create(struct hosted *hosted, enum operator_role role)
{
    struct hosted_operator *op = succeed_closed(hosted, role);
    op = op != NULL ? op : next_operator(hosted);
    if (op == NULL) {
        hosted_fail(hosted, "no loopback port is to be had for the sink");
        return NULL;
    }
    op->run.role = role;
    attempt_move(&op->run.state, ATTEMPT_CREATED);
    return op;
}

static void crash(struct hosted_operator *op)
{
    struct hosted *hosted = op->hosted;
    struct process_run *run = &hosted->shared.run;
    attempt_move(&op->run.state, ATTEMPT_CRASHED);
    op->run.env_or_null = NULL;
    op->run.called_at = world_now(hosted->run.world);
    hosted->run.has_other_cause = true;
    hosted_say(hosted, json_pack("{s:s,s:i}", "op", "kill", "operator", (int)op->number));
    run->crash = run->crash == PROCESS_INTACT ? PROCESS_PARTLY_CRASHED : run->crash;
    /* Its open calls may carry the rows of others, just like later ones. */
    if (requests_refuse(op) > 0 && ownership_decide(clients_origin(op)) == OWNERSHIP_END_PROCESS) {
        run->crash = PROCESS_CRASHING;
    }
}

void life_cycle_drop(struct hosted_operator *op)
{
    if (op->run.state == ATTEMPT_CLOSING) {
        hosted_note(op->hosted, "close() had not returned when its task was killed");
        if (op->hosted->run.world->kind_counts[HOST_CONTRACT] > 0) {
            stacks_ask(op->hosted);
        }
    }
    if (attempt_is_live(op->run.state)) {
        crash(op);
    } else if (op->run.state == ATTEMPT_CREATED && op->run.role != OPERATOR_JOB_MANAGER) {
        attempt_move(&op->run.state, ATTEMPT_GONE);
    }
    op->run.env_or_null = NULL;
    (void)requests_refuse(op);
}

void life_cycle_update(struct hosted *hosted)
{
    struct process_run *run = &hosted->shared.run;
    const bool ends = run->crash == PROCESS_CRASHING ||
                      (run->crash == PROCESS_PARTLY_CRASHED && clients_are_shared(hosted));
    if (ends && hosted_has_live_attempt(hosted)) {
        host_end_process(hosted->run.world, hosted->run.now);
    }
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        struct hosted_operator *op = hosted_operator_at(hosted, i);
        if (ends && attempt_is_live(op->run.state)) {
            crash(op);
        } else if (attempt_may_move(op->run.state, ATTEMPT_ZOMBIE) &&
                   host_is_zombie(op->run.env_or_null)) {
            attempt_move(&op->run.state, ATTEMPT_ZOMBIE);
        }
    }
    run->crash = ends ? PROCESS_CRASHED : run->crash;
}

void life_cycle_end_run(struct hosted_operator *op)
{
    endpoint_disconnect(op->endpoint);
    calls_fini(&op->run.calls);
    clear_attempt(op);
}
