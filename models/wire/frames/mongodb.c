/* Every message begins with its length. A driver's first hello is an OP_QUERY, and all else an OP_MSG:
 * a document, and for a bulk write perhaps a sequence of documents beside it. */
#include "models/wire/frames/mongodb.h"

#include "sim/core/link/failure.h"
#include "sim/os/words.h"

#include <stdio.h>

#define HEADER_SIZE  16u
#define SECTIONS_AT  20u /* after the flags */
#define REPLY_AT     36u
#define MORE_TO_COME 2u

enum {
    OP_REPLY = 1,
    OP_QUERY = 2004,
    OP_MSG = 2013,
};

enum {
    ERROR_SHUTTING_DOWN = 91,
    ERROR_VALIDATION = 121,
    ERROR_UNAVAILABLE = 365,
    ERROR_DUPLICATE = 11000,
};

static uint32_t number_at(struct bytes message, size_t offset)
{
    struct byte_reader reader;
    byte_reader_init(&reader, frame_from(message, offset));
    return byte_reader_u32_le(&reader);
}

/* --- messages ---------------------------------------------------------------------------------- */

/* The content of the first section of a kind, with its length. */
static struct bytes section_of(struct bytes message, uint8_t kind)
{
    for (struct bytes rest = frame_from(message, SECTIONS_AT); rest.size > 0;) {
        const struct bytes content = bson_document(frame_from(rest, 1));
        if (rest.data[0] == kind || content.size == 0) {
            return content;
        }
        rest = frame_from(rest, 1 + content.size);
    }
    return (struct bytes){0};
}

struct bytes mongodb_body(struct bytes message)
{
    const uint32_t operation = number_at(message, 12);
    struct bytes rest = frame_from(message, SECTIONS_AT);
    if (operation == OP_QUERY) {
        (void)words_split(&rest, '\0');
        return bson_document(frame_from(rest, 8));
    }
    return operation == OP_REPLY ? bson_document(frame_from(message, REPLY_AT))
                                 : section_of(message, 0);
}

/* `sequence` is a name with its NUL and documents, or empty. */
static struct bytes message_of(struct text_pool *pool,
                               uint32_t id,
                               uint32_t responds_to,
                               struct bytes body,
                               struct bytes sequence)
{
    const size_t size = SECTIONS_AT + 1 + body.size + (sequence.size == 0 ? 0 : 5 + sequence.size);
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(pool, size, 1), size);
    const uint32_t header[] = {narrow_u32(size), id, responds_to, OP_MSG, 0};
    for (size_t i = 0; i < ARRAY_COUNT(header); i++) {
        byte_writer_u32_le(&writer, header[i]);
    }
    byte_writer_u8(&writer, 0);
    byte_writer_bytes(&writer, body);
    if (sequence.size > 0) {
        byte_writer_u8(&writer, 1);
        byte_writer_u32_le(&writer, narrow_u32(4 + sequence.size));
        byte_writer_bytes(&writer, sequence);
    }
    return byte_writer_view(&writer);
}

struct bytes mongodb_message(struct text_pool *pool, struct bytes body)
{
    return message_of(pool, 1, 0, body, (struct bytes){0});
}

static struct bytes reply_to(struct text_pool *pool, struct bytes request, struct bytes body)
{
    return message_of(pool, 1, number_at(request, 4), body, (struct bytes){0});
}

/* A command's first element. */
struct command {
    struct bytes name;
    struct bytes collection; /* empty if it names none */
};

static struct command command_of(struct bytes request)
{
    bson_iter_t first;
    bson_elements(mongodb_body(request), &first);
    if (!bson_iter_next(&first)) {
        return (struct command){0};
    }
    return (struct command){bytes_of_text(bson_iter_key(&first)),
                            BSON_ITER_HOLDS_UTF8(&first) ? bson_content(&first)
                                                         : ((struct bytes){0})};
}

/* --- transactions ------------------------------------------------------------------------------ */

/* https://github.com/mongodb/specifications/blob/master/source/transactions/transactions.md */
static bool ends_transaction(struct bytes request)
{
    return words_contain("commitTransaction abortTransaction", command_of(request).name);
}

static bool is_in_transaction(struct bytes request)
{
    return bson_has(mongodb_body(request), "autocommit") && !ends_transaction(request);
}

