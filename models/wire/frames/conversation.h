/* Frames both sides of a recorded connection, as the edge and the relay do. The tests and the fuzzer
 * use it to show that cuts do not depend on how the bytes arrive. */
#ifndef MODELS_WIRE_FRAMES_CONVERSATION_H
#define MODELS_WIRE_FRAMES_CONVERSATION_H

#include "models/failures/catalogue.h"
#include "models/wire/frames/protocol.h"
#include "sinks/base/digest.h"

struct conversation {
    struct bytes client; /* what is left of each side */
    struct bytes server;
    uint32_t exchange_count;
    uint32_t publish_count;
    uint32_t error_count;
    uint32_t write_count;
    uint64_t digest; /* of the cuts */
};

/* How much has arrived after one more read. */
static inline struct bytes conversation_more(struct bytes all, size_t arrived, size_t step)
{
    return (struct bytes){all.data, all.size - arrived < step ? all.size : arrived + step};
}

static inline void conversation_fail(const struct protocol *protocol,
                                     struct text_pool *pool,
                                     struct dialogue *dialogue,
                                     struct bytes request,
                                     struct bytes response)
{
    const struct failure_call call = {.destination = protocol->name,
                                      .name = dialogue->exchange.call};
    for (uint32_t i = 0; i < failure_catalogue.count; i++) {
        const struct failure_table *table = &failure_catalogue.tables[i];
        const uint32_t mask =
            failure_mask(&failure_catalogue, table, &call, dialogue->exchange.place);
        for (uint32_t k = 0; k < table->count; k++) {
            const struct failure *failure = &table->failures[k];
            if ((mask >> k & 2) == 0 || failure->shape == SHAPE_CUT_BODY) {
                continue;
            }
            if (protocol->stand_in != NULL) {
                (void)protocol->stand_in(pool, dialogue, request, failure);
            }
            (void)protocol->fail(pool, dialogue, request, failure, response);
        }
    }
}

/* Everything that may be done to a whole exchange must be safe. */
static inline void conversation_alter(const struct protocol *protocol,
                                      struct dialogue dialogue,
                                      struct bytes request,
                                      struct bytes response)
{
    struct text_pool pool = {0};
    struct injection injection = {0};
    struct byte_writer nowhere = {0};
    if (protocol->describe != NULL) {
        protocol->describe(request, 3, &nowhere);
    }
    if (protocol->screen != NULL) {
        protocol->screen(&dialogue, (uint8_t *)text_copy(&pool, response), response.size);
    }
    if (protocol->redirect != NULL) {
        (void)protocol->redirect(&pool, &dialogue, request, "user", "database");
    }
    conversation_fail(protocol, &pool, &dialogue, request, response);
    if (protocol->follow_up != NULL) {
        dialogue.is_rollback_only = true;
        (void)protocol->follow_up(&pool, &dialogue, request, &injection);
    }
    if (protocol->time_out != NULL) {
        (void)protocol->time_out(&pool, response, true);
    }
    struct item_list list =
        protocol->items_of == NULL ? ((struct item_list){0}) : protocol->items_of(&pool, request);
    for (uint32_t i = 0; i < list.count; i += 2) {
        list.items[i].fate = i % 4 == 0 ? ITEM_FAILED : ITEM_REJECTED;
    }
    if (list.count > 0) {
        list.failure_or_null = failure_named(protocol->name, "item_throttled");
        const struct bytes sent = protocol->without_items(&pool, request, list);
        (void)protocol->with_item_errors(&pool, request, list, sent.size == 0 ? sent : response);
    }
    text_pool_fini(&pool);
}

/* False if the response is not whole. */
static inline bool conversation_exchange(const struct protocol *protocol,
                                         struct dialogue *dialogue,
                                         struct bytes request,
                                         size_t step,
                                         struct conversation *talk)
{
    dialogue->exchange = (struct exchange){0};
    protocol->classify(dialogue, request);
    const struct dialogue before = *dialogue;
    framer_next(&dialogue->framer, FRAME_WHOLE);
    protocol->expect(dialogue, request);
    struct bytes arrived = {talk->server.data, 0};
    enum frame frame = protocol->frame_response(dialogue, arrived);
    while (frame == FRAME_PARTIAL && arrived.size < talk->server.size) {
        arrived = conversation_more(talk->server, arrived.size, step);
        frame = protocol->frame_response(dialogue, arrived);
    }
    if (frame != FRAME_WHOLE) {
        return false;
    }
    const size_t size = dialogue->framer.at;
    CHECK(size <= arrived.size);
    conversation_alter(protocol, before, request, (struct bytes){talk->server.data, size});
    talk->server = frame_from(talk->server, size);
    talk->digest = digest_fold(digest_fold(talk->digest, request.size), size);
    talk->exchange_count++;
    talk->publish_count += dialogue->exchange.may_publish;
    talk->error_count += dialogue->exchange.error != PORT_OK;
    talk->write_count += dialogue->exchange.kind == REQUEST_WRITE;
    return true;
}

/* Each side arrives in reads of `step` bytes. */
static inline struct conversation conversation_of(const struct protocol *protocol,
                                                  struct bytes client,
                                                  struct bytes server,
                                                  size_t step)
{
    struct conversation talk = {.client = client, .server = server};
    struct dialogue dialogue = {0};
    struct framer framer = {0};
    bool goes_on = !protocol->server_greets ||
                   conversation_exchange(protocol, &dialogue, (struct bytes){0}, step, &talk);
    for (struct bytes arrived = {0}; goes_on && arrived.size < talk.client.size;) {
        arrived = conversation_more(talk.client, arrived.size, step);
        enum frame frame = protocol->frame_request(&framer, arrived);
        frame = frame == FRAME_CONTINUES ? protocol->frame_request(&framer, arrived) : frame;
        if (frame == FRAME_PARTIAL) {
            continue;
        }
        CHECK(frame == FRAME_INVALID || (framer.at > 0 && framer.at <= arrived.size));
        const struct bytes request = {arrived.data, frame == FRAME_INVALID ? 0 : framer.at};
        talk.client = frame_from(talk.client, request.size);
        goes_on = frame == FRAME_LOCAL ||
                  (frame == FRAME_WHOLE &&
                   conversation_exchange(protocol, &dialogue, request, step, &talk));
        framer_next(&framer, frame);
        arrived.size = 0;
    }
    return talk;
}

#endif
