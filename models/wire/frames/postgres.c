/* A request is the messages up to one after which the client may wait. Its response ends with
 * ReadyForQuery, with the start of a COPY, or after a Flush with the result of each step.
 * https://www.postgresql.org/docs/15/protocol-flow.html */
#include "sinks/port/postgres.h"

#include "models/failures/catalogue.h"
#include "models/wire/frames/protocol.h"
#include "models/wire/frames/sql_settings.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#define PART_SIZE ((size_t)1 << 20) /* a longer pipeline or COPY is sent in parts */

enum phase {
    PHASE_DONE = 0,
    PHASE_READY, /* until ReadyForQuery */
    PHASE_STEPS, /* until framer.left steps have ended */
};

static bool is_among(uint8_t kind, const char *kinds)
{
    return kind != 0 && strchr(kinds, kind) != NULL;
}

static bool take(struct bytes *rest, struct postgres_message *message)
{
    return postgres_take_message(rest, false, message) == ERR_OK;
}

/* Kind 0 is the first message of a connection. */
static void add_message(struct buffer *messages, uint8_t kind, struct bytes body)
{
    uint8_t head[1 + sizeof(uint32_t)];
    struct byte_writer writer;
    byte_writer_init(&writer, head, sizeof(head));
    byte_writer_u8(&writer, kind);
    byte_writer_u32_be(&writer, narrow_u32(sizeof(uint32_t) + body.size));
    buffer_append(messages, frame_from(byte_writer_view(&writer), kind == 0 ? 1 : 0));
    buffer_append(messages, body);
}

/* Of the body of an ErrorResponse: 'C' is the SQLSTATE and 'M' the message. Empty if it is missing. */
static struct bytes error_field(struct bytes body, uint8_t name)
{
    struct byte_reader reader;
    byte_reader_init(&reader, body);
    struct bytes field = postgres_read_string(&reader);
    while (field.size > 0 && field.data[0] != name) {
        field = postgres_read_string(&reader);
    }
    return frame_from(field, 1);
}

/* --- requests ---------------------------------------------------------------------------------- */

static enum frame frame_request(struct framer *framer, struct bytes input)
{
    for (;;) {
        const bool is_alone = framer->at == 0;
        struct bytes rest = frame_from(input, framer->at);
        struct postgres_message message;
        const enum err err = postgres_take_message(&rest, framer->count == 0, &message);
        if (err != ERR_OK) {
            return err == ERR_TRUNCATED ? FRAME_PARTIAL : FRAME_INVALID;
        }
        framer->at = input.size - rest.size;
        if (framer->count == 0) {
            const uint32_t code = bytes_u32_be(message.body.data);
            framer->reply = BYTES_LITERAL("N"); /* no encryption */
            return code == POSTGRES_SSL_CODE || code == POSTGRES_GSS_CODE ? FRAME_LOCAL
                                                                          : FRAME_WHOLE;
        }
        if (message.kind == 'X') {
            return is_alone ? FRAME_GOODBYE : FRAME_WHOLE;
        }
        framer->is_simple = message.kind == 'Q' || (framer->is_simple && message.kind != 'E');
        if (!is_among(message.kind, framer->is_simple ? "PBDECd" : "PBDECdcf") ||
            framer->at >= PART_SIZE) {
            return FRAME_WHOLE;
        }
    }
}

static size_t slot_of(struct bytes name)
{
    return (size_t)(digest_bytes(name) % DIALOGUE_STATEMENTS);
}

/* Of a Query or Parse its text, and of a Bind the name of its statement. */
static struct bytes subject_of(struct postgres_message message)
{
    struct byte_reader reader;
    byte_reader_init(&reader, message.body);
    const struct bytes first = postgres_read_string(&reader);
    return message.kind == 'Q' ? first : postgres_read_string(&reader);
}

static size_t slot_of_parse(struct postgres_message message)
{
    return slot_of(words_split(&message.body, '\0'));
}

/* The server is asked before each request, which is too early if that request sets it and also commits. */
static void see_commit_mode(struct dialogue *dialogue, struct bytes text)
{
    const size_t at = frame_find(text, "synchronous_commit");
    struct bytes value = frame_from(text, at + sizeof("synchronous_commit") - 1);
    const struct bytes before = {text.data, at};
    if (value.size > 0 && frame_find(before, "set") < at &&
        frame_find(before, "current_setting") == at && !frame_skip_words(&text, "alter") &&
        !frame_skip_words(&text, "update")) {
        value.size = value.size < sizeof(" TO 'off'") ? value.size : sizeof(" TO 'off'");
        dialogue->is_asynchronous = frame_find(value, "off") < value.size;
    }
}

