#include "sim/sweep/baseline.h"

#include "reports/failure.h"
#include "reports/text.h"
#include "scenarios/read/services/catalogue.h"
#include "scenarios/read/text_file.h"
#include "sim/os/files.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/baseline_reactions.h"
#include "sim/sweep/inputs.h"
#include "sim/sweep/json_input.h"
#include "sim/sweep/renamed_ids.h"
#include "sim/sweep/run_records.h"
#include "sim/sweep/summary.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ENTRIES_MAX 4096u

/* A scenario under a profile, as it came out then. */
struct old_run {
    const char *scenario;
    const char *profile;
    const char *expected;
    const char *verdict;
    struct report_violation *violations;
    struct successors *successors; /* of each violation */
    size_t violation_count;
    const char *inputs_or_null; /* without it, nothing below is known */
    const char *seeds;
    uint64_t shard;
    uint64_t runs;
    uint64_t violating_by[SUMMARY_ORACLE_COUNT];
    struct old_reactions reactions;
    bool compared;
};

struct baseline {
    struct session *session;
    struct old_run *runs;
    size_t run_count;
    struct report_old_failure *old; /* room for every failure and verdict of the file */
    struct report_baseline record;
};

/* --- reading ----------------------------------------------------------------------------------- */

static struct cause_key key_of(const struct report_violation *violation)
{
    return (struct cause_key){violation->cause_or_null == NULL ? "" : violation->cause_or_null,
                              violation->triggers_or_null == NULL ? ""
                                                                  : violation->triggers_or_null};
}

static void
read_violation(struct json_input *input, json_t *json, struct report_violation *violation)
{
    violation->oracles = json_input_texts(input, json, "oracles", &violation->oracle_count);
    violation->subject = json_input_text(input, json, "subject");
    violation->seed =
        json_object_get(json, "seed") == NULL ? 0 : json_input_number(input, json, "seed");
    violation->tape = json_input_text(input, json, "tape");
    violation->message = json_input_text(input, json, "message");
    run_record_cause(input, json, violation);
    if (violation->oracle_count == 0) {
        json_input_complain(input, "oracles", "at least one name");
    }
}

static void read_run(struct json_input *input, json_t *json, struct old_run *run)
{
    json_t *list = json_input_list(input, json, "violations");
    run->scenario = json_input_text(input, json, "scenario");
    run->profile = json_input_text(input, json, "profile");
    run->expected = json_input_text(input, json, "expected");
    run->verdict = json_input_text(input, json, "verdict");
    if (strcmp(run->verdict, REPORT_NO_FINDING) == 0) {
        run->verdict = report_verdict_name(REPORT_HOLDS);
    }
    run->violation_count = json_array_size(list);
    run->violations = text_memory(input->texts, run->violation_count + 1, sizeof *run->violations);
    run->successors = text_memory(input->texts, run->violation_count + 1, sizeof *run->successors);
    for (size_t i = 0; i < run->violation_count && !input->failed; i++) {
        read_violation(input, json_array_get(list, i), &run->violations[i]);
        run->successors[i] = successors_of(input->texts, key_of(&run->violations[i]));
    }
}

static void
read_counts(struct json_input *input, json_t *json, json_t *evidence, struct old_run *run)
{
    if (json_object_get(evidence, "inputs") == NULL) {
        return;
    }
    run->inputs_or_null = json_input_text(input, evidence, "inputs");
    run->seeds = json_input_text(input, json, "seeds");
    run->runs = json_input_number(input, json, "runs");
    run->shard = json_input_number(input, evidence, "shard");
    run->reactions = baseline_reactions_read(input->texts, evidence);
    run_record_violating(input, evidence, run->violating_by);
}

static void read_runs(struct json_input *input, struct baseline *baseline)
{
    json_t *list = json_input_list(input, input->root, "runs");
    size_t failures = 0;
    baseline->run_count = json_array_size(list);
    baseline->runs = text_memory(input->texts, baseline->run_count + 1, sizeof *baseline->runs);
    for (size_t i = 0; i < baseline->run_count && !input->failed; i++) {
        read_run(input, json_array_get(list, i), &baseline->runs[i]);
        read_counts(input,
                    json_array_get(list, i),
                    json_array_get(json_object_get(input->root, "evidence"), i),
                    &baseline->runs[i]);
        failures += baseline->runs[i].violation_count + 1;
    }
    baseline->old = text_memory(input->texts, failures + 1, sizeof *baseline->old);
}

