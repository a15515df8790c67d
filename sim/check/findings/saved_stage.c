#include "sim/check/findings/saved_stage.h"

#include "scenarios/read/load/scenario_file.h"
#include "sim/check/findings/saved_paths.h"
#include "sim/os/complain.h"
#include "sim/os/words.h"

#include <stdlib.h>
#include <string.h>

struct saved_file {
    struct saved_failure failure;
    bool shows_finding;
    struct scenario *as_saved_or_null;
    /* The run that may count: the saved one, one that was brought within today's terms, or none. */
    struct scenario *lawful_or_null;
    const char *needs_or_null;     /* what the saved run has, and this check rules out */
    struct summary *first_or_null; /* of such a saved run, unless it has passed */
    struct summary *counted_or_null;
};

static void
caution(struct saved *saved, struct text_pool *texts, const char *path, const char *what)
{
    saved->limits[saved->limit_count++] = text_format(texts, "the saved failure %s %s", path, what);
}

/* --- reading ----------------------------------------------------------------------------------- */

static void apply_terms(struct generator *generator, struct saved_file *file, json_t *json)
{
    const struct saved_terms terms = file->failure.about.terms;
    file->needs_or_null = saved_terms_obstacle(generator, terms, json);
    const char *changes = file->needs_or_null == NULL && !file->failure.about.has_same_inputs
                              ? saved_terms_adapt(generator, terms, json)
                              : "";
    if (changes[0] != '\0') {
        const char *path = file->failure.path;
        const char *folder =
            text_format(&generator->session->texts, "%.*s", (int)(strrchr(path, '/') - path), path);
        const struct scenario_options options = {.name = generator->name,
                                                 .sink_or_null = generator->settings.sink,
                                                 .folder_or_null = folder};
        struct scenario_fault fault;
        struct scenario *adapted = NULL;
        if (scenario_create_parsed(json, BYTES_LITERAL(""), &options, &adapted, &fault) == ERR_OK) {
            file->lawful_or_null = adapted;
        }
        file->needs_or_null = words_printable(&generator->session->texts, bytes_of_text(changes));
    }
}

static void add_unreadable(struct saved *saved, struct text_pool *texts, const char *path)
{
    saved->unreadable_or_null = saved->unreadable_or_null == NULL
                                    ? path
                                    : text_format(texts, "%s, %s", saved->unreadable_or_null, path);
    caution(saved, texts, path, "cannot be read; restore it, or delete it");
}

/* Files that are left out for the same reason share a caution. */
static void
leave_out(struct saved *saved, struct text_pool *texts, const char *path, const char *why)
{
    const char *start = text_format(texts, "saved failures %s were not replayed: ", why);
    size_t i = 0;
    while (i < saved->limit_count && strncmp(saved->limits[i], start, strlen(start)) != 0) {
        i++;
    }
    saved->limits[i] = i < saved->limit_count ? text_format(texts, "%s, %s", saved->limits[i], path)
                                              : text_format(texts, "%s%s", start, path);
    saved->limit_count += i == saved->limit_count;
}

static void add_own_file(struct saved *saved,
                         struct generator *generator,
                         struct saved_failure failure,
                         json_t *json)
{
    struct text_pool *texts = &generator->session->texts;
    struct saved_file file = {.failure = failure};
    if (session_scenario(generator->session, failure.path, &file.as_saved_or_null) != STATUS_OK) {
        /* Another program of the same name may have saved it. */
        if (failure.about.has_same_inputs) {
            add_unreadable(saved, texts, failure.path);
        } else {
            caution(saved, texts, failure.path, "cannot be loaded for this sink");
        }
        return;
    }
    file.failure.conditions =
        saved_terms_notes(generator, file.failure.about.terms, json, &file.failure.condition_count);
    apply_terms(generator, &file, json);
    if (file.needs_or_null == NULL) {
        file.lawful_or_null = file.as_saved_or_null;
        file.as_saved_or_null = NULL;
    }
    saved->files[saved->file_count++] = file;
}

static void
add_file(struct saved *saved, struct generator *generator, const char *path, json_t *json)
{
    struct text_pool *texts = &generator->session->texts;
    const struct options *options = generator->session->options;
    const struct saved_about about = saved_about_of(generator, json);
    if (about.kind == SAVED_NO_FAILURE) {
        if (json == NULL && saved_is_damaged(texts, path)) {
            add_unreadable(saved, texts, path);
        }
    } else if (about.kind == SAVED_OF_THIS_SINK) {
        add_own_file(saved, generator, (struct saved_failure){.path = path, .about = about}, json);
    } else if (about.kind == SAVED_OF_LIFTED_CONDITION) {
        leave_out(saved, texts, path, "of --without each");
    } else if (about.kind == SAVED_OF_OTHER_SINK || options->given[OPTION_TABLE]) {
        /* Without --table, each table of a SQL file gets its own check. */
        leave_out(saved, texts, path, text_format(texts, "of another program (%s)", about.owner));
    }
}

