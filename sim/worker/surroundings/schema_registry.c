#include "sim/worker/surroundings/schema_registry.h"

#include "models/wire/rest/http_route.h"
#include "sim/os/seeds.h"
#include "sim/os/words.h"
#include "sim/worker/surroundings/avro_resolution.h"
#include "sinks/base/digest.h"

#include <stdlib.h>
#include <string.h>

#define SEGMENTS_MAX 5u
#define SCHEMAS_MAX  1000u

/* The first three digits are the HTTP status. */
enum registry_error {
    ERROR_INCOMPATIBLE = 409,
    ERROR_NO_PATH = 40400,
    ERROR_NO_SUBJECT = 40401,
    ERROR_NO_VERSION = 40402,
    ERROR_NO_SCHEMA = 40403,
    ERROR_INVALID_SCHEMA = 42201,
    ERROR_OF_STORE = 50001,
};

struct exchange {
    struct schema_registry *registry;
    struct text_pool *pool;
    struct text_pool *texts;
    const char *segments[SEGMENTS_MAX]; /* decoded; the unused ones are empty */
    struct bytes body;
};

static bool equal(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

static struct http_response
refuse(struct text_pool *texts, enum registry_error code, const char *message)
{
    return http_json(texts,
                     code == ERROR_INCOMPATIBLE ? code : (uint32_t)code / 100,
                     json_pack("{s:i,s:s}", "error_code", (int)code, "message", message));
}

struct http_response schema_registry_failure(struct text_pool *texts)
{
    return refuse(texts, ERROR_OF_STORE, "Error in the backend data store");
}

/* --- schemas ----------------------------------------------------------------------------------- */

/* Clients print one schema with different spaces. */
static uint64_t digest_of(const char *text)
{
    json_t *json = json_loads(text, 0, NULL);
    char *compact = json_dumps(json, JSON_COMPACT | JSON_SORT_KEYS);
    const uint64_t digest = digest_bytes(bytes_of_text(compact != NULL ? compact : text));
    free(compact);
    json_decref(json);
    return digest;
}

/* No byte of it is printable, so that none is taken for a part of the text that follows in a message. */
static uint32_t new_id(uint64_t digest)
{
    return ((uint32_t)digest & UINT32_C(0x077f7f7f)) | UINT32_C(0x00808080);
}

const char *schema_registry_type_of(const char *text)
{
    json_t *json = json_loads(text, JSON_DECODE_ANY, NULL);
    const bool is_json_schema =
        json_object_get(json, "$schema") != NULL || json_object_get(json, "properties") != NULL;
    const char *type = json == NULL ? "PROTOBUF" : is_json_schema ? "JSON" : "AVRO";
    json_decref(json);
    return type;
}

static const struct registered_schema *
like_or_null(const struct schema_registry *registry, const char *subject_or_null, uint64_t digest)
{
    const struct registered_schema *at = registry->last_or_null;
    while (at != NULL && ((subject_or_null != NULL && !equal(at->subject, subject_or_null)) ||
                          digest_of(at->text) != digest)) {
        at = at->earlier;
    }
    return at;
}

void schema_registry_add(struct schema_registry *registry,
                         struct text_pool *pool,
                         struct registered_schema schema)
{
    const uint64_t digest = digest_of(schema.text);
    const struct registered_schema *known = like_or_null(registry, NULL, digest);
    const uint32_t id = schema.id != 0 ? schema.id : known != NULL ? known->id : new_id(digest);
    registry->last_or_null = POOL_NEW(pool,
                                      struct registered_schema,
                                      registry->last_or_null,
                                      text_format(pool, "%s", schema.subject),
                                      text_format(pool, "%s", schema.text),
                                      text_format(pool, "%s", schema.type),
                                      id,
                                      schema.is_declared);
}

/* Of the schemas from this one back, those of a subject; or all. */
static uint32_t count_of(const struct registered_schema *last_or_null, const char *subject_or_null)
{
    uint32_t count = 0;
    for (const struct registered_schema *at = last_or_null; at != NULL; at = at->earlier) {
        count += subject_or_null == NULL || equal(at->subject, subject_or_null);
    }
    return count;
}

static json_t *describe(const struct registered_schema *schema)
{
    return json_pack("{s:s,s:i,s:I,s:s,s:s}",
                     "subject",
                     schema->subject,
                     "version",
                     (int)count_of(schema, schema->subject),
                     "id",
                     (json_int_t)schema->id,
                     "schemaType",
                     schema->type,
                     "schema",
                     schema->text);
}

/* --- requests ---------------------------------------------------------------------------------- */

static const char *compatibility_of(const struct schema_registry *registry)
{
    return registry->compatibility_or_null == NULL ? "BACKWARD" : registry->compatibility_or_null;
}

/* Whether the versions of its subject are known, and can be compared with it. */
static bool is_checked(const struct schema_registry *registry,
                       const struct registered_schema *given)
{
    const struct registered_schema *at = registry->last_or_null;
    while (at != NULL && !(at->is_declared && equal(at->subject, given->subject))) {
        at = at->earlier;
    }
    return at != NULL && equal(at->type, "AVRO") && equal(given->type, "AVRO");
}

static bool is_compatible(const struct schema_registry *registry,
                          const struct registered_schema *given)
{
    const char *level = compatibility_of(registry);
    const bool is_full = strstr(level, "FULL") != NULL;
    for (const struct registered_schema *at = registry->last_or_null; at != NULL;
         at = at->earlier) {
        if (!equal(at->subject, given->subject)) {
            continue;
        }
        if (((is_full || strstr(level, "BACKWARD") != NULL) &&
             !avro_can_read((struct avro_pair){.reader = given->text, .writer = at->text})) ||
            ((is_full || strstr(level, "FORWARD") != NULL) &&
             !avro_can_read((struct avro_pair){.reader = at->text, .writer = given->text}))) {
            return false;
        }
        if (strstr(level, "TRANSITIVE") == NULL) {
            break;
        }
    }
    return true;
}

/* Clients print a schema in their own ways, so its text need not be that of --setup. */
static bool has_shape_of(const struct schema_registry *registry,
                         const struct registered_schema *given)
{
    const struct registered_schema *at = registry->last_or_null;
    while (at != NULL && !(equal(at->subject, given->subject) &&
                           avro_has_same_shape((struct avro_pair){at->text, given->text}))) {
        at = at->earlier;
    }
    return at != NULL;
}

enum action {
    ACTION_LOOK_UP = 0,
    ACTION_REGISTER,
    ACTION_TEST,
};

static struct http_response
act(const struct exchange *exchange, enum action action, const struct registered_schema *given)
{
    struct schema_registry *registry = exchange->registry;
    const struct registered_schema *schema =
        like_or_null(registry, given->subject, digest_of(given->text));
    const bool is_new =
        schema == NULL && is_checked(registry, given) && !has_shape_of(registry, given);
    if (action == ACTION_TEST) {
        return http_json(
            exchange->texts,
            200,
            json_pack("{s:b}", "is_compatible", !is_new || is_compatible(registry, given)));
    }
    if (is_new && action == ACTION_LOOK_UP) {
        return refuse(exchange->texts, ERROR_NO_SCHEMA, "Schema not found");
    }
    if (is_new && !is_compatible(registry, given)) {
        return refuse(
            exchange->texts,
            ERROR_INCOMPATIBLE,
            text_format(
                exchange->texts,
                "Schema being registered is incompatible with an earlier schema for subject \"%s\"",
                given->subject));
    }
    if (schema == NULL && count_of(registry->last_or_null, NULL) >= SCHEMAS_MAX) {
        return refuse(exchange->texts, ERROR_INVALID_SCHEMA, "Too many schemas");
    }
    if (schema == NULL) {
        schema_registry_add(registry, exchange->pool, *given);
        schema = registry->last_or_null;
    }
    return http_json(exchange->texts,
                     200,
                     action == ACTION_REGISTER ? json_pack("{s:I}", "id", (json_int_t)schema->id)
                                               : describe(schema));
}

static struct http_response
take_schema(const struct exchange *exchange, enum action action, const char *subject)
{
    json_t *body = json_loadb((const char *)exchange->body.data, exchange->body.size, 0, NULL);
    const char *type = json_string_value(json_object_get(body, "schemaType"));
    const struct registered_schema given = {.subject = subject,
                                            .text =
                                                json_string_value(json_object_get(body, "schema")),
                                            .type = type == NULL ? "AVRO" : type};
    const struct http_response response =
        given.text == NULL ? refuse(exchange->texts, ERROR_INVALID_SCHEMA, "Invalid schema")
                           : act(exchange, action, &given);
    json_decref(body);
    return response;
}

static struct http_response get_by_id(const struct exchange *exchange)
{
    const char *part = exchange->segments[3];
    uint64_t id = 0;
    const bool is_number = number_parse(exchange->segments[2], &id) == ERR_OK;
    const struct registered_schema *found = NULL;
    json_t *uses = json_array();
    for (const struct registered_schema *at = exchange->registry->last_or_null;
         at != NULL && is_number;
         at = at->earlier) {
        found = at->id == id ? at : found;
        if (at->id == id && at->subject[0] != '\0') {
            const int version = (int)count_of(at, at->subject);
            (void)json_array_insert_new(
                uses,
                0,
                equal(part, "subjects")
                    ? json_string(at->subject)
                    : json_pack("{s:s,s:i}", "subject", at->subject, "version", version));
        }
    }
    if (found != NULL && (equal(part, "subjects") || equal(part, "versions"))) {
        return http_json(exchange->texts, 200, uses);
    }
    json_decref(uses);
    if (found != NULL && equal(part, "schema")) {
        return (struct http_response){.status = 200, .body = bytes_of_text(found->text)};
    }
    if (found == NULL || part[0] != '\0') {
        return refuse(exchange->texts, ERROR_NO_SCHEMA, "Schema not found");
    }
    return http_json(exchange->texts,
                     200,
                     json_pack("{s:s,s:s}", "schemaType", found->type, "schema", found->text));
}

static struct http_response list_subjects(const struct exchange *exchange)
{
    json_t *subjects = json_array();
    for (const struct registered_schema *at = exchange->registry->last_or_null; at != NULL;
         at = at->earlier) {
        if (at->subject[0] != '\0' && count_of(at, at->subject) == 1) {
            (void)json_array_insert_new(subjects, 0, json_string(at->subject));
        }
    }
    return http_json(exchange->texts, 200, subjects);
}

static struct http_response get_version(const struct exchange *exchange)
{
    const char *subject = exchange->segments[1];
    const char *word = exchange->segments[3];
    const struct registered_schema *at = exchange->registry->last_or_null;
    uint64_t version = count_of(at, subject);
    if (version == 0) {
        return refuse(exchange->texts,
                      ERROR_NO_SUBJECT,
                      "Subject not found; declare it under schema_registry in --setup");
    }
    if (word[0] == '\0') {
        json_t *versions = json_array();
        for (uint64_t each = 1; each <= version; each++) {
            (void)json_array_append_new(versions, json_integer((json_int_t)each));
        }
        return http_json(exchange->texts, 200, versions);
    }
    if (!equal(word, "latest") && !equal(word, "-1") && number_parse(word, &version) != ERR_OK) {
        version = 0;
    }
    while (at != NULL && (!equal(at->subject, subject) || count_of(at, subject) != version)) {
        at = at->earlier;
    }
    if (at == NULL) {
        return refuse(exchange->texts, ERROR_NO_VERSION, "Version not found");
    }
    return equal(exchange->segments[4], "schema")
               ? (struct http_response){.status = 200, .body = bytes_of_text(at->text)}
               : http_json(exchange->texts, 200, describe(at));
}

/* False if the path has too many segments, or one that is not UTF-8. */
static bool split_path(struct exchange *exchange, const char *target)
{
    struct bytes whole = bytes_of_text(target);
    struct bytes rest = words_split(&whole, '?');
    json_t *members = json_object();
    bool is_text = words_skip(&rest, "/");
    for (uint32_t i = 0; i < SEGMENTS_MAX; i++) {
        const struct bytes segment = words_split(&rest, '/');
        (void)http_match(exchange->texts, ":segment", segment, members);
        const char *text = json_string_value(json_object_get(members, "segment"));
        is_text &= text != NULL || segment.size == 0;
        exchange->segments[i] = text_format(exchange->texts, "%s", text == NULL ? "" : text);
    }
    json_decref(members);
    return is_text && rest.size == 0;
}

struct http_response schema_registry_respond(struct schema_registry *registry,
                                             struct text_pool *pool,
                                             struct responder_request request,
                                             struct text_pool *texts)
{
    struct exchange exchange = {registry, pool, texts, .body = request.body};
    const bool is_path = split_path(&exchange, request.target);
    const char *const *path = exchange.segments;
    const bool is_get = is_path && equal(request.method, "GET");
    const bool is_post = is_path && equal(request.method, "POST");
    const bool has_subject = equal(path[0], "subjects") && path[1][0] != '\0';
    if (is_get && equal(path[0], "schemas") && equal(path[1], "ids")) {
        return get_by_id(&exchange);
    }
    if (is_get && equal(path[0], "subjects") && !has_subject) {
        return list_subjects(&exchange);
    }
    if (is_get && has_subject && equal(path[2], "versions")) {
        return get_version(&exchange);
    }
    if (is_post && has_subject && path[3][0] == '\0' &&
        (path[2][0] == '\0' || equal(path[2], "versions"))) {
        return take_schema(
            &exchange, path[2][0] != '\0' ? ACTION_REGISTER : ACTION_LOOK_UP, path[1]);
    }
    if (is_post && equal(path[0], "compatibility")) {
        return take_schema(&exchange, ACTION_TEST, path[2]);
    }
    if (is_get && equal(path[0], "config")) {
        return http_json(
            texts, 200, json_pack("{s:s}", "compatibilityLevel", compatibility_of(registry)));
    }
    return refuse(texts, ERROR_NO_PATH, "sinkproof's registry does not serve this request");
}
