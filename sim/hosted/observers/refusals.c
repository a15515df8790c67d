#include "sim/hosted/observers/refusals.h"

#include "sim/hosted/observers/first_error.h"
#include "sim/os/words.h"
#include "sinks/port/bigquery.h"

#include <string.h>

static const char closed_endpoint[] = "sent requests to the endpoint of a closed operator: does a "
                                      "library keep its client in a static field?";

static void suspect(struct hosted_operator *op, const char *refusal)
{
    const char *tolerated = op->hosted->run.tolerated_or_null;
    if (tolerated == NULL || strcmp(tolerated, refusal) != 0) {
        op->run.refusal_or_null = refusal;
    }
}

void refusals_see_unserved(struct hosted_operator *op, const char *call)
{
    suspect(op,
            text_format(&op->hosted->run.texts, "made a call that sinkproof refuses: %s", call));
}

void refusals_see_closed_endpoint(struct hosted *hosted)
{
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        if (hosted_operator_at(hosted, i)->run.env_or_null != NULL) {
            suspect(hosted_operator_at(hosted, i), closed_endpoint);
        }
    }
}

/* A statement is never incidental. Whether the sink then throws or goes on, its rows cannot be judged. */
static void end_at_unknown_statement(struct hosted *hosted, const struct port_answer *response)
{
    const bool is_statement = response->method == &bigquery_query_method ||
                              response->method == &bigquery_insert_job_method;
    const struct rpc_status *detail =
        is_statement && response->status.count > 0 ? port_status_detail(&response->status) : NULL;
    if (detail != NULL && port_status_first(&response->status) == PORT_UNIMPLEMENTED) {
        hosted_fail(hosted,
                    text_format(&hosted->scratch,
                                "no verdict: %s",
                                words_printable(&hosted->scratch, detail->message)));
    }
}

/* A later error from a model explains a failure better. */
void refusals_see_response(struct hosted_operator *op, const struct port_answer *response)
{
    end_at_unknown_statement(op->hosted, response);
    if (response->outcome == PORT_OUTCOME_ERROR && response->kind == PORT_ANSWER) {
        op->run.refusal_or_null = NULL;
    }
}

/* A background thread may report a refusal late, but not after the rows have been flushed. */
void refusals_see_return(struct hosted_operator *op, enum operator_call call)
{
    const bool has_flushed =
        op->run.work != WORK_NONE && (call == CALL_SNAPSHOT_STATE || call == CALL_BARRIER);
    if (op->run.refusal_or_null != NULL && (has_flushed || call == CALL_COMMIT)) {
        op->hosted->run.tolerated_or_null = op->run.refusal_or_null;
        op->run.refusal_or_null = NULL;
    }
}

/* A client that trips over a row while it writes a request sends half a body. The refusal of that body
 * is then a consequence of the failure, and not its cause. */
static bool follows_accident(const struct hosted_operator *op)
{
    const struct first_error *error = op->hosted->first_error;
    return op->run.refusal_or_null != NULL && error->exception[0] != '\0' && error->is_accidental &&
           strstr(op->run.refusal_or_null, port_code_name(PORT_INVALID_ARGUMENT)) != NULL;
}

void refusals_see_restart(struct hosted_operator *op)
{
    op->hosted->run.fatal_refusal_or_null = follows_accident(op) ? NULL : op->run.refusal_or_null;
    op->hosted->run.failed_without_client = op->run.client != CLIENT_OWN;
}

const char *refusals_excuse(struct hosted *hosted, bool is_stuck, bool used_earlier_endpoint)
{
    const char *refusal = hosted->run.fatal_refusal_or_null;
    for (uint32_t i = 0; i < hosted->run.operator_count && is_stuck && refusal == NULL; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        refusal = attempt_is_live(op->run.state) || op->run.state == ATTEMPT_CRASHED
                      ? op->run.refusal_or_null
                      : NULL;
    }
    const bool has_waited = is_stuck || hosted->run.failed_without_client;
    return refusal == NULL && used_earlier_endpoint && has_waited ? closed_endpoint : refusal;
}
