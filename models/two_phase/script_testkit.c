/* The script interpreter. Requests and responses are read and written by their field tables. */
#include "models/two_phase/script_testkit.h"

#include "sinks/base/test.h"
#include "sinks/port/broker.h"
#include "sinks/port/database.h"

#include <string.h>

#define VALUE_MAX 1024u

static bool is(struct bytes word, const char *text)
{
    return bytes_equal(word, bytes_of_text(text));
}

static struct bytes split(struct bytes *rest, uint8_t separator)
{
    struct bytes part = {rest->data, 0};
    while (part.size < rest->size && rest->data[part.size] != separator) {
        part.size++;
    }
    const size_t used = part.size < rest->size ? part.size + 1 : part.size;
    *rest = (struct bytes){rest->data + used, rest->size - used};
    part.size = is(part, "-") ? 0 : part.size;
    return part;
}

static uint64_t number_of(struct bytes word)
{
    uint64_t number = 0;
    for (size_t i = 0; i < word.size; i++) {
        assert_in_range(word.data[i], '0', '9');
        number = number * 10 + (uint64_t)(word.data[i] - '0');
    }
    return number;
}

static void *take(const struct script *script, size_t size)
{
    return arena_take_zeroed(script->kit->world->arena, size + 1);
}

static const char *next_text(const struct script *script, struct bytes *rest)
{
    const struct bytes word = split(rest, ' ');
    return memcpy(take(script, word.size), word.data, word.size);
}

static void parse_scalar(const struct port_field *field, struct bytes word, void *message)
{
    void *place = (uint8_t *)message + field->offset;
    if (field->type == PORT_BOOL) {
        *(bool *)place = number_of(word) != 0;
    } else if (field->type == PORT_U32) {
        *(uint32_t *)place = narrow_u32(number_of(word));
    } else if (field->type == PORT_U64) {
        *(uint64_t *)place = number_of(word);
    } else {
        *(struct bytes *)place = word;
    }
}

static void parse_list(const struct script *script,
                       const struct port_field *field,
                       struct bytes word,
                       void *message)
{
    void *place = (uint8_t *)message + field->offset;
    struct bytes *texts = take(script, word.size * sizeof(*texts));
    uint32_t count = 0;
    for (; word.size > 0; count++) {
        texts[count] = split(&word, ',');
    }
    if (field->type == PORT_TEXTS) {
        *(struct port_texts *)place = (struct port_texts){texts, count};
        return;
    }
    const void **items = take(script, count * sizeof(*items));
    for (uint32_t i = 0; i < count; i++) {
        void *item = take(script, field->message->size);
        for (uint16_t k = 0; k < field->message->field_count; k++) {
            parse_scalar(&field->message->fields[k], split(&texts[i], ':'), item);
        }
        items[i] = item;
    }
    *(struct port_list *)place = (struct port_list){items, count};
}

static void
print_field(const struct port_field *field, const void *message, struct byte_writer *out)
{
    const void *place = (const uint8_t *)message + field->offset;
    if (field->type == PORT_TEXTS) {
        const struct port_texts *texts = place;
        for (uint32_t i = 0; i < texts->count; i++) {
            byte_writer_u8(out, ' ');
            byte_writer_bytes(out, texts->items[i]);
        }
        return;
    }
    byte_writer_u8(out, ' ');
    if (field->type == PORT_BYTES) {
        byte_writer_bytes(out, *(const struct bytes *)place);
    } else if (field->type == PORT_LIST) {
        byte_writer_decimal(out, ((const struct port_list *)place)->count);
    } else if (field->type == PORT_BOOL) {
        byte_writer_decimal(out, *(const bool *)place);
    } else {
        byte_writer_decimal(
            out, field->type == PORT_U32 ? *(const uint32_t *)place : *(const uint64_t *)place);
    }
}

