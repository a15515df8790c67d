#include "sim/check/findings/unconfirmed.h"

#include "reports/failure.h"
#include "sim/check/findings/failure_file.h"
#include "sim/check/findings/saved.h"
#include "sim/os/interrupt.h"
#include "sim/os/masking.h"
#include "sim/os/out_folder.h"
#include "sim/sweep/failures.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

struct unconfirmed {
    struct unconfirmed *next_or_null;
    struct summary_finding finding;
    struct report_violation violation;
    const char *path_or_null;
    struct pick *recipe;
    struct tape tape; /* without entries if it is not known */
    bool is_reported;
};

struct report_violation unconfirmed_violation(struct generator *generator,
                                              const struct summary_finding *finding,
                                              const struct tape *tape)
{
    struct text_pool *texts = &generator->session->texts;
    const char **oracles = text_memory(texts, 1, sizeof *oracles);
    oracles[0] = summary_oracle_name(finding->oracle);
    struct report_violation violation = {
        .oracles = oracles,
        .oracle_count = 1,
        .subject = summary_subject(texts, finding->subject_kind, finding->subject),
        .seed = finding->seed,
        .tape = failures_tape_text(texts, generator->simplest, tape),
        .deviations = tape->count,
        .deviations_found = tape->count,
        .message = text_format(texts, "%s", finding->message),
        .decisive = "",
        .command = "",
        .cause_or_null =
            finding->cause[0] != '\0' ? text_format(texts, "%s", finding->cause) : NULL,
        .severity = finding->severity,
        .class_or_null =
            finding->class != FINDING_NONE ? finding_class_heading(finding->class) : NULL,
        .summary.title =
            finding->title[0] != '\0' ? text_format(texts, "%s", finding->title) : NULL,
        .triggers_or_null = triggers_text_or_null(texts, &finding->triggers),
    };
    violation.choice_count = failures_choices(texts, violation.tape, &violation.choices);
    return violation;
}

/* The file may be removed again, so it never replaces another. An error is left to the final report. */
static const char *
write_new(struct generator *generator, json_t *json, const struct summary_finding *finding)
{
    struct text_pool *texts = &generator->session->texts;
    const char *what =
        finding->cause[0] != '\0' ? finding->cause : summary_oracle_name(finding->oracle);
    const char *stem = failure_file_stem(generator, what, finding->seed);
    const char *path = text_format(texts, "%s-unshrunk.json", stem);
    for (uint32_t number = 2; access(path, F_OK) == 0; number++) {
        path = text_format(texts, "%s-unshrunk-%" PRIu32 ".json", stem, number);
    }
    const bool has_folder = out_folder_make(generator->session->options->out) == ERR_OK;
    return failure_file_write(texts, path, json) && has_folder ? path : NULL;
}

static void keep_line(void *context, enum failure_part part, const char *line)
{
    (void)part;
    interrupt_keep_finding(text_format(context, "%s\n", masking_text(context, line)));
}

/* Without a tape, the seed repeats the run. */
static void save(struct generator *generator,
                 const struct pick *recipe,
                 const struct tape *tape_or_null,
                 struct unconfirmed *failure)
{
    struct session *session = generator->session;
    struct text_pool *texts = &session->texts;
    const struct summary_finding *finding = &failure->finding;
    struct report_violation *violation = &failure->violation;
    json_t *json = tape_or_null != NULL ? saved_json(generator, recipe, tape_or_null)
                                        : generator_json(generator, recipe);
    *violation = unconfirmed_violation(
        generator, finding, tape_or_null != NULL ? tape_or_null : &(struct tape){0});
    violation->tape = tape_or_null != NULL ? violation->tape : "";
    violation->is_unconfirmed = true;
    if (tape_or_null != NULL) {
        const size_t size = tape_or_null->count * sizeof *tape_or_null->entries;
        failure->tape = *tape_or_null;
        failure->tape.capacity = tape_or_null->count;
        failure->tape.entries =
            memcpy(text_memory(texts, size + 1, 1), tape_or_null->entries, size);
    }
    violation->settings_or_null = failure_file_settings(generator, recipe);
    saved_stamp(generator,
                json,
                recipe,
                (struct saved_notes){violation->settings_or_null, "", ""},
                finding);
    failure->path_or_null = write_new(generator, json, finding);
    if (failure->path_or_null != NULL) {
        violation->command = text_format(
            texts,
            "%s replay %s%s%s",
            text_shell_word(texts, session->options->program),
            text_shell_word(texts, failure->path_or_null),
            tape_or_null != NULL ? "" : text_format(texts, " --seed %" PRIu64, finding->seed),
            session_selection(session));
    }
}

void unconfirmed_save(struct stages *stages, const struct summary_finding *finding)
{
    struct generator *generator = stages->generator;
    struct text_pool *texts = &generator->session->texts;
    struct probe *probe = stages_witness(stages, finding);
    struct pick *recipe = text_memory(texts, 1, generator_recipe_size(generator));
    struct unconfirmed *failure = text_memory(texts, 1, sizeof *failure);
    *failure =
        (struct unconfirmed){stages->unconfirmed_or_null, .finding = *finding, .recipe = recipe};
    stages->unconfirmed_or_null = failure;
    if (probe != NULL) {
        const struct tape tape = probe_tape(probe);
        probe_enter(generator, probe, recipe);
        save(generator, recipe, &tape, failure);
        probe_leave(generator);
        failure->violation.run_or_null = text_format(texts, "%s", probe->name);
    } else {
        scenario_destroy(generator_derive(generator, finding->seed, recipe));
        save(generator, recipe, stages->sweep->found_tape_or_null, failure);
    }
    struct report_violation brief = failure->violation;
    brief.settings_or_null = NULL;
    brief.tape = "";
    failure_lines(&brief, texts, keep_line);
}

struct unconfirmed *unconfirmed_find(struct unconfirmed *list_or_null,
                                     const struct summary_finding *finding)
{
    struct unconfirmed *failure = list_or_null;
    while (failure != NULL && !summary_finding_is_same(&failure->finding, finding)) {
        failure = failure->next_or_null;
    }
    return failure;
}

bool unconfirmed_as_minimal(const struct unconfirmed *failure_or_null,
                            const struct summary_finding *finding,
                            struct minimal *minimal)
{
    const struct unconfirmed *failure = failure_or_null;
    if (failure == NULL || failure->tape.entries == NULL ||
        failure->finding.seed != finding->seed) {
        return false;
    }
    *minimal = (struct minimal){.recipe = failure->recipe,
                                .tape = failure->tape,
                                .finding = failure->finding,
                                .value = "",
                                .deviations_found = failure->tape.count};
    return true;
}

struct report_violation unconfirmed_report(struct unconfirmed *failure)
{
    failure->is_reported = true;
    return failure->violation;
}

void unconfirmed_remove_rest(const struct unconfirmed *list_or_null)
{
    for (const struct unconfirmed *failure = list_or_null; failure != NULL;
         failure = failure->next_or_null) {
        if (!failure->is_reported && failure->path_or_null != NULL) {
            (void)unlink(failure->path_or_null);
        }
    }
}
