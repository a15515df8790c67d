/* Pub/Sub and Cloud Tasks over REST: routes, and protobuf's JSON mapping.
 * link: product
 */
#include "models/wire/rest/routes.h"

#include "scenarios/read/services/service.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/cloudtasks.h"
#include "sinks/port/pubsub.h"
#include "sinks/port/storage.h"

#define QUEUE "projects/p/locations/l/queues/q"

static const char task[] =
    "{\"task\":{\"name\":\"n\",\"httpRequest\":{\"url\":\"http://h/\",\"httpMethod\":\"PUT\","
    "\"headers\":{\"a\":\"\"},\"body\":\"/"
    "+8=\"},\"scheduleTime\":\"2026-01-02T03:04:05.250000000Z\","
    "\"dispatchDeadline\":\"15.500000000s\",\"dispatchCount\":2}}";

static struct rest_call request(struct text_pool *pool,
                                const struct served_service *service,
                                const char *verb,
                                const char *target,
                                const char *body)
{
    struct http_request http = {
        .verb = bytes_of_text(verb), .query = bytes_of_text(target), .body = bytes_of_text(body)};
    http.path = words_split(&http.query, '?');
    return service->rest_request(pool, &http);
}

static json_t *as_response(const struct rest_call *call)
{
    const struct port_answer answer = {
        .method = call->method,
        .payload = ((const struct cloudtasks_create_task_request *)call->payload)->task};
    uint32_t status = 200;
    return served_cloudtasks.rest_response(&answer, &(struct rpc_status){0}, 0, &status);
}

static void a_task_comes_back_as_it_was_sent(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct rest_call call =
        request(&pool, &served_cloudtasks, "POST", "/v2/" QUEUE "/tasks", task);
    const struct cloudtasks_create_task_request *create = call.payload;
    assert_null(call.error_or_null);
    assert_bytes_equal(create->parent, BYTES_LITERAL(QUEUE));
    assert_bytes_equal(create->task->http_request->body, BYTES_LITERAL("\xff\xef"));
    assert_int_equal(create->task->http_request->http_method, CLOUDTASKS_PUT);
    assert_int_equal(create->task->schedule_time->seconds, 1767323045);
    json_t *sent = json_loads(task, 0, NULL);
    json_t *returned = as_response(&call);
    assert_true(json_equal(json_object_get(sent, "task"), returned));
    json_decref(sent);
    json_decref(returned);
    text_pool_fini(&pool);
}

static void path_and_query_fill_the_request(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct rest_call call = request(&pool,
                                    &served_pubsub,
                                    "GET",
                                    "/v1/projects/p/topics?page_size=2&pageToken=a%2Fb&%24alt=json",
                                    "");
    const struct pubsub_list_request *list = call.payload;
    assert_ptr_equal(call.method, &pubsub_list_topics_method);
    assert_bytes_equal(list->project, BYTES_LITERAL("projects/p"));
    assert_bytes_equal(list->page_token, BYTES_LITERAL("a/b"));
    assert_int_equal(list->page_size, 2);
    call = request(&pool,
                   &served_pubsub,
                   "PATCH",
                   "/v1/projects/p/subscriptions/s",
                   "{\"updateMask\":\"ackDeadlineSeconds,filter\"}");
    const struct pubsub_update_subscription_request *update = call.payload;
    assert_bytes_equal(update->subscription->name, BYTES_LITERAL("projects/p/subscriptions/s"));
    assert_bytes_equal(update->update_mask->paths.items[0], BYTES_LITERAL("ack_deadline_seconds"));
    assert_null(request(&pool, &served_pubsub, "POST", "/v1/projects/p/topics/t:seek", "").method);
    assert_null(request(&pool, &served_pubsub, "GET", "/v1/projects//topics", "").method);
    text_pool_fini(&pool);
}

