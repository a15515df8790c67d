/* The Pub/Sub model against its clauses.
 * link: models/model_testkit models/clause_testkit
 */
#include "models/clause_testkit.h"
#include "models/model_testkit.h"
#include "models/pubsub/envelope.h"
#include "models/pubsub/filter.h"
#include "models/pubsub/state.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define TOPIC        BYTES_LITERAL("projects/p/topics/events")
#define SUBSCRIPTION BYTES_LITERAL("projects/p/subscriptions/sub")
#define BATCH_MAX    8u

struct ack_ids {
    uint8_t items[BATCH_MAX][16];
};

static struct testkit *start(void)
{
    struct testkit *kit = testkit_open(&pubsub_model, PROFILE_ADVERSARY);
    testkit_init(kit);
    return kit;
}

static void subscribe(struct testkit *kit, struct pubsub_subscription settings)
{
    settings.name = SUBSCRIPTION;
    settings.topic = TOPIC;
    assert_int_equal(testkit_call(kit, &pubsub_create_subscription_method, &settings), PORT_OK);
}

/* One message for each letter. */
static enum port_code publish(struct testkit *kit, const char *key, const char *letters)
{
    struct pubsub_message messages[BATCH_MAX];
    const void *items[BATCH_MAX];
    uint32_t count = 0;
    for (; letters[count] != '\0'; count++) {
        messages[count] = (struct pubsub_message){.data = {(const uint8_t *)&letters[count], 1},
                                                  .ordering_key = bytes_of_text(key)};
        items[count] = &messages[count];
    }
    return testkit_call(
        kit, &pubsub_publish_method, &(struct pubsub_publish_request){TOPIC, {items, count}});
}

static struct ack_ids assert_pulled(struct testkit *kit, const char *expected)
{
    const struct pubsub_pull_request request = {SUBSCRIPTION, true, BATCH_MAX};
    assert_int_equal(testkit_call(kit, &pubsub_pull_method, &request), PORT_OK);
    const struct pubsub_pull_response *response = kit->payload;
    struct ack_ids ids = {0};
    char letters[BATCH_MAX + 1] = "";
    for (uint32_t i = 0; i < response->received_messages.count; i++) {
        const struct pubsub_received_message *received = response->received_messages.items[i];
        letters[i] = (char)received->message->data.data[0];
        memcpy(ids.items[i], received->ack_id.data, sizeof(ids.items[i]));
    }
    assert_string_equal(letters, expected);
    return ids;
}

static enum port_code acknowledge(struct testkit *kit, struct ack_ids ids, uint32_t index)
{
    const struct bytes id = {ids.items[index], sizeof(ids.items[index])};
    return testkit_call(kit,
                        &pubsub_acknowledge_method,
                        &(struct pubsub_acknowledge_request){SUBSCRIPTION, {&id, 1}});
}

static void every_copy_gets_a_new_id_and_a_failure_may_store_some(void **state)
{
    (void)state;
    struct testkit *kit = start();
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(publish(kit, "", "aa"), PORT_OK);
    const struct pubsub_publish_response *response = kit->payload;
    assert_bytes_equal(response->message_ids.items[0], BYTES_LITERAL("2"));
    assert_bytes_equal(response->message_ids.items[1], BYTES_LITERAL("3"));
    struct testkit_pin *pin = testkit_pin(kit, "pubsub.stored", "first_half_then_unavailable");
    assert_int_equal(publish(kit, "k", "bcde"), PORT_UNAVAILABLE);
    pin->value = STORED_SUFFIX;
    assert_int_equal(publish(kit, "k", "fg"), PORT_UNAVAILABLE);
    (void)assert_pulled(kit, "aabcg");
    testkit_close(kit);
}

