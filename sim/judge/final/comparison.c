#include "sim/judge/final/comparison.h"

#include "sim/judge/final/differences.h"
#include "sim/judge/final/wording.h"
#include "sim/judge/learned/forms.h"
#include "sim/judge/learned/unmarked.h"

#include <inttypes.h>
#include <string.h>

#define QUESTIONS_MAX     3u    /* about one field or place, since each may cost two twins */
#define ROUNDED_COUNT_MAX 1024u /* up to here, runs of similar length share a long twin */

enum answer {
    ANSWER_UNEXPLAINED = 0,
    ANSWER_EXPLAINED,
    ANSWER_AWAITS_TWIN,
};

struct comparer {
    const struct account *account;
    const struct twins *twins_or_null;
    enum comparison_scope scope;
    struct pool_index *questions; /* counts, by field or place and by value */
};

static const struct final_state *twin_or_null(const struct comparer *comparer,
                                              struct twin_order order)
{
    return comparer->twins_or_null->find_or_null(comparer->twins_or_null->context, order);
}

static bool has_fewer_than(const struct final_state *twin, const struct difference *difference)
{
    const record_id record = difference->stored->record;
    return record <= twin->run->message_count &&
           difference->count < final_state_count(twin->rows[record], difference->lacking_or_null);
}

static const struct final_state *long_twin_or_null(const struct comparer *comparer)
{
    const uint32_t count = comparer->account->run->message_count;
    uint32_t rounded = 64;
    while (rounded < count) {
        rounded *= 2;
    }
    return twin_or_null(
        comparer,
        (struct twin_order){TWIN_LONG, rounded <= ROUNDED_COUNT_MAX ? rounded : count, 0});
}

/* A message that comes too late for the shared twin is compared with a longer one. What that does not store,
 * as when a later version takes its place, is not owed. */
