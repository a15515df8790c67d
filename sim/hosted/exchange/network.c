#include "sim/hosted/exchange/network.h"

#include "sim/core/engine/engine.h"
#include "sim/core/link/silence.h"

#include <inttypes.h>

#define CHECKPOINT_TIMEOUT_DEFAULT MINUTES(10) /* of Flink */

static bool is_live(const struct hosted_operator *op_or_null)
{
    return op_or_null != NULL && op_or_null->run.env_or_null != NULL &&
           attempt_is_live(op_or_null->run.state);
}

/* A slot says that its committer is at work only after the child has run, so its call must tell. */
static const struct failure *draw(const struct hosted_operator *op, enum failure_place place)
{
    struct hosted *hosted = op->hosted;
    if (!is_live(op) || hosted->run.is_cleaning_up || hosted->child.time.asks_to_dial == 0) {
        return NULL;
    }
    const struct half *half = half_of(op->run.env_or_null);
    const bool commits = op->run.call == CALL_NOTIFY_COMPLETE &&
                         hosted->type.sink.committer_kind != SINK_COMMITTER_NONE;
    const lane sender =
        commits ? lane_make(LANE_COMMITTER, lane_index_of(half->acting)) : half->acting;
    return failure_draw_step(hosted->run.world,
                             (struct failure_step){place, sender, half->attempt, hosted->run.now});
}

enum shim_dial_outcome network_apply(struct endpoint *endpoint,
                                     const struct failure *failure_or_null)
{
    if (failure_or_null != NULL && failure_or_null->shape == SHAPE_CLOSED) {
        endpoint_reset_next(endpoint);
    } else if (failure_or_null != NULL) {
        return failure_or_null->shape == SHAPE_SILENCE ? SHIM_DIAL_UNANSWERED : SHIM_DIAL_REFUSED;
    }
    return SHIM_DIAL_CONNECTS;
}

static enum shim_dial_outcome dial(void *context, uint16_t port)
{
    const struct hosted *hosted = context;
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        if (endpoint_port(op->endpoint) == port) {
            return network_apply(op->endpoint, draw(op, AT_CONNECT));
        }
    }
    return SHIM_DIAL_CONNECTS;
}

/* All operators ask for their tokens at the first endpoint. */
static const struct failure *draw_token(void *context)
{
    const struct hosted_operator *op = context;
    const struct hosted_operator *stepping = op->hosted->run.stepping_or_null;
    return draw(is_live(stepping) ? stepping : op, AT_TOKEN);
}

static nanos time_of(void *context)
{
    const struct hosted_operator *op = context;
    return op->hosted->run.now;
}

static nanos wall_of(void *context)
{
    return clock_true_wall(time_of(context));
}

static void hear_ping(void *context)
{
    const struct hosted_operator *op = context;
    if (op->hosted->run.world != NULL && !op->hosted->run.is_cleaning_up) {
        silence_hear_ping(op->hosted->run.world, op->hosted->run.now);
    }
}

void network_open(struct hosted_operator *op)
{
    static const struct edge_watcher watcher = {time_of, hear_ping, draw_token, wall_of};
    endpoint_set_watcher(op->endpoint, &watcher);
    op->run.calls.allows_silence = true;
}

void network_update(struct hosted *hosted)
{
    hosted->child.tree.hooks.dial = dial;
    hosted->child.tree.hooks.context = hosted;
    hosted->child.time.asks_to_dial = failure_may_be_drawn(hosted->run.world) ? 1 : 0;
    silence_watch(hosted->run.world);
}

void network_end_run(struct hosted *hosted)
{
    hosted->child.time.asks_to_dial = 0;
    const struct silence_wait wait = silence_longest_wait(hosted->run.world);
    if (wait.is_ended_by_engine) {
        hosted_note(
            hosted,
            text_format(&hosted->scratch,
                        "only the checkpoint timeout ended a wait for a lost request, which cost "
                        "a restart and about %" PRIu64 " min",
                        (wait.length + SECONDS(30)) / MINUTES(1)));
    } else if (wait.length > CHECKPOINT_TIMEOUT_DEFAULT) {
        hosted_note(hosted,
                    "the client waited over 10 min on a silent connection; give it a socket "
                    "timeout or keepalives");
    }
}
