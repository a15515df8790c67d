/* Statements about a table: ALTER TABLE, which sets its staleness, and a look at it in INFORMATION_SCHEMA
 * (BQC-06). Each is understood as our sink and as flink-connector-gcp write it. Others become jobs. */
#include "models/bigquery/state.h"
#include "models/clause_probe.h"
#include "models/values/scan.h"
#include "models/values/times.h"
#include "sinks/base/digest.h"

#define ALTER_START    "ALTER TABLE `"
#define ALTER_MIDDLE   "` SET OPTIONS (max_staleness = "
#define ALTER_END      ")"
#define INTERVAL_START "INTERVAL \"0-0 0 "
#define INTERVAL_END   "\" YEAR TO SECOND"
#define LOOK_START     "SELECT option_value FROM `"
#define LOOK_MIDDLE    "`.INFORMATION_SCHEMA.TABLE_OPTIONS WHERE table_name = '"
#define LOOK_END       "' AND option_name = 'max_staleness'"

/* What others set it to is no whole minute. */
#define OTHERS_MORE 61u

/* --- texts ------------------------------------------------------------------------------------- */

void bigquery_put_interval(uint64_t seconds, struct byte_writer *writer)
{
    byte_writer_text(writer, INTERVAL_START);
    byte_writer_decimal(writer, seconds / 3600);
    byte_writer_text(writer, ":");
    byte_writer_decimal(writer, seconds / 60 % 60);
    byte_writer_text(writer, ":");
    byte_writer_decimal(writer, seconds % 60);
    byte_writer_text(writer, INTERVAL_END);
}

void bigquery_put_setting(struct bytes key, uint64_t staleness, struct byte_writer *writer)
{
    byte_writer_text(writer, "key ");
    byte_writer_bytes(writer, key);
    byte_writer_text(writer, ", ");
    bigquery_put_interval(staleness, writer);
}

/* Take all up to one of two characters; it may be nothing. */
static struct bytes take_until(struct bytes *rest, char end, char other)
{
    size_t size = 0;
    while (size < rest->size && rest->data[size] != (uint8_t)end &&
           rest->data[size] != (uint8_t)other) {
        size++;
    }
    const struct bytes taken = {rest->data, size};
    *rest = (struct bytes){rest->data + size, rest->size - size};
    return taken;
}

/* Staleness is kept in whole seconds. */
static bool take_interval(struct bytes *rest, uint64_t *seconds)
{
    struct sql_interval interval = {0};
    const bool is_one = scan_text(rest, INTERVAL_START)
                            ? times_parse_interval(take_until(rest, '"', '"'), &interval) &&
                                  scan_text(rest, INTERVAL_END)
                            : scan_text(rest, "INTERVAL ") &&
                                  scan_number(rest, 18, &interval.micros) &&
                                  scan_text(rest, " MICROSECOND");
    *seconds = (uint64_t)(interval.micros / BIGQUERY_SECOND);
    return is_one && interval.months == 0 && interval.days == 0 && interval.micros >= 0;
}

static bool take_dataset(struct bytes *rest, struct bigquery_table_reference *reference)
{
    reference->project_id = take_until(rest, '.', '`');
    const bool goes_on = scan_text(rest, ".");
    reference->dataset_id = take_until(rest, '.', '`');
    return goes_on && reference->project_id.size > 0 && reference->dataset_id.size > 0;
}

/* "ALTER TABLE `p.d.t` SET OPTIONS (max_staleness = INTERVAL "0-0 0 0:10:0" YEAR TO SECOND)", or NULL. */
static bool read_alter(struct bytes rest,
                       struct bigquery_table_reference *reference,
                       bool *clears,
                       uint64_t *seconds)
{
    if (!scan_text(&rest, ALTER_START) || !take_dataset(&rest, reference) ||
        !scan_text(&rest, ".")) {
        return false;
    }
    reference->table_id = take_until(&rest, '`', '`');
    if (!scan_text(&rest, ALTER_MIDDLE)) {
        return false;
    }
    *seconds = 0;
    *clears = scan_text(&rest, "NULL");
    return (*clears || take_interval(&rest, seconds)) && scan_text(&rest, ALTER_END) &&
           rest.size == 0;
}

static bool read_look(struct bytes rest, struct bigquery_table_reference *reference)
{
    if (!scan_text(&rest, LOOK_START) || !take_dataset(&rest, reference) ||
        !scan_text(&rest, LOOK_MIDDLE)) {
        return false;
    }
    reference->table_id = take_until(&rest, '\'', '\'');
    return scan_text(&rest, LOOK_END) && rest.size == 0;
}

/* Whether the staleness of @table_name is some interval; 0 also matches a table that has none. */
static bool read_comparison(const struct bigquery_query_request *query,
                            struct bigquery_table_reference *reference,
                            uint64_t *seconds)
{
    struct bytes rest = query->query;
    reference->table_id = (struct bytes){0};
    for (uint32_t i = 0; i < query->query_parameters.count; i++) {
        const struct bigquery_label *parameter = query->query_parameters.items[i];
        if (bytes_equal(parameter->key, BYTES_LITERAL("table_name"))) {
            reference->table_id = parameter->value;
        }
    }
    const bool or_none = scan_text(&rest, "SELECT (COUNT(*) = 0 OR (");
    return (or_none || scan_text(&rest, "SELECT ")) &&
           scan_text(&rest, "COUNT(*) = 1 AND COUNTIF(CAST(option_value AS INTERVAL) = ") &&
           take_interval(&rest, seconds) && scan_text(&rest, or_none ? ") = 1))" : ") = 1") &&
           scan_text(&rest, " AS matches FROM `") && take_dataset(&rest, reference) &&
           scan_text(&rest, ".INFORMATION_SCHEMA.TABLE_OPTIONS` WHERE table_name = @table_name") &&
           scan_text(&rest, " AND option_name = 'max_staleness'") && rest.size == 0 &&
           reference->table_id.size > 0;
}

