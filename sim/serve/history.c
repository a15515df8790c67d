/* Writes and replays histories. */
#include "sim/serve/history.h"

#include "sim/os/masking.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <stdlib.h>

#define MAGIC       "sinkproof history 3\n"
#define HEADER_SIZE 45u
#define AUTO_TIME   BYTES_LITERAL("\"AUTO\"")
#define CODE_END    600u /* of gRPC and HTTP */

/* The kinds of frames besides those of enum input_kind. */
enum {
    FRAME_RESPONSE = 128, /* number: its code, as in struct call_response */
    FRAME_CHANGES,        /* number: how often stored data has changed by the end of the input */
};

static uint64_t change_count(const struct backend *backend)
{
    const struct world *world = &backend->world;
    return (uint64_t)world->kind_counts[WORLD_CREATED] + world->kind_counts[WORLD_REPLACED] +
           world->kind_counts[WORLD_REMOVED];
}

/* What one input did. */
struct step {
    struct served_responses responses;
    uint64_t digest_before;
    bool has_changed_data;
};

static void step_fini(struct step *step)
{
    buffer_fini(&step->responses.items);
    text_pool_fini(&step->responses.texts);
}

static struct step take_step(struct backend *backend, const struct input *input)
{
    struct step step = {.digest_before = backend->response_digest};
    const uint64_t changes_before = change_count(backend);
    backend->responses_or_null = &step.responses;
    backend_input(backend, input);
    backend->responses_or_null = NULL;
    step.has_changed_data = change_count(backend) != changes_before;
    return step;
}

static uint32_t response_count(const struct step *step)
{
    return BUFFER_COUNT(&step->responses.items, struct call_response);
}

static const struct call_response *response_at(const struct step *step, uint32_t index)
{
    return BUFFER_AT(&step->responses.items, struct call_response, index);
}

/* --- writing ----------------------------------------------------------------------------------- */

void history_write(FILE *file, const struct input *input, uint64_t response_digest)
{
    struct text_pool texts = {0};
    uint8_t *masked = (uint8_t *)text_copy(&texts, input->data);
    (void)masking_overwrite(masked, input->data.size);
    const struct bytes data = {masked, input->data.size};
    uint8_t header[HEADER_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, header, sizeof(header));
    byte_writer_u32_le(&writer, narrow_u32(input->data.size));
    byte_writer_u8(&writer, input->kind);
    byte_writer_u64_le(&writer, input->time);
    byte_writer_u64_le(&writer, input->call);
    byte_writer_u64_le(&writer, input->number);
    byte_writer_u64_le(&writer, response_digest);
    byte_writer_u32_le(&writer, digest_checksum(data));
    byte_writer_u32_le(&writer, digest_checksum(byte_writer_view(&writer)));
    CHECK(writer.size == HEADER_SIZE);
    (void)fwrite(header, 1, sizeof(header), file);
    (void)fwrite(data.data, 1, data.size, file);
    text_pool_fini(&texts);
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
    struct step step = take_step(backend, input);
    const uint64_t digest = step.digest_before;
    if (backend->plan.chosen.size > 0) {
        history_write(
            file,
            &(struct input){.kind = INPUT_FAULTS, .data = buffer_bytes(&backend->plan.chosen)},
            digest);
        backend->plan.chosen.size = 0;
    }
    for (uint32_t i = 0; i < response_count(&step); i++) {
        const struct call_response *response = response_at(&step, i);
        const struct input frame = {.kind = FRAME_RESPONSE,
                                    .call = response->call,
                                    .number = response->code,
                                    .data = response->data};
        history_write(file, &frame, digest);
    }
    if (step.has_changed_data) {
        const struct input frame = {.kind = FRAME_CHANGES, .number = change_count(backend)};
        history_write(file, &frame, digest);
    }
    history_write(file, input, digest);
    step_fini(&step);
}

/* --- reading ----------------------------------------------------------------------------------- */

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
        (input->kind >= INPUT_KIND_COUNT && input->kind != FRAME_RESPONSE &&
         input->kind != FRAME_CHANGES)) {
        return ERR_CORRUPT;
    }
    reader->data.size = 0;
    err = read_exactly(reader, buffer_extend(&reader->data, size), size);
    input->data = buffer_bytes(&reader->data);
    return err == ERR_OK && digest_checksum(input->data) != data_checksum ? ERR_CORRUPT : err;
}