static void see_transaction(struct dialogue *dialogue, struct bytes request)
{
    const struct bytes session = bson_member(mongodb_body(request), "lsid.id");
    if (is_in_transaction(request) && session.size == sizeof(dialogue->transaction.session)) {
        memcpy(dialogue->transaction.session, session.data, session.size);
        dialogue->transaction.number = bson_integer(mongodb_body(request), "txnNumber");
        dialogue->transaction.is_begun = true;
    }
}

/* A worker's random ids repeat with the seed, and the server would remember their transactions. So it gets a
 * copy of the request with another session in each run. */
static uint8_t *with_session_of_run(struct text_pool *pool, struct bytes request, uint64_t run)
{
    uint8_t *copy = (uint8_t *)text_copy(pool, request);
    const struct bytes id = bson_member(mongodb_body(request), "lsid.id");
    for (size_t i = 0; i < id.size && i < sizeof(uint32_t); i++) {
        copy[(size_t)(id.data - request.data) + i] ^= (uint8_t)(run >> 8 * i);
    }
    return copy;
}

struct bytes mongodb_abort(struct text_pool *pool, const struct dialogue *dialogue)
{
    bson_t *command =
        BCON_NEW("abortTransaction", BCON_INT32(1), "$db", "admin", "autocommit", BCON_BOOL(false));
    BCON_APPEND(command, "txnNumber", BCON_INT64(dialogue->transaction.number));
    BCON_APPEND(command,
                "lsid",
                "{",
                "id",
                BCON_BIN(BSON_SUBTYPE_UUID,
                         dialogue->transaction.session,
                         sizeof(dialogue->transaction.session)),
                "}");
    const struct bytes message = mongodb_message(pool, bson_keep(pool, command));
    return (struct bytes){with_session_of_run(pool, message, dialogue->run), message.size};
}

/* Any error of a statement ends its transaction. */
static struct injection stand_in(struct text_pool *pool,
                                 const struct dialogue *dialogue,
                                 struct bytes request,
                                 const struct failure *failure)
{
    (void)failure;
    return (struct injection){.prelude = is_in_transaction(request) ? mongodb_abort(pool, dialogue)
                                                                    : ((struct bytes){0})};
}

/* Drivers retry by these labels. Only a client of a replica set numbers its writes. */
static void add_labels(bson_t *reply, struct bytes request, const struct failure *failure)
{
    if ((failure->traits & FAILURE_TRANSIENT) != 0 &&
        bson_has(mongodb_body(request), "txnNumber")) {
        const char *label =
            is_in_transaction(request) ? "TransientTransactionError" : "RetryableWriteError";
        BCON_APPEND(reply, "errorLabels", "[", BCON_UTF8(label), "]");
    }
}

/* --- framing ----------------------------------------------------------------------------------- */

static enum frame frame_message(struct framer *framer, struct bytes input)
{
    const uint32_t size = number_at(input, 0);
    if (input.size >= 4 && (size < HEADER_SIZE || size > FRAME_RESPONSE_MAX)) {
        return FRAME_INVALID;
    }
    framer->at = input.size < 4 || input.size < size ? 0 : size;
    return framer->at == 0 ? FRAME_PARTIAL : FRAME_WHOLE;
}

static enum frame frame_request(struct framer *framer, struct bytes input)
{
    return number_at(input, 0) > FRAME_REQUEST_MAX ? FRAME_INVALID : frame_message(framer, input);
}

static void classify(struct dialogue *dialogue, struct bytes request)
{
    const struct bytes name = command_of(request).name;
    struct exchange *exchange = &dialogue->exchange;
    exchange->command = words_contain("hello isMaster ismaster", name);
    exchange->kind = words_contain("insert update delete findAndModify bulkWrite", name)
                         ? REQUEST_WRITE
                         : REQUEST_OTHER;
    const bool is_read = words_contain("find count distinct", name);
    const bool may_write = exchange->kind == REQUEST_WRITE || words_equal(name, "aggregate");
    exchange->call = words_equal(name, "delete") ? "delete"
                     : may_write                 ? "write"
                     : is_read                   ? "read"
                                                 : "session";
    exchange->place = may_write ? AT_WRITE : is_read ? AT_READ : 0;
    if (words_equal(name, "commitTransaction")) {
        exchange->kind = REQUEST_COMMIT;
        exchange->call = "commit";
        exchange->place = AT_WRITE;
    } else if (is_in_transaction(request) && exchange->place != 0) {
        exchange->place = AT_READ; /* only the commit has a write concern that can fail */
    }
    see_transaction(dialogue, request);
    const struct bytes body = mongodb_body(request);
    exchange->is_asynchronous = bson_has(body, "writeConcern.w") &&
                                bson_member(body, "writeConcern.w").size == 0 &&
                                bson_integer(body, "writeConcern.w") <= 1;
    exchange->transient_or_null = "shutdown";
    exchange->may_publish = !exchange->command && !is_in_transaction(request) &&
                            !words_contain("ping find getMore endSessions buildInfo", name);
    exchange->is_unacknowledged =
        number_at(request, 12) == OP_MSG && (number_at(request, HEADER_SIZE) & MORE_TO_COME) != 0;
}

