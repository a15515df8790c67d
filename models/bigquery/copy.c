/* Copies of tables, and queries that read all of one (BQJ-14, BQJ-21, BQJ-35). */
#include "models/bigquery/state.h"
#include "models/clause_probe.h"

enum bigquery_reason bigquery_copy_error(struct bigquery *state,
                                         const struct bigquery_job_configuration_copy *copy)
{
    if (copy->source_tables.count > bigquery_option(state, OPTION_COPY_SOURCES)) {
        CLAUSE_APPLIES("BQJ-14");
        COVER(state->env.world, BIGQUERY_JOB_LIMIT);
        return BIGQUERY_REASON_INVALID;
    }
    return copy->source_tables.count == 0 || copy->write_disposition >= BIGQUERY_WRITE_TRUNCATE_DATA
               ? BIGQUERY_REASON_INVALID
               : BIGQUERY_REASON_NONE;
}

static enum bigquery_reason take_rows(struct bigquery *state,
                                      struct job *job,
                                      const struct bigquery_table_reference *reference,
                                      bool is_first)
{
    struct table *source = bigquery_table_named(state, reference);
    if (source == NULL || !source->exists) {
        COVER(state->env.world, BIGQUERY_SOURCE_GONE);
        return BIGQUERY_REASON_NOT_FOUND;
    }
    if (is_first) {
        job->columns = source->columns;
        job->layout = source->layout;
    } else if (bigquery_match_columns(job->columns, source->columns) != COLUMNS_EQUAL ||
               !bigquery_same_layout(job->layout, source->layout)) {
        COVER(state->env.world, BIGQUERY_SOURCES_DIFFER);
        return BIGQUERY_REASON_INVALID;
    }
    struct partition partition;
    if (bigquery_read_decorator(state, source, reference->table_id, &partition) != NULL) {
        return BIGQUERY_REASON_INVALID;
    }
    uint32_t kept = job->rows.count;
    bigquery_copy_rows(state, source, &job->rows);
    for (uint32_t i = kept; i < job->rows.count; i++) {
        struct row_details *row = job->rows.items[i].details_or_null;
        if (job->configuration->copy != NULL && bigquery_is_buffered(state, row)) {
            CLAUSE_APPLIES("BQI-08");
            bigquery_note_omission(
                state, job->rows.items[i], PORT_FAILED_PRECONDITION, &job->request);
        } else if (bigquery_is_in_partition(state, source, row, partition)) {
            job->rows.items[kept++] = job->rows.items[i];
        }
    }
    job->rows.count = kept;
    return BIGQUERY_REASON_NONE;
}

/* A table that keeps its columns must have those of the rows (BQJ-35). */
static bool takes_copy(struct bigquery *state, const struct job *job)
{
    const struct table *table = bigquery_table_kept(state, job->configuration);
    const enum column_match match =
        table == NULL ? COLUMNS_EQUAL : bigquery_match_columns(job->columns, table->columns);
    CLAUSE_APPLIES("BQJ-35");
    return match < COLUMNS_MORE ||
           (match == COLUMNS_MORE &&
            bigquery_reading(state, OPTION_WIDER_COPY, SITE_WIDER_COPY_READING) ==
                WIDER_COPY_ACCEPTED);
}

enum bigquery_reason bigquery_copy_end(struct bigquery *state, struct job *job)
{
    const struct port_list *sources = &job->configuration->copy->source_tables;
    for (uint32_t i = 0; i < sources->count; i++) {
        const enum bigquery_reason reason = take_rows(state, job, sources->items[i], i == 0);
        if (reason != BIGQUERY_REASON_NONE) {
            return reason;
        }
    }
    return takes_copy(state, job) ? bigquery_write(state, job) : BIGQUERY_REASON_INVALID;
}

enum bigquery_reason bigquery_query_end(struct bigquery *state, struct job *job)
{
    const struct bigquery_job_configuration_query *query = job->configuration->query;
    const bool is_legacy = !query->has_use_legacy_sql || query->use_legacy_sql;
    struct select select;
    if (is_legacy || !bigquery_parse_select(state, job->project, query, &select) ||
        !select_is_whole(&select)) {
        return BIGQUERY_REASON_INVALID;
    }
    const enum bigquery_reason reason = take_rows(state, job, &select.table, true);
    return reason != BIGQUERY_REASON_NONE ? reason : bigquery_write_result(state, job);
}

enum bigquery_reason bigquery_write_result(struct bigquery *state, struct job *job)
{
    const struct bigquery_job_configuration_query *query = job->configuration->query;
    const struct table *table = bigquery_table_kept(state, job->configuration);
    CLAUSE_APPLIES("BQJ-21");
    struct port_list columns = table == NULL ? job->columns : table->columns;
    struct merge merge = {.scratch = &job->scratch,
                          .rules = bigquery_update_rules(query->schema_update_options)};
    job->layout = (struct layout){0};
    if (!bigquery_merge_columns(&merge, job->columns, &columns)) {
        return BIGQUERY_REASON_INVALID;
    }
    /* The rows of real clients name their columns, so a query may select them in any order. */
    job->columns = bigquery_follows_rows(state) ? columns : job->columns;
    return bigquery_write(state, job);
}
