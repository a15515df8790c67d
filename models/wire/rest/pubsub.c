/* The REST routes of google/pubsub/v1/pubsub.proto. */
#include "models/wire/rest/pubsub.h"

#include "models/wire/rest/routes.h"
#include "sinks/port/pubsub.h"

#define PROJECT      "projects/*"
#define TOPIC        PROJECT "/topics/*"
#define SUBSCRIPTION PROJECT "/subscriptions/*"

static const struct rest_route routes[] = {
    {"POST", TOPIC, ":publish", &pubsub_publish_method, "topic", "*"},
    {"PUT", TOPIC, "", &pubsub_create_topic_method, "name", "*"},
    {"GET", TOPIC, "", &pubsub_get_topic_method, "topic", NULL},
    {"DELETE", TOPIC, "", &pubsub_delete_topic_method, "topic", NULL},
    {"GET", PROJECT, "/topics", &pubsub_list_topics_method, "project", NULL},
    {"GET", TOPIC, "/subscriptions", &pubsub_list_topic_subscriptions_method, "topic", NULL},
    {"PUT", SUBSCRIPTION, "", &pubsub_create_subscription_method, "name", "*"},
    {"GET", SUBSCRIPTION, "", &pubsub_get_subscription_method, "subscription", NULL},
    {"PATCH", SUBSCRIPTION, "", &pubsub_update_subscription_method, "subscription.name", "*"},
    {"DELETE", SUBSCRIPTION, "", &pubsub_delete_subscription_method, "subscription", NULL},
    {"GET", PROJECT, "/subscriptions", &pubsub_list_subscriptions_method, "project", NULL},
    {"POST", SUBSCRIPTION, ":pull", &pubsub_pull_method, "subscription", "*"},
    {"POST", SUBSCRIPTION, ":acknowledge", &pubsub_acknowledge_method, "subscription", "*"},
    {"POST",
     SUBSCRIPTION,
     ":modifyAckDeadline",
     &pubsub_modify_ack_deadline_method,
     "subscription",
     "*"},
    {0},
};

static const struct proto_enum no_enums = {0};
static const struct rest_api api = {"v1", routes, &no_enums};

struct rest_call pubsub_rest_request(struct text_pool *scratch, const struct http_request *request)
{
    return rest_routes_request(&api, scratch, request);
}

json_t *pubsub_rest_response(const struct port_answer *answer,
                             const struct rpc_status *status,
                             uint64_t context,
                             uint32_t *http_status)
{
    (void)context;
    return rest_routes_response(
        &api, answer->method->response, answer->payload, status, *http_status);
}
