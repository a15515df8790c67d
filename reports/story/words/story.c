#include "reports/story/words/story.h"

#include "reports/failure.h"
#include "reports/story/facts/key_history.h"
#include "reports/story/facts/preconditions.h"
#include "reports/story/journal/phrase.h"
#include "reports/story/journal/search.h"
#include "sim/core/engine/descriptor.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <string.h>

#define NEAR_STEPS 2u /* before or after the decisive one */

static bool names_subject(const struct finding *finding, const struct journal_entry *entry)
{
    const enum subject_kind kind = finding->subject_kind;
    const uint64_t subject = kind == SUBJECT_RECORD       ? entry->record
                             : kind == SUBJECT_IDENTITY   ? entry->identity
                             : kind == SUBJECT_CHECKPOINT ? entry->checkpoint
                             : kind == SUBJECT_LANE       ? entry->lane
                                                          : 0;
    return subject != 0 && subject == finding->subject;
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
        [HOST_FLINK_JOB] = true,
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

bool story_is_routine(uint8_t kind)
{
    return IS_ONE_OF(kind, HOST_ACCEPTED, HOST_BARRIER_DONE, HOST_RECEIVED, HOST_COMMIT_REQUEST);
}

bool story_is_step(const struct traced_run *run, const struct chain *chain, uint32_t position)
{
    const uint8_t kind = trace_entry(run, position)->kind;
    return chain->has[position] && !story_is_routine(kind) &&
           !IS_ONE_OF(kind, WORLD_REFUSED, WIRE_DROPPED);
}

/* The line of a response repeats its request. */
static bool
is_shown(const struct traced_run *run, const struct chain *chain, uint32_t position, uint32_t end)
{
    const struct journal_entry *entry = trace_entry(run, position);
    return story_is_step(run, chain, position) &&
           (entry->kind != WIRE_ISSUED || trace_response(run, position, end) == NO_POSITION);
}

/* A line of a chain: an entry, or the restarts that repeat the round before it. */
struct step {
    uint32_t position;
    uint32_t repeats;
};

static bool starts_round(const struct journal_entry *entry)
{
    return entry->kind == HOST_JOB_STARTED || entry->kind == HOST_REGION_STARTED;
}

/* The steps from one start to the next, without what differs between attempts anyway. */
struct round {
    uint32_t end;
    uint64_t digest;
    bool is_decisive;
};

static struct round round_at(const struct traced_run *run,
                             const struct step *steps,
                             uint32_t count,
                             uint32_t first,
                             uint32_t decisive)
{
    struct round round = {.end = first};
    do {
        const struct journal_entry *entry = trace_entry(run, steps[round.end].position);
        round.digest = digest_fold(round.digest,
                                   (uint64_t)entry->record << 32 | (uint64_t)entry->lane << 16 |
                                       (uint64_t)entry->kind << 8 | entry->code);
        round.is_decisive = round.is_decisive || steps[round.end].position == decisive;
        round.end++;
    } while (round.end < count && !starts_round(trace_entry(run, steps[round.end].position)));
    return round;
}

/* Replace the rounds that repeat the one before them with one line; returns the new count. */
static uint32_t
fold_rounds(const struct traced_run *run, struct step *steps, uint32_t count, uint32_t decisive)
{
    uint32_t kept = 0;
    uint64_t previous = 0;
    for (uint32_t first = 0; first < count;) {
        const struct round round = round_at(run, steps, count, first, decisive);
        if (kept > 0 && round.digest == previous && !round.is_decisive) {
            if (steps[kept - 1].repeats == 0) {
                steps[kept++] = steps[first];
            }
            steps[kept - 1].repeats++;
            first = round.end;
        }
        while (first < round.end) {
            steps[kept++] = steps[first++];
        }
        previous = round.digest;
    }
    return kept;
}

/* Whether a step changes the record's fate, rather than passing it on. */
static bool is_turning_point(const struct traced_run *run, const struct step *step)
{
    const struct journal_entry *entry = trace_entry(run, step->position);
    const uint8_t kind = entry->kind;
    return step->repeats > 0 || starts_round(entry) || entry->record != 0 ||
           kind == HOST_INJECTED || kind == HOST_HALF_FAILED || kind == HOST_CALL ||
           kind == HOST_CHECKPOINT_COMPLETED || kind == WORLD_REMOVED || kind == WORLD_EXPIRED ||
           (kind == WIRE_ANSWERED && entry->code != PORT_OK) ||
           transcript_at(
               run->transcript_or_null,
               trace_find(
                   run, WIRE_ISSUED, entry->request, entry->request == 0 ? 0 : step->position + 1))
                   ->message.record_count > 0;
}

/* Choose the steps that fit: those that explain an error or are near the decisive one, then turning points, then the rest. Each
 * group is taken from the start of the chain and from the decisive step outward, in turn. */
static bool *choose_steps(const struct traced_run *run,
                          const struct step *steps,
                          uint32_t count,
                          uint32_t decisive,
                          const bool *explains)
{
    bool *is_chosen = text_memory(run->texts, (size_t)count + 1, sizeof(bool));
    uint32_t room = count <= REPORT_CHAIN_LINES ? count : REPORT_CHAIN_LINES - 1;
    for (uint32_t i = count; room > 2 * NEAR_STEPS + 1 && i-- > 0;) {
        is_chosen[i] = explains[steps[i].position];
        room -= is_chosen[i] ? 1 : 0;
    }
    for (uint32_t group = 0; group < 3; group++) {
        for (uint32_t distance = 0; distance <= (group == 0 ? NEAR_STEPS : count); distance++) {
            /* An index below 0 wraps around, beyond the count. */
            const uint32_t candidates[] = {
                decisive - distance, decisive + distance, group == 0 ? count : distance};
            for (size_t i = 0; i < ARRAY_COUNT(candidates) && room > 0; i++) {
                const uint32_t at = candidates[i];
                if (at < count && !is_chosen[at] &&
                    (group != 1 || is_turning_point(run, &steps[at]))) {
                    is_chosen[at] = true;
                    room--;
                }
            }
        }
    }
    return is_chosen;
}

static const char *step_line(const struct traced_run *run, const struct step *step)
{
    if (step->repeats > 0) {
        return text_format(run->texts,
                           "(the same steps after each of %" PRIu32 " more restart(s))",
                           step->repeats);
    }
    return text_format(run->texts,
                       "%s%s",
                       trace_line(run, step->position),
                       trace_is_injected(run, step->position) ? " [injected]" : "");
}

static const char *gap_line(const struct traced_run *run, uint32_t steps, record_id record)
{
    return record == 0
               ? text_format(
                     run->texts, "(%" PRIu32 " steps are left out: replay with --trace)", steps)
               : text_format(run->texts,
                             "(%" PRIu32 " steps are left out: replay with --only \"record %" PRIu32
                             "\")",
                             steps,
                             record);
}

const char *story_chain_text(const struct traced_run *run,
                             const struct finding *finding,
                             const struct diagnosis *diagnosis)
{
    const uint32_t end = finding->position + 1;
    struct step *steps = text_memory(run->texts, (size_t)end + 1, sizeof *steps);
    uint32_t count = 0;
    for (uint32_t i = 0; i < end; i++) {
        if (is_shown(run, &diagnosis->chain, i, end) ||
            (i == diagnosis->position && diagnosis->chain.has[i])) {
            steps[count++].position = i;
        }
    }
    count = fold_rounds(run, steps, count, diagnosis->position);
    uint32_t decisive = 0;
    while (decisive < count && steps[decisive].position < diagnosis->position) {
        decisive++;
    }
    const bool *is_chosen = choose_steps(run, steps, count, decisive, diagnosis->explains);
    const char *text = "";
    uint32_t left_out = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (is_chosen[i]) {
            text = text_format(run->texts, "%s%s\n", text, step_line(run, &steps[i]));
        } else {
            left_out++;
        }
    }
    return left_out == 0
               ? text
               : text_format(
                     run->texts, "%s%s\n", text, gap_line(run, left_out, diagnosis->record));
}

