#include "scenarios/read/workers/captures/har.h"

#include "scenarios/read/workers/captures/redaction.h"
#include "scenarios/read/workers/descriptions/url.h"
#include "scenarios/read/workers/markers.h"
#include "sim/guest/shim/google_hosts.h"
#include "sim/os/buffer.h"
#include "sim/os/credentials.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <string.h>

#define PARTS_MAX 32u /* of a URL, that may carry a marker */

struct reading {
    struct document *file;
    struct text_pool *pool;
    struct redaction redaction;
    struct buffer responses; /* struct har_response */
    json_t *indexes;         /* into those, by method and URL */
    size_t left_out;
};

bool har_is_root(const struct document_node *root_or_null)
{
    const struct document_node *at = root_or_null == nullptr ? nullptr : root_or_null->first;
    while (at != nullptr && (strcmp(at->key, "log") != 0 || at->kind != DOCUMENT_MAPPING)) {
        at = at->next;
    }
    return at != nullptr;
}

static const struct document_node *
required(struct reading *reading, const struct document_node *mapping, const char *key)
{
    const struct document_node *member = document_get(reading->file, mapping, key);
    if (member == nullptr) {
        document_refuse(
            reading->file, mapping, text_format(reading->pool, "\"%s\" is missing", key));
    }
    return member;
}

static const char *
text_of(struct reading *reading, const struct document_node *mapping, const char *key)
{
    const struct document_node *member = document_get(reading->file, mapping, key);
    return member == nullptr ? "" : member->text;
}

/* --- one entry --------------------------------------------------------------------------------- */

/* Without its fragment and its user, which are not part of a request's target. */
static const char *plain_url(struct text_pool *pool, const char *url)
{
    const char *authority = strstr(url, "://") == nullptr ? url : strstr(url, "://") + 3;
    const char *host = authority;
    for (const char *at = authority; strchr("/?#", *at) == nullptr; at++) {
        host = *at == '@' ? at + 1 : host;
    }
    return text_format(
        pool, "%.*s%.*s", (int)(authority - url), url, (int)strcspn(host, "#"), host);
}

static struct bytes body_of(struct reading *reading, const struct document_node *content_or_null)
{
    const struct document_node *text = document_get(reading->file, content_or_null, "text");
    const char *size = text_of(reading, content_or_null, "size");
    struct bytes body = bytes_of_text(text == nullptr ? "" : text->text);
    if (text == nullptr && size[0] >= '1' && size[0] <= '9') {
        document_refuse(reading->file,
                        content_or_null,
                        "the body is missing; save the capture with its content");
    } else if (strcmp(text_of(reading, content_or_null, "encoding"), "base64") == 0 &&
               !base64_decode(body, text_memory(reading->pool, body.size + 1, 1), &body)) {
        document_refuse(reading->file, text, "expected Base64, as \"encoding\" says");
    }
    return body;
}

/* The body is decoded already, so most headers would be wrong. Others, such as Set-Cookie, are secret. */
static const char *headers_of(struct reading *reading, const struct document_node *response)
{
    const struct document_node *content = document_get(reading->file, response, "content");
    const char *const headers[][2] = {{"Content-Type", text_of(reading, content, "mimeType")},
                                      {"Location", text_of(reading, response, "redirectURL")}};
    const char *lines = "";
    for (size_t i = 0; i < ARRAY_COUNT(headers); i++) {
        if (!url_is_header(bytes_of_text(headers[i][0]), bytes_of_text(headers[i][1]))) {
            document_refuse(reading->file, response, "a header has more than one line");
        } else if (headers[i][1][0] != '\0') {
            lines = text_format(reading->pool, "%s%s: %s\n", lines, headers[i][0], headers[i][1]);
        }
    }
    return lines;
}

/* A body may repeat the token of a request. */
static void learn_headers(struct reading *reading, const struct document_node *message)
{
    for (const struct document_node *header = document_first(
             reading->file, document_get(reading->file, message, "headers"), DOCUMENT_LIST);
         header != nullptr;
         header = header->next) {
        redaction_learn_header(&reading->redaction,
                               bytes_of_text(text_of(reading, header, "name")),
                               bytes_of_text(text_of(reading, header, "value")));
    }
}

/* A response must answer the same request for ever. A passing failure would not, and neither would one that
 * refers to the client's cache. Google's services have their models. */
static bool is_served(const struct url *url, int32_t status)
{
    return status >= 200 && status < 500 && status != 304 && status != 401 && status != 408 &&
           status != 429 && !google_hosts_contain(url->host, strlen(url->host));
}

