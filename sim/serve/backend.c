/* Builds the world of a served run and moves its time. */
#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): MAP_ANONYMOUS */
#include "sim/serve/backend.h"

#include "sim/os/words.h"
#include "sim/serve/subscriber.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

/* One request may be copied several times before the limit is looked at again. */
#define HEADROOM           (SIZE_MAX > UINT32_MAX ? SERVICE_DECODED_MAX * 128 : SERVICE_DECODED_MAX)
#define PAGES_RETURNED_MIN ((size_t)256 << 10)
#define SMALL_PAGES_SIZE   ((size_t)8 << 20)
#define NOTES_MAX          100u
#define PENDING_EVENTS_MAX (UINT32_C(1) << 24)

/* A leg of the link takes 1 ns. Looking this far ahead answers a call within the input that sent it. */
#define LOOK_AHEAD 8u

/* Under `ulimit -v` the headroom takes an eighth of the limit, as judging needs an arena too. */
static size_t headroom(void)
{
    struct rlimit limit;
    return getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur / 8 < HEADROOM
               ? (size_t)(limit.rlim_cur / 8)
               : HEADROOM;
}

bool backend_map_arena(struct arena *arena, size_t soft_cap)
{
    const size_t size = soft_cap + headroom();
    void *memory = mmap(
        NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (memory == MAP_FAILED) { /* NOLINT(performance-no-int-to-ptr): POSIX defines it so */
        return false;
    }
    /* A large run spends a quarter of its time on page faults without this. */
    if (size > SMALL_PAGES_SIZE) {
        (void)madvise((char *)memory + SMALL_PAGES_SIZE, size - SMALL_PAGES_SIZE, MADV_HUGEPAGE);
    }
    arena_init(arena, memory, size, soft_cap);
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
    /* A large block is a table that was outgrown, and its size is seldom asked for again. */
    if (size >= PAGES_RETURNED_MIN) {
        const size_t page = (size_t)sysconf(_SC_PAGESIZE);
        const size_t head = (page - (uintptr_t)memory % page) % page;
        (void)madvise((char *)memory + head, (size - head) / page * page, MADV_DONTNEED);
    }
    if (size <= ARENA_RECYCLED_MAX) {
        arena_give_recycled(arena, memory, size);
    }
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
                                           .policy = traffic_pick,
                                           .policy_context = backend,
                                           .tape_cap = UINT32_MAX};
    choice_init(&backend->choice, arena, &choices);
    sched_init(&backend->sched,
               arena,
               NULL,
               &(struct sched_options){.event_count_max = PENDING_EVENTS_MAX});
    journal_init(&backend->journal, arena);
    backend->trace = (struct trace){0};
    fault_init(&backend->fault, &settings->menu, &backend->choice, settings->profile);
    backend->fault.offers_all = !settings->redraws_faults;
    world_init(world,
               arena,
               &backend->choice,
               &backend->sched,
               &backend->journal,
               &backend->trace,
               &backend->fault);
    world->served = true;
    world->identify = identify_value;
    world->identify_context = backend;
    world->keeps_envelopes = keys_name_envelope(backend->settings->key) ||
                             keys_name_envelope(backend->settings->compared);
    backend->outputs = (struct outputs){.rejects_or_null = identify_rejects, .context = backend};
    const char *letters = settings->declared.dead_letters;
    backend->outputs.letter_topic = bytes_of_text(letters == NULL ? "" : letters);
    const bool has_rules =
        settings->declared.rows[ROW_REJECTED].size > 0 || backend->outputs.letter_topic.size > 0;
    world->outputs_or_null = has_rules ? &backend->outputs : NULL;
    world->services = backend->services;
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        add_service(backend, i);
    }
    pubsub_model_observe(&backend->services[SERVED_INDEX_pubsub], backend, subscriber_observe);
    traffic_init(backend);
}

static const char *prepare(struct backend *backend, const char *name)
{
    struct served_settings *settings = backend->settings;
    struct scenario_fault fault;
    if (served_settings_init(settings, backend->json, name, &fault) != ERR_OK) {
        return text_format(&backend->texts, "%s", fault.message);
    }
    if (!backend_map_arena(&backend->arena, settings->memory_max)) {
        return text_format(&backend->texts,
                           "cannot reserve %zu MiB of address space; lower --max-memory",
                           (settings->memory_max + headroom()) >> 20);
    }
    backend->records.key = settings->key;
    backend->records.keeps_rows = settings->compared.count > 0 ||
                                  settings->order_by_or_null != NULL ||
                                  settings->declared.routes.count > 0;
    backend->records.compared = settings->compared;
    backend->records.reads_changes = settings->declared.changelog != CHANGELOG_NONE;
    if (records_mark(&backend->records, &settings->declared, &fault) != ERR_OK) {
        return text_format(&backend->texts, "%s", fault.message);
    }
    backend->plan.draws = settings->draws_faults;
    backend->expects_faults = settings->draws_faults;
    const char *problem =
        fault_plan_script(&backend->plan, &backend->texts, bytes_of_text(settings->faults));
    if (problem != NULL) {
        return text_format(&backend->texts, "--faults %s", problem);
    }
    create_world(backend);
    problem = creation_of_settings(backend);
    return problem == NULL ? NULL : text_format(&backend->texts, "--create %s", problem);
}

