/* Turns the model's answers into responses of S3's API. */
#include "models/storage/s3.h"
#include "models/wire/frames/protocol.h"
#include "models/wire/json_text.h"
#include "models/wire/rest/http_route.h"
#include "models/wire/rest/s3.h"
#include "models/wire/rest/storage.h"
#include "models/wire/rest/storage_attributes.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/port/storage.h"

#include <ctype.h>
#include <inttypes.h>
#include <time.h>

#define XML_TYPE  BYTES_LITERAL("Content-Type: application/xml\n")
#define TIME_SIZE 40u

enum http_status {
    HTTP_OK = 200,
    HTTP_NO_CONTENT = 204,
    HTTP_NOT_MODIFIED = 304,
    HTTP_BAD_REQUEST = 400,
    HTTP_RANGE_NOT_SATISFIABLE = 416,
};

/* One response, while it is made. */
struct reply {
    struct text_pool *scratch;
    const struct http_request *request;
    struct rest_call call;
    struct buffer xml;
    bool encodes_names; /* as in a URL, since XML cannot have every character */
};

/* --- errors ------------------------------------------------------------------------------------ */

struct http_response s3_error(struct text_pool *scratch, const char *code)
{
    static const struct {
        uint32_t status;
        const char *codes;
    } statuses[] = {
        {403, "AccessDenied"},
        {404, "NoSuchKey NoSuchBucket NoSuchUpload"},
        {409, "BucketAlreadyOwnedByYou BucketNotEmpty ConditionalRequestConflict OperationAborted"},
        {412, "PreconditionFailed"},
        {416, "InvalidRange"},
        {500, "InternalError"},
        {501, "NotImplemented"},
        {503, "ServiceUnavailable SlowDown"}};
    uint32_t status = HTTP_BAD_REQUEST;
    for (size_t i = 0; i < ARRAY_COUNT(statuses); i++) {
        status =
            words_contain(statuses[i].codes, bytes_of_text(code)) ? statuses[i].status : status;
    }
    return (struct http_response){
        status,
        XML_TYPE,
        bytes_of_text(text_format(
            scratch, "<Error><Code>%s</Code><Message>%s</Message></Error>", code, code))};
}

/* Only a request that needs an object can miss one. */
static const char *error_of(const struct reply *reply, uint32_t code, uint16_t reason)
{
    static const char *const reasons[] = {[S3_NO_SUCH_UPLOAD] = "NoSuchUpload",
                                          [S3_INVALID_PART] = "InvalidPart",
                                          [S3_INVALID_PART_ORDER] = "InvalidPartOrder",
                                          [S3_ENTITY_TOO_SMALL] = "EntityTooSmall",
                                          [S3_CONDITIONAL_CONFLICT] = "ConditionalRequestConflict"};
    static const char *const codes[PORT_CODE_COUNT] = {
        [PORT_INVALID_ARGUMENT] = "InvalidRequest",
        [PORT_NOT_FOUND] = "NoSuchBucket",
        [PORT_ALREADY_EXISTS] = "BucketAlreadyOwnedByYou",
        [PORT_ABORTED] = "OperationAborted",
        [PORT_PERMISSION_DENIED] = "AccessDenied",
        [PORT_UNAUTHENTICATED] = "ExpiredToken",
        [PORT_RESOURCE_EXHAUSTED] = "SlowDown",
        [PORT_FAILED_PRECONDITION] = "PreconditionFailed",
        [PORT_UNIMPLEMENTED] = "NotImplemented",
        [PORT_UNAVAILABLE] = "ServiceUnavailable",
        [PORT_DEADLINE_EXCEEDED] = "ServiceUnavailable"};
    const struct port_method *method = reply->call.method;
    if (reason < ARRAY_COUNT(reasons) && reasons[reason] != NULL) {
        return reasons[reason];
    }
    if (code == PORT_NOT_FOUND &&
        (method == &storage_read_object_method || method == &storage_rewrite_object_method ||
         reply->request->if_match.size > 0)) {
        return "NoSuchKey";
    }
    if (code == PORT_ABORTED && method == &storage_delete_bucket_method) {
        return "BucketNotEmpty";
    }
    if (code == PORT_INVALID_ARGUMENT && method == &storage_write_object_method) {
        return "BadDigest";
    }
    return code < PORT_CODE_COUNT && codes[code] != NULL ? codes[code] : "InternalError";
}

