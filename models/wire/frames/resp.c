/* The protocol of Redis and Valkey, in versions 2 and 3. A request is one command.
 * https://redis.io/docs/latest/develop/reference/protocol-spec/ */
#include "models/wire/frames/resp.h"

#include "sim/core/link/failure.h"
#include "sim/os/words.h"

#define LINE_MAX_SIZE ((size_t)64 << 10)
#define DIGITS_MAX    10u

/* Without its CRLF. */
static enum frame take_line(struct bytes *rest, struct bytes *line)
{
    const size_t size = rest->size < LINE_MAX_SIZE ? rest->size : LINE_MAX_SIZE;
    const uint8_t *end = size == 0 ? NULL : memchr(rest->data, '\n', size);
    if (end == NULL) {
        return size == LINE_MAX_SIZE ? FRAME_INVALID : FRAME_PARTIAL;
    }
    *line = (struct bytes){rest->data, (size_t)(end - rest->data)};
    *rest = frame_from(*rest, line->size + 1);
    line->size -= line->size > 0 && end[-1] == '\r';
    return line->size == 0 ? FRAME_INVALID : FRAME_WHOLE;
}

/* Take a scalar, or the header of an aggregate, and add its members to *left. */
static enum frame take_element(struct bytes *rest, struct bytes *value, uint64_t *left)
{
    struct bytes after = *rest;
    const enum frame frame = take_line(&after, value);
    if (frame != FRAME_WHOLE) {
        return frame;
    }
    const uint8_t type = value->data[0];
    const struct bytes digits = frame_from(*value, 1);
    uint64_t count = 0;
    if (type != 0 && strchr("$=!*~%>|", type) != NULL && !words_equal(digits, "-1")) {
        if (digits.size > DIGITS_MAX || !frame_number(digits, 10, &count)) {
            return FRAME_INVALID;
        }
        if (strchr("$=!", type) == NULL) {
            /* A push or an attribute comes before the reply. */
            *left +=
                (type == '%' || type == '|' ? 2 * count : count) + (type == '>' || type == '|');
        } else if (after.size < count + 2) {
            return FRAME_PARTIAL;
        } else {
            *value = (struct bytes){after.data, (size_t)count};
            after = frame_from(after, (size_t)count + 2);
        }
    }
    *rest = after;
    return FRAME_WHOLE;
}

bool resp_take(struct bytes *rest, struct bytes *value)
{
    uint64_t left = 0;
    return take_element(rest, value, &left) == FRAME_WHOLE;
}

static enum frame scan(struct framer *framer, struct bytes input)
{
    framer->left += framer->at == 0 && framer->left == 0;
    while (framer->left > 0) {
        struct bytes rest = frame_from(input, framer->at);
        struct bytes value = {0};
        const enum frame frame = take_element(&rest, &value, &framer->left);
        if (frame != FRAME_WHOLE) {
            return frame;
        }
        framer->at = input.size - rest.size;
        framer->left--;
    }
    return FRAME_WHOLE;
}

/* A word of a command; empty past the last. */
static struct bytes word_of(struct bytes request, uint32_t index)
{
    struct bytes word = {0};
    uint64_t left = 0;
    const bool is_inline = request.size == 0 || request.data[0] != '*';
    for (uint32_t i = 0; i <= (is_inline ? 0 : index + 1); i++) {
        if (take_element(&request, &word, &left) != FRAME_WHOLE) {
            return (struct bytes){0};
        }
    }
    return is_inline && index > 0 ? ((struct bytes){0}) : word;
}

static bool is_command(struct bytes request, const char *names)
{
    bool is = false;
    for (struct bytes rest = bytes_of_text(names); !is && rest.size > 0;) {
        char name[16] = "";
        const struct bytes next = words_split(&rest, ' ');
        memcpy(name, next.data, next.size < sizeof(name) ? next.size : sizeof(name) - 1);
        struct bytes command = word_of(request, 0);
        is = frame_skip_words(&command, name);
    }
    return is;
}

bool resp_may_wait(struct bytes request)
{
    return is_command(
               request,
               "subscribe psubscribe ssubscribe monitor blpop brpop brpoplpush blmove blmpop "
               "bzpopmin bzpopmax bzmpop") ||
           (is_command(request, "xread xreadgroup") &&
            frame_find(request, "\nblock\r") < request.size);
}

