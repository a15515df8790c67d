/* Serves Cloud Tasks: tasks and queues in v2, and queues in v2beta3, which alone has their TTLs. */
#include "scenarios/src/setup/services/served.h"

#include "models/cloudtasks/cloudtasks.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/services/creations.h"
#include "scenarios/src/setup/services/rest_routes.h"
#include "sinks/port/cloudtasks.h"

static const struct port_service tasks_v2_service = {.name = "cloudtasks"};

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "scenarios/src/setup/services/cloudtasks/served.def"
#include "sinks/port/as_end.def"

#include "sinks/port/as_tables.def"
#include "scenarios/src/setup/services/cloudtasks/served.def"
#include "sinks/port/as_end.def"
/* clang-format on */

#define QUEUE_METHODS                                                                              \
    "ListQueues CreateQueue GetQueue DeleteQueue PauseQueue ResumeQueue PurgeQueue"

static const void *create_queue_request(struct text_pool *scratch, const void *wire)
{
    const struct tasks_v2_create_queue_request *request = wire;
    struct cloudtasks_queue *queue = NULL;
    if (request->queue != NULL) {
        queue = POOL_NEW(scratch, struct cloudtasks_queue, .name = request->queue->name);
    }
    return POOL_NEW(
        scratch, struct cloudtasks_create_queue_request, .parent = request->parent, .queue = queue);
}

static const void *
queue_response(struct text_pool *scratch, const void *payload, const struct rpc_status *status)
{
    (void)status;
    const struct cloudtasks_queue *queue = payload;
    return POOL_NEW(scratch, struct tasks_v2_queue, queue->name, queue->state);
}

static const void *
queues_response(struct text_pool *scratch, const void *payload, const struct rpc_status *status)
{
    const struct cloudtasks_list_queues_response *list = payload;
    const void **items = text_memory(scratch, list->queues.count, sizeof(*items));
    for (uint32_t i = 0; i < list->queues.count; i++) {
        items[i] = queue_response(scratch, list->queues.items[i], status);
    }
    return POOL_NEW(scratch,
                    struct tasks_v2_list_queues_response,
                    {items, list->queues.count},
                    list->next_page_token);
}

static const char *ignored_fields_note(const struct port_method *method)
{
    return method != &cloudtasks_create_queue_method
               ? NULL
               : "CreateQueue: queue settings were ignored; rate limits and retries come from the "
                 "model's options in the scenario";
}

static const struct translation translations[] = {
    {&tasks_v2_create_queue_method, create_queue_request, queue_response},
    {&tasks_v2_get_queue_method, NULL, queue_response},
    {&tasks_v2_pause_queue_method, NULL, queue_response},
    {&tasks_v2_resume_queue_method, NULL, queue_response},
    {&tasks_v2_purge_queue_method, NULL, queue_response},
    {&tasks_v2_list_queues_method, NULL, queues_response},
    {0},
};

static const struct served_api apis[] = {
    {"google.cloud.tasks.v2.CloudTasks",
     "CreateTask GetTask DeleteTask ListTasks RunTask " QUEUE_METHODS,
     translations},
    {"google.cloud.tasks.v2beta3.CloudTasks", QUEUE_METHODS, NULL},
    {0},
};

/* --- REST -------------------------------------------------------------------------------------- */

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
    {"http_method", "HTTP_METHOD_UNSPECIFIED POST GET HEAD PUT DELETE PATCH OPTIONS"},
    {"response_view", "VIEW_UNSPECIFIED BASIC FULL"},
    {"state", "STATE_UNSPECIFIED RUNNING PAUSED DISABLED"},
    {0},
};

/* The versions differ in field numbers, which JSON does not have. */
static const struct rest_api rest_api = {"v2 v2beta3", routes, enums};

static struct rest_call rest_request(struct text_pool *scratch, const struct http_request *request)
{
    struct rest_call call = rest_routes_request(&rest_api, scratch, request);
    struct bytes path = request->path;
    call.context = words_skip(&path, "/v2/");
    return call;
}

static json_t *rest_response(const struct port_answer *answer,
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

const struct served_service served_cloudtasks = {
    .model = &cloudtasks_model,
    .apis = apis,
    .host_variable = "CLOUD_TASKS_EMULATOR_HOST CLOUDTASKS_EMULATOR_HOST",
    .host_prefix = "",
    .default_options = "{\"queue\": \"\", \"tasks_readable\": true}",
    .write_methods = "CreateTask",
    .destination_segments = 6,
    .create = cloudtasks_creation,
    .record_key = service_json_key,
    .record_field = service_json_field,
    .ignored_fields_note = ignored_fields_note,
    .rest_request = rest_request,
    .rest_response = rest_response,
};
