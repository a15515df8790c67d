/* What the calls of an API mean, and the rows that they become.
 *
 * link: product
 */
#include "sim/worker/apis/request.h"

#include "models/values/json_span.h"
#include "models/wire/frames/http.h"
#include "models/wire/mail.h"
#include "sim/worker/apis/body.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static struct api_request
request_of(const char *method, const char *target, const char *headers, const char *body)
{
    return (struct api_request){.method = method,
                                .host = "pay.example:8443",
                                .target = target,
                                .headers = bytes_of_text(headers),
                                .body = body};
}

static void a_role_follows_from_the_method_the_key_and_the_name(void **state)
{
    (void)state;
    static const struct {
        const char *method;
        const char *target;
        const char *headers;
        const char *body;
        enum api_role role;
    } cases[] = {
        {"POST", "/charges", "", "{}", API_ADDS},
        {"POST", "/charges", "webhook-id: 7\n", "{}", API_ADDS},
        {"POST", "/charges", "X-Idempotency-Key: 7\n", "{}", API_ADDS_CHECKED},
        {"POST", "/charges", "", "{\"idempotencyKey\":7}", API_ADDS_CHECKED},
        {"POST", "/charges", "", "{\"idempotencyKey\":null}", API_ADDS},
        {"POST", "/charges", "", "{\"idempotent\":true}", API_ADDS},
        {"POST", "/checkout", "", "{}", API_ADDS},
        {"POST", "/", "", "{}", API_ADDS},
        {"POST", "/items:search?q=1", "", "{}", API_SEEMS_TO_READ},
        {"POST", "/items/search/", "Idempotency-Key: 7\n", "{}", API_ADDS_CHECKED},
        {"POST", "/graphql", "", "{\"query\":\"{ orders }\"}", API_SEEMS_TO_READ},
        {"POST", "/graphql", "", "{\"query\":\"mutation { pay }\"}", API_ADDS},
        {"POST", "/login", "", "{\"grant_type\":\"password\"}", API_GETS_TOKEN},
        {"POST", "/token", "", "{}", API_GETS_TOKEN},
        {"POST", "/token", "", "{\"order\":1357000148}", API_ADDS},
        {"POST", "/grants", "", "{\"grant_type\":\"travel\",\"id\":1357000148}", API_ADDS},
        {"POST", "/v1/traces", "Content-Type: application/x-protobuf\n", "{}", API_REPORTS},
        {"POST", "/v1/logs", "", "{\"resourceLogs\":[]}", API_REPORTS},
        {"POST", "/v1/metrics", "", "{\"seats\":2}", API_ADDS},
        {"POST", "/api/7/store/", "X-Sentry-Auth: made-up\n", "{}", API_REPORTS},
        {"POST", "/api/7/store/", "", "{}", API_ADDS},
        {"PUT", "/search", "", "{}", API_REPLACES},
        {"DELETE", "/carts/7", "", "{}", API_DELETES},
        {"HEAD", "/carts/7", "", "{}", API_READS},
        {"gRPC", "/shop.Rates/GetRate", "", "{}", API_READS},
        {"gRPC", "/shop.Rates/GetOrder", "", "{}", API_READS},
        {"gRPC", "/shop.Rates/GetOrCreateRate", "", "{}", API_SEEMS_TO_READ},
        {"gRPC", "/shop.Rates/Listen", "", "{}", API_ADDS},
        {"gRPC", "/shop.Rates/SearchRates", "", "{}", API_SEEMS_TO_READ},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct api_request request =
            request_of(cases[i].method, cases[i].target, cases[i].headers, cases[i].body);
        assert_int_equal(api_request_role(&texts, &request), cases[i].role);
    }
    text_pool_fini(&texts);
}

