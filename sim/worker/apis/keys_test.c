/* Which header or field two trial runs show to be an idempotency key.
 * link: product
 */
#include "sim/worker/apis/keys.h"

#include "models/wire/frames/http.h"
#include "scenarios/read/workers/markers.h"
#include "sim/worker/apis/request.h"
#include "sinks/base/test.h"

/* "{n}" stands for the marker, "?" for a random digit, and "%" for the number of the call. */
static const char *filled(struct text_pool *texts, const char *text, uint32_t message, uint32_t run)
{
    char *copy = text_copy(texts, markers_fill(texts, bytes_of_text(text), message));
    for (char *at = copy; *at != '\0'; at++) {
        *at = (char)(*at == '?'   ? '0' + (message + 4 * run) % 10
                     : *at == '%' ? '0' + message
                                  : (uint32_t)*at);
    }
    return copy;
}

static struct bytes send(struct api_keys *keys,
                         struct text_pool *texts,
                         const char *const call[2],
                         uint32_t message,
                         uint32_t run)
{
    const struct api_request request = {.method = "POST",
                                        .host = "pay.example",
                                        .target = "/charges",
                                        .headers =
                                            bytes_of_text(filled(texts, call[0], message, run)),
                                        .body = filled(texts, call[1], message, run),
                                        .keys_or_null = keys};
    return http1_header(api_request_encode(texts, &request, &(struct setup_file){0}),
                        API_KEY_HEADER);
}

#define ORDER "{\"id\":\"o-{n}\"}"

static void a_key_follows_its_message_in_both_runs(void **)
{
    /* The headers, the body, and what is found. */
    static const char *const cases[][3] = {
        {"Host: pay.example\nPayPal-Request-Id: o-{n}\n", ORDER, "PayPal-Request-Id\tstable"},
        {"webhook-id: msg_%\n", ORDER, "webhook-id\tstable"},
        {"X-Request-Id: r?\nX-Tenant: acme\n", ORDER, NULL},
        {"X-Trace: t%\nIdempotency-Key: r?\n", ORDER, "Idempotency-Key\trandom"},
        {"Idempotency-Key: acme\n", ORDER, "Idempotency-Key\tstable"},
        {"", "{\"idempotency_key\":\"o-{n}\"}", "idempotency_key\tstable"},
        {"", "{\"order\":\"o-{n}\",\"token\":\"charge-o-{n}\"}", "token\tstable"},
        {"", "{\"order\":\"o-{n}\",\"subject\":\"Your order o-{n}\",\"nonce\":\"r?\"}", NULL},
        {"X-Batch: b%\n", "{\"orders\":[\"o-{n}\",1357000518]}", NULL},
    };
    const struct bytes sample = BYTES_LITERAL(ORDER);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text_pool texts = {0};
        struct api_keys keys = {.samples = &sample, .sample_count = &(uint32_t){1}};
        for (uint32_t run = 0; run < 3; run++) {
            api_keys_begin_run(&keys, true, run == 1);
            for (uint32_t message = 1; message <= 3; message++) {
                (void)send(&keys, &texts, cases[i], message, run);
            }
        }
        const char *found = cases[i][2];
        assert_string_equal(
            api_keys_conclude(&keys),
            found == NULL ? "" : text_format(&texts, "pay.example/charges\t%s\n", found));
        assert_int_equal(send(&keys, &texts, cases[i], 1, 0).size > 0, found != NULL);
        api_keys_fini(&keys);
        text_pool_fini(&texts);
    }
}

/* A counter looks like a key without faults, and begins anew after a restart. */
static void a_found_key_never_joins_two_messages_or_shows_its_value(void **)
{
    static const char *const call[] = {"X-Number: s3cret\n", ORDER};
    struct text_pool texts = {0};
    struct api_keys keys = {0};
    api_keys_adopt(&keys, "pay.example/charges\tX-Number\tstable\n");
    const struct bytes first = send(&keys, &texts, call, 1, 0);
    assert_bytes_equal(send(&keys, &texts, call, 1, 1), first);
    assert_false(bytes_equal(send(&keys, &texts, call, 2, 0), first));
    assert_null(strstr(text_copy(&texts, first), "s3cret"));
    api_keys_fini(&keys);
    text_pool_fini(&texts);
}

TEST_MAIN(keys,
          TEST(a_key_follows_its_message_in_both_runs),
          TEST(a_found_key_never_joins_two_messages_or_shows_its_value))
