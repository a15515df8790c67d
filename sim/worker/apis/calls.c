#include "sim/worker/apis/calls.h"

#include "models/wire/frames/http.h"
#include "models/wire/frames/messages.h"
#include "scenarios/read/services/service.h"
#include "sim/os/words.h"
#include "sim/worker/apis/body.h"

#include <stdlib.h>

#define STATUS_UNAVAILABLE 503u

struct api_call {
    struct peer relay; /* first */
    uint64_t id;
    struct peer *client_or_null; /* NULL once it has had its response */
    bool is_relayed;
    bool has_expired_token;
    struct bytes url;  /* as the relay gets it, which is without */
    const char *query; /* this, which is empty or begins with a question mark */
    /* Of gRPC. */
    const char *method_or_null;
    const struct setup_entry *entry_or_null;
    const char *metadata;
    struct buffer messages; /* JSON objects, separated by commas */
    uint32_t message_count;
    struct text_pool texts;
};

static uint32_t count_of(const struct api_calls *calls)
{
    return BUFFER_COUNT(&calls->open, struct api_call *);
}

static struct api_call *call_at(const struct api_calls *calls, uint32_t index)
{
    return *BUFFER_AT(&calls->open, struct api_call *, index);
}

static void remove_call(struct api_calls *calls, uint32_t index)
{
    struct api_call *call = call_at(calls, index);
    struct api_call **place = BUFFER_AT(&calls->open, struct api_call *, index);
    memmove(place, place + 1, (count_of(calls) - index - 1) * sizeof(struct api_call *));
    calls->open.size -= sizeof(struct api_call *);
    buffer_fini(&call->messages);
    text_pool_fini(&call->texts);
    free(call);
}

/* --- responses --------------------------------------------------------------------------------- */

static void
end_client(struct api_call *call, uint32_t code, struct bytes text, struct bytes details)
{
    call->client_or_null->end(call->client_or_null, code, text, details);
    call->client_or_null = NULL;
}

static void close_client(struct api_call *call)
{
    call->client_or_null->failure = PEER_CLOSED;
    end_client(call,
               call->method_or_null != NULL ? PORT_UNAVAILABLE : STATUS_UNAVAILABLE,
               (struct bytes){0},
               (struct bytes){0});
}

/* https://www.rfc-editor.org/rfc/rfc6750#section-3.1 */
static void refuse_token(struct api_call *call)
{
    if (call->method_or_null != NULL) {
        end_client(
            call, PORT_UNAUTHENTICATED, BYTES_LITERAL("the token has expired"), (struct bytes){0});
        return;
    }
    end_client(call,
               service_http_status(PORT_UNAUTHENTICATED),
               BYTES_LITERAL("{\"error\":\"invalid_token\"}"),
               BYTES_LITERAL("WWW-Authenticate: Bearer error=\"invalid_token\"\n"));
}

/* The inverse of https://github.com/googleapis/googleapis/blob/master/google/rpc/code.proto. */
static enum port_code code_of(uint64_t status)
{
    static const enum port_code codes[] = {PORT_OK,
                                           PORT_INVALID_ARGUMENT,
                                           PORT_UNAUTHENTICATED,
                                           PORT_PERMISSION_DENIED,
                                           PORT_NOT_FOUND,
                                           PORT_RESOURCE_EXHAUSTED,
                                           PORT_INTERNAL,
                                           PORT_UNIMPLEMENTED,
                                           PORT_DEADLINE_EXCEEDED};
    for (size_t i = 0; i < ARRAY_COUNT(codes); i++) {
        if (service_http_status(codes[i]) == status) {
            return codes[i];
        }
    }
    return status == 413 || status == 422 ? PORT_INVALID_ARGUMENT : PORT_UNAVAILABLE;
}

static void
end_grpc(struct api_call *call, struct bytes response, uint64_t status, struct bytes body)
{
    uint64_t code = 0;
    const bool is_declared = frame_number(http1_header(response, HTTP_GRPC_HEADER), 10, &code);
    code = is_declared ? code : code_of(status);
    if (code == PORT_OK) {
        call->client_or_null->message(call->client_or_null, body);
    }
    const struct bytes text = is_declared ? body : bytes_of_text(port_code_name((uint32_t)code));
    end_client(call, (uint32_t)code, code == PORT_OK ? (struct bytes){0} : text, (struct bytes){0});
}

