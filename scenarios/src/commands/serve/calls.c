/* Turns gRPC and REST calls into requests on the link, and the link's answers into responses. A
 * socket names no subtask, so all clients are one sender. */
#include "scenarios/src/base/words.h"
#include "scenarios/src/commands/serve/backend.h"

#include <stdlib.h>

#define SENDER          1u
#define TIMEOUT_DEFAULT SECONDS(30)
#define CALLS_MAX       (UINT32_C(1) << 22)

struct call {
    uint64_t id;
    pool_handle handle; /* the link knows the call, or the stream, by this number */
    struct peer *peer_or_null;
    struct route route;
    nanos timeout;
    const char *resource; /* of the last request that named one */
    uint64_t rest_context;
    bool is_rest;
    bool is_on_link;
    bool is_half_closed;
};

void calls_init(struct backend *backend)
{
    map_init(&backend->calls, &backend->allocator);
    map_init(&backend->destinations, &backend->allocator);
    pool_init(&backend->call_pool, &backend->allocator, sizeof(struct call), CALLS_MAX);
}

static struct bytes key_of(const uint64_t *id)
{
    return (struct bytes){(const uint8_t *)id, sizeof(*id)};
}

static struct call *create_call(struct backend *backend, const struct input *input)
{
    const pool_handle handle = pool_take(&backend->call_pool);
    if (handle == POOL_NONE || map_set(&backend->calls, key_of(&input->call), handle) != ERR_OK) {
        backend->is_over_limit = true;
        return NULL;
    }
    struct call *call = pool_get(&backend->call_pool, handle);
    *call = (struct call){
        .id = input->call,
        .handle = handle,
        .peer_or_null = input->peer_or_null,
        .timeout = input->number == 0 || input->number > BACKEND_TIME_MAX ? TIMEOUT_DEFAULT
                                                                          : input->number,
        .resource = "",
        .is_rest = input->kind == INPUT_HTTP,
    };
    return call;
}

static void destroy_call(struct backend *backend, struct call *call)
{
    if (call->is_on_link) {
        (void)link_cancel(backend->world.link, SENDER, call->handle);
    }
    (void)map_remove(&backend->calls, key_of(&call->id));
    pool_give(&backend->call_pool, call->handle);
}

/* A printable copy that lives as long as the run. */
static const char *intern(struct backend *backend, struct bytes name)
{
    uint64_t index = 0;
    if (!map_get(&backend->destinations, name, &index)) {
        index = BUFFER_COUNT(&backend->destination_names, const char *);
        backend->is_over_limit |= map_set(&backend->destinations, name, index) != ERR_OK;
        const char *text = words_printable(&backend->scratch, name);
        const size_t size = strlen(text) + 1;
        *BUFFER_ADD(&backend->destination_names, const char *) =
            memcpy(arena_take(&backend->arena, size), text, size);
    }
    return *BUFFER_AT(&backend->destination_names, const char *, (size_t)index);
}

/* --- responses --------------------------------------------------------------------------------- */

static void
fold_response(struct backend *backend, const struct call *call, uint32_t code, struct bytes data)
{
    /* Only what models answer counts: `judge` may be given other expectations than the server had. */
    if (call->route.method != NULL) {
        const uint64_t digest = digest_fold(digest_fold(call->id, code), digest_bytes(data));
        backend->response_digest = digest_fold(backend->response_digest, digest);
    }
}

static void end_call(struct backend *backend,
                     struct call *call,
                     uint32_t code,
                     struct bytes text,
                     struct bytes details)
{
    fold_response(backend, call, code, details.size > 0 ? details : text);
    if (call->peer_or_null != NULL) {
        call->peer_or_null->end(call->peer_or_null, code, text, details);
    }
    destroy_call(backend, call);
}

/* Releases the body. */
static void
end_http(struct backend *backend, struct call *call, uint32_t status, json_t *body_or_null)
{
    char *text = body_or_null == NULL ? NULL : json_dumps(body_or_null, JSON_COMPACT);
    end_call(backend, call, status, bytes_of_text(text == NULL ? "" : text), (struct bytes){0});
    free(text);
    json_decref(body_or_null);
}

/* End a call that no model will see, and name it in the report. */
static void refuse(struct backend *backend, struct call *call, enum port_code code, const char *why)
{
    const struct rpc_status status = {.code = (int32_t)code, .message = bytes_of_text(why)};
    backend_note(backend, text_format(&backend->scratch, "%s: %s", port_code_name(code), why));
    if (call->is_rest) {
        end_http(backend,
                 call,
                 service_http_status(code),
                 service_http_error(service_http_status(code), &status));
    } else {
        end_call(backend, call, code, status.message, (struct bytes){0});
    }
}

