/* The requests of Confluent's clients.
 *
 * link: product
 */
#include "sim/worker/surroundings/schema_registry.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define FIRST  "{\"schema\":\"{\\\"type\\\":\\\"long\\\"}\"}"
#define SPACED "{\"schema\":\"{ \\\"type\\\": \\\"long\\\" }\"}"
#define SECOND "{\"schema\":\"message A {}\",\"schemaType\":\"PROTOBUF\"}"

struct client {
    struct text_pool pool;
    struct schema_registry registry;
    uint32_t status;
};

static const char *
ask(struct client *client, const char *method, const char *path, const char *body)
{
    const struct http_response response = schema_registry_respond(
        &client->registry,
        &client->pool,
        (struct responder_request){
            .method = method, .authority = "registry", .target = path, .body = bytes_of_text(body)},
        &client->pool);
    client->status = response.status;
    return text_copy(&client->pool, response.body);
}

static void a_registered_schema_comes_back_by_id_and_by_version(void **state)
{
    (void)state;
    struct client client = {0};
    (void)ask(&client, "POST", "/subjects/a%2Fb/versions", FIRST);
    (void)ask(&client, "POST", "/subjects/a%2Fb/versions?normalize=false", SECOND);
    const uint32_t id = client.registry.last_or_null->id;
    assert_string_equal(
        ask(&client, "GET", text_format(&client.pool, "/schemas/ids/%" PRIu32, id), ""),
        "{\"schemaType\":\"PROTOBUF\",\"schema\":\"message A {}\"}");
    assert_string_equal(ask(&client, "GET", "/subjects", ""), "[\"a/b\"]");
    assert_string_equal(ask(&client, "GET", "/subjects/a%2Fb/versions", ""), "[1,2]");
    assert_string_equal(ask(&client, "GET", "/subjects/a%2Fb/versions/1/schema", ""),
                        "{\"type\":\"long\"}");
    assert_non_null(
        strstr(ask(&client, "GET", "/subjects/a%2Fb/versions/latest", ""), "\"version\":2"));
    text_pool_fini(&client.pool);
}

static void an_id_follows_from_the_schema_alone(void **state)
{
    (void)state;
    struct client one = {0};
    struct client other = {0};
    const char *first = ask(&one, "POST", "/subjects/a/versions", FIRST);
    assert_string_not_equal(ask(&other, "POST", "/subjects/b/versions", SECOND), first);
    assert_string_equal(ask(&other, "POST", "/subjects/c/versions", SPACED), first);
    assert_string_equal(ask(&one, "POST", "/subjects/a/versions", SPACED), first);
    assert_string_equal(ask(&one, "GET", "/subjects/a/versions", ""), "[1]");
    text_pool_fini(&one.pool);
    text_pool_fini(&other.pool);
}

static void the_schema_of_the_messages_keeps_its_id(void **state)
{
    (void)state;
    struct client client = {0};
    schema_registry_add(
        &client.registry,
        &client.pool,
        (struct registered_schema){NULL, "", "{\"type\": \"long\"}", "AVRO", 7, false});
    assert_string_equal(ask(&client, "GET", "/subjects", ""), "[]");
    assert_string_equal(ask(&client, "POST", "/subjects/a/versions", FIRST), "{\"id\":7}");
    assert_string_equal(ask(&client, "GET", "/schemas/ids/7/subjects", ""), "[\"a\"]");
    text_pool_fini(&client.pool);
}

static void what_is_missing_has_the_error_code_of_the_api(void **state)
{
    (void)state;
    static const char *const cases[][4] = {
        {"GET", "/subjects/b/versions/latest", "", "40401"},
        {"GET", "/subjects/a/versions/2", "", "40402"},
        {"GET", "/schemas/ids/1", "", "40403"},
        {"POST", "/subjects/a/versions", "{", "42201"},
        {"DELETE", "/subjects/a", "", "40400"},
    };
    struct client client = {0};
    (void)ask(&client, "POST", "/subjects/a/versions", FIRST);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_non_null(strstr(ask(&client, cases[i][0], cases[i][1], cases[i][2]), cases[i][3]));
        assert_memory_equal(text_format(&client.pool, "%" PRIu32, client.status), cases[i][3], 3);
    }
    text_pool_fini(&client.pool);
}

