/* The model of Pub/Sub (clauses.def): its tables, resource names and dispatch.
 *
 * Guarantees: service-assigned ids, whole-request validation, limits, ordered delivery,
 * acknowledgement deadlines, exactly-once delivery. Freedoms: redelivery, a new topic that is not
 * visible yet. Faults: those of any call, partial publishes, deleted topics. Not modelled:
 * push and export subscriptions, schemas, IAM, seek, quotas, regions.
 *
 * Journal: WORLD_CREATED for each stored message, with the topic as its resource and the message id
 * as its generation; WORLD_VISIBLE for what the consumer receives and does. */
#include "models/pubsub/state.h"
#include "sim/core/engine/descriptor.h"
#include "sinks/base/digest.h"
#include "sinks/base/format.h"

/* The order matters. */
/* clang-format off */
#include "models/as_outcomes.def"
#include "models/pubsub/sites.def"
#include "models/as_fates.def"
#include "models/pubsub/sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/pubsub/sites.def"
#include "models/as_end.def"
};
/* clang-format on */

uint32_t pubsub_pick(struct pubsub *model, enum pubsub_site site, uint32_t wanted)
{
    struct world *world = model->env.world;
    return fault_pick(world->fault, &sites[site], world->nodes[model->env.node].lane, wanted | 1);
}

/* --- names ------------------------------------------------------------------------------------- */

/* Take the last segment off a resource name. */
static struct bytes pop_segment(struct bytes *name)
{
    size_t start = name->size;
    while (start > 0 && name->data[start - 1] != '/') {
        start--;
    }
    const struct bytes segment =
        start == 0 ? *name : (struct bytes){name->data + start, name->size - start};
    name->size = start > 0 ? start - 1 : 0;
    return segment;
}

static bool is_valid_id(struct bytes id)
{
    if (id.size < 3 || id.size > 255 || (id.size >= 4 && memcmp(id.data, "goog", 4) == 0)) {
        return false;
    }
    for (size_t i = 0; i < id.size; i++) {
        const uint8_t c = id.data[i];
        const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        if (!is_letter && (i == 0 || c == 0 || strchr("0123456789-_.~+%", c) == NULL)) {
            return false;
        }
    }
    return true;
}

bool pubsub_check_new_name(const struct tree *tree,
                           const char *collection,
                           struct bytes name,
                           struct model_replies *replies)
{
    struct bytes rest = name;
    const struct bytes id = pop_segment(&rest);
    if (!is_valid_id(id) || !bytes_equal(pop_segment(&rest), bytes_of_text(collection)) ||
        pop_segment(&rest).size == 0 || !bytes_equal(rest, BYTES_LITERAL("projects"))) {
        model_fail(replies,
                   PORT_INVALID_ARGUMENT,
                   "Invalid resource name given (name=%.*s).",
                   FORMAT_BYTES(name));
        return false;
    }
    if (tree_find(tree, name) != NULL) {
        model_fail(replies,
                   PORT_ALREADY_EXISTS,
                   "Resource already exists in the project (resource=%.*s).",
                   FORMAT_BYTES(id));
        return false;
    }
    return true;
}

void pubsub_not_found(struct bytes name, struct model_replies *replies)
{
    const struct bytes id = pop_segment(&name);
    model_fail(replies, PORT_NOT_FOUND, "Resource not found (resource=%.*s).", FORMAT_BYTES(id));
}

void *pubsub_find(const struct tree *tree, struct bytes name, struct model_replies *replies)
{
    void *found = tree_find(tree, name);
    if (found == NULL) {
        pubsub_not_found(name, replies);
    }
    return found;
}

/* --- the model --------------------------------------------------------------------------------- */

static void init_with_topics(struct pubsub *model, const struct model_env *env, struct bytes names)
{
    model->env = *env;
    model->scratch.arena = env->world->arena;
    model->poll_at = TIME_NEVER;
    model->push_at = TIME_NEVER;
    list_init(&model->streams);
    model->inbox = (struct backlog){
        .ordered = true,
        .exactly_once = pubsub_option(model, OPTION_EXACTLY_ONCE) != 0,
        .ack_deadline = ACK_DEADLINE_DEFAULT,
        .retention = TIME_NEVER,
    };
    for (struct bytes name = bytes_next_word(&names); name.size > 0;
         name = bytes_next_word(&names)) {
        if (pubsub_option(model, OPTION_TOPICS_EXIST) && tree_find(&model->topics, name) == NULL) {
            (void)pubsub_add_topic(model, &(struct pubsub_topic){.name = name});
        }
    }
}

