/* The REST routes of google/cloud/tasks/v2/cloudtasks.proto. */
#include "models/wire/rest/cloudtasks.h"

#include "models/wire/rest/routes.h"
#include "sim/os/words.h"
#include "sinks/port/cloudtasks.h"

#define LOCATION "projects/*/locations/*"
#define QUEUE    LOCATION "/queues/*"
#define TASK     QUEUE "/tasks/*"

static const struct rest_route routes[] = {
    {"POST", QUEUE, "/tasks", &cloudtasks_create_task_method, "parent", "*"},
    {"GET", QUEUE, "/tasks", &cloudtasks_list_tasks_method, "parent", NULL},
    {"GET", TASK, "", &cloudtasks_get_task_method, "name", NULL},
    {"DELETE", TASK, "", &cloudtasks_delete_task_method, "name", NULL},
    {"POST", TASK, ":run", &cloudtasks_run_task_method, "name", "*"},
    {"POST", LOCATION, "/queues", &cloudtasks_create_queue_method, "parent", "queue"},
    {"GET", LOCATION, "/queues", &cloudtasks_list_queues_method, "parent", NULL},
    {"GET", QUEUE, "", &cloudtasks_get_queue_method, "name", NULL},
    {"DELETE", QUEUE, "", &cloudtasks_delete_queue_method, "name", NULL},
    {"POST", QUEUE, ":pause", &cloudtasks_pause_queue_method, "name", "*"},
    {"POST", QUEUE, ":resume", &cloudtasks_resume_queue_method, "name", "*"},
    {"POST", QUEUE, ":purge", &cloudtasks_purge_queue_method, "name", "*"},
    {0},
};

static const struct proto_enum enums[] = {
    {"http_method", "HTTP_METHOD_UNSPECIFIED POST GET HEAD PUT DELETE PATCH OPTIONS", NULL},
    {"response_view", "VIEW_UNSPECIFIED BASIC FULL", NULL},
    {"state", "STATE_UNSPECIFIED RUNNING PAUSED DISABLED", NULL},
    {0},
};

/* The versions differ in field numbers, which JSON does not have. */
static const struct rest_api rest_api = {"v2 v2beta3", routes, enums};

struct rest_call cloudtasks_rest_request(struct text_pool *scratch,
                                         const struct http_request *request)
{
    struct rest_call call = rest_routes_request(&rest_api, scratch, request);
    struct bytes path = request->path;
    call.context = words_skip(&path, "/v2/");
    return call;
}

json_t *cloudtasks_rest_response(const struct port_answer *answer,
                                 const struct rpc_status *status,
                                 uint64_t is_v2,
                                 uint32_t *http_status)
{
    json_t *body = rest_routes_response(
        &rest_api, answer->method->response, answer->payload, status, *http_status);
    if (is_v2) {
        (void)json_object_del(body, "taskTtl");
        (void)json_object_del(body, "tombstoneTtl");
    }
    return body;
}