static void ids_leave_the_table_and_credentials_the_request(void **state)
{
    (void)state;
    static const char *const cases[][4] = {
        {"POST", "/v2beta1/charges", "pay.example/v2beta1/charges", "{}"},
        {"POST",
         "/orders/17/ship?x=a%20b",
         "pay.example/orders/{id}/ship",
         "{\"url_path\":\"/orders/17/ship\",\"url_query\":{\"x\":\"a b\"}}"},
        {"PUT", "/users/ada", "pay.example/users", "{\"url_path\":\"/users/ada\"}"},
        {"PUT",
         "/users/17/name",
         "pay.example/users/{id}/name",
         "{\"url_path\":\"/users/17/name\"}"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct api_request request =
            request_of(cases[i][0], cases[i][1], "Authorization: Bearer made-up\n", "{}");
        const struct bytes encoded = api_request_encode(&texts, &request, &(struct setup_file){0});
        assert_string_equal(text_copy(&texts, http1_header(encoded, API_TABLE_HEADER)),
                            cases[i][2]);
        assert_string_equal(text_copy(&texts, http1_body(&texts, encoded)), cases[i][3]);
        assert_int_equal(frame_find(encoded, "made-up"), encoded.size);
    }
    text_pool_fini(&texts);
}

static void each_format_of_a_body_keeps_its_values(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"application/x-www-form-urlencoded", " {\"a\": 1.10} ", "{\"a\": 1.10}"},
        {"application/x-www-form-urlencoded",
         "a%5B%5D=1&a%5B%5D=2&b=",
         "{\"a[]\":[\"1\",\"2\"],\"b\":\"\"}"},
        {"application/json", "[1]", "{\"body\":[1]}"},
        {"application/x-ndjson", "{\"a\":1}\n", "{\"body\":[{\"a\":1}]}"},
        {"text/plain", "a=\"b\"", "{\"body\":\"a=\\\"b\\\"\"}"},
        {"multipart/form-data; boundary=x",
         "--x\r\nContent-Disposition: form-data; name=\"to\"; filename=\"a\"\r\n\r\nada\r\n"
         "--x\r\n\r\nhi\r\n--x--\r\n",
         "{\"to\":\"ada\",\"parts\":\"hi\"}"},
        {"multipart/form-data; boundary=x", "--x\n\nhi", "{\"body\":\"--x\\n\\nhi\"}"},
        {"", "\xff", "{\"body\":\"/w==\"}"},
        {"application/x-protobuf",
         "\x0a\x02hi\x12\x02\x08\x07",
         "{\"1\":\"hi\",\"2\":[{\"1\":7}]}"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_string_equal(
            api_body_of_http(&texts, bytes_of_text(cases[i][0]), bytes_of_text(cases[i][1])),
            cases[i][2]);
    }
    text_pool_fini(&texts);
}

static void a_mail_is_what_its_reader_sees(void **state)
{
    (void)state;
    static const char mail[] =
        "Subject: =?utf-8?q?order_?=\n =?utf-8?B?MTc=?= is paid\nDate: today\n"
        "Content-Type: multipart/mixed;\n boundary=\"x\"\n\npreamble\n"
        "--x\nContent-Transfer-Encoding: quoted-printable\n\norder 1=\n7 =3D\n--xy\n"
        "--x\nContent-Transfer-Encoding: base64\n\nb3Jk\nZXI=\n--x--\nepilogue\n";
    struct text_pool texts = {0};
    assert_string_equal(
        text_copy(&texts, mail_as_json(&texts, BYTES_LITERAL("ada"), BYTES_LITERAL(mail))),
        "{\"to\":\"ada\",\"from\":\"\",\"subject\":\"order 17 is paid\","
        "\"parts\":[\"order 17 =\\n--xy\",\"order\"]}");
    text_pool_fini(&texts);
}

/* Seeded texts are drawn from the bytes that mean something in these formats. */
static void any_body_becomes_a_json_object(void **state)
{
    (void)state;
    static const char alphabet[] = "{}[]\":,=&%?-1a \n\x08\x0a\x02\x12\xff";
    static const char *const types[] = {
        "", "x-www-form-urlencoded", "ndjson", "protobuf", "multipart/mixed; boundary=-"};
    for (uint64_t seed = 1; seed <= 5000; seed++) {
        struct text_pool texts = {0};
        uint8_t data[12];
        const struct bytes body = {data, seed % sizeof(data)};
        for (size_t i = 0; i < body.size; i++) {
            data[i] = (uint8_t)alphabet[digest_mix(digest_fold(seed, i)) % sizeof(alphabet)];
        }
        for (size_t i = 0; i < ARRAY_COUNT(types); i++) {
            const char *row = api_body_with(
                &texts, api_body_of_http(&texts, bytes_of_text(types[i]), body), "id", "1");
            assert_true(span_is(span_parse(bytes_of_text(row)), '{'));
        }
        assert_true(span_is(span_parse(bytes_of_text(api_body_of_protobuf(&texts, body))), '{'));
        assert_true(span_is(span_parse(mail_as_json(&texts, body, body)), '{'));
        text_pool_fini(&texts);
    }
}

TEST_MAIN(api_request,
          TEST(a_role_follows_from_the_method_the_key_and_the_name),
          TEST(ids_leave_the_table_and_credentials_the_request),
          TEST(each_format_of_a_body_keeps_its_values),
          TEST(a_mail_is_what_its_reader_sees),
          TEST(any_body_becomes_a_json_object))
