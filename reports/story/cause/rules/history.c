/* Causes that lie in a response which reports no error: the worker acted on what it had left itself, or on a value
 * that was no longer current. */
#include "reports/story/facts/history.h"

#include "reports/story/cause/inquiry.h"

#include <inttypes.h>

static bool is_worker(const struct inquiry *inquiry)
{
    return terms_of(inquiry->run->world)->engine == TERMS_WORKER &&
           inquiry->run->transcript_or_null != NULL;
}

static void tell_own_mark(struct inquiry *inquiry, record_id record, struct history_own_mark mark)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    inquiry_show(inquiry, mark.left);
    inquiry_show(inquiry, mark.met);
    diagnosis->request = inquiry_request_of(inquiry, mark.met);
    diagnosis->other_request = inquiry_request_of(inquiry, mark.left);
    diagnosis->other_role = "earlier write";
    diagnosis->why_or_null = text_format(
        run->texts,
        "request %" PRIu32 " had written to %s for message %" PRIu32 "; request %" PRIu32
        ", for the same message, came after that and stored nothing",
        trace_entry(run, mark.left)->request,
        trace_resource(run, trace_entry(run, mark.left)->resource),
        record,
        trace_entry(run, mark.met)->request);
}

bool diagnose_own_mark(struct inquiry *inquiry, uint32_t end)
{
    const struct history_own_mark mark =
        is_worker(inquiry) && end < inquiry->end
            ? history_own_mark(inquiry->run, &inquiry->diagnosis.chain, end)
            : (struct history_own_mark){0};
    /* If the process that released the message asked nothing, it went by its memory. */
    if (mark.met == 0 ||
        mark.met < history_delivery_before(inquiry->run, inquiry->diagnosis.record, end)) {
        return false;
    }
    inquiry_settle(inquiry, STEP_OWN_MARK, mark.met);
    inquiry_show(inquiry, end);
    inquiry_say_seen(inquiry);
    tell_own_mark(inquiry, inquiry->diagnosis.record, mark);
    return true;
}

void diagnose_add_own_mark(struct inquiry *inquiry, record_id record)
{
    if (!is_worker(inquiry) || record == 0) {
        return;
    }
    const struct chain chain = chain_of_record(inquiry->run, record);
    const struct history_own_mark mark = history_own_mark(inquiry->run, &chain, inquiry->end);
    if (mark.met != 0) {
        tell_own_mark(inquiry, record, mark);
    }
}

void diagnose_add_blocking_mark(struct inquiry *inquiry, record_id record)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (!is_worker(inquiry) || record == 0 || diagnosis->other_request != 0) {
        return;
    }
    const struct chain chain = chain_of_record(run, record);
    const struct history_own_mark mark = history_blocking_mark(run, &chain, inquiry->end);
    if (mark.met != 0) {
        tell_own_mark(inquiry, record, mark);
        diagnosis->position = mark.met;
        diagnosis->remedy = REMEDY_ABANDONED_MARK;
        diagnosis->why_or_null =
            text_format(run->texts,
                        "request %" PRIu32 " wrote %s for message %" PRIu32
                        ", and that was never changed again; "
                        "when the message came again, the worker only read from that service",
                        trace_entry(run, mark.left)->request,
                        trace_resource(run, trace_entry(run, mark.left)->resource),
                        record);
    }
}

bool diagnose_abandoned_write(struct inquiry *inquiry, uint32_t released)
{
    const record_id record = inquiry->diagnosis.record;
    const uint32_t write =
        is_worker(inquiry) ? history_abandoned_write(inquiry->run, record, released) : 0;
    /* A client that commits by a timer may do so before the worker has looked at the message. */
    const struct aside_range since = {
        history_delivery_before(inquiry->run, record, released), released, released};
    if (write == 0 || asides_next(inquiry->run, ASIDE_RELEASE_CALL, since, NULL) == NULL) {
        return false;
    }
    inquiry_show(inquiry, write);
    inquiry_settle(inquiry, STEP_SKIPPED_AFTER_RESTART, released);
    inquiry_say_released(inquiry, "no write was begun after its last delivery");
    return true;
}

static void tell_stale_read(struct inquiry *inquiry, struct history_stale_read stale)
{
    const struct traced_run *run = inquiry->run;
    inquiry_show(inquiry, stale.read);
    inquiry_show(inquiry, stale.other);
    inquiry_show(inquiry, stale.write);
    inquiry->diagnosis.why_or_null =
        text_format(run->texts,
                    "request %" PRIu32 " replaced %s after the read of request %" PRIu32
                    ", but request %" PRIu32 " had changed it since that read",
                    trace_entry(run, stale.write)->request,
                    trace_resource(run, trace_entry(run, stale.write)->resource),
                    trace_entry(run, stale.read)->request,
                    trace_entry(run, stale.other)->request);
}

bool diagnose_lost_update(struct inquiry *inquiry, uint32_t resource)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct history_stale_read stale = is_worker(inquiry)
                                                ? history_stale_read(run, resource, inquiry->end)
                                                : (struct history_stale_read){0};
    if (stale.read == 0) {
        return false;
    }
    inquiry_settle(inquiry, STEP_LOST_UPDATE, stale.read);
    tell_stale_read(inquiry, stale);
    diagnosis->other_request = inquiry_request_of(inquiry, stale.write);
    diagnosis->other_role = "write";
    diagnosis->chain.has[history_call_of(run, diagnosis->other_request)] = true;
    diagnosis->triggers = TRIGGER_NONE; /* two messages at once are enough */
    return true;
}

void diagnose_add_stale_read(struct inquiry *inquiry)
{
    const uint32_t position = inquiry->diagnosis.position;
    const struct journal_entry *effect = trace_entry(inquiry->run, position);
    const struct history_stale_read stale =
        is_worker(inquiry) && effect->resource != 0
            ? history_stale_read(inquiry->run, effect->resource, position + 1)
            : (struct history_stale_read){0};
    if (stale.read != 0) {
        tell_stale_read(inquiry, stale);
        inquiry->diagnosis.other_request = inquiry_request_of(inquiry, stale.read);
        inquiry->diagnosis.other_role = "stale read";
    }
}
