/* The columns of tables, and how they may change (BQT-03, BQT-07, BQT-08). A column keeps its index
 * for as long as its table has rows, because stored rows name columns by index. */
#include "models/bigquery/state.h"
#include "sinks/base/digest.h"

static const struct bigquery_table_field_schema id_column = {.name = {(const uint8_t *)"id", 2},
                                                             .type = BIGQUERY_FIELD_STRING};
static const struct bigquery_table_field_schema payload_column = {
    .name = {(const uint8_t *)"payload", 7}, .type = BIGQUERY_FIELD_BYTES};

static void
add_version(struct bigquery *state, struct table *table, struct port_list columns, nanos known_from)
{
    const struct schema_version *older = table->schemas;
    struct schema_version *version = bigquery_take(state, sizeof(*version));
    *version = (struct schema_version){
        .older = older,
        .known_from =
            older != NULL && older->known_from > known_from ? older->known_from : known_from,
        .schema = {columns},
    };
    table->schemas = version;
    table->columns = columns;
    state->digest = digest_fold(state->digest, version->known_from);
}

static struct port_list keep_columns(struct bigquery *state, struct port_list columns)
{
    const struct bigquery_table_schema *kept = scratch_keep_message(
        &state->scratch, &bigquery_table_schema_message, &(struct bigquery_table_schema){columns});
    return kept->fields;
}

void bigquery_set_columns(struct bigquery *state,
                          struct table *table,
                          struct port_list columns,
                          nanos known_from)
{
    add_version(state, table, keep_columns(state, columns), known_from);
    state->digest = digest_fold(
        state->digest, port_digest(&bigquery_table_schema_message, &table->schemas->schema));
}

void bigquery_drop_columns(struct table *table)
{
    table->schemas = NULL;
    table->columns = (struct port_list){0};
    table->key = (struct port_texts){0};
    table->keys = NULL;
}

static struct port_list initial_columns(struct bigquery *state)
{
    static const void *const items[] = {&id_column, &payload_column};
    const struct bigquery_table_schema *given = state->env.input_or_null;
    const struct bytes text = state->env.options[OPTION_COLUMN_DEFAULT].text;
    struct port_list columns = given != NULL ? given->fields : (struct port_list){items, 2};
    if (text.size == 0) {
        return columns;
    }
    const struct bigquery_table_field_schema origin = {
        .name = BYTES_LITERAL("origin"),
        .type = BIGQUERY_FIELD_STRING,
        .default_value_expression =
            scratch_format(&state->scratch, "'%.*s'", (int)text.size, (const char *)text.data),
    };
    (void)bigquery_with_column(state, &origin, &columns);
    return keep_columns(state, columns);
}

void bigquery_default_columns(struct bigquery *state, struct table *table)
{
    if (state->initial_columns.count == 0) {
        state->initial_columns = initial_columns(state);
    }
    add_version(state, table, state->initial_columns, 0);
}

const struct bigquery_table_schema *
bigquery_known_schema(const struct bigquery *state, const struct table *table, nanos at)
{
    static const struct bigquery_table_schema none = {{0}};
    const struct schema_version *version = table->schemas;
    const bool knows_all = state->healed && at >= state->healed_at &&
                           bigquery_option(state, OPTION_SCHEMAS_KNOWN_AT_HEAL) != 0;
    while (!knows_all && version != NULL && version->known_from > at) {
        version = version->older;
    }
    return version == NULL ? &none : &version->schema;
}

/* --- changes ------------------------------------------------------------------------------------- */

static const char *addition_problem(const struct bigquery_table_field_schema *wanted,
                                    struct merge_rules rules)
{
    if (!rules.adds) {
        return "cannot be added without ALLOW_FIELD_ADDITION";
    }
    if (wanted->mode == BIGQUERY_FIELD_REQUIRED) {
        return BIGQUERY_ADDS_REQUIRED;
    }
    return rules.is_patch && wanted->default_value_expression.size > 0
               ? "cannot be added with a default"
               : NULL;
}

/* A column stays what it is but for REQUIRED, which may become NULLABLE. A job that asks for the
 * reverse does so in vain. */
static const char *change_problem(const struct bigquery_table_field_schema *column,
                                  const struct bigquery_table_field_schema *wanted,
                                  struct merge_rules rules)
{
    if (!bigquery_same_type(column, wanted)) {
        return "has changed type";
    }
    const bool relaxes =
        column->mode == BIGQUERY_FIELD_REQUIRED && wanted->mode == BIGQUERY_FIELD_NULLABLE;
    const bool tightens =
        column->mode == BIGQUERY_FIELD_NULLABLE && wanted->mode == BIGQUERY_FIELD_REQUIRED;
    const bool ok =
        column->mode == wanted->mode || (relaxes && rules.relaxes) || (tightens && !rules.is_patch);
    return ok ? NULL : "has changed mode";
}

