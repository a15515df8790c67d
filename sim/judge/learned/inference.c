#include "sim/judge/learned/inference.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/learned/areas.h"
#include "sim/judge/learned/fields.h"
#include "sim/os/words.h"

/* Counts of messages. */
struct effect_evidence {
    uint32_t seen[SURVEY_RUNS_MAX];
    uint32_t lacking[SURVEY_RUNS_MAX]; /* although they have other effects */
    uint32_t absent;                   /* they have left no trace at all */
    uint32_t passed_on;                /* it went, and another copy of the message stayed */
    uint32_t overwritten;              /* by another key */
    uint32_t superseded;               /* it was deleted when a later message of the key had come */
    bool is_read_by_job;
    bool outlives_release;  /* of its message, and another effect came even later */
    bool has_passing_place; /* it was overwritten in a place that the other run did not use */
    const struct held_message *claimed_by;
};

/* One message of one run. */
struct witness {
    struct reference *reference;
    const struct survey *survey;
    uint32_t run;
    record_id record;
};

static const struct held_message *message_of(struct witness witness, record_id record)
{
    return &witness.survey->runs[witness.run]->messages[record];
}

static struct copy *copies_of(struct witness witness, record_id record)
{
    return witness.survey->copies[witness.run][record];
}

static struct reference_sample *sample_of(struct witness witness, record_id record)
{
    return &witness.reference->samples[message_of(witness, record)->sample];
}

/* --- effects ----------------------------------------------------------------------------------- */

static struct effect_kind *kind_for(struct reference *reference, const struct copy *copy)
{
    struct effect_kind *kind = reference_kind(reference, copy);
    if (kind == NULL) {
        kind = text_memory(reference->pool, 1, sizeof(*kind));
        *kind = (struct effect_kind){
            .next = reference->kinds,
            .index = reference->kind_count++,
            .family = reference_family(reference, copy->holding),
            .shape = copy->shape,
            .column = text_copy(reference->pool, bytes_of_text(copy->holding->column))};
        reference->kinds = kind;
    }
    return kind;
}

/* Whether a copy went only because its row or object was written anew for another message. */
static bool is_carried_on(const struct copy *list, const struct copy *copy)
{
    bool is_carried = false;
    for (const struct copy *later = list;
         copy->holding->is_gone && !is_carried && later->holding != copy->holding;
         later = later->next) {
        is_carried = later->shape == copy->shape &&
                     strcmp(later->holding->output, copy->holding->output) == 0 &&
                     (later->is_shared || part_equals(later->part, copy->part));
    }
    return is_carried;
}

/* The closest effect that no other copy of the message has taken, or a new one. */
static struct effect *effect_for(struct witness witness, const struct copy *copy)
{
    struct effect_kind *kind = kind_for(witness.reference, copy);
    struct effect **link = &sample_of(witness, witness.record)->effects;
    struct effect *best = NULL;
    uint32_t least = UINT32_MAX;
    for (; *link != NULL; link = &(*link)->next) {
        const bool is_free = (*link)->kind == kind &&
                             (*link)->evidence->claimed_by != message_of(witness, witness.record);
        const uint32_t distance = is_free ? effect_distance(*link, copy->part) : UINT32_MAX;
        best = distance < least ? *link : best;
        least = distance < least ? distance : least;
    }
    if (best == NULL) {
        best = *link = text_memory(witness.reference->pool, 1, sizeof(*best));
        *best = (struct effect){
            .kind = kind,
            .multiple = 1,
            .evidence = text_memory(witness.reference->pool, 1, sizeof(*best->evidence))};
    }
    best->evidence->claimed_by = message_of(witness, witness.record);
    return best;
}

static void add_message(struct witness witness)
{
    struct copy *list = copies_of(witness, witness.record);
    struct reference_sample *sample = sample_of(witness, witness.record);
    const struct held_message *message = message_of(witness, witness.record);
    sample->is_turned_away |= message->is_disposed && message->deliveries == 0;
    for (struct copy *copy = list; copy != NULL; copy = copy->next) {
        if (copy->effect_or_null == NULL && !is_carried_on(list, copy)) {
            struct effect *effect = copy->effect_or_null = effect_for(witness, copy);
            fields_merge(witness.reference->pool, effect, copy->part, sample->message);
            areas_see_copy(witness.reference->pool, &effect->area, copy->holding);
            effect->is_deletion = copy->holding->is_deletion;
            effect->evidence->seen[witness.run]++;
            sample->is_stored |= !effect->kind->family->is_ignored;
        }
    }
}

