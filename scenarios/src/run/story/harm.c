#include "scenarios/src/run/story/harm.h"

#include <inttypes.h>
#include <string.h>

struct search {
    const struct traced_run *run;
    const struct diagnosis *diagnosis;
    uint32_t end; /* after the entry at which the oracle decided */
};

static const char *call_at(const struct traced_run *run, uint32_t position)
{
    return transcript_at(run->transcript_or_null, position)->text;
}

static struct harmful_call blame(const struct traced_run *run, uint32_t call, const char *what)
{
    if (call == NO_POSITION) {
        return (struct harmful_call){.position = NO_POSITION};
    }
    char name[LANE_NAME_SIZE];
    lane_name(trace_entry(run, call)->lane, name);
    return (struct harmful_call){
        call,
        call_at(run, call),
        text_format(run->texts, "%s of %s %s", call_at(run, call), name, what)};
}

/* The last entry of a kind in the record's chain, or NO_POSITION. */
static uint32_t last_in_chain(const struct search *search, enum journal_kind kind)
{
    for (uint32_t at = search->end; at > 0; at--) {
        if (search->diagnosis->chain.has[at - 1] &&
            trace_entry(search->run, at - 1)->kind == kind) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

/* `methods` are separated by spaces. A call may begin with its class. */
static bool is_call_of(const struct traced_run *run, uint32_t position, const char *methods)
{
    if (trace_entry(run, position)->kind != HOST_CALL) {
        return false;
    }
    const char *call = call_at(run, position);
    const size_t end = strcspn(call, "(");
    size_t start = end;
    while (start > 0 && call[start - 1] != '.') {
        start--;
    }
    struct bytes rest = bytes_of_text(methods);
    for (struct bytes word = bytes_next_word(&rest); word.size > 0; word = bytes_next_word(&rest)) {
        if (bytes_equal(word, (struct bytes){(const uint8_t *)call + start, end - start})) {
            return true;
        }
    }
    return false;
}

/* The first such call after a position, by the operator of that entry or by any. */
static uint32_t
next_call(const struct search *search, uint32_t after, const char *methods, bool by_any)
{
    for (uint32_t at = after; at < search->end; at++) {
        if (is_call_of(search->run, at, methods) &&
            (by_any ||
             trace_entry(search->run, at)->lane == trace_entry(search->run, after)->lane)) {
            return at;
        }
    }
    return NO_POSITION;
}

static bool is_after(uint32_t position, uint32_t other)
{
    return position != NO_POSITION && position > other;
}

static uint32_t last_write(const struct search *search, uint32_t handed)
{
    for (uint32_t at = search->end; at > handed; at--) {
        const struct journal_entry *entry = trace_entry(search->run, at - 1);
        if (entry->kind == WIRE_ISSUED && search->diagnosis->chain.carries[entry->request]) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

/* What had become of the record's last request, or NULL if it succeeded. */
static const char *state_of_write(const struct search *search, uint32_t write)
{
    const struct traced_run *run = search->run;
    const record_id record = search->diagnosis->record;
    if (write == NO_POSITION) {
        return text_format(run->texts,
                           search->diagnosis->is_unsent
                               ? "without having sent record %" PRIu32
                               : "although the service had not stored record %" PRIu32,
                           record);
    }
    const uint32_t request = trace_entry(run, write)->request;
    const uint32_t response = trace_find(run, WIRE_ANSWERED, request, search->end);
    if (response == NO_POSITION) {
        return text_format(run->texts,
                           "although request %" PRIu32 ", with record %" PRIu32 ", had no response",
                           request,
                           record);
    }
    const uint8_t code = trace_entry(run, response)->code;
    return code == PORT_OK ? NULL
                           : text_format(run->texts,
                                         "although request %" PRIu32 ", with record %" PRIu32
                                         ", had ended with %s",
                                         request,
                                         record,
                                         port_code_name(code));
}

/* The writer let a checkpoint pass a record that was not safe. */
static struct harmful_call
blame_barrier(const struct search *search, uint32_t handed, const char *state)
{
    const struct traced_run *run = search->run;
    const uint32_t completed = last_in_chain(search, HOST_CHECKPOINT_COMPLETED);
    const uint32_t flush = next_call(search, handed, "flush snapshotState snapshot_state", false);
    const char *crash = !is_after(completed, handed)
                            ? ""
                            : text_format(run->texts,
                                          "; a crash after checkpoint %" PRIu32
                                          " would lose that record, since it is not read again",
                                          trace_entry(run, completed)->checkpoint);
    return blame(run, flush, text_format(run->texts, "returned %s%s", state, crash));
}

/* An unsent record may wait in the writer's state. It is then lost by a restore, or at the end. */
static struct harmful_call
blame_state(const struct search *search, uint32_t handed, const char *state)
{
    const struct traced_run *run = search->run;
    const uint32_t completed = last_in_chain(search, HOST_CHECKPOINT_COMPLETED);
    const uint32_t restore =
        next_call(search, completed, "restoreWriter restore_writer initializeState", true);
    if (is_after(completed, handed) && restore != NO_POSITION) {
        return blame(run,
                     restore,
                     text_format(run->texts,
                                 "did not bring back record %" PRIu32
                                 ", which was still unsent at checkpoint %" PRIu32
                                 "; either the snapshot or the restore left it out",
                                 search->diagnosis->record,
                                 trace_entry(run, completed)->checkpoint));
    }
    for (uint32_t at = search->end; at > handed; at--) {
        if (is_call_of(run, at - 1, "flush") && strstr(call_at(run, at - 1), "(true)") != NULL &&
            trace_entry(run, at - 1)->lane == trace_entry(run, handed)->lane) {
            return blame(
                run, at - 1, text_format(run->texts, "returned at the end of input %s", state));
        }
    }
    return blame_barrier(search, handed, state);
}

static struct harmful_call
blame_request(const struct search *search, uint32_t request, const char *did)
{
    const struct traced_run *run = search->run;
    const uint32_t issued =
        request == 0 ? NO_POSITION : trace_find(run, WIRE_ISSUED, request, search->end);
    return blame(
        run,
        issued == NO_POSITION ? NO_POSITION : chain_call_before(run, issued),
        text_format(
            run->texts, "was the last call before request %" PRIu32 ", which %s", request, did));
}

static struct harmful_call blame_loss(const struct search *search)
{
    const struct traced_run *run = search->run;
    const record_id record = search->diagnosis->record;
    const struct journal_entry *step = trace_entry(run, search->diagnosis->position);
    const uint32_t handed = last_in_chain(search, HOST_RECORD);
    if (search->diagnosis->is_misplaced) {
        return blame_request(
            search, step->request, "wrote there; compare the sink's settings with the contract");
    }
    if (handed == NO_POSITION || lane_kind_of(step->lane) == LANE_SERVICE) {
        return blame_request(search, step->request, "destroyed the record");
    }
    const uint32_t write = last_write(search, handed);
    const char *state = state_of_write(search, write);
    const uint32_t sender = write == NO_POSITION ? NO_POSITION : chain_call_before(run, write);
    const uint32_t finalised = last_in_chain(search, HOST_FINALISED);
    const char *unstored =
        text_format(run->texts, "although the service had not stored record %" PRIu32, record);
    if (sender != NO_POSITION && is_call_of(run, sender, "commit notifyCheckpointComplete")) {
        return blame(
            run, sender, text_format(run->texts, "returned %s", state != NULL ? state : unstored));
    }
    if (state == NULL && search->diagnosis->repeats > 0) {
        return blame(run, NO_POSITION, ""); /* a restart loop keeps it from being committed */
    }
    if (step->kind == WIRE_ANSWERED && state != NULL && sender != NO_POSITION &&
        is_call_of(run, sender, "write") &&
        is_after(last_in_chain(search, HOST_ACCEPTED), search->diagnosis->position)) {
        return blame(run,
                     sender,
                     text_format(run->texts, "returned %s, and no flush made up for it", state));
    }
    if (is_after(finalised, handed) && (write == NO_POSITION || state == NULL)) {
        return blame(run,
                     chain_call_before(run, finalised),
                     text_format(run->texts,
                                 "returned %s; it skipped the record, or the committable does not "
                                 "match what was written",
                                 unstored));
    }
    if (search->diagnosis->is_unsent && run->world->kind_counts[HOST_STATE_PIECE] > 0) {
        return blame_state(search, handed, state);
    }
    /* It was written and then kept in a state, whose operator the diagnosis names. */
    if (state == NULL && call_at(run, run->world->journal->count)[0] != '\0') {
        return (struct harmful_call){.position = NO_POSITION};
    }
    if (search->diagnosis->is_unsent) {
        state =
            text_format(run->texts, "%s, and the writer's snapshot of its state was empty", state);
    }
    return blame_barrier(search, handed, state != NULL ? state : unstored);
}

struct harmful_call harm_find(const struct traced_run *run,
                              const struct finding *finding,
                              const struct diagnosis *diagnosis)
{
    const uint32_t count = run->world->journal->count;
    const struct search search = {
        run, diagnosis, finding->position < count ? finding->position + 1 : count};
    if (run->world->kind_counts[HOST_CALL] == 0 || diagnosis->position >= count) {
        return (struct harmful_call){.position = NO_POSITION};
    }
    const struct journal_entry *step = trace_entry(run, diagnosis->position);
    if (diagnosis->position == diagnosis->failure) {
        return blame(run,
                     chain_call_before(run, diagnosis->failure),
                     "was the last call before the exception");
    }
    if (diagnosis->class == FINDING_STUCK) {
        return blame(run, chain_open_call(run, search.end), "does not return");
    }
    if (diagnosis->class == FINDING_LOSS && diagnosis->record != 0) {
        return blame_loss(&search);
    }
    if (diagnosis->class == FINDING_STALLED_READERS) {
        return blame_request(&search, step->request, "came late or was held back from readers");
    }
    if (diagnosis->class != FINDING_DUPLICATE) {
        return blame_request(&search, step->request, "had the wrong content, target or time");
    }
    /* A commit only shows what was written twice. */
    const uint32_t write =
        diagnosis->chain.carries[step->request] ? NO_POSITION : last_write(&search, 0);
    return blame_request(&search,
                         write == NO_POSITION ? step->request : trace_entry(run, write)->request,
                         "wrote the record again");
}
