#include "sim/hosted/exchange/replies.h"

#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/exchange/local_steps.h"
#include "sim/hosted/observers/call_sites.h"
#include "sim/hosted/observers/closing.h"
#include "sim/hosted/observers/first_error.h"
#include "sim/hosted/observers/holders.h"
#include "sim/hosted/observers/leaks.h"
#include "sim/hosted/observers/memory.h"
#include "sim/hosted/observers/refusals.h"
#include "sim/hosted/observers/senders.h"
#include "sim/hosted/observers/stacks.h"
#include "sim/os/words.h"
#include "sim/process/child/state_bytes.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"

#define LOG_LINES 6u

static const char *text_of(json_t *reply, const char *key)
{
    const char *text = json_string_value(json_object_get(reply, key));
    return text == NULL ? "" : text;
}

static void add_data(struct hosted_operator *op, json_t *reply, enum sink_effect_kind kind)
{
    json_t *list = json_object_get(reply, "data");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const struct bytes text = json_string_bytes(json_array_get(list, i));
        struct bytes data = {0};
        if (!base64_decode(text, text_memory(&op->run.queue_memory, text.size + 1, 1), &data)) {
            hosted_fail(op->hosted, "the host sent data that is not base64");
        }
        data = state_bytes_from_child(&op->run.queue_memory, &op->hosted->child, data);
        (void)queue_add_effect(op, (struct sink_effect){(uint8_t)kind, .u.piece = data});
    }
}

uint8_t replies_signal(struct hosted_operator *op, json_t *name)
{
    static const char *const names[] = {"committed", "already_committed", "retry_later", "failed"};
    for (size_t how = 0; how < ARRAY_COUNT(names); how++) {
        if (words_equal(json_string_bytes(name), names[how])) {
            return (uint8_t)how;
        }
    }
    hosted_fail(op->hosted, "the host did not send a known signal for each committable");
    return SINK_SIGNAL_NONE;
}

static void add_signals(struct hosted_operator *op, json_t *list)
{
    for (uint32_t i = 0; i < op->run.commit_count; i++) {
        const uint8_t how = replies_signal(op, json_array_get(list, i));
        if (how != SINK_SIGNAL_NONE) {
            (void)queue_add_effect(op,
                                   (struct sink_effect){SINK_EFFECT_SIGNAL, .u.signal = {i, how}});
        }
    }
}

static void go_on_with_barrier(struct hosted_operator *op, enum operator_call done)
{
    if (done == CALL_FLUSH && op->hosted->type.sink.committer_or_null != NULL) {
        queue_add_call(op, CALL_PREPARE_COMMIT);
    } else if (done != CALL_SNAPSHOT_STATE && op->run.barrier != SINK_END_OF_INPUT) {
        queue_add_call(op, CALL_SNAPSHOT_STATE);
    } else {
        (void)queue_add_effect(
            op, (struct sink_effect){SINK_EFFECT_BARRIER_DONE, .u.checkpoint = op->run.barrier});
    }
}

