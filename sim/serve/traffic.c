/* Puts the clients' requests on the link with the faults that the plan chooses, and hands back the
 * answers. */
#include "models/failures/catalogue.h"
#include "models/wire/frames/messages.h"
#include "sim/os/words.h"
#include "sim/serve/backend.h"
#include "sinks/port/fields.h"

#define SENDER             1u /* a socket names no subtask, so all clients are one sender */
#define SHORT_DEADLINE_MAX SECONDS(2)
#define NESTING_SEARCHED   3u

const struct served_request *backend_request(const struct backend *backend, uint32_t number)
{
    static const struct served_request none = {0};
    const struct served_request *request =
        arena_array_find(&backend->requests, number, sizeof(*request));
    return request == NULL ? &none : request;
}

uint32_t backend_current_request(const struct backend *backend)
{
    return backend->choice.span_kind == SPAN_REQUEST ? backend->choice.span : 0;
}

uint32_t traffic_pick(
    void *context, const struct choice_site *site, lane who, uint32_t ordinal, uint32_t mask)
{
    (void)who;
    (void)ordinal;
    struct backend *backend = context;
    const uint32_t number = backend_current_request(backend);
    struct served_request none = {0};
    struct served_request *request = backend->sending_or_null;
    if (request == NULL) {
        request = backend_request(backend, number)->method == NULL
                      ? &none
                      : arena_array_at(&backend->requests, &backend->arena, number, sizeof(none));
    }
    return fault_plan_pick(&backend->plan, request, number, site, mask);
}

/* A script may also say when a late write lands by the link's own site. */
static uint8_t landing_of(struct backend *backend, uint32_t number, uint8_t traits)
{
    static const uint8_t landings[] = {0, TRAIT_AFTER_RESTART, TRAIT_AT_END};
    for (size_t i = 0; i < link_site_count; i++) {
        if (strcmp(link_sites[i].name, "link.late") == 0) {
            struct served_request unfaulted = {0};
            return traits |
                   landings[fault_plan_pick(&backend->plan, &unfaulted, number, &link_sites[i], 7)];
        }
    }
    UNREACHABLE();
}

static struct link_fate choose_fate(void *context, uint32_t number, uint64_t payload_digest)
{
    struct backend *backend = context;
    struct served_request *request = backend->sending_or_null;
    CHECK(request != NULL);
    request->payload_digest = (uint32_t)payload_digest;
    late_writes_see_request(&backend->late_writes, request, backend->sched.now);
    const struct served_fault fault =
        fault_plan_call(&backend->plan, request, number, backend->sched.now);
    if (fault.fate.action == FATE_APPLIED_LATER) {
        late_writes_hold(
            &backend->late_writes, request, number, landing_of(backend, number, fault.traits));
    }
    return (struct link_fate){.fate = fault.fate,
                              .is_delayed = (fault.traits & TRAIT_DELAYED) != 0,
                              .is_silent = (fault.traits & TRAIT_SILENT) != 0,
                              .failure_or_null = fault.failure_or_null};
}

/* NOLINTNEXTLINE(misc-no-recursion): bounded by depth */
static uint32_t longest_list(const struct port_message *message, const void *value, uint32_t depth)
{
    uint32_t longest = 1;
    for (uint16_t i = 0; value != NULL && depth > 0 && i < message->field_count; i++) {
        const struct port_field *field = &message->fields[i];
        uint32_t count = 0;
        if (field->type == PORT_LIST) {
            count = field_list(field, value).count;
        } else if (field->type == PORT_MESSAGE) {
            count = longest_list(field->message, field_message(field, value), depth - 1);
        }
        longest = count > longest ? count : longest;
    }
    return longest;
}

/* No request says that it is the last, and its records are known only once a model has taken them.
 * So it is taken to carry as many as the largest so far, or as its longest list has items. */
static bool is_near_end(const struct backend *backend, const struct port_envelope *envelope)
{
    const struct records *records = &backend->records;
    const uint32_t expected = BUFFER_COUNT(&records->expected, record_id);
    const uint32_t carried =
        records->largest_request > 0
            ? records->largest_request
            : longest_list(envelope->method->request, envelope->payload, NESTING_SEARCHED);
    return expected > 0 && records->arrived_count + carried >= expected;
}

static uint32_t put_on_link(struct backend *backend, const struct port_envelope *envelope)
{
    return link_send(
        backend->world.link, backend->client_node, SENDER, lane_make(LANE_WRITER, 0), 1, envelope);
}

/* An object that is staged for a load job is no record yet. */
static bool
is_write(const struct backend *backend, uint32_t service, const struct port_method *method)
{
    return (served_services[service]->destination_scheme == NULL ||
            served_settings_has_scheme_of(backend->settings, service)) &&
           words_contain(served_services[service]->write_methods, bytes_of_text(method->name));
}

