#include "sim/judge/final/differences.h"

#include "sim/judge/contents/names.h"
#include "sim/judge/final/state.h"
#include "sim/judge/learned/areas.h"
#include "sim/judge/learned/forms.h"
#include "sim/judge/learned/links.h"
#include "sim/judge/learned/ties.h"
#include "sim/judge/learned/unmarked.h"
#include "sim/judge/learned/violations.h"

#include <inttypes.h>
#include <string.h>

struct lister {
    const struct account *account;
    const struct reference *reference;
    struct difference **end;
    bool is_plain;          /* as account_is_plain says */
    struct pool_index *ids; /* the first row that has each random id, and each steady field */
};

static void add(struct lister *lister, struct difference difference)
{
    *lister->end = text_memory(&lister->account->run->pool, 1, sizeof(difference));
    **lister->end = difference;
    lister->end = &(*lister->end)->next;
}

static bool is_ignored(const struct lister *lister, const struct copy *row, const char *field)
{
    return reference_ignores(lister->reference, row->holding->output, field);
}

static bool has_other_type(struct part row, const struct part_field *field_or_null)
{
    const struct part_field *own =
        field_or_null == NULL ? NULL : part_find_or_null(row, field_or_null->id, 0);
    return own != NULL && own->is_literal != field_or_null->is_literal;
}

bool difference_expect(struct difference *difference, const struct copy *twin_row)
{
    const struct holding *stored = difference->stored->holding;
    difference->expected = twin_row->part;
    difference->needs_twin = false;
    if (difference->kind == DIFFERENCE_SHARD || difference->kind == DIFFERENCE_FOLDER ||
        difference->kind == DIFFERENCE_MISPLACED) {
        return strcmp(stored->area, twin_row->holding->area) != 0;
    }
    if (difference->kind == DIFFERENCE_FORM) {
        return forms_fit(twin_row, difference->field.id) &&
               !forms_fit(difference->stored, difference->field.id);
    }
    if (difference->kind == DIFFERENCE_TIMESTAMP) {
        return twin_row->effect_or_null->has_fixed_timestamp
                   ? stored->version != twin_row->holding->version
                   : forms_fit_timestamp(twin_row) && !forms_fit_timestamp(difference->stored);
    }
    const struct part_field *wanted = part_find_or_null(twin_row->part, difference->field.id, 0);
    if (difference->kind == DIFFERENCE_TYPE) {
        return has_other_type(difference->stored->part, wanted);
    }
    difference->is_expected = wanted != NULL;
    difference->field.text = wanted == NULL ? (struct bytes){0} : wanted->text;
    /* The texts of one field may have any number of words. */
    return wanted != NULL
               ? !part_has_field(difference->stored->part, wanted, 0)
               : difference->field.word == 0 &&
                     part_find_or_null(difference->stored->part, difference->field.id, 0) != NULL;
}

/* For what differs from one message to the next. */
static void compare_with_shared_twin(struct lister *lister, struct difference difference)
{
    const struct copy *stored = difference.stored;
    const struct copy *twin_row =
        final_state_row(lister->reference->twin, stored->record, stored->effect_or_null);
    difference.needs_twin = twin_row == NULL;
    if (twin_row == NULL || difference_expect(&difference, twin_row)) {
        add(lister, difference);
    }
}

/* --- the fields of a row ----------------------------------------------------------------------- */

/* Whether a number exceeds the twin's by at most one for each further delivery. */
static bool counts_deliveries(const struct lister *lister, const struct difference *difference)
{
    const struct copy *row = difference->stored;
    const struct part_field *found = part_find_or_null(row->part, difference->field.id, 0);
    const int64_t deliveries = lister->account->run->messages[row->record].deliveries;
    int64_t expected = 0;
    int64_t stored = 0;
    return found != NULL && part_number(difference->field.text, &expected) &&
           part_number(found->text, &stored) && stored > expected &&
           (stored - expected) % PART_ONE == 0 && (stored - expected) / PART_ONE < deliveries;
}

static void add_as(struct lister *lister, struct difference difference, enum difference_kind kind)
{
    difference.kind = kind;
    add(lister, difference);
}

/* An event that is published twice has two ids and offsets. */
static void compare_derived(struct lister *lister, struct difference difference)
{
    if (!lister->account->run->messages[difference.stored->record].is_repeated) {
        compare_with_shared_twin(lister, difference);
    }
}