/* A redirect to the request's own URL must keep its query. */
static struct bytes headers_of(struct api_call *call, struct bytes response)
{
    struct text_pool *texts = &call->texts;
    const char *kept = "";
    struct bytes lines = http1_headers(response);
    for (struct bytes name = {0}, value = {0}; http1_next_header(&lines, &name, &value);) {
        if (!words_equal(name, "Content-Length") && frame_find(name, "Sinkproof-") != 0) {
            const bool leads_back = words_equal(name, "Location") && bytes_equal(value, call->url);
            kept = text_format(texts,
                               "%s%s: %s%s\n",
                               kept,
                               text_copy(texts, name),
                               text_copy(texts, value),
                               leads_back ? call->query : "");
        }
    }
    return bytes_of_text(kept);
}

static void on_message(struct peer *relay, struct bytes message)
{
    struct api_call *call = (struct api_call *)relay;
    const struct relay_response *relayed =
        service_parse(&call->texts, &relay_response_message, message);
    if (call->client_or_null == NULL) {
        return;
    }
    const struct bytes response = relayed == NULL ? (struct bytes){0} : relayed->data;
    const struct bytes body = http1_body(&call->texts, response);
    uint64_t status = 0;
    uint64_t size = 0;
    const bool has_head = frame_number(http1_word(response, 1), 10, &status) &&
                          frame_number(http1_header(response, "content-length"), 10, &size);
    if (!has_head || (body.size < size && (call->method_or_null != NULL || body.size == 0))) {
        close_client(call);
    } else if (call->method_or_null != NULL) {
        end_grpc(call, response, status, body);
    } else {
        call->client_or_null->failure = body.size < size ? PEER_CUT_BODY : PEER_INTACT;
        end_client(call, (uint32_t)status, body, headers_of(call, response));
    }
}

static void on_end(struct peer *relay, uint32_t code, struct bytes text, struct bytes details)
{
    (void)text;
    (void)details;
    struct api_call *call = (struct api_call *)relay;
    call->is_relayed = false;
    if (call->client_or_null == NULL) {
        return;
    }
    if (call->has_expired_token && code == PORT_UNAUTHENTICATED) {
        refuse_token(call);
    } else {
        close_client(call);
    }
}

/* --- requests ---------------------------------------------------------------------------------- */

static struct api_call *add_call(struct api_calls *calls, uint64_t id, struct peer *client)
{
    struct api_call *call = memory_take(sizeof(*call));
    *call = (struct api_call){
        .relay = {.message = on_message, .end = on_end}, .id = id, .client_or_null = client};
    *BUFFER_ADD(&calls->open, struct api_call *) = call;
    return call;
}

static struct bytes
with_conditions(struct text_pool *texts, struct bytes encoded, struct bytes headers)
{
    static const char *const names[] = {"If-Match", "If-None-Match"};
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        const struct bytes value = http1_header_among(headers, names[i]);
        if (value.size > 0) {
            encoded = http1_with_headers(
                texts,
                encoded,
                text_format(texts, "%s: %s\r\n", names[i], text_copy(texts, value)));
        }
    }
    return encoded;
}

static void relay(struct api_calls *calls, struct api_call *call, const struct api_request *request)
{
    struct text_pool *texts = &call->texts;
    struct api_request with_keys = *request;
    with_keys.keys_or_null = calls->keys;
    const struct bytes encoded = api_request_encode(texts, &with_keys, calls->setup);
    const struct relay_request first = {
        1, bytes_of_text(protocol_http.name), with_conditions(texts, encoded, request->headers)};
    call->url = http1_word(encoded, 1);
    call->query = text_format(texts, "%s", request->target + strcspn(request->target, "?"));
    call->has_expired_token |= request->has_expired_token;
    call->is_relayed = true;
    calls->take(calls->context,
                &(struct input){.kind = INPUT_OPEN,
                                .call = call->id,
                                .data = BYTES_LITERAL(RELAY_PATH),
                                .peer_or_null = &call->relay,
                                .has_expired_token = call->has_expired_token});
    calls->take(
        calls->context,
        &(struct input){.kind = INPUT_MESSAGE,
                        .call = call->id,
                        .data = service_encode(&call->texts, &relay_request_message, &first)});
}

