#include "sim/sweep/run_records.h"

#include "reports/findings.h"
#include "reports/upgrade.h"
#include "sim/sweep/failures.h"
#include "sim/sweep/inputs.h"
#include "sim/sweep/summary.h"

#include <string.h>

#define SHARDS_MAX 65536u

enum report_verdict run_record_verdict(struct json_input *input, json_t *object, const char *key)
{
    const char *name = json_input_text(input, object, key);
    /* Served runs cannot be merged into a "holds". */
    for (int i = 0; i < REPORT_NO_VIOLATION; i++) {
        if (strcmp(name, report_verdict_name((enum report_verdict)i)) == 0) {
            return (enum report_verdict)i;
        }
    }
    json_input_complain(input, key, "holds, fails, refused, inconclusive or untested");
    return REPORT_UNTESTED;
}

uint8_t run_record_subject_kind(const char *subject)
{
    static const struct {
        const char *start;
        enum subject_kind kind;
    } kinds[] = {
        {"record ", SUBJECT_RECORD},
        {"identity ", SUBJECT_IDENTITY},
        {"checkpoint ", SUBJECT_CHECKPOINT},
        {"effect ", SUBJECT_EFFECT},
        {"lane ", SUBJECT_LANE},
        {"the job", SUBJECT_JOB},
    };
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (strncmp(subject, kinds[i].start, strlen(kinds[i].start)) == 0) {
            return (uint8_t)kinds[i].kind;
        }
    }
    return SUBJECT_NONE;
}

static const char *optional_text(struct json_input *input, json_t *object, const char *key)
{
    return json_object_get(object, key) == NULL ? NULL : json_input_text(input, object, key);
}

static const char *const *
optional_texts(struct json_input *input, json_t *object, const char *key, size_t *count)
{
    *count = 0;
    return json_object_get(object, key) == NULL ? NULL
                                                : json_input_texts(input, object, key, count);
}

static struct report_source read_source(struct json_input *input, json_t *place)
{
    struct report_source source = {.file = json_input_text(input, place, "file")};
    source.first = (uint32_t)json_input_number(input, place, "first_line");
    source.last = (uint32_t)json_input_number(input, place, "last_line");
    source.words = json_input_text(input, place, "text");
    return source;
}

const struct report_source *
run_record_sources(struct json_input *input, json_t *object, const char *key, size_t *count)
{
    *count = 0;
    if (json_object_get(object, key) == NULL) {
        return NULL;
    }
    json_t *list = json_input_list(input, object, key);
    *count = json_array_size(list);
    struct report_source *sources = text_memory(input->texts, *count + 1, sizeof *sources);
    for (size_t i = 0; i < *count; i++) {
        sources[i] = read_source(input, json_array_get(list, i));
    }
    return sources;
}

/* Together with those of earlier shards. */
static const char *
read_triggers(struct json_input *input, json_t *object, const char *earlier_or_null)
{
    struct triggers triggers = {""};
    size_t count = 0;
    const char *const *names = optional_texts(input, object, "triggers", &count);
    triggers_add(&triggers, earlier_or_null == NULL ? "" : earlier_or_null);
    for (size_t i = 0; i < count && !input->failed; i++) {
        if (!triggers_are_valid(bytes_of_text(names[i]))) {
            json_input_complain(input, "triggers", "names of triggers");
            return NULL;
        }
        triggers_add(&triggers, names[i]);
    }
    return triggers_text_or_null(input->texts, &triggers);
}

void run_record_cause(struct json_input *input, json_t *object, struct report_violation *violation)
{
    violation->cause_or_null = optional_text(input, object, "finding");
    if (violation->cause_or_null == NULL) {
        return;
    }
    const uint64_t severity = json_input_number(input, object, "severity");
    violation->severity = (uint32_t)severity;
    violation->triggers_or_null = read_triggers(input, object, NULL);
    violation->runs = json_input_number(input, object, "runs");
    if (violation->cause_or_null[0] == '\0' || strlen(violation->cause_or_null) >= CAUSE_ID_SIZE) {
        json_input_complain(input, "finding", "the id of a finding");
    } else if (severity > SEVERITY_OTHER) {
        json_input_complain(input, "severity", "a severity of this version");
    }
}