/* Either of the two may be wrong. */
static void compare_with_first_row(struct lister *lister, struct difference difference)
{
    const struct copy *row = difference.stored;
    const struct account *account = lister->account;
    const char *key = text_format(&account->run->pool,
                                  "%" PRIu32 " %" PRIu32 " %s",
                                  account->run->messages[row->record].sample,
                                  row->effect_or_null->kind->index,
                                  difference.field.name);
    const struct copy **first = pool_index_at(lister->ids, bytes_of_text(key), sizeof(void *));
    *first = *first == NULL ? row : *first;
    if ((*first)->effect_or_null == row->effect_or_null &&
        !part_has_field((*first)->part, part_find_or_null(row->part, difference.field.id, 0), 0)) {
        add_as(lister, difference, DIFFERENCE_UNSTEADY);
        difference.stored = *first;
        add_as(lister, difference, DIFFERENCE_UNSTEADY);
    }
}

static void
compare_form(struct lister *lister, struct difference difference, const struct field_form *form)
{
    const struct copy *row = difference.stored;
    const struct part_field *found = part_find_or_null(row->part, difference.field.id, 0);
    if (!forms_fit(row, difference.field.id)) {
        add_as(lister, difference, DIFFERENCE_FORM);
    } else if (form->text != FORM_ANY && has_other_type(row->part, &difference.field)) {
        add_as(lister, difference, DIFFERENCE_TYPE);
    } else if (form->is_steady) {
        compare_with_first_row(lister, difference);
    } else if (form->is_unique && !row->is_shared) {
        struct text_pool *pool = &lister->account->run->pool;
        const char *key = text_format(pool,
                                      "%" PRIu32 " %s %s",
                                      row->effect_or_null->kind->index,
                                      found->name,
                                      text_copy(pool, found->text));
        const struct copy **first = pool_index_at(lister->ids, bytes_of_text(key), sizeof(void *));
        *first = *first == NULL ? row : *first;
        if ((*first)->record != row->record && (*first)->effect_or_null == row->effect_or_null) {
            add_as(lister, difference, DIFFERENCE_SHARED);
        }
    }
}

static void compare_field(struct lister *lister, const struct copy *row, uint32_t index)
{
    const struct effect *effect = row->effect_or_null;
    const enum field_rule rule = effect->rules[index];
    struct difference difference = {
        .kind = DIFFERENCE_VALUE,
        .stored = row,
        .expected = {.fields = effect->fields, .count = effect->field_count},
        .field = effect->fields[index],
        .is_expected = true,
        .rule = rule,
    };
    const struct id_link *link = links_find_or_null(effect, difference.field.id);
    const bool is_equal = !field_varies(rule) && effect_agrees(effect, index, row->part);
    if (link != NULL) {
        /* A generated id may be any, as long as it leads to an equal row. */
        if (!links_lead_home(link, row, lister->account->unmarked)) {
            add_as(lister, difference, DIFFERENCE_REFERENCE);
        }
    } else if ((is_equal || rule == FIELD_DERIVED) &&
               has_other_type(row->part, &difference.field) &&
               !is_ignored(lister, row, difference.field.name)) {
        add_as(lister, difference, DIFFERENCE_TYPE);
        if (rule == FIELD_DERIVED) {
            compare_derived(lister, difference);
        }
    } else if (!field_varies(rule)) {
        /* A total that is too large is left to the oracles of duplicates. */
        const bool is_compared = field_is_compared(rule) && effect_is_result(effect);
        if (!is_equal && !copy_is_added_again(row, index) &&
            (is_compared || !counts_deliveries(lister, &difference))) {
            add(lister, difference);
        }
    } else if (rule == FIELD_DERIVED) {
        compare_derived(lister, difference);
    } else if (rule == FIELD_STATE && account_has_past_of_twin(lister->account, row->record)) {
        compare_with_shared_twin(lister, difference);
    } else if (!is_ignored(lister, row, difference.field.name)) {
        compare_form(lister, difference, &effect->forms[index]);
        /* A running sum is judged as a total. */
        if (rule == FIELD_CUMULATIVE && difference.field.word == 0 && lister->is_plain &&
            reference_has_deliveries_twins(lister->reference) &&
            !totals_have(lister->reference->totals, effect->kind->family, difference.field.name)) {
            compare_with_shared_twin(lister, difference);
        }
    }
}

static bool has_usual_length(const struct effect_area *area, const struct holding *holding)
{
    bool has_shorter = false;
    bool has_longer = false;
    for (const struct area_name *name = area->names; name != NULL; name = name->next) {
        const bool is_alike = strcmp(name->pattern, holding->area_pattern) == 0;
        has_shorter |= is_alike || strlen(name->whole) <= strlen(holding->area);
        has_longer |= is_alike || strlen(name->whole) >= strlen(holding->area);
    }
    return has_shorter && has_longer;
}

