#include "sim/worker/surroundings/fixed_calls.h"

#include "sim/core/link/later_steps.h"
#include "sim/os/words.h"
#include "sim/worker/apis/calls.h"
#include "sim/worker/surroundings/operations.h"
#include "sim/worker/surroundings/secrets.h"

struct fixed_call {
    uint64_t id;
    struct peer *peer;
    char method[SETUP_METHOD_SIZE];
    nanos due; /* 0 unless it is of HTTP, and its response is held */
    struct http_response response;
};

static void end_grpc(struct peer *peer, struct fixed_reply reply)
{
    if (reply.code == PORT_OK) {
        peer->message(peer, reply.message);
    }
    peer->end(peer,
              reply.code,
              reply.code == PORT_OK ? (struct bytes){0} : reply.message,
              (struct bytes){0});
}

static struct fixed_call take_out(struct buffer *calls, uint32_t index)
{
    const struct fixed_call call = *BUFFER_AT(calls, struct fixed_call, index);
    *BUFFER_AT(calls, struct fixed_call, index) =
        *BUFFER_AT(calls, struct fixed_call, BUFFER_COUNT(calls, struct fixed_call) - 1);
    calls->size -= sizeof(call);
    return call;
}

static bool open_call(const struct asker *asker, struct buffer *calls, const struct input *input)
{
    struct bytes rest = input->data;
    const struct bytes path = words_split(&rest, '\n');
    struct fixed_call call = {.id = input->call, .peer = input->peer_or_null};
    if (call.peer == NULL || path.size == 0 || path.size >= sizeof(call.method)) {
        return false;
    }
    memcpy(call.method, path.data, path.size);
    const bool is_served = api_calls_find_entry(&asker->surroundings->setup, call.method) == NULL &&
                           (operations_serve(call.method) || words_equal(path, SECRETS_METHOD));
    if (is_served) {
        *BUFFER_ADD(calls, struct fixed_call) = call;
    }
    return is_served;
}

bool fixed_calls_take_input(const struct asker *asker, const struct input *input)
{
    struct buffer *calls = asker->fixed_calls;
    if (input->kind == INPUT_OPEN) {
        return open_call(asker, calls, input);
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(calls, struct fixed_call); i++) {
        struct fixed_call *open = BUFFER_AT(calls, struct fixed_call, i);
        if (open->id != input->call) {
            continue;
        }
        if (input->kind == INPUT_CANCEL) {
            (void)take_out(calls, i);
        } else if (open->due == 0) {
            const struct fixed_call call = take_out(calls, i);
            end_grpc(call.peer,
                     operations_serve(call.method)
                         ? operations_reply(asker, call.method, input->data)
                         : secrets_reply(asker, input->data));
        }
        return true;
    }
    return false;
}

struct http_response fixed_calls_hold(const struct asker *asker,
                                      struct responder_request request,
                                      struct http_response response)
{
    *BUFFER_ADD(asker->fixed_calls, struct fixed_call) =
        (struct fixed_call){.id = request.call,
                            .peer = request.peer,
                            .due = asker->now + LOOK_UP_DELAY,
                            .response = response};
    return (struct http_response){.status = RESPONDER_LATER};
}

nanos fixed_calls_due(const struct buffer *calls)
{
    nanos due = TIME_NEVER;
    for (uint32_t i = 0; i < BUFFER_COUNT(calls, struct fixed_call); i++) {
        const nanos own = BUFFER_AT(calls, struct fixed_call, i)->due;
        due = own != 0 && own < due ? own : due;
    }
    return due;
}

void fixed_calls_send_due(struct buffer *calls, nanos now)
{
    for (uint32_t i = BUFFER_COUNT(calls, struct fixed_call); i-- > 0;) {
        const nanos due = BUFFER_AT(calls, struct fixed_call, i)->due;
        if (due != 0 && due <= now) {
            const struct fixed_call call = take_out(calls, i);
            call.peer->end(
                call.peer, call.response.status, call.response.body, call.response.headers);
        }
    }
}
