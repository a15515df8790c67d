/* Loads: an uploaded file, or objects of Cloud Storage, become rows of a table (BQJ-13, BQJ-31 to
 * BQJ-34, BQJ-41).
 *
 * The built-in sink writes no real Parquet. In a simulated run its stand-in is read as well: an Avro
 * container behind Parquet's own four letters. */
#include "models/bigquery/avro.h"
#include "models/bigquery/formats/parquet.h"
#include "models/bigquery/loading.h"
#include "models/bigquery/values/row_json.h"
#include "models/clause_probe.h"
#include "models/storage/storage.h"
#include "models/values/scan.h"
#include "sinks/port/storage.h"

#define PARQUET       "PAR1"
#define ROW_SIZE_MAX  ((size_t)4 << 20)
#define SMALL_ROW_MAX ((size_t)64 << 10)
#define AVRO          "Obj"

bool loading_fail(struct loading *loading, const char *before, struct bytes text)
{
    struct bigquery *state = loading->state;
    if (loading->job->message.size == 0) {
        loading->job->message =
            bigquery_keep(state, scratch_join(&state->scratch, bytes_of_text(before), text));
    }
    return false;
}

/* --- schemas ------------------------------------------------------------------------------------- */

static bool takes_updates(const struct bigquery_job_configuration_load *load)
{
    return load->write_disposition == BIGQUERY_WRITE_DEFAULT ||
           load->write_disposition == BIGQUERY_WRITE_APPEND ||
           load->write_disposition == BIGQUERY_WRITE_TRUNCATE_DATA;
}

/* A new column that is REQUIRED is refused before the job begins (BQJ-31). */
static struct bytes schema_problem(struct bigquery *state,
                                   const struct bigquery_job_configuration_load *load)
{
    const struct table *table =
        bigquery_table_kept(state, &(struct bigquery_job_configuration){.load = load});
    struct merge merge = {.scratch = &state->scratch, .rules = {.adds = true, .relaxes = true}};
    if (load->schema == NULL) {
        return (struct bytes){0};
    }
    struct port_list columns = table != NULL ? table->columns : load->schema->fields;
    const bool is_refused = !bigquery_check_columns(load->schema->fields, &merge.error) ||
                            (!bigquery_merge_columns(&merge, load->schema->fields, &columns) &&
                             strcmp(merge.error.problem, BIGQUERY_ADDS_REQUIRED) == 0);
    return is_refused ? bigquery_error_text(state, &merge.error) : ((struct bytes){0});
}

struct bytes bigquery_load_problem(struct bigquery *state,
                                   const struct bigquery_job_configuration_load *load,
                                   bool has_media)
{
    const struct bytes of_schema = schema_problem(state, load);
    if (load->source_uris.count > bigquery_option(state, OPTION_LOAD_URIS)) {
        COVER(state->env.world, BIGQUERY_JOB_LIMIT);
        return BYTES_LITERAL("sourceUris has too many entries");
    }
    if (load->source_uris.count == 0 && !has_media) {
        return BYTES_LITERAL("sourceUris is empty, and nothing was uploaded");
    }
    if (load->source_format == BIGQUERY_FORMAT_NONE ||
        load->source_format == BIGQUERY_SOURCE_FORMAT_END || load->source_format > BIGQUERY_CSV) {
        return BYTES_LITERAL("sourceFormat is not AVRO, PARQUET, CSV or NEWLINE_DELIMITED_JSON");
    }
    if (load->schema_update_options != 0 && !takes_updates(load)) {
        return BYTES_LITERAL("schemaUpdateOptions needs WRITE_APPEND or WRITE_TRUNCATE_DATA");
    }
    return of_schema;
}

/* Settle the columns by which the job stores its rows. False: the load may not have them. */
static bool ask_for(struct loading *loading, struct port_list asked)
{
    struct job *job = loading->job;
    const struct table *table = bigquery_table_kept(loading->state, job->configuration);
    struct merge merge = {.scratch = &job->scratch,
                          .rules = bigquery_update_rules(loading->load->schema_update_options)};
    loading->asked = asked;
    job->columns = table == NULL ? asked : table->columns;
    if (loading->load->source_format == BIGQUERY_PARQUET && bigquery_has_json(asked)) {
        CLAUSE_APPLIES("BQJ-33");
        return loading_fail(loading, "Unsupported field type: JSON", (struct bytes){0});
    }
    CLAUSE_APPLIES("BQJ-31");
    return table == NULL || bigquery_merge_columns(&merge, asked, &job->columns) ||
           loading_fail(loading,
                        "Provided Schema does not match Table: ",
                        bigquery_error_text(loading->state, &merge.error));
}