static void one_invalid_message_rejects_the_request(void **state)
{
    (void)state;
    static const uint8_t text[1025];
    static const struct {
        size_t key;
        size_t value;
        uint32_t attributes;
        size_t ordering_key;
        enum port_code code;
    } cases[] = {
        {1, 1, 0, 0, PORT_INVALID_ARGUMENT},
        {257, 1, 1, 0, PORT_INVALID_ARGUMENT},
        {1, 1025, 1, 0, PORT_INVALID_ARGUMENT},
        {1, 1, 1, 1025, PORT_INVALID_ARGUMENT},
        {1, 1, 1, 1, PORT_FAILED_PRECONDITION},
        {256, 1024, 1, 0, PORT_OK},
    };
    struct testkit *kit = start();
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 0);
        const void *attribute =
            &(struct pubsub_message_attributes_entry){{text, cases[i].key}, {text, cases[i].value}};
        const void *items[] = {
            &(struct pubsub_message){.data = {text, 1}},
            &(struct pubsub_message){.attributes = {&attribute, cases[i].attributes},
                                     .ordering_key = {text, cases[i].ordering_key}}};
        assert_int_equal(testkit_call(kit,
                                      &pubsub_publish_method,
                                      &(struct pubsub_publish_request){TOPIC, {items, 2}}),
                         cases[i].code);
    }
    kit->options[OPTION_REQUEST_MESSAGES].number = 2;
    assert_int_equal(publish(kit, "", "abc"), PORT_INVALID_ARGUMENT);
    kit->options[OPTION_REQUEST_BYTES].number = 31;
    assert_int_equal(publish(kit, "", "ab"), PORT_INVALID_ARGUMENT);
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    testkit_close(kit);
}

static void attribute_keys_of_google_are_reserved(void **state)
{
    (void)state;
    static const char *const keys[] = {
        "goo", "googclient_traceparent", "GOOG", "googclient_deliveryattempt"};
    struct testkit *kit = start();
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        const void *attribute =
            &(struct pubsub_message_attributes_entry){.key = bytes_of_text(keys[i])};
        const void *message = &(struct pubsub_message){.attributes = {&attribute, 1}};
        assert_int_equal(testkit_call(kit,
                                      &pubsub_publish_method,
                                      &(struct pubsub_publish_request){TOPIC, {&message, 1}}),
                         i < 2 ? PORT_OK : PORT_INVALID_ARGUMENT);
    }
    testkit_close(kit);
}

static void unacknowledged_messages_return_until_retention_ends(void **state)
{
    (void)state;
    struct testkit *kit = start();
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(publish(kit, "k", "abc"), PORT_OK);
    const struct ack_ids ids = assert_pulled(kit, "abc");
    assert_int_equal(acknowledge(kit, ids, 1), PORT_OK);
    assert_int_equal(acknowledge(kit, ids, 1), PORT_OK);
    const struct bytes last = {ids.items[2], sizeof(ids.items[2])};
    const struct pubsub_modify_ack_deadline_request extend = {SUBSCRIPTION, 600, {&last, 1}};
    assert_int_equal(testkit_call(kit, &pubsub_modify_ack_deadline_method, &extend), PORT_OK);
    testkit_run_for(kit, SECONDS(9));
    (void)assert_pulled(kit, "");
    testkit_run_for(kit, SECONDS(1));
    (void)assert_pulled(kit, "a");
    testkit_run_for(kit, DAYS(7));
    (void)assert_pulled(kit, "");
    testkit_close(kit);
}

static void an_ordered_redelivery_repeats_the_rest_of_its_key(void **state)
{
    (void)state;
    struct testkit *kit = start();
    subscribe(kit, (struct pubsub_subscription){.enable_message_ordering = true});
    assert_int_equal(publish(kit, "k", "abc"), PORT_OK);
    const struct ack_ids ids = assert_pulled(kit, "abc");
    assert_int_equal(acknowledge(kit, ids, 0), PORT_OK);
    assert_int_equal(acknowledge(kit, ids, 2), PORT_OK);
    assert_int_equal(publish(kit, "k", "d"), PORT_OK);
    assert_int_equal(publish(kit, "other", "x"), PORT_OK);
    assert_int_equal(acknowledge(kit, assert_pulled(kit, "x"), 0), PORT_OK);
    testkit_run_for(kit, SECONDS(10));
    (void)assert_pulled(kit, "bcd");
    assert_int_equal(testkit_call(kit,
                                  &pubsub_delete_subscription_method,
                                  &(struct pubsub_delete_subscription_request){SUBSCRIPTION}),
                     PORT_OK);
    assert_int_equal(acknowledge(kit, ids, 1), PORT_NOT_FOUND);
    testkit_close(kit);
}

