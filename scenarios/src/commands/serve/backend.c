/* Builds the world of a served run and moves its time. */
#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): MAP_ANONYMOUS */
#include "scenarios/src/commands/serve/backend.h"

#include "scenarios/src/base/words.h"

#include <stdlib.h>
#include <sys/mman.h>

/* One request may be copied several times before the limit is looked at again. */
#define HEADROOM           (SIZE_MAX > UINT32_MAX ? SERVICE_DECODED_MAX * 128 : SERVICE_DECODED_MAX)
#define NOTES_MAX          100u
#define TRACE_RING_COUNT   64u
#define PENDING_EVENTS_MAX (UINT32_C(1) << 24)

/* A leg of the link takes 1 ns. Looking this far ahead answers a call within the input that sent it. */
#define LOOK_AHEAD 8u

static const struct link_options link_options = {
    .latency_least = 1,
    .delay_unit = MS(10),
    .deadline_default = MS(100),
    .resets_lost_calls = true,
    .late_effect_max = SECONDS(1),
};

bool backend_map_arena(struct arena *arena, size_t soft_cap)
{
    void *memory = mmap(NULL,
                        soft_cap + HEADROOM,
                        PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE,
                        -1,
                        0);
    if (memory == MAP_FAILED) { /* NOLINT(performance-no-int-to-ptr): POSIX defines it so */
        return false;
    }
    arena_init(arena, memory, soft_cap + HEADROOM, soft_cap);
    return true;
}

void backend_unmap_arena(struct arena *arena)
{
    (void)munmap(arena->memory, arena->capacity);
}

static void *allocate(void *arena, size_t size)
{
    return size > ARENA_RECYCLED_MAX ? arena_take(arena, size) : arena_take_recycled(arena, size);
}

static void release(void *arena, void *memory, size_t size)
{
    if (size <= ARENA_RECYCLED_MAX) {
        arena_give_recycled(arena, memory, size);
    }
}

const struct served_request *backend_request(const struct backend *backend, uint32_t number)
{
    static const struct served_request none = {0};
    const struct served_request *request =
        arena_array_find(&backend->requests, number, sizeof(*request));
    return request == NULL ? &none : request;
}

static uint32_t current_request(const struct backend *backend)
{
    return backend->choice.span_kind == SPAN_REQUEST ? backend->choice.span : 0;
}

static uint32_t
pick(void *context, const struct choice_site *site, lane who, uint32_t ordinal, uint32_t mask)
{
    (void)who;
    (void)ordinal;
    struct backend *backend = context;
    const uint32_t number = current_request(backend);
    const struct served_request *request = backend->sending_or_null != NULL
                                               ? backend->sending_or_null
                                               : backend_request(backend, number);
    return fault_plan_pick(&backend->plan, request, number, site, mask);
}

static void keep_value(struct backend *backend, struct bytes value, uint64_t digest)
{
    const struct bytes key = {(const uint8_t *)&digest, sizeof(digest)};
    uint64_t index = BUFFER_COUNT(&backend->values, struct bytes);
    if (!map_get(&backend->value_indexes, key, &index)) {
        backend->is_over_limit |= map_set(&backend->value_indexes, key, index) != ERR_OK;
        value.data = memcpy(arena_take(&backend->arena, value.size), value.data, value.size);
        *BUFFER_ADD(&backend->values, struct bytes) = value;
    }
}

struct bytes backend_value(const struct backend *backend, uint64_t digest)
{
    const struct bytes key = {(const uint8_t *)&digest, sizeof(digest)};
    uint64_t index = 0;
    const bool is_kept = map_get(&backend->value_indexes, key, &index);
    CHECK(is_kept);
    return *BUFFER_AT(&backend->values, struct bytes, (size_t)index);
}

static record_id
identify(void *context, struct bytes value, uint64_t digest, struct world_guesses *guesses)
{
    (void)guesses;
    struct backend *backend = context;
    struct text_pool scratch = {0};
    const struct bytes key = served_services[backend->active_service]->record_key(
        &scratch, value, backend->settings->key_or_null);
    const record_id id = key.size == 0 ? 0 : records_intern(&backend->records, key);
    backend->is_over_limit |= key.size > 0 && id == 0;
    if (id != 0) {
        records_at(&backend->records, id)->last_request = current_request(backend);
        if (backend->settings->compared_count > 0) {
            keep_value(backend, value, digest);
        }
    }
    text_pool_fini(&scratch);
    return id;
}

/* A socket names no subtask, so all clients are one sender. */
#define SENDER 1u

