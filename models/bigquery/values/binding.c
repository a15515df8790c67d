/* Builds bindings. Which protobuf types a column takes is clause BQW-28. */
#include "models/bigquery/values/binding.h"

#include "models/bigquery/values/cell.h"
#include "models/clause_probe.h"
#include "models/values/scan.h"

#define TYPE(name) (UINT32_C(1) << BIGQUERY_TYPE_##name)
#define SIGNED                                                                                     \
    (TYPE(INT32) | TYPE(INT64) | TYPE(SINT32) | TYPE(SINT64) | TYPE(SFIXED32) | TYPE(SFIXED64))
#define INTEGERS   (SIGNED | TYPE(UINT32) | TYPE(FIXED32))
#define UNSIGNED64 (TYPE(UINT64) | TYPE(FIXED64))
#define FLOATS     (TYPE(DOUBLE) | TYPE(FLOAT))
#define DECIMALS   (INTEGERS | UNSIGNED64 | FLOATS | TYPE(STRING) | TYPE(BYTES))

static const uint32_t accepted[BIGQUERY_FIELD_TYPE_END] = {
    [BIGQUERY_FIELD_STRING] = TYPE(STRING) | TYPE(ENUM),
    [BIGQUERY_FIELD_BYTES] = TYPE(BYTES) | TYPE(STRING),
    [BIGQUERY_FIELD_INTEGER] = INTEGERS | TYPE(ENUM),
    [BIGQUERY_FIELD_BOOLEAN] = TYPE(BOOL) | INTEGERS | UNSIGNED64,
    /* A string is not in the documented table. It is accepted so as not to blame a writer. */
    [BIGQUERY_FIELD_TIMESTAMP] = INTEGERS | TYPE(STRING),
    [BIGQUERY_FIELD_DATE] = SIGNED | TYPE(STRING),
    [BIGQUERY_FIELD_DATETIME] = TYPE(INT64) | TYPE(STRING),
    [BIGQUERY_FIELD_TIME] = TYPE(INT64) | TYPE(STRING),
    [BIGQUERY_FIELD_JSON] = TYPE(STRING),
    [BIGQUERY_FIELD_FLOAT] = FLOATS,
    [BIGQUERY_FIELD_NUMERIC] = DECIMALS,
    [BIGQUERY_FIELD_BIGNUMERIC] = DECIMALS,
    [BIGQUERY_FIELD_GEOGRAPHY] = TYPE(STRING),
    [BIGQUERY_FIELD_INTERVAL] = TYPE(STRING),
};

static struct binding *make_binding(struct model_scratch *scratch, struct port_list columns)
{
    struct binding *binding = scratch_take(scratch, sizeof(*binding));
    binding->columns = columns;
    binding->bound = scratch_take(scratch, columns.count * sizeof(binding->bound[0]));
    binding->slot_count = 2 * columns.count + 1;
    binding->slots = scratch_take(scratch, binding->slot_count * sizeof(binding->slots[0]));
    for (uint32_t i = 0; i < columns.count; i++) {
        binding->bound[i].is_required =
            bigquery_column(columns, i)->mode == BIGQUERY_FIELD_REQUIRED;
        binding->bound[i].takes_default = true;
    }
    return binding;
}

uint32_t *binding_slot(const struct binding *binding, uint64_t number)
{
    /* Most field numbers are small and need no division. */
    uint32_t slot = (uint32_t)number;
    if (UNLIKELY(slot >= binding->slot_count)) {
        slot %= binding->slot_count;
    }
    while (binding->slots[slot] != 0 && binding->bound[binding->slots[slot] - 1].number != number) {
        slot = (slot + 1) % binding->slot_count;
    }
    return &binding->slots[slot];
}

/* False: the column has a field already, or the number is taken. */
static bool assign(struct binding *binding, uint32_t index, uint32_t number)
{
    uint32_t *slot = binding_slot(binding, number);
    if (number == 0 || *slot != 0 || binding->bound[index].number != 0) {
        return false;
    }
    *slot = index + 1;
    binding->bound[index].number = number;
    binding->bound[index].takes_default = false;
    return true;
}

