/* Spanner: a record becomes an insert_or_update of one row (id, size, value).
 *
 * The table is events, keyed by the record's key. For a sink with a ledger it is log, whose key
 * includes the commit timestamp, so that applying a mutation twice is visible as two rows.
 * With the model's option extra_rows, some mutations have further rows before or behind that one. */
#include "scenarios/read/services/wiring.h"

#include "models/spanner/spanner.h"
#include "scenarios/read/services/print.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"
#include "sinks/base/format.h"
#include "sinks/port/spanner.h"
#include "sinks/spanner/spanner_sinks.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define NUMBER_SIZE 40u
#define TRACER_TAG  (UINT64_C(1000) << 3) /* a varint field that Mutation does not have */

enum form {
    FORM_APPLIED = 0,
    FORM_SERIALIZED,
    FORM_COUNT,
};

enum column {
    COLUMN_ID = 0,
    COLUMN_VALUE = 2,
    COLUMNS_MAX = 4,
};

enum poison {
    POISON_NONE = 0,
    POISON_MALFORMED, /* INVALID_ARGUMENT */
    POISON_NULL,      /* FAILED_PRECONDITION */
    POISON_NEGATIVE,  /* OUT_OF_RANGE */
};

/* What the sink's options say it does with the row. */
static uint64_t operation_of(const struct wiring_input *input, const struct sink_record *record)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const uint64_t primary_key = wiring_option(&sink, "primary_key", UINT64_MAX);
    if (primary_key == 1) {
        return record->change == SINK_DELETE ? SPANNER_DELETE : SPANNER_INSERT_OR_UPDATE;
    }
    return primary_key == 0 ? SPANNER_INSERT
                            : wiring_option(&sink, "operation", SPANNER_AS_SERIALIZED);
}

/* Only kinds that the sink is configured to give to the failure policy. */
static enum poison poison_of(const struct wiring_input *input, const struct source_record *record)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    if ((record->traits & RECORD_POISON_SERVICE) == 0) {
        return POISON_NONE;
    }
    const bool varies = wiring_option(&sink, "route_constraint_violations", 0) &&
                        operation_of(input, &record->record) != SPANNER_DELETE;
    return (enum poison)(POISON_MALFORMED + (varies ? record->digest % 3 : 0));
}

/* Effects are recognised by content, and two deletes of one key have the same. So a row that is to
 * be deleted carries its record's number in an unknown field, which protobuf passes along. */
static void encode_mutation(const struct spanner_mutation_write *row,
                            uint64_t operation,
                            uint64_t tracer,
                            struct byte_writer *writer)
{
    const struct spanner_list_value *cells = row->values.items[0];
    const void *key = &(struct spanner_list_value){{cells->values.items, 1}};
    const struct spanner_mutation_delete deletion = {row->table,
                                                     &(struct spanner_key_set){.keys = {&key, 1}}};
    const struct spanner_mutation mutation = {
        .insert = operation == SPANNER_INSERT ? row : NULL,
        .update = operation == SPANNER_UPDATE ? row : NULL,
        .insert_or_update =
            operation == SPANNER_INSERT_OR_UPDATE || operation == SPANNER_AS_SERIALIZED ? row
                                                                                        : NULL,
        .replace = operation == SPANNER_REPLACE ? row : NULL,
        .delete = operation == SPANNER_DELETE ? &deletion : NULL,
    };
    port_encode(&spanner_mutation_message, &mutation, writer);
    if (tracer != 0) {
        byte_writer_varint(writer, TRACER_TAG);
        byte_writer_varint(writer, tracer);
    }
}

struct extra_row {
    uint8_t id[sizeof(SPANNER_EXTRA_ROW) + NUMBER_SIZE];
    struct spanner_value key;
    const void *cells[COLUMNS_MAX];
    struct spanner_list_value row;
};

struct rows {
    struct extra_row extra[SPANNER_EXTRA_ROWS_MAX];
    const void *items[SPANNER_EXTRA_ROWS_MAX + 1];
};

/* A third of the records keep their one row, a third have it first, and a third last. All of that
 * follows from the row, so that equal records stay equal. */
static struct port_list
with_extra_rows(const struct spanner_list_value *row, uint32_t extra_count, struct rows *rows)
{
    static const struct spanner_value empty = {.has_string_value = true};
    const struct spanner_value *id = row->values.items[COLUMN_ID];
    const struct spanner_value *value = row->values.items[COLUMN_VALUE];
    const uint64_t digest =
        digest_mix(digest_bytes(id->string_value) + digest_bytes(value->string_value));
    const uint32_t count = digest % 3 == 0 ? 0 : extra_count;
    const uint32_t own = digest % 3 == 1 ? 0 : count;
    rows->items[own] = row;
    for (uint32_t i = 0; i < count; i++) {
        struct extra_row *extra = &rows->extra[i];
        extra->key = spanner_string(format_into(
            extra->id, sizeof(extra->id), SPANNER_EXTRA_ROW "%016" PRIx64 "-%" PRIu32, digest, i));
        memcpy(extra->cells, row->values.items, row->values.count * sizeof(extra->cells[0]));
        extra->cells[COLUMN_ID] = &extra->key;
        extra->cells[COLUMN_VALUE] = &empty;
        extra->row.values = (struct port_list){extra->cells, row->values.count};
        rows->items[own == 0 ? i + 1 : i] = &extra->row;
    }
    return (struct port_list){rows->items, count + 1};
}

