#include "sim/core/model.h"

#include "sim/core/audit.h"
#include "sim/core/link/failure.h"
#include "sim/core/outputs.h"
#include "sim/core/reading.h"
#include "sinks/base/digest.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* The source record is what wiring recognises by content. */
NOINLINE static void keep_stray(struct world *world, uint64_t digest, struct bytes value)
{
    struct world_stray *stray = arena_take(world->arena, sizeof(*stray));
    value.data = memcpy(arena_take(world->arena, value.size), value.data, value.size);
    *stray = (struct world_stray){world->strays, digest, value};
    world->strays = stray;
}

struct model_content model_content_of(const struct model_env *env, struct bytes value)
{
    struct world *world = env->world;
    struct model_content content = {0};

    content.digest = digest_bytes(value);
    if (UNLIKELY(world->reading_or_null != NULL)) {
        content = reading_content_of(env, value, content.digest);
    } else if (world->identify != NULL) {
        content.record = world->identify(world->identify_context, value, content.digest);
    }
    if (UNLIKELY(content.record == 0 && world->keeps_strays) && value.size > 0 &&
        reading_has_stray(world, &content)) {
        keep_stray(world, content.digest, value);
    }
    /* An empty value is content only if a record is empty. */
    return value.size == 0 && content.record == 0 ? ((struct model_content){0}) : content;
}

static SPECIALISED struct journal_entry note_row(const struct model_env *env,
                                                 const struct model_effect *effect,
                                                 struct model_content content)
{
    const struct model_request *request = effect->request_or_null;
    CHECK(effect->kind >= WORLD_CREATED);
    CHECK(effect->kind < JOURNAL_KIND_COUNT);
    struct journal_entry entry = {
        .kind = effect->kind,
        .code = effect->code,
        .lane = env->world->nodes[env->node].lane,
        .attempt = request == NULL ? 0 : request->attempt,
        .service = narrow_u16(env->service),
        .record = content.record,
        .request = request == NULL ? 0 : request->request,
        .resource = effect->resource,
        .generation = effect->generation,
        .value = content.digest,
    };
    if (UNLIKELY(content.pack != 0)) {
        const struct model_content row = content;
        const struct reading_pack wrong = reading_pack_of(env->world, &row);
        entry.a = wrong.closest;
        entry.b = wrong.wrong_fields;
    }
    if (UNLIKELY(env->world->outputs_or_null != NULL)) {
        outputs_classify(env->world, &entry);
    }
    world_note(env->world, entry);
    return entry;
}

/* Once for each row, or without content if there is none. */
NOINLINE static void note_pack(const struct model_env *env,
                               const struct model_effect *effect,
                               struct model_content content)
{
    const struct reading_pack pack = reading_pack_of(env->world, &content);
    struct reading_state *reading = env->world->reading_or_null;
    if (pack.count == 0) {
        (void)note_row(env, effect, (struct model_content){0});
    }
    for (uint32_t i = 0; i < pack.count; i++) {
        const struct journal_entry entry = note_row(env, effect, pack.rows[i]);
        const bool is_data = entry.value != 0 && entry.kind != WORLD_SECONDARY;
        reading->has_damaged_value |= is_data && pack.is_damaged;
        if (is_data && reading->unreadable_or_null == NULL) {
            reading->unreadable_or_null = pack.unreadable_or_null;
        }
    }
}

void model_note(const struct model_env *env, const struct model_effect *effect)
{
    const struct model_content content =
        effect->value.size == 0 ? effect->content : model_content_of(env, effect->value);
    struct audit *audit = audit_watching_or_null(env->world);
    if (UNLIKELY(audit != NULL)) {
        audit->type->see_effect(audit, env->service, effect, content.digest);
    }
    if (UNLIKELY(content.pack != 0)) {
        note_pack(env, effect, content);
    } else {
        (void)note_row(env, effect, content);
    }
}

void model_note_slow(const struct model_env *env, nanos length)
{
    world_note(env->world,
               (struct journal_entry){.kind = HOST_INJECTED,
                                      .code = FAULT_SERVICE,
                                      .lane = env->world->nodes[env->node].lane,
                                      .a = length});
}