enum status baseline_read(struct session *session, const char *path, struct baseline **baseline)
{
    struct json_input input;
    *baseline = text_memory(&session->texts, 1, sizeof **baseline);
    (*baseline)->session = session;
    enum status status = json_input_open(&input, &session->texts, path);
    if (status == STATUS_OK) {
        read_runs(&input, *baseline);
        status = input.failed ? STATUS_USAGE : STATUS_OK;
    }
    json_input_close(&input);
    if (status == STATUS_OK && (*baseline)->run_count > 0 &&
        (*baseline)->runs[0].inputs_or_null == NULL) {
        inputs_warn_missing(path);
    }
    if (session->options->json != NULL && file_is_same(path, session->options->json)) {
        text_file_release(path);
    }
    (*baseline)->record = (struct report_baseline){.file = path, .old = (*baseline)->old};
    return status;
}

/* --- comparing --------------------------------------------------------------------------------- */

/* Of a verdict that is not as expected: does it say more than the violations do? */
static bool verdict_speaks(size_t violation_count, const char *verdict)
{
    return violation_count == 0 || strcmp(verdict, report_verdict_name(REPORT_INCONCLUSIVE)) == 0;
}

static bool is_of(const struct old_run *old, const struct report_run *run)
{
    return strcmp(old->scenario, run->scenario) == 0 && strcmp(old->profile, run->profile) == 0;
}

static bool is_as_expected(const struct old_run *old)
{
    return strcmp(old->expected, old->verdict) == 0;
}

/* `check` shrinks for a limited time, so its tapes do not identify a failure. */
static bool is_of_check(const struct old_run *old)
{
    return strncmp(old->scenario, "check/", strlen("check/")) == 0;
}

/* A check of 0.4.0 or earlier has no causes, and names each failing run after one of its oracles. */
static bool is_alike_in_check(const struct report_violation *a, const struct report_violation *b)
{
    if (a->cause_or_null != NULL && b->cause_or_null != NULL) {
        return strcmp(a->cause_or_null, b->cause_or_null) == 0;
    }
    return report_violation_breaks(a, b->oracles[0]) || report_violation_breaks(b, a->oracles[0]);
}

/* Its place in a list, or the list's length. */
static size_t find_alike(const struct old_run *old,
                         const struct report_violation *wanted,
                         const struct report_violation *list,
                         size_t count)
{
    char left[FAILURE_FINGERPRINT_SIZE];
    char right[FAILURE_FINGERPRINT_SIZE];
    size_t i = 0;
    failure_fingerprint(old->scenario, wanted, left);
    for (; i < count; i++) {
        failure_fingerprint(old->scenario, &list[i], right);
        /* Another version may shrink the same failing seed to another tape. */
        const bool is_same_kind =
            strcmp(wanted->oracles[0], list[i].oracles[0]) == 0 &&
            run_record_subject_kind(wanted->subject) == run_record_subject_kind(list[i].subject);
        const bool is_same_run = wanted->seed != 0 && wanted->seed == list[i].seed && is_same_kind;
        if (is_of_check(old) && old->inputs_or_null != NULL
                ? is_alike_in_check(wanted, &list[i])
                : strcmp(left, right) == 0 || (old->inputs_or_null == NULL && is_same_run)) {
            break;
        }
    }
    return i;
}

/* Whether a check of 0.4.0 or earlier had findings. A crash or hang has no cause in any release. */
static bool lacks_causes(const struct old_run *old)
{
    for (size_t i = 0; i < old->violation_count && is_of_check(old); i++) {
        uint8_t oracle = 0;
        if (old->violations[i].cause_or_null == NULL &&
            (summary_oracle_parse(old->violations[i].oracles[0], &oracle) != ERR_OK ||
             oracle < SUMMARY_ORACLE_CRASH)) {
            return true;
        }
    }
    return false;
}

/* Findings with ids are also compared by their triggers. */
static bool was_covered(const struct old_run *old, const struct report_violation *violation)
{
    for (size_t i = 0; i < old->violation_count; i++) {
        const struct report_violation *known = &old->violations[i];
        if (known->cause_or_null != NULL && violation->cause_or_null != NULL
                ? cause_covers(key_of(known), key_of(violation))
                : find_alike(old, violation, known, 1) == 0) {
            return true;
        }
    }
    return false;
}