void run_record_accepted(struct json_input *input,
                         json_t *object,
                         struct summary *summary,
                         struct report_run *run)
{
    if (json_object_get(object, "accepted") == NULL) {
        return;
    }
    json_t *list = json_input_list(input, object, "accepted");
    summary->accepted_runs = json_input_number(input, object, "accepted_runs");
    summary->cut_short = json_input_number(input, object, "cut_short");
    struct report_accepted *all =
        text_memory(input->texts, run->accepted_count + json_array_size(list) + 1, sizeof *all);
    for (size_t i = 0; i < run->accepted_count; i++) {
        all[i] = run->accepted[i];
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        const char *cause = json_input_text(input, item, "finding");
        const uint64_t runs = json_input_number(input, item, "runs");
        const uint64_t seed = json_input_number(input, item, "first_seed");
        size_t at = 0;
        while (at < run->accepted_count && strcmp(all[at].cause, cause) != 0) {
            at++;
        }
        run->accepted_count += at == run->accepted_count ? 1 : 0;
        all[at].cause = cause;
        all[at].reason = json_input_text(input, item, "reason");
        if (all[at].runs == 0 || (runs > 0 && seed < all[at].first_seed)) {
            all[at].first_seed = seed;
        }
        all[at].runs += runs;
        all[at].triggers_or_null = read_triggers(input, item, all[at].triggers_or_null);
        all[at].is_narrow = json_is_true(json_object_get(item, "lists_triggers"));
        all[at].is_of_plan |= json_is_true(json_object_get(item, "in_plan"));
        all[at].is_answer |= json_is_true(json_object_get(item, "answers"));
    }
    run->accepted = all;
}

static const struct report_outline *read_outline(struct json_input *input, json_t *object)
{
    struct report_outline *outline = text_memory(input->texts, 1, sizeof *outline);
    json_t *list = json_input_list(input, object, "steps");
    struct report_step *steps = text_memory(input->texts, json_array_size(list) + 1, sizeof *steps);
    for (size_t i = 0; i < json_array_size(list); i++) {
        steps[i].time_ms = json_input_number(input, json_array_get(list, i), "time_ms");
        steps[i].text = json_input_text(input, json_array_get(list, i), "text");
        steps[i].rank = (uint32_t)json_input_number(input, json_array_get(list, i), "rank");
    }
    outline->steps = steps;
    outline->step_count = json_array_size(list);
    outline->steps_in_chain = (size_t)json_input_number(input, object, "steps_in_chain");
    outline->message = optional_text(input, object, "message");
    outline->call = optional_text(input, object, "call");
    outline->timing = optional_text(input, object, "timing");
    outline->stack = optional_texts(input, object, "stack", &outline->stack_count);
    return outline;
}

static void
read_assumptions(struct json_input *input, json_t *object, struct report_violation *violation)
{
    json_t *list = json_object_get(object, "assumptions") == NULL
                       ? NULL
                       : json_input_list(input, object, "assumptions");
    struct report_assumption *all =
        text_memory(input->texts, json_array_size(list) + 1, sizeof *all);
    for (size_t i = 0; i < json_array_size(list); i++) {
        all[i].clause = json_input_text(input, json_array_get(list, i), "clause");
        all[i].text = json_input_text(input, json_array_get(list, i), "text");
    }
    violation->assumptions = all;
    violation->assumption_count = json_array_size(list);
}

static struct report_premises read_premises(struct json_input *input, json_t *object)
{
    struct report_premises premises = {0};
    premises.names = optional_texts(input, object, "facts", &premises.count);
    premises.record = (uint32_t)json_input_number(input, object, "record");
    premises.request = (uint32_t)json_input_number(input, object, "request");
    premises.position = (uint32_t)json_input_number(input, object, "position");
    premises.end = (uint32_t)json_input_number(input, object, "end");
    return premises;
}