/* The relay must know when an unacknowledged write is done, so the server is asked to respond. */
static struct bytes redirect(struct text_pool *pool,
                             const struct dialogue *dialogue,
                             struct bytes request,
                             const char *user,
                             const char *database)
{
    (void)user;
    (void)database;
    uint8_t *copy = with_session_of_run(pool, request, dialogue->run);
    if (dialogue->exchange.is_unacknowledged && request.size > HEADER_SIZE) {
        copy[HEADER_SIZE] &= (uint8_t)~MORE_TO_COME;
    }
    return (struct bytes){copy, request.size};
}

static void expect(struct dialogue *dialogue, struct bytes request)
{
    (void)dialogue;
    (void)request;
}

static enum frame frame_response(struct dialogue *dialogue, struct bytes input)
{
    const enum frame frame = frame_message(&dialogue->framer, input);
    const struct bytes reply = mongodb_body((struct bytes){input.data, dialogue->framer.at});
    const struct bytes error =
        bson_integer(reply, "ok") == 0 ? reply : bson_member(reply, "writeErrors.0");
    if (dialogue->session == 0) {
        dialogue->session = (uint64_t)bson_integer(reply, "connectionId");
    }
    if (frame == FRAME_WHOLE && error.size > 0) {
        const int64_t code = bson_integer(error, "code");
        char name[sizeof("error -9223372036854775808")];
        (void)snprintf(name, sizeof(name), "error %d", (int)(code % 1000000));
        exchange_fail(&dialogue->exchange,
                      code == ERROR_DUPLICATE ? PORT_ALREADY_EXISTS
                      : code == ERROR_UNAVAILABLE || code == ERROR_SHUTTING_DOWN
                          ? PORT_UNAVAILABLE
                          : PORT_INVALID_ARGUMENT,
                      name,
                      bson_member(error, "errmsg"));
    }
    return frame;
}

/* With a topologyVersion, a driver sends a hello that the server holds back in real time. Without
 * one, it polls on its own clock. */
static void screen(const struct dialogue *dialogue, uint8_t *response, size_t size)
{
    bson_iter_t version;
    bson_elements(mongodb_body((struct bytes){response, size}), &version);
    if (dialogue->exchange.command != 0 && bson_iter_find(&version, "topologyVersion")) {
        response[(const uint8_t *)bson_iter_key(&version) - response] = '_';
    }
}

static void describe(struct bytes request, uint64_t sequence, struct byte_writer *writer)
{
    (void)sequence;
    const struct command command = command_of(request);
    words_print_start(command.name, writer);
    byte_writer_text(writer, command.collection.size > 0 ? " " : "");
    words_print_start(command.collection, writer);
}

/* --- faults ------------------------------------------------------------------------------------ */

/* The name of the list of a bulk write; NULL for another command. */
static const char *list_name_of(struct bytes request)
{
    const struct bytes name =
        number_at(request, 12) == OP_MSG ? command_of(request).name : ((struct bytes){0});
    return words_equal(name, "insert")   ? "documents"
           : words_equal(name, "update") ? "updates"
           : words_equal(name, "delete") ? "deletes"
                                         : NULL;
}

static struct item item_of(struct text_pool *pool, struct bytes request, struct bytes document)
{
    const struct bytes name = command_of(request).name;
    const struct bytes update = bson_member(document, "u");
    const struct bytes set = bson_member(update, "$set");
    const struct bytes row = words_equal(name, "insert") ? document : set.size > 0 ? set : update;
    return (struct item){.row = row.size == 0 ? row : bson_plain_json(pool, row),
                         .source = document};
}

