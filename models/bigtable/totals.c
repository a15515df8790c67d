/* The totals of a row, for a contract that declares them. A write is then known by how far it moves
 * each total, whether it adds, increments, overwrites or deletes. */
#include "models/bigtable/state.h"
#include "sim/core/reading.h"

#define DIGITS_MAX 18u

static struct port_texts columns_of(const struct bt_state *state)
{
    const struct reading_state *reading = state->env.world->reading_or_null;
    const struct port_texts none = {0};
    return reading == NULL ? none : reading->rules->totals;
}

/* The name is a qualifier, or FAMILY:QUALIFIER. */
static bool has_name(const struct bt_position *at, struct bytes name)
{
    const size_t size = at->family->name.size;
    return bytes_equal(at->qualifier, name) ||
           (name.size > size && name.data[size] == ':' &&
            bytes_equal(at->family->name, (struct bytes){name.data, size}) &&
            bytes_equal(at->qualifier, (struct bytes){name.data + size + 1, name.size - size - 1}));
}

/* A cell holds a number as decimal text, or in eight bytes. */
static uint64_t number_in(struct bytes value)
{
    const size_t sign_size = value.size > 1 && value.data[0] == '-' ? 1 : 0;
    bool is_text = value.size - sign_size <= DIGITS_MAX;
    uint64_t number = 0;
    for (size_t i = sign_size; is_text && i < value.size; i++) {
        is_text = value.data[i] >= '0' && value.data[i] <= '9';
        number = number * 10 + (uint64_t)(value.data[i] - '0');
    }
    if (is_text) {
        return sign_size == 0 ? number : 0 - number;
    }
    return value.size == sizeof(uint64_t) ? bytes_u64_be(value.data) : 0;
}

/* The versions of a sum are its time buckets. In a plain column, the newest replaces the others. */
static uint64_t total_of(const struct bt_cells *cells, struct bytes name)
{
    uint64_t total = 0;
    for (uint32_t i = 0; i < cells->count; i++) {
        const struct bt_cell *cell = cells->items[i];
        const enum bigtable_aggregator aggregator = cell->at.family->aggregator;
        const bool is_newest = i == 0 || !bt_same_column(&cells->items[i - 1]->at, &cell->at);
        if (has_name(&cell->at, name) &&
            (aggregator == BIGTABLE_SUM || (aggregator == BIGTABLE_RAW && is_newest))) {
            total += number_in(cell->value);
        }
    }
    return total;
}

const uint64_t *bt_totals_of(struct bt_state *state, const struct bt_row *row)
{
    const struct port_texts columns = columns_of(state);
    uint64_t *totals =
        columns.count == 0 ? NULL : SCRATCH_NEW(&state->scratch, uint64_t, columns.count);
    for (uint32_t i = 0; i < columns.count; i++) {
        totals[i] = total_of(&row->cells, columns.items[i]);
    }
    return totals;
}

/* Two encoded messages in a row are one message with the mutations of both. */
static struct bytes with_cell(struct model_scratch *scratch,
                              struct bytes entry,
                              const struct bt_row *row,
                              struct bigtable_set_cell cell)
{
    const void *const mutations[] = {&(struct bigtable_mutation){.set_cell = &cell}};
    const struct bigtable_entry more = {.row_key = row->key, .mutations = {mutations, 1}};
    return scratch_join(scratch, entry, scratch_encode(scratch, &bigtable_entry_message, &more));
}

bool bt_totals_append(struct bt_state *state,
                      const struct bt_row *row,
                      const uint64_t *before,
                      struct bytes *entry)
{
    const struct port_texts columns = columns_of(state);
    bool has_changed = false;
    for (uint32_t i = 0; i < columns.count; i++) {
        const uint64_t change = total_of(&row->cells, columns.items[i]) - before[i];
        const struct bigtable_set_cell cell = {.column_qualifier = columns.items[i],
                                               .value = bt_int64_bytes(&state->scratch, change)};
        *entry = with_cell(&state->scratch, *entry, row, cell);
        has_changed |= change != 0;
    }
    return has_changed;
}

static bool adds(const struct bt_edit *edit)
{
    return edit->kind == BT_EDIT_MERGE && edit->accumulates;
}

void bt_totals_append_repeated(struct bt_state *state,
                               const struct bt_row *row,
                               struct bt_write write,
                               struct bytes *entry)
{
    for (uint32_t i = write.count; i > 0; i--) {
        const struct bt_position *at = &write.edits[i - 1].cell.at;
        uint64_t sum = 0;
        uint32_t count = 0;
        uint32_t last = 0;
        for (uint32_t k = 0; adds(&write.edits[i - 1]) && k < write.count; k++) {
            if (adds(&write.edits[k]) && bt_position_compare(&write.edits[k].cell.at, at) == 0) {
                sum += bytes_u64_be(write.edits[k].cell.value.data);
                count++;
                last = k;
            }
        }
        if (count > 1 && last == i - 1) {
            const struct bigtable_set_cell cell = {
                at->family->name, at->qualifier, 0, bt_int64_bytes(&state->scratch, sum)};
            *entry = with_cell(&state->scratch, *entry, row, cell);
        }
    }
}