/* A function or a list of values keeps its own order, and the catalog is read by drivers. */
static bool has_open_order(struct bytes text)
{
    struct bytes from = words_trim(frame_from(text, frame_find(text, "from") + strlen("from")));
    const struct bytes source = words_split(&from, ' ');
    const bool is_table = source.size > 0 && frame_find(source, "(") == source.size &&
                          frame_find(text, "pg_") == text.size;
    bool has_order = frame_find(text, "returning") < text.size;
    for (struct bytes rest = text; rest.size > 0 && !has_order;) {
        rest = frame_from(rest, frame_find(rest, "order") + strlen("order"));
        has_order = frame_skip_words(&rest, "by");
    }
    return frame_skip_words(&text, "select") && is_table && !has_order;
}

static enum request_kind kind_of(uint8_t class)
{
    struct exchange alone = {0};
    sql_class_apply(class, &alone);
    return alone.kind;
}

static struct prepared_statement see_text(struct dialogue *dialogue, struct bytes text)
{
    struct prepared_statement statement = {
        .class = sql_class_of(text),
        .call = (uint8_t)sql_call_of(text, NULL),
        .has_open_order = has_open_order(text),
        .shape = exchange_see_statement(&dialogue->exchange, text, '"')};
    see_commit_mode(dialogue, text);
    if (kind_of(statement.class) == REQUEST_OTHER) {
        statement.sets_local = sql_settings_see(dialogue, text);
    }
    if (statement.sets_local) {
        dialogue->local_settings = dialogue->settings;
    }
    return statement;
}

static uint32_t circumstances_of(const struct dialogue *dialogue)
{
    const struct exchange *exchange = &dialogue->exchange;
    const enum isolation isolation = dialogue->settings.isolation;
    const bool may_conflict = exchange->place == AT_COMMIT ? isolation == ISOLATION_SERIALIZABLE &&
                                                                 dialogue->is_in_transaction
                                                           : isolation != ISOLATION_READ_COMMITTED;
    return (dialogue->is_in_transaction ? IN_TRANSACTION : 0u) | (may_conflict ? IN_SNAPSHOT : 0u);
}

static void classify(struct dialogue *dialogue, struct bytes request)
{
    struct exchange *exchange = &dialogue->exchange;
    exchange_add_call(exchange, dialogue->session == 0 ? SQL_CONNECT : SQL_SESSION);
    if (dialogue->session == 0) {
        sql_settings_see_login(dialogue, request);
        return;
    }
    struct prepared_statement last = {0};
    bool executes = false;
    bool has_fixed_order = false;
    for (struct postgres_message message; take(&request, &message);) {
        if (message.kind == 'P') {
            dialogue->statements[slot_of_parse(message)] = see_text(dialogue, subject_of(message));
        } else if (is_among(message.kind, "QB")) {
            last = message.kind == 'Q' ? see_text(dialogue, subject_of(message))
                                       : dialogue->statements[slot_of(subject_of(message))];
            dialogue->settings = last.sets_local ? dialogue->local_settings : dialogue->settings;
            sql_class_apply(last.class, exchange);
        }
        if (is_among(message.kind, "QE")) {
            exchange_add_call(exchange, (enum sql_call)last.call);
            exchange->statement = exchange->statement != 0 ? exchange->statement : last.shape;
            executes = true;
            exchange->has_open_order |= last.has_open_order;
            has_fixed_order |= !last.has_open_order && last.call != SQL_SESSION;
        }
    }
    exchange->has_open_order &= !has_fixed_order;
    exchange->place = exchange->place == 0 || dialogue->is_skipping
                          ? 0
                          : exchange->place | circumstances_of(dialogue);
    exchange->transient_or_null =
        executes && (kind_of(last.class) == REQUEST_WRITE || last.call == SQL_WRITE) ? "deadlock"
                                                                                     : NULL;
}

static void expect(struct dialogue *dialogue, struct bytes request)
{
    struct framer *framer = &dialogue->framer;
    struct postgres_message message = {0};
    uint8_t last = 0;
    dialogue->is_ready = false;
    while (dialogue->session != 0 && take(&request, &message)) {
        last = message.kind;
        framer->is_simple = last == 'Q' || (framer->is_simple && last != 'E');
        const bool ends_copy = dialogue->is_copying && is_among(last, "cf");
        framer->left += is_among(last, "PBDEC") || ends_copy;
        dialogue->is_copying &= !ends_copy;
    }
    const bool ends_query = is_among(last, "QF") || (is_among(last, "cf") && framer->left > 0);
    /* During a COPY the server ignores Flush and Sync, and after an error all but Sync. */
    framer->phase = dialogue->is_copying                    ? PHASE_DONE
                    : dialogue->session == 0 || last == 'S' ? PHASE_READY
                    : dialogue->is_skipping                 ? PHASE_DONE
                    : ends_query                            ? PHASE_READY
                    : framer->left > 0                      ? PHASE_STEPS
                                                            : PHASE_DONE;
}