/* NULL, or what is wrong. Call finish in either case. */
static const char *start(struct backend *backend, json_t *json, const char *name)
{
    *backend = (struct backend){.json = json_incref(json)};
    backend->settings = text_memory(&backend->texts, 1, sizeof(*backend->settings));
    backend->unfinished_or_null = "the history ends before the client finished";
    backend->allocator = (struct allocator){&backend->arena, allocate, release};
    map_init(&backend->notes, &backend->allocator);
    map_init(&backend->value_indexes, &backend->allocator);
    records_init(&backend->records, &backend->allocator);
    fault_plan_init(&backend->plan, backend->settings, &backend->allocator);
    calls_init(&backend->calls, &backend->allocator);
    return prepare(backend, name);
}

static void finish(struct backend *backend)
{
    relay_end(&backend->relay);
    served_settings_fini(backend->settings);
    fault_plan_fini(&backend->plan);
    late_writes_fini(&backend->late_writes);
    records_fini(&backend->records);
    calls_fini(&backend->calls);
    buffer_fini(&backend->values);
    buffer_fini(&backend->messages);
    text_pool_fini(&backend->scratch);
    text_pool_fini(&backend->texts);
    backend_unmap_arena(&backend->arena);
    json_decref(backend->json);
    json_decref(backend->first_json);
    json_decref(backend->next_json_or_null);
}

struct backend *backend_create(json_t *json,
                               const char *name,
                               const char *expected_name_or_null,
                               struct bytes expected)
{
    struct backend *backend = memory_take(sizeof(*backend));
    struct scenario_fault fault;
    const char *problem = start(backend, json, name);
    backend->first_json = json_incref(json);
    if (problem == NULL && expected_name_or_null != NULL &&
        records_expect(&backend->records, expected, expected_name_or_null, &fault) != ERR_OK) {
        problem = fault.message;
    }
    if (problem != NULL) {
        (void)fprintf(stderr, "sinkproof: %s\n", problem);
        backend_destroy(backend);
        return NULL;
    }
    return backend;
}

void backend_destroy(struct backend *backend)
{
    finish(backend);
    free(backend);
}

const char *backend_request_reset(struct backend *backend, json_t *json)
{
    /* The trial's arena is small, as both must fit under a limit on address space. */
    json_t *small = json_deep_copy(json);
    served_settings_override(small, &(struct options){.max_memory = "64"});
    struct backend *trial = memory_take(sizeof(*trial));
    const char *problem = start(trial, small, "body");
    problem = problem == NULL ? NULL : words_printable(&backend->scratch, bytes_of_text(problem));
    backend_destroy(trial);
    json_decref(small);
    if (problem == NULL) {
        json_decref(backend->next_json_or_null);
        backend->next_json_or_null = json_incref(json);
    }
    return problem;
}

static void reset(struct backend *backend)
{
    calls_end_all(&backend->calls, "sinkproof was reset");
    json_t *json = json_incref(backend->next_json_or_null);
    json_t *first_json = json_incref(backend->first_json);
    const uint64_t digest = backend->response_digest;
    struct served_decoder *decoder = backend->decoder_or_null;
    struct served_responses *responses = backend->responses_or_null;
    struct server_pool *server_or_null = backend->relay.server;
    finish(backend);
    backend->is_over_limit = start(backend, json, "body") != NULL;
    backend->first_json = first_json;
    backend->decoder_or_null = decoder;
    backend->responses_or_null = responses;
    backend->response_digest = digest;
    if (!backend->is_over_limit) {
        relayed_begin(backend, server_or_null);
        backend_note(backend, "only what came after the last reset was judged");
    }
    json_decref(json);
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
    const uint32_t position = backend->journal.count;
    if (lane_kind_of(who) == LANE_SERVICE) {
        backend->active_service = lane_index_of(who);
    }
    if (event->kind >> 8 == DISPATCH_LINK) {
        link_event(backend->world.link, event);
    } else if (event->kind >> 8 == DISPATCH_MODEL) {
        const struct service *service = &backend->services[backend->active_service];
        service->type->event(service->state, (uint8_t)event->kind, event->a, event->b);
    }
    traffic_see_effects(backend, position);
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
    fault_plan_heal(&backend->plan);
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
        backend->client_end = input->number < CLIENT_END_COUNT ? (uint8_t)input->number : 0;
        backend->unfinished_or_null =
            input->data.size == 0 ? NULL : words_printable(&backend->texts, input->data);
    } else if (input->kind == INPUT_REFUSED) {
        backend->has_unserved = true;
        backend_note(backend, words_printable(&backend->scratch, input->data));
    } else if (input->kind != INPUT_TICK && input->kind != INPUT_FAULTS) {
        take_input(backend, input);
    }
    run_due(backend, backend->sched.now + LOOK_AHEAD);
    relayed_see_input(backend, input);
    text_pool_fini(&backend->scratch);
    if (backend->next_json_or_null != NULL) {
        reset(backend);
    }
}
