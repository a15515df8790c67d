#include "sim/judge/learn/trials.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/decode/names.h"

struct done {
    struct variation variation;
    struct observed_run *run_or_null;
};

struct observed_run *trials_vary(struct trials *trials, struct variation variation)
{
    CHECK(variation.kind != EXPERIMENT_NONE);
    for (uint32_t i = 0; i < BUFFER_COUNT(&trials->done, struct done); i++) {
        const struct done *done = BUFFER_AT(&trials->done, struct done, i);
        if (done->variation.kind == variation.kind &&
            done->variation.argument == variation.argument) {
            return done->run_or_null;
        }
    }
    struct observed_run *run = trials->runner->run_or_null(trials->runner->context, variation);
    *BUFFER_ADD(&trials->done, struct done) = (struct done){variation, run};
    return run;
}

struct observed_run *trials_run(struct trials *trials, enum experiment_kind kind)
{
    return trials_vary(trials, (struct variation){.kind = kind});
}

const struct final_state *trials_state(struct trials *trials, enum experiment_kind kind)
{
    if (trials->states[kind] == NULL) {
        trials->states[kind] = final_state_read(trials->reference, trials_run(trials, kind));
    }
    return trials->states[kind];
}

void trials_fini(struct trials *trials)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&trials->done, struct done); i++) {
        struct observed_run *run = BUFFER_AT(&trials->done, struct done, i)->run_or_null;
        if (run != trials->reference->twin->run) {
            observed_destroy(run);
        }
    }
    buffer_fini(&trials->done);
}

static record_id marker_of(const struct observed_run *run, const struct decoded_field *field)
{
    struct bytes text = field->text;
    const record_id id = field->word == 0 ? markers_next(&text) : 0;
    return id <= run->message_count ? id : 0;
}

/* The messages whose markers a field of an output has held. */
static bool *messages_in(struct observed_run *run,
                         struct pool_index *fields,
                         const struct stored_version *version,
                         const struct decoded_field *field)
{
    const char *key = text_format(&run->pool, "%s %s", version->output, field->name);
    return pool_index_at(fields, bytes_of_text(key), (size_t)run->message_count + 1);
}

static bool is_proper_subset(const bool *some, const bool *all, uint32_t count)
{
    bool is_smaller = false;
    for (record_id id = 1; id <= count; id++) {
        if (some[id] && !all[id]) {
            return false;
        }
        is_smaller |= all[id] != some[id];
    }
    return is_smaller;
}

static void find_borrowed_in(struct reference *reference,
                             struct observed_run *run,
                             struct pool_index *fields,
                             const struct stored_version *version,
                             struct row_values values)
{
    const struct decoded_field *const end = values.fields + values.count;
    for (const struct decoded_field *field = values.fields; field < end; field++) {
        const record_id id = marker_of(run, field);
        for (const struct decoded_field *other = values.fields; id != 0 && other < end; other++) {
            if (marker_of(run, other) != 0 && marker_of(run, other) != id &&
                is_proper_subset(messages_in(run, fields, version, field),
                                 messages_in(run, fields, version, other),
                                 run->message_count)) {
                (void)pool_index_at(reference->borrowed, bytes_of_text(field->name), 1);
            }
        }
    }
}

/* Of two fields with different markers, that which names only some of the messages refers to another. */
static void find_borrowed(struct reference *reference, struct observed_run *run)
{
    struct pool_index *fields = pool_index_create(&run->pool);
    for (auto version = run->first_or_null; version != NULL; version = version->next) {
        for (uint32_t i = 0; i < version->rows.count; i++) {
            const struct row_values values = version->rows.items[i];
            for (uint32_t k = 0; k < values.count; k++) {
                const record_id id = marker_of(run, &values.fields[k]);
                if (id != 0) {
                    messages_in(run, fields, version, &values.fields[k])[id] = true;
                }
            }
        }
    }
    for (auto version = run->first_or_null; version != NULL; version = version->next) {
        for (uint32_t i = 0; i < version->rows.count; i++) {
            find_borrowed_in(reference, run, fields, version, version->rows.items[i]);
        }
    }
}

struct stored_row **trials_rows(const struct reference *reference, struct observed_run *run)
{
    struct stored_row **lists = final_state_begin(run).rows;
    for (auto version = run->first_or_null; version != NULL; version = version->next) {
        for (uint32_t i = 0; i < version->rows.count; i++) {
            for (struct stored_row *rest = reference_trace(reference, run, version, i);
                 rest != NULL;) {
                struct stored_row *row = rest;
                rest = row->next;
                row->next = lists[row->record];
                lists[row->record] = row;
            }
        }
    }
    return lists;
}

struct final_state trials_match(const struct reference *reference, struct observed_run *run_or_null)
{
    if (run_or_null == NULL) {
        return (struct final_state){
            .run = POOL_NEW(reference->pool, struct observed_run, .message_count = 0)};
    }
    const struct final_state state = {run_or_null, .rows = trials_rows(reference, run_or_null)};
    for (record_id id = 1; id <= state.run->message_count; id++) {
        for (auto row = state.rows[id]; row != NULL; row = row->next) {
            row->expected_or_null = reference_match(reference, state.run->messages[id].sample, row);
        }
    }
    return state;
}