static void a_value_of_the_wrong_form_is_named(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"[]", "expected an object"},
        {"{\"task\":{\"httpRequest\":{\"body\":\"*\"}}}", "\"body\""},
        {"{\"task\":{\"httpRequest\":{\"httpMethod\":\"FETCH\"}}}", "\"http_method\""},
        {"{\"task\":{\"httpRequest\":{\"headers\":[]}}}", "\"headers\""},
        {"{\"task\":{\"dispatchCount\":4294967296}}", "\"dispatch_count\""},
        {"{\"task\":{\"dispatchDeadline\":15}}", "\"dispatch_deadline\""},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct rest_call call =
            request(&pool, &served_cloudtasks, "POST", "/v2/" QUEUE "/tasks", cases[i][0]);
        assert_non_null(strstr(call.error_or_null, cases[i][1]));
    }
    text_pool_fini(&pool);
}

/* Goal: what is read can be written and read again unchanged. Method: damage a valid body. */
static void a_damaged_body_is_refused_or_survives_a_round_trip(void **state)
{
    (void)state;
    uint32_t accepted = 0;
    for (uint64_t seed = 0; seed < 3000; seed++) {
        struct text_pool pool = {0};
        char *body = text_copy(&pool, BYTES_LITERAL(task));
        body[digest_fold(seed, 1) % (sizeof(task) - 1)] =
            task[digest_fold(seed, 2) % (sizeof(task) - 1)];
        const struct rest_call call =
            request(&pool, &served_cloudtasks, "POST", "/v2/" QUEUE "/tasks", body);
        const struct cloudtasks_create_task_request *create = call.payload;
        if (call.error_or_null == NULL && create->task != NULL) {
            json_t *json = json_pack("{s:o}", "task", as_response(&call));
            char text[2 * sizeof(task)] = "";
            assert_true(json_dumpb(json, text, sizeof(text), JSON_COMPACT) < sizeof(text));
            assert_true(port_equal(
                call.method->request,
                create,
                request(&pool, &served_cloudtasks, "POST", "/v2/" QUEUE "/tasks", text).payload));
            json_decref(json);
            accepted++;
        }
        text_pool_fini(&pool);
    }
    assert_true(accepted > 500);
}

static void the_limit_of_insert_all_is_on_its_body(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    for (int over = 0; over < 2; over++) {
        const char *body =
            text_format(&pool, "%*s", (10 << 20) + over, "{\"rows\":[{\"json\":{}}]}");
        const struct rest_call call =
            request(&pool,
                    &served_bigquery,
                    "POST",
                    "/bigquery/v2/projects/p/datasets/d/tables/t/insertAll",
                    body);
        assert_non_null(call.method);
        assert_int_equal(call.error_or_null != NULL, over);
    }
    text_pool_fini(&pool);
}

static void copies_name_their_sources_and_conditions(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct rest_call call = request(&pool,
                                    &served_storage,
                                    "POST",
                                    "/storage/v1/b/x/o/d%2Fa/compose?ifGenerationMatch=0",
                                    "{\"sourceObjects\":[{\"name\":\"p\",\"generation\":\"4\","
                                    "\"objectPreconditions\":{\"ifGenerationMatch\":5}}]}");
    const struct storage_compose_object_request *compose = call.payload;
    const struct storage_get_object_request *source = compose->sources.items[0];
    assert_bytes_equal(compose->destination->resource->name, BYTES_LITERAL("d/a"));
    assert_int_equal(compose->destination->if_generation_match->value, 0);
    assert_true(source->generation == 4 && source->if_generation_match->value == 5);
    call = request(&pool,
                   &served_storage,
                   "POST",
                   "/storage/v1/b/x/o/a/copyTo/b/y/o/c?ifSourceGenerationMatch=3",
                   "");
    const struct storage_rewrite_object_request *rewrite = call.payload;
    assert_true(rewrite->is_copy && rewrite->source->if_generation_match->value == 3);
    assert_bytes_equal(rewrite->destination->resource->bucket, BYTES_LITERAL("y"));
    text_pool_fini(&pool);
}

TEST_MAIN(rest_routes,
          TEST(copies_name_their_sources_and_conditions),
          TEST(the_limit_of_insert_all_is_on_its_body),
          TEST(a_task_comes_back_as_it_was_sent),
          TEST(path_and_query_fill_the_request),
          TEST(a_value_of_the_wrong_form_is_named),
          TEST(a_damaged_body_is_refused_or_survives_a_round_trip))
