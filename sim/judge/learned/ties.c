#include "sim/judge/learned/ties.h"

#include "sim/os/words.h"

#include <ctype.h>

#define TELLING_SIZE  8u /* a shorter text may be part of another by chance */
#define WITNESSES_MIN 2u /* in each run */

static struct bytes text_at(const struct copy *copy, const struct part_field *field)
{
    const struct part_field *found = part_find_or_null(copy->part, field->id, 0);
    return found == NULL ? (struct bytes){0} : found->text;
}

static bool holds(const struct tie *tie, const struct copy *of_value, const struct copy *of_holder)
{
    const struct bytes value = text_at(of_value, tie->value.field);
    const struct bytes holder = text_at(of_holder, tie->holder.field);
    return value.size >= TELLING_SIZE ? words_find(holder, value, 0) < holder.size
                                      : value.size > 0 && bytes_equal(value, holder);
}

bool ties_hold_within(const struct tie *tie, const struct copy *copy)
{
    return holds(tie, copy, copy);
}

static const struct copy *next_live(const struct copy *copy, const struct effect *effect)
{
    while (copy != NULL && (copy->effect_or_null != effect || copy->holding->is_gone)) {
        copy = copy->next;
    }
    return copy;
}

static bool
has_counterpart(const struct tie *tie, const struct copy *copy, const struct copy *copies)
{
    const bool is_value = copy->effect_or_null == tie->value.effect;
    const struct effect *effect = is_value ? tie->holder.effect : tie->value.effect;
    const struct copy *other = next_live(copies, effect);
    while (other != NULL && !(is_value ? holds(tie, copy, other) : holds(tie, other, copy))) {
        other = next_live(other->next, effect);
    }
    return other != NULL;
}

const struct copy *ties_find_dangling(const struct tie *tie, const struct copy *copies)
{
    if (tie->value.effect == tie->holder.effect || next_live(copies, tie->value.effect) == NULL ||
        next_live(copies, tie->holder.effect) == NULL) {
        return NULL;
    }
    const struct effect *effect =
        tie->later_or_null != NULL ? tie->later_or_null : tie->holder.effect;
    const struct copy *dangling = NULL;
    bool has_pair = false;
    for (const struct copy *copy = next_live(copies, effect); copy != NULL;
         copy = next_live(copy->next, effect)) {
        const bool has = has_counterpart(tie, copy, copies);
        dangling = has ? dangling : copy;
        has_pair |= has;
    }
    return tie->later_or_null == NULL && has_pair ? NULL : dangling;
}

/* --- learning ---------------------------------------------------------------------------------- */

/* What the runs of the survey show of one pair of fields. */
struct tie_evidence {
    uint32_t witnesses[SURVEY_PAIR];
    uint32_t holder_later;
    uint32_t value_later;
    bool is_broken;
    bool is_shared;   /* two messages of a run have the same value */
    bool recurs;      /* in the second run */
    bool has_letters; /* that change from one message to the next, or that begin all values */
    bool has_fallen;  /* in the trial run */
};

static size_t leading_letters(struct bytes text)
{
    size_t size = 0;
    while (size < text.size && isalpha(text.data[size])) {
        size++;
    }
    return size;
}

static bool have_same_letters(struct bytes one, struct bytes other)
{
    size_t i = 0;
    size_t k = 0;
    for (; i < one.size || k < other.size; i++, k++) {
        while (i < one.size && !isalpha(one.data[i])) {
            i++;
        }
        while (k < other.size && !isalpha(other.data[k])) {
            k++;
        }
        if ((i < one.size ? one.data[i] : 0) != (k < other.size ? other.data[k] : 0)) {
            return false;
        }
    }
    return true;
}

static bool is_less(struct bytes one, struct bytes other)
{
    const size_t size = one.size < other.size ? one.size : other.size;
    return size > 0 && memcmp(one.data, other.data, size) < 0;
}

