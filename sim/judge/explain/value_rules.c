#include "sim/judge/explain/value_rules.h"

#include "sim/judge/explain/comparison.h"
#include "sim/judge/explain/wording.h"
#include "sim/judge/learn/equalities.h"
#include "sim/os/words.h"

#include <inttypes.h>

static void ask_about_total(struct violations to, const struct measure *measure)
{
    struct text_pool *pool = violations_pool(to);
    const struct tally_reading *reading = &to.tracker->readings[measure->index];
    auto question = wording_ask_count(to.tracker, measure->destination->name, measure->field);
    const int64_t expected = reading->value < reading->least ? reading->least : reading->most;
    question.expected =
        text_format(pool, "%s is %s", totals_describe(pool, measure), fixed_text(pool, expected));
    question.stored = text_format(
        pool, "%s is %s", totals_describe(pool, measure), fixed_text(pool, reading->value));
    violations_ask(to, question);
}

/* A row to which its message has added its amount again is a duplicate. The final comparison would call it a wrong
 * value. */
static void
judge_amounts(struct violations to, const struct stored_row *row, enum audit_topic topic)
{
    const struct expected_write *write = row->expected_or_null;
    uint32_t i = 0;
    while (i < write->field_count && !row_is_added_again(row, i)) {
        i++;
    }
    if (i == write->field_count || write_agrees(write, i, row->values)) {
        return;
    }
    const struct decoded_field *wanted = &write->fields[i];
    const char *name = violations_text(to, wanted->name);
    const bool is_exact =
        reference_forbids_duplicates(to.tracker->reference, write->kind->destination->name);
    if (topic != (is_exact ? AUDIT_EXCESSES : AUDIT_VALUES)) {
        return;
    }
    /* At-least-once allows a duplicate, but no reader can take one out of a sum. A 1 may count attempts. */
    if (!is_exact || (write->rules[i] == FIELD_CONSTANT && words_equal(wanted->text, "1"))) {
        const struct difference difference = {.kind = DIFFERENCE_VALUE,
                                              .stored = row,
                                              .expected = write_values(write),
                                              .field = *wanted};
        violations_ask(to, wording_ask(to.tracker, &difference, ASK_COUNTS_TWICE));
    } else {
        violations_add(to,
                       violations_flaw(FINDING_DUPLICATE, AUDIT_FLAW_COUNTED_TWICE, row),
                       "for {record}, %s in %s is \"%s\"; without faults it is \"%s\"",
                       name,
                       violations_name(to, row->version->output),
                       violations_shown(to, row_find_or_null(row->values, wanted->id, i)->text),
                       violations_shown(to, wanted->text));
    }
}

/* No twin has the run's random ids, so only the run itself shows whether its writes agree in them. An event that
 * is published twice has two ids and offsets. */
static void judge_equalities(struct violations to, record_id record)
{
    const struct observed_message *message = &to.tracker->run->messages[record];
    const bool is_due =
        message->is_released && !message->is_repeated && tracker_is_ordinary(to.tracker, record);
    for (auto equality = to.tracker->reference->samples[message->sample].equalities;
         equality != NULL && is_due;
         equality = equality->next) {
        auto row = equalities_find_dangling(equality, to.tracker->state.rows[record]);
        if (row == NULL) {
            continue;
        }
        const struct equality_end own =
            row->expected_or_null == equality->value.write ? equality->value : equality->holder;
        const struct equality_end other =
            own.write == equality->value.write ? equality->holder : equality->value;
        const char *text = text_format(violations_pool(to),
                                       "%s in %s differs from %s in %s",
                                       violations_text(to, own.field->name),
                                       violations_name(to, row->version->output),
                                       violations_text(to, other.field->name),
                                       violations_name(to, other.write->kind->destination->name));
        if (equality->is_time) {
            violations_note(
                to, text_format(violations_pool(to), "after a second attempt, the time %s", text));
        } else {
            violations_add(to,
                           violations_flaw(FINDING_CORRUPT, AUDIT_FLAW_WRONG_VALUE, row),
                           "for {record}, %s; without faults they agree",
                           text);
        }
    }
}

static void judge_rows(struct violations to, enum audit_topic topic)
{
    const struct tracker *tracker = to.tracker;
    for (record_id id = 1; !tracker->has_other_values && id <= tracker->run->message_count; id++) {
        for (auto row = tracker->state.rows[id]; row != NULL; row = row->next) {
            const struct expected_write *write = row->expected_or_null;
            const bool is_required = write != NULL && write->role == ROLE_REQUIRED &&
                                     row->placement != PLACEMENT_MISROUTED;
            if (is_required && tracker_is_final(tracker, row) &&
                tracker_is_entity_settled(tracker, id)) {
                judge_amounts(to, row, topic);
            }
        }
    }
}

