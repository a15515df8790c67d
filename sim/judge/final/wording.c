#include "sim/judge/final/wording.h"

#include "sim/judge/contents/names.h"
#include "sim/judge/learned/links.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

#define ROWS_FOR_EACH "the number of rows for each "

static const char *printable(struct text_pool *pool, const char *text)
{
    return words_printable(pool, bytes_of_text(text));
}

const char *wording_place(const struct account *account, const struct holding *holding)
{
    struct text_pool *pool = &account->run->pool;
    const char *folder = holding->area + strlen(holding->output) + 1;
    const bool is_by_folder = holding->form->store == STORE_BUCKET && folder[0] != '\0' &&
                              reference_family(account->reference, holding) != NULL;
    return printable(pool,
                     is_by_folder ? names_glob(pool, text_format(pool, "%s*", folder))
                                  : names_glob(pool, reference_short_name(holding->output)));
}

static const char *output_of(const struct account *account, const struct copy *row)
{
    const struct reference_output *family = reference_family(account->reference, row->holding);
    return printable(&account->run->pool,
                     reference_short_name(family != NULL ? family->name : row->holding->output));
}

static struct report_question
assume(struct text_pool *pool, const char *claim, const char *ignored, bool can_compare)
{
    return (struct report_question){
        .id = question_id(pool, text_format(pool, "assumed/%s", claim)),
        .text = text_format(pool, "Is it right that %s?", claim),
        .remedy =
            can_compare
                ? text_format(
                      pool, "give --ignore %s if so, or --compare %s if not", ignored, ignored)
                : text_format(pool, "give --ignore %s if so", ignored)};
}

static struct report_question assume_fewer(struct text_pool *pool, const char *output)
{
    return assume(
        pool, text_format(pool, "a fault may leave out some writes to %s", output), output, false);
}

/* What would be a finding occurs without faults too, but only after more messages than the trial runs have. */
static struct report_question
assume_drift(struct text_pool *pool, const char *field, const char *output)
{
    return assume(pool,
                  text_format(pool,
                              "%s in %s may change after many messages",
                              field[0] == '\0' ? "what is stored" : field,
                              output),
                  field[0] == '\0' ? output : field,
                  false);
}

static struct report_question assume_letters(const struct account *account, const struct copy *row)
{
    struct text_pool *pool = &account->run->pool;
    const char *place = wording_place(account, row->holding);
    const char *quote = strchr(place, '*') == NULL ? "" : "'";
    return (struct report_question){
        .id = question_id(pool, text_format(pool, "dead-letters/%s", place)),
        .text = text_format(pool, "Is it right that %s takes dead letters?", place),
        .remedy = text_format(
            pool, "give --dead-letters %s%s%s if so, or --dead-letters none", quote, place, quote)};
}

static struct report_question assume_extra(const struct account *account, const struct copy *row)
{
    struct text_pool *pool = &account->run->pool;
    const char *place = wording_place(account, row->holding);
    const char *quote = strchr(place, '*') == NULL ? "" : "'";
    return (struct report_question){
        .id = question_id(pool, text_format(pool, "extra-rows/%s", place)),
        .text = text_format(pool, "Is it right that %s may get other rows after a fault?", place),
        .remedy = text_format(
            pool, "give --dead-letters %s%s%s if they record failures", quote, place, quote)};
}

