#include "reports/story/cause/earlier_requests.h"

#include "reports/story/journal/message_text.h"
#include "reports/story/journal/search.h"

#define REQUESTS_MAX 4u
#define LEADING_MAX  2u /* of these, the last ones are shown before all else */
#define NAMES_MAX    16u

static bool may_have_changed(const struct traced_run *run, uint32_t position, uint32_t end)
{
    const struct journal_entry *entry = trace_entry(run, position);
    return !trace_is_read(run, position) &&
           trace_find(run, WORLD_REFUSED, entry->request, end) == NO_POSITION;
}

static bool has_name(const struct traced_run *run, uint32_t position, struct bytes name)
{
    return trace_entry(run, position)->kind == WIRE_ISSUED &&
           message_has_name(bytes_of_text(trace_message(run, position)->names), name);
}

/* A request also names its project and table. What it is about is the name that the fewest earlier ones have. */
static struct bytes rarest_name(const struct traced_run *run, uint32_t issued)
{
    struct bytes rarest = {0};
    uint32_t fewest = UINT32_MAX;
    struct bytes rest = bytes_of_text(trace_message(run, issued)->names);
    for (uint32_t i = 0; i < NAMES_MAX && rest.size > 0; i++) {
        const struct bytes name = words_split(&rest, '\n');
        uint32_t count = 0;
        for (uint32_t at = 0; at < issued; at++) {
            count += has_name(run, at, name) && !trace_is_read(run, at) ? 1 : 0;
        }
        const bool is_rarer = count == fewest ? name.size > rarest.size : count < fewest;
        if (count > 0 && is_rarer) {
            rarest = name;
            fewest = count;
        }
    }
    return rarest;
}

static bool
has_same_row(const struct traced_run *run, uint32_t position, const struct printed_message *failed)
{
    return failed->record_count > 0 && chain_is_sent_at(run, position, failed->records[0]);
}

static void add(struct diagnosis *diagnosis, uint32_t position, bool is_leading)
{
    if (position != NO_POSITION) {
        diagnosis->chain.has[position] = true;
        diagnosis->explains[position] |= is_leading;
    }
}

/* The faults and starts of the job, and the checkpoint that the failing attempt has restored. */
static void
add_job_events(const struct traced_run *run, struct diagnosis *diagnosis, uint32_t first)
{
    const uint32_t start = LAST(run, first, diagnosis->failure, ANY_START);
    for (uint32_t at = first; at < diagnosis->failure; at++) {
        if (entry_starts(trace_entry(run, at)) || trace_is_engine_fault(trace_entry(run, at))) {
            add(diagnosis, at, at == start);
        }
    }
    FOR_EACH (at, run, 0, start, .kind = HOST_CHECKPOINT_COMPLETED) {
        diagnosis->chain.has[at] |=
            trace_entry(run, at)->checkpoint == trace_entry(run, start)->checkpoint;
    }
}

bool earlier_requests_add(const struct traced_run *run, struct diagnosis *diagnosis)
{
    const uint32_t response = diagnosis->step == STEP_FAILURE
                                  ? diagnosis_failed_call(run, diagnosis->failure)
                                  : NO_POSITION;
    if (response == NO_POSITION || !trace_is_error(run, response)) {
        return false;
    }
    add(diagnosis, response, true);
    const uint32_t issued = entry_sent_at(run, response);
    if (trace_is_injected(run, response)) {
        return false;
    }
    const struct bytes name = rarest_name(run, issued);
    uint32_t found = 0;
    uint32_t first = issued;
    bool has_row = false;
    for (uint32_t at = issued; at-- > 0;) {
        const bool is_row = !has_row && has_same_row(run, at, trace_message(run, issued));
        if ((is_row || (found < REQUESTS_MAX && has_name(run, at, name))) &&
            may_have_changed(run, at, response)) {
            const bool is_leading = is_row || found < LEADING_MAX;
            add(diagnosis, at, is_leading);
            add(diagnosis, trace_response(run, at, run->world->journal->count), is_leading);
            has_row |= is_row;
            first = at;
            found++;
        }
    }
    for (uint32_t at = first; at < response; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const bool is_of_container = entry->resource != 0 && entry->record == 0;
        if (IS_ONE_OF(entry->kind, WORLD_EXPIRED, WORLD_CHANGED) && is_of_container &&
            message_has_name(world_resource_name(run->world, entry->resource), name)) {
            add(diagnosis, at, true);
        }
    }
    add_job_events(run, diagnosis, first);
    return found > 0;
}