/* --- values ------------------------------------------------------------------------------------ */

static const char *etag_of(struct text_pool *scratch, const struct storage_object *object)
{
    char hex[2 * MD5_SIZE + 1] = "";
    CHECK(object->md5_hash.size == MD5_SIZE);
    bytes_to_hex(object->md5_hash, hex);
    return object->component_count == 0
               ? text_format(scratch, "\"%s\"", hex)
               : text_format(scratch, "\"%s-%" PRIu32 "\"", hex, object->component_count);
}

static const char *
time_of(struct text_pool *scratch, const struct storage_object *object, bool is_for_header)
{
    char *text = text_memory(scratch, TIME_SIZE, 1);
    struct tm parts;
    (void)gmtime_r(&(time_t){(time_t)(object->create_time_ms / 1000)}, &parts);
    (void)(is_for_header ? strftime(text, TIME_SIZE, "%a, %d %b %Y %H:%M:%S GMT", &parts)
                         : strftime(text, TIME_SIZE, "%Y-%m-%dT%H:%M:%S.000Z", &parts));
    return text;
}

static void put(struct reply *reply, const char *xml)
{
    buffer_append(&reply->xml, bytes_of_text(xml));
}

/* The text needs no escapes. */
static void put_element(struct reply *reply, const char *tag, const char *text)
{
    put(reply, text_format(reply->scratch, "<%s>%s</%s>", tag, text, tag));
}

static void put_name(struct reply *reply, const char *tag, struct bytes name)
{
    put(reply, text_format(reply->scratch, "<%s>", tag));
    for (size_t i = 0; i < name.size; i++) {
        const uint8_t *at = &name.data[i];
        if (reply->encodes_names && isalnum(*at) == 0 && strchr("/-_.", *at) == NULL) {
            put(reply, text_format(reply->scratch, "%%%02X", *at));
        } else if (*at < ' ' || strchr("<>&", *at) != NULL) {
            put(reply, text_format(reply->scratch, "&#%d;", *at));
        } else {
            *BUFFER_ADD(&reply->xml, uint8_t) = *at;
        }
    }
    put(reply, text_format(reply->scratch, "</%s>", tag));
}

static void put_place(struct reply *reply, const struct storage_object *object)
{
    put_name(reply, "Bucket", frame_from(object->bucket, strlen(S3_SCHEME)));
    put_name(reply, "Key", object->name);
}

static struct http_response document(struct reply *reply, const char *root)
{
    const char *xml = text_format(reply->scratch,
                                  "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<%s "
                                  "xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">%s</%s>",
                                  root,
                                  text_copy(reply->scratch, buffer_bytes(&reply->xml)),
                                  root);
    buffer_fini(&reply->xml);
    return (struct http_response){HTTP_OK, XML_TYPE, bytes_of_text(xml)};
}

/* --- operations -------------------------------------------------------------------------------- */

