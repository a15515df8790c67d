#include "sim/worker/outbox.h"

#include "scenarios/read/contracts/sites.h"
#include "scenarios/read/services/service.h"
#include "scenarios/read/workers/terms.h"
#include "sim/core/link/later_steps.h"
#include "sim/hosted/attempts/driver.h"
#include "sim/os/words.h"
#include "sim/worker/apis/request.h"

#include <stdlib.h>

#define MESSAGE_NUMBERS (UINT64_C(1) << 62) /* apart from those of calls */

struct sorted_call {
    uint64_t number;
    uint64_t digest;
};

static uint32_t count_of(const struct outbox *outbox)
{
    return BUFFER_COUNT(&outbox->items, struct outbox_item);
}

static struct outbox_item *item_at(const struct outbox *outbox, uint32_t index)
{
    return BUFFER_AT(&outbox->items, struct outbox_item, index);
}

static bool goes_before(const struct outbox_item *item, const struct outbox_item *other)
{
    return item->digest != 0 && item->digest < other->digest && !other->is_paced &&
           other->envelope.kind == PORT_CALL && other->envelope.method == item->envelope.method;
}

/* gRPC promises no order for calls that start together, and its C library does not repeat the one that it
 * chooses. So such calls leave in an order that follows from their content. */
static void insert(struct outbox *outbox, struct outbox_item item)
{
    if (outbox->sorts_calls && item.envelope.kind == PORT_CALL && item.has_target &&
        !item.target.is_rest && !item.target.is_kafka) {
        item.digest = port_digest(item.envelope.method->request, item.envelope.payload);
        *BUFFER_ADD(&outbox->sorted, struct sorted_call) =
            (struct sorted_call){item.envelope.request, item.digest};
    }
    struct outbox_item *place = BUFFER_ADD(&outbox->items, struct outbox_item);
    for (; place > item_at(outbox, 0) && goes_before(&item, place - 1); place--) {
        *place = place[-1];
    }
    *place = item;
}

void outbox_add(struct outbox *outbox,
                const struct port_envelope *envelope,
                const struct call_target *target_or_null)
{
    const struct port_method *method = envelope->method;
    struct outbox_item item = {.envelope = *envelope, .has_target = target_or_null != NULL};
    if (target_or_null != NULL) {
        item.target = *target_or_null;
        item.is_write = words_contain(served_services[item.target.service]->write_methods,
                                      bytes_of_text(method->name));
        item.may_be_delayed = item.is_write;
        item.is_look_up = api_request_only_reads(envelope);
    }
    if (envelope->payload != NULL) {
        const size_t size = port_clone_size(method->request, envelope->payload);
        item.payload_or_null = memory_take(size);
        item.envelope.payload =
            port_clone_into(method->request, envelope->payload, item.payload_or_null, size, NULL);
    }
    if (envelope->kind == PORT_STREAM_SEND) {
        item.envelope.request = MESSAGE_NUMBERS | ++outbox->message_count;
    }
    outbox->last_method = method;
    insert(outbox, item);
}

/* 0 unless the call was sorted by its content. */
static uint64_t digest_of(const struct outbox *outbox, uint64_t number)
{
    for (uint32_t i = BUFFER_COUNT(&outbox->sorted, struct sorted_call); i > 0; i--) {
        const struct sorted_call *call = BUFFER_AT(&outbox->sorted, struct sorted_call, i - 1);
        if (call->number == number) {
            return call->digest;
        }
    }
    return 0;
}

static bool is_cancelled_after(const struct outbox_item *item, const struct outbox_item *cancel)
{
    return item->envelope.kind == PORT_CANCEL &&
           (item->digest != cancel->digest ? item->digest > cancel->digest
                                           : item->envelope.request > cancel->envelope.request);
}

/* A client that closes may cancel its calls in the order of their addresses, so adjacent ones are sorted. Calls
 * that started together got their numbers in a varying order too. */
