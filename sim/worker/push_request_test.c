/* Reading the response of a push endpoint.
 *
 * link: product
 */
#include "sim/worker/push_request.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static const struct {
    const char *text;
    uint32_t while_open;
    uint32_t at_end;
} responses[] = {
    {"HTTP/1.1 204 NO CONTENT\r\nServer: x\r\n\r\n", 204, 204},
    {"HTTP/1.1 200 OK\r\ncontent-LENGTH:  2\r\n\r\nOK", 200, 200},
    {"HTTP/1.0 500 Oops\r\n\r\ntext", 0, 500},
    {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 0, 200},
    {"HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999999\r\n\r\nOK", 0, PUSH_NO_RESPONSE},
    {"HTTP/1.1 200 OK\r\n", 0, PUSH_NO_RESPONSE},
    {"+PONG 200\r\n\r\n", 0, PUSH_NO_RESPONSE},
};

static void only_a_whole_response_has_a_status(void **state)
{
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(responses); i++) {
        const struct bytes text = bytes_of_text(responses[i].text);
        assert_int_equal(push_request_status(text, false), responses[i].while_open);
        assert_int_equal(push_request_status(text, true), responses[i].at_end);
        for (size_t size = 0; size < text.size; size++) {
            assert_int_equal(push_request_status((struct bytes){text.data, size}, false), 0);
        }
    }
}

static void closing_decides_every_damaged_response_and_changes_no_status(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 5000; seed++) {
        const struct bytes text = bytes_of_text(responses[seed % ARRAY_COUNT(responses)].text);
        uint8_t copy[128];
        memcpy(copy, text.data, text.size);
        copy[digest_mix(seed) % text.size] = (uint8_t)(digest_mix(seed) >> 32);
        const uint32_t early = push_request_status((struct bytes){copy, text.size}, false);
        const uint32_t last = push_request_status((struct bytes){copy, text.size}, true);
        assert_true(last != 0 && (early == 0 || early == last));
    }
}

#define HEADERS        "Host: shop.example\r\nContent-Length: 2\r\nA: b\r\n\r\n{}"
#define AS_GET(target) "GET " target " HTTP/1.1\r\nHost: shop.example\r\nA: b\r\n\r\n"

static void a_redirect_is_followed_only_on_the_same_host(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"307 x\r\nlocation: https://Shop.example/a/", "POST /a/ HTTP/1.1\r\n" HEADERS},
        {"308 x\r\nLocation: //shop.example", "POST / HTTP/1.1\r\n" HEADERS},
        {"302 x\r\nLocation: /error?at=a:b#top", AS_GET("/error?at=a:b")},
        {"303 x\r\nLocation: done", AS_GET("/a/done")},
        {"301 x\r\nLocation: ?again", AS_GET("/a/b?again")},
        {"302 x\r\nLocation: https://login.example/", ""},
        {"302 x\r\nLocation: mailto:a", ""},
        {"302 x\r\nLocation: /a b", ""},
        {"302 x\r\n\r\nLocation: /body", ""},
        {"304 x\r\nLocation: /a", ""},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct buffer next = {0};
        const char *response = text_format(&texts, "HTTP/1.1 %s\r\n\r\n", cases[i][0]);
        assert_int_equal(push_request_redirect(BYTES_LITERAL("POST /a/b?c/d HTTP/1.1\r\n" HEADERS),
                                               bytes_of_text(response),
                                               &next),
                         cases[i][1][0] != '\0');
        assert_bytes_equal(buffer_bytes(&next), bytes_of_text(cases[i][1]));
        buffer_fini(&next);
    }
    text_pool_fini(&texts);
}

static void only_seconds_in_the_head_ask_for_a_pause(void **state)
{
    (void)state;
    assert_int_equal(
        push_request_retry_after(BYTES_LITERAL("HTTP/1.1 503 x\r\nRETRY-after: 90\r\n\r\n")), 90);
    assert_int_equal(
        push_request_retry_after(BYTES_LITERAL("HTTP/1.1 503 x\r\nRetry-After: Fri, 1\r\n\r\n")),
        0);
    assert_int_equal(
        push_request_retry_after(BYTES_LITERAL("HTTP/1.1 503 x\r\n\r\nRetry-After: 9\r\n")), 0);
}

TEST_MAIN(push_request,
          TEST(a_redirect_is_followed_only_on_the_same_host),
          TEST(only_seconds_in_the_head_ask_for_a_pause),
          TEST(only_a_whole_response_has_a_status),
          TEST(closing_decides_every_damaged_response_and_changes_no_status))