void value_rules_judge_excesses(struct violations to)
{
    const struct measure *measure = tracker_first_excess(to.tracker);
    if (measure != NULL && measure->may_count_attempts) {
        ask_about_total(to, measure);
    } else if (measure != NULL) {
        violations_report_total(
            to,
            measure,
            (struct violation){.class = FINDING_DUPLICATE, .subject = AUDIT_FLAW_COUNTED_TWICE});
    }
    for (record_id id = 1; id <= to.tracker->run->message_count; id++) {
        const struct tracked_message *tracked = &to.tracker->messages[id];
        if (tracked->repeat_or_null != NULL && !tracked->is_repeat_reported) {
            violations_add(to,
                           violations_flaw(FINDING_DUPLICATE,
                                           AUDIT_FLAW_COUNTED_TWICE,
                                           tracked->repeat_or_null),
                           "{record} is %" PRIu32 " times in %s",
                           tracked->repeat_count,
                           violations_name(to, tracked->repeat_or_null->version->output));
        }
    }
    judge_rows(to, AUDIT_EXCESSES);
}

static void note_dead_letters(struct violations to)
{
    const char *last = "";
    for (record_id id = 1; id <= to.tracker->run->message_count; id++) {
        struct dead_letters letters = tracker_dead_letters(to.tracker, id, false);
        letters.must_be_declared = letters.reference->flags.dead_letters != NULL;
        for (auto row = letters.rows; row != NULL && to.tracker->messages[id].is_dead_letter;
             row = row->next) {
            if (dead_letters_include(&letters, row) && strcmp(row->version->location, last) != 0) {
                last = row->version->location;
                violations_note(to,
                                text_format(violations_pool(to),
                                            "rows went to %s, and count as kept dead letters",
                                            wording_place(to.tracker, row->version)));
            }
        }
    }
}

static void compare_final_state(struct violations to)
{
    observed_check(to.tracker->run);
    auto comparison = comparison_make(to.tracker, to.twins_or_null, COMPARE_FOR_FINDINGS);
    to.remarks->has_judged_values = true;
    to.remarks->awaits_twin = comparison.awaits_twin;
    to.remarks->difference_or_null = comparison.finding_or_null;
    to.remarks->differences = comparison.differences;
    if (comparison.finding_or_null != NULL) {
        wording_report(to, comparison.finding_or_null);
    }
}

/* Whether the worker has added the amounts up itself, as against storing a row for each. */
static bool is_sum_in_place(const struct measure *measure)
{
    return measure->kind == MEASURE_SUM
               ? measure->is_added_up
               : measure->kind == MEASURE_PEAK || measure->kind == MEASURE_PLACE;
}

static void ask_about_repeat(struct violations to,
                             const struct reference_output *destination,
                             const struct stored_row *row,
                             const char *stored)
{
    struct report_question question = *destination->question_of_repeat_or_null;
    question.stored = stored;
    question.record = row->record;
    question.position = row->version->written_at;
    violations_ask(to, question);
}

/* Rows that name no message can only be counted. */
static void ask_about_repeats(struct violations to)
{
    struct text_pool *pool = violations_pool(to);
    const struct tracker *tracker = to.tracker;
    for (auto kind = tracker->reference->kinds; kind != NULL; kind = kind->next) {
        const struct stored_row *repeat = tracker->repeats[kind->index];
        if (repeat != NULL && kind->destination->question_of_repeat_or_null != NULL) {
            ask_about_repeat(to, kind->destination, repeat, wording_write(tracker, repeat));
        }
    }
    for (auto measure = tracker->reference->totals->measures; measure != NULL;
         measure = measure->next) {
        if (measure->kind == MEASURE_ROWS && tracker->verdicts[measure->index] == TALLY_EXCESS &&
            measure->destination->question_of_repeat_or_null != NULL) {
            const struct tally_reading *reading = &tracker->readings[measure->index];
            ask_about_repeat(to,
                             measure->destination,
                             &(struct stored_row){.version = reading->last_or_null},
                             text_format(pool,
                                         "%s rows, where these messages make %s without faults",
                                         fixed_text(pool, reading->value),
                                         fixed_text(pool, reading->most)));
        }
    }
}

void value_rules_judge(struct violations to)
{
    const struct measure *excess = tracker_first_total(to.tracker, TALLY_EXCESS);
    const struct measure *wrong = tracker_first_total(to.tracker, TALLY_WRONG);
    judge_rows(to, AUDIT_VALUES);
    compare_final_state(to);
    for (record_id id = 1; !to.tracker->has_other_values && id <= to.tracker->run->message_count;
         id++) {
        judge_equalities(to, id);
    }
    if (wrong != NULL && excess == NULL && tracker_first_total(to.tracker, TALLY_SHORT) == NULL) {
        violations_report_total(
            to,
            wrong,
            (struct violation){.class = FINDING_CORRUPT, .subject = AUDIT_FLAW_WRONG_TOTAL});
    }
    /* At-least-once allows a duplicate, but no reader can take one out of a sum. Further rows are only duplicates. */
    const struct reference *reference = to.tracker->reference;
    for (auto measure = reference->totals->measures; measure != NULL; measure = measure->next) {
        if (to.tracker->verdicts[measure->index] == TALLY_EXCESS && is_sum_in_place(measure) &&
            !reference_forbids_duplicates(reference, measure->destination->name)) {
            ask_about_total(to, measure);
        }
    }
    ask_about_repeats(to);
    note_dead_letters(to);
}
