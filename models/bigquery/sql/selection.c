/* The SELECT of staged rows: filtered, joined with at most one other range, and cut down to one row
 * for each key. */
#include "models/bigquery/sql/query.h"

/* A row of each range. */
struct tuple {
    uint32_t at[2];
    uint32_t rank;
    const struct terms *keys; /* by which it is being sorted */
    struct row_field *values; /* of those */
    struct bytes output;
};

struct tuples {
    void **items;
    uint32_t count;
};

struct selection {
    struct query *query;
    struct name_scope scope;
    struct ranking ranking;
    bool shares_columns; /* by JOIN with USING */
    struct terms outputs;
    struct tuples tuples;
};

static void add_current(struct selection *selection)
{
    struct tuple *tuple = QUERY_NEW(selection->query, struct tuple, 1);
    for (size_t i = 0; i < ARRAY_COUNT(tuple->at) && selection->scope.ranges[i] != NULL; i++) {
        tuple->at[i] = selection->scope.ranges[i]->at;
    }
    QUERY_PUSH(selection->query, selection->tuples.items, selection->tuples.count, tuple);
}

static struct tuple *move_to(struct selection *selection, uint32_t index)
{
    struct tuple *tuple = selection->tuples.items[index];
    for (size_t i = 0; i < ARRAY_COUNT(tuple->at) && selection->scope.ranges[i] != NULL; i++) {
        selection->scope.ranges[i]->at = tuple->at[i];
    }
    selection->ranking.rank = tuple->rank;
    return tuple;
}

/* A subquery is evaluated once, so it cannot refer to the rows around it. */
static const struct term *own(const struct selection *selection, const struct term *term)
{
    for (const struct name_scope *at = selection->scope.outer; at != NULL; at = at->outer) {
        for (size_t i = 0; i < ARRAY_COUNT(at->ranges); i++) {
            (void)query_require(selection->query,
                                at->ranges[i] == NULL || (term->ranges & at->ranges[i]->bit) == 0);
        }
    }
    return term;
}

static void filter(struct selection *selection, const struct term *condition_or_null)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < selection->tuples.count; i++) {
        struct tuple *tuple = move_to(selection, i);
        if ((!selection->ranking.picks || tuple->rank <= 1) &&
            term_is_true(selection->query, condition_or_null)) {
            selection->tuples.items[kept++] = tuple;
        }
    }
    selection->tuples.count = kept;
}

/* --- order ------------------------------------------------------------------------------------- */

static int compare_keys(const void *first, const void *second)
{
    const struct tuple *a = first;
    const struct tuple *b = second;
    for (uint32_t i = 0; i < a->keys->count; i++) {
        const struct term *key = a->keys->items[i];
        const int order = value_order(key->type.type, &a->values[i], &b->values[i]);
        if (order != 0) {
            return (order > 0) == key->descends ? -1 : 1;
        }
    }
    return 0;
}

static int compare_outputs(const void *a, const void *b)
{
    return bytes_compare(((const struct tuple *)a)->output, ((const struct tuple *)b)->output);
}

static void sort_by(struct selection *selection, const struct terms *keys)
{
    struct query *query = selection->query;
    for (uint32_t i = 0; i < keys->count; i++) {
        (void)own(selection, keys->items[i]);
    }
    for (uint32_t i = 0; i < selection->tuples.count; i++) {
        struct tuple *tuple = move_to(selection, i);
        tuple->keys = keys;
        tuple->values = QUERY_NEW(query, struct row_field, keys->count);
        for (uint32_t k = 0; k < keys->count; k++) {
            tuple->values[k] = term_value(query, keys->items[k]);
        }
    }
    scratch_sort(query->scratch, selection->tuples.items, selection->tuples.count, compare_keys);
}