/* --- type names -------------------------------------------------------------------------------- */

/* A message with those that it is declared in. */
struct scope {
    const struct bigquery_descriptor *message;
    const struct scope *outer;
};

struct named_type {
    const struct scope *message;
    const struct bigquery_enum_descriptor *enumeration;
};

static struct bytes take_component(struct bytes *path)
{
    const uint8_t *dot = memchr(path->data, '.', path->size);
    const struct bytes name =
        scan_bytes(path, dot == NULL ? path->size : (size_t)(dot - path->data));
    (void)scan_text(path, ".");
    return name;
}

static struct named_type
declared_in(struct model_scratch *scratch, const struct scope *scope, struct bytes name)
{
    for (uint32_t i = 0; i < scope->message->nested_type.count; i++) {
        const struct bigquery_descriptor *nested = scope->message->nested_type.items[i];
        if (bytes_equal(nested->name, name)) {
            struct scope *inner = scratch_take(scratch, sizeof(*inner));
            *inner = (struct scope){nested, scope};
            return (struct named_type){.message = inner};
        }
    }
    for (uint32_t i = 0; i < scope->message->enum_type.count; i++) {
        const struct bigquery_enum_descriptor *nested = scope->message->enum_type.items[i];
        if (bytes_equal(nested->name, name)) {
            return (struct named_type){.enumeration = nested};
        }
    }
    const bool is_root = scope->outer == NULL && bytes_equal(scope->message->name, name);
    return (struct named_type){.message = is_root ? scope : NULL};
}

/* Search from the innermost scope outwards, as protobuf does. A descriptor comes without its file,
 * so leading components that name nothing are taken for its package. */
static struct named_type
resolve(struct model_scratch *scratch, const struct scope *from, struct bytes name)
{
    for (; name.size > 0; (void)take_component(&name)) {
        for (const struct scope *scope = from; scope != NULL; scope = scope->outer) {
            struct named_type found = {.message = scope};
            struct bytes rest = name;
            while (rest.size > 0 && found.message != NULL) {
                found = declared_in(scratch, found.message, take_component(&rest));
            }
            if (rest.size == 0 && (found.message != NULL || found.enumeration != NULL)) {
                return found;
            }
        }
    }
    return (struct named_type){0};
}

/* Clients that flatten a descriptor replace the dots of type names by underscores. */
static bool bind_wrapper(struct bytes name, uint32_t type, struct bound_column *bound)
{
    static const char *const wrappers[BIGQUERY_TYPE_END] = {
        [BIGQUERY_TYPE_DOUBLE] = "DoubleValue",
        [BIGQUERY_TYPE_FLOAT] = "FloatValue",
        [BIGQUERY_TYPE_INT64] = "Int64Value",
        [BIGQUERY_TYPE_UINT64] = "UInt64Value",
        [BIGQUERY_TYPE_INT32] = "Int32Value",
        [BIGQUERY_TYPE_UINT32] = "UInt32Value",
        [BIGQUERY_TYPE_BOOL] = "BoolValue",
        [BIGQUERY_TYPE_STRING] = "StringValue",
        [BIGQUERY_TYPE_BYTES] = "BytesValue",
    };
    (void)scan_text(&name, ".");
    if (!scan_text(&name, "google.protobuf.") && !scan_text(&name, "google_protobuf_")) {
        return false;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(wrappers); i++) {
        if (wrappers[i] != NULL && bytes_equal(name, bytes_of_text(wrappers[i]))) {
            bound->wrapper = WRAPPER_VALUE;
            bound->proto_type = (uint8_t)i;
            return (accepted[type] >> i & 1) != 0;
        }
    }
    bound->wrapper = WRAPPER_SECONDS;
    return (type == BIGQUERY_FIELD_TIMESTAMP && bytes_equal(name, BYTES_LITERAL("Timestamp"))) ||
           (type == BIGQUERY_FIELD_INTERVAL && bytes_equal(name, BYTES_LITERAL("Duration")));
}

/* --- descriptors ------------------------------------------------------------------------------- */