static void
call(struct script *script, struct bytes name, struct bytes rest, struct byte_writer *out)
{
    const struct model_type *type = script->kit->type;
    uint16_t index = 0;
    while (!is(name, type->service->methods[index]->name)) {
        index++;
        assert_true(index < type->service->method_count);
    }
    const struct port_method *method = type->service->methods[index];
    void *payload = take(script, method->request->size);
    for (uint16_t i = 0; i < method->request->field_count; i++) {
        const struct port_field *field = &method->request->fields[i];
        if (field->type == PORT_LIST || field->type == PORT_TEXTS) {
            parse_list(script, field, split(&rest, ' '), payload);
        } else {
            parse_scalar(field, split(&rest, ' '), payload);
        }
    }
    const struct model_request request = {
        .request = 1, .attempt = script->attempt, .method = method, .payload = payload};
    struct model_replies replies = {.count = 0};
    type->handle(script->kit->state, &request, &replies);
    const struct model_reply *reply = &replies.items[0];
    if (reply->status.count > 0) {
        const struct port_cause *cause = &reply->status.causes[0];
        const char *error = type == &broker_model ? broker_error_name(cause->reason)
                                                  : database_error_name(cause->reason);
        out->size = 0;
        byte_writer_text(out, error == NULL ? port_code_name(cause->code) : error);
        return;
    }
    for (uint16_t i = 0; method->response != NULL && i < method->response->field_count; i++) {
        print_field(&method->response->fields[i], reply->payload, out);
    }
}

/* The value that an entry at this position replaces. */
static record_id replaced_by(const struct journal *journal, uint32_t position)
{
    const uint32_t resource = journal_at(journal, position)->resource;
    do {
        position--;
    } while (journal_at(journal, position)->resource != resource ||
             journal_at(journal, position)->kind == WORLD_OVERWRITTEN);
    return journal_at(journal, position)->record;
}

static void read_values(const struct script *script, struct bytes rest, struct byte_writer *out)
{
    const struct world *world = script->kit->world;
    const struct bytes reader = split(&rest, ' ');
    uint16_t copies[VALUE_MAX] = {0};
    for (uint32_t i = 0; i < world->journal->count; i++) {
        const struct journal_entry *entry = journal_at(world->journal, i);
        if (entry->record == 0 || entry->kind == WORLD_OVERWRITTEN ||
            !is(reader, script->kit->type->readers[entry->code])) {
            continue;
        }
        const struct bytes name = world_resource_name(world, entry->resource);
        if (name.size < rest.size || !bytes_equal((struct bytes){name.data, rest.size}, rest)) {
            continue;
        }
        if (entry->kind == WORLD_REPLACED) {
            copies[replaced_by(world->journal, i)]--;
        }
        if (entry->kind == WORLD_HIDDEN) {
            copies[entry->record]--;
        } else {
            copies[entry->record]++;
        }
    }
    for (uint32_t value = 1; value < VALUE_MAX; value++) {
        for (uint32_t i = 0; i < copies[value]; i++) {
            byte_writer_u8(out, ' ');
            byte_writer_decimal(out, value);
        }
    }
}

static record_id identify(void *context, struct bytes value, uint64_t digest)
{
    (void)context;
    (void)digest;
    assert_in_range(number_of(value), 1, VALUE_MAX - 1);
    return (record_id)number_of(value);
}

void script_open(struct script *script, const struct model_type *type)
{
    script->kit = testkit_open(type, PROFILE_DOCUMENTED);
    script->attempt = 1;
    script->kit->world->identify = identify;
    testkit_init(script->kit);
}

const char *script_run(struct script *script, struct bytes line)
{
    struct byte_writer out;
    byte_writer_init(&out, (uint8_t *)script->result, sizeof(script->result));
    byte_writer_text(&out, "OK");
    const struct bytes verb = split(&line, ' ');
    if (is(verb, "read")) {
        read_values(script, line, &out);
    } else if (is(verb, "wait")) {
        testkit_run_for(script->kit, MS(number_of(line)));
    } else if (is(verb, "real-client")) {
        script->kit->world->served = true;
    } else if (is(verb, "restart")) {
        script->attempt++;
    } else if (is(verb, "zombie")) {
        script->attempt--;
    } else if (is(verb, "pin")) {
        const char *site = next_text(script, &line);
        (void)testkit_pin(script->kit, site, next_text(script, &line));
    } else if (is(verb, "set")) {
        const char *key = next_text(script, &line);
        testkit_option(script->kit, key, number_of(line));
    } else {
        call(script, verb, line, &out);
    }
    byte_writer_u8(&out, 0);
    assert_false(out.overflowed);
    return script->result;
}
