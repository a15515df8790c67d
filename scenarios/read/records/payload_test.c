/* Which payloads give which rows, and that nothing else is taken for rows or for damage.
 * link: product
 */
#include "scenarios/read/records/payload.h"

#include "models/bigquery/formats/parquet_testkit.h"
#include "models/wire/served.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

/* {"id":"a"} and {"id":"b"} as JSON Lines, and as an Avro container. */
#define GZIP                                                                                       \
    "\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\xab\x56\xca\x4c\x51\xb2\x52\x4a\x54\xaa"             \
    "\xe5\xaa\x86\x30\x93\x80\x4c\x00\xbc\xec\x3d\x42\x16\x00\x00\x00"
#define ZLIB                                                                                       \
    "\x78\x9c\xab\x56\xca\x4c\x51\xb2\x52\x4a\x54\xaa\xe5\xaa\x86\x30\x93\x80\x4c\x00"             \
    "\x47\x20\x05\xe6"
#define AVRO                                                                                       \
    "Obj\x01\x02\x16"                                                                              \
    "avro.schema\x8a\x01"                                                                          \
    "{\"type\":\"record\",\"name\":\"r\",\"fields\":[{\"name\":\"id\",\"type\":\"string\"}]}\0"    \
    "0123456789abcdef\x04\x08\x02"                                                                 \
    "a\x02"                                                                                        \
    "b0123456789abcdef"

/* The keys of the rows, each followed by a space, or the kind of problem. */
static const char *keys_in(struct text_pool *pool, struct bytes data, const char *key)
{
    static const char *const columns[] = {"id", "n"};
    const struct payload_hints hints = {key, true, columns, ARRAY_COUNT(columns)};
    const struct payload payload = payload_read(pool, data, &hints);
    const char *keys = "";
    for (uint32_t i = 0; i < payload.rows.count; i++) {
        const struct bytes text = service_json_key(pool, payload.rows.items[i], key);
        keys = text_format(pool, "%s%s ", keys, text.size == 0 ? "?" : text_copy(pool, text));
    }
    assert_int_equal(payload.kind == PAYLOAD_ROWS, payload.problem == NULL);
    return payload.kind == PAYLOAD_ROWS      ? keys
           : payload.kind == PAYLOAD_DAMAGED ? "damaged"
                                             : "unreadable";
}

static void text_is_read_in_its_usual_packings(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {" {\"id\": \"a\"}\n", "a "},
        {"\xef\xbb\xbf{\"id\":1}", "1 "},
        {"[{\"id\":\"a\"}, {\"id\":\"b\"}]", "a b "},
        {"{\"id\":\"}\"}{\"id\":\"\\\"\"}\r\n\n{\"id\":3}", "} \" 3 "},
        {"\x1e{\"id\":1}\n\x1e{\"id\":2}\n", "1 2 "},
        {"[{\"id\":1},{\"n\":2},7]", "1 ? ? "},
        {"{\"id\":1,\"items\":[{\"id\":2}]}", "1 "},
        {"{\"count\":2,\"records\":[{\"id\":1},{\"n\":0}],\"more\":[{\"id\":3}]}", "1 ? 3 "},
        {"{\"key\":{\"id\":1},\"value\":{\"id\":2,\"n\":0}}", "2 "},
        {"{\"payload\":{\"before\":{\"id\":1,\"n\":100},\"after\":{\"id\":2}}}", "2 "},
        {"{\"before\":{\"id\":1},\"after\":null}", "1 "},
        {"{\"data\":[{\"id\":2}],\"old\":[{\"id\":1}]}", "2 "},
        {"{\"data\":\"eyJpZCI6MX0=\"}", "1 "},
        {"{\"body\":\"{\\\"id\\\":1}\"}", "1 "},
        {"\"{\\\"id\\\":1}\"", "1 "},
        {"eyJpZCI6MX0=", "1 "},
        {"eyJpZCI6MX0=\neyJpZCI6Mn0=", "1 2 "},
        {"a2V5,eyJpZCI6MX0=,7\n,eyJpZCI6Mn0=,8\n", "1 2 "},
        {"a2V5,,6\na2V5,eyJpZCI6MX0=,7\n8,\n,eyJpZCI6Mn0=,9\n", "1 2 "},
        {"a2V5,{\"id\":1,\"n\":\",}\"},7", "1 "},
        {"{\"id\":1},7\n{\"id\":2},8", "1 2 "},
        {"{\"id\":1},{\"id\":2}", "unreadable"},
        {"\x01\x08{\"id\":1}\x01,{\"id\":2}", "unreadable"}, /* the second length is a comma */
        {"8{\"id\":1},{\"id\":2},3", "unreadable"},
        {"[]", ""},
        {"{\"count\":0,\"records\":[]}", ""},
        {"{}", "? "},
        {"n,id\r\n1,\"a,\"\"\nb\"\r\n2,c\r\n", "a,\"\nb c "},
        {"n\tid\n1\ta,b\n", "a,b "},
        {"a;1\nb;2\n", "a b "},
        {"{\"id\":\"a", "damaged"},
        {"{\"id\":1}\n{\"id\":", "damaged"},
        {"[{\"id\":1},", "damaged"},
        {"{'id': 1}", "unreadable"},
        {"{\"id\":1}|checksum", "unreadable"},
        {"[\"a\", 1]", "unreadable"},
        {"a,1\nb,2,3\n", "unreadable"},
        {"<order id=\"a\"/>", "unreadable"},
        {"done", "unreadable"},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_string_equal(keys_in(&pool, bytes_of_text(cases[i][0]), "id"), cases[i][1]);
    }
    text_pool_fini(&pool);
}