static void
read_detail(struct json_input *input, json_t *detail, struct report_violation *violation)
{
    violation->known = optional_texts(input, detail, "known_bug", &violation->known_count);
    violation->accept_or_null = optional_text(input, detail, "accept");
    violation->replaces_or_null = optional_text(input, detail, "replaces");
    violation->blame = report_blame_named(optional_text(input, detail, "blame"));
    json_t *compared = json_object_get(detail, "change");
    if (json_is_object(compared)) {
        struct report_change *change = text_memory(input->texts, 1, sizeof *change);
        *change = (struct report_change){json_is_true(json_object_get(compared, "in_base")),
                                         optional_text(input, compared, "base_event"),
                                         optional_text(input, compared, "new_event"),
                                         optional_text(input, compared, "lines")};
        change->before = change->after == NULL ? NULL : change->before;
        violation->change_or_null = change;
    }
    violation->decisive = json_input_text(input, detail, "decisive");
    violation->command = json_input_text(input, detail, "command");
    violation->deviations_found = (uint32_t)json_input_number(input, detail, "deviations_found");
    violation->chain = optional_texts(input, detail, "chain", &violation->chain_count);
    violation->run_or_null = optional_text(input, detail, "run");
    violation->chain_of_or_null = optional_text(input, detail, "chain_of");
    violation->class_or_null = optional_text(input, detail, "class");
    violation->settings_or_null = optional_text(input, detail, "settings");
    violation->notes = optional_texts(input, detail, "notes", &violation->note_count);
    violation->exception = optional_texts(input, detail, "exception", &violation->exception_count);
    violation->stack = optional_texts(input, detail, "stack", &violation->stack_count);
    violation->harm_or_null = optional_text(input, detail, "call");
    struct report_summary *summary = &violation->summary;
    summary->title = optional_text(input, detail, "title");
    summary->title = summary->title != NULL && summary->title[0] == '\0' ? NULL : summary->title;
    summary->why = optional_text(input, detail, "why");
    summary->remedy = optional_text(input, detail, "remedy");
    summary->row = optional_text(input, detail, "row");
    summary->logged = optional_text(input, detail, "logged");
    summary->needs = optional_text(input, detail, "needs");
    summary->parting = optional_text(input, detail, "first_difference");
    summary->library = optional_text(input, detail, "library");
    summary->expected = optional_text(input, detail, "expected_row");
    summary->stored = optional_text(input, detail, "stored_row");
    json_t *premises = json_object_get(detail, "premises");
    if (premises != NULL) {
        summary->premises = read_premises(input, premises);
    }
    json_t *outline = json_object_get(detail, "outline");
    violation->outline_or_null = outline == NULL ? NULL : read_outline(input, outline);
    summary->history = optional_texts(input, detail, "key_history", &summary->history_count);
    summary->is_injected = json_is_true(json_object_get(detail, "after_injected_error"));
    json_t *place = json_object_get(detail, "source");
    if (place != NULL) {
        struct report_source *source = text_memory(input->texts, 1, sizeof *source);
        *source = read_source(input, place);
        violation->source_or_null = source;
    }
    violation->related = run_record_sources(input, detail, "related", &violation->related_count);
    violation->suspects =
        run_record_sources(input, detail, "ran_only_here", &violation->suspect_count);
    violation->choice_count = failures_choices(input->texts, violation->tape, &violation->choices);
}

/* A result of up to 0.11 has only the words. */
static struct report_violation read_question(struct json_input *input, json_t *item)
{
    struct report_violation question = report_of_question(
        input->texts,
        &(struct report_question){.id = json_input_text(input, item, "question"),
                                  .text = json_input_text(input, item, "text"),
                                  .expected = optional_text(input, item, "expected"),
                                  .stored = optional_text(input, item, "stored"),
                                  .remedy = optional_text(input, item, "remedy"),
                                  .triggers = read_triggers(input, item, NULL)});
    if (json_object_get(item, "details") != NULL) {
        question.seed = json_input_number(input, item, "seed");
        question.tape = json_input_text(input, item, "tape");
        question.deviations = (uint32_t)json_input_number(input, item, "deviations");
        read_detail(input, json_input_object(input, item, "details"), &question);
    }
    question.summary.title = question.message;
    if (strchr(question.cause_or_null, '/') == NULL) {
        json_input_complain(input, "question", "an id");
    } else if (question.message[0] == '\0') {
        json_input_complain(input, "text", "a question");
    }
    return question;
}