static void encode_record(const struct wiring_input *input,
                          const struct source_record *source,
                          enum form form,
                          struct byte_writer *writer)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const struct sink_record *record = &source->record;
    const bool appends = wiring_option_text(&sink, "ledger_table").size > 0;
    const enum poison poison = poison_of(input, source);
    uint8_t *text = malloc(base64_size(record->value.size) + 1);
    CHECK(text != NULL);
    uint8_t id[NUMBER_SIZE];
    uint8_t size[NUMBER_SIZE];
    const struct spanner_value values[] = {
        spanner_string(
            appends || record->key.size == 0
                ? format_into(
                      id, sizeof(id), "%" PRIu32 "-%" PRIu64, record->split, record->position)
                : record->key),
        poison == POISON_NULL
            ? ((struct spanner_value){.has_null_value = true})
            : spanner_string(poison == POISON_NEGATIVE
                                 ? BYTES_LITERAL("-1")
                                 : format_into(size, sizeof(size), "%zu", record->value.size)),
        spanner_string(base64_encode(record->value, text)),
        spanner_string(BYTES_LITERAL(SPANNER_COMMIT_TIMESTAMP)),
    };
    const struct bytes columns[] = {BYTES_LITERAL("id"),
                                    BYTES_LITERAL("size"),
                                    BYTES_LITERAL("value"),
                                    BYTES_LITERAL("committed")};
    const void *const cells[] = {&values[0], &values[1], &values[2], &values[3]};
    const uint32_t count = appends ? 4 : 3;
    const bool deletes = operation_of(input, record) == SPANNER_DELETE;
    /* A sink derives a delete from one row only. The model journals each row by itself. */
    const uint64_t extra_count =
        deletes || form == FORM_APPLIED ? 0 : wiring_option(&model, "extra_rows", 0);
    const struct spanner_list_value row = {{cells, count}};
    struct rows rows;
    const struct spanner_mutation_write write = {
        .table = bytes_of_text(appends ? "log" : "events"),
        .columns = {columns, poison == POISON_MALFORMED ? count - 1 : count},
        .values = with_extra_rows(&row, (uint32_t)extra_count, &rows),
    };
    encode_mutation(&write,
                    form == FORM_APPLIED ? operation_of(input, record) : SPANNER_AS_SERIALIZED,
                    deletes ? (uint64_t)(source - input->log->records) + 1 : 0,
                    writer);
    free(text);
}

static void serialize(const struct wiring_input *input,
                      const struct source_record *record,
                      struct byte_writer *writer)
{
    encode_record(input, record, FORM_SERIALIZED, writer);
}

static bool keep(const struct wiring_input *input,
                 const struct source_record *record,
                 uint32_t form,
                 struct byte_writer *writer)
{
    /* A dead letter, or an entry of the outbox, holds the mutation as it was serialized. */
    const struct sink_option_table sink = wiring_sink_options(input);
    if (form == FORM_SERIALIZED && input->dead_letter_service == UINT32_MAX &&
        wiring_option_text(&sink, "outbox_table").size == 0) {
        return false;
    }
    encode_record(input, record, (enum form)form, writer);
    return true;
}

static struct bytes destinations(const struct wiring_input *input)
{
    const struct sink_option_table model = wiring_model_options(input);
    return wiring_option_text(&model, "database");
}

static void windows_of(const struct wiring_input *input, struct wiring_windows *windows)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const nanos timeout = wiring_option(&sink, "request_timeout", SECONDS(30));
    const struct judge_retry retry = wiring_retry(&sink, "retry");
    const uint32_t transactions = (uint32_t)wiring_option(&sink, "max_in_flight_transactions", 0);
    const bool is_serial = wiring_option(&sink, "per_key_ordering", UINT64_MAX) != UINT64_MAX;
    const nanos delay = wiring_option(&sink, "batch_delay", 0);
    const nanos budget = retry.attempts_max > 0 ? wiring_retry_time(&retry, timeout) : MINUTES(10);
    /* Each attempt of a transaction reads before it commits. */
    const nanos read = transactions > 0 ? timeout : 0;
    const nanos data_budget = nanos_add(budget, nanos_mul(read, retry.attempts_max));
    *windows = (struct wiring_windows){
        .request_timeout = timeout,
        .residence = nanos_mul(budget, 3), /* a session, a read and a write */
        .data_budget = data_budget,
        .data_outage = nanos_sub(budget, timeout),
        .protection_window = wiring_option(&model, "ledger_retention", 0),
        .concurrency_max = is_serial ? 1 : transactions,
        .batch_records = (uint32_t)wiring_option(&sink, "max_batch_mutations", 0),
        .batch_delay = delay == 0 ? TIME_NEVER : delay,
        .send_within = wiring_option(&sink, "commit_at_barrier", 0) ? 0 : delay,
        .batch_reads = transactions > 0,
        .retry_bounds = {{~UINT64_C(0), retry.attempts_max, retry.initial / 4 * 3, false}},
        .secondary_output_or_null =
            wiring_option_text(&sink, "outbox_table").size > 0 ? "the outbox" : NULL,
        .forbidden = 1u << CONFIGURED_REMOVED,
        .control_methods = UINT64_C(1) << spanner_create_session_method.id |
                           UINT64_C(1) << spanner_execute_sql_method.id,
    };
}

const struct wiring wiring_spanner = {
    .service = &spanner_service,
    .rules = spanner_rules,
    .print = &print_spanner,
    .serialize = serialize,
    .keep = keep,
    .form_count = FORM_COUNT,
    .destinations = destinations,
    .windows = windows_of,
};