static void hear_return(struct hosted_operator *op, json_t *reply)
{
    const enum operator_call call = op->run.call;
    op->run.call = CALL_NONE;
    refusals_see_return(op, call);
    switch (call) {
    case CALL_OPEN:
        if (op->run.state != ATTEMPT_ZOMBIE) {
            attempt_move(&op->run.state, ATTEMPT_RUNNING);
        }
        (void)queue_add_effect(op, (struct sink_effect){.kind = SINK_EFFECT_OPENED});
        return;
    case CALL_WRITE:
        (void)queue_add_effect(
            op, (struct sink_effect){SINK_EFFECT_ACCEPTED, .u.token = op->run.token});
        return;
    case CALL_FLUSH:
    case CALL_PREPARE_COMMIT:
    case CALL_SNAPSHOT_STATE:
        add_data(op,
                 reply,
                 call == CALL_PREPARE_COMMIT ? SINK_EFFECT_COMMITTABLES : SINK_EFFECT_STATE_PIECE);
        go_on_with_barrier(op, call);
        return;
    case CALL_COMMIT:
        add_signals(op, json_object_get(reply, "signals"));
        (void)queue_add_effect(op, (struct sink_effect){.kind = SINK_EFFECT_COMMIT_RETURNED});
        return;
    case CALL_BARRIER:
    case CALL_END:
        (void)queue_add_effect(
            op, (struct sink_effect){SINK_EFFECT_BARRIER_DONE, .u.checkpoint = op->run.barrier});
        return;
    case CALL_NOTIFY_COMPLETE:
    case CALL_NOTIFY_ABORTED:
        (void)queue_add_effect(op, (struct sink_effect){.kind = SINK_EFFECT_READY});
        return;
    case CALL_CLOSE: /* it crossed the command to close */
        op->run.call = CALL_CLOSE;
        return;
    case CALL_NONE:
        hosted_fail(op->hosted, "the host reported the return of a call that was not made");
        return;
    }
    UNREACHABLE();
}

/* Whose code has thrown. */
enum origin {
    ORIGIN_SINK = 0,
    ORIGIN_TEST,
    ORIGIN_HOST,
};

/* A host that sends no origin has reserved names for the call. */
static enum origin origin_of(json_t *reply)
{
    static const struct {
        const char *key;
        const char *value;
        enum origin origin;
    } words[] = {
        {"origin", "sink", ORIGIN_SINK},
        {"origin", "test", ORIGIN_TEST},
        {"origin", "host", ORIGIN_HOST},
        {"call", "unsupported", ORIGIN_HOST},
        {"call", "sink", ORIGIN_TEST},
        {"call", "attach", ORIGIN_TEST},
        {"call", "record", ORIGIN_TEST},
    };
    for (size_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strcmp(text_of(reply, words[i].key), words[i].value) == 0) {
            return words[i].origin;
        }
    }
    return ORIGIN_SINK;
}

static void hear_failure(struct hosted_operator *op, json_t *reply)
{
    struct text_pool *memory = &op->run.queue_memory;
    op->run.failure_count++;
    const char *stack = text_of(reply, "stack");
    const char *call = text_of(reply, "call");
    if (origin_of(reply) == ORIGIN_HOST) {
        hosted_fail(op->hosted, text_of(reply, "exception"));
    } else if (origin_of(reply) == ORIGIN_TEST) {
        op->hosted->run.test_error_or_null = text_format(
            &op->hosted->run.texts, "its method %s threw %s", call, text_of(reply, "exception"));
        if (!op->hosted->board->has_built_job) { /* not even the simplest run works */
            hosted_fail(op->hosted, op->hosted->run.test_error_or_null);
        }
    }
    const char *log = guest_log(&op->hosted->child, memory, LOG_LINES);
    const char *message = text_format(memory, "%s threw %s", call, text_of(reply, "exception"));
    const struct sink_effect effect = {
        SINK_EFFECT_FAIL,
        .u.fail = {.reason = SINK_REASON_EXCEPTION, .message = bytes_of_text(message)}};
    const bool lacks_newline = stack[0] != '\0' && stack[strlen(stack) - 1] != '\n';
    struct operator_item *item = queue_add_effect(op, effect);
    item->kind = digest_fold(digest_bytes(bytes_of_text(call)),
                             digest_bytes(bytes_of_text(text_of(reply, "type"))));
    item->cause = text_format(memory, "%s threw %s", call, text_of(reply, "type"));
    item->method = text_format(memory, "%s", call);
    item->details = bytes_of_text(text_format(memory,
                                              "%s%s%s%s",
                                              stack,
                                              lacks_newline ? "\n" : "",
                                              log[0] == '\0' ? "" : "last log lines:\n",
                                              log));
}

static void hear_close_failure(struct hosted_operator *op, json_t *reply)
{
    if (op->run.failure_count > 0 || !host_failure_restarts(op->run.env_or_null)) {
        return;
    }
    (void)json_object_set_new(reply, "call", json_string("close"));
    closing_see_exception(op);
    hear_failure(op, reply);
}

