/* Serves Kafka. Its requests are read by models/wire/kafka; this file finds the fields of a record. */
#include "models/two_phase/target.h"
#include "scenarios/read/services/service.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"
#include "sinks/port/kafka.h"

/* "@key", "@value", or the last header of that name. The model may add one for "@timestamp". */
static const struct bytes *part_of(const struct kafka_record *record, const char *name)
{
    if (strcmp(name, "@key") == 0) {
        return &record->key;
    }
    if (strcmp(name, "@value") == 0) {
        return &record->value;
    }
    for (uint32_t i = record->headers.count; i > 0; i--) {
        const struct kafka_header *header = record->headers.items[i - 1];
        if (words_equal(header->key, name)) {
            return &header->value;
        }
    }
    return NULL;
}

/* A field that is no such part is one of the JSON value. */
static struct bytes
record_key(struct text_pool *scratch, struct bytes value, const char *field_or_null)
{
    const struct kafka_record *record = service_parse(scratch, &kafka_record_message, value);
    if (record == NULL) {
        return (struct bytes){0};
    }
    const struct bytes *part = field_or_null == NULL ? NULL : part_of(record, field_or_null);
    return part != NULL ? *part : service_json_key(scratch, record->value, field_or_null);
}

static struct stored_field
record_field(struct text_pool *scratch, struct bytes value, const char *field)
{
    const struct kafka_record *record = service_parse(scratch, &kafka_record_message, value);
    if (record == NULL) {
        return (struct stored_field){0};
    }
    const struct bytes *part = part_of(record, field);
    return part != NULL
               ? (struct stored_field){.data = *part, .is_raw = strcmp(field, "@timestamp") != 0}
               : service_json_field(scratch, record->value, field);
}

static struct served_sequence sequence_of(const struct port_method *method, const void *payload)
{
    const struct kafka_produce_request *request = payload;
    struct served_sequence sequence = {0};
    for (uint32_t i = method->request == &kafka_produce_request_message ? request->batches.count
                                                                        : 0;
         i > 0;
         i--) {
        const struct kafka_batch *batch = request->batches.items[i - 1];
        const uint64_t parts[] = {digest_bytes(batch->topic),
                                  batch->partition,
                                  batch->producer_id,
                                  batch->epoch,
                                  batch->sequence,
                                  batch->records.count};
        for (size_t k = 0; k < ARRAY_COUNT(parts) && batch->producer_id != 0; k++) {
            sequence.digest = (uint32_t)digest_mix(digest_fold(sequence.digest, parts[k])) | 1;
        }
        sequence.first = batch->sequence;
    }
    return sequence;
}

static const struct served_api no_grpc[] = {{0}};

/* Flink's KafkaSink asks for a transaction timeout of one hour, which a default broker refuses. */
const struct served_service served_kafka = {
    .model = &kafka_model,
    .apis = no_grpc,
    .host_variable = "KAFKA_BOOTSTRAP_SERVERS",
    .host_prefix = "",
    .default_options = "{\"transaction_max_timeout_ms\": 3600000}",
    .write_methods = "Produce EndTxn InitProducerId AddPartitionsToTxn",
    .destination_segments = 1,
    .sequence_of = sequence_of,
    .record_key = record_key,
    .record_field = record_field,
};
