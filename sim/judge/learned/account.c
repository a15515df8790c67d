#include "sim/judge/learned/account.h"

#include "sim/judge/contents/names.h"
#include "sim/judge/final/state.h"
#include "sim/judge/learned/areas.h"
#include "sim/judge/learned/letters.h"

/* Of the messages that have updated a row in a table of current state. */
struct current_row {
    record_id latest;
    uint32_t delivered_at; /* the latest position */
};

struct account *account_create(const struct reference *reference, struct holdings *run)
{
    struct account *account = text_memory(&run->pool, 1, sizeof(*account));
    *account = (struct account){
        .reference = reference,
        .run = run,
        .is_stale = true,
        .lines = text_memory(&run->pool, (size_t)run->message_count + 1, sizeof(*account->lines)),
        .repeats = text_memory(&run->pool, reference->kind_count, sizeof(struct copy *)),
        .readings =
            text_memory(&run->pool, reference->totals->measure_count, sizeof(*account->readings)),
        .verdicts =
            text_memory(&run->pool, reference->totals->measure_count, sizeof(*account->verdicts)),
        .tally = {.reference = reference, .run = run},
        .current_rows = pool_index_create(&run->pool),
    };
    return account;
}

static const struct reference_sample *sample_of(const struct account *account, record_id record)
{
    return &account->reference->samples[account->run->messages[record].sample];
}

const struct copy *
account_last_copy(const struct account *account, record_id record, const struct effect *effect)
{
    const struct copy *copy = account->lines[record].copies;
    while (copy != NULL && copy->effect_or_null != effect) {
        copy = copy->next;
    }
    return copy;
}

const struct copy *
account_newest(const struct account *account, record_id record, const struct effect_kind *kind)
{
    const struct copy **newest = account->lines[account->run->messages[record].key].newest;
    return newest == NULL ? NULL : newest[kind->index];
}

const struct copy *account_successor(const struct account *account, const struct copy *copy)
{
    const struct holding *next = copy->holding->replaced_by_or_null;
    for (record_id id = 1; next != NULL && id <= account->run->message_count; id++) {
        for (const struct copy *other = account->lines[id].copies;
             other != NULL && id != copy->record;
             other = other->next) {
            if (other->holding == next) {
                return other;
            }
        }
    }
    return NULL;
}

static void note_repeat(struct account *account, const struct copy *copy)
{
    const struct effect *effect = copy->effect_or_null;
    account->repeats[effect->kind->index] = copy;
    if (!names_list_resource(account->reference->flags.at_least_once, effect->kind->family->name)) {
        account->lines[copy->record].repeat_or_null = copy;
        account->lines[copy->record].repeat_count = final_state_count(copy, effect);
    }
}

/* Two windows may have one example, so such a row is a repeat only if it equals an earlier one. */
static bool is_repeat(const struct copy *copy)
{
    const struct effect *effect = copy->effect_or_null;
    if (effect->selection != SELECTION_OF_EXAMPLES) {
        return (effect->role == EFFECT_OWED || effect->selection == SELECTION_BY_MESSAGE) &&
               !effect->is_deletion && final_state_count(copy, effect) > 1;
    }
    bool is = false;
    for (const struct copy *other = copy->next; other != NULL; other = other->next) {
        is |= other->effect_or_null == effect && !other->holding->is_gone &&
              part_equals(other->part, copy->part);
    }
    return is && effect->multiple == 1;
}

static bool add_copy(struct account *account, struct copy *copy)
{
    const struct held_message *message = &account->run->messages[copy->record];
    struct account_line *line = &account->lines[copy->record];
    copy->follows_failure =
        message->deliveries > 1 || account->run->failed_at >= message->first_delivered_at;
    areas_place(account->reference, message->sample, copy);
    const struct effect *effect = copy->effect_or_null;
    copy->delivered_at = message->delivered_at;
    line->first_written_at =
        line->copies == NULL ? copy->holding->written_at : line->first_written_at;
    copy->next = line->copies;
    line->copies = copy;
    if (effect == NULL) {
        return false;
    }
    final_state_add_example(&account->run->pool, &account->unmarked, copy);
    if (is_repeat(copy)) {
        note_repeat(account, copy);
    }
    if (effect->current_place.size > 0) {
        struct current_row *row =
            pool_index_at(account->current_rows, copy->holding->place, sizeof(*row));
        row->latest = copy->record > row->latest ? copy->record : row->latest;
        row->delivered_at =
            copy->delivered_at > row->delivered_at ? copy->delivered_at : row->delivered_at;
    }
    if (message->key == 0) {
        return false;
    }
    struct account_line *first = &account->lines[message->key];
    if (first->newest == NULL) {
        first->newest =
            text_memory(&account->run->pool, account->reference->kind_count, sizeof(struct copy *));
    }
    const struct copy **newest = &first->newest[effect->kind->index];
    *newest = *newest == NULL || (*newest)->record <= copy->record ? copy : *newest;
    return *newest != copy;
}

