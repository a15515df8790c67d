#include "sim/check/verdict/scope.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/workers/terms.h"
#include "sim/check/generator/job_rules.h"
#include "sim/check/hosted.h"
#include "sim/check/stages/stage.h"
#include "sim/check/upgrades.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/hosted/observers/code_share.h"
#include "sim/hosted/observers/row_sharing.h"
#include "sim/judge/learn/reference.h"
#include "sim/os/buffer.h"
#include "sim/os/words.h"
#include "sim/sweep/line_coverage.h"

#include <stdlib.h>
#include <string.h>

/* Move the items of a buffer to the pool. */
static void *keep(struct text_pool *texts, struct buffer *items)
{
    void *kept = text_memory(texts, items->size + 1, 1);
    if (items->size > 0) {
        memcpy(kept, items->data, items->size);
    }
    buffer_fini(items);
    return kept;
}

static const char *const *lines_of(struct text_pool *texts, const char *text, size_t *count)
{
    struct buffer lines = {0};
    for (struct bytes rest = bytes_of_text(text); rest.size > 0;) {
        *BUFFER_ADD(&lines, const char *) = text_copy(texts, words_split(&rest, '\n'));
    }
    *count = BUFFER_COUNT(&lines, const char *);
    return keep(texts, &lines);
}

static void fill_untested(struct generator *generator, struct report_scope *scope)
{
    struct text_pool *texts = &generator->session->texts;
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    scope->untested = lines_of(texts, hosted_untested(generator), &scope->untested_count);
    /* The gaps of such a worker say the rest. */
    const bool is_in_real_time = !engine_descriptor_of(generator->settings.sink)->has_virtual_time;
    const char *checklist =
        generator->session->options->fuzzes
            ? "each call with each failure, and recovery windows (sinkproof check has them)\n"
        : scope->checklist_or_null == NULL ? "each call with each failure (--checklist adds that)\n"
        : !stages_include_seeds(generator->session->options) && !is_in_real_time
            ? "several faults in one run, large jobs and long delays (a check "
              "without --checklist has them)\n"
            : "";
    const char *quick =
        generator->session->options->given[OPTION_QUICK]
            ? "most fault cases and seeds, long jobs, and recovery windows that you do not "
              "require (a check without --quick has them)\n"
            : "";
    scope->gaps = lines_of(texts,
                           text_format(texts, "%s%s%s", quick, checklist, hosted_gaps(generator)),
                           &scope->gap_count);
    if (type != NULL && type->sql_or_null != NULL && type->sql_or_null->covers[0] != '\0') {
        scope->covers_or_null = text_format(texts, "%s", type->sql_or_null->covers);
    }
}

static void add_limits_of_table(struct generator *generator, struct buffer *lines)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    const struct sql_table *table = type == NULL ? NULL : type->sql_or_null;
    if (table == NULL) {
        return;
    }
    for (size_t i = 0; i < table->limits.count; i++) {
        *BUFFER_ADD(lines, const char *) =
            text_format(&generator->session->texts, "%s", table->limits.items[i]);
    }
}

static void fill_limits(struct generator *generator, struct report_scope *scope)
{
    struct text_pool *texts = &generator->session->texts;
    struct buffer lines = {0};
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    const char *all = text_format(
        texts,
        "%s%s%s",
        type == NULL ? "" : type->limits,
        type == NULL ? "" : row_sharing_limit(texts, generator->session->hosted_or_null),
        generator->limits);
    for (struct bytes rest = bytes_of_text(all); rest.size > 0;) {
        *BUFFER_ADD(&lines, const char *) = text_copy(texts, words_split(&rest, '\n'));
    }
    for (struct bytes rest = bytes_of_text(job_rules_limits(&generator->rules)); rest.size > 0;) {
        *BUFFER_ADD(&lines, const char *) = text_copy(texts, words_split(&rest, '\n'));
    }
    add_limits_of_table(generator, &lines);
    const char *keys_only = hosted_not_judged(generator, &oracle_value_intact);
    if (keys_only != NULL) {
        *BUFFER_ADD(&lines, const char *) = keys_only;
    }
    if (generator->session->options->without_oracle != NULL) {
        *BUFFER_ADD(&lines, const char *) =
            text_format(texts, "%s was switched off", generator->session->options->without_oracle);
    }
    scope->limit_count = BUFFER_COUNT(&lines, const char *);
    scope->limits = keep(texts, &lines);
}

