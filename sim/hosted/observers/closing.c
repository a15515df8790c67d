#include "sim/hosted/observers/closing.h"

static bool has_open_request(const struct hosted_operator *op)
{
    bool found = false;
    for (uint32_t i = 0; i < BUFFER_COUNT(&op->run.open, struct port_answer) && !found; i++) {
        const struct port_answer *open = BUFFER_AT(&op->run.open, struct port_answer, i);
        found = open->kind == PORT_ANSWER && calls_awaits(&op->run.calls, open);
    }
    return found;
}

/* A client may keep an error until its next call, so all since the job's last row count. A fault can also
 * break the idle connection of an operator that gets no more rows. */
void closing_see_call(struct hosted_operator *op, enum operator_call call)
{
    struct process_run *run = &op->hosted->shared.run;
    if (call == CALL_OPEN || call == CALL_WRITE) {
        run->faults_at_last_row = op->hosted->run.world->kind_counts[HOST_INJECTED];
        run->close_may_throw = false;
    }
    if (call == CALL_OPEN || call == CALL_WRITE || call == CALL_COMMIT) {
        op->run.faults_at_last_work = op->hosted->run.world->kind_counts[HOST_INJECTED];
    }
    run->close_may_throw |= call == CALL_CLOSE && has_open_request(op);
}

void closing_see_response(struct hosted_operator *op, const struct port_answer *response)
{
    op->hosted->shared.run.close_may_throw |= response->outcome == PORT_OUTCOME_ERROR;
}

/* Some protocols carry errors inside a response, so an injected fault counts as a failed request. */
bool closing_may_throw(const struct hosted_operator *op)
{
    const struct process_run *run = &op->hosted->shared.run;
    const uint32_t faults = op->hosted->run.world->kind_counts[HOST_INJECTED];
    return run->close_may_throw || op->run.refusal_or_null != NULL ||
           faults != run->faults_at_last_row || faults != op->run.faults_at_last_work;
}

void closing_see_exception(struct hosted_operator *op)
{
    if (!closing_may_throw(op)) {
        const enum lane_kind kind = op->run.role == OPERATOR_WRITER ? LANE_WRITER : LANE_COMMITTER;
        world_note(op->hosted->run.world,
                   (struct journal_entry){.kind = HOST_CONTRACT,
                                          .code = CONTRACT_CLOSE_THREW,
                                          .lane = lane_make(kind, op->run.env_or_null->subtask)});
    }
}
