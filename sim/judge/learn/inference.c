#include "sim/judge/learn/inference.h"

#include "sim/judge/learn/fields.h"
#include "sim/judge/learn/locations.h"

/* Counts of messages. */
struct write_evidence {
    uint32_t seen[TRIALS_MAX];
    uint32_t lacking[TRIALS_MAX]; /* although they have other writes */
    uint32_t absent;              /* they have left no trace at all */
    uint32_t passed_on;           /* it went, and another row of the message stayed */
    uint32_t overwritten;         /* by another key */
    uint32_t superseded;          /* it was deleted when a later message of the key had come */
    bool is_read_by_job;
    bool outlives_release;  /* of its message, and another write came even later */
    bool has_passing_place; /* it was overwritten in a place that the other run did not use */
    const struct observed_message *claimed_by;
};

/* One message of one run. */
struct witness {
    const struct trials *trials;
    uint32_t run;
    record_id record;
};

static const struct observed_message *message_of(struct witness witness, record_id record)
{
    return &witness.trials->runs[witness.run]->messages[record];
}

static struct stored_row *rows_of(struct witness witness, record_id record)
{
    return witness.trials->rows[witness.run][record];
}

static struct reference_sample *sample_of(struct witness witness, record_id record)
{
    return &witness.trials->reference->samples[message_of(witness, record)->sample];
}

/* --- writes ----------------------------------------------------------------------------------- */

static struct write_kind *kind_for(struct reference *reference, const struct stored_row *row)
{
    struct write_kind *kind = reference_kind(reference, row);
    if (kind == NULL) {
        const struct write_kind made = {
            .next = reference->kinds,
            .index = reference->kind_count++,
            .destination = reference_destination(reference, row->version),
            .shape = row->shape,
            .column = text_copy(reference->pool, bytes_of_text(row->version->column))};
        kind = reference->kinds = POOL_COPY(reference->pool, made);
    }
    return kind;
}

/* Whether a row went only because its version was written anew for another message. */
static bool is_carried_on(const struct stored_row *list, const struct stored_row *row)
{
    bool is_carried = false;
    for (auto later = list; row->version->is_gone && !is_carried && later->version != row->version;
         later = later->next) {
        is_carried = later->shape == row->shape &&
                     strcmp(later->version->output, row->version->output) == 0 &&
                     (later->is_shared || row_equals(later->values, row->values));
    }
    return is_carried;
}

/* The closest write that no other row of the message has taken, or a new one. */
static struct expected_write *write_for(struct witness witness, const struct stored_row *row)
{
    struct write_kind *kind = kind_for(witness.trials->reference, row);
    struct expected_write **link = &sample_of(witness, witness.record)->writes;
    struct expected_write *best = NULL;
    uint32_t least = UINT32_MAX;
    for (; *link != NULL; link = &(*link)->next) {
        const bool is_free = (*link)->kind == kind &&
                             (*link)->evidence->claimed_by != message_of(witness, witness.record);
        const uint32_t distance = is_free ? write_distance(*link, row->values) : UINT32_MAX;
        best = distance < least ? *link : best;
        least = distance < least ? distance : least;
    }
    if (best == NULL) {
        best = *link = text_memory(witness.trials->reference->pool, 1, sizeof(*best));
        *best = (struct expected_write){
            .sample = message_of(witness, witness.record)->sample,
            .kind = kind,
            .multiple = 1,
            .evidence = text_memory(witness.trials->reference->pool, 1, sizeof(*best->evidence))};
    }
    best->evidence->claimed_by = message_of(witness, witness.record);
    return best;
}

static void add_message(struct witness witness)
{
    struct stored_row *list = rows_of(witness, witness.record);
    struct reference_sample *sample = sample_of(witness, witness.record);
    const struct observed_message *message = message_of(witness, witness.record);
    sample->is_turned_away |= message->is_disposed && message->deliveries == 0;
    for (auto row = list; row != NULL; row = row->next) {
        if (row->expected_or_null == NULL && !is_carried_on(list, row)) {
            struct expected_write *write = row->expected_or_null = write_for(witness, row);
            fields_merge(witness.trials->reference->pool, write, row->values, sample->message);
            locations_see_row(witness.trials->reference->pool, &write->location, row->version);
            write->is_deletion = row->version->is_deletion;
            write->evidence->seen[witness.run]++;
            sample->is_stored |= !write->kind->destination->is_ignored;
        }
    }
}