/* --- what became of them ----------------------------------------------------------------------- */

static bool has_copy_in(const struct copy *list, const struct holding *holding)
{
    while (list != NULL && list->holding != holding) {
        list = list->next;
    }
    return list != NULL;
}

/* The next message after `from` that has the witness's key; 0 if there is none. */
static record_id next_of_key(struct witness witness, record_id from)
{
    const record_id key = message_of(witness, witness.record)->key;
    for (record_id id = from + 1;
         key != 0 && id <= witness.survey->runs[witness.run]->message_count;
         id++) {
        if (message_of(witness, id)->key == key) {
            return id;
        }
    }
    return 0;
}

static bool has_kind(const struct copy *list, const struct effect_kind *kind)
{
    while (list != NULL && (list->effect_or_null == NULL || list->effect_or_null->kind != kind)) {
        list = list->next;
    }
    return list != NULL;
}

static bool sample_has_kind(const struct reference_sample *sample, const struct effect_kind *kind)
{
    const struct effect *effect = sample->effects;
    while (effect != NULL && effect->kind != kind) {
        effect = effect->next;
    }
    return effect != NULL;
}

static bool is_replaced_within_key(struct witness witness, const struct holding *holding)
{
    record_id id = next_of_key(witness, 0);
    while (id != 0 && !has_copy_in(copies_of(witness, id), holding->replaced_by_or_null)) {
        id = next_of_key(witness, id);
    }
    return id != 0;
}

/* Whether a later message of the key was at hand when a copy was deleted. */
static bool see_deletion(struct witness witness, const struct copy *copy)
{
    const record_id next = next_of_key(witness, witness.record);
    if (next == 0 || message_of(witness, next)->delivered_at > copy->holding->removed_at) {
        return false;
    }
    const record_id after = next_of_key(witness, next);
    const bool is_sole_suspect =
        after == 0 || message_of(witness, after)->delivered_at > copy->holding->removed_at ||
        has_kind(copies_of(witness, after), copy->effect_or_null->kind);
    if (is_sole_suspect && !sample_has_kind(sample_of(witness, next), copy->effect_or_null->kind)) {
        sample_of(witness, next)->deletes_or_null = copy->effect_or_null->kind;
    }
    return true;
}

/* A row that goes is no loss if its own message or a later one of its key removes it. */
static void see_fate(struct witness witness, const struct copy *copy)
{
    const struct holding *holding = copy->holding;
    const struct copy *list = copies_of(witness, witness.record);
    struct effect_kind *kind = copy->effect_or_null->kind;
    struct effect_evidence *evidence = copy->effect_or_null->evidence;
    const struct held_message *message = message_of(witness, witness.record);
    bool is_outlived = false;
    for (const struct copy *other = list; other != NULL; other = other->next) {
        is_outlived |=
            !other->holding->is_gone || (other->holding->removed_at > holding->removed_at &&
                                         other->holding->removed_by != holding->removed_by);
        evidence->outlives_release |= message->is_released &&
                                      holding->written_at < message->released_at &&
                                      message->released_at < other->holding->written_at &&
                                      other->holding->written_at <= holding->removed_at &&
                                      other->holding != holding->replaced_by_or_null;
        evidence->is_read_by_job |=
            other->holding->is_of_job && other->holding->written_at > holding->written_at &&
            strcmp(other->holding->output, holding->output) != 0 &&
            (holding->form->store == STORE_BUCKET || holding->form->store == STORE_WAREHOUSE);
    }
    kind->is_rewritten |=
        holding->newer_or_null != NULL && !has_copy_in(list, holding->newer_or_null);
    if (!holding->is_gone) {
        return;
    }
    if (holding->replaced_by_or_null == NULL) {
        evidence->passed_on += is_outlived;
        evidence->superseded += see_deletion(witness, copy);
    } else if (has_copy_in(list, holding->replaced_by_or_null)) {
        evidence->passed_on++;
    } else if (is_replaced_within_key(witness, holding)) {
        kind->is_versioned = true;
    } else {
        evidence->overwritten++;
        evidence->has_passing_place |=
            witness.run == 0 && !holdings_have_place(witness.survey->runs[1], holding->place);
        evidence->has_passing_place |=
            witness.run == 1 && !holdings_have_place(witness.survey->runs[0], holding->place) &&
            evidence->overwritten == 1;
    }
}

