/* Failures, and the names of tables, ranges and columns. */
#include "models/bigquery/sql/query.h"
#include "models/values/scan.h"
#include "sinks/base/format.h"

#define DEPTH_MAX 32u

/* The reserved words that may stand where a name could. */
#define RESERVED                                                                                   \
    "all and any array as asc at between by case cast collate cross cube default desc distinct "   \
    "else end except exists extract for from full group grouping having if ignore in inner "       \
    "intersect interval into is join lateral left like limit natural new not nulls on or order "   \
    "outer over partition qualify range recursive respect right rollup select set some struct "    \
    "tablesample then union unnest using when where window with"

void query_fail(struct query *query, uint32_t reason, const char *before, struct bytes text)
{
    if (query_ok(query)) {
        query->result.reason = (uint8_t)reason;
        query->result.message = scratch_join(query->scratch, bytes_of_text(before), text);
    }
    query->tokens = (struct sql_tokens){0};
}

bool query_require(struct query *query, bool is_modelled)
{
    if (!is_modelled) {
        const struct bytes token = query->tokens.current;
        query->result.is_unmodelled |= query_ok(query);
        query_fail(query, BIGQUERY_REASON_INVALID_QUERY, token.size > 0 ? "" : "its end", token);
    }
    return is_modelled;
}

void query_expect(struct query *query, const char *tokens)
{
    (void)query_require(query, query_accept(query, tokens));
}

bool query_descend(struct query *query)
{
    query->depth++;
    return query_require(query, query->depth <= DEPTH_MAX) && query_ok(query);
}

static struct bytes take_unreserved(struct query *query)
{
    for (struct bytes rest = BYTES_LITERAL(RESERVED); rest.size > 0;) {
        if (bigquery_names_equal(query->tokens.current, bytes_next_word(&rest))) {
            return (struct bytes){0};
        }
    }
    return !sql_is_string(query->tokens.current) ? sql_take_name(&query->tokens)
                                                 : (struct bytes){0};
}

struct bytes query_name(struct query *query)
{
    const struct bytes name = take_unreserved(query);
    (void)query_require(query, name.size > 0);
    return name;
}

struct bytes query_alias(struct query *query, struct bytes fallback)
{
    const struct bytes name =
        query_accept(query, "as") ? query_name(query) : take_unreserved(query);
    return name.size > 0 ? name : fallback;
}

/* Wildcards, decorators and the views of metadata are no tables of the model. */
static bool is_plain_table(const struct bigquery_table_reference *name)
{
    struct bytes id = name->table_id;
    return memchr(id.data, '*', id.size) == NULL && memchr(id.data, '$', id.size) == NULL &&
           !scan_text(&id, "__TABLES") && name->dataset_id.size > 0 &&
           !bigquery_names_equal(name->dataset_id, BYTES_LITERAL("INFORMATION_SCHEMA"));
}

/* A project's name may have dashes and digits, so this is read from the text and not as tokens. */
struct bigquery_table_reference query_table_name(struct query *query)
{
    struct bytes rest = {query->tokens.current.data,
                         query->tokens.current.size + query->tokens.rest.size};
    struct bigquery_table_reference name = {0};
    const bool is_name = select_take_table(&rest, &name);
    name.dataset_id = name.dataset_id.size > 0 ? name.dataset_id : query->dataset.dataset_id;
    name.project_id = name.project_id.size > 0 ? name.project_id : query->dataset.project_id;
    if (query_require(query, is_name && is_plain_table(&name))) {
        query->tokens = sql_tokens_of(rest);
        query->result.table = query->result.table.table_id.size > 0 ? query->result.table : name;
    }
    return name;
}

struct bytes bigquery_missing_table(const struct service *service)
{
    return ((const struct bigquery *)service->state)->missing_table;
}

void bigquery_note_missing_table(struct bigquery *state,
                                 const struct bigquery_table_reference *name)
{
    if (state->missing_table.size == 0) {
        state->missing_table =
            scratch_keep(&state->scratch,
                         scratch_format(&state->scratch,
                                        "projects/%.*s/datasets/%.*s/tables/%.*s",
                                        FORMAT_BYTES(name->project_id),
                                        FORMAT_BYTES(name->dataset_id),
                                        FORMAT_BYTES(name->table_id)));
    }
}

struct table *query_table(struct query *query, const struct bigquery_table_reference *name)
{
    struct table *table = query_ok(query) ? bigquery_table_named(query->state, name) : NULL;
    if (table != NULL && table->exists) {
        return table;
    }
    if (query_ok(query)) {
        bigquery_note_missing_table(query->state, name);
    }
    query_fail(query,
               BIGQUERY_REASON_NOT_FOUND,
               "Not found: Table ",
               bigquery_rest_name(query->state, name));
    return NULL;
}

static const struct term *
column_of(struct query *query, const struct term *record, struct bytes name)
{
    const uint32_t index = bigquery_find_column(record->type.fields, name, 0);
    if (index < record->type.fields.count) {
        return term_field(query, record, index);
    }
    const bool is_date = bigquery_names_equal(name, BYTES_LITERAL("_PARTITIONDATE"));
    if (record->kind != TERM_ROW || record->range->table_or_null == NULL ||
        !(is_date || bigquery_names_equal(name, BYTES_LITERAL("_PARTITIONTIME"))) ||
        !bigquery_has_partition_time(query->state, record->range->table_or_null)) {
        return NULL;
    }
    struct term *time = term_new(query, TERM_PARTITION_TIME, BIGQUERY_FIELD_TIMESTAMP, record);
    time->range = record->range;
    return is_date ? term_cast(query, time, BIGQUERY_FIELD_DATE) : time;
}

static const struct term *
find_in(struct query *query, const struct name_scope *scope, struct bytes name)
{
    for (uint32_t i = 0; i < scope->aliases.count; i++) {
        if (bigquery_names_equal(scope->aliases.items[i]->type.name, name)) {
            return scope->aliases.items[i];
        }
    }
    const struct term *columns[2] = {NULL, NULL};
    for (size_t i = 0; i < ARRAY_COUNT(columns); i++) {
        if (scope->ranges[i] == NULL) {
            continue;
        }
        const struct term *row = term_row(query, scope->ranges[i]);
        if (bigquery_names_equal(scope->ranges[i]->name, name)) {
            return row;
        }
        columns[i] = column_of(query, row, name);
    }
    (void)query_require(query, columns[0] == NULL || columns[1] == NULL);
    return columns[columns[0] == NULL];
}

const struct term *query_path(struct query *query)
{
    struct sql_tokens ahead = query->tokens;
    while (sql_take_name(&ahead).size > 0 && sql_accept(&ahead, ".")) {
    }
    (void)query_require(query, !sql_is_at(ahead, "(") && !sql_is_string(ahead.current));
    struct bytes name = query_name(query);
    const struct term *term = NULL;
    for (const struct name_scope *scope = query->scope; scope != NULL && term == NULL;
         scope = scope->outer) {
        term = find_in(query, scope, name);
    }
    while (term != NULL && !sql_is_at(query->tokens, ". *") && query_accept(query, ".")) {
        (void)query_require(query,
                            term->type.type == BIGQUERY_FIELD_RECORD &&
                                term->type.mode != BIGQUERY_FIELD_REPEATED);
        name = sql_take_name(&query->tokens);
        term = column_of(query, term, name);
    }
    if (term == NULL) {
        query_fail(query, BIGQUERY_REASON_INVALID_QUERY, "Unrecognized name: ", name);
    }
    return query_ok(query) ? term : term_new(query, TERM_CONSTANT, BIGQUERY_FIELD_TYPE_NONE, NULL);
}