bool account_add(struct account *account, const struct holding *holding)
{
    bool is_older = false;
    for (uint32_t i = 0; i < holding->parts.count; i++) {
        struct copy *rest = reference_copies(account->reference, account->run, holding, i);
        if (account->reference->totals->has_total) {
            tally_add(&account->tally, holding, i, rest);
        }
        if (rest == NULL) {
            final_state_add_unmarked(&account->run->pool, &account->unmarked, holding, i);
        }
        while (rest != NULL) {
            struct copy *copy = rest;
            rest = copy->next;
            is_older |= add_copy(account, copy);
        }
    }
    account->is_stale = true;
    return is_older;
}

/* --- versions ---------------------------------------------------------------------------------- */

/* Whether it came after a later message of its key, to a worker that keeps only the latest of something. */
static bool came_too_late(const struct account *account, record_id record)
{
    if (!account->run->messages[record].is_released) {
        return false;
    }
    bool came = false;
    for (const struct effect *effect = sample_of(account, record)->effects; effect != NULL;
         effect = effect->next) {
        const struct copy *newest = account_newest(account, record, effect->kind);
        if (newest == NULL ||
            !(effect->kind->is_versioned ||
              (effect->kind->is_rewritten && !holding_is_consumed(newest->holding))) ||
            account_last_copy(account, record, effect) != NULL) {
            continue;
        }
        for (record_id id = record + 1; !came && id <= newest->record; id++) {
            came = account->run->messages[id].key == account->run->messages[record].key &&
                   account->lines[id].copies != NULL &&
                   account->lines[id].first_written_at < account->run->messages[record].released_at;
        }
    }
    return came && !account->reference->flags.requires_every_version;
}

/* The later messages must have their lines up to date. A stale write is a finding of its own. */
static bool
is_superseded(const struct account *account, record_id record, const struct effect *effect)
{
    const struct held_message *messages = account->run->messages;
    if (messages[record].key == 0 || !effect->kind->is_versioned) {
        return false;
    }
    const struct copy *newest = account_newest(account, record, effect->kind);
    if (newest != NULL && newest->record > record) {
        return true;
    }
    if (messages[record].deliveries == 0) {
        return false;
    }
    const struct copy *own = account_last_copy(account, record, effect);
    const struct copy *successor = own == NULL ? NULL : account_successor(account, own);
    bool is = successor != NULL && messages[successor->record].key == messages[record].key;
    for (record_id id = record + 1; !is && id <= account->run->message_count; id++) {
        is = messages[id].key == messages[record].key && messages[id].deliveries > 0 &&
             (messages[id].is_rejected || account->lines[id].is_dead_letter ||
              sample_of(account, id)->deletes_or_null != NULL);
    }
    return is;
}

/* --- all messages ------------------------------------------------------------------------------ */

static bool has_any_copy(const struct account *account, record_id record)
{
    const struct copy *copy = account->lines[record].copies;
    while (copy != NULL &&
           (copy->holding->is_gone || reference_family(account->reference, copy->holding) == NULL ||
            reference_family(account->reference, copy->holding)->is_ignored)) {
        copy = copy->next;
    }
    return copy != NULL;
}

static bool is_met(const struct account *account, record_id record, const struct effect *effect)
{
    const struct held_message *message = &account->run->messages[record];
    const struct copy *last = account_last_copy(account, record, effect);
    if (effect->current_place.size > 0 && last == NULL) {
        /* A later message stands for this one, whether the worker goes by their numbers or by their arrival. */
        const struct current_row *row =
            pool_index_find_or_null(account->current_rows, effect->current_place);
        return row != NULL &&
               (row->latest > record || row->delivered_at > message->first_delivered_at);
    }
    if (effect->role != EFFECT_OWED) {
        return effect->role != EFFECT_STAGED || last != NULL;
    }
    if (last == NULL || final_state_count(last, effect) > 0) {
        return last != NULL;
    }
    /* A worker may clear old ids out of the ledger by which it deduplicates. */
    return effect->is_receipt && message->is_released &&
           last->holding->removed_at > message->released_at &&
           !holding_is_consumed(last->holding) &&
           (last->holding->replaced_by_or_null == NULL || last->holding->parts.count > 1);
}

