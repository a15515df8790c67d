/* Any DDL and any requests get exactly one status from the Spanner model.
 *
 * The input is a schema up to the first NUL, then requests: a method, a size and an encoded message.
 * The database is "d", and its first session is "d/sessions/s1". */
#include "models/spanner/state.h"
#include "sim/tests/fuzz/target.h"

#include <stdlib.h>

#define ARENA_SIZE ((size_t)16 << 20)

struct bench {
    struct arena arena;
    struct choice choice;
    struct sched sched;
    struct journal journal;
    struct trace trace;
    struct fault_menu menu;
    struct fault fault;
    struct world world;
    struct spanner model;
};

static void start(struct bench *bench, void *memory, struct bytes ddl)
{
    struct arena *arena = &bench->arena;
    arena_init(arena, memory, ARENA_SIZE, ARENA_SIZE / 2);
    choice_init(&bench->choice, arena, &(struct choice_options){.mode = CHOICE_CALM});
    sched_init(&bench->sched, arena, &bench->choice, &(struct sched_options){0});
    journal_init(&bench->journal, arena);
    bench->trace = (struct trace){0};
    fault_init(&bench->fault, &bench->menu, &bench->choice, PROFILE_DOCUMENTED);
    world_init(&bench->world,
               arena,
               &bench->choice,
               &bench->sched,
               &bench->journal,
               &bench->trace,
               &bench->fault);
    struct sink_option_value *options =
        arena_take_zeroed(arena, spanner_model.option_count * sizeof(*options));
    for (size_t i = 0; i < spanner_model.option_count; i++) {
        options[i].number = spanner_model.options[i].fallback;
    }
    options[OPTION_DATABASE].text = BYTES_LITERAL("d");
    options[OPTION_DDL].text = ddl;
    const uint32_t node = world_add_node(&bench->world, lane_make(LANE_SERVICE, 0));
    spanner_model.init(
        &bench->model,
        &(struct model_env){.world = &bench->world, .node = node, .options = options});
}

static void call(struct bench *bench, const struct port_method *method, const void *payload)
{
    struct model_replies replies = {.count = 0};
    const struct model_request request = {
        .request = 1, .method = method, .payload = payload, .kind = PORT_CALL};
    spanner_model.handle(&bench->model, &request, &replies);
    CHECK(replies.count == 1);
    CHECK(bench->model.collisions == 0);
    if (replies.items[0].status.count == 0 && method->kind == PORT_UNARY &&
        method->response != NULL) {
        (void)port_digest(method->response, replies.items[0].payload);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct allocator allocator = allocator_of_malloc();
    const uint8_t *end = size > 0 ? memchr(data, 0, size) : NULL;
    struct byte_reader input;
    byte_reader_init(&input, (struct bytes){data, size});
    struct bench *bench = calloc(1, sizeof(*bench));
    void *memory = malloc(ARENA_SIZE);
    CHECK(bench != NULL);
    CHECK(memory != NULL);
    start(bench, memory, byte_reader_bytes(&input, end == NULL ? size : (size_t)(end - data)));
    (void)byte_reader_u8(&input);
    call(bench,
         &spanner_create_session_method,
         &(struct spanner_create_session_request){.database = BYTES_LITERAL("d")});
    while (byte_reader_left(&input) > 0 && !arena_is_over(&bench->arena)) {
        const struct port_method *method =
            spanner_service.methods[byte_reader_u8(&input) % spanner_service.method_count];
        const struct bytes encoded = byte_reader_bytes(&input, byte_reader_u8(&input));
        void *payload = NULL;
        size_t payload_size = 0;
        if (port_parse(method->request, encoded, &allocator, &payload, &payload_size) == ERR_OK) {
            call(bench, method, payload);
            allocator_give(&allocator, payload, payload_size);
        }
    }
    free(memory);
    free(bench);
    return 0;
}