static struct item_list items_of(struct text_pool *pool, struct bytes request)
{
    const char *name = list_name_of(request);
    if (name == NULL) {
        return (struct item_list){0};
    }
    const struct bytes body = mongodb_body(request);
    struct buffer items = {0};
    struct bytes sequence = frame_from(section_of(request, 1), 4);
    (void)words_split(&sequence, '\0');
    for (struct bytes next = {0}; (next = bson_document(sequence)).size > 0;
         sequence = frame_from(sequence, next.size)) {
        *BUFFER_ADD(&items, struct item) = item_of(pool, request, next);
    }
    bson_iter_t element;
    for (bson_elements(bson_member(body, name), &element); bson_iter_next(&element);) {
        *BUFFER_ADD(&items, struct item) = item_of(pool, request, bson_content(&element));
    }
    const struct item_list list = frame_keep_items(pool, &items);
    const char *collection = text_copy(pool, command_of(request).collection);
    const struct bytes destination = bytes_of_text(
        text_format(pool, "%s.%s", text_copy(pool, bson_member(body, "$db")), collection));
    for (uint32_t i = 0; i < list.count; i++) {
        list.items[i].destination = destination;
    }
    return list;
}

static bool is_ordered(struct bytes request)
{
    const struct bytes body = mongodb_body(request);
    return !bson_has(body, "ordered") || bson_integer(body, "ordered") != 0;
}

/* The elements of a document, but for those whose names are in a list. */
static void copy_others(bson_t *copy, struct bytes document, const char *names)
{
    bson_iter_t element;
    for (bson_elements(document, &element); bson_iter_next(&element);) {
        if (!words_contain(names, bytes_of_text(bson_iter_key(&element)))) {
            (void)bson_append_iter(copy, NULL, 0, &element);
        }
    }
}

/* A replica set would tell clients its own address, so it poses as a router, which has the same transactions
 * and retryable writes.
 * https://github.com/mongodb/specifications/blob/master/source/server-discovery-and-monitoring/server-discovery-and-monitoring.md */
static struct bytes as_router(struct text_pool *pool, struct bytes request, struct bytes response)
{
    const struct bytes reply = mongodb_body(response);
    if (!words_contain("hello isMaster ismaster", command_of(request).name) ||
        !bson_has(reply, "setName")) {
        return response;
    }
    bson_t *changed = BCON_NEW("msg", "isdbgrid");
    copy_others(
        changed, reply, "setName setVersion hosts primary me secondary electionId lastWrite");
    const struct bytes body = bson_keep(pool, changed);
    const size_t head_size = (size_t)(reply.data - response.data);
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(pool, head_size + body.size, 1), head_size + body.size);
    byte_writer_u32_le(&writer, narrow_u32(head_size + body.size));
    byte_writer_bytes(&writer,
                      frame_from((struct bytes){response.data, head_size}, sizeof(uint32_t)));
    byte_writer_bytes(&writer, body);
    return byte_writer_view(&writer);
}

/* An ordered write stops at its first error, and so does a transaction. */
static struct bytes
without_items(struct text_pool *pool, struct bytes request, struct item_list list)
{
    if (is_in_transaction(request)) {
        struct dialogue dialogue = {0}; /* `redirect` adds the run */
        see_transaction(&dialogue, request);
        return mongodb_abort(pool, &dialogue);
    }
    const char *name = list_name_of(request);
    const bool stops = is_ordered(request);
    bson_t places = BSON_INITIALIZER;
    struct buffer sequence = {0};
    buffer_append(&sequence, (struct bytes){(const uint8_t *)name, strlen(name) + 1});
    uint32_t sent_count = 0;
    for (uint32_t i = 0; i < list.count && !(stops && sent_count < i); i++) {
        if (list.items[i].fate == ITEM_SENT) {
            buffer_append(&sequence, list.items[i].source);
            const char *place = text_format(pool, "%u", (unsigned)sent_count++);
            (void)BSON_APPEND_INT32(&places, place, (int32_t)i);
        }
    }
    bson_t others = BSON_INITIALIZER;
    copy_others(&others, mongodb_body(request), name);
    /* The server recognises the items of a retry by their places in the client's request. */
    if (bson_has(mongodb_body(request), "txnNumber")) {
        (void)BSON_APPEND_ARRAY(&others, "stmtIds", &places);
    }
    bson_destroy(&places);
    const struct bytes body = bson_keep(pool, &others);
    const struct bytes documents = frame_keep(pool, &sequence);
    return sent_count == 0 ? ((struct bytes){0})
                           : message_of(pool, number_at(request, 4), 0, body, documents);
}

/* An array of results by item, such as "writeErrors", while its indexes are made the client's. */
struct results {
    bson_iter_t place; /* in the server's */
    bson_t array;
    uint32_t count;
};

/* Takes over the result. */
static void add_result(struct text_pool *pool, struct results *results, bson_t *result)
{
    const char *name = text_format(pool, "%u", (unsigned)results->count++);
    (void)BSON_APPEND_DOCUMENT(&results->array, name, result);
    bson_destroy(result);
}

