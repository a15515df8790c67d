/* Summarises the journal by request. */
#include "sim/serve/timeline.h"

#include "reports/story/words/swimlane.h"
#include "sim/serve/effects.h"

#include <inttypes.h>

#define STORY_MAX  16u
#define LAST_CALLS 6u

struct step {
    uint32_t write_count;
    record_id first;
    record_id second;
    uint32_t answered_at; /* position in the journal */
    uint32_t issued_at;
    uint32_t stored_at;
    uint8_t code;
    bool is_answered;
    bool stores_subject;
    bool is_late; /* it stored records after its response */
};

struct timeline {
    const struct backend *backend;
    struct step *steps; /* by request */
    struct bytes *keys; /* by record */
    bool has_subject;
    /* The requests that stored the expected records around the subject; 0 and UINT32_MAX: none. */
    uint32_t before_subject;
    uint32_t after_subject;
    uint32_t checkpoints_passed;
    struct text_pool memory;
};

static void
find_neighbours(struct timeline *timeline, record_id subject, const uint32_t *storing_requests)
{
    const struct buffer *expected = &timeline->backend->records.expected;
    bool is_past = false;
    timeline->after_subject = UINT32_MAX;
    for (uint32_t i = 0; i < BUFFER_COUNT(expected, record_id); i++) {
        const record_id id = *BUFFER_AT(expected, record_id, i);
        is_past |= id == subject;
        if (storing_requests[id] != 0 && is_past) {
            timeline->after_subject = storing_requests[id];
            return;
        }
        timeline->before_subject =
            storing_requests[id] != 0 ? storing_requests[id] : timeline->before_subject;
    }
}

static void add_writes(struct timeline *timeline, record_id subject)
{
    const size_t ids = timeline->backend->records.ids.count + (size_t)1;
    uint32_t *storing_requests = text_memory(&timeline->memory, ids, sizeof(uint32_t));
    struct effects effects;
    effects_init(&effects, timeline->backend);
    for (struct effect effect = {.effects = &effects}; effect_next(&effect);) {
        const record_id record = effect.entry.record;
        struct step *step = &timeline->steps[effect.entry.request];
        if (effect_stores_record(&effect)) {
            step->first = step->write_count == 0 ? record : step->first;
            step->second = step->write_count++ == 1 ? record : step->second;
            step->stored_at = effect.position;
            step->is_late = step->is_answered && step->answered_at < effect.position;
            step->stores_subject |= record == subject;
            timeline->has_subject |= record == subject;
            storing_requests[record] =
                storing_requests[record] != 0 ? storing_requests[record] : effect.entry.request;
        }
    }
    effects_fini(&effects);
    find_neighbours(timeline, subject, storing_requests);
}

static struct timeline summarise(const struct backend *backend, record_id subject)
{
    const struct journal *journal = backend->world.journal;
    struct timeline timeline = {.backend = backend};
    uint32_t request_max = 0;
    for (uint32_t i = 0; i < journal->count; i++) {
        const uint32_t request = journal_at(journal, i)->request;
        request_max = request > request_max ? request : request_max;
    }
    timeline.steps = text_memory(&timeline.memory, request_max + (size_t)1, sizeof(struct step));
    for (uint32_t i = 0; i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (entry->kind == WIRE_ANSWERED) {
            timeline.steps[entry->request].is_answered = true;
            timeline.steps[entry->request].answered_at = i;
            timeline.steps[entry->request].code = entry->code;
        } else if (entry->kind == WIRE_ISSUED) {
            timeline.steps[entry->request].issued_at = i;
        }
    }
    add_writes(&timeline, subject);
    timeline.keys = records_keys(&backend->records, &timeline.memory);
    return timeline;
}

static const char *label_of(const struct timeline *timeline, record_id id, struct text_pool *pool)
{
    return records_label(&timeline->backend->records, id, timeline->keys[id], pool);
}