static uint32_t put_on_link(struct backend *backend, const struct port_envelope *envelope)
{
    return link_send(
        backend->world.link, backend->client_node, SENDER, lane_make(LANE_WRITER, 0), 1, envelope);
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
        .is_write = words_contain(served_services[target_or_null->service]->write_methods,
                                  bytes_of_text(method->name)),
    };
    request.occurrence = fault_plan_reach(&backend->plan, method->name, request.destination);
    backend->sending_or_null = &request;
    const uint32_t number = put_on_link(backend, envelope);
    backend->sending_or_null = NULL;
    memcpy(arena_array_at(&backend->requests, &backend->arena, number, sizeof(request)),
           &request,
           sizeof(request));
    backend->request_count++;
    backend->has_seen_write |= request.is_write;
}

static void cancel_call(void *context, uint64_t number)
{
    struct backend *backend = context;
    (void)link_cancel(backend->world.link, SENDER, number);
}

static void note_call(void *context, const char *text)
{
    backend_note(context, text);
}

static json_t *control_call(void *context, const struct http_request *request, const char **problem)
{
    return control_handle(context, request, problem);
}

static const struct calls_driver driver = {send_call, cancel_call, note_call, control_call};

static void answer_call(void *context, const struct link_answer *received)
{
    struct backend *backend = context;
    calls_answer(&backend->calls, &received->answer);
}

static void take_input(struct backend *backend, const struct input *input)
{
    calls_input(&backend->calls, input);
    backend->is_over_limit |= backend->calls.is_over_limit;
}

static void add_service(struct backend *backend, uint32_t index)
{
    struct world *world = &backend->world;
    const struct model_type *model = served_services[index]->model;
    const uint32_t node = world_add_node(world, lane_make(LANE_SERVICE, index));
    clock_jump(
        &world->nodes[node].clock, 0, (int64_t)backend->settings->epoch - (int64_t)CLOCK_BASE);
    backend->services[index] =
        (struct service){model, arena_take_zeroed(world->arena, model->state_size), node};
    backend->envs[index] = (struct model_env){.world = world,
                                              .service = index,
                                              .node = node,
                                              .options = backend->settings->model_options[index]};
    world->service_count++;
    backend->active_service = index;
    model->init(backend->services[index].state, &backend->envs[index]);
}

static void create_world(struct backend *backend)
{
    const struct served_settings *settings = backend->settings;
    struct arena *arena = &backend->arena;
    struct world *world = &backend->world;
    const struct choice_options choices = {.mode = CHOICE_POLICY,
                                           .identity = settings->seed,
                                           .policy = pick,
                                           .policy_context = backend,
                                           .tape_cap = UINT32_MAX};
    choice_init(&backend->choice, arena, &choices);
    sched_init(&backend->sched,
               arena,
               NULL,
               &(struct sched_options){.event_count_max = PENDING_EVENTS_MAX});
    journal_init(&backend->journal, arena);
    trace_init(&backend->trace, arena, TRACE_RING_COUNT);
    fault_init(&backend->fault, &settings->menu, &backend->choice, settings->profile);
    world_init(world,
               arena,
               &backend->choice,
               &backend->sched,
               &backend->journal,
               &backend->trace,
               &backend->fault);
    world->served = true;
    world->identify = identify;
    world->identify_context = backend;
    world->services = backend->services;
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        add_service(backend, i);
    }
    backend->client_node = world_add_node(world, lane_make(LANE_TASK, 0));
    (void)link_create(world, &link_options, answer_call, backend);
}

static bool prepare(struct backend *backend, struct scenario_fault *fault)
{
    const struct served_settings *settings = backend->settings;
    if (!backend_map_arena(&backend->arena, settings->memory_max)) {
        (void)snprintf(fault->message,
                       sizeof(fault->message),
                       "cannot reserve %zu MiB of address space",
                       (settings->memory_max + HEADROOM) >> 20);
        return false;
    }
    backend->records.keeps_rows = settings->compared_count > 0;
    backend->plan.seed = settings->seed;
    backend->plan.draws = settings->draws_faults;
    return true;
}

struct backend *backend_create(json_t *json,
                               const char *name,
                               const char *expected_name_or_null,
                               struct bytes expected)
{
    struct backend *backend = memory_take(sizeof(*backend));
    struct served_settings *settings = text_memory(&backend->texts, 1, sizeof(*settings));
    backend->settings = settings;
    backend->unfinished_or_null = "the history ends before the client finished";
    backend->allocator = (struct allocator){&backend->arena, allocate, release};
    map_init(&backend->notes, &backend->allocator);
    map_init(&backend->value_indexes, &backend->allocator);
    records_init(&backend->records, &backend->allocator);
    fault_plan_init(&backend->plan, &backend->allocator);
    backend->calls = (struct calls){.driver = &driver,
                                    .context = backend,
                                    .scratch = &backend->scratch,
                                    .timeout_default = SECONDS(30),
                                    .digests_wording = true};
    calls_init(&backend->calls, &backend->allocator);

