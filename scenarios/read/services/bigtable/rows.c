/* Turns a record into Bigtable mutations, by the sink's write_mode option (upsert if it has none).
 *
 * The row key is the record's key, or else its ID, "SPLIT-POSITION". data:value takes the record's
 * value and meta:id its ID; aggregates and increments add a number derived from the value. A delete
 * also deletes the column meta:ID, which changes nothing but tells two deletes of a row apart. A
 * conditional write tests whether meta:id has the ID. A poison record has an empty row key. */
#include "scenarios/read/services/bigtable/rows.h"

#include "models/bigtable/bigtable.h"
#include "sinks/base/format.h"
#include "sinks/bigtable/options.h"

#include <inttypes.h>

#define PARTS_MAX 4u
#define DATA      BYTES_LITERAL(BT_FAMILY_DATA)
#define META      BYTES_LITERAL(BT_FAMILY_META)
#define VALUE     BYTES_LITERAL(BT_COLUMN_VALUE)

struct part {
    struct bigtable_mutation mutation;
    union {
        struct bigtable_set_cell set;
        struct bigtable_accumulate accumulate;
        struct bigtable_delete_from_column column;
        struct bigtable_delete_from_family family;
        struct bigtable_opaque row;
    } as;
};

/* A record's mutations, and all that they point to. */
struct row {
    const struct wiring_input *input;
    const struct source_record *source;
    enum bigtable_mode mode;
    enum bt_shape shape;
    bool is_stored; /* leave out what the model does not recognise a record by */
    struct bytes id;
    struct bytes number;
    struct bigtable_entry entry;
    struct part parts[PARTS_MAX];
    const void *items[PARTS_MAX];
    struct bigtable_value qualifier;
    struct bigtable_value timestamp;
    struct bigtable_value operand;
    uint8_t id_text[40];
    uint8_t number_bytes[8];
    uint8_t sketch[BT_SKETCH_SIZE];
};

static enum bigtable_mode mode_of(const struct wiring_input *input)
{
    for (uint32_t i = 0; i < input->sink->option_count; i++) {
        const struct sink_option *option = &input->sink->options[i];
        if (option->type != SINK_OPTION_ENUM || strcmp(option->key, "write_mode") != 0) {
            continue;
        }
        for (enum bigtable_mode mode = BIGTABLE_UPSERT; mode < BIGTABLE_MODE_COUNT; mode++) {
            if (strcmp(option->names[input->sink_options[i].number], bigtable_mode_name(mode)) ==
                0) {
                return mode;
            }
        }
    }
    return BIGTABLE_UPSERT;
}

static enum bigtable_aggregator aggregator_of(const struct wiring_input *input)
{
    return (enum bigtable_aggregator)(BIGTABLE_SUM +
                                      input->model_options[BT_OPTION_RECORD_AGGREGATOR].number);
}

static struct bytes aggregate_family(const struct wiring_input *input)
{
    return bytes_of_text(bt_aggregator_names[aggregator_of(input) - BIGTABLE_SUM]);
}

static int64_t timestamp_of(const struct row *row)
{
    const struct sink_record *record = &row->source->record;
    const int64_t base = (int64_t)(CLOCK_BASE / NANOS_PER_US);
    const struct source_log *log = row->input->log;
    const int64_t own =
        base + 1000 * (int64_t)(log->split_starts[record->split] + source_log_index(log, record));
    switch ((enum bt_timestamps)row->input->model_options[BT_OPTION_RECORD_TIMESTAMPS].number) {
    case BT_TIMES_DISTINCT:
        return own;
    case BT_TIMES_EQUAL:
        return base;
    case BT_TIMES_SOME:
        return record->position % 2 == 0 ? own : BIGTABLE_SERVER_TIME;
    case BT_TIMES_NONE:
        return BIGTABLE_SERVER_TIME;
    case BT_TIMES_MICROS:
        return own + 500;
    }
    UNREACHABLE();
}

static struct part *add_part(struct row *row)
{
    const uint32_t index = row->entry.mutations.count++;
    CHECK(index < PARTS_MAX);
    row->items[index] = &row->parts[index].mutation;
    return &row->parts[index];
}

static void add_cell(struct row *row, struct bytes family, struct bytes column, struct bytes value)
{
    struct part *part = add_part(row);
    part->as.set =
        (struct bigtable_set_cell){family, column, row->is_stored ? 0 : timestamp_of(row), value};
    part->mutation.set_cell = &part->as.set;
}