void run_record_questions(struct json_input *input, json_t *object, struct report_run *run)
{
    json_t *list = json_object_get(object, "questions") == NULL
                       ? NULL
                       : json_input_list(input, object, "questions");
    struct report_violation *all =
        text_memory(input->texts, run->question_count + json_array_size(list) + 1, sizeof *all);
    for (size_t i = 0; i < run->question_count; i++) {
        all[i] = run->questions[i];
    }
    run->questions = all;
    for (size_t i = 0; i < json_array_size(list) && !input->failed; i++) {
        json_t *item = json_array_get(list, i);
        all[run->question_count] = read_question(input, item);
        struct report_violation *kept = all;
        while (strcmp(kept->cause_or_null, all[run->question_count].cause_or_null) != 0) {
            kept++;
        }
        run->question_count += kept == all + run->question_count ? 1 : 0;
        kept->triggers_or_null = read_triggers(input, item, kept->triggers_or_null);
        if (kept->triggers_or_null != NULL && kept->accept_or_null != NULL) {
            kept->accept_or_null =
                accepted_widen(input->texts, kept->accept_or_null, kept->triggers_or_null);
        }
    }
}

void run_record_violation(struct json_input *input,
                          json_t *object,
                          json_t *detail,
                          struct report_violation *violation)
{
    violation->oracles = json_input_texts(input, object, "oracles", &violation->oracle_count);
    violation->subject = json_input_text(input, object, "subject");
    violation->seed = json_input_number(input, object, "seed");
    violation->tape = json_input_text(input, object, "tape");
    violation->deviations = (uint32_t)json_input_number(input, object, "deviations");
    violation->message = json_input_text(input, object, "message");
    run_record_cause(input, object, violation);
    read_detail(input, detail, violation);
    read_assumptions(input, object, violation);
    violation->is_unconfirmed = json_is_true(json_object_get(object, "unconfirmed"));
    uint8_t oracle = 0;
    violation->is_of_plan =
        violation->oracle_count > 0 && strcmp(violation->oracles[0], REPORT_ORACLE_PLAN) == 0;
    if (violation->oracle_count == 0 ||
        (!violation->is_of_plan &&
         summary_oracle_parse(violation->oracles[0], &oracle) != ERR_OK)) {
        json_input_complain(input, "oracles", "names of oracles of this version");
    }
}

uint32_t run_record_kinds(struct json_input *input, json_t *list, struct summary *summary)
{
    uint32_t kinds = 0;
    size_t i = 0;
    json_t *item = NULL;
    json_array_foreach(list, i, item)
    {
        enum fault_kind kind = FAULT_NONE;
        const char *name = json_input_text(input, item, "name");
        if (fault_kind_parse(bytes_of_text(name), &kind) != ERR_OK) {
            json_input_complain(input, "kinds", "names of fault kinds of this version");
            break;
        }
        kinds |= UINT32_C(1) << kind;
        summary->kind_runs[kind] += json_input_number(input, item, "count");
    }
    return kinds;
}

void run_record_violating(struct json_input *input,
                          json_t *evidence,
                          uint64_t counts[SUMMARY_ORACLE_COUNT])
{
    json_t *list = json_input_list(input, evidence, "violating_by");
    for (size_t i = 0; i < json_array_size(list); i++) {
        uint8_t oracle = 0;
        json_t *item = json_array_get(list, i);
        if (summary_oracle_parse(json_input_text(input, item, "name"), &oracle) == ERR_OK) {
            counts[oracle] += json_input_number(input, item, "count");
        }
    }
}