struct letters account_letters(const struct account *account, record_id record, bool are_strays)
{
    return (struct letters){account->lines[record].copies,
                            account->run->messages[record].data,
                            sample_of(account, record)->message,
                            sample_of(account, record)->inputs,
                            account->reference->flags.ignore,
                            are_strays ? LETTERS_STRAY : LETTERS_APART,
                            NULL};
}

/* What has the whole message and lies where a missing effect belongs is that effect, in a wrong form. */
static const struct copy *
garbled_copy(const struct account *account, record_id record, const struct effect *effect)
{
    const struct copy *copy = account->lines[record].copies;
    while (copy != NULL &&
           (copy->placement != PLACEMENT_STRAY || copy->holding->is_gone ||
            holding_is_consumed(copy->holding) ||
            reference_family(account->reference, copy->holding) != effect->kind->family)) {
        copy = copy->next;
    }
    const struct letters strays = account_letters(account, record, true);
    return copy != NULL && effect->role == EFFECT_OWED && !effect->is_deletion &&
                   letters_make_up_for(&strays, effect)
               ? copy
               : NULL;
}

static void update_line(struct account *account, record_id record)
{
    const struct reference_sample *sample = sample_of(account, record);
    struct account_line *line = &account->lines[record];
    const struct letters letters = account_letters(account, record, false);
    bool owes = false;
    line->garbled_or_null = NULL;
    line->missing_or_null = NULL;
    line->is_skipped = false;
    struct letters declared = letters;
    declared.declared_by_or_null = account->reference;
    /* A letter outside the declared places excuses nothing, so the totals must have its message. */
    const bool needs_declared = account->reference->flags.dead_letters != NULL &&
                                sample->is_counted && !sample->has_selection;
    line->is_dead_letter = letters_make_up_for(needs_declared ? &declared : &letters, NULL);
    /* A total does not tell whether it has this message. */
    line->is_diverted = line->is_dead_letter && sample_needs_no_row(sample);
    line->is_in_declared_place = !line->is_diverted || letters_make_up_for(&declared, NULL);
    for (const struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        owes |= effect->role == EFFECT_OWED;
        if (is_met(account, record, effect)) {
            continue;
        }
        if (letters_make_up_for(&letters, effect)) {
            line->is_dead_letter = line->is_diverted = true;
            line->is_in_declared_place &= letters_make_up_for(&declared, effect);
        } else if (is_superseded(account, record, effect) || came_too_late(account, record)) {
            line->is_skipped |=
                came_too_late(account, record) && account->run->messages[record].is_overtaken;
        } else if (garbled_copy(account, record, effect) != NULL) {
            line->garbled_or_null = garbled_copy(account, record, effect);
        } else {
            line->missing_or_null = effect; /* they are listed from the last write to the first */
        }
    }
    line->is_diverted &= account->run->messages[record].is_released;
    line->is_waiting = line->missing_or_null != NULL &&
                       account->run->messages[record].is_released &&
                       letters_wait_for(&letters, line->missing_or_null);
    /* If no effect is common to its messages, any copy must do. */
    line->is_complete =
        line->missing_or_null == NULL && (owes || sample_needs_no_row(sample) ||
                                          line->is_dead_letter || has_any_copy(account, record));
    CHECK(!line->is_complete || line->missing_or_null == NULL);
}

static void count_messages(const struct account *account, struct tally_messages *by_sample)
{
    for (record_id id = 1; id <= account->run->message_count; id++) {
        const struct held_message *message = &account->run->messages[id];
        const struct account_line *line = &account->lines[id];
        const bool is_due = message->is_released && !message->is_malformed &&
                            !message->is_rejected && line->is_complete && !line->is_dead_letter &&
                            !line->is_skipped;
        by_sample[message->sample].due += is_due;
        for (uint32_t i = 0;
             !is_due && message->deliveries > 0 && i < account->reference->sample_count;
             i++) {
            /* It may be counted with the failures, as an invalid sample is. */
            by_sample[i].possible += i == message->sample || message->is_malformed ||
                                     message->is_rejected || line->is_dead_letter;
        }
    }
}