static struct tie_evidence
evidence_of(const struct tie *tie, const struct survey *survey, struct copy **const *copies)
{
    struct tie_evidence evidence = {0};
    struct text_pool scratch = {0};
    struct pool_index *runs_of_text = pool_index_create(&scratch);
    struct bytes last = {0};
    for (uint32_t run = 0; run < SURVEY_PAIR; run++) {
        for (record_id id = 1; !evidence.is_broken && id <= survey->runs[run]->message_count;
             id++) {
            const struct copy *value = next_live(copies[run][id], tie->value.effect);
            const struct copy *holder = next_live(copies[run][id], tie->holder.effect);
            if (value == NULL || holder == NULL) {
                continue;
            }
            evidence.is_broken = !holds(tie, value, holder);
            if (evidence.is_broken) {
                break;
            }
            const struct bytes text = text_at(value, tie->value.field);
            uint8_t *runs = pool_index_at(runs_of_text, text, 1);
            evidence.is_shared |= (*runs >> run & 1) != 0;
            evidence.recurs |= run > 0 && (*runs & 1) != 0;
            *runs = (uint8_t)(*runs | 1u << run);
            if (evidence.witnesses[run]++ > 0) {
                evidence.has_letters |= !have_same_letters(last, text);
                evidence.has_fallen |= run == 0 && is_less(text, last);
            } else if (run > 0 && leading_letters(text) > 0) {
                evidence.has_letters |=
                    !evidence.is_shared &&
                    bytes_equal((struct bytes){text.data, leading_letters(text)},
                                (struct bytes){last.data, leading_letters(last)});
            }
            last = text;
            evidence.holder_later += holder->holding->written_at > value->holding->written_at;
            evidence.value_later += holder->holding->written_at <= value->holding->written_at;
        }
    }
    text_pool_fini(&scratch);
    return evidence;
}

/* A value identifies something if each message has its own, or if it is random. An index in a batch does not,
 * and two readings of the clock may agree by chance. */
static bool settle(struct tie *tie, struct tie_evidence evidence)
{
    if (evidence.is_broken || evidence.witnesses[0] < WITNESSES_MIN ||
        evidence.witnesses[1] < WITNESSES_MIN) {
        return false;
    }
    const bool is_random = !evidence.recurs && evidence.has_letters;
    tie->is_time = !evidence.recurs && !evidence.has_letters && !evidence.has_fallen;
    /* Within one row, two times or counts are often equal by chance. */
    if (tie->value.effect == tie->holder.effect) {
        return is_random && !tie->is_time;
    }
    tie->later_or_null = evidence.value_later == 0    ? tie->holder.effect
                         : evidence.holder_later == 0 ? tie->value.effect
                                                      : NULL;
    return is_random || !evidence.is_shared;
}

static bool is_end(const struct tie_end *end, struct tie_end other)
{
    return end->effect == other.effect && strcmp(end->field->name, other.field->name) == 0;
}

/* One tie stands for all words of two fields. */
static bool is_known(const struct tie *list, const struct tie *tie)
{
    while (list != NULL &&
           !(!list->is_time &&
             ((is_end(&list->value, tie->value) && is_end(&list->holder, tie->holder)) ||
              (is_end(&list->value, tie->holder) && is_end(&list->holder, tie->value))))) {
        list = list->next;
    }
    return list != NULL;
}

static bool
may_be_tied(const struct reference *reference, const struct effect *effect, uint32_t field)
{
    const struct part_field *own = &effect->fields[field];
    return effect->role == EFFECT_OWED && effect->multiple == 1 &&
           effect->rules[field] == FIELD_MASKED &&
           (own->word == 0 || own->text.size >= TELLING_SIZE) &&
           !reference_ignores(reference, effect->kind->family->name, own->name);
}

static void tie_field(struct reference *reference,
                      struct reference_sample *sample,
                      struct tie_end value,
                      const struct survey *survey,
                      struct copy **const *copies)
{
    for (const struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        for (uint32_t i = 0; i < effect->field_count; i++) {
            struct tie tie = {
                .next = sample->ties, .value = value, .holder = {effect, &effect->fields[i]}};
            const bool is_itself =
                effect == value.effect && strcmp(effect->fields[i].name, value.field->name) == 0;
            if (!is_itself && effect->fields[i].word == 0 && may_be_tied(reference, effect, i) &&
                !is_known(sample->ties, &tie) && settle(&tie, evidence_of(&tie, survey, copies))) {
                sample->ties =
                    memcpy(text_memory(reference->pool, 1, sizeof(tie)), &tie, sizeof(tie));
            }
        }
    }
}

void ties_learn(struct reference *reference, const struct survey *survey)
{
    struct copy **copies[SURVEY_PAIR];
    for (uint32_t i = 0; i < SURVEY_PAIR; i++) {
        copies[i] = survey_effects(reference, survey->runs[i]);
    }
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        struct reference_sample *sample = &reference->samples[i];
        for (const struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
            for (uint32_t k = 0; k < effect->field_count; k++) {
                if (may_be_tied(reference, effect, k)) {
                    tie_field(reference,
                              sample,
                              (struct tie_end){effect, &effect->fields[k]},
                              survey,
                              copies);
                }
            }
        }
    }
}