/* Version 1 holds a seed but not its faults. They come out the same only under the defaults of its time. */
static void restore_defaults(json_t *scenario)
{
    (void)json_object_update_missing_new(
        scenario, json_pack("{s:s,s:[]}", "profile", profile_name(PROFILE_DOCUMENTED), "models"));
    (void)json_array_insert_new(
        json_object_get(scenario, "models"),
        0,
        json_pack("{s:s,s:{s:s}}", "type", "bigquery", "options", "flush_finalized", "any"));
}

/* Up to revision 4, insertAll refused "AUTO" for a timestamp, and the client went on from that. Another
 * spelling is still refused. It would change a text, so it is used only if no expected record has it. */
static bool needs_auto_spoiled(const json_t *settings, struct bytes expected)
{
    const char *revision = json_string_value(json_object_get(settings, "revision"));
    return (revision == NULL || strcmp(revision, "5") < 0) && expected.size > 0 &&
           words_find(expected, AUTO_TIME, 0) == expected.size;
}

static void spoil_auto(struct buffer *request)
{
    const struct bytes text = buffer_bytes(request);
    size_t at = words_find(text, BYTES_LITERAL("/insertAll"), 0);
    while ((at = words_find(text, AUTO_TIME, at)) < text.size) {
        *BUFFER_AT(request, char, ++at) = 'a';
    }
}

enum err
history_read_start(struct history_reader *reader, json_t **settings, struct bytes *expected)
{
    char magic[sizeof(MAGIC)] = "";
    struct input frame = {0};
    uint64_t unused = 0;
    *settings = NULL;
    enum err err = read_exactly(reader, magic, strlen(MAGIC));
    reader->old_version = strcmp(magic, "sinkproof history 1\n") == 0   ? 1
                          : strcmp(magic, "sinkproof history 2\n") == 0 ? 2
                                                                        : 0;
    if (strcmp(magic, MAGIC) != 0 && reader->old_version == 0) {
        return err == ERR_SYSTEM ? err : ERR_VERSION;
    }
    err = read_frame(reader, &frame, &unused);
    if (err == ERR_OK) {
        *settings = json_loadb((const char *)frame.data.data, frame.data.size, 0, NULL);
        served_settings_mark_replay(*settings, reader->old_version == 1);
        if (reader->old_version == 1) {
            restore_defaults(json_object_get(*settings, "scenario"));
        }
        err = json_is_object(*settings) ? read_frame(reader, &frame, &unused) : ERR_CORRUPT;
    }
    *expected = frame.data;
    reader->spoils_auto =
        err == ERR_OK && reader->old_version != 0 && needs_auto_spoiled(*settings, *expected);
    return err;
}

/* --- responses that differ, in versions that hold only their digest ----------------------------- */

/* A success of these may hold the failure of an entry or a job. So may those of Kafka's writes. */
static bool may_hide_failure(const struct call_response *response)
{
    return response->service == SERVED_INDEX_kafka ||
           words_contain("MutateRows BatchWrite ExecuteBatchDml InsertAll BatchCommitWriteStreams "
                         "InsertJob UploadJobData GetJob",
                         bytes_of_text(response->method->name));
}

/* If another call decides whether a write succeeds, as by creating its table, the write differs too. */
static bool decides_about_rows(const struct call_response *response)
{
    const struct bytes name = bytes_of_text(response->method->name);
    return words_contain(served_services[response->service]->write_methods, name) ||
           words_contain("ExecuteSql ExecuteStreamingSql ExecuteBatchDml GetJob Query", name);
}

/* Of an error the digest covers only the call and the code, so each code can be tried. */
static bool was_error(const struct step *step, uint64_t recorded)
{
    struct call_response error = {.call = response_at(step, 0)->call, .is_error = true};
    for (error.code = 1; error.code < CODE_END; error.code++) {
        if (traffic_fold_response(step->digest_before, &error) == recorded) {
            return true;
        }
    }
    error.code = PORT_CODE_NONE;
    return traffic_fold_response(step->digest_before, &error) == recorded;
}

/* Version 1 also covers the wording, so none of its errors agrees. Where models have become
 * stricter since, they give one of these codes. */
