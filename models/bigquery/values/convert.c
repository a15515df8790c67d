/* Converts rows by their binding, under protobuf's parsing rules: fields come in any order, unknown
 * ones are skipped, the last scalar wins, messages merge, and lists of numbers may be packed. */
#include "models/bigquery/values/binding.h"
#include "models/bigquery/values/cell.h"
#include "models/clause_probe.h"
#include "models/values/times.h"

#define SECONDS_MAX INT64_C(315576000000) /* of google.protobuf.Duration */

struct found_value {
    struct row_field field;
    uint32_t next; /* of the same column, from 1; 0 none */
};

/* --- scalars ----------------------------------------------------------------------------------- */

static enum row_wire wire_of_type(uint32_t type)
{
    static const enum row_wire wires[BIGQUERY_TYPE_END] = {
        [BIGQUERY_TYPE_DOUBLE] = ROW_FIXED64,
        [BIGQUERY_TYPE_FIXED64] = ROW_FIXED64,
        [BIGQUERY_TYPE_SFIXED64] = ROW_FIXED64,
        [BIGQUERY_TYPE_FLOAT] = ROW_FIXED32,
        [BIGQUERY_TYPE_FIXED32] = ROW_FIXED32,
        [BIGQUERY_TYPE_SFIXED32] = ROW_FIXED32,
        [BIGQUERY_TYPE_STRING] = ROW_SIZED,
        [BIGQUERY_TYPE_BYTES] = ROW_SIZED,
    };
    return wires[type];
}

static enum row_wire wire_of(const struct bound_column *bound)
{
    if (bound->wrapper != WRAPPER_NONE || bound->record_or_null != NULL) {
        return ROW_SIZED;
    }
    return bound->file_type != 0 ? bigquery_wire_of(bound->file_type)
                                 : wire_of_type(bound->proto_type);
}

static int64_t integer_of(uint32_t type, uint64_t bits)
{
    if (type == BIGQUERY_TYPE_INT32 || type == BIGQUERY_TYPE_SFIXED32 ||
        type == BIGQUERY_TYPE_ENUM) {
        return (int32_t)(uint32_t)bits;
    }
    if (type == BIGQUERY_TYPE_UINT32 || type == BIGQUERY_TYPE_SINT32) {
        bits = (uint32_t)bits;
    }
    const bool is_zigzag = type == BIGQUERY_TYPE_SINT32 || type == BIGQUERY_TYPE_SINT64;
    return (int64_t)(is_zigzag ? bits >> 1 ^ (0 - (bits & 1)) : bits);
}

/* The value of this name or, without a name, of this number. */
static bool put_enum(const struct cell *cell,
                     const struct bigquery_enum_descriptor *type,
                     struct bytes name,
                     int64_t number)
{
    for (uint32_t i = 0; i < type->value.count; i++) {
        const struct bigquery_enum_value *value = type->value.items[i];
        if (name.size > 0 ? bytes_equal(value->name, name) : value->number == number) {
            return cell->column->type == BIGQUERY_FIELD_STRING
                       ? cell_put_text(cell, value->name)
                       : cell_put_integer(cell, value->number);
        }
    }
    return field_error_set(cell->error, "not a value of its enum");
}

static bool put_integer(const struct cell *cell, const struct bound_column *bound, int64_t value)
{
    const uint32_t type = cell->column->type;
    if (bound->enum_or_null != NULL) {
        return put_enum(cell, bound->enum_or_null, (struct bytes){0}, value);
    }
    if (cell_scale(type) > 0) {
        const bool is_unsigned =
            bound->proto_type == BIGQUERY_TYPE_UINT64 || bound->proto_type == BIGQUERY_TYPE_FIXED64;
        uint8_t bytes[sizeof(value) + 1];
        struct byte_writer writer;
        byte_writer_init(&writer, bytes, sizeof(bytes));
        byte_writer_u64_le(&writer, (uint64_t)value);
        byte_writer_u8(&writer, value < 0 && !is_unsigned ? 0xff : 0);
        return cell_put_decimal(cell, decimal_of_bytes(byte_writer_view(&writer), false, 0));
    }
    const bool is_packed =
        bound->file_type == 0 && (type == BIGQUERY_FIELD_DATETIME || type == BIGQUERY_FIELD_TIME);
    if (is_packed && !civil_unpack((uint64_t)value, type == BIGQUERY_FIELD_DATETIME, &value)) {
        return cell_refuse(cell);
    }
    return cell_put_integer(cell, type == BIGQUERY_FIELD_BOOLEAN ? value != 0 : value);
}

