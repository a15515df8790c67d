/* HTTP with the bulk API of OpenSearch, whose items fail one by one.
 * https://docs.opensearch.org/latest/api-reference/document-apis/bulk/ */
#include "models/values/json_span.h"
#include "models/wire/decompress.h"
#include "models/wire/frames/http.h"
#include "sim/core/link/failure.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#define JSON_HEAD(status)                                                                          \
    BYTES_LITERAL("HTTP/1.1 " status "\r\nContent-Type: application/json\r\n\r\n")
#define REJECTED "{\"type\":\"mapper_parsing_exception\",\"reason\":\"failed to parse\"}"

static struct bytes plain_body(struct text_pool *pool, struct bytes message)
{
    const struct bytes body = http1_body(pool, message);
    struct buffer plain = {0};
    if (!decompress_is_gzip(body)) {
        return body;
    }
    plain.size =
        decompress_append(CODEC_GZIP, body, FRAME_RESPONSE_MAX, &plain) == ERR_OK ? plain.size : 0;
    return frame_keep(pool, &plain);
}

/* The name of an item's action, with its quotes, and its metadata. */
static struct bytes action_of(struct bytes item, struct bytes *metadata)
{
    struct bytes line = span_parse(words_split(&item, '\n'));
    struct bytes name = {0};
    return span_is(line, '{') && span_next_member(&line, &name, metadata) ? name
                                                                          : ((struct bytes){0});
}

static struct item take_item(struct bytes *rest, struct bytes default_index)
{
    const struct bytes start = *rest;
    struct bytes metadata = {0};
    const struct bytes action = action_of(words_split(rest, '\n'), &metadata);
    struct bytes row = words_equal(action, "\"delete\"") ? ((struct bytes){0})
                                                         : span_parse(words_split(rest, '\n'));
    row = words_equal(action, "\"update\"") ? span_member(row, "doc") : row;
    const struct bytes index = span_raw(span_member(metadata, "_index"));
    const struct bytes id = span_member(metadata, "_id");
    return (struct item){.destination = index.size > 0 ? index : default_index,
                         .row = span_is(row, '{') ? row : ((struct bytes){0}),
                         .identity = id.size == 0 || span_is(id, 'n') ? 0 : digest_bytes(id) | 1,
                         .source = {start.data, action.size == 0 ? 0 : start.size - rest->size}};
}

static struct item_list items_of(struct text_pool *pool, struct bytes request)
{
    struct bytes target = http1_word(request, 1);
    struct bytes path = frame_from(words_split(&target, '?'), 1);
    const struct bytes index =
        words_equal(path, "_bulk") ? ((struct bytes){0}) : words_split(&path, '/');
    struct buffer items = {0};
    /* With filter_path, the results cannot be told apart. */
    const bool is_bulk =
        words_equal(path, "_bulk") && frame_find(target, "filter_path") == target.size;
    for (struct bytes rest = is_bulk ? plain_body(pool, request) : ((struct bytes){0});
         rest.size > 0;) {
        const struct item item = take_item(&rest, index);
        *BUFFER_ADD(&items, struct item) = item;
        if (item.source.size == 0) { /* the server says what is wrong */
            items.size = rest.size = 0;
        }
    }
    return frame_keep_items(pool, &items);
}

static struct bytes
without_items(struct text_pool *pool, struct bytes request, struct item_list list)
{
    struct buffer body = {0};
    for (uint32_t i = 0; i < list.count; i++) {
        buffer_append(&body,
                      list.items[i].fate == ITEM_SENT ? list.items[i].source : ((struct bytes){0}));
    }
    return body.size == 0 ? ((struct bytes){0})
                          : http1_with_body(pool, request, frame_keep(pool, &body));
}

static const char *members_of(struct text_pool *pool, const struct failure *failure)
{
    return text_format(pool,
                       "\"status\":%u,\"error\":{\"type\":\"%s\",\"reason\":\"%s\"}",
                       (unsigned)failure->number,
                       failure->word,
                       failure->message);
}

static struct bytes error_of(struct text_pool *pool, struct item_list list, uint32_t index)
{
    const struct item *item = &list.items[index];
    struct bytes metadata = {0};
    const struct bytes action = action_of(item->source, &metadata);
    const struct bytes id = span_member(metadata, "_id");
    return bytes_of_text(text_format(pool,
                                     "{%s:{\"_index\":\"%s\",\"_id\":%s,%s}}",
                                     text_copy(pool, action),
                                     text_copy(pool, item->destination),
                                     span_is(id, '"') ? text_copy(pool, id) : "\"generated\"",
                                     item->fate == ITEM_FAILED
                                         ? members_of(pool, list.failure_or_null)
                                         : "\"status\":400,\"error\":" REJECTED));
}

