/* Captured messages become samples, and a HAR file becomes responses, without their credentials.
 * link: product
 */
#include "scenarios/read/workers/captures/har.h"
#include "scenarios/read/workers/captures/messages.h"
#include "scenarios/read/workers/captures/redaction.h"
#include "scenarios/read/workers/envelope.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

/* The texts of these tests have ' for ", which C would have to escape. */
static struct bytes quoted(struct text_pool *pool, const char *text)
{
    char *copy = text_format(pool, "%s", text);
    for (char *at = strchr(copy, '\''); at != nullptr; at = strchr(at, '\'')) {
        *at = '"';
    }
    return bytes_of_text(copy);
}

static const char *plain(struct text_pool *pool, const char *text)
{
    return (const char *)quoted(pool, text).data;
}

#define KCAT(rest) "{'topic':'orders','partition':0,'offset':1,'ts':5,'broker':1," rest "}\n"

/* Its samples as lines, or its problem. */
static const char *samples_of(struct text_pool *pool, struct bytes text)
{
    struct buffer rows = {0};
    const struct capture capture = captured_messages_read(pool, "c", text, &rows);
    const char *all = capture.is_capture ? "" : "no capture";
    for (uint32_t i = 0; i < BUFFER_COUNT(&rows, struct bytes); i++) {
        all = text_format(pool, "%s%s\n", all, text_copy(pool, *BUFFER_AT(&rows, struct bytes, i)));
    }
    buffer_fini(&rows);
    return capture.problem_or_null != nullptr ? capture.problem_or_null : all;
}

static void each_form_gives_its_samples(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {KCAT("'key':'7','payload':'{\\'id\\':7}'") KCAT("'key':'7','payload':null")
             KCAT("'key':'7','payload':'{\\'id\\':7}'") "% Reached end of topic orders [0]\n",
         "{'@data':'{\\'id\\':7}','@key':'7'}\n"},
        {KCAT("'headers':['a','1','b',null,'a','2'],'key':null,'payload':{'id':7}"),
         "{'@data':'{\\'id\\':7}','@attributes':{'a':'2','b':''},'@key':null}\n"},
        {KCAT("'headers':{'ce-id':['x','e1']},'key':'k1','payload':'{}'"),
         "{'@data':'{}','@attributes':{'ce-id':'e1-{n}'},'@key':'k1-{n}'}\n"},
        {KCAT("'key':null,'payload':'{\\'a\\':\\'{n}\\'}'") KCAT("'key':null,'payload':'{}'"),
         "{'@data':'{\\'a\\':\\'\\\\u007bn}\\'}','@key':null}\n{'@data':'{}','@key':null}\n"},
        {KCAT("'key':null,'payload':'a,{n}'"), "{'@data':'a,{n}','@key':null}\n"},
        {"[{'ackId':'A','message':{'data':'eyJhIjoiPz4_In0=','orderingKey':'k'}}]",
         "{'@data':'{\\'a\\':\\'?>?\\'}','@key':'k'}\n"},
        {"---\nackId: A\nackStatus: SUCCESS\nmessage:\n  attributes:\n    a: b\n  data: e30=\n",
         "{'@data':'{}','@attributes':{'a':'b'}}\n"},
        {"{'receivedMessages':[{'ackId':'A','message':{'attributes':{'id':'1'}}}]}",
         "{'@data':'','@attributes':{'id':'1'}}\n"},
        {"{'topic':'t','partition':1,'offset':2,'key':1,'payload':3,'own':4}", "no capture"},
        {KCAT("'key':null,'payload':'{}','own':4"),
         "c:1: expected a message as kcat -J writes it, with a key and a payload and no added "
         "member"},
        {"{'ackId':'A','message':{},'own':4}",
         "c:1: expected a message with its 'ackId', and no added member"},
        {"{'id':{n},'offset':1,'payload':'x'}", "no capture"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text_pool pool = {0};
        assert_string_equal(samples_of(&pool, quoted(&pool, cases[i][0])),
                            plain(&pool, cases[i][1]));
        text_pool_fini(&pool);
    }
}

static void an_unusable_capture_is_refused_with_place_and_cause(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {KCAT("'key':null,'payload':'{}'") KCAT("'key':null,'payload':'a,b'"), "c:2", "no JSON"},
        {KCAT("'key':null,'payload':'{}'") "{'topic':'orders','parti", "c:2", ""},
        {KCAT("'key':null,'payload':'{}'") "{'id':1}", "c:2", "as kcat -J"},
        {KCAT("'key':null,'payload':'\\u0000\\u0000'"), "c:1", "value=avro"},
        {KCAT("'key':null,'payload':null,'payload_error':'x'"), "c:1", "could not decode"},
        {KCAT("'headers':['a'],'key':null,'payload':'{}'"), "c:1", "a value after each name"},
        {KCAT("'key':'k','payload':null"), "c:", "only tombstones"},
        {"[{'ackId':'A',\n'message':{'data':'{}'}}]", "c:2", "Base64"},
        {"[{'ackId':'A',\n'message':{'data':'AP8='}}]", "c:2", "--message-schema"},
        {"+--+\n| DATA | MESSAGE_ID |\n", "c:2", "--format=json"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text_pool pool = {0};
        const char *problem = samples_of(&pool, quoted(&pool, cases[i][0]));
        if (!words_start_with(problem, cases[i][1]) || strstr(problem, cases[i][2]) == nullptr) {
            fail_msg("case %zu: %s", i, problem);
        }
        text_pool_fini(&pool);
    }
}

