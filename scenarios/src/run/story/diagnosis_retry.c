/* A record whose last request failed or had no response: did the sink give up, or not wait? */
#include "scenarios/src/run/story/inquiry.h"

/* A call that waits for a request returns this soon after the response. */
#define REACTION MS(10)

/* Where the operator of an entry next accepts a record or passes a barrier, or NO_POSITION. */
static uint32_t next_progress(const struct inquiry *inquiry, uint32_t from, bool counts_records)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = from; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if ((entry->kind == HOST_BARRIER_DONE ||
             (counts_records && entry->kind == HOST_ACCEPTED)) &&
            trace_is_same_operator(entry, trace_entry(run, from))) {
            return at;
        }
    }
    return NO_POSITION;
}

uint32_t diagnose_find_timeout(const struct inquiry *inquiry, uint32_t write)
{
    const uint32_t barrier = next_progress(inquiry, write, false);
    const uint32_t request = trace_entry(inquiry->run, write)->request;
    return barrier == NO_POSITION ? NO_POSITION
                                  : trace_find(inquiry->run, WIRE_CANCELLED, request, barrier);
}

/* The longest time between two requests with the record, by the operator of a response; or 0. */
static nanos longest_backoff(const struct inquiry *inquiry, uint32_t response)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *last = NULL;
    nanos longest = 0;
    for (uint32_t at = inquiry->from; at < response; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind != WIRE_ISSUED || !inquiry->diagnosis.chain.carries[entry->request] ||
            !trace_is_same_operator(entry, trace_entry(run, response))) {
            continue;
        }
        if (last != NULL && entry->time - last->time > longest) {
            longest = entry->time - last->time;
        }
        last = entry;
    }
    return longest;
}

bool diagnose_ends_in_backoff(const struct inquiry *inquiry, uint32_t response)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *error = trace_entry(run, response);
    const uint32_t progress = next_progress(inquiry, response, true);
    if (progress == NO_POSITION || trace_entry(run, progress)->time - error->time <= REACTION) {
        return false;
    }
    nanos lived = 0;
    for (uint32_t at = progress; at < run->world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        lived = trace_is_same_operator(entry, error) ? entry->time - error->time : lived;
    }
    return lived < 2 * longest_backoff(inquiry, response);
}
