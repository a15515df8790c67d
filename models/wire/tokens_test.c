/* When an access token expires, and which headers are not judged.
 *
 * link: product
 */
#include "models/wire/tokens.h"

#include "sinks/base/test.h"

static nanos time_of(void *context)
{
    return *(const nanos *)context;
}

static const struct failure *no_failure(void *context)
{
    (void)context;
    return NULL;
}

static const struct edge_watcher watcher = {.now = time_of, .draw_token = no_failure};

static void a_token_lasts_as_long_as_its_response_says(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    nanos now = MS(2900);
    json_t *grant =
        json_loads(text_copy(&texts, token_issue(&texts, &watcher, &now).body), 0, NULL);
    const struct bytes header = bytes_of_text(text_format(
        &texts, "Bearer %s", json_string_value(json_object_get(grant, "access_token"))));
    assert_int_equal(json_integer_value(json_object_get(grant, "expires_in")), 3600);
    now += HOURS(1);
    assert_false(token_has_expired(header, &watcher, &now));
    now += SECONDS(1);
    assert_true(token_has_expired(header, &watcher, &now));
    assert_false(token_has_expired(header, NULL, &now));
    json_decref(grant);
    text_pool_fini(&texts);
}

static void other_credentials_never_expire(void **state)
{
    (void)state;
    static const char *const headers[] = {"",
                                          "Bearer a.b.c",
                                          "Bearer sinkproof-until-",
                                          "Bearer sinkproof-until-1x",
                                          "Bearer sinkproof-until-000000000000000000000000001"};
    nanos now = DAYS(45);
    for (size_t i = 0; i < ARRAY_COUNT(headers); i++) {
        assert_false(token_has_expired(bytes_of_text(headers[i]), &watcher, &now));
    }
}

TEST_MAIN(tokens,
          TEST(a_token_lasts_as_long_as_its_response_says),
          TEST(other_credentials_never_expire))
