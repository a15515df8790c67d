/* A violation is reported from the saved file, read back like any other scenario, so the command
 * that the report prints is known to reproduce it. */
#include "sim/check/findings/findings.h"

#include "reports/findings.h"
#include "reports/story/facts/premise.h"
#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/base/parting.h"
#include "sim/check/findings/failure_file.h"
#include "sim/check/findings/known_bugs.h"
#include "sim/check/findings/minimize.h"
#include "sim/check/findings/saved.h"
#include "sim/check/findings/unconfirmed.h"
#include "sim/check/stages/probe.h"
#include "sim/check/upgrades.h"
#include "sim/check/verdict/subject_file.h"
#include "sim/os/interrupt.h"
#include "sim/os/temporary_folder.h"
#include "sim/sweep/failures.h"
#include "sim/sweep/steady.h"

#include <inttypes.h>
#include <string.h>

#define STEADY_SEEDS 64u

const char *findings_save_seed(struct check *check, uint64_t seed)
{
    struct generator *generator = check->generator;
    struct probe *probe = check->stages.limited_or_null;
    if (seed == 0 && probe != NULL) {
        return probe->scenario_or_null != NULL
                   ? probe->path
                   : failure_file_save(generator, probe_json(generator, probe), "scenario", seed);
    }
    struct pick *recipe =
        text_memory(&generator->session->texts, 1, generator_recipe_size(generator));
    scenario_destroy(generator_derive(generator, seed, recipe));
    return failure_file_save(generator, generator_json(generator, recipe), "scenario", seed);
}

enum status findings_report_file(struct check *check,
                                 const struct summary_finding *finding,
                                 const char *path,
                                 struct report_run *one)
{
    struct generator *generator = check->generator;
    struct session *session = generator->session;
    struct scenario *scenario = NULL;
    enum status status = session_scenario(session, path, &scenario);
    if (status != STATUS_OK) {
        return status;
    }
    struct summary *summary = text_memory(&session->texts, 1, sizeof *summary);
    summary->findings[summary->finding_count++] = *finding;
    (void)snprintf(scenario->name, sizeof scenario->name, "%s", generator->settings.sink->name);
    const char *out = session->options->out;
    const bool is_elsewhere = (path[0] == '/' && strncmp(path, out, strlen(out)) != 0) ||
                              finding->oracle == SUMMARY_ORACLE_QUESTION;
    const struct bytes folder = {(const uint8_t *)path, (size_t)(strrchr(path, '/') - path)};
    const struct failures_options options = {
        .scenario = scenario,
        .folder_or_null = is_elsewhere ? text_copy(&session->texts, folder) : NULL,
        .word = path,
        .tape = true,
        .oracles = SUMMARY_ORACLES_ALL,
        .last_seed = UINT64_MAX,
        .is_shrunk = true,
        .simplest_or_null = generator->simplest,
    };
    if (session->hosted_or_null != NULL) {
        hosted_want_fresh_child(session->hosted_or_null);
    }
    status = failures_collect(session, &options, summary, one);
    if (finding->oracle != SUMMARY_ORACLE_QUESTION) {
        upgrades_blame(generator, scenario, one);
        parting_add(check->comparison_or_null, session, scenario, path, one);
    }
    scenario_destroy(scenario);
    return status;
}

static void
note_value(struct text_pool *texts, const char *value, struct report_violation *violation)
{
    if (value[0] == '\0') {
        return;
    }
    const char **notes = text_memory(texts, violation->note_count + 1, sizeof *notes);
    for (size_t i = 0; i < violation->note_count; i++) {
        notes[i] = violation->notes[i];
    }
    notes[violation->note_count++] =
        text_format(texts, "this run fails with %s, and not with plain rows", value);
    violation->notes = notes;
}

static const char *remedy_of(const struct probe *probe_or_null,
                             const struct summary_finding *finding)
{
    const bool is_silent_loss =
        finding->severity == SEVERITY_LOSS &&
        triggers_cover(TRIGGER_NONE "," TRIGGER_CHECKPOINT "," TRIGGER_END_OF_INPUT,
                       finding->triggers.text);
    return probe_or_null == NULL || probe_or_null->remedy_or_null == NULL ||
                   (probe_or_null->remedy_needs_failure && is_silent_loss)
               ? ""
               : probe_or_null->remedy_or_null;
}

