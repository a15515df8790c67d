#include "scenarios/src/run/story/offsets.h"

#include "scenarios/src/base/buffer.h"
#include "sim/engine/group.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

/* A task that is called this late is not blocked. Its calls are at most four minutes apart. */
#define RECENT MINUTES(10)

/* A phrase comes before those that it begins with. */
static const struct {
    const char *flink;
    const char *connect;
} terms[] = {
    {"the sink let a checkpoint or the end of input pass", "the task let offsets be committed"},
    {"the sink fails again", "the task fails again"},
    {"is handed to the writer", "is polled"},
    {"is skipped by the serializer", "is filtered out or tolerated by the worker"},
    {"is accepted", "is accepted by put"},
    {"is asked to close", "is asked to stop"},
    {"has closed", "has stopped"},
    {"the region starts", "the task starts"},
    {"of the region", "of the task"},
    {"the job finished", "all offsets were committed"},
    {"the job", "the connector"},
    {"job failed", "task failed"},
    {", from no checkpoint", ""},
    {"records checkpointed", "records were in a request to commit"},
    {" 0 committables pending,", ""},
    {"was checkpointed", "was committed"},
};

static bool is_of_connector(const struct traced_run *run)
{
    return group_exists(run->world);
}

/* How much of a text the first term stands for; 0 if it begins with none. */
static size_t match(const char *text, const char **term)
{
    if (strncmp(text, "writer", strlen("writer")) == 0 &&
        isdigit((unsigned char)text[strlen("writer")])) {
        *term = "task";
        return strlen("writer");
    }
    for (size_t i = 0; i < ARRAY_COUNT(terms); i++) {
        const size_t size = strlen(terms[i].flink);
        if (strncmp(text, terms[i].connect, strlen(terms[i].connect)) == 0 &&
            strlen(terms[i].connect) > size) {
            continue; /* a sentence may be part of a larger one, and so come here twice */
        }
        if (strncmp(text, terms[i].flink, size) == 0) {
            *term = terms[i].connect;
            return size;
        }
    }
    return 0;
}

const char *offsets_terms(const struct traced_run *run, const char *text)
{
    if (!is_of_connector(run)) {
        return text;
    }
    struct buffer result = {0};
    const char *last_quote = strrchr(text, '"');
    for (const char *at = text; *at != '\0';) {
        const char *term = NULL;
        const size_t size = *at == '"' ? (size_t)(last_quote - at) + 1 : match(at, &term);
        const struct bytes kept = {(const uint8_t *)at, size == 0 ? 1 : size};
        buffer_append(&result, term == NULL ? kept : bytes_of_text(term));
        at += kept.size;
    }
    const char *copy = text_copy(run->texts, (struct bytes){result.data, result.size});
    buffer_fini(&result);
    return copy;
}

static bool is_call(const struct traced_run *run, uint32_t position, const char *start)
{
    return trace_entry(run, position)->kind == HOST_CALL &&
           strncmp(transcript_at(run->transcript_or_null, position)->text, start, strlen(start)) ==
               0;
}

/* The first request after the record's last hand-over that covers it, or NO_POSITION. */
static uint32_t find_commit(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const record_id record = inquiry->diagnosis.record;
    if (record == 0 || run->transcript_or_null == NULL) {
        return NO_POSITION;
    }
    const uint32_t partition = run->transcript_or_null->log->records[record - 1].record.split;
    for (uint32_t at = inquiry->diagnosis.handed; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_OFFSET_COMMIT && entry->a == partition && entry->record >= record) {
            return at;
        }
    }
    return NO_POSITION;
}

uint32_t offsets_pre_commit(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t commit = find_commit(inquiry);
    for (uint32_t at = commit; commit != NO_POSITION && at > 0; at--) {
        if (is_call(run, at - 1, "preCommit(") &&
            trace_is_same_operator(trace_entry(run, at - 1), trace_entry(run, commit))) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

/* The call of close during which the record's task had a batch waiting for its redelivery, if the task
 * has neither accepted the record nor sought its partition since. Otherwise NO_POSITION. When partitions
 * are revoked, WorkerSinkTask drops their part of that batch, but keeps its offsets. */
static uint32_t find_dropped_batch(const struct inquiry *inquiry, uint32_t commit)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *request = trace_entry(run, commit);
    bool is_waiting = false;
    uint32_t closed = NO_POSITION;
    for (uint32_t at = 0; at < commit; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!trace_is_same_operator(entry, request)) {
            continue;
        }
        if (entry->kind == HOST_ACCEPTED) {
            is_waiting = false;
            closed = entry->record == inquiry->diagnosis.record ? NO_POSITION : closed;
        } else if (entry->kind == HOST_SEEK && entry->a == request->a && entry->b >= request->b) {
            closed = NO_POSITION;
        } else if (is_call(run, at, "put threw")) {
            is_waiting = true;
        } else if (is_waiting && is_call(run, at, "close(")) {
            closed = at;
        }
    }
    return closed;
}

