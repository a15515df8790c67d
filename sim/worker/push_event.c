#include "sim/worker/push_event.h"

#include "models/formats/codec.h"
#include "models/wire/json_text.h"
#include "models/wire/rest/http_route.h"
#include "models/wire/rest/storage.h"
#include "models/wire/rest/storage_attributes.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sim/worker/surroundings/direct_calls.h"
#include "sinks/port/storage.h"

#include <fnmatch.h>
#define STORAGE_EVENTS   "google.cloud.storage.object.v1."
#define GZIP_HEADER      "\x1f\x8b\x08\0\0\0\0\0\0\xff"
#define GZIP_FRAMING_MAX 32u /* of the file, and of each block */

/* --- Cloud Storage ----------------------------------------------------------------------------- */

/* RFC 1952, with the uncompressed blocks of RFC 1951. */
static struct bytes gzipped(struct text_pool *texts, struct bytes content)
{
    const size_t capacity = content.size + (content.size / UINT16_MAX + 1) * GZIP_FRAMING_MAX;
    struct byte_writer writer = {.data = text_memory(texts, capacity, 1), .capacity = capacity};
    byte_writer_bytes(&writer, BYTES_LITERAL(GZIP_HEADER));
    size_t at = 0;
    do {
        const uint32_t size =
            content.size - at < UINT16_MAX ? (uint32_t)(content.size - at) : UINT16_MAX;
        byte_writer_u8(&writer, at + size == content.size);
        byte_writer_u32_le(&writer, size | ~size << 16);
        byte_writer_bytes(&writer, (struct bytes){content.data + at, size});
        at += size;
    } while (at < content.size);
    byte_writer_u32_le(&writer, codec_crc32(content));
    byte_writer_u32_le(&writer, narrow_u32(content.size));
    return byte_writer_view(&writer);
}

/* The object's fields as the user gave them: the sample, if that names an object, and its attributes. */
static json_t *fields_of(struct text_pool *texts, struct push_event_input input)
{
    json_t *fields = json_loadb((const char *)input.data.data, input.data.size, 0, NULL);
    const bool is_json = fields != NULL;
    if (!json_is_string(json_object_get(fields, "bucket")) ||
        !json_is_string(json_object_get(fields, "name"))) {
        json_decref(fields);
        fields = json_pack("{s:s,s:o,s:s}",
                           "bucket",
                           "input",
                           "name",
                           http_text(markers_fill(texts, BYTES_LITERAL("{n}.json"), input.record)),
                           "contentType",
                           is_json ? "application/json" : "text/plain");
    }
    for (uint32_t i = 0; i < input.envelope.attribute_count; i++) {
        const struct feed_attribute attribute = input.envelope.attributes[i];
        (void)json_object_set_new(
            fields, text_copy(texts, attribute.name), http_text(attribute.value));
    }
    return fields;
}

/* NULL if the service refuses such an object. */
static const struct storage_object *
provide_object(struct world *world, struct text_pool *texts, json_t *fields, struct bytes content)
{
    const struct storage_object object = {
        .name = json_string_bytes(json_object_get(fields, "name")),
        .bucket = json_string_bytes(json_object_get(fields, "bucket")),
        .attributes = storage_attributes_of(texts, fields, (struct bytes){0}, (struct bytes){0})};
    const struct storage_get_object_request get = {.bucket = object.bucket, .object = object.name};
    const struct storage_object *found =
        direct_call(world, texts, &storage_get_object_method, &get).payload;
    if (found != NULL) {
        return found;
    }
    const bool is_gzipped = fnmatch("*.gz", text_copy(texts, object.name), 0) == 0;
    const struct storage_write_object_request write = {
        .write_object_spec = &(struct storage_write_object_spec){.resource = &object},
        .checksummed_data =
            &(struct storage_checksummed_data){.content =
                                                   is_gzipped ? gzipped(texts, content) : content},
        .finish_write = true};
    const struct storage_write_object_response *written =
        direct_call(world, texts, &storage_write_object_method, &write).payload;
    return written == NULL ? NULL : written->resource;
}

static struct push_event
of_storage(struct world *world, struct text_pool *texts, struct push_event_input input)
{
    json_t *fields = fields_of(texts, input);
    const char *bucket = text_copy(texts, json_string_bytes(json_object_get(fields, "bucket")));
    const char *name = text_copy(texts, json_string_bytes(json_object_get(fields, "name")));
    const bool is_gone = words_contain(STORAGE_EVENTS "deleted " STORAGE_EVENTS "archived",
                                       bytes_of_text(input.type));
    const struct storage_object *object =
        is_gone ? NULL : provide_object(world, texts, fields, input.data);
    const struct storage_object former = {
        .name = bytes_of_text(name),
        .bucket = bytes_of_text(bucket),
        .generation = input.record,
        .size = (int64_t)input.data.size,
        .create_time_ms =
            (clock_true_wall(world_now(world)) + input.envelope.time_shift) / NANOS_PER_MS};
    object = object != NULL ? object : &former;
    json_t *data = storage_object_json(texts, object);
    (void)json_object_set_new(
        data, "id", json_sprintf("%s/%s/%lld", bucket, name, (long long)object->generation));
    (void)json_object_update_missing_new(data, fields);
    return (struct push_event){
        .type_or_null = input.type,
        .source = text_format(texts, "//storage.googleapis.com/projects/_/buckets/%s", bucket),
        .subject = text_format(texts, "objects/%s", name),
        .content_type = "application/json",
        .data = http_json(texts, 200, data).body,
        .extensions = {
            .attributes = POOL_NEW(
                texts, struct feed_attribute, BYTES_LITERAL("bucket"), bytes_of_text(bucket)),
            .attribute_count = 1}};
}

/* --- any type ---------------------------------------------------------------------------------- */

struct push_event
push_event_make(struct world *world, struct text_pool *texts, struct push_event_input input)
{
    struct bytes rest = bytes_of_text(input.type);
    if (words_skip(&rest, STORAGE_EVENTS)) {
        return of_storage(world, texts, input);
    }
    const char *host =
        words_skip(&rest, "google.cloud.")
            ? text_format(texts, "%s.googleapis.com", text_copy(texts, words_split(&rest, '.')))
            : "sinkproof";
    return (struct push_event){
        .type_or_null = input.type,
        .source = text_format(texts, "//%s/projects/%s", host, input.project),
        .subject = "",
        .content_type = input.is_protobuf ? "application/protobuf" : "application/json",
        .data = input.data,
        .extensions = input.envelope};
}