/* Add what the replay of a file does not show. */
static void annotate(struct generator *generator,
                     struct saved_notes notes,
                     const char *const *conditions,
                     size_t condition_count,
                     struct report_violation *violation)
{
    const struct report_violation replayed = *violation;
    violation->summary.remedy = notes.remedy[0] != '\0' ? notes.remedy : violation->summary.remedy;
    violation->settings_or_null = notes.settings_or_null;
    violation->notes = conditions;
    violation->note_count = condition_count;
    note_value(&generator->session->texts, notes.value, violation);
    upgrades_join_notes(&generator->session->texts, &replayed, violation);
}

static void suggest_shrinking(struct session *session, const char *why, const char *path)
{
    complain("%s: %s shrink %s%s",
             why,
             text_shell_word(&session->texts, session->options->program),
             text_shell_word(&session->texts, path),
             session_selection(session));
}

/* The usual time for shrinking would allow only two or three such runs. */
static bool is_too_slow(const struct check *check, const struct summary_finding *finding)
{
    const struct options *options = check->generator->session->options;
    return finding->is_slow && !(options->given[OPTION_SHRINK_FOR] && options->shrink_for > 0);
}

/* Only a process that has made earlier runs can fail because of them. */
bool findings_may_be_refuted(const struct generator *generator)
{
    return engine_descriptor_of(generator->settings.sink)->is_hosted &&
           !engine_descriptor_of(generator->settings.sink)->fetches_input &&
           !interrupt_is_pending();
}

static bool is_refuted(const struct generator *generator, enum status status)
{
    return status == STATUS_NONDETERMINISM && findings_may_be_refuted(generator);
}

static enum status collect_one(struct check *check,
                               const struct summary_finding *finding,
                               uint32_t sharers,
                               struct report_violation *violations,
                               size_t *count)
{
    struct generator *generator = check->generator;
    struct minimal minimal;
    struct report_run one = {0};
    const bool is_as_found =
        is_too_slow(check, finding) &&
        unconfirmed_as_minimal(
            unconfirmed_find(check->stages.unconfirmed_or_null, finding), finding, &minimal);
    enum status status = is_as_found ? STATUS_OK : minimize(check, finding, sharers, &minimal);
    struct summary_finding other = *finding;
    if (status == STATUS_NONDETERMINISM && !interrupt_is_pending() &&
        finding->last_seed > finding->seed) {
        complain("seed %" PRIu64 " has the same finding, and is reported instead",
                 finding->last_seed);
        other.seed = finding->last_seed;
        other.probe = 0;
        other.trigger_digest = 0;
        finding = &other;
        status = minimize(check, finding, sharers, &minimal);
    }
    if (status != STATUS_OK) {
        return status;
    }
    const struct probe *probe = stages_witness(&check->stages, finding);
    if (probe != NULL) {
        probe_enter(generator,
                    probe,
                    text_memory(&generator->session->texts, 1, generator_recipe_size(generator)));
        generator->rules.tuning.dropped = minimal.dropped;
    }
    json_t *json = saved_json(generator, minimal.recipe, &minimal.tape);
    const struct saved_notes notes = {
        failure_file_settings(generator, minimal.recipe), minimal.value, remedy_of(probe, finding)};
    saved_stamp(generator, json, minimal.recipe, notes, finding);
    const char *what =
        finding->cause[0] != '\0' ? finding->cause : summary_oracle_name(finding->oracle);
    const char *path = failure_file_save(generator, json, what, finding->seed);
    if (path != NULL && minimal.is_cut_short) {
        suggest_shrinking(generator->session,
                          "shrinking stopped at its time limit (--shrink-for); to go on",
                          path);
    } else if (path != NULL && is_as_found &&
               !generator->session->options->given[OPTION_SHRINK_FOR]) {
        suggest_shrinking(generator->session, "a long run was not shrunk; to shrink it", path);
    }
    status = path == NULL ? STATUS_OK : findings_report_file(check, &minimal.finding, path, &one);
    if (is_refuted(generator, status)) {
        complain("%s is not reported, because a fresh process does not repeat it: %s", what, path);
    } else if (one.violation_count > 0 || status != STATUS_OK || path == NULL) {
        struct report_violation *violation = &violations[(*count)++];
        *violation = one.violation_count > 0
                         ? one.violations[0]
                         : unconfirmed_violation(generator, &minimal.finding, &minimal.tape);
        violation->run_or_null =
            probe == NULL ? NULL : text_format(&generator->session->texts, "%s", probe->name);
        violation->deviations_found = minimal.deviations_found;
        size_t left = 0;
        const char *const *conditions = conditions_notes(&generator->rules, minimal.recipe, &left);
        annotate(generator, notes, conditions, left, violation);
    }
    probe_leave(generator);
    return status;
}

