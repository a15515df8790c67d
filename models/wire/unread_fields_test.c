/* A field that no table has is harmless, noted or not served, in protobuf and in JSON.
 * link: product
 */
#include "models/wire/unread_fields.h"

#include "models/wire/rest/pubsub.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/cloudtasks.h"
#include "sinks/port/spanner.h"

static void expect(const struct port_message *message, struct bytes encoded, const char *wanted)
{
    struct text_pool texts = {0};
    assert_non_null(service_parse(&texts, message, encoded));
    const struct unread_fields unread = unread_fields_find(&texts, message, encoded);
    assert_string_equal(unread.unserved_or_null == NULL ? "" : unread.unserved_or_null, wanted);
    text_pool_fini(&texts);
}

static void only_a_listed_field_is_harmless(void **)
{
    const struct port_message *commit = &spanner_commit_request_message;
    expect(commit, BYTES_LITERAL("\x0a\x01s"), "");
    expect(commit, BYTES_LITERAL("\x0a\x01s\x52\x02\x08\x01"), ""); /* routing_hint */
    expect(
        commit, BYTES_LITERAL("\x0a\x01s\xf8\x01\x01"), "the field 31 of spanner_commit_request");
}

static void a_field_is_found_in_any_item_of_a_list(void **)
{
    /* The mutations are an insert and a send. */
    expect(&spanner_commit_request_message,
           BYTES_LITERAL("\x22\x02\x0a\x00\x22\x02\x32\x00"),
           "the field send of spanner_mutation");
}

static void a_noted_field_is_served(void **)
{
    struct text_pool texts = {0};
    const struct unread_fields unread =
        unread_fields_find(&texts, &cloudtasks_queue_message, BYTES_LITERAL("\x22\x02\x18\x03"));
    assert_null(unread.unserved_or_null);
    assert_non_null(unread.note_or_null);
    text_pool_fini(&texts);
}

static void json_has_the_same_rules(void **)
{
    static const char *const cases[][2] = {
        {"{\"labels\": {}, \"kmsKeyName\": \"k\", \"messageTransforms\": null}", ""},
        {"{\"messageTransforms\": [{}]}", "the field message_transforms of pubsub_topic"},
        {"{\"lables\": {}}", "the field lables of pubsub_topic"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct http_request request = {.verb = BYTES_LITERAL("PUT"),
                                             .path = BYTES_LITERAL("/v1/projects/p/topics/t"),
                                             .body = bytes_of_text(cases[i][0])};
        const char *unserved = pubsub_rest_request(&texts, &request).unread.unserved_or_null;
        assert_string_equal(unserved == NULL ? "" : unserved, cases[i][1]);
    }
    text_pool_fini(&texts);
}

/* Such a request is longer than the encoding of what was parsed. */
static void a_field_is_found_only_if_the_parser_skips_it(void **)
{
    static const uint8_t alphabet[] = {0, 1, 2, 4, 0x0a, 0x12, 0x1a, 0x68, 0x6a};
    const struct port_message *message = &spanner_key_set_message;
    uint32_t found_count = 0;
    for (uint64_t i = 0, seed = 1; i < 20000; i++) {
        uint8_t data[8];
        const struct bytes encoded = {data, 2 + i % 7};
        for (size_t k = 0; k < encoded.size; k++) {
            data[k] = alphabet[(seed = digest_mix(seed)) % sizeof alphabet];
        }
        struct text_pool texts = {0};
        const void *parsed = service_parse(&texts, message, encoded);
        if (parsed != NULL &&
            unread_fields_find(&texts, message, encoded).unserved_or_null != NULL) {
            assert_true(port_encoded_size(message, parsed) < encoded.size);
            found_count++;
        }
        text_pool_fini(&texts);
    }
    assert_true(found_count > 100);
}

TEST_MAIN(unread_fields,
          TEST(only_a_listed_field_is_harmless),
          TEST(a_field_is_found_in_any_item_of_a_list),
          TEST(a_noted_field_is_served),
          TEST(json_has_the_same_rules),
          TEST(a_field_is_found_only_if_the_parser_skips_it))
