#include "sim/hosted/protocols/member.h"

#include "scenarios/read/contracts/odd_records.h"
#include "sim/core/engine/group.h"
#include "sim/core/engine/job.h"
#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/observers/refusals.h"
#include "sim/hosted/protocols/commands.h"
#include "sim/os/words.h"

/* --- commands ---------------------------------------------------------------------------------- */

static json_t *milliseconds(nanos duration)
{
    return json_integer((json_int_t)(duration / NANOS_PER_MS));
}

static json_t *records_of(struct hosted_operator *op, const struct group_range *range)
{
    const struct source_log *log = host_job(op->run.env_or_null)->log;
    json_t *records = json_array();
    for (uint32_t i = 0; i < range->count; i++) {
        const struct sink_record *record = &log->records[range->first - 1 + i].record;
        const enum oddity oddity = (enum oddity)log->records[range->first - 1 + i].oddity;
        /* clang-format off */
        json_t *item = json_pack("{s:I,s:I,s:s*,s:b,s:b,s:s%}",
            "offset", (json_int_t)record->position,
            "timestamp", (json_int_t)odd_records_timestamp(oddity, commands_timestamp(record->event_time)),
            "odd", oddity == ODD_NONE ? NULL : oddity_name(oddity),
            "updates", record->change == SINK_UPDATE_AFTER,
            "deletes", record->change == SINK_DELETE,
            "row", (const char *)record->value.data, record->value.size);
        /* clang-format on */
        if (json_array_append_new(records, item) != 0) {
            hosted_fail(op->hosted, "a row is not valid UTF-8");
        }
    }
    return records;
}

static void send_message(struct hosted_operator *op, const struct group_message *message)
{
    static const char *const names[] = {[GROUP_ASSIGN] = "assign",
                                        [GROUP_REVOKE] = "revoke",
                                        [GROUP_LOSE] = "lose",
                                        [GROUP_RECORDS] = "records",
                                        [GROUP_PAUSE] = "pause"};
    json_t *partitions = json_array();
    for (uint32_t i = 0; i < message->range_count; i++) {
        const struct group_range *range = &message->ranges[i];
        /* clang-format off */
        (void)json_array_append_new(partitions, json_pack("{s:i,s:I,s:o}",
            "partition", (int)range->at.partition,
            "offset", (json_int_t)range->at.offset,
            "records", records_of(op, range)));
        /* clang-format on */
    }
    commands_send(
        op,
        names[message->kind],
        json_pack("{s:o,s:o}", "partitions", partitions, "ms", milliseconds(message->duration)));
}

static bool
tell(struct hosted_operator *op, const struct sink_event *event, struct sink_effects *effects)
{
    (void)effects;
    /* While replies wait, the group does not know where the consumer stands. */
    if (event->kind == SINK_EVENT_MORE && !queue_has_news(op)) {
        const struct group_message message = group_next(op->run.env_or_null);
        if (message.kind != GROUP_NOTHING) {
            send_message(op, &message);
        }
    }
    return false;
}

static void extend(const struct hosted_operator *op, uint32_t call, json_t *command)
{
    if (call == CALL_OPEN) {
        const nanos interval = host_job(op->run.env_or_null)->checkpoint_interval;
        (void)json_object_set_new(command, "commit_interval", milliseconds(interval));
    }
}

/* --- replies ----------------------------------------------------------------------------------- */

struct offsets {
    struct group_offset *items;
    uint32_t count;
};

static uint64_t number_of(json_t *object, const char *key)
{
    return (uint64_t)json_integer_value(json_object_get(object, key));
}

static struct offsets offsets_of(struct hosted_operator *op, json_t *reply)
{
    json_t *list = json_object_get(reply, "offsets");
    struct offsets offsets = {
        text_memory(&op->run.queue_memory, json_array_size(list) + 1, sizeof(*offsets.items)), 0};
    for (size_t i = 0; i < json_array_size(list); i++) {
        const uint64_t partition = number_of(json_array_get(list, i), "partition");
        if (group_has_partition(op->run.env_or_null, partition)) {
            offsets.items[offsets.count++] = (struct group_offset){
                (uint32_t)partition, number_of(json_array_get(list, i), "offset")};
        } else {
            hosted_fail(op->hosted, "the host named a partition that the topic does not have");
        }
    }
    return offsets;
}

static void note_records(struct hosted_operator *op, struct offsets offsets, enum journal_kind kind)
{
    for (uint32_t i = 0; i < offsets.count; i++) {
        const record_id record = group_record_at(op->run.env_or_null, offsets.items[i]);
        if (record == 0) {
            hosted_fail(op->hosted, "the host named an offset that the topic does not have");
        } else if (kind == WORLD_SECONDARY) {
            group_note_dead_letter(op->run.env_or_null, record);
        } else {
            group_note_record(op->run.env_or_null, record, kind);
        }
    }
}

