#include "sim/worker/apis/request.h"

#include "models/values/json_span.h"
#include "models/wire/frames/http.h"
#include "models/wire/frames/messages.h"
#include "models/wire/mail.h"
#include "scenarios/read/workers/markers.h"
#include "sim/guest/shim/google_hosts.h"
#include "sim/os/credentials.h"
#include "sim/os/masking.h"
#include "sim/os/words.h"
#include "sim/worker/apis/body.h"
#include "sim/worker/apis/keys.h"
#include "sinks/base/digest.h"
#include "sinks/port/port.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <strings.h>

#define ID_SIZE_MIN 8u /* of a segment with letters and digits, so that v2beta1 is none */

/* Google's standard methods: https://google.aip.dev/131, 132 and 231. */
#define GRPC_READS "Get List BatchGet"
#define LIKELY_READS                                                                               \
    "search query lookup find fetch get list read check validate verify score predict classify "   \
    "detect translate embed embeddings completions geocode quote estimate calculate evaluate "     \
    "resolve"

static bool is_grpc(const struct api_request *request)
{
    return strcmp(request->method, "gRPC") == 0;
}

static bool has_text(struct bytes text, const char *part)
{
    return frame_find(text, part) < text.size;
}

static struct bytes path_of(const struct api_request *request)
{
    return (struct bytes){(const uint8_t *)request->target, strcspn(request->target, "?")};
}

static bool
has_path(struct text_pool *texts, const struct api_request *request, const char *patterns)
{
    const char *path = text_copy(texts, path_of(request));
    bool has = false;
    for (struct bytes rest = bytes_of_text(patterns); rest.size > 0;) {
        has |= fnmatch(text_copy(texts, words_split(&rest, ' ')), path, 0) == 0;
    }
    return has;
}

/* --- keys -------------------------------------------------------------------------------------- */

struct key {
    struct bytes name;
    struct bytes value; /* empty: there is none */
};

/* Without a name, the key is what calls itself one, as the header Idempotency-Key of the IETF's draft does. */
static bool is_key_name(struct bytes name, const char *wanted_or_null)
{
    return wanted_or_null == NULL
               ? has_text(name, "idempoten")
               : name.size == strlen(wanted_or_null) && frame_find(name, wanted_or_null) == 0;
}

static const char *declared_key_or_null(const struct api_request *request)
{
    return request->entry_or_null == NULL ? NULL : request->entry_or_null->response.key_or_null;
}

static struct key key_of(const struct api_request *request, const char *name_or_null)
{
    struct key key = {0};
    for (struct bytes lines = request->headers; http1_next_header(&lines, &key.name, &key.value);) {
        if (is_key_name(key.name, name_or_null)) {
            return key;
        }
    }
    struct bytes name = {0};
    for (struct bytes rest = bytes_of_text(request->body);
         span_next_member(&rest, &name, &key.value);) {
        key.name = span_is(name, '"') ? span_raw(name) : name;
        if (is_key_name(key.name, name_or_null) && !words_contain("null true false", key.value)) {
            return key;
        }
    }
    return (struct key){0};
}

/* --- roles ------------------------------------------------------------------------------------- */

/* The first word of the path's last name: "Get" of /shop.Rates/GetRate, or "search" of /v1/items:search. */
static const char *verb_of(struct text_pool *texts, const struct api_request *request)
{
    const struct bytes path = path_of(request);
    size_t end = path.size - (path.size > 1 && path.data[path.size - 1] == '/');
    size_t start = end;
    while (start > 0 && strchr("/:._", path.data[start - 1]) == NULL) {
        start--;
    }
    end = start + 1;
    while (end < path.size && islower(path.data[end])) {
        end++;
    }
    char *verb =
        text_copy(texts, (struct bytes){path.data + start, end > path.size ? 0 : end - start});
    verb[0] = (char)tolower((unsigned char)verb[0]);
    return verb;
}

/* GetOrCreateCustomer is none. */
static bool is_standard_read(const struct api_request *request)
{
    const char *name = strrchr(request->target, '/') + 1;
    bool is =
        strstr(request->target, "/grpc.health.") == request->target || strcmp(name, "Ping") == 0;
    for (struct bytes rest = BYTES_LITERAL(GRPC_READS); rest.size > 0;) {
        const struct bytes verb = words_split(&rest, ' ');
        is |= strncmp(name, (const char *)verb.data, verb.size) == 0 &&
              !islower((unsigned char)name[verb.size]);
    }
    return is && fnmatch("GetOr[A-Z]*", name, 0) != 0 && fnmatch("GetAnd[A-Z]*", name, 0) != 0;
}

