#include "sim/judge/learn/final_state.h"

#include "sim/judge/learn/locations.h"

static struct stored_row *add_unmarked(struct final_state *state,
                                       const struct stored_version *version,
                                       uint32_t index,
                                       struct row_values values)
{
    const struct stored_row row = {
        .next = state->unmarked, .version = version, .row_index = index, .values = values};
    return state->unmarked = POOL_COPY(&state->run->pool, row);
}

void final_state_add(struct final_state *state,
                     const struct reference *reference,
                     struct stored_row *row)
{
    locations_place(reference, state->run->messages[row->record].sample, row);
    row->next = state->rows[row->record];
    state->rows[row->record] = row;
    if (row->expected_or_null != NULL &&
        row->expected_or_null->selection == SELECTION_OF_EXAMPLES) {
        add_unmarked(state, row->version, row->row_index, row->values)->is_example = true;
    }
}

void final_state_add_unmarked(struct final_state *state,
                              const struct stored_version *version,
                              uint32_t row_index)
{
    if (version->request != 0 && !version->is_hidden) {
        (void)add_unmarked(state, version, row_index, version->rows.items[row_index]);
    }
}

struct final_state final_state_begin(struct observed_run *run)
{
    const size_t count = (size_t)run->message_count + 1;
    return (struct final_state){run, .rows = text_memory(&run->pool, count, sizeof(void *))};
}

struct final_state *final_state_read(const struct reference *reference,
                                     struct observed_run *run_or_null)
{
    if (run_or_null == NULL) {
        return NULL;
    }
    struct observed_run *run = run_or_null;
    struct final_state state = final_state_begin(run);
    for (auto version = run->first_or_null; version != NULL; version = version->next) {
        for (uint32_t i = 0; i < version->rows.count; i++) {
            struct stored_row *rest = reference_trace(reference, run, version, i);
            if (rest == NULL) {
                final_state_add_unmarked(&state, version, i);
            }
            while (rest != NULL) {
                struct stored_row *row = rest;
                rest = row->next;
                final_state_add(&state, reference, row);
            }
        }
    }
    return POOL_COPY(&run->pool, state);
}

const struct stored_row *final_state_row(const struct final_state *state,
                                         record_id record,
                                         const struct expected_write *write)
{
    const struct stored_row *row = record <= state->run->message_count ? state->rows[record] : NULL;
    SKIP_WHILE(row, row->expected_or_null != write || row->is_shared);
    return row;
}

const struct decoded_field *final_state_field(const struct final_state *state,
                                              record_id record,
                                              const struct expected_write *write,
                                              uint64_t field_id)
{
    const struct stored_row *row = final_state_row(state, record, write);
    return row == NULL ? NULL : row_find_or_null(row->values, field_id, 0);
}

uint32_t final_state_count(const struct stored_row *rows, const struct expected_write *write)
{
    uint32_t count = 0;
    for (auto row = rows; row != NULL; row = row->next) {
        count += row->expected_or_null == write && !row->version->is_gone;
    }
    return count;
}

bool final_state_has_kind(const struct reference *reference,
                          const struct stored_row *rows,
                          const struct write_kind *kind)
{
    SKIP_WHILE(rows, rows->version->is_gone || reference_kind(reference, rows) != kind);
    return rows != NULL;
}