/* After an interrupt there is no time to start a hosted sink again. */
static enum status collect_in_time(struct check *check,
                                   const struct summary_finding *finding,
                                   uint32_t sharers,
                                   struct report_violation *violations,
                                   size_t *count)
{
    struct unconfirmed *first = unconfirmed_find(check->stages.unconfirmed_or_null, finding);
    const size_t place = *count;
    if (first == NULL || !interrupt_is_pending()) {
        const enum status status = collect_one(check, finding, sharers, violations, count);
        if (first == NULL || status == STATUS_OK || !interrupt_is_pending()) {
            return status;
        }
    }
    violations[place] = unconfirmed_report(first);
    *count = place + 1;
    return STATUS_OK;
}

/* A file that already shows a finding is neither shrunk nor saved again. */
static enum status collect_saved(struct check *check,
                                 const struct summary_finding *finding,
                                 struct report_violation *violations,
                                 size_t *count)
{
    struct generator *generator = check->generator;
    const struct saved_failure *saved = saved_find(&check->saved, finding);
    struct summary_finding shown = saved->finding;
    shown.seed = saved->about.seed;
    struct report_run one = {0};
    const enum status status = findings_report_file(check, &shown, saved->path, &one);
    if (is_refuted(generator, status)) {
        complain("%s is not reported, because a fresh process does not repeat it", saved->path);
        struct summary_finding other = *finding;
        other.seed = finding->last_seed;
        other.probe = 0;
        other.trigger_digest = 0;
        return other.seed > 0 ? collect_one(check, &other, 1, violations, count) : status;
    }
    struct report_violation *violation = &violations[(*count)++];
    *violation = one.violation_count > 0
                     ? one.violations[0]
                     : unconfirmed_violation(generator, &shown, &(struct tape){0});
    violation->is_saved = true;
    violation->run_or_null = shown.seed == 0 ? "a saved failure"
                                             : text_format(&generator->session->texts,
                                                           "the saved failure of seed %" PRIu64,
                                                           shown.seed);
    annotate(generator, saved->about.notes, saved->conditions, saved->condition_count, violation);
    return status;
}

/* The findings that no other covers. */
struct selection {
    const struct summary_finding *findings[SUMMARY_FINDING_MAX];
    uint32_t count;
    uint32_t unsaved_count; /* these come first */
};

static void select_some(const struct check *check,
                        const struct summary *summary,
                        bool is_saved,
                        struct selection *selection)
{
    for (uint32_t i = 0; i < summary->finding_count; i++) {
        const struct summary_finding *finding = &summary->findings[i];
        if (!summary_covers(summary, finding) &&
            (saved_find(&check->saved, finding) != NULL) == is_saved) {
            selection->findings[selection->count++] = finding;
        }
    }
}

static struct selection select_findings(const struct check *check, const struct summary *summary)
{
    struct selection selection = {0};
    select_some(check, summary, false, &selection);
    selection.unsaved_count = selection.count;
    select_some(check, summary, true, &selection);
    return selection;
}

void findings_shrink_early(void *context, const struct summary *summary)
{
    struct check *check = context;
    const struct selection selection = select_findings(check, summary);
    board_close(hosted_board(check->generator->session->hosted_or_null));
    for (uint32_t i = 0; i < selection.unsaved_count && !interrupt_is_pending(); i++) {
        if (!is_too_slow(check, selection.findings[i])) {
            minimize_early(check, selection.findings[i], i, selection.unsaved_count);
        }
    }
}

enum status findings_collect(struct check *check,
                             const struct summary *summary,
                             struct report_run *run,
                             uint32_t *shown)
{
    const struct selection selection = select_findings(check, summary);
    struct report_violation *violations =
        text_memory(&check->generator->session->texts, selection.count + 1, sizeof *violations);
    enum status status = STATUS_OK;
    run->violations = violations;
    for (uint32_t i = 0; i < selection.count; i++) {
        const struct summary_finding *finding = selection.findings[i];
        const enum status one =
            i < selection.unsaved_count
                ? collect_in_time(
                      check, finding, selection.unsaved_count, violations, &run->violation_count)
                : collect_saved(check, finding, violations, &run->violation_count);
        *shown += one == STATUS_OK ? 1 : 0;
        status = status_worse(status, one);
    }
    return status;
}