/* The object may go before the job ends, so the columns are kept. */
bool loading_adopt(struct loading *loading, struct port_list columns)
{
    const struct bigquery_table_schema *kept =
        scratch_keep_message(&loading->job->scratch,
                             &bigquery_table_schema_message,
                             &(struct bigquery_table_schema){columns});
    return ask_for(loading, kept->fields);
}

struct binding *loading_bind(struct loading *loading, struct port_list columns)
{
    if (loading->asked.count == 0 && !loading_adopt(loading, columns)) {
        return NULL;
    }
    struct field_error error;
    struct binding *binding =
        binding_of_file(&loading->state->scratch,
                        (struct file_columns){loading->job->columns,
                                              loading->asked,
                                              columns,
                                              loading->load->source_format == BIGQUERY_PARQUET},
                        &error);
    if (binding == NULL) {
        (void)loading_fail(loading,
                           "Provided Schema does not match the file: ",
                           bigquery_error_text(loading->state, &error));
    }
    return binding;
}

/* Column names can make the JSON of a row hundreds of times its size. */
static bool fits_as_json(struct port_list columns, struct bytes row)
{
    struct byte_writer measure = {0};
    if (row.size > SMALL_ROW_MAX) {
        row_json_print(columns, row, &measure);
    }
    return measure.size <= ROW_JSON_SIZE_MAX;
}

bool loading_add(struct loading *loading, struct binding *binding, struct bytes row)
{
    struct bigquery *state = loading->state;
    struct job *job = loading->job;
    if (row.size > ROW_SIZE_MAX) {
        return loading_fail(loading, "sinkproof loads rows of at most 4 MiB", (struct bytes){0});
    }
    if (!binding_convert(binding, &state->converter, row, &row)) {
        return loading_fail(loading,
                            "Error while reading data, error message: ",
                            bigquery_error_text(state, &state->converter.error));
    }
    if (!fits_as_json(job->columns, row)) {
        return loading_fail(loading, ROW_JSON_TOO_LARGE, (struct bytes){0});
    }
    const struct table_row added = bigquery_row_of(state, job->columns, row);
    loading->byte_count +=
        added.details_or_null == NULL ? row.size : added.details_or_null->json.size;
    if (loading->byte_count > LOAD_BYTES_MAX || job->rows.count == LOAD_ROWS_MAX) {
        return loading_fail(loading,
                            "sinkproof loads at most 2,000,000 rows and 128 MiB in one job",
                            (struct bytes){0});
    }
    bigquery_contents_add(state, &job->rows, added);
    return true;
}

/* Without list inference an array of Parquet's is no list, and comes to nothing (BQJ-33). */
static bool reads_lists(const struct loading *loading)
{
    const struct bigquery_parquet_options *parquet = loading->load->parquet_options;
    return loading->load->source_format != BIGQUERY_PARQUET ||
           (parquet != NULL && parquet->enable_list_inference);
}

/* --- objects ------------------------------------------------------------------------------------- */

static bool read_avro(struct loading *loading, struct bytes content)
{
    const bool is_parquet = loading->load->source_format == BIGQUERY_PARQUET;
    CLAUSE_APPLIES("BQJ-34");
    struct avro_file file = {
        .scratch = &loading->state->scratch,
        .ignores_logical_types = !is_parquet && !loading->load->use_avro_logical_types,
        .ignores_lists = !reads_lists(loading),
    };
    struct binding *binding =
        avro_open(&file, content) == ERR_OK ? loading_bind(loading, file.columns) : NULL;
    struct bytes row = {0};
    bool found = false;
    while (binding != NULL && avro_next(&file, &row, &found) == ERR_OK) {
        if (!found || !loading_add(loading, binding, row)) {
            return !found;
        }
    }
    return loading_fail(loading,
                        "Error while reading data: the Avro file is cut off or malformed, or has a "
                        "block above sinkproof's limit of 16 MiB",
                        (struct bytes){0});
}