/* Of rows that tie, the one that was staged last usually ranks first (BQD-07). */
static void rank(struct selection *selection)
{
    const struct tuples tuples = selection->tuples;
    const bool reverses = selection->query->mode == STATEMENT_READS && tuples.count > 1 &&
                          bigquery_draw(selection->query->state, SITE_TIES) == TIES_NEWEST_FIRST;
    for (uint32_t i = 0; reverses && i < tuples.count / 2; i++) {
        void *first = tuples.items[i];
        tuples.items[i] = tuples.items[tuples.count - 1 - i];
        tuples.items[tuples.count - 1 - i] = first;
    }
    sort_by(selection, &selection->ranking.order);
    sort_by(selection, &selection->ranking.groups);
    const struct tuple *last = NULL;
    for (uint32_t i = 0; i < tuples.count; i++) {
        struct tuple *tuple = tuples.items[i];
        tuple->rank = last != NULL && compare_keys(last, tuple) == 0 ? last->rank + 1 : 1;
        last = tuple;
    }
}

/* --- clauses ----------------------------------------------------------------------------------- */

/* NOLINTBEGIN(misc-no-recursion): query_descend bounds the depth */
static const struct term *read_using(struct selection *selection)
{
    struct query *query = selection->query;
    struct term *all = term_new(query, TERM_AND, BIGQUERY_FIELD_BOOLEAN, NULL);
    selection->shares_columns = true;
    query_expect(query, "using (");
    do {
        const struct bytes name = query_name(query);
        const struct term *sides[2];
        for (size_t i = 0; i < ARRAY_COUNT(sides); i++) {
            const struct range *range = selection->scope.ranges[i];
            const uint32_t index = bigquery_find_column(range->columns, name, 0);
            if (!query_require(query, index < range->columns.count)) {
                return all;
            }
            sides[i] = term_field(query, term_row(query, range), index);
        }
        term_add(query, all, term_compare(query, sides[0], TERM_EQUAL, sides[1]));
    } while (query_accept(query, ","));
    query_expect(query, ")");
    return all;
}

static void read_from(struct selection *selection)
{
    struct query *query = selection->query;
    struct range **ranges = selection->scope.ranges;
    struct matcher *matcher = NULL;
    ranges[0] = query_range(query);
    const bool is_right =
        query_accept(query, "right join") || query_accept(query, "right outer join");
    const bool is_outer =
        is_right || query_accept(query, "left join") || query_accept(query, "left outer join");
    if (is_outer || query_accept(query, "join") || query_accept(query, "inner join")) {
        ranges[1] = query_range(query);
        const struct term *on =
            query_accept(query, "on") ? query_condition(query) : read_using(selection);
        matcher = matcher_new(query, ranges[!is_right], own(selection, on));
    }
    /* The select list is read next, and would miss the names of a further range. */
    struct sql_tokens rest = query->tokens;
    while (rest.current.size > 0 && !sql_is_at(rest, ")") && !sql_is_at(rest, "union")) {
        (void)query_require(query, !sql_is_at(rest, "join") && !sql_is_at(query->tokens, ","));
        rest = sql_after_parentheses(rest);
    }
    for (uint32_t i = 0; i < ranges[is_right]->count && query_ok(query); i++) {
        ranges[is_right]->at = i;
        bool found = matcher != NULL && matcher_first(query, matcher);
        if (!found && (matcher == NULL || is_outer)) {
            add_current(selection);
        }
        for (; found; found = matcher_next(query, matcher)) {
            add_current(selection);
        }
    }
}

static void add_fields(struct selection *selection, const struct term *record)
{
    struct query *query = selection->query;
    struct terms *outputs = &selection->outputs;
    (void)query_require(query,
                        record->type.type == BIGQUERY_FIELD_RECORD &&
                            record->type.mode != BIGQUERY_FIELD_REPEATED &&
                            outputs->count < BIGQUERY_TABLE_COLUMNS_MAX);
    for (uint32_t i = 0; i < record->type.fields.count; i++) {
        QUERY_PUSH(query, outputs->items, outputs->count, term_field(query, record, i));
    }
}