/* A worker may skip a version when it has a later one at hand. */
static void see_lack(struct witness witness, struct effect *effect)
{
    const struct copy *list = copies_of(witness, witness.record);
    record_id later = has_kind(list, effect->kind) ? 0 : next_of_key(witness, witness.record);
    while (later != 0 && !has_kind(copies_of(witness, later), effect->kind)) {
        later = next_of_key(witness, later);
    }
    if (later != 0 && message_of(witness, later)->delivered_at <
                          message_of(witness, witness.record)->released_at) {
        effect->kind->is_versioned = true; /* it compacts its batches */
    } else {
        effect->evidence->lacking[witness.run] += list != NULL;
        effect->evidence->absent +=
            list == NULL && message_of(witness, witness.record)->is_released;
    }
}

static void see_message(struct witness witness)
{
    for (struct effect *effect = sample_of(witness, witness.record)->effects; effect != NULL;
         effect = effect->next) {
        const struct copy *copy = copies_of(witness, witness.record);
        while (copy != NULL && copy->effect_or_null != effect) {
            copy = copy->next;
        }
        if (copy != NULL) {
            see_fate(witness, copy);
        } else {
            see_lack(witness, effect);
        }
    }
}

/* --- roles ------------------------------------------------------------------------------------- */

static uint32_t times_seen(const struct effect *effect)
{
    const uint32_t *seen = effect->evidence->seen;
    return seen[SURVEY_TRIAL] + seen[SURVEY_UNLIKE] + seen[SURVEY_ALONE];
}

/* Half is the limit, so that a bug which drops a few writes without any fault still owes them. */
static bool is_rare(const struct effect *effect)
{
    bool is = false;
    for (uint32_t i = 0; i < SURVEY_RUNS_MAX; i++) {
        is |= effect->evidence->lacking[i] > 0 &&
              effect->evidence->lacking[i] >= effect->evidence->seen[i];
    }
    return is;
}

/* Whether it has a value of the message besides its id. */
static bool has_data(const struct effect *effect)
{
    bool has = false;
    for (uint32_t i = 0; !effect->is_deletion && i < effect->field_count; i++) {
        const struct bytes text = effect->fields[i].text;
        has |= effect->rules[i] == FIELD_COMPARED && effect->fields[i].word == 0 &&
               words_find(text, BYTES_LITERAL(MARKER_PLACE), 0) == text.size;
    }
    return has;
}

/* A twin shows only the end of a run. The roles tell what is owed when a message is acknowledged, which is before
 * that: not a claim or a temporary object, which a crash may leave or skip, and not the name of a batch. */
static enum effect_role role_of(const struct reference *reference, const struct effect *effect)
{
    const struct effect_evidence *evidence = effect->evidence;
    if (effect->kind->family->is_ignored ||
        reference_ignores(reference, effect->kind->family->name, effect->kind->column)) {
        return EFFECT_IGNORED;
    }
    if (2 * evidence->passed_on > times_seen(effect) &&
        evidence->passed_on > evidence->superseded) {
        return EFFECT_TEMPORARY;
    }
    if (is_rare(effect) &&
        (!has_data(effect) || reference_is_for_letters(reference, effect->kind->family->name))) {
        return EFFECT_OCCASIONAL;
    }
    return evidence->is_read_by_job && reference->flags.destination == NULL ? EFFECT_STAGED
                                                                            : EFFECT_OWED;
}

/* Whether nothing tells a copy of `other` from one of `effect`. In a rare one, such as a second delivery
 * makes, too few copies were seen to know its constants. */
static bool is_repeat(const struct effect *effect, const struct effect *other)
{
    const struct part part = {.fields = other->fields, .count = other->field_count};
    const bool is_stray = is_rare(other) && times_seen(other) < times_seen(effect);
    bool is = other != effect && other->kind == effect->kind &&
              (is_stray ? other->role != EFFECT_TEMPORARY
                        : other->role == effect->role && effect_distance(effect, part) == 0 &&
                              effect_distance(other,
                                              (struct part){.fields = effect->fields,
                                                            .count = effect->field_count}) == 0);
    for (uint32_t i = 0; is && i < effect->field_count; i++) {
        is = effect->rules[i] != FIELD_COMPARED || effect_agrees(effect, i, part);
    }
    return is;
}