/* A worker's destinations, by their short names. */
static const char *places_or_null(struct text_pool *texts, const struct worker_terms *terms_or_null)
{
    const struct reference *reference =
        terms_or_null == NULL ? NULL : terms_or_null->reference_or_null;
    const char *places = "";
    for (const struct reference_output *at = reference == NULL ? NULL : reference->outputs;
         at != NULL;
         at = at->next) {
        if (!at->is_ignored && (at->destination == NULL || at->destination == at)) {
            places = text_format(texts, "%s, %s", places, reference_short_name(at->name));
        }
    }
    return places[0] == '\0' ? NULL : places + strlen(", ");
}

/* The most frequent first: a note on every run is about the check as a whole. */
static int compare_notes(const void *a, const void *b)
{
    const struct report_count *left = a;
    const struct report_count *right = b;
    return left->count != right->count ? (left->count > right->count ? -1 : 1)
                                       : strcmp(left->name, right->name);
}

static void add_needless_restarts(const struct report_run *run, struct buffer *notes)
{
    static const char *const causes[][2] = {
        {"engine.restart_after_cut", "one cut connection cost a restart"},
        {"engine.restart_after_timeout", "one lost request or response cost a restart"},
    };
    for (size_t i = 0; i < run->reached_count; i++) {
        for (size_t k = 0; k < ARRAY_COUNT(causes); k++) {
            if (strcmp(run->reached[i].name, causes[k][0]) == 0) {
                *BUFFER_ADD(notes, struct report_count) =
                    (struct report_count){.name = causes[k][1], .count = run->reached[i].count};
            }
        }
    }
}

static void fill_notes(struct generator *generator,
                       const struct board *board_or_null,
                       const struct report_run *run,
                       struct report_scope *scope)
{
    struct text_pool *texts = &generator->session->texts;
    struct buffer notes = {0};
    for (uint32_t i = 0; board_or_null != NULL && i < board_or_null->note_count; i++) {
        *BUFFER_ADD(&notes, struct report_count) = (struct report_count){
            .name = text_copy(texts, bytes_of_text(board_or_null->notes[i].text)),
            .count = board_or_null->notes[i].runs,
        };
    }
    if (notes.size > 0) {
        qsort(notes.data,
              BUFFER_COUNT(&notes, struct report_count),
              sizeof(struct report_count),
              compare_notes);
    }
    add_needless_restarts(run, &notes);
    for (struct bytes rest = bytes_of_text(generator->remarks); rest.size > 0;) {
        *BUFFER_ADD(&notes, struct report_count) =
            (struct report_count){.name = text_copy(texts, words_split(&rest, '\n'))};
    }
    scope->note_count = BUFFER_COUNT(&notes, struct report_count);
    scope->notes = keep(texts, &notes);
}

static void
fill_restarts(struct text_pool *texts, const struct board *board, struct report_scope *scope)
{
    struct report_count *restarts = text_memory(texts, board->restarts.count + 1, sizeof *restarts);
    for (uint32_t i = 0; i < board->restarts.count; i++) {
        restarts[i].name = text_copy(texts, bytes_of_text(board->restarts.items[i].subject));
        restarts[i].count = board->restarts.items[i].count;
    }
    scope->restarts = restarts;
    scope->restart_count = board->restarts.count;
}

