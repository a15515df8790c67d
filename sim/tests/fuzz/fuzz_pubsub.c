/* Any text is a subscription filter or an error, and negating a filter negates its result. Any body
 * of a REST call to Pub/Sub or Cloud Tasks is a request that can be encoded, or an error. */
#include "models/pubsub/filter.h"
#include "scenarios/read/services/service.h"
#include "sim/tests/fuzz/target.h"

static void run_filter(struct text_pool *pool, struct bytes text)
{
    const void *attribute =
        &(struct pubsub_message_attributes_entry){BYTES_LITERAL("a"), BYTES_LITERAL("bc")};
    const struct port_list attributes = {&attribute, 1};
    const char *negated = text_format(pool, "NOT (%s)", text_copy(pool, text));
    bool passes[2] = {false, false};
    if (pubsub_filter_run(text, attributes, &passes[0]) == PORT_OK &&
        pubsub_filter_run(bytes_of_text(negated), attributes, &passes[1]) == PORT_OK) {
        CHECK(passes[0] != passes[1]);
    }
}

static void post(struct text_pool *pool,
                 const struct served_service *service,
                 const char *path,
                 struct bytes body)
{
    const struct http_request request = {
        .verb = BYTES_LITERAL("POST"), .path = bytes_of_text(path), .query = body, .body = body};
    const struct rest_call call = service->rest_request(pool, &request);
    CHECK(call.method != NULL);
    if (call.error_or_null == NULL) {
        CHECK(service_parse(pool,
                            call.method->request,
                            service_encode(pool, call.method->request, call.payload)) != NULL);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct bytes input = {data, size};
    struct text_pool pool = {0};
    run_filter(&pool, input);
    post(&pool, &served_pubsub, "/v1/projects/p/topics/t:publish", input);
    post(&pool, &served_cloudtasks, "/v2/projects/p/locations/l/queues/q/tasks", input);
    text_pool_fini(&pool);
    return 0;
}