static bool was_known(const struct baseline *baseline,
                      const struct report_run *run,
                      const struct report_violation *violation)
{
    uint8_t oracle = 0;
    const bool has_oracle = summary_oracle_parse(violation->oracles[0], &oracle) == ERR_OK;
    for (size_t i = 0; i < baseline->run_count; i++) {
        const struct old_run *old = &baseline->runs[i];
        if (is_of(old, run) && !is_as_expected(old) &&
            (was_covered(old, violation) ||
             (lacks_causes(old) && has_oracle && old->violating_by[oracle] > 0))) {
            return true;
        }
    }
    return false;
}

static bool verdict_was_known(const struct baseline *baseline, const struct report_run *run)
{
    for (size_t i = 0; i < baseline->run_count; i++) {
        const struct old_run *old = &baseline->runs[i];
        if (is_of(old, run) && !is_as_expected(old) &&
            verdict_speaks(old->violation_count, old->verdict) &&
            strcmp(old->verdict, report_verdict_name(run->verdict)) == 0) {
            return true;
        }
    }
    return false;
}

/* On the same seeds of the same scenario, one more failing run is a change of the sink's. Otherwise
 * the share of failing runs must have risen by more than four standard errors. */
static bool has_risen(struct text_pool *texts,
                      const struct old_run *old,
                      const struct report_run *run,
                      uint64_t before,
                      uint64_t now)
{
    const char *changed = inputs_difference(texts, run->inputs_or_null, old->inputs_or_null);
    if ((changed == NULL || strcmp(changed, "sink") == 0) && strcmp(old->seeds, run->seeds) == 0 &&
        old->runs == run->runs && old->shard == run->shard_index) {
        return now > before;
    }
    return report_baseline_share_rose(before, old->runs, now, run->runs);
}

/* In how many runs a finding occurred then and now. */
struct frequency {
    const char *name; /* of its cause, or else its oracle */
    uint64_t before;
    uint64_t now;
};

static struct frequency frequency_of(const struct old_run *old,
                                     const struct report_run *run,
                                     const struct report_violation *violation)
{
    const size_t place = find_alike(old, violation, old->violations, old->violation_count);
    if (violation->cause_or_null != NULL && place < old->violation_count &&
        old->violations[place].cause_or_null != NULL) {
        return (struct frequency){
            violation->cause_or_null, old->violations[place].runs, violation->runs};
    }
    struct frequency frequency = {.name = violation->oracles[0]};
    uint8_t oracle = 0;
    if (summary_oracle_parse(frequency.name, &oracle) == ERR_OK) {
        frequency.before = old->violating_by[oracle];
    }
    for (size_t i = 0; i < run->violating_by_count; i++) {
        frequency.now +=
            strcmp(run->violating_by[i].name, frequency.name) == 0 ? run->violating_by[i].count : 0;
    }
    return frequency;
}

static void add_worse(struct baseline *baseline, const char *sentence)
{
    struct report_baseline *record = &baseline->record;
    const char **worse =
        text_memory(&baseline->session->texts, record->worse_count + 1, sizeof *worse);
    for (size_t i = 0; i < record->worse_count; i++) {
        worse[i] = record->worse[i];
    }
    worse[record->worse_count++] = sentence;
    record->worse = worse;
}

/* A new bug that looks like a known one shows in the number of runs that fail. */
static bool is_worse(struct baseline *baseline,
                     const struct report_run *run,
                     const struct report_violation *violation)
{
    struct text_pool *texts = &baseline->session->texts;
    if (run->inputs_or_null == NULL) {
        return false;
    }
    for (const struct old_run *old = baseline->runs; old < baseline->runs + baseline->run_count;
         old++) {
        if (!is_of(old, run) || old->inputs_or_null == NULL) {
            continue;
        }
        const struct frequency frequency = frequency_of(old, run, violation);
        if (!has_risen(texts, old, run, frequency.before, frequency.now)) {
            continue;
        }
        add_worse(baseline,
                  text_format(texts,
                              "%s, %s: %" PRIu64 " of %" PRIu64 " runs fail; before, %" PRIu64
                              " of %" PRIu64,
                              run->scenario,
                              frequency.name,
                              frequency.now,
                              run->runs,
                              frequency.before,
                              old->runs));
        return true;
    }
    return false;
}