static void compare_effect(struct lister *lister, const struct copy *row)
{
    const struct effect *effect = row->effect_or_null;
    const struct part known = {.fields = effect->fields, .count = effect->field_count};
    for (uint32_t i = 0; i < effect->field_count; i++) {
        compare_field(lister, row, i);
    }
    for (uint32_t i = 0; i < row->part.count; i++) {
        struct part_field field = row->part.fields[i];
        field.text = (struct bytes){0};
        if (field.word == 0 && part_find_or_null(known, field.id, i) == NULL &&
            !is_ignored(lister, row, field.name)) {
            add(lister,
                (struct difference){
                    .kind = DIFFERENCE_VALUE, .stored = row, .expected = known, .field = field});
        }
    }
    const uint32_t sample = lister->account->run->messages[row->record].sample;
    for (const struct tie *tie = lister->reference->samples[sample].ties; tie != NULL;
         tie = tie->next) {
        if (tie->value.effect == effect && tie->holder.effect == effect &&
            !ties_hold_within(tie, row)) {
            add(lister,
                (struct difference){.kind = DIFFERENCE_PAIR,
                                    .stored = row,
                                    .expected = known,
                                    .field = *tie->value.field});
        }
    }
    if (effect->has_fixed_timestamp ? row->holding->version != effect->timestamp
                                    : !forms_fit_timestamp(row)) {
        add(lister,
            (struct difference){.kind = DIFFERENCE_TIMESTAMP, .stored = row, .expected = known});
    }
    const bool may_go_anywhere = effect->area.rule == AREA_FREE && !effect->has_shard_by_message;
    if (((may_go_anywhere && !has_usual_length(&effect->area, row->holding)) ||
         !forms_fit_area(row)) &&
        !is_ignored(lister, row, SHARD_NAME)) {
        add(lister,
            (struct difference){.kind = DIFFERENCE_FOLDER, .stored = row, .expected = known});
    }
    if (effect->has_shard_by_message) {
        compare_with_shared_twin(lister,
                                 (struct difference){.kind = DIFFERENCE_SHARD, .stored = row});
    }
}

/* --- the places of rows ------------------------------------------------------------------------ */

static bool may_hold_anything(const struct lister *lister, const struct holding *holding)
{
    const struct reference *reference = lister->reference;
    const struct reference_output *family = reference_family(reference, holding);
    return family != NULL ? family->is_ignored || areas_are_for_letters(reference, holding)
                          : areas_are_for_letters(reference, holding) ||
                                names_list_resource(reference->flags.ignore, holding->output) ||
                                reference->flags.destination != NULL;
}

/* Whether a copy among the effects has all values of its message. One that has only the id, such as the record
 * of an error, is no row of it. A missing effect is a loss already. */
static bool is_changed_row(const struct account *account, const struct copy *copy)
{
    const struct letters strays = account_letters(account, copy->record, true);
    uint32_t value_count = 0;
    for (uint32_t i = 0; i < strays.message.count; i++) {
        value_count += strays.message.fields[i].word == 0;
    }
    return copy->placement == PLACEMENT_STRAY && account->lines[copy->record].is_complete &&
           value_count > 1 && letters_make_up_for(&strays, NULL);
}

/* Of a row that is no effect of its message; DIFFERENCE_NONE if it may be a dead letter or the record of an error. Examples and versions may
 * name a message of any sample. */
static enum difference_kind flaw_of(const struct account *account, const struct copy *row)
{
    const struct effect_kind *kind = reference_kind(account->reference, row);
    if (row == account->lines[row->record].garbled_or_null ||
        (kind == NULL && is_changed_row(account, row))) {
        return DIFFERENCE_GARBLED;
    }
    return kind != NULL && kind->is_owed && !kind->is_versioned && !kind->has_examples &&
                   row->placement != PLACEMENT_LETTER && !row->is_shared
               ? DIFFERENCE_MISPLACED
               : DIFFERENCE_NONE;
}

/* What is wrong with a row as a dead letter that is all there is of an effect; DIFFERENCE_NONE if nothing is. */
static enum difference_kind letter_flaw_of(const struct lister *lister, const struct copy *row)
{
    const struct reference *reference = lister->reference;
    const struct account_line *line = &lister->account->lines[row->record];
    if (row->placement != PLACEMENT_LETTER || !line->is_diverted) {
        return DIFFERENCE_NONE;
    }
    if (!areas_are_for_letters(reference, row->holding)) {
        return line->is_in_declared_place ? DIFFERENCE_NONE : DIFFERENCE_DIVERTED;
    }
    const bool may_be_untried = names_list_resource(reference->flags.ignore, row->holding->output);
    return row->follows_failure || may_be_untried ? DIFFERENCE_NONE : DIFFERENCE_UNTRIED;
}