/* NOLINTBEGIN(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
static bool merge_level(struct merge *merge, struct port_list wanted, struct port_list *columns);

static bool merge_column(struct merge *merge,
                         const struct bigquery_table_field_schema *wanted,
                         const void **item)
{
    const struct bigquery_table_field_schema *column = *item;
    const char *problem = column == NULL ? addition_problem(wanted, merge->rules)
                                         : change_problem(column, wanted, merge->rules);
    *item = wanted;
    if (problem != NULL || column == NULL) {
        return problem == NULL || field_error_set(&merge->error, problem);
    }
    /* A patch says all of a column: a default that it leaves out is gone. */
    struct bigquery_table_field_schema *merged = scratch_take(merge->scratch, sizeof(*merged));
    *merged = merge->rules.is_patch ? *wanted : *column;
    merged->name = column->name;
    merged->mode = wanted->mode == BIGQUERY_FIELD_NULLABLE ? wanted->mode : column->mode;
    merged->fields = column->fields;
    *item = merged;
    return merged->fields.count == 0 || merge_level(merge, wanted->fields, &merged->fields);
}

static bool merge_level(struct merge *merge, struct port_list wanted, struct port_list *columns)
{
    const struct port_list before = *columns;
    const void **items = SCRATCH_NEW(merge->scratch, const void *, before.count + wanted.count);
    for (uint32_t i = 0; i < before.count; i++) {
        const struct bytes name = bigquery_column(before, i)->name;
        items[i] = before.items[i];
        if (merge->rules.is_patch && bigquery_find_column(wanted, name, i) == wanted.count) {
            return field_error_set(&merge->error, "is missing in the new schema") ||
                   field_error_within(&merge->error, name);
        }
    }
    columns->items = items;
    for (uint32_t i = 0; i < wanted.count; i++) {
        const struct bigquery_table_field_schema *column = bigquery_column(wanted, i);
        const uint32_t index = bigquery_find_column(before, column->name, i);
        if (!merge_column(merge, column, &items[index < before.count ? index : columns->count++])) {
            return field_error_within(&merge->error, column->name);
        }
    }
    return true;
}

enum column_match bigquery_match_columns(struct port_list rows, struct port_list table)
{
    enum column_match match = rows.count > table.count ? COLUMNS_DIFFER : COLUMNS_EQUAL;
    for (uint32_t i = 0; match != COLUMNS_DIFFER && i < table.count; i++) {
        const struct bigquery_table_field_schema *to = bigquery_column(table, i);
        enum column_match one =
            to->default_value_expression.size > 0 ? COLUMNS_MORE_WITH_DEFAULT : COLUMNS_MORE;
        if (i < rows.count) {
            const struct bigquery_table_field_schema *from = bigquery_column(rows, i);
            const bool is_same =
                bigquery_names_equal(from->name, to->name) &&
                change_problem(from, to, (struct merge_rules){.relaxes = true, .is_patch = true}) ==
                    NULL;
            one = is_same ? bigquery_match_columns(from->fields, to->fields) : COLUMNS_DIFFER;
            one = one == COLUMNS_EQUAL && from->mode != to->mode ? COLUMNS_RELAXED : one;
        } else if (to->mode == BIGQUERY_FIELD_REQUIRED) {
            one = COLUMNS_DIFFER;
        }
        match = one > match ? one : match;
    }
    return match;
}
/* NOLINTEND(misc-no-recursion) */

bool bigquery_merge_columns(struct merge *merge, struct port_list wanted, struct port_list *columns)
{
    struct port_list merged = *columns;
    const bool ok = bigquery_check_columns(wanted, &merge->error) &&
                    merge_level(merge, wanted, &merged) &&
                    bigquery_check_columns(merged, &merge->error);
    *columns = ok ? merged : *columns;
    return ok;
}

bool bigquery_with_column(struct bigquery *state,
                          const struct bigquery_table_field_schema *column,
                          struct port_list *columns)
{
    const void *items[] = {column};
    struct merge merge = {.scratch = &state->scratch, .rules = {.adds = true}};
    return bigquery_find_column(*columns, column->name, 0) == columns->count &&
           bigquery_merge_columns(&merge, (struct port_list){items, 1}, columns);
}