struct report_scope *scope_of(struct generator *generator,
                              const struct summary *summary,
                              const struct report_checklist *checklist_or_null,
                              const struct report_run *run)
{
    struct session *session = generator->session;
    const struct board *board =
        session->hosted_or_null == NULL ? NULL : hosted_board(session->hosted_or_null);
    struct report_scope *scope = text_memory(&session->texts, 1, sizeof *scope);
    scope->title_or_null = generator->title;
    scope->guarantee = settings_at(&generator->settings, "guarantee")->initial.text;
    scope->is_of_worker = engine_descriptor_of(generator->settings.sink)->fetches_input;
    const struct worker_terms *terms = worker_terms_of(generator->settings.sink);
    scope->is_of_job = engine_descriptor_of(generator->settings.sink)->runs_cluster;
    if (terms != NULL && terms->mixed_guarantee_or_null != NULL) {
        scope->guarantee = terms->mixed_guarantee_or_null;
    }
    scope->places_or_null = places_or_null(&session->texts, terms);
    /* In real time, a default check has no seeds, windows or long outages. */
    scope->is_shortened = !stages_include_all(session->options) ||
                          !engine_descriptor_of(generator->settings.sink)->has_virtual_time ||
                          session->options->given[OPTION_QUICK] ||
                          session->options->without_oracle != NULL;
    scope->tried = summary->tried;
    scope->upgrade_or_null = upgrades_counts(generator);
    scope->checklist_or_null = checklist_or_null;
    fill_untested(generator, scope);
    fill_limits(generator, scope);
    fill_notes(generator, board, run, scope);
    if (board != NULL) {
        fill_restarts(&session->texts, board, scope);
        scope->repeated = board->repeated;
        scope->agreed = board->agreed;
    }
    return scope;
}

void scope_add_saved(struct text_pool *texts, struct report_scope *scope, const struct saved *saved)
{
    const char **limits =
        text_memory(texts, scope->limit_count + saved->limit_count + 1, sizeof *limits);
    memcpy(limits, scope->limits, scope->limit_count * sizeof *limits);
    memcpy(limits + scope->limit_count, saved->limits, saved->limit_count * sizeof *limits);
    scope->limits = limits;
    scope->limit_count += saved->limit_count;
    if (saved->passed > 0) {
        struct report_count *notes = text_memory(texts, scope->note_count + 1, sizeof *notes);
        notes[0] = (struct report_count){.name = "saved failures were replayed, and now pass",
                                         .count = saved->passed};
        memcpy(notes + 1, scope->notes, scope->note_count++ * sizeof *notes);
        scope->notes = notes;
    }
}

enum status scope_add_never_ran(struct session *session, struct report_scope *scope)
{
    const struct options *options = session->options;
    if (session->hosted_or_null == NULL ||
        !engine_descriptor_of(session_sink(session))->lists_unrun_lines) {
        return STATUS_OK;
    }
    const struct sql_table *table = hosted_type_of(session_sink(session))->sql_or_null;
    if (table != NULL && table->is_published && options->coverage == NULL) {
        return STATUS_OK;
    }
    hosted_ensure_started(session->hosted_or_null);
    const struct code code =
        line_coverage_of_sweep(session->hosted_or_null, &session->texts, options->coverage);
    if (code.count > 0) {
        code_report(&session->texts, &code, scope);
        /* A worker's list lacks the code that was never loaded. */
        if (engine_descriptor_of(session_sink(session))->has_contract) {
            code_share_report(&session->texts, &code, scope);
        }
        scope->code_or_null = options->shard.count > 1 ? code.json_or_null : NULL;
    } else {
        scope->coverage_remark_or_null = text_format(
            &session->texts,
            "not measured (%s)",
            options->given[OPTION_NO_COVERAGE] ? "--no-coverage"
            : code.error_or_null != NULL       ? code.error_or_null
                                               : "no code of the sink with line numbers was found");
    }
    if (options->coverage != NULL && code.error_or_null != NULL) {
        complain("--coverage \"%s\": %s", options->coverage, code.error_or_null);
        return STATUS_USAGE;
    }
    return STATUS_OK;
}