const char *story_row_text(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    if (diagnosis->record - 1 >= run->transcript_or_null->log->record_count) {
        return "";
    }
    const struct sink_record *record = &record_at(run, diagnosis->record)->record;
    const char *value = transcript_line(run->texts, record->value);
    if (value[0] != '{') {
        return ""; /* the generated bytes of a sink in C say nothing */
    }
    if (engine_descriptor_of_run(run->world)->fetches_input) { /* a message is no change of a key */
        return phrase(run, "{record} %u is %s", diagnosis->record, value);
    }
    const char *key = transcript_line(run->texts, record->key);
    const char *kind = key_history_kind(run, diagnosis->record);
    key = key[0] == '\0' ? "" : phrase(run, ", of the key %s,", key);
    return phrase(run, "record %u%s is %s %s", diagnosis->record, key, kind, value);
}

const char *story_history_text(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    if (diagnosis->class != FINDING_FINAL_VALUE || story_row_text(run, diagnosis)[0] == '\0') {
        return "";
    }
    const struct key_history history =
        key_history_of(run, diagnosis->record, run->world->journal->count);
    return key_history_text(run, &history);
}

bool story_is_injected(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    const uint32_t response =
        diagnosis->has_failure ? diagnosis_failed_call(run, diagnosis->failure) : NO_POSITION;
    return response != NO_POSITION && trace_is_injected(run, response);
}

