/* Calls about queues: what they are answered. queues.c does what they ask for. */
#include "models/cloudtasks/state.h"
#include "models/freedoms.h"
#include "models/provided.h"
#include "sim/core/engine/descriptor.h"

static enum cloudtasks_queue_state state_of(const struct queue *queue)
{
    if (queue->disabled) {
        return CLOUDTASKS_QUEUE_DISABLED;
    }
    return queue->paused ? CLOUDTASKS_QUEUE_PAUSED : CLOUDTASKS_QUEUE_RUNNING;
}

static void
reply_queue(struct cloudtasks *state, const struct queue *queue, struct model_replies *replies)
{
    state->durations[0] = cloudtasks_duration_of(queue->task_ttl);
    state->durations[1] = cloudtasks_duration_of(queue->tombstone_ttl);
    state->queue_answer = (struct cloudtasks_queue){
        .name = queue->name,
        .state = state_of(queue),
        .task_ttl = &state->durations[0],
        .tombstone_ttl = queue->tombstone_ttl == 0 ? NULL : &state->durations[1],
        .http_target = queue->has_target ? &state->target_answer : NULL,
        .retry_config = queue->retry_or_null,
    };
    model_reply(replies, PORT_OK, &state->queue_answer);
}

static struct queue *seen_queue(struct cloudtasks *state,
                                struct bytes name,
                                const struct model_request *request,
                                struct model_replies *replies)
{
    struct queue *queue = cloudtasks_queue_find(state, name);
    if (queue == NULL) {
        cloudtasks_refuse(state, request, 0, PORT_NOT_FOUND, replies);
    }
    return queue;
}

void cloudtasks_call_get_queue(struct cloudtasks *state,
                               const struct model_request *request,
                               struct model_replies *replies)
{
    CLAUSE_APPLIES("T14");
    const struct cloudtasks_get_queue_request *asked = request->payload;
    if (cloudtasks_option(state, OPTION_QUEUE_READABLE) == 0) {
        cloudtasks_refuse(state, request, 0, PORT_PERMISSION_DENIED, replies);
        return;
    }
    struct queue *queue = seen_queue(state, asked->name, request, replies);
    if (queue != NULL) {
        reply_queue(state, queue, replies);
        cloudtasks_admin_verified(state, queue);
    }
}

static int compare_names(const void *a, const void *b)
{
    return bytes_compare(((const struct cloudtasks_queue *)a)->name,
                         ((const struct cloudtasks_queue *)b)->name);
}

/* CT-31. It gives names and states. A page token is the last name of the page before. */
void cloudtasks_call_list_queues(struct cloudtasks *state,
                                 const struct model_request *request,
                                 struct model_replies *replies)
{
    const struct cloudtasks_list_queues_request *asked = request->payload;
    struct model_scratch *scratch = &state->queue_list;
    if (asked->filter.size > 0 || asked->page_size < 0 ||
        cloudtasks_option(state, OPTION_QUEUE_READABLE) == 0) {
        cloudtasks_refuse(state,
                          request,
                          0,
                          asked->filter.size > 0 ? PORT_UNIMPLEMENTED
                          : asked->page_size < 0 ? PORT_INVALID_ARGUMENT
                                                 : PORT_PERMISSION_DENIED,
                          replies);
        return;
    }
    scratch->arena = state->env.world->arena;
    scratch_reset(scratch);
    const struct bytes prefix = scratch_join(scratch, asked->parent, BYTES_LITERAL("/"));
    void **found = SCRATCH_NEW(scratch, void *, state->queue_count);
    uint32_t count = 0;
    for (uint32_t i = 0; i < state->queue_count; i++) {
        const struct queue *queue = state->queues[i];
        if (queue->exists && queue->name.size > prefix.size &&
            bytes_equal((struct bytes){queue->name.data, prefix.size}, prefix) &&
            bytes_compare(queue->name, asked->page_token) > 0) {
            struct cloudtasks_queue *item = SCRATCH_NEW(scratch, struct cloudtasks_queue, 1);
            *item = (struct cloudtasks_queue){.name = queue->name, .state = state_of(queue)};
            found[count++] = item;
        }
    }
    CLAUSE_APPLIES("CT-31");
    scratch_sort(scratch, found, count, compare_names);
    struct cloudtasks_list_queues_response *response = scratch_take(scratch, sizeof(*response));
    const bool is_limited = asked->page_size > 0 && count > (uint32_t)asked->page_size;
    const uint32_t kept =
        freedom_draw(&state->env, is_limited ? (uint32_t)asked->page_size : count).count;
    if (kept < count) {
        const struct bytes start = asked->page_token.size > 0 ? asked->page_token : prefix;
        response->next_page_token =
            kept > 0 ? ((const struct cloudtasks_queue *)found[kept - 1])->name : start;
        count = kept;
    }
    response->queues = (struct port_list){(const void *const *)found, count};
    model_reply(replies, PORT_OK, response);
}