/* A row that is no effect of its message. */
static void compare_other_row(struct lister *lister, const struct copy *row)
{
    const enum difference_kind flaw = letter_flaw_of(lister, row);
    if (flaw != DIFFERENCE_NONE) {
        add(lister, (struct difference){.kind = flaw, .stored = row});
    } else if (!row->holding->is_hidden && !may_hold_anything(lister, row->holding)) {
        add(lister, (struct difference){.kind = DIFFERENCE_EXTRA, .stored = row});
    }
}

static const struct copy *
stand_in(const struct lister *lister, const struct copy *row, record_id record)
{
    return POOL_NEW(&lister->account->run->pool,
                    struct copy,
                    .holding = row->holding,
                    .part = row->part,
                    .record = record);
}

static const struct copy *any_row_of(const struct final_state *twin, const struct effect *effect)
{
    const struct copy *row = NULL;
    for (record_id id = 1; row == NULL && id <= twin->run->message_count; id++) {
        row = twin->rows[id];
        while (row != NULL && row->effect_or_null != effect) {
            row = row->next;
        }
    }
    return row;
}

static void compare_count(struct lister *lister, record_id record, const struct effect *effect)
{
    const struct final_state *twin = lister->reference->twin;
    const struct copy *rows = lister->account->lines[record].copies;
    const uint32_t count = final_state_count(rows, effect);
    const bool needs_twin = record > twin->run->message_count;
    const uint32_t expected =
        needs_twin ? effect->multiple : final_state_count(twin->rows[record], effect);
    const bool is_selected = effect->selection == SELECTION_BY_MESSAGE;
    /* The twin's further copies may only be those of its own redeliveries. */
    const bool has_enough = count > 0 && !needs_twin && twin->run->messages[record].deliveries > 1;
    if (count < expected && !has_enough && (rows != NULL || is_selected)) {
        add(lister,
            (struct difference){
                .kind = DIFFERENCE_FEWER,
                .stored = rows != NULL ? rows : stand_in(lister, any_row_of(twin, effect), record),
                .lacking_or_null = effect,
                .count = count,
                .needs_twin = needs_twin});
    } else if (count > 0 && (needs_twin || expected == 0) && effect->role == EFFECT_OCCASIONAL) {
        add(lister,
            (struct difference){.kind = DIFFERENCE_EXTRA,
                                .stored = account_last_copy(lister->account, record, effect),
                                .needs_twin = needs_twin});
    }
}

/* The account asks for one row of each effect that all messages have. The twin tells about the others. */
static void compare_counts(struct lister *lister, record_id record)
{
    const struct account *account = lister->account;
    const struct held_message *message = &account->run->messages[record];
    if (!message->is_released || !account_is_ordinary(account, record)) {
        return;
    }
    for (const struct effect *effect = lister->reference->samples[message->sample].effects;
         effect != NULL;
         effect = effect->next) {
        if (effect->has_count_by_message) {
            compare_count(lister, record, effect);
        }
    }
}

/* The rest is a step on the way, or its rows differ between runs without faults. Examples are compared with the
 * rows that name no message. */
static bool has_comparable_fields(const struct effect *effect)
{
    return !effect->is_deletion &&
           (effect->role == EFFECT_OWED || effect->role == EFFECT_SHARED ||
            effect->selection == SELECTION_OF_SUMS || effect->has_count_by_message);
}

static void compare_message(struct lister *lister, record_id record)
{
    const struct account *account = lister->account;
    compare_counts(lister, record);
    for (const struct copy *row = account->lines[record].copies; row != NULL; row = row->next) {
        const struct effect *effect = row->effect_or_null;
        if (!account_is_final(account, row) || account->lines[record].is_waiting) {
            continue;
        }
        const enum difference_kind flaw = effect == NULL ? flaw_of(account, row)
                                          : row->placement == PLACEMENT_MISROUTED
                                              ? DIFFERENCE_MISPLACED
                                              : DIFFERENCE_NONE;
        if (flaw != DIFFERENCE_NONE) {
            add(lister, (struct difference){.kind = flaw, .stored = row});
        } else if (effect == NULL) {
            compare_other_row(lister, row);
        } else if (has_comparable_fields(effect) && account_is_entity_settled(account, record)) {
            compare_effect(lister, row);
        }
    }
}

