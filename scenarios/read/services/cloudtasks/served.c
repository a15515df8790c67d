/* Serves Cloud Tasks: tasks and queues in v2, and queues in v2beta3, which alone has their TTLs. */
#include "models/cloudtasks/cloudtasks.h"
#include "models/wire/rest/cloudtasks.h"
#include "scenarios/read/services/cloudtasks/task_fields.h"
#include "scenarios/read/services/creations.h"
#include "scenarios/read/services/service.h"
#include "sinks/port/cloudtasks.h"
#include "sinks/port/wellknown.h"

static const struct port_service tasks_v2_service = {.name = "cloudtasks"};

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "scenarios/read/services/cloudtasks/served.def"
#include "sinks/port/as_end.def"

#include "sinks/port/as_tables.def"
#include "scenarios/read/services/cloudtasks/served.def"
#include "sinks/port/as_end.def"
/* clang-format on */

#define QUEUE_METHODS                                                                              \
    "ListQueues CreateQueue GetQueue DeleteQueue PauseQueue ResumeQueue PurgeQueue"

static const void *create_queue_request(struct text_pool *scratch, const void *wire)
{
    const struct tasks_v2_create_queue_request *request = wire;
    struct cloudtasks_queue *queue = NULL;
    if (request->queue != NULL) {
        queue = POOL_NEW(scratch,
                         struct cloudtasks_queue,
                         .name = request->queue->name,
                         .retry_config = request->queue->retry_config);
    }
    return POOL_NEW(
        scratch, struct cloudtasks_create_queue_request, .parent = request->parent, .queue = queue);
}

static const void *
queue_response(struct text_pool *scratch, const void *payload, const struct rpc_status *status)
{
    (void)status;
    const struct cloudtasks_queue *queue = payload;
    return POOL_NEW(scratch, struct tasks_v2_queue, queue->name, queue->state, queue->retry_config);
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

#define TYPE_URL "type.googleapis.com/google.cloud.tasks.v2."

/* BatchCreateTasksMetadata.State. */
enum {
    BATCH_SUCCEEDED = 2,
    BATCH_FAILED = 3,
    BATCH_PARTIALLY_SUCCEEDED = 5
};

/* The operation is done when it is returned, as the connector always found it (ADR 0129). */
static const void *
batch_response(struct text_pool *scratch, const void *payload, const struct rpc_status *status)
{
    (void)status;
    const struct cloudtasks_batch_create_tasks_response *done = payload;
    const uint32_t count = done->failures.count;
    const void **failed = text_memory(scratch, count, sizeof(*failed));
    for (uint32_t i = 0; i < count; i++) {
        const struct cloudtasks_batch_failure *failure = done->failures.items[i];
        const struct rpc_status *error =
            POOL_NEW(scratch, struct rpc_status, .code = (int32_t)failure->code);
        failed[i] =
            POOL_NEW(scratch, struct tasks_v2_failed_request, (int32_t)failure->index, error);
    }
    const struct tasks_v2_batch_metadata metadata = {count == 0 ? BATCH_SUCCEEDED
                                                     : done->tasks.count == 0
                                                         ? BATCH_FAILED
                                                         : BATCH_PARTIALLY_SUCCEEDED,
                                                     {failed, count}};
    const struct cloudtasks_batch_create_tasks_response created = {.tasks = done->tasks};
    struct tasks_v2_operation *operation = POOL_NEW(scratch,
                                                    struct tasks_v2_operation,
                                                    .name = BYTES_LITERAL("operations/batch"),
                                                    .done = true);
    operation->metadata =
        POOL_NEW(scratch,
                 struct proto_any,
                 BYTES_LITERAL(TYPE_URL "BatchCreateTasksMetadata"),
                 service_encode(scratch, &tasks_v2_batch_metadata_message, &metadata));
    operation->response = POOL_NEW(
        scratch,
        struct proto_any,
        BYTES_LITERAL(TYPE_URL "BatchCreateTasksResponse"),
        service_encode(scratch, &cloudtasks_batch_create_tasks_response_message, &created));
    return operation;
}

static const struct translation translations[] = {
    {&tasks_v2_create_queue_method, create_queue_request, queue_response},
    {&tasks_v2_get_queue_method, NULL, queue_response},
    {&tasks_v2_pause_queue_method, NULL, queue_response},
    {&tasks_v2_resume_queue_method, NULL, queue_response},
    {&tasks_v2_purge_queue_method, NULL, queue_response},
    {&tasks_v2_list_queues_method, NULL, queues_response},
    {&tasks_v2_batch_create_tasks_method, NULL, batch_response},
    {0},
};

static const struct served_api apis[] = {
    {"google.cloud.tasks.v2.CloudTasks",
     "CreateTask BatchCreateTasks GetTask DeleteTask ListTasks RunTask " QUEUE_METHODS,
     translations},
    {"google.cloud.tasks.v2beta3.CloudTasks", QUEUE_METHODS, NULL},
    {0},
};

const struct served_service served_cloudtasks = {
    .model = &cloudtasks_model,
    .apis = apis,
    .host_variable = "CLOUD_TASKS_EMULATOR_HOST CLOUDTASKS_EMULATOR_HOST",
    .host_prefix = "",
    .default_options = "{\"queue\": \"\", \"tasks_readable\": true}",
    .write_methods = "CreateTask BatchCreateTasks",
    .destination_segments = 6,
    .create = cloudtasks_creation,
    .record_key = task_record_key,
    .record_field = task_record_field,
    .rest_request = cloudtasks_rest_request,
    .rest_response = cloudtasks_rest_response,
};