static void update_totals(struct account *account)
{
    struct tally_messages counts[WORKER_SAMPLES_MAX] = {{0}};
    count_messages(account, counts);
    tally_read(&account->tally, account->readings);
    memset(account->is_short, 0, sizeof(account->is_short));
    memset(account->is_behind, 0, sizeof(account->is_behind));
    for (const struct measure *measure = account->reference->totals->measures; measure != NULL;
         measure = measure->next) {
        struct tally_reading *reading = &account->readings[measure->index];
        const enum tally_verdict verdict = account->verdicts[measure->index] =
            tally_judge(&account->tally, measure, counts, reading);
        for (uint32_t i = 0; measure->is_total && i < account->reference->sample_count; i++) {
            account->is_short[i] |= measure->weights[i] != 0 && verdict == TALLY_SHORT;
            account->is_behind[i] |=
                measure->weights[i] > 0
                    ? reading->most - measure->weights[i] / 2 > reading->value
                    : measure->weights[i] < 0 &&
                          reading->least - measure->weights[i] / 2 < reading->value;
        }
    }
}

void account_update(struct account *account)
{
    for (record_id id = account->run->message_count; account->is_stale && id > 0; id--) {
        update_line(account, id);
    }
    if (account->is_stale && account->reference->totals->has_total && !account->has_other_values) {
        update_totals(account);
    }
    account->is_stale = false;
}

/* A total does not tell which message it lacks, so none that adds to it is stored while it lacks one. */
bool account_is_stored(struct account *account, record_id record)
{
    const struct held_message *message = &account->run->messages[record];
    account_update(account);
    if (message->is_disposed || !account->lines[record].is_complete) {
        return message->is_disposed;
    }
    if (message->is_released) {
        return !account->is_short[message->sample];
    }
    return sample_of(account, record)->is_stored ||
           (message->deliveries > 0 && !account->is_behind[message->sample]);
}

bool account_is_waiting(struct account *account, record_id record)
{
    account_update(account);
    return account->lines[record].is_waiting;
}

bool account_is_ordinary(const struct account *account, record_id record)
{
    const struct held_message *message = &account->run->messages[record];
    const struct account_line *line = &account->lines[record];
    return !message->is_malformed && !message->is_rejected && !message->is_disposed &&
           line->is_complete && !line->is_dead_letter;
}

bool account_has_past_of_twin(const struct account *account, record_id record)
{
    const struct held_message *messages = account->run->messages;
    bool has = messages[record].key != 0;
    for (record_id id = messages[record].key; has && id <= record; id++) {
        has = messages[id].key != messages[record].key ||
              (account_is_ordinary(account, id) && !messages[id].is_early &&
               !messages[id].is_repeated && !account->lines[id].is_skipped);
    }
    return has;
}

bool account_is_entity_settled(const struct account *account, record_id record)
{
    const struct held_message *messages = account->run->messages;
    bool is = true;
    for (record_id id = messages[record].subject; id != 0 && id < record; id++) {
        is &= messages[id].key != messages[record].key ||
              (messages[id].is_released && account_is_ordinary(account, id));
    }
    return is;
}

bool account_is_plain(const struct account *account)
{
    bool is = true;
    for (record_id id = 1; is && id <= account->run->message_count; id++) {
        const struct held_message *message = &account->run->messages[id];
        is = message->deliveries == 0 ||
             (message->is_released && !account->lines[id].is_waiting &&
              !account->lines[id].is_skipped && !message->is_malformed && !message->is_rejected &&
              !account->lines[id].is_dead_letter);
    }
    return is;
}

bool account_is_settled(const struct account *account)
{
    bool is = true;
    for (record_id id = 1; is && id <= account->run->message_count; id++) {
        const struct held_message *message = &account->run->messages[id];
        is = message->deliveries == 0 || (message->is_released && !account->lines[id].is_waiting) ||
             message->is_malformed;
    }
    return is;
}

bool account_is_final(const struct account *account, const struct copy *row)
{
    const struct held_message *message = &account->run->messages[row->record];
    /* The fields of a row that several messages share are not those of one of them. */
    const bool is_own = !row->part.is_opaque && !(row->is_shared && message->key != 0);
    return !message->is_malformed && !message->is_rejected && !row->holding->is_gone &&
           (message->is_released || holding_is_consumed(row->holding)) &&
           (is_own || row->placement == PLACEMENT_LETTER);
}