/* --- effects ----------------------------------------------------------------------------------- */

static void set(struct bigquery *state,
                struct table *table,
                uint64_t seconds,
                const struct model_request *request_or_null)
{
    bigquery_count_change(state, table);
    table->has_staleness = true;
    table->staleness = seconds;
    state->digest = digest_fold(state->digest, seconds);
    bigquery_note_table(state, table, CONFIGURED_CHANGED, request_or_null);
}

static void alter(struct bigquery *state,
                  struct table *table,
                  uint64_t seconds,
                  const struct model_request *request,
                  struct model_replies *replies)
{
    if (bigquery_changes_too_often(state, table)) {
        COVER(state->env.world, BIGQUERY_PATCH_TOO_OFTEN);
        bigquery_refuse(
            state, request, PORT_PERMISSION_DENIED, BIGQUERY_REASON_RATE_LIMIT_EXCEEDED, replies);
        return;
    }
    CLAUSE_APPLIES("BQC-06");
    COVER(state->env.world, BIGQUERY_STALENESS_SET);
    set(state, table, seconds, request);
    state->query_answer = (struct bigquery_query_response){.rows = {0}};
    model_reply(replies, PORT_OK, &state->query_answer);
}

/* What was told is so no longer. A table that was declared is left alone. */
static void let_others_change(struct bigquery *state, struct table *table)
{
    if (table->is_declared ||
        table->others_changes >= bigquery_option(state, OPTION_OTHERS_CHANGES)) {
        return;
    }
    const uint32_t how = bigquery_draw(state, SITE_OTHERS_CHANGE);
    if (how == OTHERS_CHANGE_NONE) {
        return;
    }
    COVER(state->env.world, BIGQUERY_OTHERS_CHANGED);
    table->others_changes++;
    set(state, table, how == OTHERS_CHANGE_RAISED ? table->staleness + OTHERS_MORE : 0, NULL);
}

/* A table that does not exist has no row in the view. */
static void look(struct bigquery *state,
                 struct table *table_or_null,
                 const uint64_t *compared_or_null,
                 struct model_replies *replies)
{
    static const struct bigquery_table_field_schema columns[] = {
        {.name = {(const uint8_t *)"option_value", 12}, .type = BIGQUERY_FIELD_STRING},
        {.name = {(const uint8_t *)"matches", 7}, .type = BIGQUERY_FIELD_BOOLEAN},
    };
    static const void *const items[] = {&columns[0], &columns[1]};
    static const struct bigquery_table_schema schemas[] = {{{&items[0], 1}}, {{&items[1], 1}}};
    const bool compares = compared_or_null != NULL;
    const bool is_set = table_or_null != NULL && table_or_null->has_staleness;
    const uint64_t staleness = is_set ? table_or_null->staleness : 0;
    struct byte_writer writer;
    byte_writer_init(&writer, state->staleness_text, sizeof(state->staleness_text));
    if (compares) {
        byte_writer_text(&writer, staleness == *compared_or_null ? "true" : "false");
    } else {
        bigquery_put_interval(staleness, &writer);
    }
    CHECK(!writer.overflowed);
    state->query_row = byte_writer_view(&writer);
    state->query_answer = (struct bigquery_query_response){
        .rows = {&state->query_row, is_set || compares ? 1u : 0u}, .schema = &schemas[compares]};
    model_reply(replies, PORT_OK, &state->query_answer);
    if (table_or_null != NULL) {
        let_others_change(state, table_or_null);
    }
}

void bigquery_query(struct bigquery *state,
                    const struct model_request *request,
                    struct model_replies *replies)
{
    const struct bigquery_query_request *query = request->payload;
    struct bigquery_table_reference reference;
    bool clears = false;
    uint64_t seconds = 0;
    const bool alters = read_alter(query->query, &reference, &clears, &seconds);
    const bool compares = !alters && read_comparison(query, &reference, &seconds);
    if (!alters && !compares && !read_look(query->query, &reference)) {
        if (state->env.world->served && bigquery_answer_by_job(state, request, replies)) {
            return;
        }
        const enum port_code code =
            state->env.world->served ? PORT_UNIMPLEMENTED : PORT_INVALID_ARGUMENT;
        bigquery_refuse(state, request, code, BIGQUERY_REASON_INVALID, replies);
        bigquery_explain(replies, "the model does not understand this statement: ", query->query);
        return;
    }
    if (!query->has_use_legacy_sql || query->use_legacy_sql) {
        bigquery_refuse(state, request, PORT_INVALID_ARGUMENT, BIGQUERY_REASON_INVALID, replies);
        CLAUSE_APPLIES("BQJ-23");
        bigquery_explain(replies, "GoogleSQL needs use_legacy_sql = false: ", query->query);
        return;
    }
    struct table *table = bigquery_table_named(state, &reference);
    table = table != NULL && table->exists ? table : NULL;
    if (alters ? table == NULL : bigquery_dataset_of(state, &reference) == NULL) {
        bigquery_refuse(state, request, PORT_NOT_FOUND, BIGQUERY_REASON_NOT_FOUND, replies);
    } else if (alters) {
        alter(state, table, seconds, request, replies);
    } else {
        look(state, table, compares ? &seconds : NULL, replies);
    }
}
