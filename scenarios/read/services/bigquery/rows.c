/* A record becomes a row of the user's table, or else one with the record's key and value. Columns
 * that a scenario adds (note, origin, extra) come after those. */
#include "scenarios/read/services/bigquery/rows.h"

#include "models/bigquery/bigquery.h"
#include "scenarios/read/tables/user_table.h"
#include "sinks/bigquery/file_loads/avro.h"
#include "sinks/bigquery/file_loads/file_loads_options.h"

#define FIELD_ID      1u
#define FIELD_PAYLOAD 2u

static struct port_list columns_of(const struct wiring_input *input)
{
    static const struct bigquery_table_field_schema columns[] = {
        {.name = {(const uint8_t *)"id", 2}, .type = BIGQUERY_FIELD_STRING},
        {.name = {(const uint8_t *)"payload", 7}, .type = BIGQUERY_FIELD_BYTES},
    };
    static const void *const items[] = {&columns[0], &columns[1]};
    return input->table_or_null != NULL ? input->table_or_null->schema->fields
                                        : (struct port_list){items, ARRAY_COUNT(items)};
}

/* The column that grown records have more. */
static const struct {
    uint8_t type;
    uint8_t mode;
} notes[] = {
    [WIRING_GROWTH_TEXT] = {BIGQUERY_FIELD_STRING, BIGQUERY_FIELD_NULLABLE},
    [WIRING_GROWTH_JSON] = {BIGQUERY_FIELD_JSON, BIGQUERY_FIELD_NULLABLE},
    [WIRING_GROWTH_DATETIME] = {BIGQUERY_FIELD_DATETIME, BIGQUERY_FIELD_NULLABLE},
    [WIRING_GROWTH_LIST] = {BIGQUERY_FIELD_STRING, BIGQUERY_FIELD_REPEATED},
    [WIRING_GROWTH_REQUIRED] = {BIGQUERY_FIELD_STRING, BIGQUERY_FIELD_REQUIRED},
};

/* Two encoded schemas in a row are one with the columns of both. */
void bigquery_rows_describe(const struct wiring_input *input,
                            enum wiring_version version,
                            struct byte_writer *writer)
{
    const struct bigquery_table_field_schema note = {.name = BYTES_LITERAL("note"),
                                                     .type = notes[input->grows_by].type,
                                                     .mode = notes[input->grows_by].mode};
    const void *items[] = {&note};
    const struct bigquery_table_schema first = {columns_of(input)};
    const struct bigquery_table_schema more = {{items, version == WIRING_VERSION_GROWN}};
    port_encode(&bigquery_table_schema_message, &first, writer);
    port_encode(&bigquery_table_schema_message, &more, writer);
}

/* A value of its own for each record that has grown; a document is a number. */
static void put_note(const struct wiring_input *input,
                     const struct sink_record *record,
                     uint32_t number,
                     bool is_stored,
                     struct byte_writer *writer)
{
    if (wiring_version_of(input, record) != WIRING_VERSION_GROWN) {
        return;
    }
    if (input->grows_by == WIRING_GROWTH_DATETIME) {
        byte_writer_varint(writer, number << 3);
        byte_writer_varint(
            writer, is_stored ? record->position : civil_pack((int64_t)record->position, true));
        return;
    }
    uint8_t text[24];
    struct byte_writer note;
    byte_writer_init(&note, text, sizeof(text));
    byte_writer_text(&note, input->grows_by == WIRING_GROWTH_JSON ? "" : "n");
    byte_writer_decimal(&note, record->position);
    CHECK(!note.overflowed);
    row_write_bytes(writer, number, byte_writer_view(&note));
    if (input->grows_by == WIRING_GROWTH_LIST) {
        row_write_bytes(writer, number, BYTES_LITERAL("last"));
    }
}

/* An id that is no text makes a row that the service refuses (BQW-17). */
static void put_record(const struct source_record *record, struct byte_writer *writer)
{
    if ((record->traits & RECORD_POISON_SERVICE) != 0) {
        row_write_bytes(writer, FIELD_ID, BYTES_LITERAL("\xff"));
    } else if (record->record.key.size > 0 && bytes_is_utf8(record->record.key)) {
        row_write_bytes(writer, FIELD_ID, record->record.key);
    }
    row_write_bytes(writer, FIELD_PAYLOAD, record->record.value);
}

static struct bytes row_of(const struct wiring_input *input, const struct source_record *record)
{
    return input->table_or_null->rows[record - input->log->records];
}

void bigquery_rows_serialize(const struct wiring_input *input,
                             const struct source_record *record,
                             struct byte_writer *writer)
{
    if (input->table_or_null == NULL) {
        put_record(record, writer);
    } else {
        user_table_serialize(columns_of(input), row_of(input, record), writer);
        if ((record->traits & RECORD_POISON_SERVICE) != 0) {
            byte_writer_varint(writer, 1 << 3 | ROW_FIXED32); /* no column has this wire type */
            byte_writer_u32_le(writer, 0);
        }
    }
    put_note(input, &record->record, columns_of(input).count + 1, false, writer);
}