/* --- what became of them ----------------------------------------------------------------------- */

/* The next message after `from` that has the witness's key; 0 if there is none. */
static record_id next_of_key(struct witness witness, record_id from)
{
    const record_id key = message_of(witness, witness.record)->key;
    for (record_id id = from + 1;
         key != 0 && id <= witness.trials->runs[witness.run]->message_count;
         id++) {
        if (message_of(witness, id)->key == key) {
            return id;
        }
    }
    return 0;
}

static bool has_kind(const struct stored_row *list, const struct write_kind *kind)
{
    SKIP_WHILE(list, !row_has_kind(list, kind));
    return list != NULL;
}

static bool is_replaced_within_key(struct witness witness, const struct stored_version *version)
{
    record_id id = next_of_key(witness, 0);
    while (id != 0 &&
           rows_find_in_or_null(rows_of(witness, id), version->replaced_by_or_null) == NULL) {
        id = next_of_key(witness, id);
    }
    return id != 0;
}

/* Whether a later message of the key was at hand when a row was deleted. */
static bool see_deletion(struct witness witness, const struct stored_row *row)
{
    const record_id next = next_of_key(witness, witness.record);
    if (next == 0 || message_of(witness, next)->delivered_at > row->version->removed_at) {
        return false;
    }
    const record_id after = next_of_key(witness, next);
    const bool is_sole_suspect =
        after == 0 || message_of(witness, after)->delivered_at > row->version->removed_at ||
        has_kind(rows_of(witness, after), row->expected_or_null->kind);
    const struct expected_write *own = sample_of(witness, next)->writes;
    SKIP_WHILE(own, own->kind != row->expected_or_null->kind);
    if (is_sole_suspect && own == NULL) {
        sample_of(witness, next)->deletes_or_null = row->expected_or_null->kind;
    }
    return true;
}

/* A row that goes is no loss if its own message or a later one of its key removes it. */
static void see_outcome(struct witness witness, const struct stored_row *row)
{
    const struct stored_version *version = row->version;
    const struct stored_row *list = rows_of(witness, witness.record);
    struct write_kind *kind = row->expected_or_null->kind;
    struct write_evidence *evidence = row->expected_or_null->evidence;
    const struct observed_message *message = message_of(witness, witness.record);
    const bool precedes_release =
        message->is_released && version->written_at < message->released_at;
    const bool may_be_input_of_job =
        version->form->store == STORE_BUCKET || version->form->store == STORE_WAREHOUSE;
    bool is_outlived = false;
    for (auto other = list; other != NULL; other = other->next) {
        is_outlived |=
            !other->version->is_gone || (other->version->removed_at > version->removed_at &&
                                         other->version->removed_by != version->removed_by);
        const uint32_t other_at = other->version->written_at;
        const bool is_passed_on_later = message->released_at < other_at &&
                                        other_at <= version->removed_at &&
                                        other->version != version->replaced_by_or_null;
        const bool is_loaded = other->version->is_of_job && other_at > version->written_at &&
                               strcmp(other->version->output, version->output) != 0;
        evidence->outlives_release |= precedes_release && is_passed_on_later;
        evidence->is_read_by_job |= may_be_input_of_job && is_loaded;
    }
    kind->is_rewritten |= version->newer_or_null != NULL &&
                          rows_find_in_or_null(list, version->newer_or_null) == NULL;
    if (!version->is_gone) {
        return;
    }
    if (version->replaced_by_or_null == NULL) {
        evidence->passed_on += is_outlived;
        evidence->superseded += see_deletion(witness, row);
    } else if (rows_find_in_or_null(list, version->replaced_by_or_null) != NULL) {
        evidence->passed_on++;
    } else if (is_replaced_within_key(witness, version)) {
        kind->is_versioned = true;
    } else {
        evidence->overwritten++;
        evidence->has_passing_place |=
            witness.run == 0 && !observed_have_place(witness.trials->runs[1], version->place);
        evidence->has_passing_place |=
            witness.run == 1 && !observed_have_place(witness.trials->runs[0], version->place) &&
            evidence->overwritten == 1;
    }
}

