/* How traces show Firestore's calls and documents. No sink in C writes to this service. */
#include "scenarios/read/services/wiring.h"

#include "sim/os/words.h"
#include "sinks/base/format.h"
#include "sinks/port/firestore.h"

#include <inttypes.h>

#define SHOWN_MAX     4u /* documents of a message */
#define ROOT_SEGMENTS 5u /* projects/P/databases/D/documents */

static void print_name(const char *label, struct bytes name, struct byte_writer *writer)
{
    for (uint32_t i = 0; i < ROOT_SEGMENTS; i++) {
        (void)words_split(&name, '/');
    }
    format_append(writer, "%s%s=", writer->size == 0 ? "" : " ", label);
    words_print_start(name, writer);
}

static const char *operation_of(const struct firestore_write *write)
{
    const struct firestore_precondition *condition = write->current_document;
    const struct port_list transforms =
        write->transform != NULL ? write->transform->field_transforms : write->update_transforms;
    for (uint32_t i = 0; i < transforms.count; i++) {
        if (((const struct firestore_field_transform *)transforms.items[i])->increment != NULL) {
            return "increment";
        }
    }
    if (write->has_delete) {
        return "delete";
    }
    if (condition != NULL) {
        return condition->has_exists && !condition->exists ? "create" : "update";
    }
    return write->update_mask != NULL || write->transform != NULL ? "merge" : "set";
}

static void print_writes(struct port_list writes, struct byte_writer *writer)
{
    for (uint32_t i = 0; i < writes.count && i < SHOWN_MAX; i++) {
        print_name(operation_of(writes.items[i]), firestore_name_of(writes.items[i]), writer);
    }
    if (writes.count > SHOWN_MAX) {
        format_append(writer, " and %" PRIu32 " more", writes.count - SHOWN_MAX);
    }
}

static void print_transaction(struct bytes id, struct byte_writer *writer)
{
    if (id.size > 0) {
        byte_writer_text(writer, "transaction=");
        words_print_start(id, writer);
    }
}

/* The failed writes of a BatchWrite. Returns their number. */
static uint32_t print_statuses(struct port_list statuses, struct byte_writer *writer)
{
    uint32_t failed = 0;
    for (uint32_t i = 0; i < statuses.count; i++) {
        const int32_t code = ((const struct rpc_status *)statuses.items[i])->code;
        if (code != PORT_OK && failed++ < SHOWN_MAX) {
            format_append(writer, "write%" PRIu32 "=%s ", i, port_code_name((uint32_t)code));
        }
    }
    return failed;
}

static void
summarize(const struct port_message *message, const void *value, struct byte_writer *writer)
{
    if (message == &firestore_commit_request_message) {
        const struct firestore_commit_request *commit = value;
        print_transaction(commit->transaction, writer);
        print_writes(commit->writes, writer);
    } else if (message == &firestore_batch_write_request_message) {
        print_writes(((const struct firestore_batch_write_request *)value)->writes, writer);
    } else if (message == &firestore_commit_response_message) {
        const struct firestore_commit_response *response = value;
        format_append(writer, "writes=%" PRIu32, response->write_results.count);
    } else if (message == &firestore_batch_write_response_message) {
        const struct port_list all = ((const struct firestore_batch_write_response *)value)->status;
        const uint32_t failed = print_statuses(all, writer);
        format_append(writer, "succeeded=%" PRIu32 " failed=%" PRIu32, all.count - failed, failed);
    } else if (message == &firestore_batch_get_documents_request_message) {
        const struct firestore_batch_get_documents_request *get = value;
        print_transaction(get->transaction, writer);
        for (uint32_t i = 0; i < get->documents.count && i < SHOWN_MAX; i++) {
            print_name("get", get->documents.items[i], writer);
        }
    } else if (message == &firestore_batch_get_documents_response_message) {
        const struct firestore_batch_get_documents_response *got = value;
        print_transaction(got->transaction, writer);
        if (got->found != NULL || got->has_missing) {
            print_name(got->has_missing ? "missing" : "found",
                       got->found != NULL ? got->found->name : got->missing,
                       writer);
        }
    } else if (message == &firestore_document_message) {
        print_name("document", ((const struct firestore_document *)value)->name, writer);
    }
}

static enum print_meaning meaning_of(const struct port_message *message, const void *value)
{
    const struct firestore_batch_write_response *response = value;
    return message == &firestore_batch_write_response_message &&
                   print_statuses(response->status, &(struct byte_writer){0}) > 0
               ? PRINT_FAILS
               : PRINT_PLAIN;
}

static const struct print_label labels[] = {
    {"database", NULL},
    {"create_time", NULL},
    {"update_time", NULL},
    {"read_time", NULL},
    {"string_value", "value"},
    {"integer_value", "value"},
    {0},
};

static const struct wiring_print print = {
    .labels = labels, .records = "documents", .summary = summarize, .meaning = meaning_of};

const struct wiring wiring_firestore = {
    .service = &firestore_service,
    .print = &print,
    .serialize = wiring_serialize_plain,
    .destinations = wiring_destinations_plain,
    .windows = wiring_windows_plain,
};