/* Columns that the serializer knows nothing of, and that stand before the note: the bits of a form. */
enum form {
    FORM_PLAIN = 0,
    FORM_ORIGIN = 1, /* which has its default (BQT-07) */
    FORM_EXTRA = 2,  /* the owner's, which is NULL */
};

/* A row may lack the default only in a table whose columns the job has given it. */
bool bigquery_rows_keep(const struct wiring_input *input,
                        const struct source_record *record,
                        uint32_t form,
                        struct byte_writer *writer)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const struct bytes origin = wiring_option_text(&model, "column_default");
    const bool has_origin = (form & FORM_ORIGIN) != 0;
    const bool has_extra = (form & FORM_EXTRA) != 0;
    const bool needs_origin = origin.size > 0 && wiring_option(&model, "table_exists", 1) != 0 &&
                              wiring_option(&sink, "write_disposition", FILE_LOADS_WRITE_APPEND) !=
                                  FILE_LOADS_WRITE_TRUNCATE;
    if (record->flaw_or_null != NULL || (has_origin ? origin.size == 0 : needs_origin) ||
        (has_extra && wiring_option(&model, "owner", 0) == 0)) {
        return false;
    }
    const uint32_t next = columns_of(input).count + 1;
    if (input->table_or_null == NULL) {
        put_record(record, writer);
    } else {
        byte_writer_bytes(writer, row_of(input, record));
    }
    if (has_origin) {
        row_write_bytes(writer, next, origin);
    }
    put_note(input, &record->record, next + has_origin + has_extra, true, writer);
    if (writer->size == 0) {
        byte_writer_bytes(writer, BIGQUERY_NULL_ROW);
    }
    return true;
}

/* --- what goes with a user's table --------------------------------------------------------------- */

/* In a file a RANGE is a record of two fields, and the model holds files to the limits of tables.
 * NOLINTNEXTLINE(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
static bool fits_a_file(struct port_list columns, uint32_t depth, uint32_t *total)
{
    *total += columns.count;
    bool ok = columns.count == 0 ||
              (depth <= BIGQUERY_NESTING_MAX && *total <= BIGQUERY_TABLE_COLUMNS_MAX);
    for (uint32_t i = 0; ok && i < columns.count; i++) {
        ok = fits_a_file(bigquery_children(bigquery_column(columns, i)), depth + 1, total);
    }
    return ok;
}

static bool can_be_staged(const struct wiring_input *input, struct field_error *error)
{
    uint32_t total = input->grows_at > 0;
    return avro_check_schema(input->table_or_null->schema, error) &&
           (fits_a_file(columns_of(input), 0, &total) ||
            field_error_set(
                error,
                "the model loads files of up to 10000 fields and 15 levels, and a RANGE "
                "counts as a record of two fields"));
}

static bool has_room(const struct wiring_input *input, struct field_error *error)
{
    const struct sink_option_table model = wiring_model_options(input);
    const struct port_list columns = columns_of(input);
    const struct {
        bool is_added;
        const char *name;
        const char *problem;
    } added[] = {
        {input->grows_at > 0, "note", "workload.grows_at cannot add this column"},
        {wiring_option_text(&model, "column_default").size > 0,
         "origin",
         "column_default cannot add this column"},
        {wiring_option(&model, "owner", 0) == 1,
         "extra",
         "owner adds_column cannot add this column"},
    };
    uint32_t total = 0;
    for (size_t i = 0; i < ARRAY_COUNT(added); i++) {
        const struct bytes name = bytes_of_text(added[i].name);
        if (added[i].is_added && bigquery_find_column(columns, name, 0) < columns.count) {
            return field_error_set(error, added[i].problem) || field_error_within(error, name);
        }
        total += added[i].is_added;
    }
    return total == 0 || bigquery_check_level(columns, 0, &total, error);
}

static bool has_key(const struct wiring_input *input, struct field_error *error)
{
    const struct sink_option_table model = wiring_model_options(input);
    const struct port_list columns = columns_of(input);
    struct bytes rest = wiring_option_text(&model, "key_columns");
    while (wiring_option(&model, "primary_key", 0) != 0 && rest.size > 0) {
        const struct bytes name = bytes_next_word(&rest);
        if (!bigquery_may_be_key(columns, name)) {
            return field_error_set(error,
                                   "a primary key needs a scalar top-level column of this name") ||
                   field_error_within(error, name);
        }
    }
    return true;
}

enum err bigquery_rows_check_table(struct reader *reader, const struct wiring_input *input)
{
    const bool stages_files = input->sink->further_service_count > 0;
    struct field_error error;
    const bool ok = has_room(input, &error) && has_key(input, &error) &&
                    (!stages_files || can_be_staged(input, &error));
    return ok ? ERR_OK : schema_file_refuse(reader, &error);
}