static struct rpc_status
status_of(struct backend *backend, const struct call *call, const struct port_status *status)
{
    if (status->count == 0) {
        return (struct rpc_status){0};
    }
    const struct served_service *service = served_services[call->route.service];
    const struct rpc_status *detail = port_status_detail(status);
    const uint16_t code = port_status_first(status);
    struct rpc_status result = detail == NULL ? ((struct rpc_status){0}) : *detail;
    result.code = code == PORT_CODE_NONE ? PORT_UNKNOWN : code;
    if (result.message.size == 0) {
        result.message = bytes_of_text(text_format(&backend->scratch,
                                                   "%s %s: %s",
                                                   call->route.method->name,
                                                   call->resource,
                                                   port_code_name((uint32_t)result.code)));
    }
    if (code == PORT_UNIMPLEMENTED) {
        backend_note(backend,
                     text_format(&backend->scratch,
                                 "UNIMPLEMENTED: %s: %s",
                                 call->route.method->name,
                                 words_printable(&backend->scratch, result.message)));
    }
    if (service->add_details != NULL && !call->is_rest) {
        service->add_details(
            &backend->scratch, status->causes[0].reason, bytes_of_text(call->resource), &result);
    }
    return result;
}

static void send_message(struct backend *backend,
                         struct call *call,
                         const void *payload_or_null,
                         const struct rpc_status *status)
{
    const struct translation *translation = call->route.translation_or_null;
    struct bytes encoded = {0};
    if (translation != NULL) {
        const void *wire = translation->response(&backend->scratch, payload_or_null, status);
        encoded = service_encode(&backend->scratch, translation->wire->response, wire);
    } else if (payload_or_null != NULL) {
        encoded = service_encode(&backend->scratch, call->route.method->response, payload_or_null);
    }
    fold_response(backend, call, PORT_CODE_NONE, encoded);
    if (call->peer_or_null != NULL) {
        call->peer_or_null->message(call->peer_or_null, encoded);
    }
}

void calls_answer(void *context, const struct link_answer *received)
{
    struct backend *backend = context;
    const struct port_answer *answer = &received->answer;
    struct call *call =
        pool_get(&backend->call_pool, answer->stream != 0 ? answer->stream : answer->request);
    const struct rpc_status status = status_of(backend, call, &answer->status);
    if (answer->kind == PORT_STREAM_MESSAGE) {
        send_message(backend, call, answer->payload, &status);
        return;
    }
    call->is_on_link = false;
    if (call->is_rest) {
        uint32_t http_status = service_http_status((enum port_code)status.code);
        json_t *body = served_services[call->route.service]->rest_response(
            answer, &status, call->rest_context, &http_status);
        end_http(backend, call, http_status, body);
        return;
    }
    if (answer->kind == PORT_ANSWER && status.code == PORT_OK) {
        send_message(backend, call, answer->payload, &status);
    }
    const struct bytes details =
        status.details.count == 0 ? ((struct bytes){0})
                                  : service_encode(&backend->scratch, &rpc_status_message, &status);
    end_call(backend, call, (uint32_t)status.code, status.message, details);
}

/* --- requests ---------------------------------------------------------------------------------- */

static uint32_t send_envelope(struct backend *backend,
                              struct call *call,
                              enum port_envelope_kind kind,
                              const void *payload_or_null)
{
    const struct port_envelope envelope = {
        .request = kind == PORT_CALL || kind == PORT_OPEN ? call->handle : 0,
        .stream = kind == PORT_CALL ? 0 : call->handle,
        .kind = (uint8_t)kind,
        .method = call->route.method,
        .deadline = kind == PORT_CALL ? call->timeout : TIME_NEVER,
        .payload = payload_or_null,
    };
    call->is_on_link = true;
    return link_send(
        backend->world.link, backend->client_node, SENDER, lane_make(LANE_WRITER, 0), 1, &envelope);
}

static void
send_request(struct backend *backend, struct call *call, const void *payload, struct bytes resource)
{
    const struct served_service *service = served_services[call->route.service];
    const struct port_method *method = call->route.method;
    if (resource.size > 0) {
        call->resource = intern(backend, resource);
    }
    struct served_request request = {
        .method = method,
        .resource = call->resource,
        .offset = service_offset(method->request, payload),
        .destination = intern(backend, service_destination(service, bytes_of_text(call->resource))),
        .service = (uint8_t)call->route.service,
        .is_write = words_contain(service->write_methods, bytes_of_text(method->name)),
    };
    request.occurrence = fault_plan_reach(&backend->plan, method->name, request.destination);
    if (method->kind == PORT_BIDI && !call->is_on_link) {
        (void)send_envelope(backend, call, PORT_OPEN, payload);
    }
    backend->sending_or_null = &request;
    const uint32_t number = send_envelope(
        backend, call, method->kind == PORT_BIDI ? PORT_STREAM_SEND : PORT_CALL, payload);
    backend->sending_or_null = NULL;
    memcpy(arena_array_at(&backend->requests, &backend->arena, number, sizeof(request)),
           &request,
           sizeof(request));
    backend->request_count++;
    backend->has_seen_write |= request.is_write;
}

