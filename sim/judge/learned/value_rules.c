#include "sim/judge/learned/value_rules.h"

#include "sim/judge/contents/names.h"
#include "sim/judge/final/comparison.h"
#include "sim/judge/final/wording.h"
#include "sim/judge/learned/areas.h"
#include "sim/judge/learned/ties.h"
#include "sim/os/words.h"

#include <inttypes.h>

static void ask_about_total(struct violations to, const struct measure *measure)
{
    struct text_pool *pool = violations_pool(to);
    const struct tally_reading *reading = &to.account->readings[measure->index];
    struct report_question question =
        wording_ask_count(to.account, measure->family->name, measure->field);
    const int64_t expected = reading->value < reading->least ? reading->least : reading->most;
    question.expected = text_format(
        pool, "%s is %s", totals_describe(pool, measure), part_number_text(pool, expected));
    question.stored = text_format(
        pool, "%s is %s", totals_describe(pool, measure), part_number_text(pool, reading->value));
    violations_ask(to, question);
}

/* A row to which its message has added its amount again is a duplicate. The final comparison would call it a wrong
 * value. */
static void judge_amounts(struct violations to, const struct copy *copy, enum audit_topic topic)
{
    const struct effect *effect = copy->effect_or_null;
    uint32_t i = 0;
    while (i < effect->field_count && !copy_is_added_again(copy, i)) {
        i++;
    }
    if (i == effect->field_count || effect_agrees(effect, i, copy->part)) {
        return;
    }
    const struct part_field *wanted = &effect->fields[i];
    const char *name = violations_shown(to, bytes_of_text(wanted->name));
    const bool is_exact =
        reference_forbids_duplicates(to.account->reference, effect->kind->family->name);
    if (topic != (is_exact ? AUDIT_EXCESSES : AUDIT_VALUES)) {
        return;
    }
    /* At-least-once allows a copy, but no reader can take one out of a sum. A 1 may count attempts. */
    if (!is_exact || (effect->rules[i] == FIELD_CONSTANT && words_equal(wanted->text, "1"))) {
        const struct difference difference = {
            .kind = DIFFERENCE_VALUE,
            .stored = copy,
            .expected = {.fields = effect->fields, .count = effect->field_count},
            .field = *wanted};
        violations_ask(to, wording_ask(to.account, &difference, ROW_EXCUSE_MAY_COUNT_DELIVERIES));
    } else {
        violations_add(to,
                       violations_flaw(FINDING_DUPLICATE, AUDIT_FLAW_COUNTED_TWICE, copy),
                       "for {record}, %s in %s is \"%s\"; without faults it is \"%s\"",
                       name,
                       violations_name(to, copy->holding->output),
                       violations_shown(to, part_find_or_null(copy->part, wanted->id, i)->text),
                       violations_shown(to, wanted->text));
    }
}

/* No twin has the run's random ids, so only the run itself shows whether its effects agree in them. An event that
 * is published twice has two ids and offsets. */
static void judge_ties(struct violations to, record_id record)
{
    const struct held_message *message = &to.account->run->messages[record];
    const bool is_due =
        message->is_released && !message->is_repeated && account_is_ordinary(to.account, record);
    for (const struct tie *tie = to.account->reference->samples[message->sample].ties;
         tie != NULL && is_due;
         tie = tie->next) {
        const struct copy *copy = ties_find_dangling(tie, to.account->lines[record].copies);
        if (copy == NULL) {
            continue;
        }
        const struct tie_end own =
            copy->effect_or_null == tie->value.effect ? tie->value : tie->holder;
        const struct tie_end other = own.effect == tie->value.effect ? tie->holder : tie->value;
        const char *text = text_format(violations_pool(to),
                                       "%s in %s differs from %s in %s",
                                       violations_shown(to, bytes_of_text(own.field->name)),
                                       violations_name(to, copy->holding->output),
                                       violations_shown(to, bytes_of_text(other.field->name)),
                                       violations_name(to, other.effect->kind->family->name));
        if (tie->is_time) {
            violations_note(
                to, text_format(violations_pool(to), "after a second attempt, the time %s", text));
        } else {
            violations_add(to,
                           violations_flaw(FINDING_CORRUPT, AUDIT_FLAW_WRONG_VALUE, copy),
                           "for {record}, %s; without faults they agree",
                           text);
        }
    }
}

static void judge_copies(struct violations to, enum audit_topic topic)
{
    const struct account *account = to.account;
    for (record_id id = 1; !account->has_other_values && id <= account->run->message_count; id++) {
        for (const struct copy *copy = account->lines[id].copies; copy != NULL; copy = copy->next) {
            const struct effect *effect = copy->effect_or_null;
            if (effect != NULL && effect->role == EFFECT_OWED && account_is_final(account, copy) &&
                copy->placement != PLACEMENT_MISROUTED && account_is_entity_settled(account, id)) {
                judge_amounts(to, copy, topic);
            }
        }
    }
}