static void exactly_once_delivery_takes_only_the_newest_ack_id(void **state)
{
    (void)state;
    struct testkit *kit = start();
    subscribe(kit, (struct pubsub_subscription){.enable_exactly_once_delivery = true});
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    const struct ack_ids old = assert_pulled(kit, "a");
    testkit_run_for(kit, SECONDS(60));
    assert_int_equal(acknowledge(kit, old, 0), PORT_INVALID_ARGUMENT);
    const struct ack_ids newest = assert_pulled(kit, "a");
    assert_int_equal(acknowledge(kit, old, 0), PORT_INVALID_ARGUMENT);
    assert_int_equal(acknowledge(kit, newest, 0), PORT_OK);
    assert_int_equal(acknowledge(kit, old, 0), PORT_INVALID_ARGUMENT);
    assert_int_equal(acknowledge(kit, newest, 0), PORT_OK);
    testkit_run_for(kit, SECONDS(60));
    (void)assert_pulled(kit, "");
    testkit_close(kit);
}

static void some_publish_times_are_whole_seconds_and_none_goes_back(void **state)
{
    (void)state;
    for (nanos step = MS(70); step < SECONDS(5); step += MS(333)) {
        uint32_t whole_count = 0;
        nanos last = 0;
        for (nanos wall = DAYS(1) + 1; wall < DAYS(1) + 100 * step; wall += step) {
            const nanos time = pubsub_publish_time(last, wall);
            assert_true(time > last && time <= wall && wall - time < SECONDS(1));
            whole_count += time % NANOS_PER_S == 0;
            last = time;
        }
        assert_in_range(whole_count, 1, 50);
    }
}

static void a_recreated_topic_is_new_and_may_appear_late(void **state)
{
    (void)state;
    struct testkit *kit = start();
    const struct pubsub_topic topic = {.name = TOPIC};
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(testkit_call(kit, &pubsub_create_topic_method, &(struct pubsub_topic){0}),
                     PORT_INVALID_ARGUMENT);
    assert_int_equal(testkit_call(kit, &pubsub_create_topic_method, &topic), PORT_ALREADY_EXISTS);
    assert_int_equal(testkit_call(kit,
                                  &pubsub_delete_topic_method,
                                  &(struct pubsub_delete_topic_request){TOPIC}),
                     PORT_OK);
    assert_int_equal(publish(kit, "", "a"), PORT_NOT_FOUND);
    assert_int_equal(testkit_call(kit, &pubsub_create_topic_method, &topic), PORT_OK);
    (void)testkit_pin(kit, "pubsub.topic", "not_yet_visible");
    assert_int_equal(publish(kit, "", "a"), PORT_NOT_FOUND);
    testkit_run_for(kit, SECONDS(5));
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    (void)assert_pulled(kit, "");
    testkit_close(kit);
}