static void read_except(struct query *query, struct terms *outputs, uint32_t first)
{
    do {
        const struct bytes name = query_name(query);
        uint32_t kept = first;
        for (uint32_t i = first; i < outputs->count; i++) {
            if (!bigquery_names_equal(outputs->items[i]->type.name, name)) {
                outputs->items[kept++] = outputs->items[i];
            }
        }
        (void)query_require(query, kept < outputs->count);
        outputs->count = kept;
    } while (query_accept(query, ","));
    query_expect(query, ")");
}

static void read_output(struct selection *selection)
{
    struct query *query = selection->query;
    struct terms *outputs = &selection->outputs;
    const uint32_t first = outputs->count;
    if (!selection->shares_columns && query_accept(query, "*")) {
        for (size_t i = 0; i < 2 && selection->scope.ranges[i] != NULL; i++) {
            add_fields(selection, term_row(query, selection->scope.ranges[i]));
        }
    } else {
        struct term *term = term_copy(query, own(selection, query_expression(query)));
        if (!query_accept(query, ". *")) {
            term->type.name = query_alias(query, term->type.name);
            QUERY_PUSH(query, outputs->items, outputs->count, term);
            return;
        }
        add_fields(selection, term);
    }
    if (query_accept(query, "except (")) {
        read_except(query, outputs, first);
    }
}

/* The FROM clause is read before the list, because it declares the names. */
static void read_list_and_from(struct selection *selection)
{
    struct query *query = selection->query;
    const struct sql_tokens list = query->tokens;
    while (query->tokens.current.size > 0 && !sql_is_at(query->tokens, "from") &&
           !sql_is_at(query->tokens, ")") && !sql_is_at(query->tokens, "union")) {
        if (!query_accept(query, "distinct from")) {
            query->tokens = sql_after_parentheses(query->tokens);
        }
    }
    const bool has_from = query_accept(query, "from");
    if (has_from) {
        read_from(selection);
    } else {
        add_current(selection);
    }
    const struct sql_tokens rest = query->tokens;
    query->tokens = query_ok(query) ? list : rest;
    selection->scope.ranking_or_null = &selection->ranking;
    do {
        read_output(selection);
    } while (query_accept(query, ",") && !sql_is_at(query->tokens, "from"));
    selection->scope.ranking_or_null = NULL;
    if (has_from && query_require(query, sql_is_at(query->tokens, "from"))) {
        query->tokens = rest;
    }
}

static void read_filters(struct selection *selection)
{
    struct query *query = selection->query;
    struct ranking *ranking = &selection->ranking;
    if (query_accept(query, "where")) {
        filter(selection, own(selection, query_condition(query)));
    }
    selection->scope.aliases = selection->outputs;
    if (!ranking->numbers && query_accept(query, "group by")) {
        ranking->picks = true;
        ranking->groups = query_keys(query);
    }
    (void)query_require(query, !ranking->picks || ranking->groups.count > 0);
    selection->scope.ranking_or_null = ranking;
    const struct term *qualify =
        query_accept(query, "qualify") ? own(selection, query_condition(query)) : NULL;
    selection->scope.ranking_or_null = NULL;
    if (ranking->numbers || ranking->picks) {
        rank(selection);
    }
    filter(selection, qualify);
}

/* A NULL without a type is an INT64. */
static struct port_list columns_of(struct query *query, struct terms outputs)
{
    const void **items = QUERY_NEW(query, const void *, outputs.count);
    for (uint32_t i = 0, unnamed = 0; i < outputs.count; i++) {
        struct bigquery_table_field_schema *column = &term_copy(query, outputs.items[i])->type;
        if (column->name.size == 0) {
            column->name = scratch_format(query->scratch, "f%u_", (unsigned)unnamed++);
        }
        if (column->type == BIGQUERY_FIELD_TYPE_NONE) {
            column->type = BIGQUERY_FIELD_INTEGER;
        }
        items[i] = column;
    }
    return (struct port_list){items, outputs.count};
}