static struct http_response download(struct reply *reply,
                                     const struct storage_read_object_response *read)
{
    struct text_pool *scratch = reply->scratch;
    const struct bytes attributes = read->metadata->attributes;
    const char *etag = etag_of(scratch, read->metadata);
    const char *encoding = storage_attribute(scratch, attributes, "contentEncoding", NULL);
    const char *headers = text_format(
        scratch,
        "ETag: %s\nLast-Modified: %s\nAccept-Ranges: bytes\nContent-Type: %s\n%s",
        etag,
        time_of(scratch, read->metadata, true),
        storage_attribute(scratch, attributes, "contentType", "binary/octet-stream"),
        encoding == NULL ? "" : text_format(scratch, "Content-Encoding: %s\n", encoding));
    json_t *resource = json_object();
    storage_attributes_add(resource, attributes);
    const char *name = NULL;
    json_t *value = NULL;
    json_object_foreach(json_object_get(resource, "metadata"), name, value)
    {
        headers = text_format(scratch,
                              "%sx-amz-meta-%s: %s\n",
                              headers,
                              name,
                              text_copy(scratch, json_string_bytes(value)));
    }
    json_decref(resource);
    const struct bytes known = service_http_header(reply->request, "if-none-match");
    if (words_equal(known, "*") || words_equal(known, etag)) {
        return (struct http_response){HTTP_NOT_MODIFIED, bytes_of_text(headers), {0}};
    }
    const struct http_response response =
        storage_send_range(scratch,
                           headers,
                           read->checksummed_data->content,
                           storage_range_of(service_http_header(reply->request, "range")));
    return response.status == HTTP_RANGE_NOT_SATISFIABLE ? s3_error(scratch, "InvalidRange")
                                                         : response;
}

/* A listing repeats where it was asked to begin. */
static void put_positions(struct reply *reply)
{
    struct text_pool *scratch = reply->scratch;
    const struct http_request *request = reply->request;
    if (!s3_has_parameter(request, "list-type")) {
        put_name(reply, "Marker", http_parameter(scratch, request->query, "marker"));
        return;
    }
    if (s3_has_parameter(request, "start-after")) {
        put_name(reply, "StartAfter", http_parameter(scratch, request->query, "start-after"));
    }
    if (s3_has_parameter(request, "continuation-token")) { /* which is valid Base64 */
        put_element(
            reply,
            "ContinuationToken",
            text_copy(scratch, http_parameter(scratch, request->query, "continuation-token")));
    }
}

static struct http_response listing(struct reply *reply,
                                    const struct storage_list_objects_response *page)
{
    struct text_pool *scratch = reply->scratch;
    const struct storage_list_objects_request *list = reply->call.payload;
    const bool has_size = s3_has_parameter(reply->request, "max-keys");
    page = has_size && list->page_size == 0 ? text_memory(scratch, 1, sizeof(*page)) : page;
    const struct bytes token = page->next_page_token;
    put_name(reply, "Name", frame_from(list->bucket, strlen(S3_SCHEME)));
    reply->encodes_names = s3_has_parameter(reply->request, "encoding-type");
    put(reply, reply->encodes_names ? "<EncodingType>url</EncodingType>" : "");
    put_name(reply, "Prefix", list->prefix);
    if (list->delimiter.size > 0) {
        put_name(reply, "Delimiter", list->delimiter);
    }
    put_positions(reply);
    put_element(
        reply, "MaxKeys", has_size ? text_format(scratch, "%" PRIu32, list->page_size) : "1000");
    put_element(reply,
                "KeyCount",
                text_format(scratch, "%" PRIu32, page->objects.count + page->prefixes.count));
    put_element(reply, "IsTruncated", token.size > 0 ? "true" : "false");
    if (token.size > 0 && s3_has_parameter(reply->request, "list-type")) {
        uint8_t *text = text_memory(scratch, base64_size(token.size) + 1, 1);
        put_element(reply, "NextContinuationToken", (const char *)base64_encode(token, text).data);
    } else if (token.size > 0 && list->delimiter.size > 0) { /* else it is the last key */
        put_name(reply, "NextMarker", token);
    }
    for (uint32_t i = 0; i < page->objects.count; i++) {
        const struct storage_object *object = page->objects.items[i];
        put(reply, "<Contents>");
        put_name(reply, "Key", object->name);
        put_element(reply, "LastModified", time_of(scratch, object, false));
        put_element(reply, "ETag", etag_of(scratch, object));
        put_element(reply, "Size", text_format(scratch, "%" PRId64, object->size));
        put(reply, "<StorageClass>STANDARD</StorageClass></Contents>");
    }
    for (uint32_t i = 0; i < page->prefixes.count; i++) {
        put(reply, "<CommonPrefixes>");
        put_name(reply, "Prefix", page->prefixes.items[i]);
        put(reply, "</CommonPrefixes>");
    }
    return document(reply, "ListBucketResult");
}

