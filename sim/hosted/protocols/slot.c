#include "sim/hosted/protocols/slot.h"

#include "scenarios/read/contracts/sites.h"
#include "sim/core/engine/endless.h"
#include "sim/core/engine/job.h"
#include "sim/core/engine/slot.h"
#include "sim/hosted/exchange/job_manager.h"
#include "sim/hosted/exchange/replies.h"
#include "sim/hosted/observers/senders.h"
#include "sim/hosted/protocols/commands.h"
#include "sim/os/words.h"

/* --- whose a request is -------------------------------------------------------------------------
 * A slot has one endpoint. While its committer is in a call, a request counts as the committer's unless
 * it follows input, a call of another operator, or the response to another operator's request. */

static void act_as_committer(struct hosted_operator *op, bool is_committer)
{
    op->run.acts_as_committer = is_committer && op->run.committer_calls > 0;
    slot_act_as_committer(op->run.env_or_null, op->run.acts_as_committer);
}

void slot_see_request(struct hosted_operator *op, const struct port_envelope *request)
{
    if (op->run.acts_as_committer) {
        *BUFFER_ADD(&op->run.committer_requests, uint64_t) =
            request->stream != 0 ? request->stream : request->request;
    }
}

static bool is_for_committer(const struct hosted_operator *op, const struct sink_event *event)
{
    if (event->kind != SINK_EVENT_ANSWER && event->kind != SINK_EVENT_STREAM_MESSAGE &&
        event->kind != SINK_EVENT_STREAM_END) {
        return event->kind == SINK_EVENT_MORE;
    }
    const struct port_answer *answer = &event->u.answer;
    const uint64_t number = answer->stream != 0 ? answer->stream : answer->request;
    for (size_t i = BUFFER_COUNT(&op->run.committer_requests, uint64_t); i > 0; i--) {
        if (*BUFFER_AT(&op->run.committer_requests, uint64_t, i - 1) == number) {
            return true;
        }
    }
    return false;
}

/* --- commands ---------------------------------------------------------------------------------- */

static json_t *deployment_keys(const struct sink_env *env)
{
    const struct job_config *job = host_job(env);
    /* clang-format off */
    return json_pack("{s:s,s:i,s:i,s:b,s:b,s:b,s:b,s:b}",
        "role", "slot",
        "snapshot", (int)slot_restored(env),
        "highest_parallelism", (int)job_subtasks_max(job),
        "checkpoints", job->checkpointing && !env->job->batch,
        "aligns", job->barriers != JOB_BARRIERS_AT_LEAST_ONCE,
        "unaligned", job->barriers == JOB_BARRIERS_UNALIGNED,
        "concurrent", job->checkpoint_concurrent > 1,
        "reverses_state", job->reversed_restores);
    /* clang-format on */
}

static void extend(const struct hosted_operator *op, uint32_t call, json_t *command)
{
    const struct sink_env *env = op->run.env_or_null;
    if (call == CALL_OPEN) {
        (void)json_object_update_new(command, deployment_keys(env));
        job_manager_extend_open(op, command);
    } else if (call == CALL_CLOSE) {
        (void)json_object_set_new(command, "ends_job", json_boolean(slot_job(env).is_ending));
    } else if ((call == CALL_WRITE || call == CALL_BARRIER) && !env->job->batch &&
               !host_job(env)->lacks_timestamps) {
        const nanos earliest = slot_earliest_input(env);
        if (earliest != TIME_NEVER) {
            (void)json_object_set_new(
                command, "watermark", json_integer(commands_timestamp(earliest) - 1));
        }
    }
}

static void send_barrier(struct hosted_operator *op, uint64_t checkpoint)
{
    static const char *const kinds[] = {
        [STORE_CHECKPOINT] = "checkpoint", [STORE_SAVEPOINT] = "savepoint", [STORE_STOP] = "stop"};
    const struct stored_checkpoint *stored = slot_barrier(op->run.env_or_null);
    op->run.barrier = checkpoint;
    /* clang-format off */
    json_t *arguments = json_pack("{s:I,s:i,s:s}",
        "checkpoint", (json_int_t)checkpoint,
        "snapshot", (int)stored->number,
        "kind", kinds[stored->kind]);
    /* clang-format on */
    commands_call(op, CALL_BARRIER, arguments, NULL);
}