static void read_entry(struct reading *reading, const struct document_node *entry)
{
    struct document *file = reading->file;
    const struct document_node *request = required(reading, entry, "request");
    const struct document_node *response = required(reading, entry, "response");
    const struct document_node *address = required(reading, request, "url");
    struct har_response read = {.node = entry, .method = "", .url = ""};
    document_line(file, required(reading, request, "method"), &read.method);
    document_line(file, address, &read.url);
    document_integer(file, required(reading, response, "status"), -1, 999, &read.status);
    learn_headers(reading, request);
    learn_headers(reading, response);
    redaction_learn(&reading->redaction, bytes_of_text(read.url));
    read.url = plain_url(reading->pool, read.url);
    struct url url = {.host = ""};
    const bool is_http = words_start_with(read.url, "http");
    if (is_http && (!url_parse(reading->pool, read.url, &url) || url.host[0] == '\0')) {
        document_refuse(file, address, "expected a URL with a host name");
    }
    if (!is_http || !is_served(&url, read.status)) {
        reading->left_out++;
        return;
    }
    const struct document_node *content = document_get(file, response, "content");
    read.body = strcmp(read.method, "HEAD") == 0 ? BYTES_LITERAL("") : body_of(reading, content);
    read.headers = headers_of(reading, response);
    redaction_learn(&reading->redaction, read.body);
    *BUFFER_ADD(&reading->responses, struct har_response) = read;
}

/* --- the parts of a URL ------------------------------------------------------------------------ */

/* Take the next segment of a path, or the next value of a query, off *rest. */
static struct bytes next_part(struct bytes *rest)
{
    size_t start = 0;
    while (start < rest->size && rest->data[start] != '/' && rest->data[start] != '=') {
        start++;
    }
    start += start < rest->size;
    size_t end = start;
    while (end < rest->size && rest->data[end] != '&' &&
           (rest->data[start - 1] == '=' || (rest->data[end] != '/' && rest->data[end] != '?'))) {
        end++;
    }
    const struct bytes part = {rest->data + start, end - start};
    *rest = (struct bytes){rest->data + end, rest->size - end};
    return part;
}

static struct bytes target_of(const char *url)
{
    const char *authority = strstr(url, "://") + 3;
    return bytes_of_text(authority + strcspn(authority, "/?"));
}

static const char *
with_part(struct text_pool *pool, const char *url, struct bytes part, const char *other)
{
    const char *start = (const char *)part.data;
    return text_format(pool, "%.*s%s%s", (int)(start - url), url, other, start + part.size);
}

/* The worker has other credentials under the check. The secret of a webhook is a part of its path. */
static const char *without_credentials(struct reading *reading, const struct har_response *response)
{
    const char *url = response->url;
    const struct bytes redacted =
        redaction_of(&reading->redaction, reading->pool, bytes_of_text(url));
    const bool is_look_up = words_contain("GET HEAD", bytes_of_text(response->method));
    const char *kept = "";
    const char *taken = url;
    for (struct bytes rest = target_of(url); rest.size > 0;) {
        const struct bytes part = next_part(&rest);
        const char *start = (const char *)part.data;
        if (memcmp(start, redacted.data + (start - url), part.size) != 0 ||
            (!is_look_up && part.size > 0 && credential_random_at(part, 0).size > 0)) {
            kept = text_format(reading->pool, "%s%.*s*", kept, (int)(start - taken), taken);
            taken = start + part.size;
        }
    }
    return text_format(reading->pool, "%s%s", kept, taken);
}

static bool is_in_word(struct bytes text, size_t at)
{
    return at < text.size && (isalnum(text.data[at]) || text.data[at] == '-' ||
                              text.data[at] == '_' || text.data[at] == '.');
}

/* Whether the value at a place of a JSON text belongs to a member that is named like an id. */
static bool follows_id_name(struct text_pool *pool, struct bytes body, size_t at)
{
    while (at > 0 && strchr("\": ", body.data[at - 1]) != nullptr) {
        at--;
    }
    size_t start = at;
    while (start > 0 && is_in_word(body, start - 1)) {
        start--;
    }
    return markers_is_named_like_id(text_copy(pool, (struct bytes){body.data + start, at - start}));
}

/* The body with a place wherever it repeats the id. A number may also be a count, so only the first that is named
 * like an id gets one. A body that is not text stays as it is. */
