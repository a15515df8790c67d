/* Any bytes on PostgreSQL connections are safe for the edge and the model, and the server sends only
 * whole messages. The input is a series of records: a byte that chooses a connection and a form, a
 * byte with a size, and the data. The forms are raw bytes, a Query with that text, and a message whose
 * first byte is its kind. A connection that is not open gets a valid start first. */
#include "models/wire/postgres/net/stream.h"
#include "sim/serve/backend.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/port/postgres.h"

#define CONNECTION_COUNT 3u
#define RECORDS_MAX      256u

static void take(void *context, const struct input *input)
{
    backend_input(context, input);
}

static struct buffer message_of(uint32_t form, struct bytes data)
{
    struct buffer message = {0};
    const bool is_query = form == 1;
    if (is_query || (form == 2 && data.size > 0)) {
        struct byte_writer header;
        byte_writer_init(&header, buffer_extend(&message, 5), 5);
        byte_writer_u8(&header, is_query ? 'Q' : data.data[0]);
        data = is_query ? data : ((struct bytes){data.data + 1, data.size - 1});
        byte_writer_u32_be(&header, narrow_u32(4 + data.size + is_query));
    }
    buffer_append(&message, data);
    buffer_append(&message, (struct bytes){(const uint8_t *)"", is_query});
    return message;
}

/* False if the connection is over. */
static bool exchange(struct postgres_stream *stream, struct bytes data)
{
    struct buffer output = {0};
    const bool is_open =
        postgres_stream_receive(stream, data) && postgres_stream_send(stream, &output);
    for (struct bytes rest = buffer_bytes(&output); rest.size > 0;) {
        struct postgres_message message;
        const enum err err = postgres_take_message(&rest, false, &message);
        CHECK(err == ERR_OK);
    }
    buffer_fini(&output);
    return is_open;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const uint8_t start[] = "\0\0\0\20\0\3\0\0user\0u\0";
    json_t *settings = json_pack("{s:{},s:s,s:s}", "scenario", "key", "k", "max-memory", "32");
    served_settings_stamp(settings, NULL, CLOCK_BASE);
    struct backend *backend = backend_create(settings, "fuzz", NULL, (struct bytes){0});
    CHECK(backend != NULL);
    struct edge edge = {.take = take, .context = backend};
    struct postgres_stream *streams[CONNECTION_COUNT] = {0};
    struct byte_reader reader;
    byte_reader_init(&reader, (struct bytes){data, size});
    for (uint32_t i = 0; i < RECORDS_MAX && byte_reader_left(&reader) > 0; i++) {
        const uint32_t choice = byte_reader_u8(&reader);
        struct postgres_stream **stream = &streams[choice % CONNECTION_COUNT];
        struct buffer message = message_of(choice / CONNECTION_COUNT % 3,
                                           byte_reader_bytes(&reader, byte_reader_u8(&reader)));
        bool is_open = true;
        edge.now += MS(300);
        if (*stream == NULL) {
            *stream = postgres_stream_create(&edge);
            is_open = exchange(*stream, (struct bytes){start, sizeof(start)});
        }
        if (!is_open || (message.size > 0 && !exchange(*stream, buffer_bytes(&message)))) {
            postgres_stream_destroy(*stream);
            *stream = NULL;
        }
        buffer_fini(&message);
    }
    for (uint32_t i = 0; i < CONNECTION_COUNT; i++) {
        if (streams[i] != NULL) {
            postgres_stream_destroy(streams[i]);
        }
    }
    CHECK(edge.buffered == 0);
    backend_destroy(backend);
    json_decref(settings);
    return 0;
}