/* The first of the worst problems is the one reported. */
static void report(struct binder *binder, enum schema_fit fit, const char *problem)
{
    if (fit > binder->fit) {
        binder->fit = fit;
        (void)field_error_set(&binder->error, problem);
    }
}

static bool bind_scalar(uint32_t type, struct named_type named, struct bound_column *bound)
{
    const struct bigquery_field_descriptor *field = bound->field_or_null;
    if (named.enumeration != NULL) {
        bound->enum_or_null = named.enumeration;
        bound->proto_type = BIGQUERY_TYPE_ENUM;
    } else if (field->type_name.size > 0) {
        return bind_wrapper(field->type_name, type, bound);
    } else if (field->type < BIGQUERY_TYPE_END && field->type != BIGQUERY_TYPE_ENUM) {
        bound->proto_type = (uint8_t)field->type;
    }
    return (accepted[type] >> bound->proto_type & 1) != 0;
}

/* A field that has no column (BQC-01, BQW-24). */
static void
bind_extra(struct binder *binder, const struct bigquery_field_descriptor *field, bool takes_changes)
{
    const bool is_type = bigquery_names_equal(field->name, BYTES_LITERAL("_CHANGE_TYPE"));
    const bool is_sequence =
        bigquery_names_equal(field->name, BYTES_LITERAL("_CHANGE_SEQUENCE_NUMBER"));
    if (!takes_changes || (!is_type && !is_sequence)) {
        report(binder, SCHEMA_EXTRA, "no such column");
    } else if (field->type != BIGQUERY_TYPE_STRING) {
        report(binder, SCHEMA_WRONG, "must be a string");
    } else if (is_type) {
        binder->change_type = field->number;
    } else {
        binder->change_sequence = field->number;
    }
}

/* One message of the descriptor, with the columns that it is for. */
struct level {
    const struct scope *scope;
    struct binding *binding;
    struct port_list known;
    bool takes_changes;
};

/* NOLINTBEGIN(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
static void bind_message(struct binder *binder, const struct level *level);

static void bind_field(struct binder *binder,
                       const struct level *level,
                       const struct bigquery_field_descriptor *field,
                       uint32_t index)
{
    const struct bigquery_table_field_schema *column =
        bigquery_column(level->binding->columns, index);
    const struct named_type named = resolve(binder->scratch, level->scope, field->type_name);
    struct bound_column *bound = &level->binding->bound[index];
    const bool is_known = index < level->known.count;
    bound->field_or_null = field;
    bound->is_required = bound->is_required || field->label == BIGQUERY_LABEL_REQUIRED;
    if (!is_known) {
        report(binder, SCHEMA_EARLY, "no such column");
    }
    if (!assign(level->binding, index, field->number)) {
        report(binder, SCHEMA_WRONG, "its name or number is not unique");
    } else if ((field->label == BIGQUERY_LABEL_REPEATED) !=
               (column->mode == BIGQUERY_FIELD_REPEATED)) {
        report(binder, SCHEMA_WRONG, "repeated in only one of descriptor and table");
    } else if (bigquery_children(column).count > 0 && named.message != NULL) {
        bound->record_or_null = make_binding(binder->scratch, bigquery_children(column));
        const struct port_list known =
            bigquery_children(is_known ? bigquery_column(level->known, index) : column);
        bind_message(binder, &(struct level){named.message, bound->record_or_null, known, false});
    } else if (!bind_scalar(column->type, named, bound)) {
        report(binder, SCHEMA_WRONG, "its protobuf type does not match the column's type");
    }
}

static void bind_message(struct binder *binder, const struct level *level)
{
    const struct port_list fields = level->scope->message->field;
    struct binding *binding = level->binding;
    for (uint32_t i = 0; i < level->known.count; i++) {
        binding->bound[i].is_required =
            bigquery_column(level->known, i)->mode == BIGQUERY_FIELD_REQUIRED;
    }
    for (uint32_t i = 0, index = 0; i < fields.count && binder->fit < SCHEMA_EXTRA; i++, index++) {
        const struct bigquery_field_descriptor *field = fields.items[i];
        const struct bytes option =
            row_find_field(field->options, BIGQUERY_COLUMN_NAME_OPTION).bytes;
        const struct bytes name = option.size > 0 && bytes_is_utf8(option) ? option : field->name;
        const enum schema_fit before = binder->fit;
        index = bigquery_find_column(binding->columns, name, index);
        if (index == binding->columns.count) {
            bind_extra(binder, field, level->takes_changes);
        } else {
            bind_field(binder, level, field, index);
        }
        if (binder->fit != before) {
            (void)field_error_within(&binder->error, name);
        }
    }
}

struct binding *
binding_of_descriptor(struct binder *binder, struct port_list columns, struct port_list known)
{
    const struct scope root = {binder->descriptor, NULL};
    struct binding *binding = make_binding(binder->scratch, columns);
    CHECK(known.count <= columns.count);
    bind_message(binder, &(struct level){&root, binding, known, binder->takes_changes});
    return binding;
}

/* --- files ------------------------------------------------------------------------------------- */

