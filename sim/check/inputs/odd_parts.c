#include "sim/check/inputs/odd_parts.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/odd_records.h"
#include "sim/core/reading.h"
#include "sim/hosted/observers/first_error.h"
#include "sim/sweep/line_coverage.h"
#include "sinks/base/digest.h"

#include <string.h>

#define PATH "workload.odd"
/* Each batch has ordinary records before and after an odd one. */
#define SHAPE "workload.records=12 engine.burst=6 workload.sample=1"

#define MARK_WORDS 1024u
#define WORD_BITS  64u

/* What a run has done, as hashed bits: the lines that ran, and what became of the odd records. */
struct deeds {
    uint64_t words[MARK_WORDS];
};

struct sight {
    struct hosted *hosted; /* which a worker has at the same address */
    enum oddity oddity;
    bool is_first;
    bool has_thrown;
    bool has_failed;
    bool has_given_up_odd_record;
    bool is_accident;
    bool has_unreadable;
    struct deeds deeds;
};

struct search {
    struct stages *stages;
    enum oddity oddities[ODD_COUNT];
    uint32_t count;
    bool is_first; /* the sink creates its destination when an odd record arrives */
    const char *refused;
    const char *unjudged;
    struct deeds *deeds_or_null[ODD_COUNT]; /* of the runs that passed */
};

static uint32_t list_oddities(const struct generator *generator, enum oddity *oddities)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    if (type == NULL || !engine_descriptor_of(&type->sink)->has_contract ||
        generator->records.file.count > 0 || settings_at(&generator->settings, PATH)->pinned) {
        return 0;
    }
    uint32_t count = 0;
    for (enum oddity oddity = ODD_NONE; oddity < ODD_COUNT; oddity++) {
        if (oddity_fits(type, oddity)) {
            oddities[count++] = oddity;
        }
    }
    return count > 1 ? count : 0;
}

static bool creates_destination(const struct generator *generator)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    return type != NULL && type->declared.creates_destination;
}

uint32_t odd_parts_count(const struct generator *generator)
{
    enum oddity oddities[ODD_COUNT];
    const uint32_t count = list_oddities(generator, oddities);
    return count > 0 && creates_destination(generator) ? 2 * count - 1 : count;
}

/* --- in a worker ------------------------------------------------------------------------------- */

static void mark(struct deeds *deeds, uint64_t digest)
{
    const uint64_t bit = digest_mix(digest) % ((uint64_t)MARK_WORDS * WORD_BITS);
    deeds->words[bit / WORD_BITS] |= UINT64_C(1) << bit % WORD_BITS;
}

/* The process has counted the lines of other runs too, so the run is made again. */
static void mark_lines(struct sight *sight, struct reproducer *reproducer)
{
    if (!line_coverage_set_aside(sight->hosted, oddity_name(sight->oddity))) {
        return;
    }
    const struct tape no_faults = {0};
    const struct run_request request = reproducer_tape_request(&no_faults);
    (void)reproducer_run(reproducer, &request);
    struct text_pool scratch = {0};
    const struct code code = line_coverage_since_reset(sight->hosted, &scratch);
    for (const struct code_method *at = code.methods; at < code.methods + code.count; at++) {
        for (size_t i = 0; i < at->line_count; i++) {
            if (at->lines[i].has_run) {
                mark(&sight->deeds,
                     digest_fold(digest_bytes(bytes_of_text(at->file)), at->lines[i].number));
            }
        }
    }
    text_pool_fini(&scratch);
}

static void observe(void *data, struct reproducer *reproducer)
{
    struct sight *sight = data;
    const struct job_config *job = &reproducer_scenario(reproducer)->config.job;
    const struct world *world = reproducer_world(reproducer);
    for (uint32_t at = 0; at < world->journal->count; at++) {
        const struct journal_entry *entry = journal_at(world->journal, at);
        sight->has_given_up_odd_record |=
            (entry->kind == WORLD_SECONDARY || entry->kind == HOST_SKIPPED) && entry->record != 0 &&
            job->log->records[entry->record - 1].oddity != ODD_NONE;
    }
    sight->has_unreadable =
        world->reading_or_null != NULL && world->reading_or_null->unreadable_or_null != NULL;
    sight->has_failed = world->kind_counts[HOST_HALF_FAILED] > 0;
    sight->has_thrown = first_error_of(job->sink)->exception[0] != '\0';
    sight->is_accident = sight->has_thrown && first_error_of(job->sink)->is_accidental;
    mark(&sight->deeds, digest_fold(WORLD_CREATED, world->kind_counts[WORLD_CREATED]));
    mark(&sight->deeds, digest_fold(WIRE_ISSUED, world->kind_counts[WIRE_ISSUED]));
    if (reproducer_result(reproducer)->finding_count == 0 && !sight->has_failed &&
        !sight->is_first) {
        mark_lines(sight, reproducer);
    }
}

/* --- in the parent ----------------------------------------------------------------------------- */

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    const struct search *search = context;
    struct sight *sight = data;
    sight->hosted = search->stages->generator->session->hosted_or_null;
    sight->oddity = search->oddities[index];
    sight->is_first = search->is_first;
    (void)snprintf(probe->name,
                   sizeof probe->name,
                   "%s with %s",
                   search->is_first ? "a first record" : "records",
                   oddity_words(sight->oddity));
    (void)snprintf(probe->preferred,
                   sizeof probe->preferred,
                   SHAPE "%s",
                   search->is_first ? " $missing=yes" : "");
    (void)snprintf(probe->forced,
                   sizeof probe->forced,
                   "engine.restart.attempts=1 " PATH "=%s%s",
                   oddity_name(sight->oddity),
                   search->is_first ? " workload.odd_first=true" : "");
}