/* A loss is a finding already, and the rows that name no message differ by it. */
static bool has_loss(const struct account *account)
{
    bool has = violations_first_total(account, TALLY_SHORT) != NULL ||
               violations_first_total(account, TALLY_WRONG) != NULL;
    for (record_id id = 1; !has && id <= account->run->message_count; id++) {
        has = account->run->messages[id].is_released && account->lines[id].missing_or_null != NULL;
    }
    return has;
}

/* One difference for each place. Its rows depend on all messages, so only the run's own twin can tell. */
static void compare_unmarked(struct lister *lister)
{
    const struct account *account = lister->account;
    struct pool_index *seen = pool_index_create(&account->run->pool);
    for (const struct copy *row = account->unmarked; row != NULL; row = row->next) {
        bool *is_seen = pool_index_at(seen, bytes_of_text(row->holding->area), sizeof(bool));
        if (*is_seen || !holding_is_current(row->holding) ||
            may_hold_anything(lister, row->holding)) {
            continue;
        }
        const struct part_field *lacked = unmarked_lacked_field(lister->reference, row);
        if (lacked != NULL) {
            *is_seen = true;
            add(lister,
                (struct difference){.kind = DIFFERENCE_FORM, .stored = row, .field = *lacked});
            continue;
        }
        const struct part_field *field = unmarked_new_field(lister->reference, row);
        *is_seen = field != NULL || !unmarked_is_known(lister->reference, row);
        if (*is_seen) {
            add(lister,
                (struct difference){.kind = field != NULL ? DIFFERENCE_VALUE : DIFFERENCE_EXTRA,
                                    .stored = row,
                                    .field = field != NULL ? *field : (struct part_field){0}});
        }
    }
    const struct final_state own = {.run = account->run, .unmarked = account->unmarked};
    for (const struct unmarked_place *place = lister->reference->unmarked_places;
         place != NULL && lister->is_plain && !has_loss(account);
         place = place->next) {
        if (unmarked_needs_twin(lister->reference, place, &own)) {
            add(lister,
                (struct difference){
                    .kind = DIFFERENCE_UNMARKED, .stored = place->example, .field = {.name = ""}});
        }
    }
}

/* A total that is short is a loss already. */
static void list_lost_rows(struct lister *lister)
{
    const struct account *account = lister->account;
    for (const struct unmarked_place *place = lister->reference->unmarked_places;
         place != NULL && violations_first_total(account, TALLY_SHORT) == NULL;
         place = place->next) {
        record_id record = 0;
        const struct copy *row = unmarked_find_lost(account, place, &record);
        if (row != NULL) {
            add(lister,
                (struct difference){.kind = DIFFERENCE_LOST,
                                    .stored = stand_in(lister, row, record),
                                    .expected = row->part});
        }
    }
}

/* A run with bad messages or dead letters has other rows than its own twin, or a twin with the same bug. What is
 * the same in all rows without them must still be so. */
static void compare_unmarked_constants(struct lister *lister)
{
    const struct account *account = lister->account;
    if (lister->is_plain || !account_is_settled(account)) {
        return;
    }
    for (const struct copy *row = account->unmarked; row != NULL; row = row->next) {
        const struct part_field *field = unmarked_changed_constant(lister->reference, row);
        if (field != NULL && holding_is_current(row->holding) &&
            !may_hold_anything(lister, row->holding)) {
            add(lister,
                (struct difference){.kind = DIFFERENCE_CONSTANT, .stored = row, .field = *field});
        }
    }
}

static void list_selections(struct lister *lister)
{
    const struct reference *reference = lister->reference;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            const struct copy *row =
                effect->selection > SELECTION_OF_SUMS ? any_row_of(reference->twin, effect) : NULL;
            if (row != NULL && !is_ignored(lister, row, UNSTORED_NAME)) {
                add(lister, (struct difference){.kind = DIFFERENCE_UNSTORED, .stored = row});
            }
        }
    }
}

struct difference *differences_find(const struct account *account)
{
    struct difference *first = NULL;
    struct lister lister = {account,
                            account->reference,
                            &first,
                            account_is_plain(account),
                            pool_index_create(&account->run->pool)};
    CHECK(!account->is_stale);
    if (account->has_other_values) {
        return NULL;
    }
    for (record_id id = 1; id <= account->run->message_count; id++) {
        compare_message(&lister, id);
    }
    list_lost_rows(&lister);
    compare_unmarked(&lister);
    compare_unmarked_constants(&lister);
    list_selections(&lister);
    return first;
}