const char *story_exception_text(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    if (diagnosis->step == STEP_JOB_RESTART_LOOP) {
        return text_format(
            run->texts, "%s\n", transcript_at(run->transcript_or_null, diagnosis->position)->text);
    }
    return diagnosis->has_failure ? trace_attachment(run, diagnosis->failure, STORY_LINES) : "";
}

const char *story_stack_text(const struct traced_run *run)
{
    const uint32_t end = run->world->journal->count;
    /* A finished job has the holder of a lost record there. */
    const bool has_holder = transcript_at(run->transcript_or_null, end)->text[0] != '\0';
    return run->world->kind_counts[HOST_CALL] == 0 || has_holder
               ? ""
               : trace_attachment(run, end, STORY_LINES);
}

static const char *with_name(const struct traced_run *run, const char *names, const char *name)
{
    return strstr(names, name) != NULL ? names : text_format(run->texts, "%s%s\n", names, name);
}

const char *story_names(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    const uint32_t count = run->world->journal->count;
    const struct transcript_detail *holder = transcript_at(run->transcript_or_null, count);
    const char *names = preconditions_met(run, diagnosis->record);
    names = holder->text[0] == '\0' ? names
                                    : with_name(run, names, text_copy(run->texts, holder->data));
    names = with_name(run, names, diagnosis->call_or_null != NULL ? diagnosis->call_or_null : "");
    for (uint32_t at = 0; at < count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!diagnosis->chain.has[at] && at != diagnosis->position) {
            continue;
        }
        names = with_name(run, names, trace_sender(run, at));
        if (entry->kind == WIRE_ISSUED || entry->kind == WIRE_ANSWERED) {
            const struct trace_call_parts call = trace_call_parts(run, at);
            names = with_name(run, with_name(run, names, call.method), call.status);
        } else if (entry->kind == HOST_CALL) {
            names = with_name(run, names, transcript_at(run->transcript_or_null, at)->text);
        }
    }
    return names;
}

bool story_has_upgrade(const struct traced_run *run)
{
    return HAS(run, 0, NO_POSITION, EVENT(HOST_CALL, HOST_CALL_UPGRADE));
}