static struct lines
faults_of(const struct backend *backend, uint32_t request, struct text_pool *pool)
{
    struct lines faults = {0};
    for (uint32_t i = 0; i < BUFFER_COUNT(&backend->plan.fired, struct fired_fault); i++) {
        const struct fired_fault *fault = BUFFER_AT(&backend->plan.fired, struct fired_fault, i);
        if (fault->request == request) {
            lines_add(&faults, pool, text_format(pool, "%s", fault->text));
        }
    }
    return faults;
}

/* The last collection and id: "queues/orders". */
static const char *short_name(const char *resource)
{
    uint32_t slashes = 0;
    for (size_t i = strlen(resource); i > 0; i--) {
        if (resource[i - 1] == '/' && ++slashes == 2) {
            return resource + i;
        }
    }
    return resource;
}

/* The earlier request that stored records under the same sequence numbers, or 0. */
static uint32_t original_of(const struct timeline *timeline, uint32_t number)
{
    const uint32_t digest = backend_request(timeline->backend, number)->sequence.digest;
    const struct step *step = &timeline->steps[number];
    const bool is_ignored = digest != 0 && step->write_count == 0 && step->code == PORT_OK;
    for (uint32_t earlier = is_ignored ? number - 1 : 0; earlier > 0; earlier--) {
        if (backend_request(timeline->backend, earlier)->sequence.digest == digest &&
            timeline->steps[earlier].write_count > 0) {
            return earlier;
        }
    }
    return 0;
}

static const char *call_of(const struct served_request *request, struct text_pool *pool)
{
    return text_format(pool,
                       "%s#%" PRIu32 "%s%s%s%s",
                       request->method->name,
                       request->occurrence.at_destination,
                       request->resource[0] == '\0' ? "" : " ",
                       short_name(request->resource),
                       request->offset < 0 ? ""
                                           : text_format(pool, " offset=%" PRId64, request->offset),
                       request->sequence.digest == 0
                           ? ""
                           : text_format(pool, " sequence=%" PRIu32, request->sequence.first));
}

/* What the service did with the records of a request, or NULL. */
static const char *
effect_of(const struct timeline *timeline, uint32_t number, struct text_pool *pool)
{
    const struct step *step = &timeline->steps[number];
    const uint32_t original = original_of(timeline, number);
    if (original != 0) {
        return text_format(pool,
                           "taken for a retry of %s, and not stored",
                           call_of(backend_request(timeline->backend, original), pool));
    }
    if (step->write_count == 0) {
        return NULL;
    }
    const char *text = text_format(
        pool, "%sstored %s", step->is_late ? "later " : "", label_of(timeline, step->first, pool));
    if (step->write_count > 1) {
        text = text_format(pool, "%s, %s", text, label_of(timeline, step->second, pool));
    }
    return step->write_count > 2
               ? text_format(pool, "%s and %" PRIu32 " more", text, step->write_count - 2)
               : text;
}

static const char *
line_of(const struct timeline *timeline, const struct journal_entry *issued, struct text_pool *pool)
{
    const struct step *step = &timeline->steps[issued->request];
    const char *line =
        text_format(pool,
                    "%3" PRIu64 ".%03" PRIu64 " s  %s -> %s",
                    issued->time / SECONDS(1),
                    issued->time % SECONDS(1) / MS(1),
                    call_of(backend_request(timeline->backend, issued->request), pool),
                    step->is_answered ? port_code_name(step->code) : "no response");
    const struct lines faults = faults_of(timeline->backend, issued->request, pool);
    for (size_t i = 0; i < faults.count; i++) {
        line = text_format(pool, "%s [%s]", line, strrchr(faults.items[i], '=') + 1);
    }
    const char *effect = effect_of(timeline, issued->request, pool);
    return effect == NULL ? line : text_format(pool, "%s, %s", line, effect);
}

