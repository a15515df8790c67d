/* Writes and replays histories. */
#include "scenarios/src/commands/serve/history.h"

#include "scenarios/src/commands/serve/effects.h"

#include <stdlib.h>

#define MAGIC       "sinkproof history 2\n"
#define MAGIC_0_2   "sinkproof history 1\n"
#define HEADER_SIZE 45u

void history_write(FILE *file, const struct input *input, uint64_t response_digest)
{
    uint8_t header[HEADER_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, header, sizeof(header));
    byte_writer_u32_le(&writer, narrow_u32(input->data.size));
    byte_writer_u8(&writer, input->kind);
    byte_writer_u64_le(&writer, input->time);
    byte_writer_u64_le(&writer, input->call);
    byte_writer_u64_le(&writer, input->number);
    byte_writer_u64_le(&writer, response_digest);
    byte_writer_u32_le(&writer, digest_checksum(input->data));
    byte_writer_u32_le(&writer, digest_checksum(byte_writer_view(&writer)));
    CHECK(writer.size == HEADER_SIZE);
    (void)fwrite(header, 1, sizeof(header), file);
    if (input->data.size > 0) {
        (void)fwrite(input->data.data, 1, input->data.size, file);
    }
}

void history_write_start(FILE *file, const json_t *settings, struct bytes expected)
{
    char *text = json_dumps(settings, JSON_COMPACT);
    CHECK(text != NULL);
    (void)fputs(MAGIC, file);
    history_write(file, &(struct input){.data = bytes_of_text(text)}, 0);
    history_write(file, &(struct input){.data = expected}, 0);
    free(text);
}

void history_record(FILE *file, struct backend *backend, const struct input *input)
{
    const uint64_t digest = backend->calls.response_digest;
    backend_input(backend, input);
    if (backend->plan.chosen.size > 0) {
        history_write(
            file,
            &(struct input){.kind = INPUT_FAULTS, .data = buffer_bytes(&backend->plan.chosen)},
            digest);
        backend->plan.chosen.size = 0;
    }
    history_write(file, input, digest);
}

static enum err read_exactly(struct history_reader *reader, void *data, size_t size)
{
    reader->next += size;
    if (fread(data, 1, size, reader->file) == size) {
        return ERR_OK;
    }
    return ferror(reader->file) != 0 ? ERR_SYSTEM : ERR_TRUNCATED;
}

/* The header has its own checksum, so that a damaged size is not taken for an incomplete frame. */
static enum err
read_frame(struct history_reader *reader, struct input *input, uint64_t *response_digest)
{
    uint8_t header[HEADER_SIZE];
    reader->offset = reader->next;
    enum err err = read_exactly(reader, header, sizeof(header));
    if (err != ERR_OK) {
        return err;
    }
    struct byte_reader fields;
    byte_reader_init(&fields, (struct bytes){header, sizeof(header)});
    const uint32_t size = byte_reader_u32_le(&fields);
    *input = (struct input){.kind = byte_reader_u8(&fields)};
    input->time = byte_reader_u64_le(&fields);
    input->call = byte_reader_u64_le(&fields);
    input->number = byte_reader_u64_le(&fields);
    *response_digest = byte_reader_u64_le(&fields);
    const uint32_t data_checksum = byte_reader_u32_le(&fields);
    const uint32_t header_checksum = digest_checksum((struct bytes){header, fields.offset});
    if (byte_reader_u32_le(&fields) != header_checksum || size > HISTORY_DATA_MAX ||
        input->kind >= INPUT_KIND_COUNT) {
        return ERR_CORRUPT;
    }
    reader->data.size = 0;
    err = read_exactly(reader, buffer_extend(&reader->data, size), size);
    input->data = buffer_bytes(&reader->data);
    return err == ERR_OK && digest_checksum(input->data) != data_checksum ? ERR_CORRUPT : err;
}

enum err
history_read_start(struct history_reader *reader, json_t **settings, struct bytes *expected)
{
    char magic[sizeof(MAGIC)] = "";
    struct input frame = {0};
    uint64_t unused = 0;
    *settings = NULL;
    enum err err = read_exactly(reader, magic, strlen(MAGIC));
    const bool is_of_0_2 = strcmp(magic, MAGIC_0_2) == 0;
    if (strcmp(magic, MAGIC) != 0 && !is_of_0_2) {
        return err == ERR_SYSTEM ? err : ERR_VERSION;
    }
    err = read_frame(reader, &frame, &unused);
    if (err == ERR_OK) {
        *settings = json_loadb((const char *)frame.data.data, frame.data.size, 0, NULL);
        served_settings_mark_replay(*settings, is_of_0_2);
        err = json_is_object(*settings) ? read_frame(reader, &frame, &unused) : ERR_CORRUPT;
    }
    *expected = frame.data;
    return err;
}

/* Where a replay stood before its last input. */
struct progress {
    uint32_t error_count;
    uint32_t position; /* in the journal */
};

static bool has_stored_since(const struct backend *backend, uint32_t position)
{
    const struct journal *journal = backend->world.journal;
    while (position < journal->count && !effect_is_write(journal_at(journal, position))) {
        position++;
    }
    return position < journal->count;
}

/* The digests of 0.2.0 cover the wording of errors, which has been corrected since, and calls that it
 * did not serve. A success that stores data must still be the same. */
static bool agrees(struct backend *backend, uint64_t recorded, struct progress before)
{
    if (recorded != backend->calls.response_digest && backend->settings->is_of_0_2 &&
        (backend->calls.error_count != before.error_count ||
         !has_stored_since(backend, before.position))) {
        backend_note(backend, "some responses differ from those that 0.2.0 gave the client");
        backend->calls.response_digest = recorded;
    }
    return recorded == backend->calls.response_digest;
}

enum err history_replay(struct history_reader *reader, struct backend *backend)
{
    struct buffer faults = {0};
    struct progress before = {0};
    enum err err = ERR_OK;
    while (err == ERR_OK && !backend->is_over_limit) {
        struct input input;
        uint64_t response_digest = 0;
        err = read_frame(reader, &input, &response_digest);
        if (err == ERR_OK && !agrees(backend, response_digest, before)) {
            err = ERR_CONFLICT;
        } else if (err == ERR_OK && input.kind == INPUT_FAULTS) {
            buffer_append(&faults, input.data);
        } else if (err == ERR_OK) {
            before = (struct progress){backend->calls.error_count, backend->world.journal->count};
            backend->plan.dictated = buffer_bytes(&faults);
            backend_input(backend, &input);
            backend->plan.dictated = (struct bytes){0};
            faults.size = 0;
        }
    }
    buffer_fini(&faults);
    return err == ERR_TRUNCATED ? ERR_OK : err;
}
