/* How traces show Spanner's mutations, group statuses and rows. */
#include "scenarios/read/services/print.h"

#include "sinks/base/format.h"
#include "sinks/port/spanner.h"

#include <inttypes.h>

/* Each row by its first value, which is usually its key. */
static void print_rows(const char *operation,
                       struct bytes table,
                       struct port_list rows,
                       struct byte_writer *writer)
{
    format_append(writer, " %s=%.*s(", operation, FORMAT_BYTES(table));
    for (uint32_t i = 0; i < rows.count; i++) {
        const struct port_list cells = ((const struct spanner_list_value *)rows.items[i])->values;
        const struct bytes first =
            cells.count == 0 ? ((struct bytes){0})
                             : ((const struct spanner_value *)cells.items[0])->string_value;
        format_append(writer, "%s%.*s", i == 0 ? "" : ";", FORMAT_BYTES(first));
    }
    format_append(writer, ")");
}

static void print_mutations(struct port_list mutations, struct byte_writer *writer)
{
    for (uint32_t i = 0; i < mutations.count; i++) {
        const struct spanner_mutation *mutation = mutations.items[i];
        const struct spanner_mutation_write *write = spanner_write_of(mutation);
        if (write != NULL) {
            const char *operation = mutation->insert != NULL    ? "insert"
                                    : mutation->update != NULL  ? "update"
                                    : mutation->replace != NULL ? "replace"
                                                                : "upsert";
            print_rows(operation, write->table, write->values, writer);
        } else if (mutation->delete != NULL && mutation->delete->key_set != NULL) {
            print_rows("delete", mutation->delete->table, mutation->delete->key_set->keys, writer);
        }
    }
}

static void print_statuses(const struct spanner_batch_write_response *response,
                           struct byte_writer *writer)
{
    const int32_t code = response->status == NULL ? PORT_OK : response->status->code;
    for (uint32_t i = 0; i < response->indexes.count; i++) {
        format_append(writer,
                      " group%" PRId32 "=%s",
                      response->indexes.items[i],
                      port_code_name((uint32_t)code));
    }
}

static void
summarise(const struct port_message *message, const void *value, struct byte_writer *writer)
{
    if (message == &spanner_batch_write_request_message) {
        const struct port_list groups =
            ((const struct spanner_batch_write_request *)value)->mutation_groups;
        format_append(writer, "groups=%" PRIu32, groups.count);
        for (uint32_t i = 0; i < groups.count; i++) {
            const struct spanner_batch_write_request_mutation_group *group = groups.items[i];
            print_mutations(group->mutations, writer);
        }
    } else if (message == &spanner_batch_write_response_message) {
        print_statuses(value, writer);
    } else if (message == &spanner_commit_request_message) {
        const struct spanner_commit_request *commit = value;
        const struct bytes id =
            commit->has_transaction_id ? commit->transaction_id : BYTES_LITERAL("single-use");
        format_append(writer, "transaction=%.*s", FORMAT_BYTES(id));
        print_mutations(commit->mutations, writer);
    } else if (message == &spanner_read_request_message) {
        const struct spanner_read_request *read = value;
        if (read->key_set != NULL) {
            print_rows("keys", read->table, read->key_set->keys, writer);
        }
    } else if (message == &spanner_result_set_message) {
        const struct spanner_result_set *result = value;
        format_append(writer, "rows=%" PRIu32, result->rows.count);
        if (result->metadata->transaction != NULL) {
            format_append(
                writer, " transaction=%.*s", FORMAT_BYTES(result->metadata->transaction->id));
        }
    }
}

static void
print_effect(const struct journal_entry *entry, const char *row, struct byte_writer *writer)
{
    const char *by = entry->request == 0 ? " by another application" : "";
    if (entry->kind == WORLD_VISIBLE) {
        print_pubsub_effect(entry, row, writer);
    } else if (entry->kind == WORLD_REMOVED) {
        format_append(writer, "row %s was deleted%s", row, by);
    } else if (entry->kind == WORLD_EXPIRED) {
        format_append(writer, "row %s reached the end of its retention", row);
    } else if (entry->kind == WORLD_CREATED && entry->request == 0) {
        format_append(writer, "row %s was inserted%s", row, by);
    } else if ((entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED) &&
               entry->record != 0) {
        format_append(writer,
                      "record %" PRIu32 " %s row %s",
                      entry->record,
                      entry->kind == WORLD_CREATED ? "created" : "was applied to",
                      row);
    }
}

static const struct print_label labels[] = {
    {"string_value", "value"},
    {"session", NULL},
    {"mutation_key", NULL},
    {"row_type", NULL},
    {"create_time", NULL},
    {"commit_timestamp", NULL},
    {"multiplexed_session_previous_transaction_id", "previous"},
    {NULL, NULL},
};

static const char *const record_fields[] = {"mutations", NULL};

static enum print_meaning meaning_of(const struct port_message *message, const void *value)
{
    const struct spanner_batch_write_response *response = value;
    return message == &spanner_batch_write_response_message && response->status != NULL &&
                   response->status->code != PORT_OK
               ? PRINT_FAILS
               : PRINT_PLAIN;
}

const struct wiring_print print_spanner = {.labels = labels,
                                           .record_fields = record_fields,
                                           .effect = print_effect,
                                           .summary = summarise,
                                           .meaning = meaning_of};