struct report_question wording_assume(const struct account *account,
                                      const struct difference *difference)
{
    struct text_pool *pool = &account->run->pool;
    const struct copy *row = difference->stored;
    const char *output = output_of(account, row);
    const char *field = difference->field.name == NULL ? "" : difference->field.name;
    field = printable(pool, field);
    if (difference->is_finding) {
        return assume_drift(pool, field, output);
    }
    switch (difference->kind) {
    case DIFFERENCE_VALUE:
    case DIFFERENCE_FORM:
    case DIFFERENCE_UNSTEADY:
    case DIFFERENCE_CONSTANT:
    case DIFFERENCE_UNMARKED:
        if (field[0] == '\0') {
            return assume_fewer(pool, output);
        }
        return assume(pool,
                      text_format(pool,
                                  "a fault may change %s%s in %s",
                                  difference->has_same_rows ? ROWS_FOR_EACH : "",
                                  field,
                                  output),
                      field,
                      difference->kind != DIFFERENCE_FORM &&
                          difference->kind != DIFFERENCE_UNSTEADY && difference->is_expected &&
                          difference->field.word == 0);
    case DIFFERENCE_TYPE:
        return assume(pool,
                      text_format(pool, "a fault may change the type of %s in %s", field, output),
                      field,
                      false);
    case DIFFERENCE_SHARED:
        return assume(pool,
                      text_format(pool, "two messages may get the same %s in %s", field, output),
                      field,
                      false);
    case DIFFERENCE_PAIR:
        return assume(
            pool,
            text_format(pool, "%s in %s need not agree with the rest of its row", field, output),
            field,
            false);
    case DIFFERENCE_REFERENCE:
        return assume(
            pool, text_format(pool, "%s in %s may refer to no row", field, output), field, false);
    case DIFFERENCE_TIMESTAMP:
        field = printable(pool, row->holding->column);
        return assume(
            pool,
            text_format(pool, "a fault may change the timestamp of %s in %s", field, output),
            field,
            false);
    case DIFFERENCE_SHARD:
        return assume(pool,
                      text_format(pool, "a fault may move a row to another shard of %s", output),
                      SHARD_NAME,
                      true);
    case DIFFERENCE_FOLDER:
        return assume(
            pool,
            text_format(pool, "rows in %s are read", wording_place(account, row->holding)),
            SHARD_NAME,
            false);
    case DIFFERENCE_FEWER:
        return assume_fewer(
            pool,
            printable(pool, reference_short_name(difference->lacking_or_null->kind->family->name)));
    case DIFFERENCE_UNSTORED:
        return assume(pool,
                      text_format(pool, "only some messages are meant to reach %s", output),
                      UNSTORED_NAME,
                      true);
    case DIFFERENCE_DIVERTED:
        return assume_letters(account, row);
    case DIFFERENCE_UNTRIED:
        return assume(pool,
                      text_format(pool, "%s may take messages whose handling did not fail", output),
                      output,
                      false);
    case DIFFERENCE_EXTRA:
        if (row->holding->is_deletion) {
            return assume(
                pool,
                text_format(pool, "a fault may make it delete rows of the setup in %s", output),
                output,
                false);
        }
        return row->placement == PLACEMENT_LETTER && account->reference->flags.dead_letters == NULL
                   ? assume_letters(account, row)
                   : assume_extra(account, row);
    case DIFFERENCE_NONE:
    case DIFFERENCE_LOST:
    case DIFFERENCE_MISPLACED:
    case DIFFERENCE_GARBLED:
        break;
    }
    UNREACHABLE();
}

static const char *stored_value(struct violations to, const struct difference *difference)
{
    const struct part_field *found = part_find_or_null(
        difference->stored->part, difference->field.id - difference->field.word, 0);
    return found == NULL
               ? "missing"
               : text_format(violations_pool(to), "\"%s\"", violations_shown(to, found->text));
}

static void report_misplaced(struct violations to, const struct copy *copy)
{
    const struct holding *holding = copy->holding;
    const struct effect *effect = copy->effect_or_null;
    const bool is_by_name =
        effect == NULL || strcmp(reference_short_name(holding->output),
                                 reference_short_name(effect->kind->family->name)) != 0;
    const char *where = is_by_name ? violations_name(to, holding->output)
                                   : words_printable(violations_pool(to),
                                                     (struct bytes){(const uint8_t *)holding->area,
                                                                    strlen(holding->area) - 1});
    violations_add(to,
                   violations_flaw(FINDING_CORRUPT, AUDIT_FLAW_UNFILTERED, copy),
                   "{record} was written to %s, which gets no such message without faults",
                   where);
}

