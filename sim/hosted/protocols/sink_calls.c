#include "sim/hosted/protocols/sink_calls.h"

#include "scenarios/read/contracts/odd_records.h"
#include "scenarios/read/contracts/second_instance.h"
#include "sim/core/engine/job.h"
#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/exchange/requests.h"
#include "sim/hosted/exchange/sides.h"
#include "sim/hosted/observers/stacks.h"
#include "sim/hosted/protocols/commands.h"
#include "sim/os/words.h"
#include "sim/process/child/state_bytes.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>

static json_t *encoded(struct hosted *hosted, struct bytes kept)
{
    const struct bytes data = state_bytes_for_child(&hosted->scratch, &hosted->child, kept);
    uint8_t *text = memory_resize(NULL, base64_size(data.size) + 1);
    json_t *json = json_stringn_nocheck((const char *)text, base64_encode(data, text).size);
    free(text);
    return json;
}

static json_t *options_of(const struct sink_type *sink, const struct sink_option_value *values)
{
    json_t *options = json_object();
    for (uint32_t i = 0; i < sink->option_count; i++) {
        const struct sink_option *option = &sink->options[i];
        const uint64_t number =
            values[i].number / (option->type == SINK_OPTION_DURATION ? NANOS_PER_MS : 1);
        json_t *value = option->type == SINK_OPTION_BOOL   ? json_boolean(number != 0)
                        : option->type == SINK_OPTION_ENUM ? json_string(option->names[number])
                                                           : json_integer((json_int_t)number);
        (void)json_object_set_new(options, option->key, value);
    }
    return options;
}

static void open_operator(struct hosted_operator *op, const struct sink_event *event)
{
    struct text_pool *scratch = &op->hosted->scratch;
    const struct sink_env *env = op->run.env_or_null;
    const uint64_t restored = event->u.open.restored && !env->job->batch ? host_restored(env) : 0;
    const uint64_t job = digest_bytes(env->job_id);
    json_t *states = json_array();
    for (uint32_t i = 0; i < event->u.open.piece_count; i++) {
        (void)json_array_append_new(states, encoded(op->hosted, event->u.open.pieces[i].data));
    }
    /* clang-format off */
    json_t *arguments = json_pack("{s:s,s:i,s:i,s:i,s:s,s:s,s:b,s:o,s:o,s:o}",
        "role", op->run.role == OPERATOR_WRITER ? "writer" : "committer",
        "subtask", (int)env->subtask,
        "parallelism", op->run.role == OPERATOR_WRITER || op->hosted->type.sink.committer_kind != SINK_COMMITTER_GLOBAL ? (int)env->parallelism : 1,
        "attempt", (int)env->attempt - 1,
        "job_id", text_format(scratch, "%016" PRIx64 "%016" PRIx64, job, digest_mix(job)),
        "endpoint", text_format(scratch, "127.0.0.1:%u", guest_admit(&op->hosted->child, endpoint_port(op->endpoint))),
        "batch", env->job->batch,
        "options", options_of(&op->hosted->type.sink, env->options),
        "restored", restored == 0 ? json_null() : json_integer((json_int_t)restored),
        "data", states);
    /* clang-format on */
    (void)json_object_update_new(arguments,
                                 json_pack("{s:i,s:b,s:b}",
                                           "deployment",
                                           (int)host_deployment(env),
                                           "chained",
                                           host_job(env)->chained,
                                           "object_reuse",
                                           host_job(env)->object_reuse));
    if (second_instance_is_on(&op->hosted->type, env->options)) {
        (void)json_object_set_new(arguments, "second_instance", json_true());
    }
    commands_call(
        op,
        CALL_OPEN,
        arguments,
        op->hosted->type.can->names_calls ? NULL
        : op->run.role != OPERATOR_WRITER ? "createCommitter()"
        : restored == 0
            ? "createWriter()"
            : text_format(scratch, "restoreWriter(%" PRIu32 " states)", event->u.open.piece_count));
}

static void write_record(struct hosted_operator *op, const struct sink_record *record)
{
    static const char *const kinds[] = {"+I", "-U", "+U", "-D"};
    if (!bytes_is_utf8(record->value)) {
        hosted_fail(op->hosted, "a row is not valid UTF-8");
        return;
    }
    op->run.token = record->token;
    const struct source_log *log = host_job(op->run.env_or_null)->log;
    const struct source_record *source =
        &log->records[log->split_starts[record->split] + source_log_index(log, record)];
    const json_int_t time_ms =
        odd_records_timestamp((enum oddity)source->oddity, commands_timestamp(record->event_time));
    const struct bytes row = sides_row(op->hosted, record->value);
    const bool is_for_second =
        op->hosted->shared.run.instances == INSTANCES_SHARING
            ? second_instance_shares(log, source)
            : second_instance_is_on(&op->hosted->type, op->run.env_or_null->options) &&
                  second_instance_takes(record->key);
    commands_call(op,
                  CALL_WRITE,
                  json_pack("{s:o*,s:s,s:I,s:o}",
                            "second",
                            is_for_second ? json_true() : NULL,
                            "kind",
                            kinds[record->change],
                            "row_bytes",
                            (json_int_t)row.size,
                            "timestamp",
                            host_job(op->run.env_or_null)->lacks_timestamps || time_ms < 0
                                ? json_null()
                                : json_integer(time_ms)),
                  text_format(&op->hosted->scratch,
                              "write(%s)",
                              words_printable(&op->hosted->scratch, record->key)));
    guest_say(&op->hosted->child, row);
}