static const struct choice_outcome *pick(const struct hosted_operator *op, enum hosted_site site)
{
    const lane task = lane_make(LANE_TASK, op->run.env_or_null->subtask);
    struct fault *fault = op->hosted->run.world->fault;
    return &hosted_sites[site].outcomes[fault_pick(fault, &hosted_sites[site], task, CHOICE_ALL)];
}

/* The value of `finish` in a final notification. Few runs get a checkpoint with a finished task, and
 * only a restore shows whether the sink needs that task, so half of them fail there. */
static const char *choose_finish(struct hosted_operator *op)
{
    const struct sink_env *env = op->run.env_or_null;
    if (op->run.finish == SLOT_HAS_FINISHED_TASK && slot_may_lose_event(env) &&
        (op->hosted->run.world->fault->menu->kinds >> FAULT_CRASH & 1) != 0) {
        return pick(op, HOSTED_SITE_FINISHED)->name;
    }
    if (op->run.finish != SLOT_MAY_FINISH_APART || !slot_may_finish_apart(env)) {
        return "together";
    }
    const struct choice_outcome *outcome = pick(op, HOSTED_SITE_FINISH);
    op->run.finish = outcome->kind != FAULT_NONE ? SLOT_HAS_FINISHED_TASK : SLOT_MAY_FINISH_APART;
    if (outcome->kind == FAULT_NOTICE_LOST) {
        slot_lose_notice(env);
    }
    return outcome->name;
}

static bool
tell(struct hosted_operator *op, const struct sink_event *event, struct sink_effects *effects)
{
    const uint8_t kind = event->kind;
    op->run.committer_calls = kind == SINK_EVENT_CLOSE ? 0 : op->run.committer_calls;
    act_as_committer(op, is_for_committer(op, event));
    if (kind == SINK_EVENT_MORE && endless_takes_watermark(op->run.env_or_null)) {
        hosted_say(op->hosted,
                   json_pack("{s:s,s:i,s:I}",
                             "op",
                             "advance",
                             "operator",
                             (int)op->number,
                             "watermark",
                             (json_int_t)INT64_MAX));
    }
    if (kind == SINK_EVENT_BARRIER) {
        send_barrier(op, event->u.checkpoint);
    } else if (kind == SINK_EVENT_END_OF_INPUT) {
        op->run.barrier = SINK_END_OF_INPUT;
        commands_call(op,
                      CALL_END,
                      json_pack("{s:b}", "only_stops", endless_only_stops(op->run.env_or_null)),
                      NULL);
    } else if (kind == SINK_EVENT_CHECKPOINT_COMPLETE || kind == SINK_EVENT_CHECKPOINT_ABORTED) {
        const bool is_complete = kind == SINK_EVENT_CHECKPOINT_COMPLETE;
        const bool is_final = is_complete && slot_notice_is_final(op->run.env_or_null);
        /* Not through the queue, where it could wait behind requests. */
        effects->items[effects->count++] = (struct sink_effect){.kind = SINK_EFFECT_BUSY};
        json_t *arguments = json_pack(
            "{s:I,s:b}", "checkpoint", (json_int_t)event->u.checkpoint, "final", is_final);
        if (is_final) {
            (void)json_object_set_new(arguments, "finish", json_string(choose_finish(op)));
        }
        commands_call(
            op, is_complete ? CALL_NOTIFY_COMPLETE : CALL_NOTIFY_ABORTED, arguments, NULL);
    } else {
        return false;
    }
    return true;
}

/* --- replies ----------------------------------------------------------------------------------- */

static uint64_t number_of(json_t *reply, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(reply, key));
}

static struct slot_committables committables_of(struct hosted_operator *op, json_t *reply)
{
    json_t *list = json_object_get(reply, "committables");
    const uint32_t count = (uint32_t)json_array_size(list);
    uint32_t *numbers = text_memory(&op->run.queue_memory, count + 1, sizeof(*numbers));
    for (uint32_t i = 0; i < count; i++) {
        numbers[i] = (uint32_t)json_integer_value(json_array_get(list, i));
    }
    return (struct slot_committables){numbers, count};
}

