#include "sim/check/findings/question_runs.h"

#include "sim/check/findings/failure_file.h"
#include "sim/check/findings/findings.h"
#include "sim/check/findings/minimize.h"
#include "sim/check/findings/saved.h"
#include "sim/check/findings/saved_paths.h"
#include "sim/check/stages/probe_file.h"
#include "sim/check/windows/acceptance.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/failures.h"
#include "sim/sweep/inspection.h"

void question_runs_keep_witness(struct stages *stages, const struct probe *probe)
{
    for (uint32_t i = 0; i < stages->summary->question_count; i++) {
        struct summary_finding *finding = &stages->summary->questions[i].finding;
        if (finding->seed == 0 && finding->probe == 0) {
            stages->witnesses[SUMMARY_FINDING_MAX + i] = *probe;
            finding->probe = (uint8_t)(SUMMARY_FINDING_MAX + i + 1);
        }
    }
}

/* A question that has needed a long delay is asked again, because an answer must know the shortest one. */
void question_runs_post(const struct stages *stages)
{
    struct hosted *hosted = stages->generator->session->hosted_or_null;
    const struct summary *summary = stages->summary;
    for (uint32_t i = 0; hosted != NULL && i < summary->question_count; i++) {
        const struct summary_finding *open = &summary->questions[i].finding;
        if (open->delay_min <= PLAIN_RESTART) {
            board_add_asked(hosted_board(hosted), open->cause, open->triggers.text);
        }
    }
    for (uint32_t i = 0; hosted != NULL && i < stages->accepted->count; i++) {
        const struct summary_accepted *seen = &summary->accepted[i];
        if (seen->is_answer && seen->delay_min <= PLAIN_RESTART) {
            board_add_asked(
                hosted_board(hosted), stages->accepted->entries[i].cause, seen->triggers.text);
        }
    }
}

/* The words, and a place that the asker has named, stay those of the question. */
static void adopt_run(const struct report_violation *run, struct report_violation *question)
{
    const struct report_violation words = *question;
    *question = *run;
    question->is_question = true;
    question->oracles = words.oracles;
    question->oracle_count = words.oracle_count;
    question->cause_or_null = words.cause_or_null;
    question->triggers_or_null = words.triggers_or_null;
    question->source_or_null =
        words.source_or_null != NULL ? words.source_or_null : run->source_or_null;
    if (!run->is_question) {
        question->message = words.message;
        question->summary = words.summary;
        question->assumption_count = 0;
    }
}

void question_runs_add(struct check *check,
                       const struct summary_finding *finding,
                       uint32_t sharers,
                       struct report_violation *question)
{
    struct generator *generator = check->generator;
    struct text_pool *texts = &generator->session->texts;
    const struct probe *probe = stages_witness(&check->stages, finding);
    const bool is_saved = probe != NULL && probe->scenario_or_null != NULL;
    struct minimal minimal = {.finding = *finding};
    if (!is_saved && minimize(check, finding, sharers, &minimal) != STATUS_OK) {
        return;
    }
    const char *path = is_saved ? probe->path : NULL;
    struct saved_notes notes = {NULL, "", ""};
    if (!is_saved) {
        if (probe != NULL) {
            probe_enter(generator, probe, text_memory(texts, 1, generator_recipe_size(generator)));
            generator->rules.tuning.dropped = minimal.dropped;
        }
        json_t *json = saved_json(generator, minimal.recipe, &minimal.tape);
        notes.settings_or_null = failure_file_settings(generator, minimal.recipe);
        saved_stamp(generator, json, minimal.recipe, notes, finding);
        path = probe_file_write(generator, json, QUESTIONS_FOLDER, finding->cause);
        probe_leave(generator);
    }
    struct report_run one = {0};
    if (path != NULL && findings_report_file(check, &minimal.finding, path, &one) == STATUS_OK &&
        one.violation_count > 0) {
        adopt_run(&one.violations[0], question);
        question->run_or_null = probe == NULL ? NULL
                                : is_saved    ? "a saved failure"
                                              : text_format(texts, "%s", probe->name);
        question->settings_or_null = notes.settings_or_null;
    }
}

/* Any finding of the run that the reproducer holds. */
static void explain_held(struct session *session,
                         struct reproducer *reproducer,
                         const char *path,
                         struct report_violation *question)
{
    const struct causes *causes = reproducer_causes(reproducer, &(struct run_request){0});
    if (causes->count == 0) {
        return;
    }
    struct summary *summary = text_memory(&session->texts, 1, sizeof *summary);
    summary->findings[summary->finding_count++] = summary_finding_of(0, &causes->list[0]);
    const struct failures_options options = {.scenario = reproducer_scenario(reproducer),
                                             .word = path,
                                             .tape = true,
                                             .oracles = SUMMARY_ORACLES_ALL,
                                             .last_seed = UINT64_MAX,
                                             .brief = true,
                                             .is_shrunk = true,
                                             .held_or_null = reproducer};
    struct report_run one = {0};
    if (failures_collect(session, &options, summary, &one) == STATUS_OK &&
        one.violation_count > 0) {
        adopt_run(&one.violations[0], question);
    }
}

void question_runs_add_file(struct check *check,
                            const char *path,
                            struct report_violation *question)
{
    struct session *session = check->generator->session;
    struct scenario *scenario = NULL;
    question->command = text_format(&session->texts,
                                    "%s replay %s%s",
                                    text_shell_word(&session->texts, session->options->program),
                                    text_shell_word(&session->texts, path),
                                    session_selection(session));
    /* A sink in C may crash the process that runs it. */
    if (session->hosted_or_null == NULL ||
        session_scenario(session, path, &scenario) != STATUS_OK) {
        return;
    }
    struct reproducer *reproducer = reproducer_create(scenario);
    if (reproducer != NULL) {
        const struct run_request request = reproducer_tape_request(&scenario->tape);
        inspection_prepare(session);
        (void)reproducer_run_for_causes(reproducer, &request);
        explain_held(session, reproducer, path, question);
        reproducer_destroy(reproducer);
    }
    scenario_destroy(scenario);
}