static void filters_select_by_attributes(void **state)
{
    (void)state;
    static const struct {
        const char *filter;
        enum port_code code;
        bool passes;
    } cases[] = {
        {"attributes:name", PORT_OK, true},
        {"attributes.name = \"co\"", PORT_OK, false},
        {"attributes.other != \"com\" AND hasPrefix(attributes.\"name\", \"co\")", PORT_OK, true},
        {"-attributes:name OR (NOT attributes:x AND attributes.name=\"c\\\"m\")", PORT_OK, false},
        {"attributes:a AND attributes:b OR attributes:c", PORT_INVALID_ARGUMENT, false},
        {"attributes.name = com", PORT_INVALID_ARGUMENT, false},
        {"attributes.name = \"\\u307F\"", PORT_UNIMPLEMENTED, false},
    };
    const void *attribute =
        &(struct pubsub_message_attributes_entry){BYTES_LITERAL("name"), BYTES_LITERAL("com")};
    const struct port_list attributes = {&attribute, 1};
    bool passes = false;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_int_equal(pubsub_filter_run(bytes_of_text(cases[i].filter), attributes, &passes),
                         cases[i].code);
        assert_true(cases[i].code != PORT_OK || passes == cases[i].passes);
    }
    for (uint64_t seed = 0; seed < 5000; seed++) { /* validity does not depend on the message */
        uint8_t text[PUBSUB_FILTER_BYTES_MAX];
        const struct bytes valid = bytes_of_text(cases[seed % 4].filter);
        const struct bytes damaged = {memcpy(text, valid.data, valid.size), valid.size - seed % 3};
        text[digest_fold(seed, 1) % valid.size] = valid.data[digest_fold(seed, 2) % valid.size];
        const enum port_code code = pubsub_filter_run(damaged, attributes, &passes);
        assert_int_equal(pubsub_filter_run(damaged, (struct port_list){0}, &passes), code);
    }
    struct testkit *kit = start();
    subscribe(kit, (struct pubsub_subscription){.filter = BYTES_LITERAL("attributes:name")});
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    (void)assert_pulled(kit, "");
    struct bytes path = BYTES_LITERAL("filter");
    const struct pubsub_update_subscription_request update = {
        &(struct pubsub_subscription){.name = SUBSCRIPTION, .ack_deadline_seconds = 30},
        &(struct proto_field_mask){{&path, 1}}};
    assert_int_equal(testkit_call(kit, &pubsub_update_subscription_method, &update),
                     PORT_INVALID_ARGUMENT);
    path = BYTES_LITERAL("ack_deadline_seconds");
    assert_int_equal(testkit_call(kit, &pubsub_update_subscription_method, &update), PORT_OK);
    assert_int_equal(((const struct pubsub_subscription *)kit->payload)->ack_deadline_seconds, 30);
    testkit_close(kit);
}

static void a_stream_delivers_up_to_its_outstanding_limit(void **state)
{
    (void)state;
    struct testkit *kit = start();
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(publish(kit, "", "abc"), PORT_OK);
    struct pubsub_streaming_pull_request pull = {.subscription = SUBSCRIPTION,
                                                 .max_outstanding_messages = 2};
    assert_int_equal(testkit_stream(kit, 1, PORT_STREAM_SEND, &pubsub_streaming_pull_method, &pull),
                     PORT_INVALID_ARGUMENT);
    assert_true(kit->ended);
    pull.stream_ack_deadline_seconds = 60;
    assert_int_equal(testkit_stream(kit, 2, PORT_STREAM_SEND, &pubsub_streaming_pull_method, &pull),
                     PORT_OK);
    struct port_list received =
        ((const struct pubsub_streaming_pull_response *)kit->payload)->received_messages;
    assert_int_equal(received.count, 2);
    uint8_t id[16];
    memcpy(
        id, ((const struct pubsub_received_message *)received.items[0])->ack_id.data, sizeof(id));
    pull = (struct pubsub_streaming_pull_request){.ack_ids = {&(struct bytes){id, sizeof(id)}, 1}};
    assert_int_equal(testkit_stream(kit, 2, PORT_STREAM_SEND, &pubsub_streaming_pull_method, &pull),
                     PORT_OK);
    assert_int_equal(
        ((const struct pubsub_streaming_pull_response *)kit->payload)->received_messages.count, 1);
    (void)testkit_stream(kit, 2, PORT_CANCEL, &pubsub_streaming_pull_method, NULL);
    testkit_run_for(kit, SECONDS(59));
    (void)assert_pulled(kit, "");
    testkit_run_for(kit, SECONDS(1));
    (void)assert_pulled(kit, "bc");
    testkit_close(kit);
}

static struct testkit *start_for_worker(void)
{
    struct testkit *kit = start();
    ((struct pubsub *)kit->state)->serves_worker = true;
    return kit;
}