static struct bytes body_for(struct text_pool *pool, struct bytes body, const char *id)
{
    const char *marked = markers_add_place(pool, id);
    const bool is_number = strcmp(marked, MARKER_PLACE) == 0;
    struct buffer text = {0};
    size_t taken = 0;
    for (size_t at = words_find(body, bytes_of_text(id), 0);
         at < body.size && !(is_number && taken > 0) && bytes_is_utf8(body);
         at = words_find(body, bytes_of_text(id), at + strlen(id))) {
        if (at > 0 && !is_in_word(body, at - 1) && !is_in_word(body, at + strlen(id)) &&
            (!is_number || follows_id_name(pool, body, at))) {
            buffer_append(&text, (struct bytes){body.data + taken, at - taken});
            buffer_append(&text, bytes_of_text(marked));
            taken = at + strlen(id);
        }
    }
    if (taken == 0) {
        return body;
    }
    buffer_append(&text, (struct bytes){body.data + taken, body.size - taken});
    body = (struct bytes){(const uint8_t *)text_copy(pool, buffer_bytes(&text)), text.size};
    buffer_fini(&text);
    return body;
}

/* --- the list ---------------------------------------------------------------------------------- */

static bool is_success(int32_t status)
{
    return status < 300;
}

/* One request gets one response: the first that succeeded, or else the first. False if it has one already. */
static bool offer(struct reading *reading, struct buffer *offered, struct har_response response)
{
    const char *request = text_format(reading->pool, "%s %s", response.method, response.url);
    const json_t *index = json_object_get(reading->indexes, request);
    if (index == nullptr) {
        (void)json_object_set_new_nocheck(
            reading->indexes, request, json_integer(BUFFER_COUNT(offered, struct har_response)));
        *BUFFER_ADD(offered, struct har_response) = response;
        return true;
    }
    struct har_response *earlier =
        BUFFER_AT(offered, struct har_response, (size_t)json_integer_value(index));
    *earlier = is_success(response.status) && !is_success(earlier->status) ? response : *earlier;
    return false;
}

static void
offer_with_markers(struct reading *reading, struct buffer *offered, struct har_response response)
{
    struct bytes rest = target_of(response.url);
    for (uint32_t i = 0; rest.size > 0 && i < PARTS_MAX; i++) {
        const struct bytes part = next_part(&rest);
        const char *id = text_copy(reading->pool, part);
        if (part.size > 0 && strchr(id, '*') == nullptr) {
            struct har_response marked = response;
            marked.url =
                with_part(reading->pool, response.url, part, markers_add_place(reading->pool, id));
            marked.body = body_for(reading->pool, response.body, id);
            (void)offer(reading, offered, marked);
        }
    }
}

static const struct har_response *link_responses(struct text_pool *pool, const struct buffer *all)
{
    const struct har_response *first = nullptr;
    for (int has_query = 0; has_query < 2; has_query++) {
        for (size_t i = BUFFER_COUNT(all, struct har_response); i-- > 0;) {
            const struct har_response *response = BUFFER_AT(all, struct har_response, i);
            if ((strchr(response->url, '?') != nullptr) == has_query) {
                struct har_response *copy = text_memory(pool, 1, sizeof(*copy));
                *copy = *response;
                copy->next = first;
                first = copy;
            }
        }
    }
    return first;
}

struct har har_read(struct document *file, const struct document_node *root)
{
    struct text_pool *pool = file->texts;
    struct reading reading = {.file = file, .pool = pool, .indexes = json_object()};
    const struct document_node *entries =
        required(&reading, required(&reading, root, "log"), "entries");
    for (const struct document_node *entry = document_first(file, entries, DOCUMENT_LIST);
         entry != nullptr && file->problem_or_null == nullptr;
         entry = entry->next) {
        read_entry(&reading, entry);
    }
    struct buffer offered = {0};
    size_t served = 0;
    for (size_t i = 0; i < BUFFER_COUNT(&reading.responses, struct har_response) &&
                       file->problem_or_null == nullptr;
         i++) {
        struct har_response response = *BUFFER_AT(&reading.responses, struct har_response, i);
        const struct bytes headers = bytes_of_text(response.headers);
        response.url = without_credentials(&reading, &response);
        response.headers = (const char *)redaction_of(&reading.redaction, pool, headers).data;
        response.body = redaction_of(&reading.redaction, pool, response.body);
        served += offer(&reading, &offered, response);
        offer_with_markers(&reading, &offered, response);
    }
    if (served == 0) {
        document_refuse(file, entries, "the capture has no response that can be served");
    }
    const size_t others =
        reading.left_out + BUFFER_COUNT(&reading.responses, struct har_response) - served;
    const struct har har = {
        link_responses(pool, &offered),
        text_format(pool,
                    "%zu captured response%s%s%s",
                    served,
                    served == 1 ? "" : "s",
                    others == 0 ? ""
                                : text_format(pool,
                                              "; %zu left out as repeated, failed, or of a "
                                              "service that has a model",
                                              others),
                    redaction_count(&reading.redaction) == 0 ? "" : "; credentials are replaced")};
    buffer_fini(&offered);
    buffer_fini(&reading.responses);
    json_decref(reading.indexes);
    redaction_fini(&reading.redaction);
    return har;
}