static struct bytes with_login(struct text_pool *pool, struct bytes body, const char *const *pairs)
{
    struct buffer changed = {0};
    buffer_append(&changed, (struct bytes){body.data, sizeof(uint32_t)});
    struct byte_reader reader;
    byte_reader_init(&reader, frame_from(body, sizeof(uint32_t)));
    for (struct bytes name = {0}; (name = postgres_read_string(&reader)).size > 0;) {
        const struct bytes value = postgres_read_string(&reader);
        if (!reader.failed && !words_equal(name, "user") && !words_equal(name, "database")) {
            buffer_append(&changed, (struct bytes){name.data, name.size + 1 + value.size + 1});
        }
    }
    for (; *pairs != NULL; pairs++) {
        buffer_append(&changed, (struct bytes){(const uint8_t *)*pairs, strlen(*pairs) + 1});
    }
    buffer_append(&changed, BYTES_LITERAL("\0"));
    struct buffer message = {0};
    add_message(&message, 0, buffer_bytes(&changed));
    buffer_fini(&changed);
    return frame_keep(pool, &message);
}

struct bytes postgres_login_parameter(struct bytes login, const char *name)
{
    struct byte_reader reader;
    byte_reader_init(&reader, frame_from(login, 2 * sizeof(uint32_t)));
    for (struct bytes given = {0}; (given = postgres_read_string(&reader)).size > 0;) {
        const struct bytes value = postgres_read_string(&reader);
        if (words_equal(given, name)) {
            return value;
        }
    }
    return (struct bytes){0};
}

struct bytes
postgres_login_with(struct text_pool *pool, struct bytes login, const char *name, const char *value)
{
    const char *const pairs[] = {
        "user", text_copy(pool, postgres_login_parameter(login, "user")), name, value, NULL};
    return with_login(pool, frame_from(login, sizeof(uint32_t)), pairs);
}

/* Also ends a part of a long pipeline with a Flush, so that its results come. */
static struct bytes redirect(struct text_pool *pool,
                             const struct dialogue *dialogue,
                             struct bytes request,
                             const char *user,
                             const char *database)
{
    struct bytes rest = request;
    struct postgres_message message = {0};
    if (dialogue->session == 0) {
        const char *const pairs[] = {"user", user, "database", database, NULL};
        const bool is_login = user != NULL &&
                              postgres_take_message(&rest, true, &message) == ERR_OK &&
                              bytes_u32_be(message.body.data) != POSTGRES_CANCEL_CODE;
        return is_login ? with_login(pool, message.body, pairs) : request;
    }
    uint8_t last = 0;
    while (request.size >= PART_SIZE && take(&rest, &message)) {
        last = message.kind;
    }
    if (!is_among(last, "PBDEC")) {
        return request;
    }
    struct buffer flushed = {0};
    buffer_append(&flushed, request);
    add_message(&flushed, 'H', (struct bytes){0});
    return frame_keep(pool, &flushed);
}

/* --- responses --------------------------------------------------------------------------------- */

static void see_error(struct exchange *exchange, struct bytes body)
{
    static const struct {
        const char *prefix;
        enum port_code code;
    } codes[] = {{"23505", PORT_ALREADY_EXISTS},
                 {"42704", PORT_NOT_FOUND},
                 {"42P01", PORT_NOT_FOUND},
                 {"25", PORT_FAILED_PRECONDITION},
                 {"40", PORT_ABORTED},
                 {"53", PORT_RESOURCE_EXHAUSTED},
                 {"55P03", PORT_ABORTED},
                 {"57014", PORT_ABORTED},
                 {"57", PORT_UNAVAILABLE},
                 {"", PORT_INVALID_ARGUMENT}};
    const struct bytes state = error_field(body, 'C');
    char name[sizeof("00000")] = "";
    if (state.size == sizeof(name) - 1) {
        memcpy(name, state.data, state.size);
    }
    size_t i = 0;
    while (strncmp(name, codes[i].prefix, strlen(codes[i].prefix)) != 0) {
        i++;
    }
    exchange_fail(exchange, codes[i].code, name, error_field(body, 'M'));
}