static bool put_seconds(const struct cell *cell, struct bytes message)
{
    const int64_t seconds = (int64_t)row_find_field(message, 1).integer;
    const int64_t fraction = integer_of(BIGQUERY_TYPE_INT32, row_find_field(message, 2).integer);
    if (seconds < -SECONDS_MAX || seconds > SECONDS_MAX) {
        return cell_refuse(cell);
    }
    const int64_t micros = seconds * BIGQUERY_SECOND + fraction / 1000;
    if (cell->column->type == BIGQUERY_FIELD_TIMESTAMP) {
        return cell_put_integer(cell, micros);
    }
    const size_t start = row_begin_message(cell->writer, cell->number);
    times_print_interval((struct sql_interval){.micros = micros}, cell->writer);
    row_end_message(cell->writer, start);
    return true;
}

static bool
put_scalar(const struct cell *cell, const struct bound_column *bound, struct row_field field)
{
    if (bound->wrapper == WRAPPER_SECONDS) {
        return put_seconds(cell, field.bytes);
    }
    if (bound->wrapper == WRAPPER_VALUE) {
        field = row_find_field(field.bytes, 1);
        field.wire = wire_of_type(bound->proto_type);
    }
    CLAUSE_APPLIES("BQW-28");
    if (field.wire == ROW_SIZED) {
        const uint32_t scale = cell_scale(
            bound->proto_type == BIGQUERY_TYPE_BYTES ? cell->column->type : bound->file_type);
        return scale > 0 ? cell_put_decimal(cell, decimal_of_bytes(field.bytes, false, scale))
                         : cell_put_text(cell, field.bytes);
    }
    if (bound->proto_type == BIGQUERY_TYPE_FLOAT) {
        return cell_put_float(cell, (uint32_t)field.integer);
    }
    if (bound->proto_type == BIGQUERY_TYPE_DOUBLE || bound->file_type == BIGQUERY_FIELD_FLOAT) {
        return cell_put_double(cell, field.integer);
    }
    return put_integer(cell, bound, integer_of(bound->proto_type, field.integer));
}

/* Clients give proto3 fields a default in the descriptor, so that their zero is not NULL. */
static bool put_field_default(const struct cell *cell, const struct bound_column *bound)
{
    const struct bytes text = bound->field_or_null->default_value;
    int64_t value = 0;
    if (bound->enum_or_null != NULL) {
        return put_enum(cell, bound->enum_or_null, text, 0);
    }
    if (wire_of_type(bound->proto_type) == ROW_SIZED) {
        return put_scalar(cell, bound, (struct row_field){.wire = ROW_SIZED, .bytes = text});
    }
    return bigquery_wire_of(cell->column->type) == ROW_VARINT && decimal_parse_i64(text, 0, &value)
               ? put_integer(cell, bound, value)
               : cell_put_text(cell, text);
}

static bool put_missing(const struct cell *cell, const struct bound_column *bound, int64_t now)
{
    if (bound->takes_default && cell_put_default(cell, now)) {
        return true;
    }
    if (bound->field_or_null != NULL && bound->field_or_null->has_default_value) {
        return put_field_default(cell, bound);
    }
    return !bound->is_required || field_error_set(cell->error, "a REQUIRED column has no value");
}

static bool put_packed(const struct cell *cell, const struct bound_column *bound, struct bytes list)
{
    struct byte_reader reader;
    struct row_field item = {.wire = wire_of(bound)};
    bool ok = true;
    byte_reader_init(&reader, list);
    while (ok && byte_reader_left(&reader) > 0) {
        ok = row_read_value(&reader, &item) ? put_scalar(cell, bound, item) : cell_refuse(cell);
    }
    return ok;
}

/* --- messages ---------------------------------------------------------------------------------- */