static void a_workers_acknowledgement_may_be_forgotten_once(void **state)
{
    (void)state;
    for (uint32_t is_late = 0; is_late < 2; is_late++) {
        struct testkit *kit = start_for_worker();
        subscribe(kit, (struct pubsub_subscription){0});
        (void)testkit_pin(
            kit, is_late ? "pubsub.late_ack" : "pubsub.ack", "redelivered_despite_ack");
        assert_int_equal(publish(kit, "", "a"), PORT_OK);
        for (uint32_t round = 0; round < 2; round++) {
            const struct ack_ids ids = assert_pulled(kit, "a");
            testkit_run_for(kit, SECONDS(9 + is_late));
            assert_int_equal(acknowledge(kit, ids, 0), PORT_OK);
            testkit_run_for(kit, SECONDS(20));
        }
        (void)assert_pulled(kit, "");
        assert_int_equal(((struct pubsub *)kit->state)->counts.late_acks, 2 * is_late);
        testkit_close(kit);
    }
}

static void policies_space_and_number_the_attempts(void **state)
{
    (void)state;
    struct testkit *kit = start_for_worker();
    /* The unknown field is retry_policy { maximum_backoff { seconds: 30 } }. */
    subscribe(kit,
              (struct pubsub_subscription){
                  .dead_letter_policy = &(struct pubsub_dead_letter_policy){TOPIC, 0},
                  .unknown_fields = BYTES_LITERAL("\x72\x04\x12\x02\x08\x1e")});
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    for (uint32_t attempt = 1; attempt <= 3; attempt++) {
        (void)assert_pulled(kit, "a");
        const struct pubsub_pull_response *response = kit->payload;
        const struct pubsub_received_message *received = response->received_messages.items[0];
        assert_int_equal(received->delivery_attempt, attempt);
        testkit_run_for(kit, SECONDS(9) + attempt * SECONDS(10));
        (void)assert_pulled(kit, "");
        testkit_run_for(kit, SECONDS(1));
    }
    (void)assert_pulled(kit, "a");
    testkit_close(kit);
}

static void hand_back(struct testkit *kit, struct ack_ids ids)
{
    const struct bytes id = {ids.items[0], sizeof(ids.items[0])};
    const struct pubsub_modify_ack_deadline_request request = {.subscription = SUBSCRIPTION,
                                                               .ack_ids = {&id, 1}};
    assert_int_equal(testkit_call(kit, &pubsub_modify_ack_deadline_method, &request), PORT_OK);
}

static void only_a_backlog_of_hopeless_messages_rests(void **state)
{
    (void)state;
    struct testkit *kit = start_for_worker();
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    for (uint32_t round = 0; round <= PUBSUB_ATTEMPTS_MAX; round++) {
        hand_back(kit, assert_pulled(kit, "a"));
    }
    (void)assert_pulled(kit, "");
    testkit_run_for(kit, SECONDS(1));
    hand_back(kit, assert_pulled(kit, "a"));
    (void)assert_pulled(kit, "");
    assert_int_equal(publish(kit, "", "b"), PORT_OK);
    const struct ack_ids ids = assert_pulled(kit, "ab");
    assert_int_equal(publish(kit, "", "c"), PORT_OK);
    hand_back(kit, ids);
    (void)assert_pulled(kit, "ac");
    testkit_close(kit);
}

static void a_leased_message_does_not_keep_a_hopeless_one_from_resting(void **state)
{
    (void)state;
    struct testkit *kit = start_for_worker();
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(publish(kit, "", "a"), PORT_OK);
    (void)assert_pulled(kit, "a");
    assert_int_equal(publish(kit, "", "b"), PORT_OK);
    for (uint32_t round = 0; round <= PUBSUB_ATTEMPTS_MAX; round++) {
        hand_back(kit, assert_pulled(kit, "b"));
    }
    (void)assert_pulled(kit, "");
    testkit_run_for(kit, SECONDS(1));
    (void)assert_pulled(kit, "b");
    testkit_close(kit);
}