/* Mark what was found now. */
static void mark(struct baseline *baseline, struct report_run *run)
{
    struct text_pool *texts = &baseline->session->texts;
    struct report_violation *marked = text_memory(texts, run->violation_count + 1, sizeof *marked);
    for (size_t i = 0; i < run->violation_count; i++) {
        marked[i] = run->violations[i];
        marked[i].novelty =
            was_known(baseline, run, &marked[i]) && !is_worse(baseline, run, &marked[i])
                ? REPORT_NOVELTY_KNOWN
                : REPORT_NOVELTY_NEW;
        baseline->record.new_count += marked[i].novelty == REPORT_NOVELTY_NEW ? 1 : 0;
    }
    run->violations = marked;
    if (verdict_speaks(run->violation_count, report_verdict_name(run->verdict))) {
        run->novelty = verdict_was_known(baseline, run) ? REPORT_NOVELTY_KNOWN : REPORT_NOVELTY_NEW;
        baseline->record.new_count += run->novelty == REPORT_NOVELTY_NEW ? 1 : 0;
    }
}

/* --- what became of the earlier ones ----------------------------------------------------------- */

static struct culprit culprit_of_old(const struct report_violation *violation, uint8_t oracle)
{
    const char *number = strchr(violation->subject, ' ');
    return (struct culprit){
        .oracle = oracle,
        .subject_kind = run_record_subject_kind(violation->subject),
        .subject = number == NULL ? 0 : strtoull(number + 1, NULL, 0),
    };
}

/* Run a tape in a process of its own, for a sink that was brought may take it along. */
static bool
tape_shows(struct reproducer *reproducer, const struct culprit *culprit, const struct tape *tape)
{
    int detail = 0;
    const struct run_request request = reproducer_tape_request(tape);
    const enum reproducer_end end =
        reproducer_run_guarded(reproducer, &request, SECONDS(60), &detail);
    if (culprit->oracle == SUMMARY_ORACLE_CRASH || culprit->oracle == SUMMARY_ORACLE_HANG) {
        return end ==
               (culprit->oracle == SUMMARY_ORACLE_HANG ? REPRODUCER_HUNG : REPRODUCER_CRASHED);
    }
    return end == REPRODUCER_DONE && culprit_find(culprit, reproducer_result(reproducer)) != NULL;
}

/* Look for a failure where it was. Says why in words. */
static bool look_again(const struct scenario *scenario,
                       const struct report_violation *violation,
                       const char **why)
{
    uint8_t oracle = 0;
    struct tape_header header;
    struct tape_fault fault;
    struct tape tape = {.entries = memory_take(ENTRIES_MAX * sizeof *tape.entries),
                        .capacity = ENTRIES_MAX};
    struct reproducer *reproducer = reproducer_create(scenario);
    bool shows = false;
    *why = "no seed found it, and its tape is not one of this build";
    if (violation->tape[0] == '\0') {
        *why = "no seed found it, and it has no tape";
    } else if (reproducer != NULL &&
               summary_oracle_parse(violation->oracles[0], &oracle) == ERR_OK &&
               tape_read_text(
                   bytes_of_text(violation->tape), catalogue_registry(), &tape, &header, &fault) ==
                   ERR_OK) {
        const struct culprit culprit = culprit_of_old(violation, oracle);
        shows = tape_shows(reproducer, &culprit, &tape);
        *why = shows ? "no seed found it, and its tape shows it"
                     : "no seed found it, and its tape shows it no more";
    }
    if (reproducer != NULL) {
        reproducer_destroy(reproducer);
    }
    free(tape.entries);
    return shows;
}

static struct report_old_failure *add_old(struct baseline *baseline, const struct old_run *old)
{
    struct report_old_failure *failure = &baseline->old[baseline->record.old_count];
    baseline->record.old_count++;
    *failure = (struct report_old_failure){
        .scenario = old->scenario,
        .profile = old->profile,
        .oracle = "",
        .subject = "",
        .message = "",
    };
    return failure;
}