static void add_to_diagram(const struct timeline *timeline,
                           uint32_t number,
                           struct text_pool *pool,
                           const char **words)
{
    const struct step *step = &timeline->steps[number];
    const struct lines faults = faults_of(timeline->backend, number, pool);
    const char *call = call_of(backend_request(timeline->backend, number), pool);
    const char *effect = effect_of(timeline, number, pool);
    words[step->issued_at] = text_format(pool, "sends %s", call);
    if (faults.count > 0) {
        words[step->issued_at] =
            text_format(pool, "sends %s [%s]", call, lines_join(faults, pool, ", "));
    }
    if (step->write_count > 0) {
        words[step->stored_at] = effect;
    }
    if (step->is_answered) {
        const bool is_ignored = step->write_count == 0 && effect != NULL;
        words[step->answered_at] = text_format(pool,
                                               "%s -> %s%s%s",
                                               call,
                                               port_code_name(step->code),
                                               is_ignored ? ", " : "",
                                               is_ignored ? effect : "");
    }
}

struct report_timeline *timeline_draw(const struct backend *backend,
                                      const struct served_verdict *verdict,
                                      struct text_pool *pool)
{
    const uint32_t count = backend->world.journal->count;
    const bool fails = verdict->verdict == REPORT_FAILS;
    struct timeline timeline = summarise(backend, 0);
    const char **words = text_memory(&timeline.memory, count + (size_t)1, sizeof(*words));
    const struct chain chain = {.has =
                                    text_memory(&timeline.memory, count + (size_t)1, sizeof(bool))};
    for (uint32_t i = 0; i < verdict->told_count; i++) {
        add_to_diagram(&timeline, verdict->told[i], pool, words);
    }
    uint32_t last = 0;
    for (uint32_t i = 0; i < count; i++) {
        chain.has[i] = words[i] != NULL;
        last = chain.has[i] ? i : last;
    }
    const char *faults =
        verdict->faults.count == 0
            ? "without faults"
            : text_format(pool, "with %s", lines_join(verdict->faults, pool, ", "));
    const struct swimlane_options options = {
        .title = fails ? "The run that fails"
                       : text_format(pool, "The nearest run that passes: %s", faults),
        .culprit = &(struct culprit){0},
        .last = UINT32_MAX,
        .ending = fails ? verdict->message : "the run ends without a violation",
        .decisive = fails && verdict->told_count > 0 ? last : UINT32_MAX,
        .chain_or_null = &chain,
        .words_or_null = words,
    };
    struct report_timeline *drawn = text_memory(pool, 1, sizeof(*drawn));
    swimlane_make(&(struct traced_run){pool, &backend->world, NULL}, &options, drawn);
    text_pool_fini(&timeline.memory);
    return drawn;
}

static void add_step(const struct timeline *timeline,
                     const struct journal_entry *issued,
                     struct text_pool *pool,
                     struct served_verdict *verdict)
{
    const struct buffer *fired = &timeline->backend->plan.fired;
    lines_add(&verdict->story, pool, line_of(timeline, issued, pool));
    if (verdict->told_count < ARRAY_COUNT(verdict->told)) {
        verdict->told[verdict->told_count++] = issued->request;
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(fired, struct fired_fault); i++) {
        const struct fired_fault *fault = BUFFER_AT(fired, struct fired_fault, i);
        if (fault->request == issued->request) {
            lines_add(&verdict->suspects, pool, text_format(pool, "%s", fault->alone));
        }
    }
}

static bool is_request(const struct backend *backend, const struct journal_entry *entry)
{
    return entry->kind == WIRE_ISSUED && backend_request(backend, entry->request)->method != NULL;
}

void timeline_of_end(const struct backend *backend,
                     struct text_pool *pool,
                     struct served_verdict *verdict)
{
    const struct journal *journal = backend->world.journal;
    struct timeline timeline = summarise(backend, 0);
    uint32_t start = journal->count;
    for (uint32_t found = 0; start > 0 && found < LAST_CALLS; start--) {
        found += is_request(backend, journal_at(journal, start - 1));
    }
    for (uint32_t i = start; i < journal->count; i++) {
        if (is_request(backend, journal_at(journal, i))) {
            add_step(&timeline, journal_at(journal, i), pool, verdict);
        }
    }
    text_pool_fini(&timeline.memory);
}

/* A record that was accepted but not stored waits for a later call on the same stream. One that was
 * never accepted was in a request that failed, most likely between those of its neighbours. */
