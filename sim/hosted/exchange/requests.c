#include "sim/hosted/exchange/requests.h"

#include "scenarios/read/services/service.h"
#include "sim/hosted/attempts/clients.h"
#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/destinations/real_server.h"
#include "sim/hosted/exchange/network.h"
#include "sim/hosted/observers/closing.h"
#include "sim/hosted/observers/conduct.h"
#include "sim/hosted/observers/memory.h"
#include "sim/hosted/observers/refusals.h"
#include "sim/hosted/observers/senders.h"
#include "sim/os/words.h"
#include "sim/process/driver/instant_calls.h"

/* The link gives a call up after this, as a server may, even if the client would wait for an hour. */
#define TIMEOUT_MAX      MINUTES(2)
#define MESSAGE_NUMBERS  (UINT64_C(1) << 62) /* apart from those of calls */
#define CALL_NUMBER_BITS 48                  /* each endpoint counts its own calls */

static void
remember_open(struct hosted_operator *op, const struct port_envelope *envelope, enum port_code code)
{
    op->run.new_calls++;
    *BUFFER_ADD(&op->run.open, struct port_answer) = (struct port_answer){
        .request = envelope->request,
        .stream = envelope->stream,
        .kind = envelope->kind == PORT_CALL ? PORT_ANSWER : PORT_STREAM_END,
        .outcome = PORT_OUTCOME_ERROR,
        .method = envelope->method,
        .status = port_status_grpc(code),
    };
}

static void note_call(void *context, const char *text)
{
    struct hosted_operator *op = context;
    if (attempt_has_crashed(op->run.state)) {
        return;
    }
    text = real_server_advise(op->hosted, text);
    hosted_note(op->hosted, text);
    refusals_see_unserved(op, text);
}

static bool is_unmodelled(const struct port_answer *open)
{
    return port_status_first(&open->status) == PORT_UNIMPLEMENTED;
}

/* A reset would be retried for minutes. Nobody retries these codes, so the operator's threads end. */
uint32_t requests_refuse(struct hosted_operator *op)
{
    op->run.new_calls = 0;
    uint32_t refused = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&op->run.open, struct port_answer); i++) {
        const struct port_answer answer = *BUFFER_AT(&op->run.open, struct port_answer, i);
        if (!calls_awaits(&op->run.calls, &answer)) {
            continue;
        }
        if (!attempt_is_live(op->run.state) || is_unmodelled(&answer)) {
            calls_answer(&op->run.calls, &answer);
            op->hosted->run.has_news = true;
            refused++;
        } else {
            *BUFFER_AT(&op->run.open, struct port_answer, kept++) = answer;
        }
    }
    op->run.open.size = kept * sizeof(struct port_answer);
    op->hosted->run.has_other_cause |= refused > 0 && !attempt_is_live(op->run.state);
    return refused;
}

static void send_call(void *context,
                      const struct port_envelope *envelope,
                      const struct call_target *target_or_null)
{
    struct hosted_operator *op = context;
    const bool is_modelled = model_of(op->hosted->run.world, envelope->method->service) != NULL;
    if (envelope->kind == PORT_CALL || envelope->kind == PORT_OPEN) {
        remember_open(op, envelope, is_modelled ? PORT_PERMISSION_DENIED : PORT_UNIMPLEMENTED);
    }
    if (!is_modelled) {
        note_call(op,
                  text_format(&op->hosted->scratch,
                              "UNIMPLEMENTED: %s is not of the sink's service",
                              envelope->method->name));
    }
    if (!attempt_is_live(op->run.state) && op->run.state != ATTEMPT_CRASHED &&
        !op->hosted->run.is_cleaning_up && envelope->payload != NULL) {
        refusals_see_closed_endpoint(op->hosted);
    }
    if (!attempt_is_live(op->run.state) || !is_modelled) {
        return;
    }
    conduct_see_request(op, envelope);
    conduct_see_wait(op);
    struct port_envelope copy = *envelope;
    if (copy.payload != NULL) {
        const size_t size = port_clone_size(copy.method->request, copy.payload);
        void *memory = text_memory(&op->run.queue_memory, 1, size);
        copy.payload = port_clone_into(copy.method->request, copy.payload, memory, size, NULL);
    }
    if (copy.kind == PORT_CALL && copy.deadline > TIMEOUT_MAX) {
        copy.deadline = TIMEOUT_MAX;
    }
    const nanos service_timeout = op->hosted->type.service->timeout_default;
    if (copy.kind == PORT_CALL && service_timeout != 0 && target_or_null != NULL &&
        !target_or_null->has_deadline) {
        copy.deadline = service_timeout;
    }
    if (copy.kind == PORT_STREAM_SEND) {
        copy.request = MESSAGE_NUMBERS | ++op->run.message_count;
    }
    struct operator_item *item =
        queue_add_effect(op, (struct sink_effect){SINK_EFFECT_SEND, .u.send = copy});
    item->client_port = endpoint_client_port(op->endpoint);
    item->sender_or_null =
        target_or_null == NULL ? NULL : senders_keep(op->hosted, target_or_null->sender);
}

static bool is_cancel_above(const struct operator_item *item, uint64_t request)
{
    return item->effect.kind == SINK_EFFECT_SEND && item->effect.u.send.kind == PORT_CANCEL &&
           item->effect.u.send.request > request;
}

