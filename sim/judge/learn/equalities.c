#include "sim/judge/learn/equalities.h"

#include "sim/os/words.h"

#include <ctype.h>

#define TELLING_SIZE  8u /* a shorter text may be part of another by chance */
#define WITNESSES_MIN 2u /* in each run */

static bool holds(const struct equality *equality,
                  const struct stored_row *of_value,
                  const struct stored_row *of_holder)
{
    const struct bytes value = row_text(of_value->values, equality->value.field->id, 0);
    const struct bytes holder = row_text(of_holder->values, equality->holder.field->id, 0);
    return value.size >= TELLING_SIZE ? words_find(holder, value, 0) < holder.size
                                      : value.size > 0 && bytes_equal(value, holder);
}

bool equalities_hold_within(const struct equality *equality, const struct stored_row *row)
{
    return holds(equality, row, row);
}

static const struct stored_row *next_live(const struct stored_row *row,
                                          const struct expected_write *write)
{
    SKIP_WHILE(row, row->expected_or_null != write || row->version->is_gone);
    return row;
}

static bool has_counterpart(const struct equality *equality,
                            const struct stored_row *row,
                            const struct stored_row *rows)
{
    const bool is_value = row->expected_or_null == equality->value.write;
    const struct expected_write *write = is_value ? equality->holder.write : equality->value.write;
    const struct stored_row *other = next_live(rows, write);
    while (other != NULL &&
           !(is_value ? holds(equality, row, other) : holds(equality, other, row))) {
        other = next_live(other->next, write);
    }
    return other != NULL;
}

const struct stored_row *equalities_find_dangling(const struct equality *equality,
                                                  const struct stored_row *rows)
{
    if (equality->value.write == equality->holder.write ||
        next_live(rows, equality->value.write) == NULL ||
        next_live(rows, equality->holder.write) == NULL) {
        return NULL;
    }
    const struct expected_write *write =
        equality->later_or_null != NULL ? equality->later_or_null : equality->holder.write;
    const struct stored_row *dangling = NULL;
    bool has_pair = false;
    for (const struct stored_row *row = next_live(rows, write); row != NULL;
         row = next_live(row->next, write)) {
        const bool has = has_counterpart(equality, row, rows);
        dangling = has ? dangling : row;
        has_pair |= has;
    }
    return equality->later_or_null == NULL && has_pair ? NULL : dangling;
}

/* --- learning ---------------------------------------------------------------------------------- */

/* What the trial runs show of one pair of fields. */
struct equality_evidence {
    uint32_t witnesses[TRIALS_PAIR];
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
    return memcmp(one.data, other.data, size) < 0;
}

static struct equality_evidence evidence_of(const struct equality *equality,
                                            const struct final_state *states)
{
    struct equality_evidence evidence = {0};
    struct text_pool scratch = {0};
    struct pool_index *runs_of_text = pool_index_create(&scratch);
    struct bytes last = {0};
    for (uint32_t run = 0; run < TRIALS_PAIR; run++) {
        for (record_id id = 1; !evidence.is_broken && id <= states[run].run->message_count; id++) {
            const struct stored_row *value = next_live(states[run].rows[id], equality->value.write);
            auto holder = next_live(states[run].rows[id], equality->holder.write);
            if (value == NULL || holder == NULL) {
                continue;
            }
            if (!holds(equality, value, holder)) {
                evidence.is_broken = true;
                break;
            }
            const struct bytes text = row_text(value->values, equality->value.field->id, 0);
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
            evidence.holder_later += holder->version->written_at > value->version->written_at;
            evidence.value_later += holder->version->written_at <= value->version->written_at;
        }
    }
    text_pool_fini(&scratch);
    return evidence;
}

/* A value identifies something if each message has its own, or if it is random. An index in a batch does not,
 * and two readings of the clock may agree by chance. */
static bool settle(struct equality *equality, struct equality_evidence evidence)
{
    if (evidence.is_broken || evidence.witnesses[0] < WITNESSES_MIN ||
        evidence.witnesses[1] < WITNESSES_MIN) {
        return false;
    }
    const bool is_random = !evidence.recurs && evidence.has_letters;
    equality->is_time = !evidence.recurs && !evidence.has_letters && !evidence.has_fallen;
    /* Within one row, two times or counts are often equal by chance. */
    if (equality->value.write == equality->holder.write) {
        return is_random;
    }
    equality->later_or_null = evidence.value_later == 0    ? equality->holder.write
                              : evidence.holder_later == 0 ? equality->value.write
                                                           : NULL;
    return is_random || !evidence.is_shared;
}

static bool is_end(const struct equality_end *end, struct equality_end other)
{
    return end->write == other.write && strcmp(end->field->name, other.field->name) == 0;
}

/* One equality stands for all words of two fields. */
static bool is_known(const struct equality *list, const struct equality *equality)
{
    bool is = false;
    for (; list != NULL; list = list->next) {
        const bool is_same =
            is_end(&list->value, equality->value) && is_end(&list->holder, equality->holder);
        const bool is_reversed =
            is_end(&list->value, equality->holder) && is_end(&list->holder, equality->value);
        is |= !list->is_time && (is_same || is_reversed);
    }
    return is;
}

static bool may_have_equal(const struct reference *reference,
                           const struct expected_write *write,
                           uint32_t field)
{
    const struct decoded_field *own = &write->fields[field];
    const bool is_masked =
        write->rules[field] == FIELD_MASKED && !write_is_ignored(reference, write, own->name);
    const bool is_telling = own->word == 0 || own->text.size >= TELLING_SIZE;
    return write_is_single(write) && is_masked && is_telling;
}

static void find_equal_fields(struct reference *reference,
                              struct equality_end value,
                              const struct final_state *states)
{
    struct reference_sample *sample = &reference->samples[value.write->sample];
    for (auto write = sample->writes; write != NULL; write = write->next) {
        for (uint32_t i = 0; i < write->field_count; i++) {
            struct equality equality = {
                .next = sample->equalities, .value = value, .holder = {write, &write->fields[i]}};
            const bool is_itself =
                write == value.write && strcmp(write->fields[i].name, value.field->name) == 0;
            const bool may_hold =
                !is_itself && write->fields[i].word == 0 && may_have_equal(reference, write, i);
            if (may_hold && !is_known(sample->equalities, &equality) &&
                settle(&equality, evidence_of(&equality, states))) {
                sample->equalities = POOL_COPY(reference->pool, equality);
            }
        }
    }
}

void equalities_learn(struct trials *trials)
{
    struct reference *reference = trials->reference;
    const struct final_state states[TRIALS_PAIR] = {
        trials_match(reference, trials->runs[TRIALS_FIRST]),
        trials_match(reference, trials->runs[TRIALS_UNLIKE])};
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        for (uint32_t i = 0; i < write->field_count; i++) {
            if (may_have_equal(reference, write, i)) {
                find_equal_fields(
                    reference, (struct equality_end){write, &write->fields[i]}, states);
            }
        }
    }
}
