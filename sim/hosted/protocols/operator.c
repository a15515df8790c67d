#include "sim/hosted/protocols/operator.h"

#include "reports/story/journal/transcript.h"
#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/exchange/life_cycle.h"
#include "sim/hosted/exchange/rounds.h"
#include "sim/hosted/exchange/wall_clock.h"
#include "sim/hosted/observers/call_sites.h"
#include "sim/hosted/observers/conduct.h"
#include "sim/hosted/observers/senders.h"
#include "sim/hosted/protocols/member.h"
#include "sim/hosted/protocols/sink_calls.h"
#include "sim/hosted/protocols/slot.h"

#include <inttypes.h>

const struct engine_protocol *operator_protocol_of(uint32_t version)
{
    static const struct engine_protocol operators = {0};
    static const struct engine_protocol *const protocols[] = {
        &operators, &slot_protocol, &member_protocol};
    CHECK(version >= 1 && version <= ARRAY_COUNT(protocols));
    return protocols[version - 1];
}

/* The sink does not say what makes a committable this one, so each gets a name of its own. */
static struct sink_committable *committable_of(struct hosted_operator *op, struct bytes data)
{
    const struct bytes name = bytes_of_text(text_format(&op->hosted->scratch,
                                                        "committable %" PRIu32 ".%" PRIu32,
                                                        op->number,
                                                        ++op->run.committable_count));
    const size_t size = sizeof(struct sink_committable) + name.size + data.size;
    struct sink_committable *item = allocator_take(op->run.env_or_null->allocator, size);
    if (item != NULL) {
        uint8_t *text = memcpy(item + 1, name.data, name.size);
        *item = (struct sink_committable){
            .header = {{text, name.size}, 0, TIME_NEVER},
            .data = {memcpy(text + name.size, data.data, data.size), data.size},
            .block_size = size,
        };
    }
    return item;
}

static void hand_over(struct hosted_operator *op,
                      const struct operator_item *item,
                      struct sink_effects *effects)
{
    struct sink_effect effect = item->effect;
    if (effect.kind == SINK_EFFECT_COMMITTABLES) {
        effect.u.committables = committable_of(op, item->effect.u.piece);
    } else if (effect.kind == SINK_EFFECT_FAIL) {
        conduct_see_failure(op, item->cause);
        host_attach(op->run.env_or_null, item->details, item->kind);
        if (item->method != NULL) {
            transcript_add_aside(
                op->hosted->run.world,
                (struct aside){.kind = ASIDE_THROWN, .text = bytes_of_text(item->method)});
        }
    } else if (effect.kind == SINK_EFFECT_SEND && op->run.call == CALL_CLOSE &&
               op->run.interrupted == CALL_NONE && effect.u.send.payload != NULL &&
               !op->hosted->type.can->has_group) {
        hosted_note(op->hosted,
                    text_format(&op->hosted->scratch,
                                "the sink sent %s while its operator was closing",
                                effect.u.send.method->name));
    }
    if (effect.kind == SINK_EFFECT_SEND) {
        slot_see_request(op, &effect.u.send);
        call_sites_name(op, item->client_port, &effect.u.send);
        senders_name_request(op->hosted,
                             effect.u.send.request,
                             item->sender_or_null != NULL
                                 ? item->sender_or_null
                                 : senders_at_port(op->hosted, item->client_port));
    }
    effects->items[effects->count++] = effect;
}

static void step(void *state,
                 const struct sink_now *now,
                 const struct sink_event *event,
                 struct sink_effects *effects)
{
    struct hosted_operator *op = *(struct hosted_operator **)state;
    if (op->run.env_or_null == NULL) {
        return; /* its process has crashed, as the engine is about to learn */
    }
    if (!queue_has_news(op)) { /* the effects of the last step are carried out */
        op->run.queue.size = 0;
        op->run.queue_taken = 0;
        text_pool_fini(&op->run.queue_memory);
    }
    senders_begin_step(op->hosted);
    wall_clock_update(op, event);
    const struct engine_protocol *protocol = op->hosted->protocol;
    if (protocol->tell == NULL || !protocol->tell(op, event, effects)) {
        sink_calls_tell(op, event);
    }
    rounds_settle(op->hosted, now->monotonic, op);
    while (queue_has_news(op) && !effects->more) {
        const struct operator_item item =
            *BUFFER_AT(&op->run.queue, struct operator_item, op->run.queue_taken);
        const bool is_effect = item.call == CALL_NONE && item.reply_or_null == NULL;
        if (effects->count >= (is_effect ? effects->send_room : 1)) {
            effects->more = true;
            return;
        }
        op->run.queue_taken++;
        if (is_effect) {
            hand_over(op, &item, effects);
        } else if (item.reply_or_null != NULL) {
            effects->more = !protocol->hear(op, item.reply_or_null);
            json_decref(item.reply_or_null);
            rounds_settle(op->hosted, now->monotonic, op);
        } else if (op->run.call != CALL_CLOSE && op->run.failure_count == 0) {
            sink_calls_continue_barrier(op, item.call);
            rounds_settle(op->hosted, now->monotonic, op);
        }
    }
}

static enum err init(void *state, const struct sink_env *env, enum operator_role role)
{
    struct hosted_operator *op = life_cycle_create(host_context(env), role);
    if (op == NULL) {
        return ERR_LIMIT;
    }
    op->run.env_or_null = env;
    *(struct hosted_operator **)state = op;
    return ERR_OK;
}

static enum err init_writer(void *state, const struct sink_env *env)
{
    return init(state, env, OPERATOR_WRITER);
}

static enum err init_committer(void *state, const struct sink_env *env)
{
    return init(state, env, OPERATOR_COMMITTER);
}

static void fini(void *state)
{
    life_cycle_drop(*(struct hosted_operator **)state);
}

/* Its state is in the child. What it does is in the journal, and so in the run's digest. */
static uint64_t digest(const void *state)
{
    return (*(struct hosted_operator *const *)state)->run.message_count;
}

const struct sink_half operator_writer = {
    sizeof(struct hosted_operator *), init_writer, step, digest, fini};
const struct sink_half operator_committer = {
    sizeof(struct hosted_operator *), init_committer, step, digest, fini};