/* What one shard could not ensure, the whole has not ensured. */
static void add_state(struct json_input *input, json_t *item, struct report_condition *condition)
{
    const char *state = json_input_text(input, item, "state");
    const bool is_ensured = strcmp(state, "not ensured") != 0;
    if (is_ensured && strcmp(state, "assumed") != 0 && strcmp(state, "lifted") != 0) {
        json_input_complain(input, "state", "assumed, lifted or not ensured");
    }
    if (condition->state == NULL || !is_ensured) {
        condition->state = state;
    }
    condition->is_exception = json_is_true(json_object_get(item, "exception"));
    const char *breach = optional_text(input, item, "breach");
    if (breach != NULL) {
        const char *known = condition->breach_or_null;
        condition->breach_or_null = known != NULL && strcmp(known, breach) < 0 ? known : breach;
        condition->breach_runs += json_input_number(input, item, "breach_runs");
    }
}

/* Sum the counts of conditions by name. */
static void add_conditions(struct json_input *input, json_t *list, struct report_run *run)
{
    struct report_condition *all =
        text_memory(input->texts, run->condition_count + json_array_size(list) + 1, sizeof *all);
    for (size_t i = 0; i < run->condition_count; i++) {
        all[i] = run->conditions[i];
    }
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        const char *name = json_input_text(input, item, "name");
        size_t at = 0;
        while (at < run->condition_count && strcmp(all[at].name, name) != 0) {
            at++;
        }
        run->condition_count += at == run->condition_count ? 1 : 0;
        all[at].name = name;
        all[at].sentence = json_input_text(input, item, "sentence");
        add_state(input, item, &all[at]);
        all[at].runs += json_input_number(input, item, "runs");
        all[at].stops += json_input_number(input, item, "stops");
    }
    run->conditions = all;
}

void run_record_scope(struct json_input *input,
                      json_t *evidence,
                      struct summary *summary,
                      struct summary_demand *demand,
                      struct report_run *run)
{
    inputs_join(input, evidence, &run->inputs_or_null);
    if (json_object_get(evidence, "conditions") != NULL) {
        add_conditions(input, json_input_list(input, evidence, "conditions"), run);
    }
    if (json_object_get(evidence, "doubt") != NULL) {
        run->doubt_or_null = json_input_text(input, evidence, "doubt");
    }
    if (json_object_get(evidence, "inputs") == NULL) {
        return;
    }
    run->not_judged = json_input_texts(input, evidence, "not_judged", &run->not_judged_count);
    run_record_violating(input, evidence, summary->violating_by);
    summary->idle += json_input_number(input, evidence, "idle");
    demand->optional_kinds = (uint32_t)json_input_number(input, evidence, "optional_kinds");
}

bool run_record_shard(struct json_input *input,
                      json_t *evidence,
                      struct run_shards *shards,
                      struct report_run *run)
{
    const uint64_t index = json_input_number(input, evidence, "shard");
    const uint64_t count = json_input_number(input, evidence, "shards");
    if (index < 1 || index > count || count > SHARDS_MAX ||
        (shards->seen_count > 0 && count != run->shard_count)) {
        json_input_complain(input, "shard", "one of the same number of shards in all files");
        return false;
    }
    if (shards->seen_count == 0) {
        shards->seen = text_memory(input->texts, (size_t)count + 1, sizeof *shards->seen);
        run->shard_count = (uint32_t)count;
    }
    if (shards->seen[index]) {
        json_input_complain(input, "shard", "each shard once");
        return false;
    }
    shards->seen[index] = true;
    shards->seen_count++;
    return true;
}

/* All shards list the same marks in the same order. */
void run_record_marks(struct json_input *input, json_t *evidence, struct run_shards *shards)
{
    json_t *list = json_input_list(input, evidence, "marks");
    const size_t count = json_array_size(list);
    if (shards->marks == NULL) {
        shards->marks = text_memory(input->texts, count + 1, sizeof *shards->marks);
        shards->mark_count = count;
    }
    for (size_t i = 0; i < count && i < shards->mark_count; i++) {
        json_t *item = json_array_get(list, i);
        shards->marks[i].name = json_input_text(input, item, "name");
        shards->marks[i].count += json_input_number(input, item, "count");
        shards->marks[i].wanted = json_input_number(input, item, "wanted");
    }
}
