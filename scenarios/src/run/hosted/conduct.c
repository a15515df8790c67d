/* Counts what a hosted sink does that no oracle rejects, but that limits the worth of a verdict. */
#include "scenarios/src/run/hosted/refusals.h"

#include <string.h>

void conduct_see_request(struct hosted_operator *op, const struct port_envelope *request)
{
    struct hosted *hosted = op->hosted;
    if (hosted->type.service->breach_or_null == NULL || request->payload == NULL) {
        return;
    }
    const struct hosted_breach breach = hosted->type.service->breach_or_null(
        &hosted->scratch, request, host_checkpoint_interval(op->run.env_or_null));
    if (breach.condition_or_null == NULL) {
        return;
    }
    const char **counted = hosted->run.breaches;
    while (*counted != NULL && strcmp(*counted, breach.condition_or_null) != 0) {
        counted++;
        CHECK(counted < hosted->run.breaches + ARRAY_COUNT(hosted->run.breaches));
    }
    if (*counted == NULL) {
        *counted = breach.condition_or_null;
        board_count(hosted->board, &hosted->board->breaches, *counted, breach.evidence);
    }
}

void conduct_see_wait(struct hosted_operator *op)
{
    struct hosted *hosted = op->hosted;
    if (op->run.call != CALL_NONE && hosted->run.now - op->run.called_at > HOURS(2) &&
        hosted->type.declared.gives_up_after_ms == 0) {
        hosted_note(
            hosted,
            text_format(&hosted->scratch,
                        "a call kept retrying for hours; if it should fail instead, declare %s",
                        engine_spell(&hosted->scratch, hosted->launch.engine, "givesUpAfter")));
    }
}

void conduct_see_failure(struct hosted_operator *op, const char *cause)
{
    struct board *board = op->hosted->board;
    if (host_failure_restarts(op->run.env_or_null)) {
        board_count(board, &board->restarts, cause, "");
        refusals_see_restart(op);
    }
}