/* Without a family, delete the row. */
static void add_deletion(struct row *row, struct bytes family)
{
    if (row->is_stored) {
        return;
    }
    struct part *part = add_part(row);
    if (family.size == 0) {
        part->mutation.delete_from_row = &part->as.row;
    } else {
        part->as.family.family_name = family;
        part->mutation.delete_from_family = &part->as.family;
    }
}

static void add_delete_record(struct row *row)
{
    if (row->input->sink->guarantee >= SINK_EFFECTIVELY_ONCE) { /* its markers must stay */
        add_deletion(row, DATA);
        add_deletion(row, META);
    } else {
        add_deletion(row, (struct bytes){0});
    }
    struct part *part = add_part(row);
    part->as.column = (struct bigtable_delete_from_column){META, row->id, NULL};
    part->mutation.delete_from_column = &part->as.column;
}

static void add_aggregate(struct row *row)
{
    struct part *part = add_part(row);
    row->qualifier = (struct bigtable_value){.raw_value = VALUE, .has_raw_value = true};
    row->timestamp.raw_timestamp_micros = timestamp_of(row);
    row->timestamp.has_raw_timestamp_micros = true;
    part->as.accumulate = (struct bigtable_accumulate){aggregate_family(row->input),
                                                       &row->qualifier,
                                                       row->is_stored ? NULL : &row->timestamp,
                                                       &row->operand};
    if (row->shape != BT_SHAPE_MERGE) {
        row->operand.int_value = (int64_t)bytes_u64_be(row->number.data);
        row->operand.has_int_value = true;
        part->mutation.add_to_cell = &part->as.accumulate;
        return;
    }
    row->operand = (struct bigtable_value){.bytes_value = row->number, .has_bytes_value = true};
    if (aggregator_of(row->input) == BIGTABLE_HLL) {
        /* Enough inputs that no two records have the same sketch. */
        for (size_t size = 3; size <= row->number.size; size++) {
            bt_sketch_add(row->sketch, (struct bytes){row->number.data, size});
        }
        row->operand.bytes_value = (struct bytes){row->sketch, BT_SKETCH_SIZE};
    }
    part->mutation.merge_to_cell = &part->as.accumulate;
}

static void add_mutations(struct row *row)
{
    const struct sink_record *record = &row->source->record;
    if (row->shape == BT_SHAPE_EMPTY) {
        return;
    }
    if (row->mode >= BIGTABLE_APPEND) { /* as the model recognises rules */
        const struct bytes appended = record->value.size > 0 ? record->value : row->id;
        add_cell(row, DATA, VALUE, row->mode == BIGTABLE_APPEND ? appended : row->number);
        return;
    }
    if (row->shape == BT_SHAPE_DELETE_ROW) {
        add_deletion(row, (struct bytes){0});
    } else if (row->shape == BT_SHAPE_DELETE_MARKERS) {
        struct bytes families = row->input->model_options[BT_OPTION_MARKER_FAMILY].text;
        add_deletion(row, bytes_next_word(&families));
    }
    if (row->mode == BIGTABLE_AGGREGATE) {
        add_aggregate(row);
    } else if (record->change == SINK_DELETE) {
        add_delete_record(row);
    } else {
        add_cell(row, DATA, VALUE, record->value);
        add_cell(row,
                 row->shape == BT_SHAPE_UNDECLARED_FAMILY ? BYTES_LITERAL("undeclared") : META,
                 BYTES_LITERAL("id"),
                 row->id);
    }
}

static void add_other_branch(struct row *row)
{
    if (row->shape == BT_SHAPE_TWO_BRANCHES || row->shape == BT_SHAPE_INVALID_BRANCH) {
        add_cell(row,
                 row->shape == BT_SHAPE_TWO_BRANCHES ? META : BYTES_LITERAL("no family"),
                 BYTES_LITERAL("seen"),
                 row->id);
    }
}

static void
begin_row(struct row *row, const struct wiring_input *input, const struct source_record *source)
{
    const struct sink_record *record = &source->record;
    *row = (struct row){
        .input = input,
        .source = source,
        .mode = mode_of(input),
        .shape = (enum bt_shape)input->model_options[BT_OPTION_RECORD_SHAPE].number,
        .entry.mutations.items = row->items,
    };
    row->id = format_into(row->id_text,
                          sizeof(row->id_text),
                          "%" PRIu32 "-%" PRIu64,
                          record->split,
                          record->position);
    if (input->extractor && input->sink->guarantee == SINK_EFFECTIVELY_ONCE &&
        record->key.size > 0) {
        row->id = record->key; /* records with one event ID are one event */
    }
    struct byte_writer number;
    byte_writer_init(&number, row->number_bytes, sizeof(row->number_bytes));
    byte_writer_u64_be(&number, source->digest >> 16 | 1);
    row->number = byte_writer_view(&number);
    if ((source->traits & RECORD_POISON_SERVICE) == 0) {
        row->entry.row_key = record->key.size > 0 ? record->key : row->id;
    }
}