/* True if it ends the response. */
static bool see_message(struct dialogue *dialogue, struct postgres_message message)
{
    struct framer *framer = &dialogue->framer;
    struct exchange *exchange = &dialogue->exchange;
    struct bytes tag = message.kind == 'C' ? message.body : ((struct bytes){0});
    const uint32_t number =
        message.body.size < sizeof(uint32_t) ? 0 : bytes_u32_be(message.body.data);
    if (words_skip(&tag, "COMMIT") || words_skip(&tag, "PREPARE TRANSACTION")) {
        exchange->may_publish = true;
        exchange->is_two_phase |= exchange->kind != REQUEST_COMMIT;
    }
    switch (message.kind) {
    case 'K':
        dialogue->session = number;
        return false;
    case 'R':
        return number != 0;
    case 'G':
        dialogue->is_copying = true;
        return true;
    case 'Z':
        exchange->may_publish |= words_equal(message.body, "I") && dialogue->is_logged_in;
        exchange->is_asynchronous = dialogue->is_asynchronous;
        dialogue->is_ready = !words_equal(message.body, "E");
        if (words_equal(message.body, "I")) {
            dialogue->settings = dialogue->session_settings;
        }
        dialogue->is_in_transaction = words_equal(message.body, "T");
        dialogue->is_logged_in = true;
        dialogue->is_skipping = false;
        return true;
    case 'E':
        see_error(exchange, message.body);
        dialogue->is_skipping = true;
        return framer->phase == PHASE_STEPS;
    default:
        return framer->phase == PHASE_STEPS && is_among(message.kind, "123TnCIs") &&
               --framer->left == 0;
    }
}

/* Not postgres_take_message, whose limit is that of requests. */
static enum frame frame_response(struct dialogue *dialogue, struct bytes input)
{
    struct framer *framer = &dialogue->framer;
    while (framer->phase != PHASE_DONE) {
        struct byte_reader reader;
        byte_reader_init(&reader, frame_from(input, framer->at));
        struct postgres_message message = {.kind = byte_reader_u8(&reader)};
        const uint32_t length = byte_reader_u32_be(&reader);
        if (!reader.failed && length < sizeof(length)) {
            return FRAME_INVALID;
        }
        message.body = byte_reader_bytes(&reader, length - sizeof(length));
        if (reader.failed) {
            return FRAME_PARTIAL;
        }
        framer->at += reader.offset;
        framer->phase = see_message(dialogue, message) ? PHASE_DONE : framer->phase;
    }
    return FRAME_WHOLE;
}

bool postgres_response_says(struct bytes response, const char *text, struct buffer *unasked)
{
    const size_t head_size = sizeof(uint16_t) + sizeof(uint32_t); /* of a row with one column */
    bool says = false;
    for (struct postgres_message message; take(&response, &message);) {
        says |= message.kind == 'D' && words_equal(frame_from(message.body, head_size), text);
        if (is_among(message.kind, "ANS")) {
            add_message(unasked, message.kind, message.body);
        }
    }
    return says;
}

static struct bytes reversed(struct text_pool *pool, struct bytes response)
{
    struct buffer changed = {0};
    struct buffer rows = {0};
    bool has_several = false;
    for (struct postgres_message message; take(&response, &message);) {
        if (message.kind == 'D') {
            *BUFFER_ADD(&rows, struct bytes) = message.body;
            continue;
        }
        has_several |= BUFFER_COUNT(&rows, struct bytes) > 1;
        for (uint32_t i = BUFFER_COUNT(&rows, struct bytes); i > 0; i--) {
            add_message(&changed, 'D', *BUFFER_AT(&rows, struct bytes, i - 1));
        }
        rows.size = 0;
        add_message(&changed, message.kind, message.body);
    }
    const bool is_whole = rows.size == 0 && response.size == 0;
    buffer_fini(&rows);
    const struct bytes kept = frame_keep(pool, &changed);
    return has_several && is_whole ? kept : (struct bytes){0};
}

/* --- faults ------------------------------------------------------------------------------------ */

#define MISSING_NAME "sinkproof_failure"

/* The offset of the message that runs the first or last statement of the request's own kind. */
static size_t find_victim(const struct dialogue *dialogue, struct bytes request, bool wants_last)
{
    uint8_t calls[DIALOGUE_STATEMENTS];
    for (size_t i = 0; i < DIALOGUE_STATEMENTS; i++) {
        calls[i] = dialogue->statements[i].call;
    }
    size_t found = request.size;
    uint8_t call = SQL_SESSION;
    struct bytes rest = request;
    struct postgres_message message;
    for (size_t at = 0; take(&rest, &message); at = request.size - rest.size) {
        if (message.kind == 'P') {
            calls[slot_of_parse(message)] = (uint8_t)sql_call_of(subject_of(message), NULL);
        } else if (message.kind == 'B') {
            call = calls[slot_of(subject_of(message))];
        } else if (message.kind == 'Q') {
            call = (uint8_t)sql_call_of(subject_of(message), NULL);
        }
        if (is_among(message.kind, "QE") && call == dialogue->exchange.sql_call &&
            (wants_last || found == request.size)) {
            found = at;
        }
    }
    return found;
}

