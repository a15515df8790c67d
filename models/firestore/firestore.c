/* The model of Firestore in Native mode, Standard edition (clauses.def): its tables, its dispatch, and
 * the writes that wait for locks.
 *
 * Guarantees: atomic commits with preconditions and transforms; strong reads and reads in the past;
 * queries and aggregations; serializable transactions with locks and time limits. Freedoms: which side
 * of a conflict waits or fails (transactions.c); the order and the pages of reads (models/freedoms.h).
 * Faults: those of any call, contention with other
 * clients, transactions that expire early, single writes of a BatchWrite that fail. Not modelled:
 * composite indexes, exemptions from indexing, TTL policies, listeners, security rules, vector search, pipelines, Datastore mode. */
#include "models/firestore/state.h"
#include "sim/core/link/link.h"

#define REQUEST_SIZE_MAX ((size_t)10 << 20)

/* A write that waits for locks. It is handled anew whenever a transaction ends. */
struct waiting_write {
    struct list_link link;
    struct model_request request;
    uint64_t ticket; /* for the response */
    uint64_t rank;
};

/* The order matters. */
/* clang-format off */
#include "models/as_outcomes.def"
#include "models/firestore/sites.def"
#include "models/as_fates.def"
#include "models/firestore/sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/firestore/sites.def"
#include "models/as_end.def"
};

static fs_handler *const handlers[] = {
#include "sinks/port/as_methods.def"
#undef PORT_METHOD
#define PORT_METHOD(service, id, method, ...) [id] = fs_handle_##method,
#include "sinks/port/firestore.def"
#include "sinks/port/as_end.def"
};
/* clang-format on */

uint32_t fs_pick(struct firestore *model, enum firestore_site site, uint32_t wanted)
{
    struct world *world = model->env.world;
    if (model->has_waited) {
        return 0;
    }
    return fault_pick(world->fault, &sites[site], world->nodes[model->env.node].lane, wanted | 1);
}

void fs_look_again(struct firestore *model, nanos due)
{
    if (!list_is_empty(&model->waiting) && due < model->next_look) {
        model->next_look = due;
        (void)model_at(&model->env, due, 0, 0, 0);
    }
}

bool firestore_has_lock_waits(const void *state)
{
    return !list_is_empty(&((const struct firestore *)state)->waiting);
}

static void init(void *state, const struct model_env *env)
{
    struct firestore *model = state;
    model->env = *env;
    model->scratch.arena = env->world->arena;
    model->next_look = TIME_NEVER;
    list_init(&model->open);
    list_init(&model->waiting);
}

static bool check_request(struct firestore *model, const struct model_request *request)
{
    if (model->has_waited && world_now(model->env.world) >= request->deadline) {
        return FS_FAIL(model, PORT_DEADLINE_EXCEEDED, "A deadline was exceeded on the server.");
    }
    if (port_encoded_size(request->method->request, request->payload) > REQUEST_SIZE_MAX) {
        CLAUSE_APPLIES("FI-07");
        return FS_INVALID(
            model, "Request payload size exceeds the limit: %zu bytes.", REQUEST_SIZE_MAX);
    }
    return true;
}

/* False, without a reply, if the request must wait. */
static bool
serve(struct firestore *model, const struct model_request *request, struct model_replies *replies)
{
    scratch_reset(&model->scratch);
    model->request = request;
    model->replies = replies;
    model->response = NULL;
    model->waits_until = 0;
    if (check_request(model, request) && handlers[request->method->id](model, request->payload)) {
        model_reply(replies, PORT_OK, model->response);
    } else if (model->waits_until == 0) {
        (void)model_fail(
            replies, (enum port_code)model->error.code, "%.*s", FORMAT_BYTES(model->error.message));
    }
    return model->waits_until == 0;
}

static void wait_longer(struct firestore *model, const struct waiting_write *write)
{
    const nanos now = world_now(model->env.world);
    const nanos deadline = write->request.deadline > now ? write->request.deadline : now;
    fs_look_again(model, model->waits_until < deadline ? model->waits_until : deadline);
}