static void encode_conditional(struct row *row, struct byte_writer *writer)
{
    const struct bigtable_row_filter family = {.family_name_regex_filter = META,
                                               .has_family_name_regex_filter = true};
    const struct bigtable_row_filter value = {.value_regex_filter = row->id,
                                              .has_value_regex_filter = true};
    const void *const filters[] = {&family, &value};
    const struct bigtable_row_filter predicate = {.chain =
                                                      &(struct bigtable_filters){{filters, 2}}};
    const uint32_t count = row->entry.mutations.count;
    add_other_branch(row);
    const struct bigtable_check_and_mutate_row_request request = {
        .row_key = row->entry.row_key,
        .true_mutations = {row->items + count, row->entry.mutations.count - count},
        .false_mutations = {row->items, count},
        .predicate_filter = &predicate,
    };
    port_encode(&bigtable_check_and_mutate_row_request_message, &request, writer);
}

static struct bigtable_rule rule_of(const struct row *row)
{
    struct bigtable_rule rule = {.family_name = DATA, .column_qualifier = VALUE};
    if (row->mode == BIGTABLE_APPEND || row->shape == BT_SHAPE_EMPTY) {
        rule.append_value = row->parts[0].as.set.value;
        rule.has_append_value = true;
    } else {
        rule.increment_amount = (int64_t)bytes_u64_be(row->number.data);
        rule.has_increment_amount = true;
    }
    return rule;
}

static void encode_rule(const struct row *row, struct byte_writer *writer)
{
    const struct bigtable_rule rule = rule_of(row);
    const void *const rules[] = {&rule};
    const struct bigtable_read_modify_write_row_request request = {.row_key = row->entry.row_key,
                                                                   .rules = {rules, 1}};
    port_encode(&bigtable_read_modify_write_row_request_message, &request, writer);
}

void bigtable_rows_serialize(const struct wiring_input *input,
                             const struct source_record *record,
                             struct byte_writer *writer)
{
    struct row row;
    begin_row(&row, input, record);
    add_mutations(&row);
    if (row.mode == BIGTABLE_CONDITIONAL) {
        encode_conditional(&row, writer);
    } else if (row.mode >= BIGTABLE_APPEND) {
        encode_rule(&row, writer);
    } else {
        port_encode(&bigtable_entry_message, &row.entry, writer);
    }
}

static bool encode_operand(const struct row *row, struct byte_writer *writer)
{
    if (row->mode == BIGTABLE_AGGREGATE) {
        port_encode(&bigtable_value_message, &row->operand, writer);
    } else if (row->mode == BIGTABLE_INCREMENT) {
        const struct bigtable_rule rule = rule_of(row);
        port_encode(&bigtable_rule_message, &rule, writer);
    } else if (row->parts[0].mutation.delete_from_column != NULL) {
        port_encode(&bigtable_delete_from_column_message, &row->parts[0].as.column, writer);
    }
    return writer->size > 0;
}

bool bigtable_rows_keep(const struct wiring_input *input,
                        const struct source_record *record,
                        uint32_t form,
                        struct byte_writer *writer)
{
    if (form == BIGTABLE_FORM_PAYLOAD) {
        bigtable_rows_serialize(input, record, writer);
        return true;
    }
    struct row row;
    begin_row(&row, input, record);
    row.is_stored = true;
    if (form == BIGTABLE_FORM_OTHER_BRANCH) {
        add_other_branch(&row);
    } else {
        add_mutations(&row);
    }
    if (form == BIGTABLE_FORM_OPERAND) {
        return encode_operand(&row, writer);
    }
    port_encode(&bigtable_entry_message, &row.entry, writer);
    return row.entry.mutations.count > 0;
}

void bigtable_rows_describe(const struct wiring_input *input,
                            enum wiring_version version,
                            struct byte_writer *writer)
{
    (void)version;
    const struct bigtable_column_family raw = {0};
    const struct bigtable_column_family typed = {.value_type =
                                                     bigtable_type_of(aggregator_of(input))};
    const struct bigtable_family_entry families[] = {
        {DATA, &raw}, {META, &raw}, {aggregate_family(input), &typed}};
    const void *const items[] = {&families[0], &families[1], &families[2]};
    const struct bigtable_table table = {.column_families = mode_of(input) == BIGTABLE_AGGREGATE
                                                                ? (struct port_list){items + 2, 1}
                                                                : (struct port_list){items, 2}};
    port_encode(&bigtable_table_message, &table, writer);
}