static void make_outputs(struct selection *selection, struct port_list *columns)
{
    struct query *query = selection->query;
    const struct terms outputs = selection->outputs;
    *columns = columns->count > 0 ? *columns : columns_of(query, outputs);
    if (columns->count != outputs.count) {
        query_fail(query,
                   BIGQUERY_REASON_INVALID_QUERY,
                   "A selected row has the wrong column count",
                   (struct bytes){0});
        return;
    }
    for (uint32_t i = 0; i < outputs.count; i++) {
        outputs.items[i] = term_coerce(query, outputs.items[i], bigquery_column(*columns, i));
    }
    for (uint32_t i = 0; i < selection->tuples.count; i++) {
        struct tuple *tuple = move_to(selection, i);
        tuple->output = query_make_row(query, *columns, outputs.items);
    }
}

/* Add the rows of one SELECT of a UNION ALL. */
static void
read_one(struct query *query, bool is_first, struct port_list *columns, struct tuples *all)
{
    struct selection selection = {.query = query, .scope.outer = query->scope};
    const struct tuples *tuples = &selection.tuples;
    /* cppcheck-suppress autoVariables ; it is reset before the function returns */
    query->scope = &selection.scope;
    query_expect(query, "select");
    const bool is_distinct = query_accept(query, "distinct");
    read_list_and_from(&selection);
    read_filters(&selection);
    const struct terms order =
        is_first && query_accept(query, "order by") ? query_keys(query) : (struct terms){0};
    make_outputs(&selection, columns);
    if (is_distinct) {
        scratch_sort(query->scratch, tuples->items, tuples->count, compare_outputs);
    }
    sort_by(&selection, &order);
    query->result.is_ordered = order.count > 0;
    for (uint32_t i = 0; i < tuples->count; i++) {
        if (!is_distinct || i == 0 ||
            compare_outputs(tuples->items[i - 1], tuples->items[i]) != 0) {
            QUERY_PUSH(query, all->items, all->count, tuples->items[i]);
        }
    }
    query->scope = selection.scope.outer;
}

static void read_with(struct query *query)
{
    do {
        const struct bytes name = query_name(query);
        query_expect(query, "as (");
        struct range *range = query_select(query, (struct port_list){0});
        query_expect(query, ")");
        range->name = name;
        QUERY_PUSH(query, query->named, query->named_count, range);
    } while (query_accept(query, ","));
}

static struct range *read_union(struct query *query, struct port_list columns)
{
    const uint32_t named_count = query->named_count;
    struct tuples all = {0};
    if (query_accept(query, "with")) {
        read_with(query);
    }
    for (bool is_first = true; is_first || query_accept(query, "union all"); is_first = false) {
        read_one(query, is_first, &columns, &all);
    }
    query->named_count = named_count;
    struct range *range = range_new(query);
    range->columns = columns;
    range->count = all.count;
    if (query_accept(query, "limit")) {
        const struct term *limit = query_expression(query);
        (void)query_require(
            query, limit->kind == TERM_CONSTANT && limit->type.type == BIGQUERY_FIELD_INTEGER);
        range->count =
            limit->value.integer < all.count ? (uint32_t)limit->value.integer : all.count;
    }
    range->rows = QUERY_NEW(query, struct bytes, all.count);
    for (uint32_t i = 0; i < all.count; i++) {
        range->rows[i] = ((const struct tuple *)all.items[i])->output;
    }
    return range;
}

struct range *query_select(struct query *query, struct port_list columns)
{
    const bool is_enclosed = query_descend(query) && query_accept(query, "(");
    struct range *range = !query_ok(query) ? range_new(query)
                          : is_enclosed    ? query_select(query, columns)
                                           : read_union(query, columns);
    if (is_enclosed) {
        query_expect(query, ")");
    }
    query->depth--;
    return range;
}
/* NOLINTEND(misc-no-recursion) */

bool query_is_at_select(struct sql_tokens tokens)
{
    (void)sql_accept(&tokens, "(");
    return sql_is_at(tokens, "select") || sql_is_at(tokens, "with");
}
