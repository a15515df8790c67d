/* Summarises the journal by request. */
#include "scenarios/src/commands/serve/timeline.h"

#include "scenarios/src/base/words.h"
#include "scenarios/src/commands/serve/evidence.h"

#include <inttypes.h>

#define STORY_MAX  16u
#define LAST_CALLS 6u

struct step {
    uint32_t write_count;
    record_id first;
    record_id last;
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
    uint32_t checkpoints_passed;
    struct text_pool memory;
};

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
        struct step *step = &timeline.steps[entry->request];
        if (entry->kind == WIRE_ANSWERED) {
            step->is_answered = true;
            step->code = entry->code;
        } else if (evidence_is_write(entry) && entry->record != 0 &&
                   evidence_includes(backend, entry)) {
            step->first = step->write_count++ == 0 ? entry->record : step->first;
            step->last = entry->record;
            step->is_late = step->is_answered;
            step->stores_subject |= entry->record == subject;
            timeline.has_subject |= entry->record == subject;
        }
    }
    timeline.keys =
        text_memory(&timeline.memory, backend->records.ids.count + (size_t)1, sizeof(struct bytes));
    struct bytes key = {0};
    uint64_t id = 0;
    for (uint32_t cursor = 0; map_next(&backend->records.ids, &cursor, &key, &id);) {
        timeline.keys[id] = key;
    }
    return timeline;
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

static const char *
line_of(const struct timeline *timeline, const struct journal_entry *issued, struct text_pool *pool)
{
    const struct served_request *request = backend_request(timeline->backend, issued->request);
    const struct step *step = &timeline->steps[issued->request];
    const char *line = text_format(
        pool,
        "%3" PRIu64 ".%03" PRIu64 " s  %s#%" PRIu32 "%s%s%s -> %s",
        issued->time / SECONDS(1),
        issued->time % SECONDS(1) / MS(1),
        request->method->name,
        request->occurrence.at_destination,
        request->resource[0] == '\0' ? "" : " ",
        short_name(request->resource),
        request->offset < 0 ? "" : text_format(pool, " offset=%" PRId64, request->offset),
        step->is_answered ? port_code_name(step->code) : "no response");
    const struct lines faults = faults_of(timeline->backend, issued->request, pool);
    for (size_t i = 0; i < faults.count; i++) {
        line = text_format(pool, "%s [%s]", line, strrchr(faults.items[i], '=') + 1);
    }
    if (step->write_count > 0) {
        line = text_format(pool,
                           "%s, %sstored \"%s\"",
                           line,
                           step->is_late ? "later " : "",
                           words_printable(pool, timeline->keys[step->first]));
    }
    if (step->write_count > 1) {
        line = text_format(pool,
                           "%s .. \"%s\" (%" PRIu32 " records)",
                           line,
                           words_printable(pool, timeline->keys[step->last]),
                           step->write_count);
    }
    return line;
}

static void add_step(const struct timeline *timeline,
                     const struct journal_entry *issued,
                     struct text_pool *pool,
                     struct served_verdict *verdict)
{
    const struct buffer *fired = &timeline->backend->plan.fired;
    lines_add(&verdict->story, pool, line_of(timeline, issued, pool));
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

void timeline_of_record(const struct backend *backend,
                        record_id record,
                        struct text_pool *pool,
                        struct served_verdict *verdict)
{
    const struct journal *journal = backend->world.journal;
    const uint32_t carrier = records_at(&backend->records, record)->last_request;
    struct timeline timeline = summarise(backend, record);
    for (uint32_t i = 0; i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        const struct served_request *request = backend_request(backend, entry->request);
        if (entry->kind != WIRE_ISSUED || !request->is_write) {
            continue;
        }
        const struct step *step = &timeline.steps[entry->request];
        const struct lines faults = faults_of(backend, entry->request, pool);
        /* A record that was accepted but not stored waits for a later call on the same stream. */
        const bool may_have_lost =
            carrier != 0 ? entry->request > carrier &&
                               request->resource == backend_request(backend, carrier)->resource
                         : step->code != PORT_OK || faults.count > 0;
        if (!step->stores_subject && entry->request != carrier &&
            (timeline.has_subject || !may_have_lost)) {
            continue;
        }
        if (verdict->story.count == STORY_MAX) {
            lines_add(&verdict->story, pool, "... (judge --trace shows every request)");
            break;
        }
        add_step(&timeline, entry, pool, verdict);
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