static void each_stream_of_a_worker_has_its_own_limit(void **state)
{
    (void)state;
    struct testkit *kit = start_for_worker();
    subscribe(kit, (struct pubsub_subscription){0});
    assert_int_equal(publish(kit, "", "abcde"), PORT_OK);
    const struct pubsub_streaming_pull_request pull = {.subscription = SUBSCRIPTION,
                                                       .stream_ack_deadline_seconds = 60,
                                                       .max_outstanding_messages = 2};
    for (uint32_t i = 0; i < 3; i++) {
        assert_int_equal(
            testkit_stream(kit, 1 + i % 2, PORT_STREAM_SEND, &pubsub_streaming_pull_method, &pull),
            PORT_OK);
        const struct pubsub_streaming_pull_response *response = kit->payload;
        assert_int_equal(response->received_messages.count, i < 2 ? 2 : 0);
    }
    testkit_close(kit);
}

static void lists_have_pages_and_keep_to_their_project(void **state)
{
    (void)state;
    struct testkit *kit = start();
    static const char *const names[] = {"projects/p/topics/aaa", "projects/p2/topics/bbb"};
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        assert_int_equal(testkit_call(kit,
                                      &pubsub_create_topic_method,
                                      &(struct pubsub_topic){.name = bytes_of_text(names[i])}),
                         PORT_OK);
    }
    struct pubsub_list_request list = {.project = BYTES_LITERAL("projects/p"), .page_size = 1};
    for (uint32_t page = 0; page < 2; page++) {
        assert_int_equal(testkit_call(kit, &pubsub_list_topics_method, &list), PORT_OK);
        const struct pubsub_list_topics_response *response = kit->payload;
        assert_bytes_equal(((const struct pubsub_topic *)response->topics.items[0])->name,
                           page == 0 ? bytes_of_text(names[0]) : TOPIC);
        list.page_token = response->next_page_token;
    }
    assert_int_equal(list.page_token.size, 0);
    subscribe(kit, (struct pubsub_subscription){0});
    for (uint32_t count = 0; count < 2; count++) {
        const struct pubsub_list_topic_subscriptions_request of_topic = {
            .topic = count == 0 ? bytes_of_text(names[0]) : TOPIC};
        assert_int_equal(testkit_call(kit, &pubsub_list_topic_subscriptions_method, &of_topic),
                         PORT_OK);
        assert_int_equal(((const struct pubsub_list_topic_subscriptions_response *)kit->payload)
                             ->subscriptions.count,
                         count);
    }
    testkit_close(kit);
}

static void tables_are_consistent(void **state)
{
    (void)state;
    testkit_check_tables(&pubsub_model, 0x1400, 0x147f);
    testkit_check_tables(&pubsub_dead_letter_model, 0x1480, 0x14ff);
    testkit_check_profiles(&pubsub_model);
}

TEST_MAIN(pubsub,
          TEST_CLAUSES("PS-01 PS-02 PS-04", every_copy_gets_a_new_id_and_a_failure_may_store_some),
          TEST_CLAUSES("PS-03 PS-09 PS-27", one_invalid_message_rejects_the_request),
          TEST_CLAUSES("PS-23", attribute_keys_of_google_are_reserved),
          TEST_CLAUSES("PS-10 PS-12", unacknowledged_messages_return_until_retention_ends),
          TEST_CLAUSES("PS-05 PS-08", an_ordered_redelivery_repeats_the_rest_of_its_key),
          TEST(some_publish_times_are_whole_seconds_and_none_goes_back),
          TEST_CLAUSES("PS-11", exactly_once_delivery_takes_only_the_newest_ack_id),
          TEST_CLAUSES("PS-14 PS-22", a_recreated_topic_is_new_and_may_appear_late),
          TEST_CLAUSES("PS-24", filters_select_by_attributes),
          TEST_CLAUSES("PS-25", a_stream_delivers_up_to_its_outstanding_limit),
          TEST(a_workers_acknowledgement_may_be_forgotten_once),
          TEST_CLAUSES("PS-16 PS-28", policies_space_and_number_the_attempts),
          TEST_CLAUSES("PS-10", only_a_backlog_of_hopeless_messages_rests),
          TEST_CLAUSES("PS-10", a_leased_message_does_not_keep_a_hopeless_one_from_resting),
          TEST(each_stream_of_a_worker_has_its_own_limit),
          TEST_CLAUSES("PS-26", lists_have_pages_and_keep_to_their_project),
          TEST(tables_are_consistent))