static bool is_graphql_query(struct text_pool *texts, const struct api_request *request)
{
    const struct bytes query = span_raw(span_member(bytes_of_text(request->body), "query"));
    return query.size > 0 && has_path(texts, request, "*graphql*") && !has_text(query, "mutation");
}

static enum api_role role_of_write(const struct api_request *request)
{
    if (strcmp(request->method, "PUT") == 0 || strcmp(request->method, "DELETE") == 0) {
        return request->method[0] == 'P' ? API_REPLACES : API_DELETES;
    }
    /* The receiver of a webhook drops a repeated id without a look at the body. */
    return is_key_name(key_of(request, declared_key_or_null(request)).name, NULL) ? API_ADDS_CHECKED
                                                                                  : API_ADDS;
}

/* Sentry, Zipkin, Datadog's agent, Prometheus' Pushgateway and OpenTelemetry. Any API may have a path such as
 * /v1/logs, so there the request must show its protocol too (https://opentelemetry.io/docs/specs/otlp/). */
static bool is_report(struct text_pool *texts, const struct api_request *request)
{
    const struct bytes body = bytes_of_text(request->body);
    const bool is_otlp =
        has_text(http1_header_among(request->headers, "content-type"), "protobuf") ||
        span_member(body, "resourceSpans").size > 0 ||
        span_member(body, "resourceMetrics").size > 0 || span_member(body, "resourceLogs").size > 0;
    const bool is_sentry = has_text(request->headers, "x-sentry-auth") ||
                           strstr(request->target, "sentry_key=") != NULL;
    return has_path(texts,
                    request,
                    "/api/[0-9]*/envelope/ /api/v2/spans /v0.[0-9]/traces /metrics/job/* "
                    "/opentelemetry.proto.collector.*") ||
           (is_sentry && has_path(texts, request, "/api/[0-9]*/store/")) ||
           (is_otlp && has_path(texts, request, "/v1/traces /v1/metrics /v1/logs"));
}

/* RFC 6749, section 4. A request that names a message is about that message. */
static bool asks_for_token(struct text_pool *texts, const struct api_request *request)
{
    struct bytes body = bytes_of_text(request->body);
    return (span_member(body, "grant_type").size > 0 ||
            has_path(texts, request, "*/oauth*/token /token")) &&
           markers_next(&body) == 0;
}

enum api_role api_request_role(struct text_pool *texts, const struct api_request *request)
{
    const struct setup_entry *entry = request->entry_or_null;
    /* A call that is declared to fail has no effect. */
    if (entry != NULL &&
        (is_grpc(request) ? entry->response.status != PORT_OK : entry->response.status >= 300)) {
        return API_READS;
    }
    if (entry != NULL && entry->response.effect == SETUP_EFFECT_MAY_READ) {
        return API_SEEMS_TO_READ;
    }
    if (entry != NULL && entry->response.effect != SETUP_EFFECT_UNKNOWN) {
        return entry->response.effect == SETUP_EFFECT_READS ? API_READS : role_of_write(request);
    }
    if (is_grpc(request) ? is_standard_read(request)
                         : words_contain("GET HEAD OPTIONS", bytes_of_text(request->method))) {
        return API_READS;
    }
    if (asks_for_token(texts, request)) {
        return API_GETS_TOKEN;
    }
    if (is_report(texts, request)) {
        return API_REPORTS;
    }
    /* A declared response in place of a model's stores nothing, but the real service may. */
    if (google_hosts_contain(request->host, strcspn(request->host, ":"))) {
        return API_SEEMS_TO_READ;
    }
    const enum api_role role = role_of_write(request);
    const bool is_named_so = words_contain(LIKELY_READS, bytes_of_text(verb_of(texts, request))) ||
                             is_graphql_query(texts, request);
    return role == API_ADDS && is_named_so ? API_SEEMS_TO_READ : role;
}