static bool
is_about(const struct timeline *timeline, uint32_t number, uint32_t carrier, bool is_narrow)
{
    const struct served_request *request = backend_request(timeline->backend, number);
    const struct step *step = &timeline->steps[number];
    if (step->stores_subject || number == carrier || timeline->has_subject) {
        /* Where a later call stores it, an earlier attempt of its carrier may have left a copy. */
        const struct served_request *last = backend_request(timeline->backend, carrier);
        const bool is_earlier_attempt =
            number < carrier && !timeline->steps[carrier].stores_subject &&
            request->method == last->method && request->payload_digest == last->payload_digest;
        return step->stores_subject || number == carrier || is_earlier_attempt;
    }
    if (carrier != 0) {
        return number > carrier &&
               request->resource == backend_request(timeline->backend, carrier)->resource;
    }
    return (step->code != PORT_OK || request->is_faulted || original_of(timeline, number) != 0) &&
           (!is_narrow ||
            (number >= timeline->before_subject && number <= timeline->after_subject));
}

void timeline_of_record(const struct backend *backend,
                        record_id record,
                        struct text_pool *pool,
                        struct served_verdict *verdict)
{
    const struct journal *journal = backend->world.journal;
    const struct served_record *subject = records_at(&backend->records, record);
    const uint32_t carrier = subject->next != 0 ? 0 : subject->last_request;
    struct timeline timeline = summarise(backend, record);
    uint32_t count = 0;
    verdict->record = verdict->record == 0 ? record : verdict->record;
    for (uint32_t pass = 0; pass < 2 && count == 0; pass++) {
        for (uint32_t i = 0; i < journal->count && count <= STORY_MAX; i++) {
            const struct journal_entry *entry = journal_at(journal, i);
            if (!is_request(backend, entry) ||
                !backend_request(backend, entry->request)->is_write ||
                !is_about(&timeline, entry->request, carrier, pass == 0)) {
                continue;
            }
            if (count++ < STORY_MAX) {
                add_step(&timeline, entry, pool, verdict);
            } else {
                lines_add(&verdict->story, pool, "... (judge --trace shows every request)");
            }
        }
    }
    text_pool_fini(&timeline.memory);
}

void timeline_of_request(const struct backend *backend,
                         uint32_t request,
                         struct text_pool *pool,
                         struct served_verdict *verdict)
{
    const struct journal *journal = backend->world.journal;
    struct timeline timeline = summarise(backend, 0);
    for (uint32_t i = 0; i < journal->count; i++) {
        if (is_request(backend, journal_at(journal, i)) &&
            journal_at(journal, i)->request == request) {
            add_step(&timeline, journal_at(journal, i), pool, verdict);
        }
    }
    text_pool_fini(&timeline.memory);
}

static void print_checkpoints(struct timeline *timeline, uint32_t position, FILE *file)
{
    const struct buffer *checkpoints = &timeline->backend->records.checkpoints;
    while (timeline->checkpoints_passed < BUFFER_COUNT(checkpoints, struct served_checkpoint)) {
        const struct served_checkpoint *next =
            BUFFER_AT(checkpoints, struct served_checkpoint, timeline->checkpoints_passed);
        if (next->position > position) {
            return;
        }
        (void)fprintf(file,
                      "           checkpoint %" PRIu32 " covers %" PRIu32 " records\n",
                      ++timeline->checkpoints_passed,
                      next->covered_count);
    }
}

void timeline_print(const struct backend *backend, FILE *file)
{
    const struct journal *journal = backend->world.journal;
    struct timeline timeline = summarise(backend, 0);
    for (uint32_t i = 0; i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (is_request(backend, entry)) {
            struct text_pool pool = {0};
            print_checkpoints(&timeline, i, file);
            (void)fprintf(file, "%s\n", line_of(&timeline, entry, &pool));
            text_pool_fini(&pool);
        }
    }
    print_checkpoints(&timeline, journal->count, file);
    text_pool_fini(&timeline.memory);
}