static bool has_varying_number(const struct effect *effect)
{
    bool has = false;
    for (uint32_t i = 0; i < effect->field_count; i++) {
        has |= effect->rules[i] == FIELD_MASKED && effect->fields[i].word == 0 &&
               part_number(effect->fields[i].text, &(int64_t){0});
    }
    return has;
}

static void settle_sample(const struct reference *reference, struct reference_sample *sample)
{
    for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        effect->role = role_of(reference, effect);
        effect->is_in_both_runs =
            effect->evidence->seen[SURVEY_TRIAL] > 0 && effect->evidence->seen[SURVEY_UNLIKE] > 0;
        effect->is_stage = effect->evidence->is_read_by_job && effect->role != EFFECT_OWED;
        effect->is_outbox = effect->role == EFFECT_TEMPORARY && effect->evidence->outlives_release;
        effect->kind->has_outbox |= effect->is_outbox;
        effect->kind->may_be_summary |= effect->role == EFFECT_OWED &&
                                        effect->evidence->absent > 0 && has_varying_number(effect);
        effect->kind->is_versioned |=
            effect->role == EFFECT_OWED && effect->evidence->superseded > 0;
    }
    for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        for (struct effect **link = &sample->effects; *link != NULL;) {
            if (is_repeat(effect, *link)) {
                effect->multiple += (*link)->multiple;
                *link = (*link)->next;
            } else {
                link = &(*link)->next;
            }
        }
    }
}

static uint32_t count_copies(struct witness witness)
{
    uint32_t count = 0;
    for (const struct copy *copy = witness.record == 0 ? NULL : copies_of(witness, witness.record);
         copy != NULL;
         copy = copy->next) {
        count++;
    }
    return count;
}

static void
visit(struct reference *reference, const struct survey *survey, void (*see)(struct witness))
{
    for (uint32_t run = 0; run < survey->run_count; run++) {
        for (record_id id = 1; id <= survey->runs[run]->message_count; id++) {
            see((struct witness){reference, survey, run, id});
        }
    }
}

void inference_find_effects(struct reference *reference, const struct survey *survey)
{
    /* The fullest message goes first, so that no copy has to settle for the effect of another. */
    struct witness fullest[WORKER_SAMPLES_MAX] = {{0}};
    for (record_id id = 1; id <= survey->runs[0]->message_count; id++) {
        const struct witness witness = {reference, survey, 0, id};
        struct witness *best = &fullest[message_of(witness, id)->sample];
        *best = count_copies(witness) > count_copies(*best) ? witness : *best;
    }
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        if (fullest[i].record != 0) {
            add_message(fullest[i]);
        }
    }
    visit(reference, survey, add_message);
    visit(reference, survey, see_message);
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        settle_sample(reference, &reference->samples[i]);
    }
}

/* --- the end ----------------------------------------------------------------------------------- */

/* A cursor is overwritten in the same place in every run. A name that follows the clock is a collision. */
static bool looks_shared(const struct effect *effect)
{
    return effect->evidence->overwritten > 0 && !effect->evidence->has_passing_place;
}

/* A message must be kept somewhere, so its only effect is never a cursor or a receipt. */
static void finish_sample(struct reference_sample *sample)
{
    bool is_kept = sample->is_counted;
    bool keeps_data = is_kept;
    for (const struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        keeps_data |= effect->role == EFFECT_OWED && has_data(effect);
        is_kept |= effect->role == EFFECT_OWED && !looks_shared(effect);
    }
    for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        effect->role = effect->role == EFFECT_OWED && is_kept && looks_shared(effect)
                           ? EFFECT_SHARED
                           : effect->role;
        effect->is_receipt = keeps_data && !has_data(effect) && !effect->is_deletion;
        effect->kind->is_owed |= effect->role == EFFECT_OWED;
    }
}

void inference_finish(struct reference *reference)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        finish_sample(&reference->samples[i]);
    }
    for (struct effect_kind *kind = reference->kinds; kind != NULL; kind = kind->next) {
        kind->is_versioned &= !reference->flags.requires_every_version;
    }
}