#define INVOICE(fields)   "{'type':'record','name':'a.Invoice','fields':[" fields "]}"
#define FIELD(name, type) "{'name':'" name "','type':" type "}"
#define STATE(symbols)    FIELD("state", "{'type':'enum','name':'State','symbols':[" symbols "]}")
#define NEXT              FIELD("next", "['null','Invoice']")
#define OLD               STATE("'A','B'") "," NEXT "," FIELD("cents", "'int'")

static const char *with_quotes(struct client *client, const char *text)
{
    char *copy = text_copy(&client->pool, bytes_of_text(text));
    for (char *at = strchr(copy, '\''); at != NULL; at = strchr(at, '\'')) {
        *at = '"';
    }
    return copy;
}

static void a_declared_subject_refuses_what_it_lacks_or_cannot_resolve(void **state)
{
    (void)state;
    static const struct {
        const char *schema;
        const char *compatibility;
        uint32_t looked_up;
        uint32_t registered;
    } cases[] = {
        {INVOICE(STATE("'A','B'") "," NEXT "," FIELD("cents", "{'type':'int'}")), NULL, 200, 200},
        {INVOICE(FIELD("cents", "'long'")), NULL, 404, 200},
        {INVOICE(FIELD("cents", "'long'")), "FULL", 404, 409},
        {INVOICE(FIELD("cents", "'string'")), NULL, 404, 409},
        {INVOICE(FIELD("cents", "'string'")), "NONE", 404, 200},
        {INVOICE(FIELD("sum", "'int','aliases':['cents']")), NULL, 404, 200},
        {INVOICE(OLD "," FIELD("note", "'string'")), NULL, 404, 409},
        {INVOICE(OLD "," FIELD("note", "'string'")), "FORWARD", 404, 200},
        {INVOICE(OLD "," FIELD("note", "'string','default':''")), "FULL", 404, 200},
        {INVOICE(STATE("'A'")), NULL, 404, 409},
        {INVOICE(FIELD("next", "'Invoice'")), NULL, 404, 409},
        {"{'type':'record','name':'Other','fields':[]}", NULL, 404, 409},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct client client = {.registry.compatibility_or_null = cases[i].compatibility};
        schema_registry_add(&client.registry,
                            &client.pool,
                            (struct registered_schema){
                                NULL, "a", with_quotes(&client, INVOICE(OLD)), "AVRO", 0, true});
        json_t *json = json_pack("{s:s}", "schema", with_quotes(&client, cases[i].schema));
        char *body = json_dumps(json, 0);
        assert_string_equal(ask(&client, "POST", "/compatibility/subjects/a/versions/latest", body),
                            cases[i].registered == 200 ? "{\"is_compatible\":true}"
                                                       : "{\"is_compatible\":false}");
        (void)ask(&client, "POST", "/subjects/a", body);
        assert_int_equal(client.status, cases[i].looked_up);
        (void)ask(&client, "POST", "/subjects/a/versions", body);
        assert_int_equal(client.status, cases[i].registered);
        free(body);
        json_decref(json);
        text_pool_fini(&client.pool);
    }
}

static void any_request_gets_json(void **state)
{
    (void)state;
    static const char *const words[] = {
        "subjects", "schemas", "ids", "versions", "latest", "1", "-1", "%ff", "%00", "", "?", "a"};
    static const char *const bodies[] = {FIRST, "{\"schema\":7}", "\xff", "{\"schema\":\"1\"}"};
    struct client client = {0};
    for (uint64_t seed = 1; seed <= 5000; seed++) {
        uint64_t bits = digest_mix(seed);
        const char *path = "";
        for (uint64_t left = seed % 7; left > 0; left--, bits /= ARRAY_COUNT(words)) {
            path = text_format(&client.pool, "%s/%s", path, words[bits % ARRAY_COUNT(words)]);
        }
        const char *body = ask(&client, bits & 4 ? "GET" : "POST", path, bodies[bits % 4]);
        json_t *json = json_loads(body, JSON_DECODE_ANY, NULL);
        assert_non_null(json);
        json_decref(json);
    }
    text_pool_fini(&client.pool);
}

TEST_MAIN(schema_registry,
          TEST(a_registered_schema_comes_back_by_id_and_by_version),
          TEST(an_id_follows_from_the_schema_alone),
          TEST(the_schema_of_the_messages_keeps_its_id),
          TEST(what_is_missing_has_the_error_code_of_the_api),
          TEST(a_declared_subject_refuses_what_it_lacks_or_cannot_resolve),
          TEST(any_request_gets_json))
