#include "sim/judge/learned/violations.h"

#include "sim/judge/learned/key_rules.h"
#include "sim/judge/learned/value_rules.h"
#include "sim/os/words.h"

#include <stdarg.h>
#include <stdio.h>

#define SHOWN_SIZE 28u /* of a value; a finding's message is short */

struct text_pool *violations_pool(struct violations to)
{
    return &to.account->run->pool;
}

void violations_add(struct violations to, struct violation violation, const char *format, ...)
{

    va_list arguments;
    va_start(arguments, format);
    to.report(to.context, violation, format, arguments);
    va_end(arguments);
}

void violations_note(struct violations to, const char *text)
{
    to.remarks->notes = POOL_NEW(violations_pool(to), struct audit_note, to.remarks->notes, text);
}

const char *violations_shown(struct violations to, struct bytes text)
{
    const struct bytes start = {text.data, text.size < SHOWN_SIZE ? text.size : SHOWN_SIZE};
    return text_format(violations_pool(to),
                       "%s%s",
                       words_printable(violations_pool(to), start),
                       start.size < text.size ? "..." : "");
}

const char *violations_name(struct violations to, const char *output)
{
    return violations_shown(to, bytes_of_text(reference_short_name(output)));
}

struct violation
violations_flaw(enum finding_class class, enum audit_flaw subject, const struct copy *copy)
{
    return (struct violation){.class = class,
                              .position = copy->holding->written_at,
                              .subject_kind = SUBJECT_EFFECT,
                              .subject = subject,
                              .record = copy->record};
}

void violations_ask(struct violations to, struct report_question question)
{
    questions_add(violations_pool(to), &to.remarks->questions, question);
}

static const struct measure *
first_total(const struct account *account, enum tally_verdict verdict, bool must_be_exact)
{
    const struct measure *first = NULL;
    for (const struct measure *measure = account->reference->totals->measures; measure != NULL;
         measure = measure->next) {
        const bool fits = !must_be_exact ||
                          reference_forbids_duplicates(account->reference, measure->family->name);
        if (fits && account->verdicts[measure->index] == verdict &&
            (first == NULL || (first->may_count_attempts && !measure->may_count_attempts))) {
            first = measure;
        }
    }
    return first;
}

const struct measure *violations_first_total(const struct account *account,
                                             enum tally_verdict verdict)
{
    return first_total(account, verdict, false);
}

const struct measure *violations_first_excess(const struct account *account)
{
    return first_total(account, TALLY_EXCESS, true);
}

void violations_report_total(struct violations to,
                             const struct measure *measure,
                             struct violation violation)
{
    const struct tally_reading *reading = &to.account->readings[measure->index];
    const bool is_below = reading->value < reading->least;
    violation.subject_kind = SUBJECT_EFFECT;
    violation.position = POSITION_END;
    violation.resource = reading->last_or_null == NULL ? 0 : reading->last_or_null->resource;
    violations_add(
        to,
        violation,
        "%s is %s, but these messages make it %s%s without faults",
        totals_describe(violations_pool(to), measure),
        part_number_text(violations_pool(to), reading->value),
        reading->least == reading->most ? ""
        : is_below                      ? "at least "
                                        : "at most ",
        part_number_text(violations_pool(to), is_below ? reading->least : reading->most));
}

/* --- what is missing --------------------------------------------------------------------------- */

/* Where it belongs, and what tells it from the sample's other effects there. */
static const char *describe(struct violations to, record_id record, const struct effect *effect)
{
    const struct effect_kind *kind = effect->kind;
    const char *text = text_format(violations_pool(to),
                                   "%s%s%s",
                                   violations_name(to, kind->family->name),
                                   kind->column[0] == '\0' ? "" : ", column ",
                                   violations_shown(to, bytes_of_text(kind->column)));
    const struct effect *other =
        to.account->reference->samples[to.account->run->messages[record].sample].effects;
    while (other != NULL && (other == effect || other->kind != kind)) {
        other = other->next;
    }
    for (uint32_t i = 0; other != NULL && i < effect->field_count; i++) {
        if (!field_varies(effect->rules[i]) &&
            !effect_agrees(
                effect, i, (struct part){.fields = other->fields, .count = other->field_count})) {
            return text_format(violations_pool(to),
                               "%s with \"%s\" in %s",
                               text,
                               violations_shown(to, effect->fields[i].text),
                               violations_shown(to, bytes_of_text(effect->fields[i].name)));
        }
    }
    return text;
}

