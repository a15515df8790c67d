#include "scenarios/src/commands/check/hosted.h"

#include "scenarios/src/base/interrupt.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/run/story/trace_text.h"
#include "scenarios/src/run/sweep/reproducer.h"
#include "scenarios/src/run/sweep/summary.h"
#include "scenarios/src/setup/hosted/rows.h"
#include "scenarios/src/setup/hosted/wire.h"

#include <inttypes.h>

#define SAMPLE_EVERY_MIN 8u
#define DIFFERING_SHARE  10u /* more than one in this many is nondeterminism */

/* Every row needs a key of its own. A scenario sees only a window, so the whole file is checked here. */
static bool has_unique_keys(struct text_pool *texts,
                            const struct record_file *file,
                            const char *key,
                            const char *path)
{
    json_t *seen = json_object();
    const char *problem = NULL;
    uint32_t i = 0;
    for (; i < file->count && problem == NULL; i++) {
        const struct bytes text = service_json_key(texts, file->records[i].value, key);
        json_t *first =
            text.size == 0 ? NULL : json_object_getn(seen, (const char *)text.data, text.size);
        if (text.size == 0) {
            problem = "it is missing";
        } else if (first != NULL) {
            problem = text_format(
                texts, "row %" JSON_INTEGER_FORMAT " has the same", json_integer_value(first));
        } else {
            (void)json_object_setn_new_nocheck(
                seen, (const char *)text.data, text.size, json_integer(i + 1));
        }
    }
    json_decref(seen);
    if (problem != NULL) {
        complain("%s: row %" PRIu32
                 ": key \"%s\": %s; allowed: a key of its own in each row (--key names the field)",
                 path,
                 i,
                 key,
                 problem);
    }
    return problem == NULL;
}

bool hosted_pin_schema(struct generator *generator)
{
    struct settings *settings = &generator->settings;
    const struct hosted_type *type = hosted_type_of(settings->sink);
    const struct record_file *file = &generator->records.file;
    if (type == NULL || file->count == 0) {
        return true;
    }
    const struct hosted_field key =
        hosted_key(type, settings_at(settings, "workload.key")->initial.text);
    if (!has_unique_keys(settings->texts,
                         file,
                         key.name,
                         settings_at(settings, "workload.file")->initial.text)) {
        return false;
    }
    if (type->schema[0] != '\0' || generator->records.schema_or_null != NULL ||
        settings_at(settings, "sink.schema")->pinned) {
        return true;
    }
    struct bytes *rows = text_memory(settings->texts, file->count, sizeof(*rows));
    for (uint32_t i = 0; i < file->count; i++) {
        rows[i] = file->records[i].value;
    }
    const char *schema = hosted_rows_schema(settings->texts, type, key, rows, file->count);
    return schema[0] == '\0' ||
           settings_pin(settings, text_format(settings->texts, "sink.schema=%s", schema)) == NULL;
}

void hosted_before_sweep(struct generator *generator, uint64_t seed_count)
{
    if (generator->session->hosted_or_null != NULL) {
        struct board *board = hosted_board(generator->session->hosted_or_null);
        const uint64_t every =
            (seed_count < HOSTED_SEEDS_DEFAULT ? seed_count : HOSTED_SEEDS_DEFAULT) /
            BOARD_SAMPLES_MAX;
        board->sample_every = every < SAMPLE_EVERY_MIN ? SAMPLE_EVERY_MIN : every;
        board->is_open = true;
    }
}

/* Where a repetition, whose journal the reproducer still has, left the first run. */
static const char *where_it_differs(struct text_pool *texts,
                                    struct reproducer *reproducer,
                                    const struct board_sample *first,
                                    const struct board_sample *second)
{
    uint32_t event = 0;
    while (event < first->event_count && event < second->event_count &&
           first->events[event].digest == second->events[event].digest) {
        event++;
    }
    const struct traced_run traced = reproducer_traced(reproducer, texts);
    const uint32_t position = second->events[event == 0 ? 0 : event - 1].position;
    return text_format(texts,
                       "seed %" PRIu64 " differs from event %" PRIu32 " on, at or after: %s",
                       first->seed,
                       event,
                       position < traced.world->journal->count ? trace_line(&traced, position)
                                                               : "the end of the run");
}

