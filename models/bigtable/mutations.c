/* Validates mutations against a table and turns them into edits (BT-03, BT-18, BT-25, BT-26). */
#include "models/bigtable/state.h"
#include "sim/core/reading.h"

#define ROW_KEY_SIZE_MAX   4096u
#define QUALIFIER_SIZE_MAX 16384u
#define GRANULARITY_MISMATCH                                                                       \
    "Timestamp granularity mismatch. Expected a multiple of 1000 (millisecond granularity)"

struct bt_error bt_check_row_key(struct bytes key)
{
    CLAUSE_APPLIES("BT-25");
    if (key.size == 0) {
        return BT_INVALID("Row keys must be non-empty");
    }
    return key.size > ROW_KEY_SIZE_MAX ? BT_INVALID("Row keys must not exceed 4096 bytes") : BT_OK;
}

struct bytes bt_int64_bytes(struct model_scratch *scratch, uint64_t value)
{
    struct byte_writer writer;
    byte_writer_init(&writer, scratch_take(scratch, sizeof(value)), sizeof(value));
    byte_writer_u64_be(&writer, value);
    return byte_writer_view(&writer);
}

static struct bt_error
resolve_timestamp(const struct bt_call *call, int64_t given, struct bt_edit *edit)
{
    const bool is_server_time = given == BIGTABLE_SERVER_TIME && edit->kind == BT_EDIT_SET;
    const int64_t micros = is_server_time ? bt_wall_micros(call->state) : given;
    const int64_t excess = call->table->has_micros ? 0 : micros % 1000;
    if (is_server_time) {
        CLAUSE_APPLIES("BT-05");
    }
    if (micros < 0) {
        return BT_INVALID("Timestamps must not be negative");
    }
    if (excess != 0 && !is_server_time &&
        edit->mutation->timestamp_origin != BIGTABLE_CLIENT_AUTO_GENERATED) {
        CLAUSE_APPLIES("BT-03");
        return BT_INVALID(GRANULARITY_MISMATCH);
    }
    edit->cell.at.timestamp = micros - excess;
    return BT_OK;
}

static struct bt_error
resolve_set(const struct bt_call *call, const struct bigtable_set_cell *set, struct bt_edit *edit)
{
    if (edit->cell.at.family->aggregator != BIGTABLE_RAW) {
        return BT_INVALID("An aggregate column family takes only AddToCell and MergeToCell");
    }
    edit->kind = BT_EDIT_SET;
    edit->cell.at.qualifier = set->column_qualifier;
    edit->cell.value = set->value;
    return resolve_timestamp(call, set->timestamp_micros, edit);
}

/* Adding an input is merging the state of that input alone. */
static struct bt_error resolve_input(struct model_scratch *scratch,
                                     const struct bigtable_value *input,
                                     struct bt_edit *edit)
{
    const bool is_sketch = edit->cell.at.family->aggregator == BIGTABLE_HLL;
    if (input->has_int_value) {
        edit->cell.value = bt_int64_bytes(scratch, (uint64_t)input->int_value);
    } else if (is_sketch && (input->has_bytes_value || input->has_string_value)) {
        edit->cell.value = input->has_bytes_value ? input->bytes_value : input->string_value;
    } else {
        return BT_INVALID("The input does not match the column family's input type");
    }
    if (is_sketch) {
        uint8_t *sketch = scratch_take(scratch, BT_SKETCH_SIZE);
        bt_sketch_add(sketch, edit->cell.value);
        edit->cell.value = (struct bytes){sketch, BT_SKETCH_SIZE};
    }
    return BT_OK;
}

static struct bt_error resolve_state(struct model_scratch *scratch,
                                     const struct bigtable_value *state,
                                     struct bt_edit *edit)
{
    const bool is_sketch = edit->cell.at.family->aggregator == BIGTABLE_HLL;
    if (port_encoded_size(&bigtable_value_message, state) == 0) { /* NULL */
        edit->kind = BT_EDIT_NOTHING;
        return BT_OK;
    }
    edit->cell.value = state->has_int_value ? bt_int64_bytes(scratch, (uint64_t)state->int_value)
                                            : state->bytes_value;
    if (edit->cell.value.size == (is_sketch ? BT_SKETCH_SIZE : sizeof(uint64_t))) {
        return BT_OK;
    }
    return is_sketch && state->has_bytes_value
               ? (struct bt_error){PORT_UNIMPLEMENTED,
                                   "Only HLL states that were read from this model can be merged"}
               : BT_INVALID("The input does not match the column family's state type");
}

/* The contract is at fault then, and the sink must not be blamed for the failed write. */
static void ask_for_type(struct bt_state *state, const struct bt_family *family)
{
    struct reading_state *reading = state->env.world->reading_or_null;
    if (reading != NULL && reading->unreadable_or_null == NULL && family->is_declared) {
        const struct bytes text = scratch_format(
            &state->scratch,
            "cannot judge a sink that adds to a plain column family. Declare its type in "
            "the schema: \"%.*s:sum\", or :min, :max or :hll",
            (int)family->name.size,
            (const char *)family->name.data);
        reading->unreadable_or_null =
            memcpy(arena_take_zeroed(state->arena, text.size + 1), text.data, text.size);
    }
}