void violations_report_shortfall(struct violations to)
{
    const struct measure *measure = violations_first_total(to.account, TALLY_SHORT);
    if (measure != NULL) {
        violations_report_total(
            to,
            measure,
            (struct violation){.class = FINDING_LOSS, .subject = AUDIT_FLAW_SHORT_TOTAL});
    }
}

static void
report_overwrite(struct violations to, const struct copy *own, const struct copy *successor)
{
    struct violation violation = violations_flaw(FINDING_LOSS, AUDIT_FLAW_OVERWRITTEN, successor);
    violation.other = successor->record;
    violation.record = own->record;
    violations_add(to,
                   violation,
                   "{record} was overwritten by {other} in %s",
                   violations_name(to, own->holding->output));
}

bool violations_report_missing(struct violations to, record_id record)
{
    const struct account_line *line = &to.account->lines[record];
    const struct effect *missing = line->missing_or_null;
    CHECK(!line->is_complete);
    const struct copy *own =
        missing == NULL ? NULL : account_last_copy(to.account, record, missing);
    if (own != NULL && account_successor(to.account, own) != NULL) {
        report_overwrite(to, own, account_successor(to.account, own));
        return true;
    }
    const struct copy *last = line->copies;
    if (last != NULL && last->placement == PLACEMENT_LETTER && last->holding->parts.count == 1 &&
        account_successor(to.account, last) != NULL) {
        report_overwrite(to, last, account_successor(to.account, last));
        return true;
    }
    const struct copy *other = NULL;
    for (const struct copy *copy = line->copies; copy != NULL && missing != NULL;
         copy = copy->next) {
        const struct effect *effect = copy->effect_or_null;
        const struct letters letters = account_letters(to.account,
                                                       record,
                                                       copy->placement == PLACEMENT_STRAY &&
                                                           !holding_is_consumed(copy->holding));
        if (letters_include(&letters, copy) && letters_lack(&letters) != NULL) {
            violations_add(to,
                           violations_flaw(FINDING_LOSS, AUDIT_FLAW_BARE_LETTER, copy),
                           "{record} did not reach %s, and what %s has of it lacks the field %s",
                           violations_name(to, missing->kind->family->name),
                           violations_name(to, copy->holding->output),
                           violations_shown(to, bytes_of_text(letters_lack(&letters))));
            return true;
        }
        const bool is_part = effect != NULL && effect != missing &&
                             effect->role != EFFECT_IGNORED && !effect->is_stage &&
                             !copy->holding->is_gone;
        other = other == NULL && is_part ? copy : other;
    }
    const record_id subject = to.account->run->messages[record].subject;
    other = other == NULL && missing != NULL && subject != 0 ? to.account->lines[subject].copies
                                                             : other;
    if (other != NULL) {
        struct violation violation = violations_flaw(FINDING_LOSS, AUDIT_FLAW_PARTLY_STORED, other);
        violation.record = record;
        violation.position = POSITION_END;
        violations_add(to,
                       violation,
                       "{record} left the source, but its %s %s is missing",
                       missing->is_deletion ? "delete in" : "write to",
                       describe(to, record, missing));
    }
    return other != NULL;
}

void violations_report(struct violations to, enum audit_topic topic)
{
    account_update(to.account);
    switch (topic) {
    case AUDIT_EXCESSES:
        value_rules_judge_excesses(to);
        return;
    case AUDIT_VALUES:
        value_rules_judge(to);
        return;
    case AUDIT_ORDER:
        key_rules_judge_order(to);
        return;
    case AUDIT_LATEST:
        key_rules_judge_latest(to);
        return;
    case AUDIT_NOTHING:
        break;
    }
    UNREACHABLE();
}