/* A key that is not found counts as deleted. The context says whether the client wants only errors. */
static struct http_response deletions(struct reply *reply, struct port_list results)
{
    const struct storage_delete_objects_request *batch = reply->call.payload;
    for (uint32_t i = 0; i < results.count; i++) {
        const struct storage_delete_object_request *deletion = batch->requests.items[i];
        const uint32_t code = ((const struct storage_delete_result *)results.items[i])->code;
        if (code != PORT_OK && code != PORT_NOT_FOUND) {
            put(reply, "<Error>");
            put_name(reply, "Key", deletion->object);
            put_element(reply, "Code", error_of(reply, code, 0));
            put(reply, "</Error>");
        } else if (reply->call.context == 0) {
            put(reply, "<Deleted>");
            put_name(reply, "Key", deletion->object);
            put(reply, "</Deleted>");
        }
    }
    return document(reply, "DeleteResult");
}

static struct http_response success(struct reply *reply, const void *payload)
{
    struct text_pool *scratch = reply->scratch;
    const struct port_method *method = reply->call.method;
    if (method == &storage_write_object_method) {
        const struct storage_write_object_response *write = payload;
        const char *header = text_format(scratch, "ETag: %s\n", etag_of(scratch, write->resource));
        return (struct http_response){HTTP_OK, bytes_of_text(header), {0}};
    }
    if (method == &storage_start_resumable_write_method) {
        const struct storage_start_resumable_write_request *start = reply->call.payload;
        put_place(reply, start->write_object_spec->resource);
        put_name(reply,
                 "UploadId",
                 ((const struct storage_start_resumable_write_response *)payload)->upload_id);
        return document(reply, "InitiateMultipartUploadResult");
    }
    if (method == &storage_compose_object_method) {
        const struct storage_compose_object_request *complete = reply->call.payload;
        put_place(reply, complete->destination->resource);
        put_element(reply, "ETag", etag_of(scratch, payload));
        return document(reply, "CompleteMultipartUploadResult");
    }
    if (method == &storage_rewrite_object_method) {
        const struct storage_rewrite_response *copy = payload;
        put_element(reply, "ETag", etag_of(scratch, copy->resource));
        put_element(reply, "LastModified", time_of(scratch, copy->resource, false));
        return document(reply, "CopyObjectResult");
    }
    if (method == &storage_delete_objects_method) {
        return deletions(reply, ((const struct storage_delete_objects_response *)payload)->results);
    }
    return method == &storage_read_object_method          ? download(reply, payload)
           : method == &storage_list_objects_method       ? listing(reply, payload)
           : s3_has_parameter(reply->request, "location") ? document(reply, "LocationConstraint")
           : words_equal(reply->request->verb, "DELETE")
               ? (struct http_response){.status = HTTP_NO_CONTENT}
               : (struct http_response){.status = HTTP_OK};
}

struct http_response s3_reply(struct text_pool *scratch,
                              const struct http_request *request,
                              const struct port_answer *answer)
{
    struct reply reply = {scratch, request, s3_request(scratch, request).rest, {0}, false};
    CHECK(reply.call.method != NULL);
    const uint32_t code = answer->status.count == 0 ? PORT_OK : port_status_first(&answer->status);
    /* S3 does not say whether there was anything to delete. */
    const bool deletes_nothing = code == PORT_NOT_FOUND && request->if_match.size == 0 &&
                                 reply.call.method == &storage_delete_object_method;
    /* Only us-east-1 lets an owner create a bucket again, and only there does the request name no region. */
    const bool creates_again = code == PORT_ALREADY_EXISTS && request->body.size == 0 &&
                               reply.call.method == &storage_create_bucket_method;
    return code == PORT_OK || deletes_nothing || creates_again
               ? success(&reply, answer->payload)
               : s3_error(scratch, error_of(&reply, code, answer->status.causes[0].reason));
}