static void hear_closed(struct hosted_operator *op, json_t *reply)
{
    if (text_of(reply, "note")[0] != '\0') {
        hosted_note(op->hosted, text_of(reply, "note"));
    }
    if (op->run.state == ATTEMPT_CLOSING) {
        if (text_of(reply, "exception")[0] != '\0') {
            hear_close_failure(op, reply);
        }
        attempt_move(&op->run.state, ATTEMPT_GONE);
        (void)queue_add_effect(op, (struct sink_effect){.kind = SINK_EFFECT_CLOSED});
    } else if (op->run.state == ATTEMPT_CRASHED) {
        attempt_move(&op->run.state, ATTEMPT_CLEANED_UP);
    } else if (op->run.state != ATTEMPT_ABANDONED) {
        hosted_fail(op->hosted, "the host closed an operator that it was not told to close");
        return;
    }
    op->hosted->run.unclosed_count--;
}

static void hear_operator(struct hosted_operator *op, json_t *reply)
{
    const char *kind = text_of(reply, "op");
    if (strcmp(kind, "closed") == 0) {
        hear_closed(op, reply);
    } else if (strcmp(kind, "local_step") == 0) {
        local_steps_hear(op, reply);
    } else if (op->run.env_or_null == NULL) {
        return; /* it crossed the command to kill */
    } else if (strcmp(kind, "returned") == 0) {
        hear_return(op, reply);
    } else if (strcmp(kind, "failed") == 0) {
        hear_failure(op, reply);
    } else if (op->hosted->protocol->hear != NULL) {
        queue_add_effect(op, (struct sink_effect){0})->reply_or_null = json_incref(reply);
    } else {
        hosted_fail(op->hosted, "the host sent a reply that the protocol does not have");
    }
}

void replies_hear(struct hosted *hosted)
{
    for (struct bytes line = {0}; guest_line(&hosted->child, &line);) {
        json_t *reply = json_loadb((const char *)line.data, line.size, JSON_ALLOW_NUL, NULL);
        const json_int_t number = json_integer_value(json_object_get(reply, "operator"));
        const struct bytes kind = json_string_bytes(json_object_get(reply, "op"));
        struct hosted_operator *op = number >= 1 && number <= hosted->run.operator_count
                                         ? hosted_operator_at(hosted, (uint32_t)number - 1)
                                         : NULL;
        if (op == NULL || attempt_is_live(op->run.state)) {
            first_error_hear(hosted, reply);
        }
        if (words_equal(kind, "note")) {
            hosted_note(
                hosted,
                text_copy(&hosted->scratch, json_string_bytes(json_object_get(reply, "text"))));
        } else if (words_equal(kind, "census")) {
            leaks_count(hosted,
                        json_integer_value(json_object_get(reply, "spare_threads")),
                        json_string_bytes(json_object_get(reply, "growing")));
        } else if (words_equal(kind, "memory")) {
            memory_watch_hear(hosted, reply);
        } else if (words_equal(kind, "stacks")) {
            stacks_keep(hosted, json_object_get(reply, "stacks"));
        } else if (words_equal(kind, "exported")) {
            json_decref(hosted->run.exported_or_null);
            hosted->run.exported_or_null = json_incref(reply);
        } else if (words_equal(kind, "connected")) {
            senders_hear(hosted, reply);
        } else if (words_equal(kind, "call_site")) {
            call_sites_hear(hosted, reply);
        } else if (words_equal(kind, "holders")) {
            holders_hear(hosted, reply);
        } else if (op != NULL) {
            hear_operator(op, reply);
        } else {
            hosted_fail(hosted,
                        text_format(&hosted->scratch,
                                    "the host sent a line that is no reply: %s",
                                    words_printable(&hosted->scratch, line)));
        }
        json_decref(reply);
    }
}