static void hear_join(struct hosted_operator *op, json_t *reply)
{
    struct time_limits *limits = &op->hosted->run.world->limits;
    time_limits_note(limits, TIME_LIMIT_POLL, MS(number_of(reply, "max_poll_interval")));
    time_limits_note(limits, TIME_LIMIT_FLUSH, MS(number_of(reply, "flush_timeout")));
    group_join(op->run.env_or_null,
               (struct group_settings){
                   .is_cooperative = json_is_true(json_object_get(reply, "cooperative")),
                   .resets_to_latest = json_is_true(json_object_get(reply, "latest")),
                   .linger = MS(number_of(reply, "linger")),
                   .poll_records_max = (uint32_t)number_of(reply, "max_poll_records"),
                   .poll_interval_max = MS(number_of(reply, "max_poll_interval"))});
}

static void hear_call(struct hosted_operator *op, json_t *reply, struct offsets offsets)
{
    const struct bytes call = json_string_bytes(json_object_get(reply, "call"));
    note_records(op, offsets, HOST_RECORD);
    struct bytes arguments = call;
    const struct bytes method = words_split(&arguments, '(');
    const enum host_call kind = words_equal(method, "preCommit") ? HOST_CALL_PRE_COMMIT
                                : words_equal(method, "close")   ? HOST_CALL_REVOKE
                                                                 : HOST_CALL_OTHER;
    host_note_call_of(op->run.env_or_null, kind, words_printable(&op->run.queue_memory, call));
    op->run.work = offsets.count > 0 ? WORK_BEGUN : op->run.work;
    const nanos pause = json_is_true(json_object_get(reply, "pauses"))
                            ? group_pause_before_call(op->run.env_or_null)
                            : 0;
    group_note_call(op->run.env_or_null, pause);
    commands_send(op, "proceed", json_pack("{s:o}", "ms", milliseconds(pause)));
}

static void hear_commit(struct hosted_operator *op, struct offsets offsets)
{
    static const char *const results[] = {[GROUP_COMMITTED] = "committed",
                                          [GROUP_COMMIT_TIMED_OUT] = "timed_out",
                                          [GROUP_COMMIT_FENCED] = "fenced"};
    const struct group_commit_response response =
        group_commit(op->run.env_or_null, offsets.items, offsets.count);
    refusals_see_return(op, CALL_COMMIT);
    commands_send(
        op,
        "proceed",
        json_pack(
            "{s:s,s:o}", "result", results[response.result], "ms", milliseconds(response.delay)));
}

/* The worker retries or rewinds after it. A report of a stuck task shows the last such stack. */
static void hear_exception(struct hosted_operator *op, json_t *reply)
{
    struct text_pool *memory = &op->run.queue_memory;
    const char *call = words_printable(memory, json_string_bytes(json_object_get(reply, "call")));
    const char *type = words_printable(memory, json_string_bytes(json_object_get(reply, "type")));
    const enum host_call kind = words_equal(bytes_of_text(call), "put") ? HOST_CALL_PUT_THREW
                                : words_equal(bytes_of_text(call), "preCommit")
                                    ? HOST_CALL_PRE_COMMIT_THREW
                                    : HOST_CALL_OTHER_THREW;
    host_note_call_of(op->run.env_or_null, kind, text_format(memory, "%s threw %s", call, type));
    op->hosted->run.stacks_or_null =
        text_copy(&op->hosted->run.texts, json_string_bytes(json_object_get(reply, "stack")));
}

static bool hear(struct hosted_operator *op, json_t *reply)
{
    const struct sink_env *env = op->run.env_or_null;
    const struct bytes kind = json_string_bytes(json_object_get(reply, "op"));
    const struct offsets offsets = offsets_of(op, reply);
    if (words_equal(kind, "polling")) {
        group_want(env, offsets.items, offsets.count);
    } else if (words_equal(kind, "polled")) {
        group_note_poll(env);
    } else if (words_equal(kind, "threw")) {
        hear_exception(op, reply);
    } else if (words_equal(kind, "calling")) {
        hear_call(op, reply, offsets);
    } else if (words_equal(kind, "accepted")) {
        note_records(op, offsets, HOST_ACCEPTED);
        op->hosted->run.world->dirty = true;
    } else if (words_equal(kind, "skipped")) {
        note_records(op, offsets, HOST_SKIPPED);
    } else if (words_equal(kind, "dead_letter")) {
        note_records(op, offsets, WORLD_SECONDARY);
    } else if (words_equal(kind, "commit")) {
        hear_commit(op, offsets);
        return false;
    } else if (words_equal(kind, "seek") && offsets.count == 1) {
        group_seek(env, offsets.items[0]);
    } else if (words_equal(kind, "unassigned")) {
        world_note(op->hosted->run.world,
                   (struct journal_entry){.kind = HOST_CONTRACT,
                                          .code = CONTRACT_NOT_ASSIGNED,
                                          .lane = lane_make(LANE_WRITER, env->subtask),
                                          .attempt = (uint16_t)env->attempt});
    } else if (words_equal(kind, "join")) {
        hear_join(op, reply);
    } else if (words_equal(kind, "released")) {
        group_release(env);
    } else if (words_equal(kind, "leave")) {
        group_leave(env);
    } else {
        hosted_fail(op->hosted, "the host sent a reply that the protocol does not have");
    }
    return true;
}

const struct engine_protocol member_protocol = {tell, extend, hear};
