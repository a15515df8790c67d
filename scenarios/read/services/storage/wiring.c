/* How traces show calls of Cloud Storage. No sink in C has it as its destination. */
#include "scenarios/read/services/wiring.h"

#include "sinks/port/storage.h"

static struct bytes destinations(const struct wiring_input *input)
{
    (void)input;
    return BYTES_LITERAL("gs://out");
}

static const struct print_label labels[] = {
    {"attributes", NULL}, {"crc32c", NULL}, {"create_time_ms", NULL}, {"md5_hash", NULL}, {0}};

static enum print_meaning meaning_of(const struct port_message *message, const void *value)
{
    const struct storage_write_object_response *response = value;
    if (message == &storage_write_object_response_message && response->resource != NULL) {
        return PRINT_FINISHES_FILE;
    }
    return message == &storage_delete_object_request_message ||
                   message == &storage_delete_objects_request_message
               ? PRINT_DELETES
           : message == &storage_write_object_request_message ? PRINT_UPLOADS
                                                              : PRINT_PLAIN;
}

static int64_t generation_of(const void *value)
{
    const struct storage_write_object_response *response = value;
    return response->resource->generation;
}

static const struct wiring_print print = {
    .labels = labels, .meaning = meaning_of, .generation = generation_of};

const struct wiring wiring_storage = {
    .service = &storage_service,
    .print = &print,
    .serialize = wiring_serialize_plain,
    .destinations = destinations,
    .windows = wiring_windows_plain,
};