/* Answers the slot's oldest question. */
static void proceed(struct hosted_operator *op, int answer)
{
    commands_send(op, "proceed", json_pack("{s:i}", "answer", answer));
}

static void hear_call(struct hosted_operator *op, json_t *reply, struct slot_committables list)
{
    const bool is_committer = json_is_true(json_object_get(reply, "committer"));
    const struct bytes call = json_string_bytes(json_object_get(reply, "call"));
    op->run.committer_calls += is_committer ? 1 : 0;
    act_as_committer(op, is_committer);
    if (list.count > 0) {
        op->run.work = WORK_BEGUN;
    }
    slot_commit(op->run.env_or_null, list);
    const struct bytes sender = json_string_bytes(json_object_get(reply, "sender"));
    senders_name_call(op->hosted, senders_keep(op->hosted, sender));
    const bool commits = is_committer && words_find(call, BYTES_LITERAL("commit("), 0) < call.size;
    host_note_call_of(op->run.env_or_null,
                      commits ? HOST_CALL_COMMIT : HOST_CALL_OTHER,
                      text_copy(&op->run.queue_memory, call));
    senders_name_call(op->hosted, NULL);
    proceed(op, 0);
}

static void
hear_committer_return(struct hosted_operator *op, json_t *reply, struct slot_committables list)
{
    uint8_t *signals = text_memory(&op->run.queue_memory, list.count + 1, 1);
    for (uint32_t i = 0; i < list.count; i++) {
        signals[i] = replies_signal(op, json_array_get(json_object_get(reply, "signals"), i));
    }
    slot_commit_returned(op->run.env_or_null, list, signals);
    if (op->run.committer_calls > 0 && --op->run.committer_calls == 0) {
        op->run.committer_requests.size = 0;
    }
    act_as_committer(op, true);
    op->hosted->run.world->dirty = true; /* a crash may follow createCommitter too */
}

static void delay_channel(struct hosted_operator *op)
{
    static const int delays_ms[] = {0, 1, 100, 700}; /* the outcomes of host.channel */
    const lane task = lane_make(LANE_TASK, op->run.env_or_null->subtask);
    const uint32_t outcome = fault_pick(
        op->hosted->run.world->fault, &hosted_sites[HOSTED_SITE_CHANNEL], task, CHOICE_ALL);
    CHECK(outcome < ARRAY_COUNT(delays_ms));
    proceed(op, delays_ms[outcome]);
}

static bool hear(struct hosted_operator *op, json_t *reply)
{
    const struct sink_env *env = op->run.env_or_null;
    const struct bytes kind = json_string_bytes(json_object_get(reply, "op"));
    const struct slot_committables list = committables_of(op, reply);
    if (words_equal(kind, "calling")) {
        hear_call(op, reply, list);
    } else if (words_equal(kind, "committer_returned")) {
        hear_committer_return(op, reply, list);
        return false;
    } else if (words_equal(kind, "received")) {
        slot_receive(env, list, number_of(reply, "checkpoint"));
        return !op->hosted->run.world->dirty; /* a crash may precede the snapshot */
    } else if (words_equal(kind, "restored")) {
        slot_restore(env, list);
    } else if (words_equal(kind, "acknowledged")) {
        const bool has_state = json_is_true(json_object_get(reply, "state"));
        slot_acknowledge(env, (uint32_t)number_of(reply, "snapshot"), list, has_state);
    } else if (words_equal(kind, "emitted")) {
        delay_channel(op);
    } else if (words_equal(kind, "declined")) {
        slot_decline(env, (uint32_t)number_of(reply, "snapshot"));
    } else if (words_equal(kind, "event")) {
        proceed(op, job_manager_loses_event(op));
    } else if (words_equal(kind, "coordinates")) {
        proceed(op, job_manager_open_endpoint(op->hosted));
    } else if (words_equal(kind, "isolated")) {
        slot_allow_regions(env);
    } else if (words_equal(kind, "finishes_apart")) {
        op->run.finish = SLOT_MAY_FINISH_APART;
    } else if (words_equal(kind, "task_fails")) {
        if (slot_may_lose_event(env)) {
            slot_lose_event(env);
        }
    } else {
        hosted_fail(op->hosted, "the host sent a reply that the protocol does not have");
    }
    return true;
}

const struct engine_protocol slot_protocol = {tell, extend, hear};