/* A whole record must not trip the sink up by accident. Without a key or value, the sink may. */
static bool is_refused(const struct stage_outcome *outcome)
{
    const struct sight *sight = outcome->data;
    const bool is_free = oddity_frees_record(sight->oddity);
    const bool has_stopped =
        sight->has_failed || (sight->has_thrown && outcome->end != RUN_END_COMPLETE);
    return has_stopped ? is_free || !sight->is_accident
                       : !is_free && sight->has_given_up_odd_record;
}

/* If the run without an oddity fails, the other stages report that. */
static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    struct search *search = context;
    struct text_pool *texts = &search->stages->generator->session->texts;
    const struct sight *sight = outcome->data;
    const enum oddity oddity = search->oddities[index];
    if (outcome->verdict == RUN_REFUSED ||
        (oddity != ODD_NONE && search->deeds_or_null[ODD_NONE] == NULL)) {
        return false;
    }
    if (outcome->verdict == RUN_LIMIT && sight->has_unreadable && oddity_frees_record(oddity)) {
        search->unjudged = text_format(texts, "%s, %s", search->unjudged, oddity_words(oddity));
        return false;
    }
    if (!outcome->is_lost && is_refused(outcome)) {
        search->refused = oddity == ODD_NONE
                              ? search->refused
                              : text_format(texts, "%s, %s", search->refused, oddity_words(oddity));
        return false;
    }
    if (!search->is_first && (outcome->verdict == RUN_OK || outcome->verdict == RUN_VACUOUS)) {
        search->deeds_or_null[oddity] = text_memory(texts, 1, sizeof sight->deeds);
        *search->deeds_or_null[oddity] = sight->deeds;
    }
    return oddity != ODD_NONE;
}

static uint32_t count_new(const struct deeds *deeds_or_null, const struct deeds *known)
{
    uint32_t count = 0;
    for (uint32_t i = 0; deeds_or_null != NULL && i < MARK_WORDS; i++) {
        for (uint64_t bits = deeds_or_null->words[i] & ~known->words[i]; bits != 0;
             bits &= bits - 1) {
            count++;
        }
    }
    return count;
}

/* ODD_NONE if no input adds anything. */
static enum oddity take_newest(const struct search *search, struct deeds *known)
{
    enum oddity best = ODD_NONE;
    uint32_t most = 0;
    for (enum oddity oddity = ODD_NONE + 1; oddity < ODD_COUNT; oddity++) {
        const uint32_t count = count_new(search->deeds_or_null[oddity], known);
        best = count > most ? oddity : best;
        most = count > most ? count : most;
    }
    for (uint32_t i = 0; i < MARK_WORDS; i++) {
        known->words[i] |= search->deeds_or_null[best]->words[i];
    }
    return best;
}

static enum status run_batch(struct search *search)
{
    struct generator *generator = search->stages->generator;
    const struct stage_batch batch = {.title = "odd records",
                                      .count = search->count,
                                      .data_size = sizeof(struct sight),
                                      .context = search,
                                      .describe = describe,
                                      .observe = observe,
                                      .take = take};
    search->refused = "";
    const enum status status = search->count == 0 ? STATUS_OK : stage_run(search->stages, &batch);
    if (search->refused[0] != '\0') {
        generator->limits =
            text_format(&generator->session->texts,
                        "%sthe sink %s with%s\n",
                        generator->limits,
                        search->is_first ? "fails if it must create its destination for a record"
                                         : "refuses records",
                        search->refused + 1);
    }
    return status;
}

/* A sink may derive its table or its column families from the first record that it gets. */
static enum status run_as_first(struct search *search)
{
    uint32_t count = 0;
    for (enum oddity oddity = ODD_NONE + 1; oddity < ODD_COUNT; oddity++) {
        if (search->deeds_or_null[oddity] != NULL) {
            search->oddities[count++] = oddity;
        }
    }
    search->count = count;
    search->is_first = true;
    return run_batch(search);
}

enum status odd_parts_try(struct stages *stages, struct kept_inputs *kept)
{
    struct generator *generator = stages->generator;
    struct text_pool *texts = &generator->session->texts;
    struct search search = {.stages = stages, .unjudged = ""};
    search.count = list_oddities(generator, search.oddities);
    enum status status = run_batch(&search);
    if (status == STATUS_OK && creates_destination(generator) && !stages_are_over(stages)) {
        status = run_as_first(&search);
    }
    if (search.unjudged[0] != '\0') {
        generator->limits = text_format(
            texts,
            "%srecords with%s were not judged, because the payloads with them could not be read\n",
            generator->limits,
            search.unjudged + 1);
    }
    struct deeds *known = search.deeds_or_null[ODD_NONE];
    for (uint32_t i = 0; known != NULL && i < ODD_PARTS_KEPT_MAX; i++) {
        const enum oddity oddity = take_newest(&search, known);
        if (oddity != ODD_NONE) {
            kept_inputs_add(
                kept,
                (struct kept_input){text_format(texts, "with %s", oddity_words(oddity)),
                                    text_format(texts, SHAPE " " PATH "=%s", oddity_name(oddity))});
        }
    }
    return status;
}