/* The schema of a load gives strings and records their type (BQJ-34, BQJ-37). */
static bool loads_as(uint32_t file, uint32_t table)
{
    const bool is_text = table == BIGQUERY_FIELD_JSON || table == BIGQUERY_FIELD_GEOGRAPHY ||
                         table == BIGQUERY_FIELD_INTERVAL;
    if (table == BIGQUERY_FIELD_INTERVAL || table == BIGQUERY_FIELD_RANGE) {
        CLAUSE_APPLIES("BQJ-37");
    }
    return file == table || (file == BIGQUERY_FIELD_STRING && is_text) ||
           (file == BIGQUERY_FIELD_RECORD && table == BIGQUERY_FIELD_RANGE) ||
           (cell_scale(file) > 0 && cell_scale(table) > 0);
}

/* Parquet's timestamps become a DATETIME, and its bytes a text, where the load's schema says so. */
static bool parquet_loads_as(uint32_t file, uint32_t table)
{
    return (file == BIGQUERY_FIELD_TIMESTAMP && table == BIGQUERY_FIELD_DATETIME) ||
           (file == BIGQUERY_FIELD_BYTES && table == BIGQUERY_FIELD_STRING);
}

struct binding *binding_of_file(struct model_scratch *scratch,
                                struct file_columns columns,
                                struct field_error *error)
{
    struct binding *binding = make_binding(scratch, columns.table);
    for (uint32_t i = 0; i < columns.file.count; i++) {
        const struct bigquery_table_field_schema *from = bigquery_column(columns.file, i);
        const uint32_t asked = bigquery_find_column(columns.load, from->name, i);
        if (asked == columns.load.count) {
            CLAUSE_APPLIES("BQJ-32");
            continue;
        }
        const uint32_t index = bigquery_find_column(columns.table, from->name, asked);
        CHECK(index < columns.table.count);
        const struct bigquery_table_field_schema *to = bigquery_column(columns.table, index);
        const bool fits = loads_as(from->type, to->type) ||
                          (columns.is_parquet && parquet_loads_as(from->type, to->type));
        if (!fits || !assign(binding, index, i + 1) ||
            (from->mode == BIGQUERY_FIELD_REPEATED) != (to->mode == BIGQUERY_FIELD_REPEATED)) {
            (void)field_error_set(error, fits ? "has changed mode" : "has changed type");
            (void)field_error_within(error, from->name);
            return NULL;
        }
        binding->bound[index].file_type = (uint8_t)from->type;
        if (bigquery_children(from).count > 0) {
            const struct file_columns nested = {
                bigquery_children(to),
                bigquery_children(bigquery_column(columns.load, asked)),
                bigquery_children(from),
                columns.is_parquet};
            binding->bound[index].record_or_null = binding_of_file(scratch, nested, error);
            if (binding->bound[index].record_or_null == NULL) {
                (void)field_error_within(error, from->name);
                return NULL;
            }
        }
    }
    return binding;
}
/* NOLINTEND(misc-no-recursion) */