void api_calls_start_http(struct api_calls *calls,
                          uint64_t id,
                          struct peer *peer,
                          const struct api_request *request)
{
    relay(calls, add_call(calls, id, peer), request);
}

static struct api_request grpc_request(const char *method, const struct setup_entry *entry_or_null)
{
    return (struct api_request){.method = "gRPC",
                                .host = "",
                                .target = method,
                                .body = "{}",
                                .entry_or_null = entry_or_null};
}

/* A look-up needs a declared response. Google's methods have documented meanings, which the usual response
 * would not keep. */
static bool needs_no_entry(struct text_pool *texts, const char *method)
{
    const struct api_request request = grpc_request(method, NULL);
    struct bytes name = bytes_of_text(method);
    return words_skip(&name, "/") && !words_skip(&name, "google.") &&
           strchr(method + 1, '/') != NULL && strchr(method, ' ') == NULL &&
           service_route(SERVED_TABLE, bytes_of_text(method)).method == NULL &&
           api_request_role(texts, &request) != API_READS;
}

const struct setup_entry *api_calls_find_entry(const struct setup_file *setup, const char *method)
{
    const struct setup_entry *entry = setup->first;
    while (entry != NULL &&
           (entry->kind != SETUP_GRPC || strcmp(entry->response.url.target, method) != 0)) {
        entry = entry->next;
    }
    return entry;
}

static bool open_grpc(struct api_calls *calls, const struct input *input)
{
    struct text_pool texts = {0};
    struct bytes rest = input->data;
    const char *method = text_copy(&texts, words_split(&rest, '\n'));
    const struct setup_entry *entry = api_calls_find_entry(calls->setup, method);
    const bool is_api =
        input->peer_or_null != NULL && (entry != NULL || needs_no_entry(&texts, method));
    if (is_api) {
        struct api_call *call = add_call(calls, input->call, input->peer_or_null);
        call->method_or_null = text_copy(&call->texts, bytes_of_text(method));
        call->entry_or_null = entry;
        call->metadata = text_copy(&call->texts, input->metadata);
        call->has_expired_token = input->has_expired_token;
    }
    text_pool_fini(&texts);
    return is_api;
}

/* A look-up gets its response after the first message. A write may be a stream, and ends with that. */
static void continue_grpc(struct api_calls *calls, struct api_call *call, const struct input *input)
{
    struct text_pool *texts = &call->texts;
    if (input->kind == INPUT_MESSAGE) {
        buffer_append(&call->messages, bytes_of_text(call->message_count++ == 0 ? "" : ","));
        buffer_append(&call->messages, bytes_of_text(api_body_of_protobuf(texts, input->data)));
    }
    struct api_request request = grpc_request(call->method_or_null, call->entry_or_null);
    request.headers = bytes_of_text(call->metadata);
    if (input->kind == INPUT_HALF_CLOSE || !api_role_writes(api_request_role(texts, &request))) {
        const char *messages = text_copy(texts, buffer_bytes(&call->messages));
        request.body =
            call->message_count == 1 ? messages : text_format(texts, "{\"stream\":[%s]}", messages);
        relay(calls, call, &request);
    }
}

bool api_calls_take_input(struct api_calls *calls, const struct input *input)
{
    if (input->kind == INPUT_OPEN) {
        return open_grpc(calls, input);
    }
    for (uint32_t i = 0; input->kind != INPUT_REFUSED && i < count_of(calls); i++) {
        struct api_call *call = call_at(calls, i);
        if (call->id != input->call) {
            continue;
        }
        if (input->kind == INPUT_CANCEL) {
            call->client_or_null = NULL;
            api_calls_close_ended(calls);
        } else if (!call->is_relayed && call->client_or_null != NULL) {
            continue_grpc(calls, call, input);
        }
        return true;
    }
    return false;
}

void api_calls_close_ended(struct api_calls *calls)
{
    for (uint32_t i = 0; i < count_of(calls);) {
        const struct api_call *call = call_at(calls, i);
        if (call->client_or_null != NULL) {
            i++;
            continue;
        }
        if (call->is_relayed) {
            calls->take(calls->context, &(struct input){.kind = INPUT_CANCEL, .call = call->id});
        }
        remove_call(calls, i);
    }
}

void api_calls_fini(struct api_calls *calls)
{
    while (count_of(calls) > 0) {
        remove_call(calls, 0);
    }
    buffer_fini(&calls->open);
}
