/* Turns journal entries into the lines of a trace, with the fields and statuses from the
 * transcript.
 *
 * For example, a response becomes "request 3: AppendRows stream=s1 rows=[5,6] -> ALREADY_EXISTS". */
#ifndef REPORTS_STORY_JOURNAL_TRACE_TEXT_H
#define REPORTS_STORY_JOURNAL_TRACE_TEXT_H

#include "reports/story/journal/transcript.h"

#include <stdio.h>

#define NO_POSITION UINT32_MAX

static inline const struct journal_entry *trace_entry(const struct traced_run *run,
                                                      uint32_t position)
{
    return journal_at(run->world->journal, position);
}

/* After the last entry, it has the stacks of blocked threads, or the holder of a lost record. */
static inline const struct transcript_detail *trace_detail(const struct traced_run *run,
                                                           uint32_t at)
{
    return transcript_at(run->transcript_or_null, at);
}

/* What is kept of the request or response of an entry; an empty one for others. */
static inline const struct printed_message *trace_message(const struct traced_run *run,
                                                          uint32_t position)
{
    return &transcript_at(run->transcript_or_null, position)->message;
}

/* Whether two entries are of one subtask's writer or committer, in one attempt. */
static inline bool trace_is_same_operator(const struct journal_entry *a,
                                          const struct journal_entry *b)
{
    return a->lane == b->lane && a->attempt == b->attempt;
}

/* "writer0". */
const char *trace_lane(const struct traced_run *run, uint32_t position);

/* The same, with the operator where a slot has several: "writer0 (Sink: Writer)". */
const char *trace_actor(const struct traced_run *run, uint32_t position);

/* The last entry of a kind for a request before a position, or NO_POSITION. */
uint32_t
trace_find(const struct traced_run *run, enum journal_kind kind, uint32_t request, uint32_t before);

/* The response to the request of an earlier entry, or NO_POSITION. Unlike trace_find, this does not take
 * longer in a longer run. */
uint32_t trace_response(const struct traced_run *run, uint32_t issued, uint32_t before);

/* The name of the operator in a hosted slot whose call or request an entry is about; or "". */
const char *trace_sender(const struct traced_run *run, uint32_t position);

/* The entry's lane, with the index of that operator's subtask in place of the slot's. */
lane trace_subtask_lane(const struct traced_run *run, uint32_t position);

/* "tables/t" */
const char *trace_resource(const struct traced_run *run, uint32_t resource);

/* The call of a wire entry; of a response, with its status:
 * "AppendRows stream=s1 offset=4 rows=[5,6] -> ALREADY_EXISTS". */
const char *trace_call(const struct traced_run *run, uint32_t position);

/* The parts of that text. Any but the method may be empty. */
struct trace_call_parts {
    const char *method;
    const char *fields;
    const char *status; /* this and the rest are of a response */
    const char *status_message;
    const char *result; /* its fields, without those that echo the request */
    const char *remark;
};
struct trace_call_parts trace_call_parts(const struct traced_run *run, uint32_t position);
const char *trace_call_join(const struct traced_run *run, const struct trace_call_parts *call);

/* The sentence of a wire entry, with this text for its call. */
const char *
trace_request_sentence(const struct traced_run *run, uint32_t position, const char *call);

/* What happened, and the same after its time and lane. */
const char *trace_sentence(const struct traced_run *run, uint32_t position);
const char *trace_line(const struct traced_run *run, uint32_t position);

/* Print the selected entries, or all, with their positions. Consecutive records that one request
 * made visible share a line. */
void trace_print(const struct traced_run *run, const bool *selected_or_null, FILE *file);

/* Whether an entry is a response with an error that a fault caused. */
bool trace_is_injected(const struct traced_run *run, uint32_t position);

/* The job that a request or its response names, as in struct printed_message. */
uint64_t trace_job_of(const struct traced_run *run, uint32_t request);

/* Whether an entry is a response with an error, as its status or inside. */
bool trace_is_error(const struct traced_run *run, uint32_t position);

/* Whether an entry is the request or response of a call that changes nothing, such as GetTable. */
bool trace_is_read(const struct traced_run *run, uint32_t position);

/* Whether an entry is a fault that hits the job, and not one request. */
static inline bool trace_is_engine_fault(const struct journal_entry *entry)
{
    return (entry->kind == HOST_INJECTED && entry->request == 0) ||
           entry->kind == HOST_NOTICE_LOST ||
           (entry->kind == HOST_CHECKPOINT_ABORTED && entry->code == ABORT_CAUSE_INJECTED);
}

/* Whether the operator of an entry had been replaced and kept running. */
bool trace_is_zombie(const struct traced_run *run, uint32_t position);

/* The stack trace and log lines of a failure entry, each ended by a newline; "" for other entries.
 * The position after the last entry has the stacks of a hosted sink that is stuck. */
const char *trace_attachment(const struct traced_run *run, uint32_t position, uint32_t lines_max);

/* Where a worker's source first let a record go, or NO_POSITION. */
uint32_t trace_release_of(const struct traced_run *run, record_id record);

/* Whether a request or response is of a call that acknowledges messages or commits offsets. */
bool trace_is_release(const struct traced_run *run, uint32_t position);

/* Whether a request of this method is sent at a position. */
bool trace_is_call(const struct traced_run *run, uint32_t at, const char *name);

/* The name of a sender begins with this if it is a line of a worker's code. */
#define TRACE_FRAME_MARK '@'

/* The innermost line of a worker's own code that sent a request, as "app.py:12 (store)". It is empty for
 * a request of a library's own thread. */
const char *trace_frame(const struct traced_run *run, uint32_t issued);

#endif
