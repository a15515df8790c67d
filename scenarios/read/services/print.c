/* The terms of BigQuery and Cloud Tasks in traces and failure reports. */
#include "scenarios/read/services/print.h"

#include "models/wire/rest/bigquery.h"
#include "sinks/base/format.h"
#include "sinks/port/bigquery.h"

#include <inttypes.h>
#include <string.h>

#define REJECTIONS_SHOWN 3u

static void
bigquery_effect(const struct journal_entry *entry, const char *resource, struct byte_writer *writer)
{
    if (entry->kind == WORLD_REMOVED && strncmp(resource, "streams/", strlen("streams/")) == 0) {
        byte_writer_text(writer, resource);
        byte_writer_text(writer, " was finalized");
    }
}

/* A row of a buffered stream becomes visible when a flush reaches its offset. An append that is not
 * the first on its connection may name no stream. */
static void bigquery_loss(const struct print_loss *loss, struct byte_writer *writer)
{
    const struct printed_message *flush = loss->commit_or_null;
    const uint64_t offset = loss->write->offset + loss->index;
    if (!loss->write->has_offset || loss->target[0] == '\0' ||
        (flush != NULL &&
         (flush->method != &bigquery_flush_rows_method || flush->offset >= offset))) {
        return;
    }
    byte_writer_text(writer, "was appended to ");
    byte_writer_text(writer, loss->target);
    byte_writer_text(writer, " at offset ");
    byte_writer_decimal(writer, offset);
    byte_writer_text(writer, loss->covered);
    byte_writer_text(writer, ", but ");
    byte_writer_text(writer, loss->target);
    if (flush == NULL) {
        byte_writer_text(writer, " was never flushed or committed");
    } else {
        byte_writer_text(writer, " was only flushed to offset ");
        byte_writer_decimal(writer, flush->offset);
    }
}

static const struct bigquery_job *job_in(const struct port_message *message, const void *value)
{
    const struct bigquery_insert_job_request *request = value;
    const struct bigquery_upload *upload = value;
    return message == &bigquery_job_message                  ? value
           : message == &bigquery_upload_message             ? upload->job
           : message == &bigquery_insert_job_request_message ? request->job
                                                             : NULL;
}

static struct bytes bigquery_job_id(const struct port_message *message, const void *value)
{
    const struct bigquery_job *job = job_in(message, value);
    const struct bigquery_query_response *results = value;
    if (message == &bigquery_get_query_results_request_message) {
        return ((const struct bigquery_get_query_results_request *)value)->job_id;
    }
    const struct bigquery_job_reference *reference = message == &bigquery_query_response_message
                                                         ? results->job_reference
                                                     : job != NULL ? job->job_reference
                                                                   : NULL;
    return reference != NULL ? reference->job_id : (struct bytes){0};
}

static const struct bigquery_error *job_error_in(const struct port_message *message,
                                                 const void *value)
{
    const struct bigquery_job *job = job_in(message, value);
    return job == NULL || job->status == NULL ? NULL : job->status->error_result;
}

static void summarize_rejections(struct port_list errors, struct byte_writer *writer)
{
    for (uint32_t i = 0; i < errors.count && i < REJECTIONS_SHOWN; i++) {
        const struct bigquery_insert_error *item = errors.items[i];
        byte_writer_text(writer, i == 0 ? "but it rejects the row at index " : ", ");
        byte_writer_decimal(writer, item->index);
        if (item->error != NULL) {
            format_append(writer, " (%s)", bigquery_reason_word(item->error->reason));
        }
    }
    if (errors.count > REJECTIONS_SHOWN) {
        format_append(writer, " and %" PRIu32 " more", errors.count - REJECTIONS_SHOWN);
    }
}

/* The error of a job would otherwise come last, behind its whole configuration. */
static void
bigquery_summary(const struct port_message *message, const void *value, struct byte_writer *writer)
{
    const struct bigquery_error *error = job_error_in(message, value);
    if (error != NULL) {
        byte_writer_text(writer, "but it reports a failed job, with reason ");
        byte_writer_text(writer, bigquery_reason_word(error->reason));
    } else if (message == &bigquery_insert_all_response_message) {
        summarize_rejections(((const struct bigquery_insert_all_response *)value)->insert_errors,
                             writer);
    }
}

static enum print_meaning bigquery_meaning(const struct port_message *message, const void *value)
{
    const struct bigquery_insert_all_response *response = value;
    if (job_error_in(message, value) != NULL) {
        return PRINT_FAILS;
    }
    return message == &bigquery_insert_all_response_message && response->insert_errors.count > 0
               ? PRINT_FAILS
               : PRINT_PLAIN;
}

static const struct print_label bigquery_labels[] = {
    {"write_stream", "stream"},
    {"write_streams", "stream"},
    {"lacks_routing_header", NULL},
    {"as_job", NULL},
    {"reason",
     NULL}, /* a number of the model's; bigquery_summary has the words of those that matter */
    {"writer_schema", NULL},
    {"schema", NULL},
    {"table_schema", NULL},
    {"source_uris", "file"},
    {"table_id", "table"},
    {"dataset_id", NULL},
    {"use_avro_logical_types", NULL},
    {"as_sent", NULL},
    {"project_id", NULL},
    {"default_missing_value_interpretation", NULL},
    {NULL, NULL},
};

const struct wiring_print print_bigquery = {
    .labels = bigquery_labels,
    .records = "rows",
    .effect = bigquery_effect,
    .loss = bigquery_loss,
    .summary = bigquery_summary,
    .meaning = bigquery_meaning,
    .job = bigquery_job_id,
};

static void cloudtasks_effect(const struct journal_entry *entry,
                              const char *resource,
                              struct byte_writer *writer)
{
    if (entry->kind == WORLD_EXPIRED) {
        byte_writer_text(writer, "the name ");
        byte_writer_text(writer, resource);
        byte_writer_text(writer, " was released");
    } else if (entry->kind == WORLD_CREATED && entry->record != 0) {
        byte_writer_text(writer, resource);
        byte_writer_text(writer, entry->generation > 1 ? " was created again" : " was created");
        byte_writer_text(writer, " for record ");
        byte_writer_decimal(writer, entry->record);
    }
}

static const struct print_label cloudtasks_labels[] = {
    {"parent", "queue"},
    {"url", NULL},
    {"http_method", NULL},
    {"schedule_time", NULL},
    {"create_time", NULL},
    {"dispatch_deadline", NULL},
    {NULL, NULL},
};

const struct wiring_print print_cloudtasks = {.labels = cloudtasks_labels,
                                              .effect = cloudtasks_effect};