static bool read_parquet(struct loading *loading, struct bytes content)
{
    struct parquet_file file = {
        .scratch = &loading->state->scratch,
        .lists = reads_lists(loading)            ? PARQUET_LISTS_INFERRED
                 : loading->load->schema != NULL ? PARQUET_LISTS_EMPTY
                                                 : PARQUET_LISTS_AS_RECORDS,
    };
    CLAUSE_APPLIES("BQJ-41");
    struct binding *binding =
        parquet_open(&file, content) == ERR_OK ? loading_bind(loading, file.columns) : NULL;
    struct bytes row = {0};
    bool found = true;
    bool ok = binding != NULL;
    while (ok && found) {
        ok = parquet_next(&file, &row, &found) == ERR_OK &&
             (!found || loading_add(loading, binding, row));
    }
    parquet_close(&file);
    return ok || loading_fail(loading,
                              "Error while reading data, error message: ",
                              bytes_of_text(file.problem == NULL ? "" : file.problem));
}

static bool read_file(struct loading *loading, struct bytes content)
{
    struct bytes rest = content;
    scratch_reset(&loading->state->scratch);
    if (loading->load->source_format == BIGQUERY_AVRO) {
        return read_avro(loading, content);
    }
    if (loading->load->source_format != BIGQUERY_PARQUET) {
        return loading_read_text(loading, content);
    }
    if (!loading->state->env.world->served && scan_text(&rest, PARQUET AVRO)) {
        (void)scan_text(&content, PARQUET);
        return read_avro(loading, content);
    }
    return read_parquet(loading, content);
}

static enum bigquery_reason read_object(struct loading *loading, struct bytes content)
{
    if (!read_file(loading, content)) {
        COVER(loading->state->env.world, BIGQUERY_LOAD_UNREADABLE);
        return BIGQUERY_REASON_INVALID;
    }
    return BIGQUERY_REASON_NONE;
}

static bool has_sign(struct bytes uri, uint8_t sign)
{
    for (size_t i = 0; i < uri.size; i++) {
        if (uri.data[i] == sign) {
            return true;
        }
    }
    return false;
}

/* One name, or all objects that a pattern is for. */
static enum bigquery_reason
read_source(struct loading *loading, const struct service *storage, struct bytes uri)
{
    struct bytes content = {0};
    uint32_t cursor = 0;
    bool found = false;
    enum bigquery_reason reason = BIGQUERY_REASON_NONE;
    if (has_sign(uri, '#')) {
        return BIGQUERY_REASON_INVALID; /* a generation (BQJ-13) */
    }
    if (has_sign(uri, '*')) {
        while (reason == BIGQUERY_REASON_NONE &&
               storage_match(storage->state, uri, &cursor, &content)) {
            found = true;
            reason = read_object(loading, content);
        }
    } else if (storage_read(storage->state, uri, &content)) {
        found = true;
        reason = read_object(loading, content);
    }
    SOMETIMES(loading->state->env.world, BIGQUERY_LOAD_OBJECT_GONE, !found);
    if (!found) {
        (void)loading_fail(loading, "Not found: URI ", uri);
    }
    return found ? reason : BIGQUERY_REASON_NOT_FOUND;
}

enum bigquery_reason bigquery_load_read(struct bigquery *state, struct job *job)
{
    const struct service *storage = model_of(state->env.world, &storage_service);
    const struct bigquery_job_configuration_load *load = job->configuration->load;
    struct loading loading = {.state = state, .job = job, .load = load};
    CHECK(!job->has_read);
    CLAUSE_APPLIES("BQJ-13");
    job->has_read = true;
    job->layout =
        (struct layout){load->time_partitioning, load->range_partitioning, load->clustering};
    if (load->schema != NULL && !ask_for(&loading, load->schema->fields)) {
        return BIGQUERY_REASON_INVALID;
    }
    if (job->has_media) {
        return read_object(&loading, job->media);
    }
    if (storage == NULL) {
        return BIGQUERY_REASON_NOT_FOUND;
    }
    CHECK(storage->type == &storage_model);
    enum bigquery_reason reason = BIGQUERY_REASON_NONE;
    for (uint32_t i = 0; reason == BIGQUERY_REASON_NONE && i < load->source_uris.count; i++) {
        reason = read_source(&loading, storage, load->source_uris.items[i]);
    }
    return reason;
}

enum bigquery_reason bigquery_load_end(struct bigquery *state, struct job *job)
{
    const enum bigquery_reason reason =
        job->has_read ? (enum bigquery_reason)job->reason : bigquery_load_read(state, job);
    return reason == BIGQUERY_REASON_NONE ? bigquery_write(state, job) : reason;
}