    struct scenario_fault fault;
    const bool is_ready =
        served_settings_init(settings, json, name, &fault) == ERR_OK && prepare(backend, &fault) &&
        (expected_name_or_null == NULL ||
         records_expect(
             &backend->records, expected, expected_name_or_null, settings->key_or_null, &fault) ==
             ERR_OK);
    const char *problem =
        is_ready
            ? fault_plan_script(&backend->plan, &backend->scratch, bytes_of_text(settings->faults))
            : fault.message;
    if (problem != NULL) {
        (void)fprintf(stderr, "sinkproof: %s%s\n", is_ready ? "--faults " : "", problem);
        backend_destroy(backend);
        return NULL;
    }
    create_world(backend);
    return backend;
}

void backend_destroy(struct backend *backend)
{
    served_settings_fini(backend->settings);
    fault_plan_fini(&backend->plan);
    records_fini(&backend->records);
    calls_fini(&backend->calls);
    buffer_fini(&backend->values);
    text_pool_fini(&backend->scratch);
    text_pool_fini(&backend->texts);
    backend_unmap_arena(&backend->arena);
    free(backend);
}

void backend_note(struct backend *backend, const char *text)
{
    struct bytes key = bytes_of_text(text);
    uint64_t count = 0;
    if (!map_get(&backend->notes, key, &count) && backend->notes.count >= NOTES_MAX) {
        key = BYTES_LITERAL("other refused requests");
        (void)map_get(&backend->notes, key, &count);
    }
    backend->is_over_limit |= map_set(&backend->notes, key, count + 1) != ERR_OK;
}

static void dispatch(struct backend *backend, const struct sched_event *event)
{
    const lane who = backend->world.nodes[event->node].lane;
    if (lane_kind_of(who) == LANE_SERVICE) {
        backend->active_service = lane_index_of(who);
    }
    if (event->kind >> 8 == DISPATCH_LINK) {
        link_event(backend->world.link, event);
    } else if (event->kind >> 8 == DISPATCH_MODEL) {
        const struct service *service = &backend->services[backend->active_service];
        service->type->event(service->state, (uint8_t)event->kind, event->a, event->b);
    }
    backend->is_over_limit |= arena_is_over(&backend->arena) || sched_is_over(&backend->sched);
}

static void run_due(struct backend *backend, nanos until)
{
    struct sched_event event;
    while (!backend->is_over_limit && sched_next_due(&backend->sched) <= until &&
           sched_step(&backend->sched, &event)) {
        dispatch(backend, &event);
    }
}

void backend_run_until(struct backend *backend, nanos until)
{
    if (until > backend->sched.now) {
        /* Only an event moves the scheduler's clock. */
        (void)sched_at(&backend->sched, until, 0, WORLD_EVENT(DISPATCH_RUN, 0), 0, 0);
        run_due(backend, until);
    }
}

void backend_heal(struct backend *backend)
{
    backend->plan.draws = false;
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        const struct service *service = &backend->services[i];
        backend->active_service = i;
        if (service->type->heal != NULL) {
            service->type->heal(service->state);
        }
    }
    /* A delayed message may turn out to be late as well, which takes another round. */
    do {
        link_heal(backend->world.link);
        backend_run_until(backend, backend->sched.now + LOOK_AHEAD);
    } while (!backend->is_over_limit && link_effects_pending(backend->world.link) > 0);
}

nanos backend_next_due(struct backend *backend)
{
    const nanos due = sched_next_due(&backend->sched);
    return due == TIME_NEVER ? due : nanos_sub(due, backend->skipped);
}

void backend_input(struct backend *backend, const struct input *input)
{
    if (input->kind == INPUT_CANCEL) {
        take_input(backend, input); /* first, so that no event reaches a peer that is gone */
    }
    backend_run_until(backend,
                      (input->time < BACKEND_TIME_MAX ? input->time : BACKEND_TIME_MAX) +
                          backend->skipped);
    if (backend->is_over_limit) {
        return;
    }
    if (input->kind == INPUT_END) {
        backend_heal(backend);
        backend->unfinished_or_null =
            input->data.size == 0 ? NULL : words_printable(&backend->texts, input->data);
    } else if (input->kind == INPUT_REFUSED) {
        backend_note(backend, words_printable(&backend->scratch, input->data));
    } else if (input->kind != INPUT_TICK) {
        take_input(backend, input);
    }
    run_due(backend, backend->sched.now + LOOK_AHEAD);
    text_pool_fini(&backend->scratch);
}