static void a_key_follows_the_field_that_it_repeats(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct feed_attribute attributes[] = {{BYTES_LITERAL("shop"), BYTES_LITERAL("north")},
                                                {BYTES_LITERAL("order"), BYTES_LITERAL("o1")}};
    const struct feed_envelope followed = captured_messages_follow(
        &pool,
        (struct feed_envelope){
            .key = BYTES_LITERAL("17"), .attributes = attributes, .attribute_count = 2},
        quoted(&pool, "{'a':{'id':17},'id':'o1','shop':'north'}"),
        "a.id,id");
    assert_true(words_equal(followed.key, "{n}"));
    assert_true(words_equal(followed.attributes[0].value, "north"));
    assert_true(words_equal(followed.attributes[1].value, "o1-{n}"));
    text_pool_fini(&pool);
}

static void only_credentials_are_replaced(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"{'password': 'hun\\'ter2', 'id': 'a'}", "{'password': 'xxxxxxxx1', 'id': 'a'}"},
        {"{'password':123456,'token':null}", "{'password':999991,'token':null}"},
        {"{'key':'uploads/2024/a.csv','auth':'session-12'}", nullptr},
        {"{'key':'aB3dE5fG7hJ9kL1mN3pQ5rS7'}", "{'key':'xxxxxxxxxxxxxxxxxxxxxxx1'}"},
        {"{'body':'{\\'secret\\':\\'abc\\'}'}", "{'body':'{\\'secret\\':\\'xx1\\'}'}"},
        {"{'url':'db://u:pw12@h/d?token=abc\\u0026a=1'}",
         "{'url':'db://u:xxx1@h/d?token=xx2\\u0026a=1'}"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text_pool pool = {0};
        struct redaction redaction = {0};
        assert_string_equal(redaction_of(&redaction, &pool, quoted(&pool, cases[i][0])).data,
                            plain(&pool, cases[i][cases[i][1] != nullptr]));
        redaction_fini(&redaction);
        text_pool_fini(&pool);
    }
}

static const char *random_text(struct text_pool *pool, uint64_t *seed, const char *const *pieces)
{
    size_t count = 0;
    while (pieces[count] != nullptr) {
        count++;
    }
    const char *text = "";
    for (uint64_t left = 12 + (*seed = digest_mix(*seed + 1)) % 12; left > 0; left--) {
        text = text_format(pool, "%s%s", text, pieces[(*seed = digest_mix(*seed + 1)) % count]);
    }
    return text;
}

static const char *dumped(struct text_pool *pool, json_t *json, size_t flags)
{
    char *text = json_dumps(json, flags);
    const char *copy = text_format(pool, "%s", text);
    free(text);
    json_decref(json);
    return copy;
}

/* Goal: through either tool, a message keeps every byte but those of its secret, and that is gone wherever it
 * stood. Method: random texts and layouts, and a secret that an earlier member and an attribute repeat. */
static void a_message_loses_only_its_secret(void **state)
{
    (void)state;
    static const char *const texts[] = {"a", " ", "\"", "\\", "\n", "é", "😀", "}", "%", nullptr};
    static const char *const letters[] = {"A", "b", "7", "Q", "-", nullptr};
    for (uint64_t run = 1; run <= 500; run++) {
        struct text_pool pool = {0};
        uint64_t seed = run << 32;
        const char *note = random_text(&pool, &seed, texts);
        const char *secret = text_format(&pool, "S%s", random_text(&pool, &seed, letters));
        const size_t layout =
            (run & 2 ? JSON_INDENT(2) : JSON_COMPACT) | (run & 4 ? JSON_ENSURE_ASCII : 0);
        const char *data =
            dumped(&pool,
                   json_pack("{s:s,s:s,s:s}", "seen", secret, "note", note, "password", secret),
                   layout);
        const struct bytes encoded =
            base64_encode(bytes_of_text(data), text_memory(&pool, 2 * strlen(data) + 4, 1));
        json_t *message = run & 1 ? json_pack("{s:s,s:i,s:i,s:[s,s],s:n,s:s}",
                                              "topic",
                                              "t",
                                              "partition",
                                              0,
                                              "offset",
                                              1,
                                              "headers",
                                              "trace",
                                              secret,
                                              "key",
                                              "payload",
                                              data)
                                  : json_pack("[{s:s,s:{s:{s:s},s:s}}]",
                                              "ackId",
                                              "A",
                                              "message",
                                              "attributes",
                                              "trace",
                                              secret,
                                              "data",
                                              text_copy(&pool, encoded));
        const char *line = samples_of(&pool, bytes_of_text(dumped(&pool, message, layout)));
        assert_null(strstr(line, secret));
        struct bytes sample = words_trim(bytes_of_text(line));
        struct feed_envelope envelope;
        assert_null(worker_envelope_open(&pool, &sample, &envelope));
        assert_int_equal(sample.size, strlen(data));
        json_t *read = json_loadb((const char *)sample.data, sample.size, 0, nullptr);
        assert_string_equal(json_string_value(json_object_get(read, "note")), note);
        assert_true(words_equal(envelope.attributes[0].value,
                                json_string_value(json_object_get(read, "password"))));
        json_decref(read);
        text_pool_fini(&pool);
    }
}