static bool rests_on(const struct report_violation *violation, enum premise premise)
{
    const struct report_premises *premises = &violation->summary.premises;
    bool does = false;
    for (size_t i = 0; i < premises->count; i++) {
        does |= strcmp(premises->names[i], premise_name(premise)) == 0;
    }
    return does;
}

/* A wrong value of a message that was handled twice is the worse harm, but the duplicate is what to fix. */
static void put_duplicate_first(struct report_violation *all, size_t count)
{
    size_t value = 0;
    while (value < count && (all[value].severity != SEVERITY_CORRUPTION ||
                             !rests_on(&all[value], PREMISE_REDELIVERED))) {
        value++;
    }
    for (size_t i = value; i < count; i++) {
        if (all[i].severity == SEVERITY_DUPLICATES) {
            const struct report_violation duplicate = all[i];
            memmove(&all[value + 1], &all[value], (i - value) * sizeof *all);
            all[value] = duplicate;
            return;
        }
    }
}

void findings_finish(struct check *check, const struct summary *summary, struct report_run *run)
{
    struct generator *generator = check->generator;
    struct text_pool *texts = &generator->session->texts;
    struct report_violation *all = text_memory(texts, run->violation_count + 1, sizeof *all);
    for (size_t i = 0; i < run->violation_count; i++) {
        all[i] = run->violations[i];
        const char *cause = all[i].cause_or_null;
        if (cause == NULL) {
            continue;
        }
        for (uint32_t k = 0; k < summary->finding_count; k++) {
            all[i].runs +=
                strcmp(summary->findings[k].cause, cause) == 0 ? summary->findings[k].runs : 0;
        }
        all[i].accept_or_null = text_format(texts, "%s  %s", cause, ACCEPTED_NO_REASON);
        const struct hosted_type *type = hosted_type_of(generator->settings.sink);
        const struct known_subject subject =
            known_subject_of(texts, generator->session->options, type);
        const struct known_bug *bug = known_bug_find(&subject, &all[i]);
        if (bug != NULL) {
            known_bug_annotate(texts, bug, &all[i]);
        }
        struct triggers triggers = {""};
        triggers_add(&triggers, all[i].triggers_or_null != NULL ? all[i].triggers_or_null : "");
        summary_add_triggers(summary, cause, &triggers);
        all[i].triggers_or_null = triggers_text_or_null(texts, &triggers);
        if (all[i].triggers_or_null != NULL) {
            accepted_offer(texts, &check->accepted, run->accepted, &all[i]);
        }
    }
    run->file = subject_file_of(generator->session);
    report_findings_sort(all, run->violation_count);
    put_duplicate_first(all, run->violation_count);
    run->violations = all;
}

/* The first seed whose scenario has crashes and enough records to fill a sink's tables. */
static uint64_t busy_seed(struct generator *generator)
{
    uint64_t seed = 1;
    for (; seed < STEADY_SEEDS; seed++) {
        const struct run_config *config = &generator_scenario_of(generator, seed)->config;
        if (config->job.log->record_count >= 12 && (config->faults.kinds >> FAULT_CRASH & 1) != 0) {
            break;
        }
    }
    return seed;
}

enum status findings_check_determinism(struct check *check, struct report_run *run)
{
    struct generator *generator = check->generator;
    struct text_pool *texts = &generator->session->texts;
    const uint64_t busy = busy_seed(generator);
    struct temporary_folder folder = {0};
    const bool has_folder = temporary_folder_make(&folder, NULL) == 0;
    const char *path = text_format(texts, "%s/scenario", folder.path);
    struct pick *recipe = text_memory(texts, 1, generator_recipe_size(generator));
    struct scenario *scenario = generator_derive(generator, busy, recipe);
    const struct steady_subject subject = {
        .scenario = scenario,
        .word = path, /* for the runs in other processes */
        .seeds = {1, STEADY_SEEDS},
    };
    if (!has_folder || !failure_file_write(texts, path, generator_json(generator, recipe))) {
        complain("cannot write a temporary file; TMPDIR names another folder");
        temporary_folder_remove(&folder);
        scenario_destroy(scenario);
        return STATUS_INTERNAL;
    }
    const char *why = NULL;
    uint64_t seed = 0;
    const enum status status = steady_check(generator->session, &subject, &why, &seed);
    temporary_folder_remove(&folder);
    scenario_destroy(scenario);
    if (status == STATUS_OK) {
        return STATUS_OK;
    }
    const char *saved = findings_save_seed(check, busy);
    summary_doubt(
        run,
        texts,
        text_format(
            texts, "determinism: %s; scenario: %s", why, saved != NULL ? saved : "not saved"));
    return status;
}