static struct bytes with_item_errors(struct text_pool *pool,
                                     struct bytes request,
                                     struct item_list list,
                                     struct bytes response)
{
    (void)request;
    struct bytes results = span_member(span_parse(plain_body(pool, response)), "items");
    if (response.size > 0 && !span_is(results, '[')) {
        return response; /* the whole request has failed */
    }
    struct buffer body = {0};
    buffer_append(&body, BYTES_LITERAL("{\"took\":0,\"errors\":true,\"items\":["));
    for (uint32_t i = 0; i < list.count; i++) {
        struct bytes result = {0};
        if (list.items[i].fate != ITEM_SENT) {
            result = error_of(pool, list, i);
        } else if (response.size == 0 || !span_next_item(&results, &result)) {
            break;
        }
        buffer_append(&body, bytes_of_text(i == 0 ? "" : ","));
        buffer_append(&body, result);
    }
    buffer_append(&body, BYTES_LITERAL("]}"));
    return http1_with_body(
        pool, response.size > 0 ? response : JSON_HEAD("200 OK"), frame_keep(pool, &body));
}

static struct bytes fail(struct text_pool *pool,
                         struct dialogue *dialogue,
                         struct bytes request,
                         const struct failure *failure,
                         struct bytes response)
{
    (void)dialogue;
    (void)response;
    const char *json =
        failure->word == NULL ? "" : text_format(pool, "{%s}", members_of(pool, failure));
    return http1_failure(pool, request, failure, bytes_of_text(json));
}

static void classify(struct dialogue *dialogue, struct bytes request)
{
    const struct bytes target = http1_word(request, 1);
    http1_classify(dialogue, request);
    dialogue->exchange.transient_or_null = "http_429";
    if (frame_find(target, "/_bulk") < target.size) {
        dialogue->exchange.call = "bulk";
    }
}

/* --- clients of Elasticsearch -------------------------------------------------------------------- */

static struct bytes joined(struct text_pool *pool, struct bytes head, struct bytes rest)
{
    struct buffer whole = {0};
    buffer_append(&whole, head);
    buffer_append(&whole, rest);
    return frame_keep(pool, &whole);
}

/* From version 8 on, clients ask for media types such as application/vnd.elasticsearch+json. The node refreshes
 * only when it is asked to, so a request must not wait for that. */
static struct bytes with_plain_types(struct text_pool *pool,
                                     const struct dialogue *dialogue,
                                     struct bytes request,
                                     const char *user,
                                     const char *database)
{
    (void)dialogue;
    (void)user;
    (void)database;
    const struct bytes head = {request.data, frame_find(request, "\r\n\r\n")};
    const struct bytes plain = frame_replace(pool, head, "vnd.elasticsearch+", "");
    return joined(pool,
                  frame_replace(pool, plain, "refresh=wait_for", "refresh=true"),
                  frame_from(request, head.size));
}

/* Clients from 7.14 on refuse a node whose version is below 6. */
static struct bytes with_version_7(struct text_pool *pool, struct bytes body)
{
    const struct bytes number = span_member(span_member(span_parse(body), "version"), "number");
    if (number.size == 0) {
        return body;
    }
    const struct bytes head = {body.data, (size_t)(number.data - body.data)};
    return joined(pool,
                  joined(pool, head, BYTES_LITERAL("\"7.17.0\"")),
                  frame_from(body, head.size + number.size));
}

/* Clients of version 7 need the type of each written document, which OpenSearch 2 has dropped. Those
 * from 7.14 on need the header. */
static struct bytes
as_elasticsearch(struct text_pool *pool, struct bytes request, struct bytes response)
{
    const struct bytes target = http1_word(request, 1);
    struct bytes query = target;
    if (words_equal(http1_word(request, 0), "GET") && words_equal(words_split(&query, '?'), "/")) {
        response =
            http1_with_body(pool, response, with_version_7(pool, plain_body(pool, response)));
    } else if (!words_equal(http1_word(request, 0), "HEAD") &&
               frame_find(target, "/_search") == target.size) {
        const struct bytes body = plain_body(pool, response);
        response = http1_with_body(
            pool,
            response,
            frame_replace(pool, body, "{\"_index\":", "{\"_type\":\"_doc\",\"_index\":"));
    }
    const struct bytes line = {response.data, frame_find(response, "\r\n")};
    return joined(pool,
                  joined(pool, line, BYTES_LITERAL("\r\nX-Elastic-Product: Elasticsearch")),
                  frame_from(response, line.size));
}

#define BULK_PROTOCOL                                                                              \
    .is_stateless = true, .frame_request = http1_frame_request, .classify = classify,              \
    .expect = http1_expect, .frame_response = http1_frame_response, .describe = http1_describe,    \
    .fail = fail, .items_of = items_of, .without_items = without_items,                            \
    .with_item_errors = with_item_errors

const struct protocol protocol_opensearch = {.name = "opensearch", BULK_PROTOCOL};

const struct protocol protocol_elasticsearch = {.name = "elasticsearch",
                                                .redirect = with_plain_types,
                                                .translate = as_elasticsearch,
                                                BULK_PROTOCOL};