const char *api_request_foreign_protocol(const struct api_request *request)
{
    const char *port = strchr(request->host, ':');
    if (request->entry_or_null != NULL) {
        return NULL;
    }
    if (has_text(http1_header_among(request->headers, "authorization"), "AWS4-") ||
        strstr(request->target, "X-Amz-Signature=") != NULL) {
        return "the APIs of AWS other than S3";
    }
    if (has_text(request->headers, "x-clickhouse-") ||
        has_text(http1_header_among(request->headers, "user-agent"), "clickhouse") ||
        (port != NULL && strcmp(port, ":8123") == 0)) {
        return "ClickHouse";
    }
    return strstr(request->target, "/_bulk") != NULL
               ? "Elasticsearch at another port than 9200 or that of --setup"
               : NULL;
}

/* --- rows -------------------------------------------------------------------------------------- */

static bool is_id(struct bytes segment)
{
    size_t digits = 0;
    for (size_t i = 0; i < segment.size; i++) {
        digits += isdigit(segment.data[i]) != 0;
    }
    /* A webhook's token is no part of its name, which ends up in ids that users commit. */
    if (words_equal(segment, MASK) || credential_random_at(segment, 0).size > 0) {
        return true;
    }
    return digits > 0 && (digits == segment.size || segment.size >= ID_SIZE_MIN);
}

struct place {
    const char *table;
    bool has_id;
};

/* The last segment of a resource's URL is its name, unless it is a part of a resource with an id. */
static struct place
place_of(struct text_pool *texts, const struct api_request *request, bool is_resource)
{
    if (is_grpc(request)) {
        return (struct place){request->target + 1, false};
    }
    struct place place = {
        text_format(texts, "%.*s", (int)strcspn(request->host, ":"), request->host), false};
    for (struct bytes rest = masking_path(texts, path_of(request)); rest.size > 0;) {
        const struct bytes segment = words_split(&rest, '/');
        if (is_resource && rest.size == 0 && (is_id(segment) || !place.has_id)) {
            return (struct place){place.table, true};
        }
        if (segment.size > 0) {
            place.table = text_format(texts,
                                      "%s/%s",
                                      place.table,
                                      is_id(segment) ? "{id}" : words_printable(texts, segment));
            place.has_id |= is_id(segment);
        }
    }
    return place;
}

/* Only a header that names a message is content. Others count retries, or carry credentials. */
static const char *
row_of(struct text_pool *texts, const struct api_request *request, struct place place)
{
    const char *row = request->body;
    struct bytes lines = request->headers;
    for (struct bytes name = {0}, value = {0}; http1_next_header(&lines, &name, &value);) {
        struct bytes rest = value;
        if (markers_next(&rest) != 0) {
            row = api_body_with(texts, row, text_copy(texts, name), api_body_quote(texts, value));
        }
    }
    const char *query = strchr(request->target, '?');
    if (query != NULL) {
        row = api_body_with(
            texts, row, "url_query", api_body_of_form(texts, bytes_of_text(query + 1)));
    }
    return place.has_id
               ? api_body_with(texts, row, "url_path", api_body_quote(texts, path_of(request)))
               : row;
}

static uint32_t position_of(const struct setup_file *setup, const struct setup_entry *entry_or_null)
{
    uint32_t position = 1;
    for (const struct setup_entry *at = setup->first; entry_or_null != NULL && at != entry_or_null;
         at = at->next) {
        position++;
    }
    return entry_or_null == NULL ? 0 : position;
}

/* The program gets no header that could hold credentials. */
static struct bytes
with_original(struct text_pool *texts, const struct api_request *request, struct bytes encoded)
{
    const char *items = request->entry_or_null->response.items_or_null;
    uint32_t count = 0;
    struct bytes rest = api_body_items(texts, bytes_of_text(request->body), items);
    for (struct bytes item = {0}; rest.size > 0 && span_next_item(&rest, &item);) {
        count++;
    }
    struct buffer whole = {0};
    buffer_append(
        &whole,
        http1_with_headers(
            texts, encoded, text_format(texts, HTTP_ITEMS_HEADER ": %" PRIu32 "\r\n", count)));
    buffer_append(&whole,
                  bytes_of_text(text_format(
                      texts,
                      "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Type: %s\r\n"
                      "Content-Length: %zu\r\nConnection: close\r\n\r\n",
                      text_copy(texts, http1_word(encoded, 0)),
                      request->target,
                      request->host,
                      text_copy(texts, http1_header_among(request->headers, "content-type")),
                      request->content.size)));
    buffer_append(&whole, request->content);
    return frame_keep(texts, &whole);
}