/* A shard's result must depend on its seeds alone, so this is no caution. */
static void announce_unused(struct generator *generator, const char *path, json_t *json)
{
    if (saved_about_of(generator, json).kind != SAVED_NO_FAILURE) {
        complain("a shard does not replay the saved failure %s; a check without --shard does",
                 path);
    }
}

void saved_open(struct saved *saved, struct generator *generator)
{
    struct text_pool *texts = &generator->session->texts;
    const struct options *options = generator->session->options;
    struct buffer paths = saved_paths_list(texts, options);
    const size_t count = BUFFER_COUNT(&paths, const char *);
    saved->files = text_memory(texts, count + 1, sizeof *saved->files);
    saved->limits = text_memory(texts, count + 1, sizeof *saved->limits);
    for (size_t i = 0; i < count; i++) {
        const char *path = *BUFFER_AT(&paths, const char *, i);
        json_t *json = saved_load(path);
        if (options->shard.count > 1) {
            announce_unused(generator, path, json);
        } else {
            add_file(saved, generator, path, json);
        }
        json_decref(json);
    }
    buffer_fini(&paths);
}

void saved_close(struct saved *saved)
{
    for (struct saved_file *file = saved->files; file < saved->files + saved->file_count; file++) {
        if (file->as_saved_or_null != NULL) {
            scenario_destroy(file->as_saved_or_null);
        }
        if (file->lawful_or_null != NULL) {
            scenario_destroy(file->lawful_or_null);
        }
        file->as_saved_or_null = file->lawful_or_null = NULL;
    }
}

const struct saved_failure *saved_find(const struct saved *saved,
                                       const struct summary_finding *finding)
{
    const struct saved_failure *found = NULL;
    for (size_t i = 0; i < saved->file_count; i++) {
        const struct saved_file *file = &saved->files[i];
        if (file->shows_finding && summary_finding_is_same(&file->failure.finding, finding)) {
            if (file->needs_or_null == NULL) {
                return &file->failure;
            }
            found = found == NULL ? &file->failure : found;
        }
    }
    return found;
}

/* --- judging a run ----------------------------------------------------------------------------- */

/* The runs of one batch. */
struct round {
    struct saved *saved;
    struct stages *stages;
    struct saved_file **files;
    bool is_lawful;
};

static void note(const struct round *round, const struct saved_file *file, const char *what)
{
    caution(round->saved, &round->stages->generator->session->texts, file->failure.path, what);
}

static void
note_ruled_out(const struct round *round, const struct saved_file *file, const char *what)
{
    const bool has_failed = file->first_or_null == NULL || file->first_or_null->limited == 0;
    note(round,
         file,
         text_format(&round->stages->generator->session->texts,
                     "%s, but only with what this check rules out: %s",
                     has_failed ? "still fails" : "gets no verdict",
                     what));
}

/* It has a finding, an accepted one, a question, or no verdict. */
static bool has_something_to_count(const struct summary *summary)
{
    return summary->violating > 0 || summary->question_count > 0 || summary->limited > 0;
}

static void note_harmless(const struct round *round,
                          const struct saved_file *file,
                          const struct stage_outcome *run)
{
    const bool *has_fitted = run->data;
    if (run->verdict == RUN_REFUSED) {
        note(round,
             file,
             text_format(&round->stages->generator->session->texts,
                         "could not be run: %s",
                         run->refusal_or_null != NULL ? run->refusal_or_null
                                                      : run->summary->refusal));
    } else if (!*has_fitted) {
        note(round,
             file,
             "passes, but the code no longer reaches all of its faults; keep it, since it fails "
             "again if the old code returns");
    } else {
        round->saved->passed++;
    }
}

/* A sink that now takes other records may well fail on those that the file has, but then with another harm. */
static bool fails_on_its_records(const struct round *round,
                                 const struct saved_file *file,
                                 const struct summary *run)
{
    const struct saved_about *about = &file->failure.about;
    bool does = !about->has_same_inputs &&
                round->stages->generator->session->options->records != NULL &&
                about->cause[0] != '\0' && run->finding_count > 0;
    for (uint32_t i = 0; i < run->finding_count; i++) {
        does &= strncmp(run->findings[i].cause, about->cause, strcspn(about->cause, "/")) != 0;
    }
    return does;
}

/* A file stands for one finding: that which it was shrunk for, or else the most telling one. The report replays the
 * file as it is, so the saved run must have that finding too. */