/* A worker may skip a version when it has a later one at hand. */
static void see_lack(struct witness witness, struct expected_write *write)
{
    const struct stored_row *list = rows_of(witness, witness.record);
    record_id later = has_kind(list, write->kind) ? 0 : next_of_key(witness, witness.record);
    while (later != 0 && !has_kind(rows_of(witness, later), write->kind)) {
        later = next_of_key(witness, later);
    }
    if (later != 0 && message_of(witness, later)->delivered_at <
                          message_of(witness, witness.record)->released_at) {
        write->kind->is_versioned = true; /* it compacts its batches */
    } else {
        write->evidence->lacking[witness.run] += list != NULL;
        write->evidence->absent += list == NULL && message_of(witness, witness.record)->is_released;
    }
}

static void see_message(struct witness witness)
{
    for (auto write = sample_of(witness, witness.record)->writes; write != NULL;
         write = write->next) {
        const struct stored_row *row = rows_find_or_null(rows_of(witness, witness.record), write);
        if (row != NULL) {
            see_outcome(witness, row);
        } else {
            see_lack(witness, write);
        }
    }
}

/* --- roles ------------------------------------------------------------------------------------- */

static uint32_t times_seen(const struct expected_write *write)
{
    const uint32_t *seen = write->evidence->seen;
    return seen[TRIALS_FIRST] + seen[TRIALS_UNLIKE] + seen[TRIALS_ALONE];
}

/* Half is the limit, so that a write stays required although a bug drops a few without any fault. */
static bool is_rare(const struct expected_write *write)
{
    bool is = false;
    for (uint32_t i = 0; i < TRIALS_MAX; i++) {
        is |= write->evidence->lacking[i] > 0 &&
              write->evidence->lacking[i] >= write->evidence->seen[i];
    }
    return is;
}

/* Whether it has a value of the message besides its id. */
static bool has_data(const struct expected_write *write)
{
    bool has = false;
    for (uint32_t i = 0; !write->is_deletion && i < write->field_count; i++) {
        const struct bytes text = write->fields[i].text;
        has |= write->rules[i] == FIELD_COMPARED && write->fields[i].word == 0 &&
               !text_has_marker_place(text);
    }
    return has;
}

/* A twin shows only the end of a run. The roles tell what is required when a message is acknowledged, which is before
 * that: not a claim or a temporary object, which a crash may leave or skip, and not the name of a batch. */
static enum write_role role_of(const struct reference *reference,
                               const struct expected_write *write)
{
    const struct write_evidence *evidence = write->evidence;
    if (write->kind->destination->is_ignored ||
        write_is_ignored(reference, write, write->kind->column)) {
        return ROLE_IGNORED;
    }
    if (2 * evidence->passed_on > times_seen(write) && evidence->passed_on > evidence->superseded) {
        return ROLE_TEMPORARY;
    }
    if (is_rare(write) && (!has_data(write) || reference_is_for_dead_letters(
                                                   reference, write->kind->destination->name))) {
        return ROLE_OCCASIONAL;
    }
    return evidence->is_read_by_job && reference->flags.destination == NULL ? ROLE_STAGED
                                                                            : ROLE_REQUIRED;
}

/* Whether nothing tells a row of `other` from one of `write`. In a rare one, such as a second delivery
 * makes, too few rows were seen to know its constants. */
static bool is_repeat(const struct expected_write *write, const struct expected_write *other)
{
    if (other == write || other->kind != write->kind ||
        !write_agrees_in_compared(write, write_values(other))) {
        return false;
    }
    if (is_rare(other) && times_seen(other) < times_seen(write)) {
        return other->role != ROLE_TEMPORARY;
    }
    return other->role == write->role && write_distance(write, write_values(other)) == 0 &&
           write_distance(other, write_values(write)) == 0;
}

static bool has_varying_number(const struct expected_write *write)
{
    bool has = false;
    for (uint32_t i = 0; i < write->field_count; i++) {
        has |= write->rules[i] == FIELD_MASKED && write->fields[i].word == 0 &&
               fixed_is_number(write->fields[i].text);
    }
    return has;
}