static bool may_be_new_error(const struct call_response *error)
{
    return error->code == PORT_INVALID_ARGUMENT || error->code == PORT_FAILED_PRECONDITION ||
           error->code == service_http_status(PORT_INVALID_ARGUMENT);
}

/* Whether the recorded run may have stored other data during a step whose responses differ. */
static bool may_have_stored_otherwise(uint8_t version, const struct step *step, uint64_t recorded)
{
    const uint32_t count = response_count(step);
    if (count == 0) {
        return true; /* nothing says what the missing response was about */
    }
    const struct call_response *last = response_at(step, count - 1);
    bool is_about_rows = false;
    bool are_errors = true;
    bool is_one_call = true;
    for (uint32_t i = 0; i < count; i++) {
        const struct call_response *response = response_at(step, i);
        is_about_rows |= decides_about_rows(response);
        are_errors &= response->is_error && !may_be_new_error(response);
        is_one_call &= response->call == last->call;
    }
    if (!is_about_rows || recorded == step->digest_before) { /* or the call was not served then */
        return step->has_changed_data;
    }
    if (version == 1 && last->is_error) {
        return !are_errors;
    }
    if (!is_one_call || last->is_error != was_error(step, recorded)) {
        return true;
    }
    return !last->is_error && may_hide_failure(last);
}

/* --- replaying --------------------------------------------------------------------------------- */

/* What the history says about an input. */
struct outcome {
    uint64_t change_count;
    uint64_t code; /* of its last response */
    bool has_code;
};

static void doubt(const struct history_reader *reader, struct backend *backend)
{
    if (backend->doubt_or_null == NULL) {
        backend->doubt_or_null = text_format(
            &backend->texts,
            "before byte %" PRIu64 " the responses differ from the recorded ones, and the number "
            "of stored rows may differ too; use the version of sinkproof that wrote the history, "
            "with the same --rejected-rows and --decode",
            reader->offset);
    }
}

static void
note_difference(struct backend *backend, const struct step *step, const struct outcome *then)
{
    const char *method =
        response_count(step) == 0 ? "a request" : response_at(step, 0)->method->name;
    const char *status =
        then->has_code ? text_format(&backend->scratch, ", which had status %" PRIu64, then->code)
                       : "";
    backend_note(backend,
                 text_format(&backend->scratch,
                             "a response to %s differs from the one that the client got%s",
                             method,
                             status));
}

enum err history_replay(struct history_reader *reader, struct backend *backend)
{
    struct buffer faults = {0};
    struct step step = {0};
    struct outcome then = {0}; /* of that step */
    struct outcome next = {0};
    enum err err = ERR_OK;
    while (!backend->is_over_limit) {
        struct input input;
        uint64_t recorded = 0;
        err = read_frame(reader, &input, &recorded);
        const bool differs = err == ERR_OK && recorded != backend->response_digest;
        if (differs && backend->relay.server != NULL) {
            err = ERR_CONFLICT;
        }
        if (err != ERR_OK) {
            break;
        }
        if (differs) {
            reader->has_differed = true;
            backend->response_digest = recorded;
            note_difference(backend, &step, &then);
        }
        /* A transaction stores its rows long after the response that decided about them. */
        if (reader->old_version == 0
                ? reader->has_differed && then.change_count != change_count(backend)
                : differs && may_have_stored_otherwise(reader->old_version, &step, recorded)) {
            doubt(reader, backend);
        }
        if (input.kind == INPUT_FAULTS) {
            buffer_append(&faults, input.data);
        } else if (input.kind == FRAME_CHANGES) {
            next.change_count = input.number;
        } else if (input.kind == FRAME_RESPONSE) {
            next.has_code = input.number != PORT_CODE_NONE;
            next.code = input.number;
        } else {
            if (reader->spoils_auto && input.kind == INPUT_HTTP) {
                spoil_auto(&reader->data);
            }
            step_fini(&step);
            backend->plan.dictated = buffer_bytes(&faults);
            step = take_step(backend, &input);
            backend->plan.dictated = (struct bytes){0};
            faults.size = 0;
            then = next;
            next.has_code = false;
        }
    }
    if (reader->old_version == 0 && reader->has_differed &&
        then.change_count != change_count(backend)) {
        doubt(reader, backend);
    }
    step_fini(&step);
    buffer_fini(&faults);
    return err == ERR_TRUNCATED ? ERR_OK : err;
}