static void take_message(struct backend *backend, struct call *call, struct bytes data)
{
    struct text_pool *scratch = &backend->scratch;
    const struct port_method *method = call->route.method;
    const struct translation *translation = call->route.translation_or_null;
    if (call->is_half_closed || (call->is_on_link && method->kind != PORT_BIDI)) {
        refuse(backend,
               call,
               PORT_INTERNAL,
               text_format(scratch, "%s: too many request messages", method->name));
        return;
    }
    const struct port_message *wire = (translation == NULL ? method : translation->wire)->request;
    const void *payload = service_parse(scratch, wire, data);
    if (payload == NULL) {
        refuse(backend,
               call,
               PORT_INTERNAL,
               text_format(scratch,
                           "%s: the request is malformed, nested more than %d deep or larger than "
                           "%zu MiB when decoded",
                           method->name,
                           PORT_NESTING_MAX,
                           SERVICE_DECODED_MAX >> 20));
        return;
    }
    const struct served_service *service = served_services[call->route.service];
    const char *note =
        service->ignored_fields_note == NULL ? NULL : service->ignored_fields_note(method);
    if (note != NULL && port_encoded_size(wire, payload) < data.size) {
        backend_note(backend, note);
    }
    if (translation != NULL && translation->request != NULL) {
        payload = translation->request(scratch, payload);
    }
    if (payload == NULL) {
        refuse(backend,
               call,
               PORT_UNIMPLEMENTED,
               text_format(scratch, "%s: sinkproof does not model this data format", method->name));
        return;
    }
    send_request(backend, call, payload, service_resource(method->request, payload));
}

static void take_half_close(struct backend *backend, struct call *call)
{
    const bool is_bidi = call->route.method->kind == PORT_BIDI;
    call->is_half_closed = true;
    if (call->is_on_link && is_bidi) {
        (void)send_envelope(backend, call, PORT_HALF_CLOSE, NULL);
    } else if (is_bidi) {
        end_call(backend, call, PORT_OK, (struct bytes){0}, (struct bytes){0});
    } else if (!call->is_on_link) {
        refuse(backend,
               call,
               PORT_INTERNAL,
               text_format(&backend->scratch, "%s: no request message", call->route.method->name));
    }
}

/* False if no service has the route. */
static bool
take_rest(struct backend *backend, struct call *call, const struct http_request *request)
{
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        if (served_services[i]->rest_request == NULL) {
            continue;
        }
        const struct rest_call rest = served_services[i]->rest_request(&backend->scratch, request);
        if (rest.method == NULL) {
            continue;
        }
        call->route = (struct route){.service = i, .method = rest.method};
        call->rest_context = rest.context;
        if (rest.error_or_null != NULL) {
            refuse(backend,
                   call,
                   PORT_INVALID_ARGUMENT,
                   words_printable(&backend->scratch, bytes_of_text(rest.error_or_null)));
        } else {
            send_request(backend, call, rest.payload, rest.resource);
        }
        return true;
    }
    return false;
}

static void take_http(struct backend *backend, struct call *call, struct bytes data)
{
    struct text_pool *scratch = &backend->scratch;
    struct http_request request = {.verb = words_split(&data, '\n')};
    request.query = words_split(&data, '\n');
    request.path = words_split(&request.query, '?');
    request.if_match = words_split(&data, '\n');
    request.body = data;
    const char *problem = NULL;
    json_t *body = control_handle(backend, &request, &problem);
    if (body != NULL) {
        end_http(backend, call, service_http_status(PORT_OK), body);
    } else if (problem != NULL) {
        refuse(backend, call, PORT_INVALID_ARGUMENT, problem);
    } else if (!take_rest(backend, call, &request)) {
        refuse(backend,
               call,
               PORT_UNIMPLEMENTED,
               text_format(scratch,
                           "%s %s",
                           words_printable(scratch, request.verb),
                           words_printable(scratch, request.path)));
    }
}

static void start_call(struct backend *backend, const struct input *input)
{
    struct call *call = create_call(backend, input);
    if (call == NULL) {
        return;
    }
    if (call->is_rest) {
        take_http(backend, call, input->data);
        return;
    }
    call->route = service_route(input->data);
    if (call->route.method == NULL) {
        refuse(backend, call, PORT_UNIMPLEMENTED, words_printable(&backend->scratch, input->data));
    }
}

/* What still arrives for a call that has ended is ignored. */
void calls_input(struct backend *backend, const struct input *input)
{
    pool_handle handle = POOL_NONE;
    if (!map_get(&backend->calls, key_of(&input->call), &handle)) {
        if (input->kind == INPUT_OPEN || input->kind == INPUT_HTTP) {
            start_call(backend, input);
        }
        return;
    }
    struct call *call = pool_get(&backend->call_pool, handle);
    if (input->kind == INPUT_MESSAGE) {
        take_message(backend, call, input->data);
    } else if (input->kind == INPUT_HALF_CLOSE) {
        take_half_close(backend, call);
    } else if (input->kind == INPUT_CANCEL) {
        destroy_call(backend, call);
    }
}