void value_rules_judge_excesses(struct violations to)
{
    const struct measure *measure = violations_first_excess(to.account);
    if (measure != NULL && measure->may_count_attempts) {
        ask_about_total(to, measure);
    } else if (measure != NULL) {
        violations_report_total(
            to,
            measure,
            (struct violation){.class = FINDING_DUPLICATE, .subject = AUDIT_FLAW_COUNTED_TWICE});
    }
    for (record_id id = 1; id <= to.account->run->message_count; id++) {
        const struct account_line *line = &to.account->lines[id];
        if (line->repeat_or_null != NULL && !line->is_repeat_reported) {
            violations_add(
                to,
                violations_flaw(FINDING_DUPLICATE, AUDIT_FLAW_COUNTED_TWICE, line->repeat_or_null),
                "{record} is %" PRIu32 " times in %s",
                line->repeat_count,
                violations_name(to, line->repeat_or_null->holding->output));
        }
    }
    judge_copies(to, AUDIT_EXCESSES);
}

static void note_letters(struct violations to)
{
    const struct reference *reference = to.account->reference;
    const char *last = "";
    for (record_id id = 1; id <= to.account->run->message_count; id++) {
        const struct account_line *line = &to.account->lines[id];
        for (const struct copy *copy = line->copies; copy != NULL && line->is_dead_letter;
             copy = copy->next) {
            if (copy->placement == PLACEMENT_LETTER && !copy->holding->is_gone &&
                strcmp(copy->holding->area, last) != 0 &&
                (reference->flags.dead_letters == NULL ||
                 areas_are_for_letters(reference, copy->holding))) {
                last = copy->holding->area;
                violations_note(to,
                                text_format(violations_pool(to),
                                            "rows went to %s, and count as kept dead letters",
                                            wording_place(to.account, copy->holding)));
            }
        }
    }
}

static void compare_final_state(struct violations to)
{
    holdings_check(to.account->run);
    const struct comparison comparison =
        comparison_make(to.account, to.twins_or_null, COMPARE_FOR_FINDINGS);
    to.remarks->has_judged_values = true;
    to.remarks->awaits_twin = comparison.awaits_twin;
    to.remarks->difference_or_null = comparison.finding_or_null;
    if (comparison.finding_or_null != NULL) {
        wording_report(to, comparison.finding_or_null);
    }
}

/* Whether the worker has added the amounts up itself, as against storing a row for each. */
static bool is_sum_in_place(const struct measure *measure)
{
    return measure->kind == MEASURE_PEAK || measure->kind == MEASURE_PLACE ||
           (measure->kind == MEASURE_SUM && measure->is_added_up);
}

static void
ask_about_repeat(struct violations to, const struct reference_output *family, const char *stored)
{
    struct report_question question = *family->question_of_repeat_or_null;
    question.stored = stored;
    violations_ask(to, question);
}

/* Rows that name no message can only be counted. */
static void ask_about_repeats(struct violations to)
{
    struct text_pool *pool = violations_pool(to);
    const struct account *account = to.account;
    for (const struct effect_kind *kind = account->reference->kinds; kind != NULL;
         kind = kind->next) {
        const struct copy *repeat = account->repeats[kind->index];
        if (repeat != NULL && kind->family->question_of_repeat_or_null != NULL) {
            ask_about_repeat(to, kind->family, text_copy(pool, repeat->holding->parts.whole));
        }
    }
    for (const struct measure *measure = account->reference->totals->measures; measure != NULL;
         measure = measure->next) {
        if (measure->kind == MEASURE_ROWS && account->verdicts[measure->index] == TALLY_EXCESS &&
            measure->family->question_of_repeat_or_null != NULL) {
            const struct tally_reading *reading = &account->readings[measure->index];
            ask_about_repeat(to,
                             measure->family,
                             text_format(pool,
                                         "%s rows, where these messages make %s without faults",
                                         part_number_text(pool, reading->value),
                                         part_number_text(pool, reading->most)));
        }
    }
}

void value_rules_judge(struct violations to)
{
    const struct measure *excess = violations_first_total(to.account, TALLY_EXCESS);
    const struct measure *wrong = violations_first_total(to.account, TALLY_WRONG);
    judge_copies(to, AUDIT_VALUES);
    compare_final_state(to);
    for (record_id id = 1; !to.account->has_other_values && id <= to.account->run->message_count;
         id++) {
        judge_ties(to, id);
    }
    if (wrong != NULL && excess == NULL &&
        violations_first_total(to.account, TALLY_SHORT) == NULL) {
        violations_report_total(
            to,
            wrong,
            (struct violation){.class = FINDING_CORRUPT, .subject = AUDIT_FLAW_WRONG_TOTAL});
    }
    /* At-least-once allows a copy, but no reader can take one out of a sum. Further rows are only copies. */
    const struct reference *reference = to.account->reference;
    for (const struct measure *measure = reference->totals->measures; measure != NULL;
         measure = measure->next) {
        if (to.account->verdicts[measure->index] == TALLY_EXCESS && is_sum_in_place(measure) &&
            !reference_forbids_duplicates(reference, measure->family->name)) {
            ask_about_total(to, measure);
        }
    }
    ask_about_repeats(to);
    note_letters(to);
}