static void commit(struct hosted_operator *op, const struct sink_event *event)
{
    json_t *committables = json_array();
    for (uint32_t i = 0; i < event->u.commit.count; i++) {
        (void)json_array_append_new(committables,
                                    encoded(op->hosted, event->u.commit.requests[i].data));
    }
    op->run.commit_count = event->u.commit.count;
    commands_call(op,
                  CALL_COMMIT,
                  json_pack("{s:o}", "data", committables),
                  text_format(&op->hosted->scratch,
                              "commit(%" PRIu32 " committable%s)",
                              event->u.commit.count,
                              event->u.commit.count == 1 ? "" : "s"));
}

/* The calls of a barrier, which Flink makes in one mailbox action. */
void sink_calls_continue_barrier(struct hosted_operator *op, enum operator_call call)
{
    const bool is_end = op->run.barrier == SINK_END_OF_INPUT;
    const bool stages = op->hosted->type.sink.committer_or_null != NULL;
    if (call == CALL_FLUSH) {
        commands_call(
            op,
            call,
            json_pack("{s:b,s:b}", "end_of_input", is_end, "continues", stages || !is_end),
            is_end ? "flush(true)" : "flush(false)");
    } else if (call == CALL_PREPARE_COMMIT) {
        commands_call(
            op,
            call,
            json_pack(
                "{s:b,s:I}", "continues", !is_end, "checkpoint", (json_int_t)op->run.checkpoint),
            "prepareCommit()");
    } else {
        CHECK(call == CALL_SNAPSHOT_STATE);
        commands_call(
            op,
            call,
            json_pack("{s:I}", "checkpoint", (json_int_t)op->run.barrier),
            text_format(&op->hosted->scratch, "snapshotState(%" PRIu64 ")", op->run.barrier));
    }
}

/* In batch mode Flink does not run a writer again once it has finished; only its committer restarts. */
static void stand_in(struct hosted_operator *op, const struct sink_event *event)
{
    CHECK(event->kind != SINK_EVENT_RECORD);
    if (event->kind == SINK_EVENT_OPEN) {
        (void)queue_add_effect(op, (struct sink_effect){.kind = SINK_EFFECT_OPENED});
    } else if (event->kind == SINK_EVENT_END_OF_INPUT) {
        (void)queue_add_effect(
            op, (struct sink_effect){SINK_EFFECT_BARRIER_DONE, .u.checkpoint = SINK_END_OF_INPUT});
    } else if (event->kind == SINK_EVENT_CLOSE) {
        (void)queue_add_effect(op, (struct sink_effect){.kind = SINK_EFFECT_CLOSED});
    }
}

/* Whether a checkpoint has just timed out after a long silence. That can be a hang before the faults end, too. */
static bool has_stood_still(const struct world *world)
{
    const nanos now = world_now(world);
    bool has_timed_out = false;
    for (uint32_t at = world->journal->count; at > 0; at--) {
        const struct journal_entry *entry = journal_at(world->journal, at - 1);
        if (entry->time < now) {
            return has_timed_out && now - entry->time >= 60 * NANOS_PER_S;
        }
        has_timed_out |=
            entry->kind == HOST_CHECKPOINT_ABORTED && entry->code == ABORT_CAUSE_TIMEOUT;
    }
    return false;
}

void sink_calls_tell(struct hosted_operator *op, const struct sink_event *event)
{
    const uint8_t kind = event->kind;
    if (kind == SINK_EVENT_OPEN && op->run.role == OPERATOR_WRITER &&
        !op->hosted->type.can->has_slots && op->run.env_or_null->job->batch &&
        event->u.open.restored) {
        op->run.work = WORK_DONE_BEFORE;
    }
    if (op->run.work == WORK_DONE_BEFORE) {
        stand_in(op, event);
    } else if (kind == SINK_EVENT_OPEN) {
        open_operator(op, event);
    } else if (kind == SINK_EVENT_RECORD) {
        write_record(op, &event->u.record);
    } else if (kind == SINK_EVENT_BARRIER || kind == SINK_EVENT_END_OF_INPUT) {
        op->run.barrier = kind == SINK_EVENT_BARRIER ? event->u.checkpoint : SINK_END_OF_INPUT;
        op->run.checkpoint =
            kind == SINK_EVENT_BARRIER ? event->u.checkpoint : event->u.end.checkpoint;
        queue_add_call(op, op->run.work == WORK_ENDED ? CALL_SNAPSHOT_STATE : CALL_FLUSH);
        op->run.work = kind == SINK_EVENT_END_OF_INPUT ? WORK_ENDED : op->run.work;
    } else if (kind == SINK_EVENT_COMMIT) {
        commit(op, event);
    } else if (kind == SINK_EVENT_CLOSE) {
        const struct world *world = op->hosted->run.world;
        if (op->run.call != CALL_NONE && world_now(world) > op->run.called_at &&
            (world->fault->healed || has_stood_still(world))) {
            stacks_ask(op->hosted); /* a checkpoint may have timed out over a hang */
        }
        commands_call(
            op, CALL_CLOSE, json_object(), op->hosted->type.can->has_group ? NULL : "close()");
    } else if (kind == SINK_EVENT_ANSWER || kind == SINK_EVENT_STREAM_MESSAGE ||
               kind == SINK_EVENT_STREAM_END) {
        requests_answer(op, &event->u.answer);
    }
}
