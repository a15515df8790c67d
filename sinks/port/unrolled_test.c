/* Unrolled code against the table-driven code, on random and on damaged messages of Bigtable.
 */
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/bigtable.h"
#include "sinks/port/fields.h"

#include <stdlib.h>

#define WIRE_MAX 4096u

static uint64_t draw(uint64_t *seed, uint64_t bound)
{
    *seed = digest_fold(*seed, 1);
    return *seed % bound;
}

/* Fields in table order, so that most messages take the unrolled decoder. */
/* NOLINTNEXTLINE(misc-no-recursion): bounded by depth. */
static void generate(const struct port_message *message,
                     uint64_t *seed,
                     uint32_t depth,
                     struct byte_writer *out)
{
    for (uint16_t i = 0; i < message->field_count; i++) {
        const struct port_field *field = &message->fields[i];
        const bool is_set =
            draw(seed, (field->flags & PORT_FLAG_ONEOF) != 0 ? message->field_count : 2) == 0;
        uint64_t count = !is_set || depth > 5       ? 0
                         : field_is_repeated(field) ? 1 + draw(seed, 3)
                                                    : 1;
        for (; count > 0 && out->size < WIRE_MAX / 4; count--) {
            uint8_t memory[WIRE_MAX];
            struct byte_writer content;
            byte_writer_init(&content, memory, sizeof(memory));
            byte_writer_varint(out,
                               field->number == 0 ? 99u << 3 | PORT_WIRE_LENGTH : field_tag(field));
            if (field_wire(field) == PORT_WIRE_VARINT) {
                byte_writer_varint(
                    out, draw(seed, 3) - (field->type == PORT_I64 || field->type == PORT_I32));
                continue;
            }
            if (field_is_nested(field)) {
                generate(field->message, seed, depth + 1, &content);
            } else {
                content.size = draw(seed, 8) == 0 ? 130 : draw(seed, 8);
                memset(memory, 'a' + (int)draw(seed, 26), content.size);
            }
            byte_writer_varint(out, content.size);
            byte_writer_bytes(out, byte_writer_view(&content));
        }
    }
}

static void
compare_copies(const struct port_message *fast, const struct port_message *slow, const void *value)
{
    const size_t clone_size = port_clone_size(fast, value);
    const size_t size = port_encoded_size(fast, value);
    assert_int_equal(clone_size, port_clone_size(slow, value));
    assert_int_equal(size, port_encoded_size(slow, value));
    uint64_t digests[2];
    struct byte_writer encoded[2];
    for (size_t i = 0; i < 2; i++) {
        const struct port_message *message = i == 0 ? fast : slow;
        void *clone = port_clone_into(message, value, malloc(clone_size), clone_size, &digests[i]);
        assert_true(port_equal(slow, clone, value));
        free(clone);
        byte_writer_init(&encoded[i], malloc(size + (size == 0)), size);
        port_encode(message, value, &encoded[i]);
    }
    assert_int_equal(digests[0], digests[1]);
    assert_true(bytes_equal(byte_writer_view(&encoded[0]), byte_writer_view(&encoded[1])));
    free(encoded[0].data);
    free(encoded[1].data);
}

/* Returns whether the bytes are a message. */
static bool compare(const struct port_message *fast, struct bytes wire)
{
    struct port_message slow = *fast;
    slow.code = NULL;
    slow.is_unrolled = false;
    struct port_view views[2];
    const enum err err = port_check(fast, wire, &views[0]);
    assert_int_equal(err, port_check(&slow, wire, &views[1]));
    if (err != ERR_OK) {
        return false;
    }
    assert_int_equal(views[0].fields, views[1].fields);
    void *value = port_view_into(fast, wire, malloc(views[0].block_size), views[0].block_size);
    void *expected = port_view_into(&slow, wire, malloc(views[1].block_size), views[1].block_size);
    assert_true(port_equal(&slow, value, expected));
    compare_copies(fast, &slow, value);
    free(value);
    free(expected);
    return true;
}

static void unrolled_code_agrees_with_the_table(void **state)
{
    (void)state;
    uint64_t seed = 1;
    uint32_t valid = 0;
    for (uint32_t i = 0; i < 14000; i++) {
        const struct port_method *method =
            bigtable_service.methods[i % bigtable_service.method_count];
        const struct port_message *message =
            method->response != NULL && draw(&seed, 3) == 0 ? method->response : method->request;
        uint8_t memory[WIRE_MAX];
        struct byte_writer wire;
        byte_writer_init(&wire, memory, sizeof(memory));
        generate(message, &seed, 0, &wire);
        assert_true(message->is_unrolled);
        valid += compare(message, byte_writer_view(&wire)) ? 1 : 0;
        const size_t damaged = (size_t)draw(&seed, byte_writer_view(&wire).size + 1) % WIRE_MAX;
        memory[damaged] = (uint8_t)draw(&seed, 256);
        (void)compare(message, byte_writer_view(&wire));
    }
    assert_in_range(valid, 10000, 13999);
}

TEST_MAIN(port_unrolled, TEST(unrolled_code_agrees_with_the_table))