/* A client that closes may cancel its calls in the order of their addresses, so adjacent ones are sorted. */
static void add_cancel(struct hosted_operator *op, struct port_envelope cancel)
{
    struct operator_item *place = queue_add_effect(op, (struct sink_effect){0});
    const struct operator_item *first =
        BUFFER_AT(&op->run.queue, struct operator_item, op->run.queue_taken);
    for (; place > first && is_cancel_above(place - 1, cancel.request); place--) {
        *place = place[-1];
    }
    *place = (struct operator_item){.effect = {SINK_EFFECT_SEND, .u.send = cancel}};
}

static void cancel_call(void *context, uint64_t number)
{
    struct hosted_operator *op = context;
    for (uint32_t i = 0; i < BUFFER_COUNT(&op->run.open, struct port_answer); i++) {
        const struct port_answer *open = BUFFER_AT(&op->run.open, struct port_answer, i);
        const struct port_envelope cancel = {
            .request = number, .kind = PORT_CANCEL, .method = open->method};
        if (open->request == number && attempt_is_live(op->run.state) && !is_unmodelled(open)) {
            add_cancel(op, cancel);
        }
    }
}

/* The operator that gets a new call. If that one is not live, or is about to crash, no model sees it. */
static struct hosted_operator *taker_of(struct hosted_operator *owner)
{
    struct process_run *run = &owner->hosted->shared.run;
    if (owner->number == run->job_manager) {
        return hosted_operator_at(owner->hosted, run->first_slot - 1);
    }
    switch (ownership_decide(clients_origin(owner))) {
    case OWNERSHIP_SERVE:
        return clients_see_request(owner);
    case OWNERSHIP_END_PROCESS:
        run->crash = PROCESS_CRASHING;
        return owner;
    case OWNERSHIP_REFUSE:
        return owner;
    }
    UNREACHABLE();
}

static struct input as_lent(const struct hosted_operator *owner, struct input input)
{
    input.call |= (uint64_t)owner->number << CALL_NUMBER_BITS;
    return input;
}

static void begin_call(struct hosted_operator *owner, const struct input *input)
{
    struct hosted_operator *taker = taker_of(owner);
    const struct input lent = as_lent(owner, *input);
    owner->run.requested_at = owner->hosted->run.now;
    owner->run.lent_calls += taker != owner ? 1 : 0;
    const uint32_t calls_before = taker->run.new_calls;
    calls_input(&taker->run.calls, taker != owner ? &lent : input);
    if (input->kind == INPUT_KAFKA && taker->run.new_calls == calls_before) {
        const int64_t now = owner->hosted->child.time.monotonic;
        owner->run.instant_calls = now == owner->run.instant_at ? owner->run.instant_calls + 1 : 1;
        owner->run.instant_at = now;
    }
}

int64_t requests_paused_until(const struct hosted_operator *op)
{
    return op->run.instant_calls < INSTANT_CALLS_MAX
               ? 0
               : op->run.instant_at + (int64_t)INSTANT_CALLS_PAUSE;
}

/* Whoever has the call takes the input, and the others ignore it. */
static void continue_call(struct hosted_operator *owner, const struct input *input)
{
    struct hosted *hosted = owner->hosted;
    if (input->kind == INPUT_MESSAGE && hosted->shared.run.crash == PROCESS_PARTLY_CRASHED &&
        ownership_decide(clients_origin(owner)) == OWNERSHIP_END_PROCESS) {
        hosted->shared.run.crash = PROCESS_CRASHING;
    }
    const struct input lent = as_lent(owner, *input);
    for (uint32_t i = 0; owner->run.lent_calls > 0 && i < hosted->run.operator_count; i++) {
        if (hosted_operator_at(hosted, i)->run.state != ATTEMPT_UNUSED) {
            calls_input(&hosted_operator_at(hosted, i)->run.calls, &lent);
        }
    }
    calls_input(&owner->run.calls, input);
}

static void take_input(void *context, const struct input *input)
{
    struct hosted_operator *op = context;
    if (input->kind == INPUT_REFUSED) {
        note_call(op, words_printable(&op->hosted->scratch, input->data));
    } else if (input->kind == INPUT_OPEN || input->kind == INPUT_HTTP ||
               input->kind == INPUT_KAFKA) {
        begin_call(op, input);
    } else {
        continue_call(op, input);
    }
}

bool requests_open(struct hosted_operator *op)
{
    static const struct calls_driver driver = {
        .send = send_call, .cancel = cancel_call, .note = note_call};
    struct hosted *hosted = op->hosted;
    if (op->endpoint == NULL) {
        op->endpoint = endpoint_create(hosted->launch.tls_or_null, take_input, op);
        if (op->endpoint == NULL) {
            return false;
        }
        real_server_configure(hosted, op->endpoint);
    }
    op->run.calls = (struct calls){.services = SERVED_TABLE,
                                   .driver = &driver,
                                   .context = op,
                                   .world_or_null = hosted->run.world,
                                   .scratch = &hosted->scratch,
                                   .timeout_default = TIMEOUT_MAX};
    calls_init(&op->run.calls, &hosted->allocator);
    network_open(op);
    return true;
}

void requests_answer(struct hosted_operator *op, const struct port_answer *answer)
{
    if (calls_awaits(&op->run.calls, answer)) {
        refusals_see_response(op, answer);
        memory_watch_see_response(op->hosted, answer);
        closing_see_response(op, answer);
        calls_answer_failing(&op->run.calls, answer, failure_delivered(op->hosted->run.world));
        op->hosted->run.has_news = true;
    }
}
