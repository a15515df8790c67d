#include "sim/hosted/observers/outcome.h"

#include "reports/story/journal/trace_text.h"
#include "sim/core/outputs.h"
#include "sim/core/reading.h"
#include "sim/core/result.h"
#include "sim/hosted/observers/call_sites.h"
#include "sim/os/complain.h"
#include "sim/os/interrupt.h"
#include "sim/os/masking.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

void outcome_sample_event(struct hosted *hosted)
{
    struct board_sample *sample = hosted->sample;
    if (sample->event_count < BOARD_EVENTS_MAX) {
        sample->events[sample->event_count].digest = (uint32_t)hosted->run.world->trace->digest;
        sample->events[sample->event_count].position = hosted->run.world->journal->count;
        sample->event_count++;
    }
}

void outcome_make_limit(struct result *result, const char *why)
{
    result->verdict = RUN_LIMIT;
    result->finding_count = 0;
    const int room = (int)(sizeof(result->message) - sizeof("..."));
    (void)snprintf(result->message,
                   sizeof(result->message),
                   "%.*s%s",
                   room,
                   why,
                   strlen(why) > (size_t)room ? "..." : "");
}

const char *review_violation(const struct traced_run *run, const struct result *result)
{
    const struct journal *journal = run->world->journal;
    const char *trace = text_format(
        run->texts, "  %s\n  the end of its journal:\n", result->findings[0].finding.message);
    for (uint32_t at = journal->count > JOURNAL_CHUNK ? journal->count - JOURNAL_CHUNK : 0;
         at < journal->count;
         at++) {
        trace = text_format(run->texts, "%s    %s\n", trace, trace_line(run, at));
    }
    return trace;
}

static bool has_loss(const struct result *result)
{
    bool has = false;
    for (uint32_t i = 0; i < result->finding_count; i++) {
        has |= result->findings[i].finding.class == FINDING_LOSS;
    }
    return has;
}

/* Nothing that was found in a run with an unreadable payload can be trusted. An odd record may be stored in
 * such a form, but the same payload may then hold the ordinary records that seem to be lost. */
void outcome_judge_reading(struct hosted *hosted, struct result *result)
{
    const struct reading_state *reading = hosted->run.world->reading_or_null;
    if (reading->rules->note_or_null != NULL) {
        hosted_note(hosted, reading->rules->note_or_null);
    }
    if (reading->has_unnamed_letter) {
        hosted_note(hosted, "dead letters without the key of a row were only counted");
    }
    const struct outputs *outputs = hosted->run.world->outputs_or_null;
    const bool may_store_anything =
        outputs != NULL && outputs->log != NULL && outputs->log->has_free_records;
    if (reading->unreadable_or_null != NULL && !may_store_anything) {
        if (board_fail(hosted->board, reading->unreadable_or_null)) {
            hosted->board->cannot_judge = true;
            complain("%s: %s", hosted->name, reading->unreadable_or_null);
        }
        outcome_make_limit(result, reading->unreadable_or_null);
    } else if (reading->unreadable_or_null != NULL && has_loss(result)) {
        outcome_make_limit(result, "a payload with an odd record could not be read");
    }
}

void outcome_post(struct hosted *hosted, const struct result *result)
{
    struct board *board = hosted->board;
    struct board_sample *sample = hosted->sample;
    sample->seed = hosted->run.world->choice->identity;
    sample->digest = result->digest;
    sample->has_violation = result->finding_count > 0;
    if (!board->is_open) {
        return;
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(&hosted->run.notes, const char *); i++) {
        board_note(board, *BUFFER_AT(&hosted->run.notes, const char *, i));
    }
    if (result->finding_count > 0 && board_wants_violation(board, sample->seed)) {
        const struct traced_run traced = {&hosted->run.texts, hosted->run.world, NULL};
        interrupt_keep_result(
            text_format(&hosted->run.texts,
                        "seed %" PRIu64 " has a violation: %s",
                        sample->seed,
                        masking_text(&hosted->run.texts, result->findings[0].finding.message)));
        board_add_violation(board, sample->seed, review_violation(&traced, result));
    }
    if (result->verdict != RUN_LIMIT && result->finding_count == 0) {
        call_sites_post(hosted);
    }
    /* Only a sample can confirm a shared JVM (sim/check/stages/shared_jvms.h). */
    const bool is_sampled = digest_mix(sample->seed) % board->sample_every == 0 ||
                            (board->has_shared_jvm && board->sample_count == 0);
    if (result->verdict != RUN_LIMIT && is_sampled) {
        board_add_sample(board, sample);
    }
}

void outcome_note_other_resources(struct hosted *hosted)
{
    const struct world *world = hosted->run.world;
    for (uint32_t i = 0; i < world->outputs_seen.other_count; i++) {
        const struct bytes name = world_resource_name(world, world->outputs_seen.others[i]);
        hosted_note(hosted,
                    text_format(&hosted->scratch,
                                "the sink wrote to %s, which is not judged",
                                words_printable(&hosted->scratch, name)));
    }
}