void outbox_cancel(struct outbox *outbox, uint64_t number)
{
    for (uint32_t i = 0; i < count_of(outbox); i++) {
        struct outbox_item *item = item_at(outbox, i);
        if (item->due != TIME_NEVER &&
            (item->envelope.request == number || item->envelope.stream == number)) {
            item->due = 0;
            item->may_be_delayed = false;
            item->is_paced = true;
        }
    }
    const struct outbox_item cancel = {
        .envelope = {.request = number, .kind = PORT_CANCEL, .method = outbox->last_method},
        .digest = digest_of(outbox, number)};
    struct outbox_item *place = BUFFER_ADD(&outbox->items, struct outbox_item);
    for (; place > item_at(outbox, 0) && is_cancelled_after(place - 1, &cancel); place--) {
        *place = place[-1];
    }
    *place = cancel;
}

nanos outbox_due(const struct outbox *outbox)
{
    nanos due = TIME_NEVER;
    for (uint32_t i = 0; i < count_of(outbox); i++) {
        due = item_at(outbox, i)->due < due ? item_at(outbox, i)->due : due;
    }
    return due;
}

/* A stream keeps its order. */
static void wait_for_stream(const struct outbox *outbox, struct outbox_item *item)
{
    for (const struct outbox_item *before = item_at(outbox, 0);
         item->envelope.stream != 0 && before < item;
         before++) {
        if (before->envelope.stream == item->envelope.stream && before->due != TIME_NEVER) {
            item->due = before->due;
        }
    }
}

/* Programs give a look-up its own timeout, and go on without its result. */
static nanos draw_delay(const struct outbox_item *item, const struct sink_env *env, nanos now)
{
    const bool is_in_real_time = worker_terms_of(host_job(env)->sink)->is_in_real_time;
    struct world *world = ((struct hosted *)host_context(env))->run.world;
    if (!item->is_look_up || is_in_real_time ||
        fault_pick(
            world->fault, &hosted_sites[HOSTED_SITE_LOOK_UP], lane_make(LANE_RUN, 0), CHOICE_ALL) ==
            0) {
        return feed_draw_write_delay(env, is_in_real_time);
    }
    const struct feed_reader reader = feed_reader_of(env);
    failure_note_look_up(
        world,
        (struct source_step){.sender = reader.lane, .attempt = reader.attempt, .now = now},
        LOOK_UP_DELAY);
    return LOOK_UP_DELAY;
}

const struct outbox_item *outbox_take(struct outbox *outbox, const struct sink_env *env, nanos now)
{
    for (uint32_t i = 0; i < count_of(outbox); i++) {
        struct outbox_item *item = item_at(outbox, i);
        if (item->due <= now) {
            wait_for_stream(outbox, item);
        }
        if (item->due <= now && item->has_target && !item->is_paced) {
            item->is_paced = true;
            item->due = now + feed_request_delay(env);
        }
        if (item->due <= now && item->may_be_delayed) {
            item->may_be_delayed = false;
            item->due = now + draw_delay(item, env, now);
        }
        if (item->due <= now) {
            item->due = TIME_NEVER;
            return item;
        }
    }
    return NULL;
}

void outbox_hold(struct outbox *outbox, const struct outbox_item *taken, nanos until)
{
    for (uint32_t i = 0; i < count_of(outbox); i++) {
        struct outbox_item *item = item_at(outbox, i);
        item->due = item == taken || item->due < until ? until : item->due;
    }
}

void outbox_forget_sent(struct outbox *outbox)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count_of(outbox); i++) {
        if (item_at(outbox, i)->due == TIME_NEVER) {
            free(item_at(outbox, i)->payload_or_null);
        } else {
            *item_at(outbox, kept++) = *item_at(outbox, i);
        }
    }
    outbox->items.size = kept * sizeof(struct outbox_item);
}

void outbox_fini(struct outbox *outbox)
{
    for (uint32_t i = 0; i < count_of(outbox); i++) {
        free(item_at(outbox, i)->payload_or_null);
    }
    buffer_fini(&outbox->items);
    buffer_fini(&outbox->sorted);
}