#define ENTRY(method, url, status, content)                                                        \
    "{'request':{'method':'" method "','url':'" url "','headers':[{'name':'X-Api-Key','value':"    \
    "'k3y-of-request'}]},\n'response':{'status':" status ",'content':{" content "}}}"

/* Its responses as lines, or its problem. */
static const char *responses_of(struct text_pool *pool, const char *entries)
{
    struct document file = {.texts = pool, .path = "h"};
    const struct document_node *root = document_parse_one(
        &file, quoted(pool, text_format(pool, "{'log':{'entries':[%s]}}", entries)));
    assert_true(har_is_root(root));
    const char *all = "";
    for (const struct har_response *at = har_read(&file, root).first; at != nullptr;
         at = at->next) {
        all = text_format(pool,
                          "%s%s %s %d %s%s\n",
                          all,
                          at->method,
                          at->url,
                          (int)at->status,
                          at->headers,
                          text_copy(pool, at->body));
    }
    return file.problem_or_null != nullptr ? file.problem_or_null : all;
}

static void a_response_also_serves_a_marked_id(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {ENTRY("GET", "https://a/17#f", "200", "'text':'{\\'n\\':17,\\'id\\':17}'"),
         "GET https://a/17 200 {'n':17,'id':17}\nGET https://a/{n} 200 {'n':17,'id':{n}}\n"},
        {ENTRY("GET", "https://a/", "404", "") "," ENTRY(
             "GET",
             "https://a/",
             "200",
             "'mimeType':'a/b'") "," ENTRY("GET",
                                           "https://u:p@a/?c=c1&api_key=abc",
                                           "200",
                                           "'encoding':'base64','text':'ImMxIg=='"),
         "GET https://a/?c=c1&api_key=* 200 'c1'\nGET https://a/?c=c1-{n}&api_key=* 200 "
         "'c1-{n}'\nGET https://a/ 200 Content-Type: a/b\n\n"},
        {ENTRY("POST",
               "https://a/aB3dE5fG7hJ9kL1mN3pQ5rS7",
               "200",
               "'text':'k3y-of-request'") "," ENTRY("GET",
                                                    "https://a/",
                                                    "503",
                                                    "") "," ENTRY("GET",
                                                                  "data:,",
                                                                  "200",
                                                                  "") "," ENTRY("GET",
                                                                                "https://"
                                                                                "pubsub.googleapis."
                                                                                "com/",
                                                                                "200",
                                                                                ""),
         "POST https://a/* 200 xxxxxxxxxxxxx1\n"},
        {ENTRY("GET", "https://a/", "200", "'size':9"),
         "h:2: content: the body is missing; save the capture with its content"},
        {"{'request':{}}", "h:1: entries: 'response' is missing"},
        {ENTRY("GET", "https://a/", "0", ""),
         "h:1: entries: the capture has no response that can be served"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text_pool pool = {0};
        assert_string_equal(plain(&pool, responses_of(&pool, cases[i][0])),
                            plain(&pool, cases[i][1]));
        text_pool_fini(&pool);
    }
}

/* Goal: no part of a URL is lost or moved, and no secret stays. Method: random ids, and a token in the query. */
static void a_url_loses_only_its_secret(void **state)
{
    (void)state;
    static const char *const letters[] = {"a", "b", "%20", "-", ".", "~", nullptr};
    for (uint64_t run = 1; run <= 300; run++) {
        struct text_pool pool = {0};
        uint64_t seed = run << 32;
        const char *id = random_text(&pool, &seed, letters);
        const char *secret = random_text(&pool, &seed, letters);
        const char *all = responses_of(
            &pool,
            text_format(
                &pool, ENTRY("GET", "https://a/%s?token=%s&v=/%s", "200", ""), id, secret, id));
        assert_null(strstr(all, secret));
        assert_non_null(strstr(all, text_format(&pool, "https://a/%s?token=*&v=/%s ", id, id)));
        assert_non_null(strstr(all, text_format(&pool, "https://a/%s-{n}?token=*&v=/%s ", id, id)));
        text_pool_fini(&pool);
    }
}

TEST_MAIN(captures,
          TEST(each_form_gives_its_samples),
          TEST(an_unusable_capture_is_refused_with_place_and_cause),
          TEST(a_key_follows_the_field_that_it_repeats),
          TEST(only_credentials_are_replaced),
          TEST(a_message_loses_only_its_secret),
          TEST(a_response_also_serves_a_marked_id),
          TEST(a_url_loses_only_its_secret))