/* Returns how many differ; *where is about the one with the lowest seed. */
static uint32_t
repeat(struct generator *generator, struct reproducer *reproducer, const char **where)
{
    struct session *session = generator->session;
    const struct board *board = hosted_board(session->hosted_or_null);
    uint32_t differing = 0;
    uint64_t lowest = UINT64_MAX;
    reproducer_keep_details(reproducer);
    for (uint32_t i = board->sample_count; i > 0; i--) { /* in another order than at first */
        const struct board_sample *first = &board->samples[i - 1];
        reproducer_use(reproducer, generator_scenario_of(generator, first->seed));
        struct run_request request =
            reproducer_seed_request(reproducer_scenario(reproducer), first->seed);
        request.keep_trace = true;
        if (reproducer_run(reproducer, &request)->digest == first->digest) {
            continue;
        }
        differing++;
        if (first->seed < lowest) {
            lowest = first->seed;
            *where = where_it_differs(
                &session->texts, reproducer, first, hosted_last_run(session->hosted_or_null));
        }
    }
    return differing;
}

static const char *notes_of(struct text_pool *texts, const struct board *board)
{
    const char *notes = "";
    const char *last = "";
    for (uint32_t count = 0; count < board->note_count; count++) { /* in alphabetical order */
        uint32_t next = UINT32_MAX;
        for (uint32_t i = 0; i < board->note_count; i++) {
            const char *text = board->notes[i].text;
            next = strcmp(text, last) > 0 &&
                           (next == UINT32_MAX || strcmp(text, board->notes[next].text) < 0)
                       ? i
                       : next;
        }
        if (next != UINT32_MAX) {
            last = board->notes[next].text;
            notes = text_format(texts,
                                "%s  note: %s (%" PRIu64 " run%s)\n",
                                notes,
                                last,
                                board->notes[next].runs,
                                board->notes[next].runs == 1 ? "" : "s");
        }
    }
    return notes;
}

enum status
hosted_after_sweep(struct generator *generator, struct report_run *run, const char **notes)
{
    struct session *session = generator->session;
    if (session->hosted_or_null == NULL) {
        return STATUS_OK;
    }
    struct board *board = hosted_board(session->hosted_or_null);
    board->is_open = false;
    *notes = notes_of(&session->texts, board);
    if (interrupt_is_pending() || board->failure[0] != '\0' || board->sample_count == 0) {
        return STATUS_OK;
    }
    struct reproducer *reproducer = reproducer_create(generator->simplest);
    if (reproducer == NULL) {
        complain("no memory to repeat runs with");
        return STATUS_INTERNAL;
    }
    const char *where = "";
    const uint32_t differing = repeat(generator, reproducer, &where);
    reproducer_destroy(reproducer);
    if (board->failure[0] != '\0') {
        summary_doubt(run, &session->texts, "a repetition of the sampled runs");
        return STATUS_INTERNAL;
    }
    *notes =
        text_format(&session->texts,
                    "%s  repeated %" PRIu32 " runs in another process: %" PRIu32 " agreed%s%s\n",
                    *notes,
                    board->sample_count,
                    board->sample_count - differing,
                    differing > 0 ? "\n    " : "",
                    where);
    if (differing * DIFFERING_SHARE <= board->sample_count) {
        return STATUS_OK;
    }
    summary_doubt(
        run, &session->texts, "determinism: more than a tenth of the repeated runs differ");
    return STATUS_NONDETERMINISM;
}

void hosted_print_unrepeated(const struct generator *generator, FILE *file)
{
    const struct board *board = generator->session->hosted_or_null == NULL
                                    ? NULL
                                    : hosted_board(generator->session->hosted_or_null);
    if (board != NULL && board->violation_trace[0] != '\0') {
        (void)fprintf(file,
                      "seed %" PRIu64 " failed like this when it was first run:\n%s",
                      board->violation_seed,
                      board->violation_trace);
    }
}