static void handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    struct firestore *model = state;
    model->rank = ++model->rank_count;
    model->has_waited = false;
    if (serve(model, request, replies)) {
        return;
    }
    struct waiting_write *write = arena_take(model->env.world->arena, sizeof(*write));
    *write = (struct waiting_write){
        .request = *request, .ticket = link_defer(model->env.world->link), .rank = model->rank};
    write->request.payload =
        scratch_keep_message(&model->scratch, request->method->request, request->payload);
    list_push_back(&model->waiting, &write->link);
    wait_longer(model, write);
}

static void look_at_waiting_writes(void *state, uint8_t what, uint64_t a, uint64_t b)
{
    struct firestore *model = state;
    (void)what;
    (void)a;
    (void)b;
    if (world_now(model->env.world) < model->next_look) {
        return; /* an earlier look has taken the place of this one */
    }
    model->next_look = TIME_NEVER;
    model->has_waited = true;
    for (struct list_link *link = list_first(&model->waiting); link != NULL;) {
        struct waiting_write *write = LIST_ITEM(link, struct waiting_write, link);
        struct model_replies replies = {0};
        link = list_next(&model->waiting, link);
        model->rank = write->rank;
        if (serve(model, &write->request, &replies)) {
            list_remove(&model->waiting, &write->link);
            link_respond(model->env.world->link, write->ticket, &replies.items[0]);
        } else {
            wait_longer(model, write);
        }
    }
}

static void heal(void *state)
{
    (void)state; /* no fault outlasts its call */
}

static uint32_t pending(const void *state)
{
    return (uint32_t)((const struct firestore *)state)->waiting.count;
}

static uint64_t identity(const struct port_method *method, const void *payload)
{
    (void)method;
    (void)payload;
    return 0; /* a request has many documents */
}

static const struct fate_menu fates[] = {
    {&firestore_commit_method, &sites[SITE_WRITE], write_fates},
    {&firestore_batch_write_method, &sites[SITE_WRITE], write_fates},
    {&firestore_create_document_method, &sites[SITE_WRITE], write_fates},
    {&firestore_update_document_method, &sites[SITE_WRITE], write_fates},
    {&firestore_delete_document_method, &sites[SITE_WRITE], write_fates},
    {&firestore_get_document_method, &sites[SITE_CALL], call_fates},
    {&firestore_batch_get_documents_method, &sites[SITE_CALL], call_fates},
    {&firestore_list_documents_method, &sites[SITE_CALL], call_fates},
    {&firestore_list_collection_ids_method, &sites[SITE_CALL], call_fates},
    {&firestore_run_query_method, &sites[SITE_CALL], call_fates},
    {&firestore_run_aggregation_query_method, &sites[SITE_CALL], call_fates},
    {&firestore_begin_transaction_method, &sites[SITE_CALL], call_fates},
    {&firestore_rollback_method, &sites[SITE_CALL], call_fates},
};

static const struct clause clauses[] = {
#include "models/as_rows.def"
#include "models/firestore/clauses.def"
/* Then those of every service. */
#include "models/rpc_clauses.def"
};

static const char *const readers[] = {"database", NULL};
static const char *const causes[] = {"deleted", NULL};

const struct model_type firestore_model = {
    .name = "firestore",
    .sentence = "Firestore: documents, queries, commits, BatchWrite and transactions with locks",
    .service = &firestore_service,
    .sites = sites,
    .site_count = ARRAY_COUNT(sites),
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .clauses = clauses,
    .clause_count = ARRAY_COUNT(clauses),
    .readers = readers,
    .causes = causes,
    .state_size = sizeof(struct firestore),
    .init = init,
    .handle = handle,
    .event = look_at_waiting_writes,
    .heal = heal,
    .pending = pending,
    .identity = identity,
    .digest = NULL, /* the journal has all its changes; see sim/core/digest_nodes.h */
};