static struct bt_error resolve_accumulate(const struct bt_call *call,
                                          const struct bigtable_accumulate *source,
                                          struct bt_edit *edit)
{
    CLAUSE_APPLIES("BT-18 BT-19");
    if (edit->cell.at.family->aggregator == BIGTABLE_RAW) {
        ask_for_type(call->state, edit->cell.at.family);
        return BT_INVALID("AddToCell and MergeToCell need an aggregate column family");
    }
    if (source->column_qualifier == NULL || !source->column_qualifier->has_raw_value ||
        source->timestamp == NULL || !source->timestamp->has_raw_timestamp_micros) {
        return BT_INVALID(
            "The qualifier must be a raw_value and the timestamp a raw_timestamp_micros");
    }
    edit->kind = BT_EDIT_MERGE;
    edit->accumulates = edit->cell.at.family->aggregator == BIGTABLE_SUM;
    edit->cell.at.qualifier = source->column_qualifier->raw_value;
    const struct bt_error error =
        resolve_timestamp(call, source->timestamp->raw_timestamp_micros, edit);
    if (error.code != PORT_OK) {
        return error;
    }
    const struct bigtable_value input =
        source->input != NULL ? *source->input : (struct bigtable_value){0};
    return edit->mutation->add_to_cell != NULL ? resolve_input(&call->state->scratch, &input, edit)
                                               : resolve_state(&call->state->scratch, &input, edit);
}

static struct bt_error resolve_delete(const struct bt_call *call,
                                      const struct bigtable_delete_from_column *source,
                                      struct bt_edit *edit)
{
    const int64_t start =
        source->time_range != NULL ? source->time_range->start_timestamp_micros : 0;
    const int64_t end = source->time_range != NULL ? source->time_range->end_timestamp_micros : 0;
    if (start < 0 || (end != 0 && end <= start)) {
        return BT_INVALID("Invalid timestamp range");
    }
    if (!call->table->has_micros && (start % 1000 != 0 || end % 1000 != 0)) {
        CLAUSE_APPLIES("BT-34");
        return BT_INVALID(GRANULARITY_MISMATCH);
    }
    CLAUSE_APPLIES("BT-10");
    edit->kind = BT_EDIT_DELETE_COLUMN;
    edit->cell.at.qualifier = source->column_qualifier;
    edit->cell.at.timestamp = start;
    edit->newest = end == 0 ? INT64_MAX : end - 1;
    return BT_OK;
}

static struct bt_error resolve_one(const struct bt_call *call, struct bt_edit *edit)
{
    const struct bigtable_mutation *mutation = edit->mutation;
    if (mutation->delete_from_row != NULL) {
        edit->kind = BT_EDIT_DELETE_ROW;
        return BT_OK;
    }
    const struct bytes family = bigtable_family_of(mutation);
    edit->cell.at.family = bt_family_find(call->table, family);
    if (edit->cell.at.family == NULL) {
        CLAUSE_APPLIES("BT-26");
        COVER(call->state->env.world, BIGTABLE_FAMILY_MISSING);
        return bigtable_is_id(family)
                   ? (struct bt_error){PORT_NOT_FOUND,
                                       "Error while mutating the row: Requested column family not "
                                       "found."}
                   : BT_INVALID("A mutation needs a kind and a valid column family name");
    }
    edit->cell.is_data = !edit->cell.at.family->holds_markers;
    if (mutation->set_cell != NULL) {
        return resolve_set(call, mutation->set_cell, edit);
    }
    if (mutation->delete_from_column != NULL) {
        return resolve_delete(call, mutation->delete_from_column, edit);
    }
    if (bigtable_accumulate_of(mutation) != NULL) {
        return resolve_accumulate(call, bigtable_accumulate_of(mutation), edit);
    }
    edit->kind = BT_EDIT_DELETE_FAMILY;
    return BT_OK;
}

struct bt_error bt_resolve(struct bt_call *call, struct port_list mutations, struct bt_write *write)
{
    if (mutations.count > BT_MUTATION_COUNT_MAX) {
        return BT_INVALID("Too many mutations; at most 100000 are allowed");
    }
    *write = (struct bt_write){SCRATCH_NEW(&call->state->scratch, struct bt_edit, mutations.count),
                               mutations.count};
    for (uint32_t i = 0; i < mutations.count; i++) {
        struct bt_edit *edit = &write->edits[i];
        edit->mutation = mutations.items[i];
        const struct bt_error error = resolve_one(call, edit);
        if (error.code != PORT_OK) {
            return error;
        }
        if (edit->cell.at.qualifier.size > QUALIFIER_SIZE_MAX ||
            edit->cell.value.size > BT_VALUE_SIZE_MAX) {
            return BT_INVALID("A qualifier must not exceed 16 KiB, nor a value 100 MiB");
        }
    }
    return BT_OK;
}