/* A task may forget records when partitions are taken from it, or when it throws and gets others again. */
static void refine_loss(struct inquiry *inquiry, uint32_t commit)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t pre_commit = offsets_pre_commit(inquiry);
    bool has_put = false;
    bool has_rebalanced = false;
    for (uint32_t at = diagnosis->handed; pre_commit != NO_POSITION && at <= pre_commit; at++) {
        if (trace_entry(run, at)->kind != HOST_CALL ||
            !trace_is_same_operator(trace_entry(run, at), trace_entry(run, diagnosis->handed))) {
            continue;
        }
        const bool closes = is_call(run, at, "close(");
        diagnosis->chain.has[at] |= closes || !has_put || at == pre_commit ||
                                    is_call(run, at, "put threw") ||
                                    is_call(run, at, "preCommit threw");
        has_rebalanced |= closes;
        has_put = true;
    }
    diagnosis->chain.has[commit] = true;
    const bool is_unstored = diagnosis->step == STEP_NOT_FLUSHED ||
                             diagnosis->step == STEP_TRANSIENT_ERROR_IGNORED ||
                             diagnosis->step == STEP_ERROR_IGNORED;
    const uint32_t closed = find_dropped_batch(inquiry, commit);
    if (step_is_pending(diagnosis->step) && closed != NO_POSITION && pre_commit != NO_POSITION) {
        diagnosis->step = STEP_STALE_OFFSET;
        diagnosis->position = pre_commit;
        diagnosis->circumstances = 0;
        diagnosis->chain.has[closed] = true;
        diagnosis->message = text_format(run->texts,
                                         "data loss: record %" PRIu32
                                         " was to be read again after a rebalance, but its offset "
                                         "was committed before put had accepted it",
                                         diagnosis->record);
    } else if (has_rebalanced && is_unstored) {
        diagnosis->circumstances |= 1u << CIRCUMSTANCE_AFTER_REBALANCE;
    }
}

static void refine_hang(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const nanos end = trace_entry(run, inquiry->end - 1)->time;
    const uint32_t blocked = chain_open_call(run, inquiry->end);
    if (blocked != NO_POSITION && end - trace_entry(run, blocked)->time > RECENT) {
        return;
    }
    uint32_t last = NO_POSITION;
    uint32_t thrown = NO_POSITION;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const bool is_recent = end - trace_entry(run, at)->time <= RECENT;
        const bool throws = is_call(run, at, "put threw") || is_call(run, at, "preCommit threw");
        last = is_recent && is_call(run, at, "preCommit(") ? at : last;
        thrown = is_recent && throws ? at : thrown;
    }
    const uint32_t position = thrown != NO_POSITION ? thrown : last;
    if (position == NO_POSITION) {
        return;
    }
    if (blocked != NO_POSITION) {
        diagnosis->chain.has[blocked] = false;
    }
    diagnosis->step = thrown != NO_POSITION ? STEP_KEEPS_THROWING : STEP_NEVER_COMMITS;
    diagnosis->position = position;
    diagnosis->chain.has[position] = true;
    diagnosis->message = text_format(run->texts,
                                     "%.*s; an hour after the last fault, still: %s %s",
                                     (int)strcspn(diagnosis->message, ";"),
                                     diagnosis->message,
                                     trace_lane(run, position),
                                     trace_sentence(run, position));
}

void offsets_refine(struct inquiry *inquiry)
{
    if (!is_of_connector(inquiry->run) || inquiry->end == 0) {
        return;
    }
    if (inquiry->diagnosis.step == STEP_HANG) {
        refine_hang(inquiry);
    } else if (inquiry->diagnosis.class == FINDING_LOSS && find_commit(inquiry) != NO_POSITION) {
        refine_loss(inquiry, find_commit(inquiry));
    }
    inquiry->diagnosis.message = offsets_terms(inquiry->run, inquiry->diagnosis.message);
}