static void add_outputs(struct reference *reference, const struct observed_run *run)
{
    const struct reference_flags *flags = &reference->flags;
    for (auto version = run->first_or_null; version != NULL; version = version->next) {
        const char *name = version->output;
        struct reference_output **link = &reference->outputs;
        while (*link != NULL &&
               ((*link)->form != version->form || strcmp((*link)->name, name) != 0)) {
            link = &(*link)->next;
        }
        if (*link == NULL && version->request != 0) {
            const bool is_left_out =
                flags->destination != NULL && !names_list_resource(flags->destination, name);
            *link = text_memory(reference->pool, 1, sizeof(**link));
            **link = (struct reference_output){
                .form = version->form,
                .name = text_copy(reference->pool, bytes_of_text(name)),
                .pattern = names_pattern(reference->pool, bytes_of_text(name)),
                .destination = *link,
                .is_ignored = is_left_out || names_list_resource(flags->ignore, name)};
        }
    }
}

/* Whether no message goes to both. Unless their names are alike, some sample must go to either. */
static bool
are_siblings(const struct trials *trials, const struct reference_output *pair[2], bool are_alike)
{
    uint8_t sides_of_sample[WORKER_SAMPLES_MAX] = {0};
    bool share_sample = false;
    for (uint32_t run = 0; run < trials->run_count; run++) {
        for (record_id id = 1; id <= trials->runs[run]->message_count; id++) {
            uint8_t sides = 0;
            for (auto row = trials->rows[run][id]; row != NULL; row = row->next) {
                auto destination = reference_destination(trials->reference, row->version);
                sides |= (uint8_t)((destination == pair[0]) + 2 * (destination == pair[1]));
            }
            if (sides == 3) {
                return false;
            }
            const uint32_t sample = trials->runs[run]->messages[id].sample;
            sides_of_sample[sample] |= sides;
            share_sample |= sides_of_sample[sample] == 3;
        }
    }
    return are_alike || share_sample;
}

/* Shards and dated tables share their writes and their totals. Names that are alike come first, since rows without
 * markers give no other hint. */
static void join_siblings(const struct trials *trials, bool must_be_alike)
{
    const struct reference *reference = trials->reference;
    for (auto first = reference->outputs; first != NULL; first = first->next) {
        for (auto later = first->next; later != NULL && first->destination == first;
             later = later->next) {
            const bool are_alike = strcmp(first->pattern, later->pattern) == 0;
            const bool has_same_use = later->form == first->form &&
                                      reference_is_for_dead_letters(reference, first->name) ==
                                          reference_is_for_dead_letters(reference, later->name);
            const bool has_turn = later->destination == later && (are_alike || !must_be_alike);
            const struct reference_output *pair[] = {first, later};
            if (!has_turn || !has_same_use || !are_siblings(trials, pair, are_alike)) {
                continue;
            }
            first->has_siblings = true;
            first->is_ignored &= later->is_ignored || reference->flags.destination == NULL;
            for (auto each = first; each != NULL; each = each->next) {
                each->destination = each->destination == later ? first : each->destination;
            }
        }
    }
}

/* A later message of its batch may always have taken its place. A worker that stores no marker has totals. */
static uint64_t samples_without_trace(const struct trials *trials)
{
    uint64_t traced = 0;
    for (uint32_t run = 0; run < TRIALS_PAIR; run++) {
        for (record_id id = 1; id <= trials->runs[run]->message_count; id++) {
            traced |= (uint64_t)(trials->rows[run][id] != NULL)
                      << trials->runs[run]->messages[id].sample;
        }
    }
    return traced == 0 ? 0 : ~traced & ((UINT64_C(1) << trials->reference->sample_count) - 1);
}

void trials_begin(struct trials *trials, struct observed_run *first)
{
    struct reference *reference = trials->reference;
    trials->runs[TRIALS_FIRST] = first;
    trials->runs[TRIALS_UNLIKE] = trials_run(trials, EXPERIMENT_UNLIKE);
    CHECK(trials->runs[TRIALS_UNLIKE] != NULL);
    reference->borrowed = pool_index_create(reference->pool);
    for (uint32_t i = 0; i < TRIALS_PAIR; i++) {
        find_borrowed(reference, trials->runs[i]);
        add_outputs(reference, trials->runs[i]);
    }
    for (uint32_t i = 0; i < TRIALS_PAIR; i++) {
        trials->rows[i] = trials_rows(reference, trials->runs[i]);
    }
    trials->run_count = TRIALS_PAIR;
    const uint64_t samples = samples_without_trace(trials);
    struct observed_run *alone =
        samples == 0 ? NULL : trials_vary(trials, (struct variation){EXPERIMENT_ALONE, samples});
    if (alone != NULL) {
        add_outputs(reference, alone);
        trials->runs[TRIALS_ALONE] = alone;
        trials->rows[TRIALS_ALONE] = trials_rows(reference, alone);
        trials->run_count++;
    }
    join_siblings(trials, true);
    join_siblings(trials, false);
}