static void send_call(void *context,
                      const struct port_envelope *envelope,
                      const struct call_target *target_or_null)
{
    struct backend *backend = context;
    const struct port_method *method = envelope->method;
    if (target_or_null == NULL) {
        (void)put_on_link(backend, envelope);
        return;
    }
    struct served_request request = {
        .method = method,
        .resource = target_or_null->resource,
        .offset = service_offset(method->request, envelope->payload),
        .destination = target_or_null->destination,
        .service = (uint8_t)target_or_null->service,
        .form = target_or_null->is_kafka  ? FORM_KAFKA
                : target_or_null->is_rest ? FORM_REST
                                          : FORM_GRPC,
        .is_write = is_write(backend, target_or_null->service, method),
        .has_short_deadline =
            target_or_null->has_deadline && envelope->deadline <= SHORT_DEADLINE_MAX,
    };
    const struct served_service *service = served_services[request.service];
    if (service->sequence_of != NULL) {
        request.sequence = service->sequence_of(method, envelope->payload);
    }
    backend->plan.expects_records = backend->records.expected.size > 0;
    request.is_near_end = request.is_write && is_near_end(backend, envelope);
    request.occurrence = fault_plan_reach(&backend->plan, method->name, request.destination);
    backend->sending_or_null = &request;
    const uint32_t number = put_on_link(backend, envelope);
    backend->sending_or_null = NULL;
    memcpy(arena_array_at(&backend->requests, &backend->arena, number, sizeof(request)),
           &request,
           sizeof(request));
    backend->request_count++;
    backend->services_called |= UINT32_C(1) << request.service;
    backend->has_seen_write |= request.is_write;
}

static void cancel_call(void *context, uint64_t number)
{
    struct backend *backend = context;
    (void)link_cancel(backend->world.link, SENDER, number);
}

static void answer_call(void *context, const struct link_answer *received)
{
    struct backend *backend = context;
    calls_answer_failing(&backend->calls, &received->answer, failure_delivered(&backend->world));
}

static void note_call(void *context, const char *text)
{
    struct backend *backend = context;
    backend->has_unserved = true;
    backend_note(backend, text);
}

static json_t *control_call(void *context, const struct http_request *request, const char **problem)
{
    return control_handle(context, request, problem);
}

uint64_t traffic_fold_response(uint64_t digest, const struct call_response *response)
{
    /* The wording of an error may be corrected, and a server's responses differ between runs. */
    const bool varies = response->is_error || response->method == &relay_round_trip_method;
    return digest_fold(digest,
                       digest_fold(digest_fold(response->call, response->code),
                                   varies ? 0 : digest_bytes(response->data)));
}

static void see_response(void *context, const struct call_response *response)
{
    struct backend *backend = context;
    struct served_responses *kept = backend->responses_or_null;
    backend->response_digest = traffic_fold_response(backend->response_digest, response);
    if (kept != NULL) {
        struct call_response *copy = BUFFER_ADD(&kept->items, struct call_response);
        *copy = *response;
        copy->data.data = (const uint8_t *)text_copy(&kept->texts, response->data);
    }
}

void traffic_init(struct backend *backend)
{
    static const struct calls_driver driver = {.send = send_call,
                                               .cancel = cancel_call,
                                               .note = note_call,
                                               .control = control_call,
                                               .responded = see_response};
    const bool redraws = backend->settings->redraws_faults;
    const struct link_options options = {
        .latency_least = 1,
        .delay_unit = MS(10),
        .deadline_default = MS(100),
        .resets_lost_calls = true,
        .late_effect_max = redraws ? SECONDS(1) : LATE_WRITE_DELAY_MAX,
        .failures = {.catalogue_or_null = redraws ? NULL : &failure_catalogue, .is_drawn = true},
        .choose_or_null = redraws ? NULL : choose_fate,
    };
    backend->calls = (struct calls){.services = SERVED_TABLE,
                                    .driver = &driver,
                                    .context = backend,
                                    .world_or_null = &backend->world,
                                    .scratch = &backend->scratch,
                                    .timeout_default = SECONDS(30)};
    calls_init(&backend->calls, &backend->allocator);
    backend->client_node = world_add_node(&backend->world, lane_make(LANE_TASK, 0));
    (void)link_create(&backend->world, &options, answer_call, backend);
}

void traffic_see_effects(struct backend *backend, uint32_t position)
{
    for (uint32_t i = 0; i < SERVED_COUNT && late_writes_are_held(&backend->late_writes); i++) {
        if (served_services[i]->has_lock_waits != NULL &&
            served_services[i]->has_lock_waits(backend->services[i].state)) {
            late_writes_see_lock_wait(&backend->late_writes, i, backend->world.link);
        }
    }
    for (; late_writes_are_held(&backend->late_writes) && position < backend->journal.count;
         position++) {
        const struct journal_entry *entry = journal_at(&backend->journal, position);
        if (entry->kind >= WORLD_CREATED && entry->kind <= WORLD_REMOVED) {
            late_writes_see_effect(&backend->late_writes,
                                   backend_request(backend, entry->request),
                                   entry->request,
                                   backend->world.link);
        }
    }
}