/* One statement is replaced by one that fails, which aborts the transaction as any error does. A
 * deadlock needs locks, so it hits the last statement of a pipeline; other failures hit the first.
 * A commit that fails also ends its transaction. */
static struct injection stand_in(struct text_pool *pool,
                                 const struct dialogue *dialogue,
                                 struct bytes request,
                                 const struct failure *failure)
{
    const size_t at = find_victim(dialogue, request, strcmp(failure->word, "40P01") == 0);
    struct bytes after = frame_from(request, at);
    struct postgres_message victim;
    if (!take(&after, &victim)) {
        return (struct injection){.request = request};
    }
    const bool is_commit = (dialogue->exchange.place & AT_COMMIT) != 0;
    struct buffer changed = {0};
    buffer_append(&changed, (struct bytes){request.data, at});
    if (victim.kind == 'E' && !is_commit) {
        add_message(&changed, 'E', BYTES_LITERAL(MISSING_NAME "\0\0\0\0\0"));
        buffer_append(&changed, after);
    } else {
        struct bytes earlier = {victim.body.data, 0};
        if (victim.kind == 'Q') {
            (void)sql_call_of(subject_of(victim), &earlier.size);
        }
        const char *text = text_format(pool,
                                       "%s%sEXECUTE " MISSING_NAME,
                                       text_copy(pool, earlier),
                                       is_commit ? "ROLLBACK;" : "");
        add_message(&changed, 'Q', (struct bytes){(const uint8_t *)text, strlen(text) + 1});
    }
    return (struct injection){.request = frame_keep(pool, &changed)};
}

static void add_error(struct buffer *messages, const struct failure *failure)
{
    const char *severity = (failure->traits & FAILURE_ENDS_SESSION) != 0 ? "FATAL" : "ERROR";
    const char *const fields[][2] = {
        {"S", severity}, {"V", severity}, {"C", failure->word}, {"M", failure->message}, {"", ""}};
    struct buffer body = {0};
    for (size_t i = 0; i < ARRAY_COUNT(fields); i++) {
        buffer_append(&body, bytes_of_text(fields[i][0]));
        buffer_append(&body, bytes_of_text(fields[i][1]));
        buffer_append(&body, BYTES_LITERAL("\0"));
    }
    add_message(messages, 'E', buffer_bytes(&body));
    buffer_fini(&body);
}

/* With the failure in place of the error that has a mark, and without the tag of a ROLLBACK just before it. */
static struct bytes with_error(struct text_pool *pool,
                               struct bytes response,
                               const char *mark,
                               const struct failure *failure)
{
    struct buffer mended = {0};
    size_t kept = 0;
    for (struct postgres_message message; take(&response, &message);) {
        if (message.kind == 'E' && frame_find(message.body, mark) < message.body.size) {
            mended.size = kept;
            add_error(&mended, failure);
        } else {
            add_message(&mended, message.kind, message.body);
        }
        kept = message.kind == 'C' && words_skip(&message.body, "ROLLBACK") ? kept : mended.size;
    }
    buffer_append(&mended, response);
    return frame_keep(pool, &mended);
}

static struct bytes fail(struct text_pool *pool,
                         struct dialogue *dialogue,
                         struct bytes request,
                         const struct failure *failure,
                         struct bytes response)
{
    (void)dialogue;
    (void)request;
    if ((failure->traits & FAILURE_ENDS_SESSION) == 0) {
        return with_error(pool, response, MISSING_NAME, failure);
    }
    struct buffer error = {0};
    add_error(&error, failure);
    return frame_keep(pool, &error);
}

static struct bytes time_out(struct text_pool *pool, struct bytes response, bool is_lock_timeout)
{
    return with_error(
        pool,
        response,
        "C57014",
        failure_named("postgres", is_lock_timeout ? "lock_timeout" : "statement_timeout"));
}

const struct protocol protocol_postgres = {
    .name = "postgres",
    .frame_request = frame_request,
    .classify = classify,
    .expect = expect,
    .frame_response = frame_response,
    .redirect = redirect,
    .fail = fail,
    .stand_in = stand_in,
    .time_out = time_out,
    .reversed = reversed,
};