static void binary_formats_are_read_also_in_base64(void **state)
{
    (void)state;
    const struct bytes samples[] = {BYTES_LITERAL(GZIP),
                                    BYTES_LITERAL(ZLIB),
                                    BYTES_LITERAL(AVRO),
                                    BYTES_LITERAL("\0\0\0\0\7{\"id\":\"a\"}{\"id\":\"b\"}")};
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(samples); i++) {
        uint8_t *room = text_memory(&pool, base64_size(samples[i].size), 1);
        assert_string_equal(keys_in(&pool, samples[i], "id"), "a b ");
        assert_string_equal(keys_in(&pool, base64_encode(samples[i], room), "id"), "a b ");
    }
    assert_string_equal(keys_in(&pool, BYTES_LITERAL(GZIP GZIP), "id"), "a b a b ");
    assert_string_equal(keys_in(&pool, (struct bytes){parquet_sample, sizeof(parquet_sample)}, "s"),
                        "a ? a ");
    assert_string_equal(keys_in(&pool, BYTES_LITERAL("\n\1a\x10\0"), "id"), "unreadable");
    text_pool_fini(&pool);
}

/* No part of a file may pass for the whole. */
static void a_file_that_is_cut_off_is_damaged(void **state)
{
    (void)state;
    const struct bytes samples[] = {
        BYTES_LITERAL(GZIP), BYTES_LITERAL(AVRO), {parquet_sample, sizeof(parquet_sample)}};
    for (size_t i = 0; i < ARRAY_COUNT(samples); i++) {
        for (size_t size = 4; size < samples[i].size; size++) {
            struct text_pool pool = {0};
            const char *keys = keys_in(&pool, (struct bytes){samples[i].data, size}, "id");
            if (keys[0] != '\0') { /* Avro's header alone is an empty file */
                assert_string_equal(keys, "damaged");
            }
            text_pool_fini(&pool);
        }
    }
}

static void changed_bytes_give_rows_or_a_problem(void **state)
{
    (void)state;
    const struct bytes samples[] = {
        BYTES_LITERAL(GZIP),
        BYTES_LITERAL(AVRO),
        {parquet_sample, sizeof(parquet_sample)},
        BYTES_LITERAL("{\"a\":[{\"b\":\"eyJpZCI6MX0=\"},[{\"id\":\"\\\"\"}]]}"),
        BYTES_LITERAL("id,n\n\"a\"\"\",1\nb,\n"),
    };
    uint32_t unread = 0;
    const uint32_t seeds = 3000;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct text_pool pool = {0};
        const struct bytes sample = samples[seed % ARRAY_COUNT(samples)];
        uint8_t *data = (uint8_t *)text_copy(&pool, sample);
        for (uint64_t change = 0; change <= seed % 3; change++) {
            const uint64_t random = digest_mix(3 * seed + change);
            data[(random >> 8) % sample.size] = (uint8_t)random;
        }
        unread +=
            strcmp(keys_in(&pool, (struct bytes){data, sample.size}, "id"), "unreadable") == 0;
        text_pool_fini(&pool);
    }
    assert_in_range(unread, 1, seeds - 1);
}

static void layers_have_a_limit(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct bytes data = BYTES_LITERAL("{\"id\":1}");
    for (uint32_t layers = 1; layers <= 9; layers++) {
        data = base64_encode(data, text_memory(&pool, base64_size(data.size), 1));
        assert_string_equal(keys_in(&pool, data, "id"), layers <= 8 ? "1 " : "unreadable");
    }
    text_pool_fini(&pool);
}

TEST_MAIN(payload,
          TEST(text_is_read_in_its_usual_packings),
          TEST(binary_formats_are_read_also_in_base64),
          TEST(a_file_that_is_cut_off_is_damaged),
          TEST(changed_bytes_give_rows_or_a_problem),
          TEST(layers_have_a_limit))