/* A queue that looks made may not be (CT-21). */
static void reply_made(struct cloudtasks *state,
                       const struct model_request *request,
                       enum port_code code,
                       const struct queue *queue_or_null,
                       const struct cloudtasks_queue *asked_or_null,
                       struct model_replies *replies)
{
    if (code != PORT_OK) {
        cloudtasks_refuse(state, request, 0, code, replies);
    } else if (queue_or_null != NULL) {
        reply_queue(state, queue_or_null, replies);
    } else {
        model_reply(replies, PORT_OK, asked_or_null);
    }
}

void cloudtasks_call_create_queue(struct cloudtasks *state,
                                  const struct model_request *request,
                                  struct model_replies *replies)
{
    const struct cloudtasks_create_queue_request *asked = request->payload;
    struct queue *queue = NULL;
    const enum port_code code = cloudtasks_queue_create(state, asked, &queue);
    /* In production, a worker that makes sure of its queue finds the one that the options describe. */
    if (queue != NULL &&
        (provided_by_run(request) || engine_descriptor_of_run(state->env.world)->fetches_input)) {
        if (queue->tombstone_ttl == 0) {
            queue->tombstone_ttl = cloudtasks_option(state, OPTION_TOMBSTONE_TTL);
        }
        if (provided_by_run(request)) {
            cloudtasks_queue_provide(state, queue);
        }
    }
    reply_made(state, request, code, queue, asked->queue, replies);
}

void cloudtasks_call_update_queue(struct cloudtasks *state,
                                  const struct model_request *request,
                                  struct model_replies *replies)
{
    const struct cloudtasks_update_queue_request *asked = request->payload;
    struct queue *queue = NULL;
    const enum port_code code = cloudtasks_queue_update(state, request, &queue);
    reply_made(state, request, code, queue, asked->queue, replies);
}

void cloudtasks_call_delete_queue(struct cloudtasks *state,
                                  const struct model_request *request,
                                  struct model_replies *replies)
{
    const struct cloudtasks_delete_queue_request *asked = request->payload;
    struct queue *queue = seen_queue(state, asked->name, request, replies);
    if (queue != NULL) {
        cloudtasks_queue_delete(state, queue, request);
        model_reply(replies, PORT_OK, NULL);
    }
}

void cloudtasks_call_pause_queue(struct cloudtasks *state,
                                 const struct model_request *request,
                                 struct model_replies *replies)
{
    const struct cloudtasks_pause_queue_request *asked = request->payload;
    struct queue *queue = seen_queue(state, asked->name, request, replies);
    if (queue != NULL) {
        cloudtasks_queue_pause(state, queue, request);
        reply_queue(state, queue, replies);
    }
}

void cloudtasks_call_resume_queue(struct cloudtasks *state,
                                  const struct model_request *request,
                                  struct model_replies *replies)
{
    const struct cloudtasks_resume_queue_request *asked = request->payload;
    struct queue *queue = seen_queue(state, asked->name, request, replies);
    if (queue != NULL) {
        cloudtasks_queue_resume(state, queue, request);
        reply_queue(state, queue, replies);
    }
}

void cloudtasks_call_purge_queue(struct cloudtasks *state,
                                 const struct model_request *request,
                                 struct model_replies *replies)
{
    const struct cloudtasks_purge_queue_request *asked = request->payload;
    struct queue *queue = seen_queue(state, asked->name, request, replies);
    if (queue != NULL) {
        cloudtasks_queue_purge(state, queue, request);
        reply_queue(state, queue, replies);
    }
}