bool api_request_only_reads(const struct port_envelope *envelope)
{
    const struct relay_request *request = envelope->payload;
    return envelope->method == &relay_round_trip_method && request != NULL &&
           words_equal(request->protocol, protocol_http.name) &&
           http1_header(request->data, HTTP_READS_HEADER).size > 0;
}

struct bytes api_request_row(struct bytes encoded)
{
    uint64_t size = 0;
    struct bytes rest = frame_from(encoded, frame_find(encoded, "\r\n\r\n") + strlen("\r\n\r\n"));
    (void)frame_number(http1_header(encoded, "content-length"), 10, &size);
    rest.size = size < rest.size ? (size_t)size : rest.size;
    return rest;
}

struct bytes api_request_original(struct bytes encoded)
{
    const struct bytes row = api_request_row(encoded);
    return row.size == 0 ? row : frame_from(encoded, (size_t)(row.data - encoded.data) + row.size);
}

/* A key that the trial runs have found may be a credential, or a counter that a restart resets. So it is kept as a
 * digest, together with its message. */
static struct bytes key_for(struct text_pool *texts,
                            const struct api_request *request,
                            enum api_role role,
                            const char *table,
                            const char *row)
{
    const struct key named = key_of(request, declared_key_or_null(request));
    struct api_keys *keys = request->keys_or_null;
    const bool may_have_key = api_role_adds(role) && strcmp(request->method, MAIL_METHOD) != 0;
    if (keys == NULL || !may_have_key || declared_key_or_null(request) != NULL) {
        return named.value;
    }
    struct bytes text = bytes_of_text(row);
    api_keys_see(
        keys,
        &(struct api_keyed_call){table, request->headers, bytes_of_text(request->body), text},
        named.name);
    const char *name = api_keys_of(keys, texts, bytes_of_text(table)).name_or_null;
    const struct bytes found = name == NULL ? named.value : key_of(request, name).value;
    if (named.value.size > 0 || found.size == 0) {
        return named.value;
    }
    return bytes_of_text(
        text_format(texts, "%016" PRIx64, digest_fold(digest_bytes(found), markers_next(&text))));
}

struct bytes api_request_encode(struct text_pool *texts,
                                const struct api_request *request,
                                const struct setup_file *setup)
{
    const enum api_role role = api_request_role(texts, request);
    const struct place place =
        place_of(texts, request, role == API_REPLACES || role == API_DELETES);
    const char *row = row_of(texts, request, place);
    const struct bytes key = key_for(texts, request, role, place.table, row);
    /* Traces show the first line, so it has no query, which may hold credentials.
     * The server of HTTP leaves the body out of the response to HEAD. */
    const char *method = strcmp(request->method, "HEAD") == 0 ? "GET" : request->method;
    const struct bytes encoded = bytes_of_text(
        text_format(texts,
                    "%s %s%s%s HTTP/1.1\r\n" HTTP_CALL_HEADER ": %s %s\r\n%s" API_TABLE_HEADER
                    ": %s\r\n" API_KEY_HEADER ": %s\r\n" API_ENTRY_HEADER ": %" PRIu32
                    "\r\n" API_ROLE_HEADER ": %d\r\nContent-Length: %zu\r\n\r\n%s",
                    method,
                    is_grpc(request) || strcmp(method, MAIL_METHOD) == 0 ? ""
                    : request->is_https                                  ? "https://"
                                                                         : "http://",
                    request->host,
                    text_copy(texts, path_of(request)),
                    method,
                    place.table,
                    api_role_writes(role) ? "" : HTTP_READS_HEADER ": true\r\n",
                    place.table,
                    key.size == 0 ? "" : api_body_quote(texts, key),
                    position_of(setup, request->entry_or_null),
                    (int)role,
                    strlen(row),
                    row));
    const struct setup_entry *entry = request->entry_or_null;
    return entry != NULL && entry->response.program_or_null != NULL
               ? with_original(texts, request, encoded)
               : encoded;
}
