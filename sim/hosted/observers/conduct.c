#include "sim/hosted/observers/conduct.h"

#include "sim/hosted/observers/refusals.h"

#include <string.h>

static bool is_counted(const struct hosted *hosted, const char *condition)
{
    const char *const *counted = hosted->run.breaches;
    while (*counted != NULL && strcmp(*counted, condition) != 0) {
        counted++;
    }
    return *counted != NULL;
}

static void note_breach(struct hosted_operator *op, struct hosted_breach breach)
{
    struct hosted *hosted = op->hosted;
    if (breach.condition_or_null == NULL || is_counted(hosted, breach.condition_or_null)) {
        return;
    }
    const char **place = hosted->run.breaches;
    while (*place != NULL) {
        place++;
    }
    CHECK(place + 1 < hosted->run.breaches + ARRAY_COUNT(hosted->run.breaches));
    *place = breach.condition_or_null;
    board_count(hosted->board, &hosted->board->breaches, *place, breach.evidence);
    if (breach.is_users) {
        host_note_broken_condition(op->run.env_or_null, breach.evidence);
    }
}

static struct hosted_breach breach_of_job(const struct job_config *job)
{
    if (hosted_is_own(job, JOB_OWN_BARRIERS) && job->checkpointing &&
        job->barriers == JOB_BARRIERS_AT_LEAST_ONCE) {
        return (struct hosted_breach){"exactly-once-barriers",
                                      "execution.checkpointing.mode is AT_LEAST_ONCE, but the "
                                      "sink's delivery guarantee is exactly-once",
                                      true};
    }
    return (struct hosted_breach){0};
}

void conduct_see_request(struct hosted_operator *op, const struct port_envelope *request)
{
    struct hosted *hosted = op->hosted;
    const struct sink_env *env = op->run.env_or_null;
    note_breach(op, breach_of_job(host_job(env)));
    if (hosted->type.service->breach_or_null == NULL || request->payload == NULL) {
        return;
    }
    const struct hosted_job job = {
        .config = host_job(env),
        .destinations = hosted->type.declared.destinations,
        .last_begun = host_last_begun(env),
        .last_completed = host_last_completed(env),
        .deployment = host_failure_restarts(env) ? host_deployment(env) : 0,
        .memory = &hosted->run.breach_memory,
    };
    note_breach(op, hosted->type.service->breach_or_null(&hosted->run.texts, request, &job));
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