static bool is_accepted_now(const struct report_run *run, const struct report_violation *old)
{
    for (size_t i = 0; i < run->accepted_count && old->cause_or_null != NULL; i++) {
        if ((run->accepted[i].runs > 0 || run->accepted[i].is_of_plan) &&
            cause_covers((struct cause_key){run->accepted[i].cause, ""}, key_of(old))) {
            return true;
        }
    }
    return false;
}

static void follow_violations(struct baseline *baseline,
                              const struct scenario *scenario,
                              const struct old_run *old,
                              const struct report_run *run)
{
    for (size_t i = 0; i < old->violation_count; i++) {
        const struct report_violation *violation = &old->violations[i];
        struct report_old_failure *failure = add_old(baseline, old);
        failure->oracle = violation->oracles[0];
        failure->subject = violation->subject;
        failure->message = violation->message;
        failure->cause_or_null = violation->cause_or_null;
        failure->is_there = find_alike(old, violation, run->violations, run->violation_count) <
                            run->violation_count;
        failure->why = "found again";
        const char *successor = NULL;
        for (size_t k = 0; k < run->violation_count; k++) {
            const char *id = key_of(&run->violations[k]).id;
            failure->is_there |= cause_includes(id, key_of(violation));
            successor = successors_include(old->successors[i], id) ? id : successor;
        }
        if (is_accepted_now(run, violation)) {
            failure->is_there = true;
            failure->why = "found again, and accepted";
        } else if (!failure->is_there && successor != NULL) {
            failure->why = text_format(
                &baseline->session->texts,
                "an earlier release may have given this id to %s; if so, write the baseline again",
                successor);
        } else if (!failure->is_there && scenario == NULL) {
            failure->why = "no seed found it";
        } else if (!failure->is_there) {
            failure->is_there = look_again(scenario, violation, &failure->why);
        }
    }
}

static void
follow_verdict(struct baseline *baseline, const struct old_run *old, const struct report_run *run)
{
    struct report_old_failure *failure = add_old(baseline, old);
    const char *verdict = report_verdict_name(run->verdict);
    failure->is_there = !run->as_expected && strcmp(verdict, old->verdict) == 0;
    failure->why = text_format(&baseline->session->texts,
                               "%s then, %s now, expected %s",
                               old->verdict,
                               verdict,
                               report_verdict_name(run->expected));
}

void baseline_compare(struct baseline *baseline,
                      const struct scenario *scenario,
                      struct report_run *run)
{
    if (!run->as_expected) {
        mark(baseline, run);
    }
    for (size_t i = 0; i < baseline->run_count; i++) {
        struct old_run *old = &baseline->runs[i];
        if (!is_of(old, run) || old->compared) {
            continue;
        }
        old->compared = true;
        if (is_as_expected(old)) {
            continue;
        }
        baseline->record.lacks_causes |= lacks_causes(old);
        follow_violations(baseline, scenario, old, run);
        if (verdict_speaks(old->violation_count, old->verdict)) {
            follow_verdict(baseline, old, run);
        }
    }
}

void baseline_compare_reactions(struct baseline *baseline, const struct report_run *run)
{
    const struct report_checklist *now =
        run->scope_or_null == NULL ? NULL : run->scope_or_null->checklist_or_null;
    for (size_t i = 0; i < baseline->run_count && now != NULL; i++) {
        const char **sentences = NULL;
        const struct old_run *old = &baseline->runs[i];
        const size_t count = is_of(old, run)
                                 ? baseline_reactions_worse(
                                       &baseline->session->texts, old->reactions, now, &sentences)
                                 : 0;
        for (size_t k = 0; k < count; k++) {
            add_worse(baseline, sentences[k]);
        }
    }
}

const struct report_baseline *baseline_record(struct baseline *baseline)
{
    baseline->record.not_run = 0;
    for (size_t i = 0; i < baseline->run_count; i++) {
        baseline->record.not_run += baseline->runs[i].compared ? 0 : 1;
    }
    return &baseline->record;
}

enum status baseline_status(const struct report_run *run)
{
    bool is_known = run->novelty != REPORT_NOVELTY_NEW;
    for (size_t i = 0; i < run->violation_count; i++) {
        is_known = is_known && run->violations[i].novelty != REPORT_NOVELTY_NEW;
    }
    const enum status status = summary_status(run);
    const enum status if_known = run->question_count > 0 ? STATUS_NO_VERDICT : STATUS_OK;
    return status == STATUS_BROKEN && is_known ? if_known : status;
}
