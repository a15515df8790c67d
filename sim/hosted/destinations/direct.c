#include "sim/hosted/destinations/direct.h"

#include "scenarios/read/services/service.h"
#include "sim/core/reading.h"
#include "sim/os/words.h"

struct logged_call {
    const struct port_method *method;
    const void *payload;
    uint64_t response;
};

static const struct service *target_of(const struct world *world)
{
    return &world->services[world->reading_or_null->rules->service];
}

/* Returns a digest of the reply. */
static uint64_t
call_model(struct world *world, const struct logged_call *call, struct model_replies *replies)
{
    const struct service *service = target_of(world);
    const struct model_request request = {.method = call->method,
                                          .payload = call->payload,
                                          .issued = world_now(world),
                                          .deadline = TIME_NEVER,
                                          .kind = PORT_CALL};
    world->reading_or_null->is_reader_calling = true;
    service->type->handle(service->state, &request, replies);
    world->reading_or_null->is_reader_calling = false;
    const struct model_reply *reply = &replies->items[0];
    CHECK(replies->count == 1);
    CHECK(reply->block_or_null == NULL);
    return reply->payload == NULL ? port_status_first(&reply->status)
                                  : port_digest(call->method->response, reply->payload);
}

static void answer_pending(struct direct *direct)
{
    const struct port_envelope envelope = direct->pending;
    const struct port_message *message = envelope.method->request;
    const size_t size = port_clone_size(message, envelope.payload);
    void *memory = text_memory(&direct->log->memory, 1, size);
    struct logged_call *call = BUFFER_ADD(&direct->log->calls, struct logged_call);
    struct model_replies replies = {.count = 0};
    call->method = envelope.method;
    call->payload = port_clone_into(message, envelope.payload, memory, size, NULL);
    call->response = call_model(direct->world, call, &replies);
    const struct port_answer answer = {.request = envelope.request,
                                       .kind = PORT_ANSWER,
                                       .method = envelope.method,
                                       .status = replies.items[0].status,
                                       .payload = replies.items[0].payload};
    direct->log->has_missed = port_status_first(&answer.status) == PORT_NOT_FOUND;
    direct->log->count++;
    direct->pending.method = NULL;
    calls_answer(&direct->calls, &answer);
}

void direct_take(void *context, const struct input *input)
{
    struct direct *direct = context;
    calls_input(&direct->calls, input);
    if (direct->pending.method != NULL) {
        answer_pending(direct);
    }
    text_pool_fini(&direct->scratch);
}

static void send_call(void *context,
                      const struct port_envelope *envelope,
                      const struct call_target *target_or_null)
{
    struct direct *direct = context;
    /* Kafka's requests come here without being offered, and get no response. */
    if (target_or_null != NULL && !target_or_null->is_kafka) {
        direct->pending = *envelope;
    }
}

static void cancel_call(void *context, uint64_t number)
{
    (void)context;
    (void)number;
}

static void note_call(void *context, const char *text)
{
    struct direct *direct = context;
    direct->refusal_or_null = text_copy(&direct->log->memory, bytes_of_text(text));
}

static bool offers(void *context, const struct port_method *method, bool is_rest)
{
    const struct direct *direct = context;
    return is_rest && method->service == target_of(direct->world)->type->service &&
           (direct->methods_or_null == NULL ||
            words_contain(direct->methods_or_null, bytes_of_text(method->name)));
}

void direct_open(struct direct *direct)
{
    static const struct calls_driver driver = {
        .send = send_call, .cancel = cancel_call, .note = note_call, .offers = offers};
    direct_log_fini(direct->log);
    direct->allocator = allocator_of_malloc();
    direct->calls = (struct calls){.services = SERVED_TABLE,
                                   .driver = &driver,
                                   .context = direct,
                                   .scratch = &direct->scratch,
                                   .timeout_default = CALLS_TIMEOUT_MAX};
    calls_init(&direct->calls, &direct->allocator);
}

void direct_close(struct direct *direct)
{
    calls_fini(&direct->calls);
}

bool direct_log_is_stale(const struct direct_log *log, struct world *world)
{
    for (uint32_t i = 0; i < log->count; i++) {
        const struct logged_call *call = BUFFER_AT(&log->calls, struct logged_call, i);
        struct model_replies replies = {.count = 0};
        if (call_model(world, call, &replies) != call->response) {
            return true;
        }
    }
    return false;
}

void direct_log_fini(struct direct_log *log)
{
    buffer_fini(&log->calls);
    text_pool_fini(&log->memory);
    *log = (struct direct_log){0};
}
