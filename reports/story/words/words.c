#include "reports/story/words/words.h"

#include "reports/story/journal/phrase.h"
#include "reports/story/words/story.h"
#include "scenarios/read/services/catalogue.h"
#include "sim/core/engine/group.h"

#include <inttypes.h>
#include <string.h>

#define SUBJECT_LINES 32u

const char *words_of_entry(const struct traced_run *run, uint32_t position)
{
    return position < run->world->journal->count
               ? text_format(run->texts, "#%" PRIu32 " %s", position, trace_line(run, position))
               : "";
}

const char *words_of_line(struct text_pool *texts, const struct tape_entry *choice)
{
    const struct choice_site *site = choice_site_by_key(catalogue_registry(), choice->key);
    char name[LANE_NAME_SIZE];
    CHECK(site != NULL);
    CHECK(choice->value < site->outcome_count);
    lane_name(choice->lane, name);
    return text_format(texts,
                       "%s/%s#%" PRIu32 " = %s (%u/%u)",
                       site->name,
                       name,
                       choice->ordinal,
                       site->outcomes[choice->value].name,
                       (unsigned)choice->value,
                       (unsigned)site->outcome_count);
}

/* --- when -------------------------------------------------------------------------------------- */

/* How far the checkpoints were. */
struct phase {
    uint32_t under_way; /* triggered, and not ended; 0: none */
    uint32_t completed; /* the last one; 0: none */
};

static struct phase phase_at(const struct journal *journal, uint32_t position)
{
    struct phase phase = {0, 0};
    for (uint32_t i = 0; i < position && i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (entry->kind == HOST_CHECKPOINT_TRIGGERED) {
            phase.under_way = entry->checkpoint;
        } else if (entry->kind == HOST_CHECKPOINT_COMPLETED ||
                   entry->kind == HOST_CHECKPOINT_ABORTED) {
            phase.completed =
                entry->kind == HOST_CHECKPOINT_COMPLETED ? entry->checkpoint : phase.completed;
            phase.under_way = entry->checkpoint == phase.under_way ? 0 : phase.under_way;
        }
    }
    return phase;
}

static const char *words_of_time(const struct traced_run *run, uint32_t position)
{
    const struct journal *journal = run->world->journal;
    const struct phase phase = phase_at(journal, position);
    const uint32_t at = position < journal->count ? position : journal->count - 1;
    const nanos time = journal->count == 0 ? 0 : journal_at(journal, at)->time;
    const char *clock = text_format(run->texts,
                                    "at %" PRIu64 ".%03" PRIu64 " s",
                                    time / NANOS_PER_S,
                                    time % NANOS_PER_S / NANOS_PER_MS);
    if (group_exists(run->world)) {
        return clock;
    }
    if (phase.under_way != 0) {
        return text_format(
            run->texts, "%s, before checkpoint %" PRIu32 " completed", clock, phase.under_way);
    }
    return phase.completed != 0
               ? text_format(run->texts, "%s, after checkpoint %" PRIu32, clock, phase.completed)
               : text_format(run->texts, "%s, before the first checkpoint", clock);
}

/* --- what -------------------------------------------------------------------------------------- */

/* "request 17 of committer0 (CreateTask queue=q records=[8])" */
static const char *words_of_request(const struct traced_run *run, uint32_t request)
{
    const uint32_t issued = trace_find(run, WIRE_ISSUED, request, run->world->journal->count);
    if (issued == NO_POSITION) {
        return NULL;
    }
    return text_format(run->texts,
                       "request %" PRIu32 " of %s (%s)",
                       request,
                       phrase_lane(run, trace_entry(run, issued)->lane),
                       trace_call(run, issued));
}

/* The line that says a fault was injected, among those of one instant from a position on;
 * UINT32_MAX: there is none. */
static uint32_t injected_at(const struct journal *journal, uint32_t from, uint8_t kind)
{
    const nanos time = from < journal->count ? journal_at(journal, from)->time : 0;
    for (uint32_t i = from; i < journal->count && journal_at(journal, i)->time == time; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (entry->kind == HOST_INJECTED && entry->code == kind) {
            return i;
        }
    }
    return UINT32_MAX;
}

/* "writer0, committer0; down for 20.000 s" */
static const char *words_of_victims(const struct traced_run *run, uint32_t injected)
{
    struct text_pool *texts = run->texts;
    const struct journal *journal = run->world->journal;
    const nanos lasting = journal_at(journal, injected)->a;
    const char *list = "";
    for (uint32_t i = injected + 1; i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (entry->kind != HOST_CRASHED && entry->kind != HOST_ZOMBIE) {
            break;
        }
        list = text_format(
            texts, "%s%s%s", list, list[0] == '\0' ? "" : ", ", phrase_lane(run, entry->lane));
    }
    return text_format(texts,
                       "%s%sfor %" PRIu64 ".%03" PRIu64 " s",
                       list,
                       list[0] == '\0' ? "" : "; ",
                       lasting / NANOS_PER_S,
                       lasting % NANOS_PER_S / NANOS_PER_MS);
}

struct choice_words
words_of_choice(const struct traced_run *run, const struct tape_entry *choice, uint32_t line)
{
    const struct journal *journal = run->world->journal;
    const struct choice_site *site = choice_site_by_key(catalogue_registry(), choice->key);
    CHECK(site != NULL);
    const char *sentence = catalogue_outcome_words(site, choice->value);
    const char *request =
        choice->span_kind == SPAN_REQUEST ? words_of_request(run, choice->span) : NULL;
    const uint32_t injected = injected_at(journal, line, site->outcomes[choice->value].kind);
    if (injected != UINT32_MAX && request == NULL) {
        return (struct choice_words){
            .when = words_of_time(run, injected),
            .what = text_format(run->texts, "%s (%s)", sentence, words_of_victims(run, injected)),
        };
    }
    return (struct choice_words){
        .when = words_of_time(run, line),
        .what = text_format(run->texts,
                            "%s: %s",
                            request != NULL ? request : phrase_lane(run, choice->lane),
                            sentence),
    };
}

/* --- whose ------------------------------------------------------------------------------------- */

size_t words_of_subject(const struct traced_run *run,
                        const struct culprit *culprit,
                        uint32_t last,
                        const char *const **lines)
{
    const struct journal *journal = run->world->journal;
    const char **list = text_memory(run->texts, SUBJECT_LINES, sizeof *list);
    const struct chain chain =
        chain_of_record(run, chain_subject(run, culprit->subject_kind, culprit->subject));
    nanos before = 0;
    size_t count = 0;
    *lines = list;

    for (uint32_t i = 0; i < journal->count && i <= last; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        /* The explanation must fit a screen; a response repeats its request. */
        if (story_is_step(run, &chain, i) && entry->kind != WIRE_ISSUED &&
            entry->kind != WORLD_VISIBLE) {
            if (count == SUBJECT_LINES) {
                count--;
                memmove(list, list + 1, count * sizeof *list);
            }
            list[count++] = text_format(run->texts,
                                        "+%" PRIu64 ".%03" PRIu64 " s  %s",
                                        (entry->time - before) / NANOS_PER_S,
                                        (entry->time - before) % NANOS_PER_S / NANOS_PER_MS,
                                        words_of_entry(run, i));
            before = entry->time;
        }
    }
    return count;
}