bool resp_only_writes(struct bytes request)
{
    const bool is_conditional = frame_find(request, "\nnx\r") < request.size ||
                                frame_find(request, "\nxx\r") < request.size ||
                                frame_find(request, "\nget\r") < request.size;
    return !is_conditional && is_command(request,
                                         "set setex psetex mset hset hmset lpush rpush zadd xadd "
                                         "expire pexpire expireat pexpireat del unlink");
}

static void classify(struct dialogue *dialogue, struct bytes request)
{
    struct exchange *exchange = &dialogue->exchange;
    const bool ends = is_command(request, "exec discard");
    const bool is_harmless =
        is_command(request,
                   "hello auth client select ping echo info command multi watch "
                   "unwatch quit get mget hget hgetall exists sismember scan");
    exchange->kind = ends ? (is_command(request, "exec") ? REQUEST_COMMIT : REQUEST_ROLLBACK)
                     : is_harmless || dialogue->is_in_transaction ? REQUEST_OTHER
                                                                  : REQUEST_WRITE;
    exchange->may_publish = exchange->kind == REQUEST_WRITE || exchange->kind == REQUEST_COMMIT;
    exchange->call = exchange->kind == REQUEST_WRITE    ? "write"
                     : exchange->kind == REQUEST_COMMIT ? "commit"
                                                        : "session";
    exchange->place = exchange->kind == REQUEST_WRITE ? AT_WRITE : 0;
    exchange->transient_or_null = "busy";
    exchange->command = is_command(request, "client"); /* clients offer features that it may lack */
    dialogue->is_in_transaction =
        !ends && (dialogue->is_in_transaction || is_command(request, "multi"));
}

/* Whoever logs in becomes the default user, who has no password. */
static struct bytes redirect(struct text_pool *pool,
                             const struct dialogue *dialogue,
                             struct bytes request,
                             const char *user,
                             const char *database)
{
    (void)dialogue;
    (void)database;
    if (user != NULL && is_command(request, "auth")) {
        return BYTES_LITERAL("AUTH default -\r\n");
    }
    const struct bytes version = word_of(request, 1);
    return user != NULL && is_command(request, "hello") && words_contain("2 3", version)
               ? bytes_of_text(text_format(pool, "HELLO %s\r\n", text_copy(pool, version)))
               : request;
}

static void expect(struct dialogue *dialogue, struct bytes request)
{
    (void)dialogue;
    (void)request;
}

static enum frame frame_response(struct dialogue *dialogue, struct bytes input)
{
    const enum frame frame = scan(&dialogue->framer, input);
    struct bytes line = {0};
    const bool has_line = frame == FRAME_WHOLE && dialogue->exchange.command == 0 &&
                          take_line(&input, &line) == FRAME_WHOLE;
    if (has_line && words_contain("_ $-1 *-1", line)) {
        /* This is how SET NX and EXEC say that they did nothing. */
        memcpy(dialogue->exchange.result, "nil", sizeof "nil");
    } else if (has_line && words_skip(&line, "-")) {
        struct bytes rest = line;
        exchange_fail(&dialogue->exchange,
                      words_contain("BUSY LOADING TRYAGAIN OOM", words_split(&rest, ' '))
                          ? PORT_UNAVAILABLE
                          : PORT_INVALID_ARGUMENT,
                      "error",
                      line);
    }
    return frame;
}

static void describe(struct bytes request, uint64_t sequence, struct byte_writer *writer)
{
    (void)sequence;
    words_print_start(word_of(request, 0), writer);
    byte_writer_text(writer, word_of(request, 1).size > 0 ? " " : "");
    words_print_start(word_of(request, 1), writer);
}

static struct bytes fail(struct text_pool *pool,
                         struct dialogue *dialogue,
                         struct bytes request,
                         const struct failure *failure,
                         struct bytes response)
{
    (void)dialogue;
    (void)request;
    (void)response;
    return bytes_of_text(text_format(pool, "-%s %s\r\n", failure->word, failure->message));
}

const struct protocol protocol_resp = {
    .name = "resp",
    .frame_request = scan,
    .classify = classify,
    .expect = expect,
    .frame_response = frame_response,
    .describe = describe,
    .redirect = redirect,
    .fail = fail,
};