static void
move_result(struct text_pool *pool, struct results *results, uint32_t sent_index, uint32_t index)
{
    bson_iter_t next = results->place;
    if (bson_iter_next(&next) && bson_integer(bson_content(&next), "index") == sent_index) {
        bson_t *result = BCON_NEW("index", BCON_INT32((int32_t)index));
        copy_others(result, bson_content(&next), "index");
        add_result(pool, results, result);
        results->place = next;
    }
}

static void add_results(bson_t *reply, const char *name, struct results *results)
{
    if (results->count > 0) {
        (void)BSON_APPEND_ARRAY(reply, name, &results->array);
    }
    bson_destroy(&results->array);
}

/* In place of the server's reply to a write. */
static void add_success(bson_t *reply, uint32_t count)
{
    BCON_APPEND(
        reply, "n", BCON_INT32((int32_t)count), "nModified", BCON_INT32(0), "ok", BCON_INT32(1));
}

static struct bytes with_item_errors(struct text_pool *pool,
                                     struct bytes request,
                                     struct item_list list,
                                     struct bytes response)
{
    response = is_in_transaction(request) ? ((struct bytes){0}) : response; /* to the abort */
    const struct bytes reply = mongodb_body(response);
    if (response.size > 0 && bson_integer(reply, "ok") == 0) {
        return response;
    }
    struct results errors = {.array = BSON_INITIALIZER};
    struct results upserts = {.array = BSON_INITIALIZER};
    bson_elements(bson_member(reply, "writeErrors"), &errors.place);
    bson_elements(bson_member(reply, "upserted"), &upserts.place);
    const bool stops = is_ordered(request) || is_in_transaction(request);
    for (uint32_t i = 0, sent = 0; i < list.count && !(stops && errors.count > 0); i++) {
        if (list.items[i].fate == ITEM_SENT) {
            move_result(pool, &errors, sent, i);
            move_result(pool, &upserts, sent++, i);
            continue;
        }
        const struct failure *failure =
            list.items[i].fate == ITEM_FAILED ? list.failure_or_null : NULL;
        bson_t *error = BCON_NEW("index", BCON_INT32((int32_t)i));
        (void)BSON_APPEND_INT32(
            error, "code", failure != NULL ? (int32_t)failure->number : ERROR_VALIDATION);
        BCON_APPEND(error,
                    "errmsg",
                    BCON_UTF8(failure != NULL ? failure->message : "Document failed validation"));
        add_result(pool, &errors, error);
    }
    bson_t changed = BSON_INITIALIZER;
    copy_others(&changed, reply, "writeErrors upserted");
    if (response.size == 0) {
        add_success(&changed, 0);
    }
    add_results(&changed, "upserted", &upserts);
    add_results(&changed, "writeErrors", &errors);
    return reply_to(pool, request, bson_keep(pool, &changed));
}

/* A write concern fails after the write, whose result stands beside the error. */
static struct bytes fail(struct text_pool *pool,
                         struct dialogue *dialogue,
                         struct bytes request,
                         const struct failure *failure,
                         struct bytes response)
{
    (void)dialogue;
    bson_t *error = BCON_NEW("code",
                             BCON_INT32((int32_t)failure->number),
                             "codeName",
                             BCON_UTF8(failure->word),
                             "errmsg",
                             BCON_UTF8(failure->word));
    if (failure->shape != SHAPE_RESPONSE) {
        (void)BSON_APPEND_INT32(error, "ok", 0);
        add_labels(error, request, failure);
        return reply_to(pool, request, bson_keep(pool, error));
    }
    bson_t reply = BSON_INITIALIZER;
    copy_others(&reply, mongodb_body(response), "");
    if (response.size == 0) {
        add_success(&reply, items_of(pool, request).count);
    }
    (void)BSON_APPEND_DOCUMENT(&reply, "writeConcernError", error);
    bson_destroy(error);
    add_labels(&reply, request, failure);
    return reply_to(pool, request, bson_keep(pool, &reply));
}

const struct protocol protocol_mongodb = {
    .name = "mongodb",
    .frame_request = frame_request,
    .classify = classify,
    .expect = expect,
    .frame_response = frame_response,
    .describe = describe,
    .redirect = redirect,
    .screen = screen,
    .translate = as_router,
    .stand_in = stand_in,
    .fail = fail,
    .items_of = items_of,
    .without_items = without_items,
    .with_item_errors = with_item_errors,
};
