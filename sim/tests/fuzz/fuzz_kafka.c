/* Any Kafka requests are safe for the decoder and the model, and each is answered at most once, with
 * its own correlation id. The input is a connection's bytes. The CRC of each batch is put right
 * first, so that a mutation reaches the records and their decompression. */
#include "models/values/crc32c.h"
#include "models/wire/kafka/batch.h"
#include "sim/serve/backend.h"
#include "sim/tests/fuzz/target.h"

#include <stdlib.h>

#define REQUESTS_MAX 256u

struct client {
    struct peer peer; /* first */
    uint32_t correlation;
    bool is_waiting;
};

static void on_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    (void)details;
    struct client *client = (struct client *)peer;
    CHECK(client->is_waiting);
    CHECK(code != 0 || text.size == 0 || bytes_u32_be(text.data) == client->correlation);
    client->is_waiting = false;
}

/* A batch is recognised by its format byte and by a length that fits. */
static void repair_crcs(uint8_t *request, size_t size)
{
    for (size_t at = 0; at + 61 <= size; at++) {
        const size_t length = bytes_u32_be(request + at + 8);
        if (request[at + 16] == 2 && length >= 49 && length <= size - at - 12) {
            struct byte_writer crc;
            byte_writer_init(&crc, request + at + 17, 4);
            byte_writer_u32_be(&crc, crc32c_of((struct bytes){request + at + 21, length - 9}));
            at += length;
        }
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    json_t *settings = json_pack("{s:{},s:s,s:s}", "scenario", "key", "n", "max-memory", "32");
    served_settings_stamp(settings, NULL, CLOCK_BASE);
    struct backend *backend = backend_create(settings, "fuzz", NULL, (struct bytes){0});
    CHECK(backend != NULL);
    struct client clients[REQUESTS_MAX];
    struct byte_reader stream;
    byte_reader_init(&stream, (struct bytes){data, size});
    for (uint32_t i = 0; i < REQUESTS_MAX && byte_reader_left(&stream) > 0; i++) {
        const size_t claimed = byte_reader_u32_be(&stream);
        const size_t left = byte_reader_left(&stream);
        struct buffer request = {0};
        buffer_append(&request, byte_reader_bytes(&stream, claimed < left ? claimed : left));
        repair_crcs(request.data, request.size);
        clients[i] = (struct client){
            {.end = on_end}, request.size < 8 ? 0 : bytes_u32_be(request.data + 4), true};
        const struct input input = {.kind = INPUT_KAFKA,
                                    .time = MS(100) * i,
                                    .call = i + 1,
                                    .number = 1,
                                    .data = buffer_bytes(&request),
                                    .peer_or_null = &clients[i].peer};
        backend_input(backend, &input);
        buffer_fini(&request);
    }
    backend_destroy(backend);
    json_decref(settings);
    return 0;
}