/* A served model starts empty unless its scenario names topics. */
static void init(void *state, const struct model_env *env)
{
    const struct sink_option_value *topic = &env->options[OPTION_TOPIC];
    init_with_topics(
        state, env, topic->given || !env->world->served ? topic->text : (struct bytes){0});
}

static void init_dead_letter(void *state, const struct model_env *env)
{
    const struct sink_option_value *topic = &env->options[OPTION_TOPIC];
    init_with_topics(
        state, env, topic->given ? topic->text : BYTES_LITERAL("projects/p/topics/dead-letters"));
}

static void handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    static pubsub_handler *const handlers[] = {
#include "sinks/port/as_methods.def"
#undef PORT_METHOD
#define PORT_METHOD(service, id, method, ...) [id] = pubsub_handle_##method,
#include "sinks/port/pubsub.def"
/* Last. */
#include "sinks/port/as_end.def"
    };
    struct pubsub *model = state;
    scratch_reset(&model->scratch);
    model->digest = digest_fold(model->digest, request->request);
    model->serves_worker |= engine_descriptor_of_run(model->env.world)->fetches_input;
    model->reader = (struct feed_reader){request->sender, request->attempt};
    handlers[request->method->id](model, request, replies);
    pubsub_streams_wake(model, world_now(model->env.world));
}

static void event(void *state, uint8_t what, uint64_t a, uint64_t b)
{
    (void)a;
    (void)b;
    (what == EVENT_PUSH ? pubsub_streams_push : pubsub_consumer_poll)(state);
}

static void heal(void *state)
{
    (void)state; /* a deleted topic stays deleted, and no other fault lasts */
}

static uint32_t pending(const void *state)
{
    return ((const struct pubsub *)state)->inbox.count;
}

static uint64_t identity(const struct port_method *method, const void *payload)
{
    (void)method;
    (void)payload;
    return 0; /* Publish has no idempotency key (PS-04) */
}

static uint64_t digest(const void *state)
{
    return ((const struct pubsub *)state)->digest;
}

static const struct fate_menu fates[] = {
    {&pubsub_publish_method, &sites[SITE_PUBLISH], publish_fates},
    {&pubsub_create_topic_method, &sites[SITE_CREATE], create_fates},
};

static const struct fate_menu dead_letter_menu = {
    &pubsub_dead_letter_publish_method, &sites[SITE_DEAD_LETTER], dead_letter_fates};

static const char *const consumer_names[] = {"none", "plain", "message_id", "event_id", NULL};

static const struct sink_option options[] = {
#include "models/as_rows.def"
#include "models/pubsub/options.def"
};

static const struct clause clauses[] = {
#include "models/pubsub/clauses.def"
#include "models/rpc_clauses.def"
};

static const struct mark marks[] = {
#include "models/pubsub/marks.def"
};

static const struct sink_timing timings[] = {
    {.name = "consumer_memory",
     .clause = "PS-04",
     .left = {{.fact = SINK_TIMING_OPTION, .option = OPTION_CONSUMER_MEMORY}},
     .right = {{.fact = SINK_TIMING_REPEAT}},
     .sentence = "The consumer must remember an event id until the last replay of its record."},
};

static const char *const readers[] = {"topic", "subscriber", "consumer", NULL};
static const char *const causes[] = {"topic_deleted", NULL};

#define SHARED_MEMBERS                                                                             \
    .clauses = clauses, .clause_count = ARRAY_COUNT(clauses), .options = options,                  \
    .option_count = ARRAY_COUNT(options), .readers = readers, .causes = causes,                    \
    .state_size = sizeof(struct pubsub), .handle = handle, .event = event, .heal = heal,           \
    .pending = pending, .identity = identity, .digest = digest

const struct model_type pubsub_model = {
    .name = "pubsub",
    .sentence = "Pub/Sub: topics, ordering keys, pull subscriptions and a deduplicating consumer",
    .service = &pubsub_service,
    .sites = sites,
    .site_count = SITE_DEAD_LETTER,
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .marks = marks,
    .mark_count = ARRAY_COUNT(marks),
    .timings = timings,
    .timing_count = ARRAY_COUNT(timings),
    .init = init,
    SHARED_MEMBERS,
};

const struct model_type pubsub_dead_letter_model = {
    .name = "pubsub-dead-letter",
    .sentence =
        "Pub/Sub as a dead-letter queue; its topic is projects/p/topics/dead-letters unless set",
    .service = &pubsub_dead_letter_service,
    .sites = &sites[SITE_DEAD_LETTER],
    .site_count = 1,
    .fates = &dead_letter_menu,
    .fate_count = 1,
    .init = init_dead_letter,
    SHARED_MEMBERS,
};
