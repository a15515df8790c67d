#include "scenarios/src/run/story/story.h"

#include "reports/failure.h"

#include <inttypes.h>

#define CHAIN_FIRST_LINES 4u /* of a longer chain, the middle is left out */

static bool names_subject(const struct finding *finding, const struct journal_entry *entry)
{
    switch ((enum subject_kind)finding->subject_kind) {
    case SUBJECT_RECORD:
        return entry->record != 0 && entry->record == finding->subject;
    case SUBJECT_IDENTITY:
        return entry->identity != 0 && entry->identity == finding->subject;
    case SUBJECT_CHECKPOINT:
        return entry->checkpoint != 0 && entry->checkpoint == finding->subject;
    case SUBJECT_LANE:
        return entry->lane == finding->subject;
    case SUBJECT_NONE:
    case SUBJECT_JOB:
    case SUBJECT_EFFECT:
        return false;
    }
    UNREACHABLE();
}

static bool befalls_job(uint8_t kind)
{
    static const bool kinds[JOURNAL_KIND_COUNT] = {
        [HOST_JOB_STARTED] = true,
        [HOST_JOB_STOPPED] = true,
        [HOST_JOB_FAILED] = true,
        [HOST_JOB_FINISHED] = true,
        [HOST_INJECTED] = true,
        [HOST_HEAL] = true,
        [HOST_CHECKPOINT_COMPLETED] = true,
        [HOST_CHECKPOINT_ABORTED] = true,
        [HOST_NOTICE_LOST] = true,
        [HOST_CRASHED] = true,
        [HOST_ZOMBIE] = true,
        [HOST_ZOMBIE_ENDED] = true,
        [HOST_REGION_STARTED] = true,
        [HOST_REGION_STOPPED] = true,
        [WORLD_CHANGED] = true,
    };
    return kinds[kind];
}

static bool is_told(const struct traced_run *run,
                    const struct finding *finding,
                    const struct diagnosis *diagnosis,
                    uint32_t position)
{
    const struct journal_entry *entry = trace_entry(run, position);
    return position == diagnosis->position || diagnosis->chain.has[position] ||
           befalls_job(entry->kind) || names_subject(finding, entry);
}

const char *story_text(const struct traced_run *run,
                       const struct finding *finding,
                       const struct diagnosis *diagnosis,
                       uint32_t *decisive)
{
    const uint32_t count = run->world->journal->count;
    const char *text = "";
    uint32_t left = 0;
    uint32_t lines = 0;
    *decisive = 0;
    for (uint32_t i = 0; i < count; i++) {
        left += is_told(run, finding, diagnosis, i) ? 1 : 0;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!is_told(run, finding, diagnosis, i)) {
            continue;
        }
        if (left <= STORY_LINES || i == diagnosis->position) {
            lines++;
            *decisive = i == diagnosis->position ? lines : *decisive;
            text = text_format(run->texts, "%s%s\n", text, trace_line(run, i));
        }
        left--;
    }
    return text;
}

bool story_is_step(const struct traced_run *run, const struct chain *chain, uint32_t position)
{
    const uint8_t kind = trace_entry(run, position)->kind;
    return chain->has[position] && kind != HOST_ACCEPTED && kind != HOST_RECEIVED &&
           kind != HOST_COMMIT_REQUEST && kind != HOST_BARRIER_DONE && kind != WORLD_REFUSED &&
           kind != WIRE_DROPPED;
}

/* The line of a response repeats its request. */
static bool
is_shown(const struct traced_run *run, const struct chain *chain, uint32_t position, uint32_t end)
{
    const struct journal_entry *entry = trace_entry(run, position);
    return story_is_step(run, chain, position) &&
           (entry->kind != WIRE_ISSUED ||
            trace_find(run, WIRE_ANSWERED, entry->request, end) == NO_POSITION);
}

const char *story_chain_text(const struct traced_run *run,
                             const struct finding *finding,
                             const struct diagnosis *diagnosis)
{
    const uint32_t end = diagnosis->chain.record == 0 ? 0 : finding->position + 1;
    const char *text = "";
    uint32_t steps = 0;
    uint32_t step = 0;
    for (uint32_t i = 0; i < end; i++) {
        steps += is_shown(run, &diagnosis->chain, i, end) ? 1 : 0;
    }
    const uint32_t left_out = steps > REPORT_CHAIN_LINES ? steps - REPORT_CHAIN_LINES + 1 : 0;
    for (uint32_t i = 0; i < end; i++) {
        if (!is_shown(run, &diagnosis->chain, i, end)) {
            continue;
        }
        if (step < CHAIN_FIRST_LINES || step >= CHAIN_FIRST_LINES + left_out) {
            text = text_format(run->texts, "%s%s\n", text, trace_line(run, i));
        } else if (step == CHAIN_FIRST_LINES) {
            text = text_format(run->texts,
                               "%s(%" PRIu32 " more steps: replay with --only \"record %" PRIu32
                               "\")\n",
                               text,
                               left_out,
                               diagnosis->chain.record);
        }
        step++;
    }
    return text;
}