void model_note_partial_fault(const struct model_env *env,
                              const struct model_request *request,
                              enum fault_kind kind,
                              enum port_code code)
{
    failure_note(env->world,
                 (struct journal_entry){.kind = HOST_INJECTED,
                                        .code = (uint8_t)kind,
                                        .lane = env->world->nodes[env->node].lane,
                                        .service = narrow_u16(env->service),
                                        .request = request->request,
                                        .value = code,
                                        .b = request->request});
}

void model_note_quota(const struct model_env *env, uint32_t option)
{
    uint8_t text[96];
    struct byte_writer writer;
    if (env->world->observer_or_null == NULL) {
        return;
    }
    byte_writer_init(&writer, text, sizeof(text));
    byte_writer_text(&writer, "quota ");
    byte_writer_text(&writer, env->world->services[env->service].type->options[option].key);
    byte_writer_text(&writer, " is ");
    byte_writer_decimal(&writer, env->options[option].number);
    WORLD_DETAIL(env->world, .text = byte_writer_view(&writer));
}

const struct service *model_of(const struct world *world, const struct port_service *service)
{
    for (uint32_t i = 0; i < world->service_count; i++) {
        if (world->services[i].type->service == service) {
            return &world->services[i];
        }
    }
    return NULL;
}

sched_handle model_at(const struct model_env *env, nanos due, uint8_t what, uint64_t a, uint64_t b)
{
    return sched_at(env->world->sched, due, env->node, WORLD_EVENT(DISPATCH_MODEL, what), a, b);
}

void model_reply(struct model_replies *replies, enum port_code code, const void *payload_or_null)
{
    CHECK(replies->count < MODEL_REPLY_MAX);
    struct model_reply *reply = &replies->items[replies->count];
    reply->kind = PORT_ANSWER;
    reply->outcome = PORT_OUTCOME_NONE;
    reply->status.count = 0;
    if (code != PORT_OK) {
        reply->status = port_status_grpc(code);
    }
    reply->payload = payload_or_null;
    reply->after = 0;
    reply->block_or_null = NULL;
    replies->count++;
}

void *model_reply_in_block(struct model_replies *replies, const struct model_env *env, size_t size)
{
    void *block = arena_take_recycled(env->world->arena, size);
    model_reply(replies, PORT_OK, block);
    struct model_reply *reply = &replies->items[replies->count - 1];
    reply->block_or_null = block;
    reply->block_size = size;
    return block;
}

struct rpc_status *
model_fail(struct model_replies *replies, enum port_code code, const char *format, ...)
{
    char *text = replies->failure_text;
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, MODEL_MESSAGE_MAX, format, arguments);
    va_end(arguments);
    if (size >= MODEL_MESSAGE_MAX) {
        memcpy(text + MODEL_MESSAGE_MAX - sizeof("..."), "...", sizeof("..."));
    }
    const struct bytes message = bytes_of_text(text);
    if (!bytes_is_utf8(message)) { /* it quotes binary data, or was cut inside a character */
        for (size_t i = 0; i < message.size; i++) {
            text[i] = (char)(message.data[i] < 0x80 ? text[i] : '?');
        }
    }
    CHECK(code != PORT_OK);
    model_reply(replies, code, NULL);
    replies->failure = (struct rpc_status){.code = (int32_t)code, .message = message};
    struct port_cause *cause = &replies->items[replies->count - 1].status.causes[0];
    cause->detail_message_or_null = &rpc_status_message;
    cause->detail_or_null = &replies->failure;
    return &replies->failure;
}

void model_stream(struct model_replies *replies,
                  const struct model_env *env,
                  const struct model_request *request,
                  const void *payload)
{
    enum {
        HEADER_SIZE = 32
    }; /* keeps the payload aligned for any type */
    _Static_assert(sizeof(struct model_part) <= HEADER_SIZE, "the header fits");
    CHECK(request->method->kind == PORT_SERVER_STREAM);
    const struct port_message *message = request->method->response;
    const size_t size = port_clone_size(message, payload);
    struct model_part *part = arena_take_recycled(env->world->arena, HEADER_SIZE + size);
    *part = (struct model_part){
        .payload = port_clone_into(message, payload, (uint8_t *)part + HEADER_SIZE, size, NULL),
        .block_size = HEADER_SIZE + size,
    };
    *(replies->first_part == NULL ? &replies->first_part : &replies->last_part->next) = part;
    replies->last_part = part;
}