static enum answer ask_long_twin(const struct comparer *comparer, struct difference *difference)
{
    const struct final_state *twin = long_twin_or_null(comparer);
    if (twin == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    if (difference->kind == DIFFERENCE_FEWER) {
        return has_fewer_than(twin, difference) ? ANSWER_UNEXPLAINED : ANSWER_EXPLAINED;
    }
    const struct copy *stored = difference->stored;
    const struct copy *row = final_state_row(twin, stored->record, stored->effect_or_null);
    if (difference->kind == DIFFERENCE_EXTRA) {
        return row == NULL ? ANSWER_UNEXPLAINED : ANSWER_EXPLAINED;
    }
    return row != NULL && difference_expect(difference, row) ? ANSWER_UNEXPLAINED
                                                             : ANSWER_EXPLAINED;
}

static bool has_row_in_place(const struct copy *rows, const struct difference *difference)
{
    const struct copy *stored = difference->stored;
    const enum difference_kind kind = difference->kind;
    bool has = false;
    for (const struct copy *row = rows; !has && row != NULL; row = row->next) {
        const bool has_field = part_find_or_null(row->part, difference->field.id, 0) != NULL;
        has = row->effect_or_null == NULL && row->shape == stored->shape &&
              row->holding->is_deletion == stored->holding->is_deletion &&
              (kind != DIFFERENCE_VALUE || has_field) &&
              (kind != DIFFERENCE_FORM || (!has_field && holding_is_current(row->holding))) &&
              strcmp(row->holding->area, stored->holding->area) == 0;
    }
    return has;
}

/* Whether a run without faults has stored the same. */
static bool is_in_twin(const struct final_state *twin, const struct difference *difference)
{
    const struct copy *stored = difference->stored;
    if (stored->record > twin->run->message_count) {
        return false;
    }
    if (difference->kind == DIFFERENCE_FEWER) {
        return !has_fewer_than(twin, difference);
    }
    if (difference->kind == DIFFERENCE_SHARED) {
        return forms_is_shared(twin, stored->effect_or_null, difference->field.id);
    }
    if (stored->effect_or_null == NULL) {
        return has_row_in_place(stored->record == 0 ? twin->unmarked : twin->rows[stored->record],
                                difference);
    }
    const struct copy *row = final_state_row(twin, stored->record, stored->effect_or_null);
    if (row == NULL || difference->kind == DIFFERENCE_EXTRA) {
        return row != NULL;
    }
    struct difference tried = *difference;
    return !difference_expect(&tried, row);
}

/* Whether two runs without faults differ in the same respect, for any message. */
static bool differs_between(const struct final_state *one,
                            const struct final_state *other,
                            const struct difference *difference)
{
    const struct effect *effect = difference->stored->effect_or_null;
    if (difference->kind == DIFFERENCE_FEWER || difference->kind == DIFFERENCE_FOLDER ||
        difference->kind == DIFFERENCE_EXTRA || difference->kind == DIFFERENCE_SHARED) {
        return false;
    }
    bool does = false;
    for (record_id id = 1; effect != NULL && !does && id <= one->run->message_count; id++) {
        struct difference tried = *difference;
        const struct copy *row = final_state_row(other, id, effect);
        tried.stored = final_state_row(one, id, effect);
        does = tried.stored != NULL && row != NULL && difference_expect(&tried, row);
    }
    return does;
}

static nanos last_time(const struct holdings *run)
{
    nanos time = 0;
    for (const struct holding *at = run->first_or_null; at != NULL; at = at->next) {
        time = at->written_time > time ? at->written_time : time;
    }
    return time;
}

/* The worker has read its clock between the start of the run and the write. */
static enum answer ask_slow_twins(const struct comparer *comparer,
                                  const struct difference *difference)
{
    const struct copy *stored = difference->stored;
    const nanos time = difference->kind == DIFFERENCE_FEWER && difference->is_finding
                           ? last_time(comparer->account->run)
                           : stored->holding->written_time;
    const struct final_state *late =
        twin_or_null(comparer, (struct twin_order){TWIN_SLOW, stored->record, time});
    if (late == NULL || is_in_twin(late, difference)) {
        return late == NULL ? ANSWER_AWAITS_TWIN : ANSWER_EXPLAINED;
    }
    const struct final_state *early =
        twin_or_null(comparer, (struct twin_order){TWIN_SLOW, stored->record, 0});
    if (early == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    return is_in_twin(early, difference) || differs_between(early, late, difference)
               ? ANSWER_EXPLAINED
               : ANSWER_UNEXPLAINED;
}

static enum answer ask_own_twin(const struct comparer *comparer, struct difference *difference)
{
    const struct account *account = comparer->account;
    const struct final_state *twin = twin_or_null(comparer, (struct twin_order){.kind = TWIN_OWN});
    if (twin == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    const struct final_state own = {.run = account->run, .unmarked = account->unmarked};
    const bool is_explained = difference->kind == DIFFERENCE_UNMARKED
                                  ? unmarked_compare(account->reference, &own, twin, difference)
                                  : is_in_twin(twin, difference) ||
                                        differs_between(twin, account->reference->twin, difference);
    return is_explained ? ANSWER_EXPLAINED : ANSWER_UNEXPLAINED;
}

/* A row is owed if the run's own twin has it, and one message of each sample is enough to make it, by the clock
 * of the run's last write. Then no threshold, order or pace decides. A row about something else may have taken
 * its place, as in a record of the latest customer. */
static enum answer ask_about_lost_row(const struct comparer *comparer,
                                      const struct difference *difference)
{
    const struct account *account = comparer->account;
    const struct reference *reference = account->reference;
    const struct copy *row = difference->stored;
    const struct final_state *twin = twin_or_null(comparer, (struct twin_order){.kind = TWIN_OWN});
    if (twin == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    const struct final_state own = {.run = account->run, .unmarked = account->unmarked};
    if (!unmarked_has_like(reference, twin, row) ||
        unmarked_count_subjects(reference, twin, row) <=
            unmarked_count_subjects(reference, &own, row)) {
        return ANSWER_EXPLAINED;
    }
    const struct final_state *first = twin_or_null(
        comparer, (struct twin_order){TWIN_SLOW, reference->sample_count, last_time(account->run)});
    if (first == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    return unmarked_has_like(reference, first, row) ? ANSWER_UNEXPLAINED : ANSWER_EXPLAINED;
}

/* The slow twins have explained what would be a finding. If the long twin has it too, then the number of messages
 * decides and not the clock. That may be a quota, or a cache that overflows. */
static enum answer ask_about_drift(const struct comparer *comparer,
                                   const struct difference *difference)
{
    const struct final_state *twin = long_twin_or_null(comparer);
    if (twin == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    return is_in_twin(twin, difference) ? ANSWER_UNEXPLAINED : ANSWER_EXPLAINED;
}

/* Only the clock can excuse it, since the run's own twin has the same bad messages. */
static enum answer ask_about_constant(const struct comparer *comparer,
                                      const struct difference *difference)
{
    const struct account *account = comparer->account;
    const struct final_state *twin = twin_or_null(
        comparer,
        (struct twin_order){
            TWIN_SLOW, account->run->message_count, difference->stored->holding->written_time});
    if (twin == NULL) {
        return ANSWER_AWAITS_TWIN;
    }
    const struct copy *row = twin->unmarked;
    while (row != NULL &&
           !(holding_is_current(row->holding) &&
             unmarked_changed_constant(account->reference, row) != NULL &&
             unmarked_changed_constant(account->reference, row)->id == difference->field.id)) {
        row = row->next;
    }
    return row != NULL ? ANSWER_EXPLAINED : ANSWER_UNEXPLAINED;
}

static enum answer explain(const struct comparer *comparer, struct difference *difference)
{
    const enum difference_kind kind = difference->kind;
    if (difference->is_finding && comparer->scope == COMPARE_FOR_ASSUMPTIONS) {
        return ask_about_drift(comparer, difference);
    }
    if (comparer->twins_or_null == NULL || kind == DIFFERENCE_REFERENCE ||
        kind == DIFFERENCE_PAIR || kind == DIFFERENCE_UNTRIED || kind == DIFFERENCE_UNSTORED) {
        return ANSWER_UNEXPLAINED;
    }
    if (kind == DIFFERENCE_LOST) {
        return ask_about_lost_row(comparer, difference);
    }
    if (kind == DIFFERENCE_CONSTANT) {
        return ask_about_constant(comparer, difference);
    }
    if (difference->stored->record == 0) {
        return ask_own_twin(comparer, difference);
    }
    const enum answer answer =
        difference->is_finding || kind == DIFFERENCE_DIVERTED || kind == DIFFERENCE_UNSTEADY
            ? ANSWER_UNEXPLAINED
            : ask_own_twin(comparer, difference);
    return answer == ANSWER_UNEXPLAINED ? ask_slow_twins(comparer, difference) : answer;
}

static const char *subject_of(struct text_pool *pool, const struct difference *difference)
{
    const struct copy *stored = difference->stored;
    const struct effect *effect =
        difference->lacking_or_null != NULL ? difference->lacking_or_null : stored->effect_or_null;
    return effect != NULL ? text_format(pool,
                                        "%d %" PRIu32 " %" PRIx64,
                                        (int)difference->kind,
                                        effect->kind->index,
                                        difference->field.id)
                          : text_format(pool,
                                        "%d %s %s %s",
                                        (int)difference->kind,
                                        stored->holding->output,
                                        stored->holding->area_pattern,
                                        stored->holding->column);
}

/* One answer stands for all rows that have the same value in a field, or lie in the same place. The clock may
 * explain one value and not another, so the first few values are asked about. */
static bool is_new_question(const struct comparer *comparer, const struct difference *difference)
{
    struct text_pool *pool = &comparer->account->run->pool;
    const struct copy *stored = difference->stored;
    const struct part_field *found = part_find_or_null(stored->part, difference->field.id, 0);
    const char *subject = subject_of(pool, difference);
    uint32_t *count = pool_index_at(comparer->questions, bytes_of_text(subject), sizeof(*count));
    if (*count == QUESTIONS_MAX) {
        return false;
    }
    const char *value = found != NULL ? text_copy(pool, found->text) : stored->holding->area;
    uint32_t *repeats = pool_index_at(comparer->questions,
                                      bytes_of_text(text_format(pool, "%s=%s", subject, value)),
                                      sizeof(*repeats));
    *count += *repeats == 0;
    return (*repeats)++ == 0;
}

static bool is_in_scope(const struct comparer *comparer, const struct difference *difference)
{
    const enum difference_kind kind = difference->kind;
    if (comparer->twins_or_null == NULL &&
        (difference->needs_twin || kind == DIFFERENCE_UNMARKED || kind == DIFFERENCE_LOST)) {
        return false;
    }
    if (comparer->scope == COMPARE_FOR_FINDINGS) {
        return difference->is_finding;
    }
    const bool may_drift =
        comparer->twins_or_null != NULL && !difference->needs_twin &&
        (kind == DIFFERENCE_VALUE || kind == DIFFERENCE_MISPLACED || kind == DIFFERENCE_GARBLED);
    return !difference->is_finding || may_drift;
}

/* An assumption that the check has made already needs no twin. */
static bool is_open(const struct comparer *comparer,
                    const struct comparison *so_far,
                    const struct difference *difference)
{
    const struct twins *twins = comparer->twins_or_null;
    if (comparer->scope == COMPARE_FOR_FINDINGS || difference->kind == DIFFERENCE_UNMARKED) {
        return true;
    }
    const char *id = wording_assume(comparer->account, difference).id;
    const struct report_question *made = so_far->questions;
    while (made != NULL && strcmp(made->id, id) != 0) {
        made = made->next;
    }
    return made == NULL && (twins == NULL || twins->is_open(twins->context, id));
}

struct comparison comparison_make(struct account *account,
                                  const struct twins *twins_or_null,
                                  enum comparison_scope scope)
{
    struct text_pool *pool = &account->run->pool;
    const struct comparer comparer = {account, twins_or_null, scope, pool_index_create(pool)};
    struct comparison result = {0};
    account_update(account);
    for (struct difference *at = differences_find(account); at != NULL; at = at->next) {
        if (!is_in_scope(&comparer, at)) {
            continue;
        }
        enum answer answer = at->needs_twin ? ask_long_twin(&comparer, at) : ANSWER_UNEXPLAINED;
        if (answer == ANSWER_UNEXPLAINED) {
            answer = is_new_question(&comparer, at) && is_open(&comparer, &result, at)
                         ? explain(&comparer, at)
                         : ANSWER_EXPLAINED;
        }
        if (answer == ANSWER_AWAITS_TWIN) {
            return (struct comparison){.awaits_twin = true};
        }
        if (answer == ANSWER_UNEXPLAINED && scope == COMPARE_FOR_FINDINGS) {
            return (struct comparison){.finding_or_null = at};
        }
        if (answer == ANSWER_UNEXPLAINED) {
            questions_add(pool, &result.questions, wording_assume(account, at));
        }
    }
    return result;
}
