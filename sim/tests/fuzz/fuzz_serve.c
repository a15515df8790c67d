/* Any sequence of gRPC, REST and control requests is safe for the served models: every call ends at
 * most once, and the history replays to the same responses and verdict.
 *
 * The first byte is the fault seed, 0 for none. Inputs follow, separated by NEXT: kind, call, data.
 * In the data, OPEN and CLOSE enclose a length-delimited protobuf field, so that a mutation inside
 * it leaves the lengths right. */
#include "sim/os/words.h"
#include "sim/serve/history.h"
#include "sim/serve/verdict.h"
#include "sim/tests/fuzz/target.h"

#include <stdlib.h>

#define OPEN  0xfc
#define CLOSE 0xfd
#define NEXT  '\xfe'
#define CALLS 8u
#define EXPECTED                                                                                   \
    BYTES_LITERAL("{\"id\":\"a\",\"v\":[{\"t\":\"2026-01-01\"}]}\n{\"id\":\"b\",\"v\":1.5}\n")

struct client {
    struct peer peer; /* first */
    bool is_waiting;
};

static void on_message(struct peer *peer, struct bytes message)
{
    CHECK(((struct client *)peer)->is_waiting);
    (void)digest_bytes(message);
}

static void on_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    CHECK(code < PORT_CODE_COUNT || (code >= 200 && code < 600));
    on_message(peer, text);
    on_message(peer, details);
    ((struct client *)peer)->is_waiting = false;
}

/* Each length takes two bytes, which protobuf allows. */
static void expand(struct bytes source, struct buffer *data)
{
    size_t starts[2 * PORT_NESTING_MAX];
    size_t depth = 0;
    for (size_t i = 0; i < source.size; i++) {
        if (source.data[i] == OPEN && depth < ARRAY_COUNT(starts)) {
            buffer_append(data, BYTES_LITERAL("\x80\x00"));
            starts[depth++] = data->size;
        } else if (source.data[i] == CLOSE && depth > 0) {
            const size_t start = starts[--depth];
            data->data[start - 2] = (uint8_t)((data->size - start) | 0x80);
            data->data[start - 1] = (uint8_t)((data->size - start) >> 7);
        } else {
            buffer_append(data, (struct bytes){source.data + i, 1});
        }
    }
}

static void play(struct backend *backend, struct bytes script, FILE *history)
{
    struct client clients[CALLS] = {0};
    nanos now = 0;
    while (script.size > 0 && !backend->is_over_limit) {
        struct byte_reader reader;
        struct buffer data = {0};
        byte_reader_init(&reader, words_split(&script, NEXT));
        struct input input = {.kind = byte_reader_u8(&reader) % INPUT_FAULTS};
        input.call = byte_reader_u8(&reader) % CALLS;
        now += input.kind == INPUT_TICK ? MS(100) << 2 * input.call : 1000;
        input.time = now;
        /* Calls that time ends must end before their number is used again. */
        const struct input tick = {.time = now};
        history_record(history, backend, &tick);
        (void)buffer_extend(&data, 0);
        expand(byte_reader_bytes(&reader, byte_reader_left(&reader)), &data);
        input.data = buffer_bytes(&data);
        struct client *client = &clients[input.call];
        if (input.kind == INPUT_OPEN || input.kind == INPUT_HTTP || input.kind == INPUT_KAFKA ||
            input.kind == INPUT_CANCEL) {
            *client =
                (struct client){{.message = on_message, .end = on_end}, input.kind != INPUT_CANCEL};
            input.peer_or_null = &client->peer;
        }
        history_record(history, backend, &input);
        buffer_fini(&data);
    }
}

/* Judges and destroys the backend. */
static uint64_t outcome_of(struct backend *backend)
{
    struct text_pool texts = {0};
    const struct served_verdict verdict =
        verdict_judge(backend, backend->unfinished_or_null, &texts);
    const uint64_t digest =
        digest_fold(verdict.digest + verdict.verdict, digest_bytes(bytes_of_text(verdict.message)));
    text_pool_fini(&texts);
    backend_destroy(backend);
    return digest;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return 0;
    }
    const uint64_t seed = data[0];
    json_t *settings = json_pack("{s:{},s:s,s:s,s:s,s:s}",
                                 "scenario",
                                 "key",
                                 "id",
                                 "compare",
                                 "id,v,v=id",
                                 "guarantee",
                                 "exactly-once",
                                 "max-memory",
                                 "32");
    served_settings_stamp(settings, seed == 0 ? NULL : &seed, CLOCK_BASE);
    char *recorded = NULL;
    size_t recorded_size = 0;
    FILE *history = open_memstream(&recorded, &recorded_size);
    struct backend *backend = backend_create(settings, "fuzz", "expected", EXPECTED);
    CHECK(history != NULL && backend != NULL);
    play(backend, (struct bytes){data + 1, size - 1}, history);
    (void)fclose(history);
    const uint64_t served = outcome_of(backend);

    struct history_reader reader = {.file = fmemopen(recorded, recorded_size, "rb")};
    served_settings_mark_replay(settings, false);
    backend = backend_create(settings, "fuzz", "expected", EXPECTED);
    CHECK(reader.file != NULL && backend != NULL);
    const enum err err = history_replay(&reader, backend);
    const uint64_t replayed = outcome_of(backend);
    CHECK(err == ERR_OK);
    CHECK(!reader.has_differed);
    CHECK(replayed == served);
    (void)fclose(reader.file);
    buffer_fini(&reader.data);
    free(recorded);
    json_decref(settings);
    return 0;
}