static void settle_sample(const struct reference *reference, struct reference_sample *sample)
{
    for (auto write = sample->writes; write != NULL; write = write->next) {
        write->role = role_of(reference, write);
        write->is_in_both_runs =
            write->evidence->seen[TRIALS_FIRST] > 0 && write->evidence->seen[TRIALS_UNLIKE] > 0;
        write->is_stage = write->evidence->is_read_by_job && write->role != ROLE_REQUIRED;
        write->is_outbox = write->role == ROLE_TEMPORARY && write->evidence->outlives_release;
        write->kind->has_outbox |= write->is_outbox;
        write->kind->may_be_summary |= write->role == ROLE_REQUIRED &&
                                       write->evidence->absent > 0 && has_varying_number(write);
        write->kind->is_versioned |=
            write->role == ROLE_REQUIRED && write->evidence->superseded > 0;
    }
    for (auto write = sample->writes; write != NULL; write = write->next) {
        for (struct expected_write **link = &sample->writes; *link != NULL;) {
            if (is_repeat(write, *link)) {
                write->multiple += (*link)->multiple;
                *link = (*link)->next;
            } else {
                link = &(*link)->next;
            }
        }
    }
}

static uint32_t count_rows(const struct stored_row *rows)
{
    uint32_t count = 0;
    for (; rows != NULL; rows = rows->next) {
        count++;
    }
    return count;
}

static void visit(const struct trials *trials, void (*see)(struct witness))
{
    for (uint32_t run = 0; run < trials->run_count; run++) {
        for (record_id id = 1; id <= trials->runs[run]->message_count; id++) {
            see((struct witness){trials, run, id});
        }
    }
}

void inference_find_writes(struct trials *trials)
{
    struct reference *reference = trials->reference;
    /* The fullest message goes first, so that no row has to settle for the write of another. */
    record_id fullest[WORKER_SAMPLES_MAX] = {0};
    struct stored_row **rows = trials->rows[TRIALS_FIRST];
    for (record_id id = 1; id <= trials->runs[TRIALS_FIRST]->message_count; id++) {
        record_id *best = &fullest[trials->runs[TRIALS_FIRST]->messages[id].sample];
        *best = count_rows(rows[id]) > count_rows(rows[*best]) ? id : *best;
    }
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        if (fullest[i] != 0) {
            add_message((struct witness){trials, TRIALS_FIRST, fullest[i]});
        }
    }
    visit(trials, add_message);
    visit(trials, see_message);
    struct expected_write **end = &reference->writes;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        settle_sample(reference, &reference->samples[i]);
        for (auto write = reference->samples[i].writes; write != NULL; write = write->next) {
            *end = write;
            end = &write->next_of_all;
        }
    }
}

/* --- the end ----------------------------------------------------------------------------------- */

/* A cursor is overwritten in the same place in every run. A name that follows the clock is a collision. */
static bool looks_shared(const struct expected_write *write)
{
    return write->evidence->overwritten > 0 && !write->evidence->has_passing_place;
}

/* A message must be kept somewhere, so its only write is never a cursor or a receipt. */
static void finish_sample(struct reference_sample *sample)
{
    bool is_kept = sample->is_counted;
    bool keeps_data = is_kept;
    for (auto write = sample->writes; write != NULL; write = write->next) {
        keeps_data |= write->role == ROLE_REQUIRED && has_data(write);
        is_kept |= write->role == ROLE_REQUIRED && !looks_shared(write);
    }
    for (auto write = sample->writes; write != NULL; write = write->next) {
        write->role = write->role == ROLE_REQUIRED && is_kept && looks_shared(write) ? ROLE_SHARED
                                                                                     : write->role;
        write->is_receipt = keeps_data && !has_data(write) && !write->is_deletion;
        write->kind->is_required |= write->role == ROLE_REQUIRED;
    }
}

void inference_finish(struct reference *reference)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        finish_sample(&reference->samples[i]);
    }
    for (auto kind = reference->kinds; kind != NULL; kind = kind->next) {
        kind->is_versioned &= !reference->flags.requires_every_version;
    }
}