static void
add_value(struct converter *converter, struct bound_column *bound, const struct row_field *field)
{
    if (converter->value_count == converter->value_capacity) {
        const struct found_value *old = converter->values;
        converter->value_capacity = 2 * converter->value_capacity + 8;
        converter->values =
            scratch_take(&converter->scratch, converter->value_capacity * sizeof(*old));
        if (old != NULL) {
            memcpy(converter->values, old, converter->value_count * sizeof(*old));
        }
    }
    /* Field by field: copying the whole struct stalls on the stores that have just filled it. */
    struct found_value *found = &converter->values[converter->value_count++];
    found->field.number = field->number;
    found->field.wire = field->wire;
    found->field.integer = field->integer;
    found->field.bytes.data = field->bytes.data;
    found->field.bytes.size = field->bytes.size;
    found->next = 0;
    if (bound->first == 0) {
        bound->first = converter->value_count;
    } else {
        converter->values[bound->last - 1].next = converter->value_count;
    }
    bound->last = converter->value_count;
}

/* Sort the fields of a message by column. Unless it merges, they replace those found before. */
static bool
collect(struct converter *converter, struct binding *binding, struct bytes message, bool merges)
{
    struct byte_reader reader;
    struct row_field field;
    for (uint32_t i = 0; !merges && i < binding->columns.count; i++) {
        binding->bound[i].first = 0;
    }
    byte_reader_init(&reader, message);
    while (row_read_field(&reader, &field)) {
        const uint32_t place = *binding_slot(binding, field.number);
        if (place != 0) {
            add_value(converter, &binding->bound[place - 1], &field);
        }
    }
    return !reader.failed || field_error_set(&converter->error, "malformed protobuf message");
}

/* NOLINTBEGIN(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
static bool put_collected(struct converter *converter, const struct binding *binding);

static bool
put_record(struct converter *converter, const struct cell *cell, const struct binding *record)
{
    const size_t start = row_begin_message(cell->writer, cell->number);
    return put_collected(converter, record) && cell_end_record(cell, start);
}

static bool
put_column(struct converter *converter, const struct cell *cell, const struct bound_column *bound)
{
    const bool is_list = cell->column->mode == BIGQUERY_FIELD_REPEATED;
    const uint32_t value_count = converter->value_count;
    struct binding *record = bound->record_or_null;
    bool ok = bound->first != 0 || put_missing(cell, bound, converter->now);
    for (uint32_t at = bound->first; ok && at != 0; at = converter->values[at - 1].next) {
        const struct row_field field = converter->values[at - 1].field;
        if (field.wire != wire_of(bound)) {
            ok = is_list && field.wire == ROW_SIZED ? put_packed(cell, bound, field.bytes)
                                                    : cell_refuse(cell);
            continue;
        }
        ok = record == NULL ||
             collect(converter, record, field.bytes, !is_list && at != bound->first);
        if (ok && (is_list || at == bound->last)) {
            ok = record == NULL ? put_scalar(cell, bound, field)
                                : put_record(converter, cell, record);
            converter->value_count = value_count;
        }
    }
    return ok;
}

static bool put_collected(struct converter *converter, const struct binding *binding)
{
    for (uint32_t i = 0; i < binding->columns.count; i++) {
        const struct cell cell = {
            bigquery_column(binding->columns, i), i + 1, &converter->writer, &converter->error};
        if (!put_column(converter, &cell, &binding->bound[i])) {
            return field_error_within(cell.error, cell.column->name);
        }
    }
    return true;
}
/* NOLINTEND(misc-no-recursion) */

bool binding_convert(struct binding *binding,
                     struct converter *converter,
                     struct bytes row,
                     struct bytes *stored)
{
    struct byte_writer *writer = &converter->writer;
    converter->value_count = 0;
    byte_writer_init(writer, writer->data, writer->capacity);
    bool ok = collect(converter, binding, row, false) && put_collected(converter, binding);
    if (ok && writer->overflowed) {
        const size_t capacity = writer->size + writer->capacity;
        byte_writer_init(writer, scratch_take(&converter->scratch, capacity), capacity);
        ok = put_collected(converter, binding);
    }
    *stored = byte_writer_view(writer);
    return ok;
}