static void report_missing(struct violations to, record_id record, const char *output)
{
    violations_add(to,
                   (struct violation){.class = FINDING_LOSS,
                                      .position = POSITION_END,
                                      .subject_kind = SUBJECT_EFFECT,
                                      .subject = AUDIT_FLAW_PARTLY_STORED,
                                      .record = record},
                   "{record} left the source, but its write to %s is missing",
                   output);
}

void wording_report(struct violations to, const struct difference *difference)
{
    const struct copy *row = difference->stored;
    const char *output = violations_name(to, row->holding->output);
    const char *field = difference->field.name == NULL
                            ? ""
                            : violations_shown(to, bytes_of_text(difference->field.name));
    struct violation violation = violations_flaw(FINDING_CORRUPT, AUDIT_FLAW_WRONG_VALUE, row);
    switch (difference->kind) {
    case DIFFERENCE_VALUE:
        violations_add(to,
                       violation,
                       "for {record}, %s in %s is %s; without faults it %s %s",
                       field,
                       output,
                       stored_value(to, difference),
                       difference->field.word == 0 ? "is" : "has",
                       difference->is_expected
                           ? text_format(violations_pool(to),
                                         "\"%s\"",
                                         violations_shown(to, difference->field.text))
                           : "missing");
        return;
    case DIFFERENCE_REFERENCE:
        violations_add(
            to,
            violation,
            "for {record}, %s in %s is %s, which is not the id of its row in %s",
            field,
            output,
            stored_value(to, difference),
            violations_name(
                to, links_find_or_null(row->effect_or_null, difference->field.id)->parent->output));
        return;
    case DIFFERENCE_TIMESTAMP:
        violations_add(to,
                       violation,
                       "for {record}, a cell in %s has the timestamp %" PRId64
                       "; without faults it has %" PRId64,
                       output,
                       row->holding->version,
                       row->effect_or_null->timestamp);
        return;
    case DIFFERENCE_SHARD:
        violations_add(to,
                       violations_flaw(FINDING_CORRUPT, AUDIT_FLAW_UNFILTERED, row),
                       "{record} is in another shard of %s than without faults",
                       output);
        return;
    case DIFFERENCE_DIVERTED:
        violations_add(
            to,
            violations_flaw(FINDING_LOSS, AUDIT_FLAW_UNFILTERED, row),
            "{record} went to %s instead of its destination, and --dead-letters does "
            "not name that",
            violations_shown(to, bytes_of_text(wording_place(to.account, row->holding))));
        return;
    case DIFFERENCE_MISPLACED:
        report_misplaced(to, row);
        return;
    case DIFFERENCE_GARBLED:
        violations_add(
            to, violation, "{record} is in %s, but with other fields than without faults", output);
        return;
    case DIFFERENCE_FEWER:
        report_missing(
            to, row->record, violations_name(to, difference->lacking_or_null->kind->family->name));
        return;
    case DIFFERENCE_LOST:
        report_missing(
            to,
            row->record,
            violations_shown(to, bytes_of_text(wording_place(to.account, row->holding))));
        return;
    case DIFFERENCE_UNMARKED:
        violations_add(to,
                       (struct violation){.class = FINDING_CORRUPT,
                                          .position = POSITION_END,
                                          .subject_kind = SUBJECT_EFFECT,
                                          .subject = AUDIT_FLAW_WRONG_TOTAL},
                       "%s%s in %s has other values than without faults",
                       difference->has_same_rows ? ROWS_FOR_EACH : "",
                       field[0] == '\0' ? "the number of rows" : field,
                       output);
        return;
    case DIFFERENCE_NONE:
    case DIFFERENCE_FOLDER:
    case DIFFERENCE_UNSTORED:
    case DIFFERENCE_SHARED:
    case DIFFERENCE_UNSTEADY:
    case DIFFERENCE_CONSTANT:
    case DIFFERENCE_TYPE:
    case DIFFERENCE_PAIR:
    case DIFFERENCE_FORM:
    case DIFFERENCE_UNTRIED:
    case DIFFERENCE_EXTRA:
        break;
    }
    UNREACHABLE();
}