static void keep_own_finding(const struct saved_file *file, struct summary *run)
{
    const struct summary *as_saved = file->first_or_null;
    uint32_t count = 0;
    for (uint32_t i = 0; i < run->finding_count; i++) {
        if (as_saved == NULL || summary_has(as_saved, &run->findings[i])) {
            run->findings[count++] = run->findings[i];
        }
    }
    run->finding_count = count;
    if (count == 0) {
        return;
    }
    const struct summary_finding *own = summary_leading_finding(run, 0);
    for (uint32_t i = 0; i < count; i++) {
        own = strcmp(run->findings[i].cause, file->failure.about.cause) == 0 ? &run->findings[i]
                                                                             : own;
    }
    run->findings[0] = *own;
    run->finding_count = 1;
}

static void
keep_lawful(const struct round *round, struct saved_file *file, const struct stage_outcome *run)
{
    struct summary *summary =
        text_memory(&round->stages->generator->session->texts, 1, sizeof *summary);
    *summary = *run->summary;
    keep_own_finding(file, summary);
    if (summary->finding_count == 0 && run->summary->finding_count > 0) {
        note_ruled_out(round, file, file->needs_or_null);
    } else {
        for (uint32_t i = 0; i < ACCEPTED_MAX; i++) {
            summary->accepted[i].first_seed =
                summary->accepted[i].runs > 0 ? file->failure.about.seed : 0;
        }
        file->shows_finding = summary->finding_count > 0;
        file->failure.finding = summary->findings[0];
        const struct summary *as_saved = file->first_or_null;
        for (uint32_t i = 0; as_saved != NULL && i < as_saved->finding_count; i++) {
            if (summary_finding_is_same(&as_saved->findings[i], &summary->findings[0])) {
                file->failure.finding = as_saved->findings[i];
            }
        }
        file->counted_or_null = summary;
    }
}

/* --- the stage --------------------------------------------------------------------------------- */

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)data;
    const struct round *round = context;
    const struct saved_file *file = round->files[index];
    probe->scenario_or_null = round->is_lawful ? file->lawful_or_null : file->as_saved_or_null;
    probe->path = file->failure.path;
}

static void observe(void *data, struct reproducer *reproducer)
{
    bool *has_fitted = data;
    *has_fitted = reproducer_tape_fitted(reproducer);
}

static bool take(void *context, uint64_t index, const struct stage_outcome *run)
{
    const struct round *round = context;
    struct saved_file *file = round->files[index];
    if (!has_something_to_count(run->summary)) {
        if (file->first_or_null != NULL) {
            note_ruled_out(round, file, file->needs_or_null);
        } else {
            note_harmless(round, file, run);
        }
    } else if (file->first_or_null == NULL && fails_on_its_records(round, file, run->summary)) {
        note_ruled_out(round, file, "records that --records does not have");
    } else if (round->is_lawful) {
        keep_lawful(round, file, run);
    } else {
        file->first_or_null =
            text_memory(&round->stages->generator->session->texts, 1, sizeof *run->summary);
        *file->first_or_null = *run->summary;
        if (file->lawful_or_null == NULL) {
            note_ruled_out(round, file, file->needs_or_null);
        }
    }
    return false;
}

static bool is_due(const struct saved_file *file, bool is_lawful)
{
    return is_lawful ? file->lawful_or_null != NULL &&
                           (file->needs_or_null == NULL || file->first_or_null != NULL)
                     : file->as_saved_or_null != NULL;
}

static enum status run_round(struct saved *saved, struct stages *stages, bool is_lawful)
{
    struct text_pool *texts = &stages->generator->session->texts;
    struct round round = {
        saved, stages, text_memory(texts, saved->file_count + 1, sizeof(void *)), is_lawful};
    struct stage_batch batch = {.title = "saved failures",
                                .data_size = sizeof(bool),
                                .leaves_notes = is_lawful,
                                .context = &round,
                                .describe = describe,
                                .observe = observe,
                                .take = take};
    for (size_t i = 0; i < saved->file_count; i++) {
        if (is_due(&saved->files[i], is_lawful)) {
            round.files[batch.count++] = &saved->files[i];
        }
    }
    return batch.count == 0 ? STATUS_OK : stage_run(stages, &batch);
}

/* A file that is not lawful as it is runs first, and needs no second run if it passes. The runs count only at the
 * end, so that the names of the files do not decide which finding --stop-at stops at. */
enum status saved_run(struct saved *saved, struct stages *stages)
{
    enum status status = run_round(saved, stages, false);
    status = status == STATUS_OK ? run_round(saved, stages, true) : status;
    struct probe *probe = memory_take(sizeof *probe);
    for (struct saved_file *file = saved->files; file < saved->files + saved->file_count; file++) {
        if (file->counted_or_null != NULL) {
            probe->scenario_or_null = file->lawful_or_null;
            probe->path = file->failure.path;
            stages_count(stages, probe, file->counted_or_null);
        }
    }
    free(probe);
    return status;
}
