/* Cloud Tasks as the destination of a hosted sink. */
#include "scenarios/read/contracts/service.h"

static const struct wiring_rule rules[] = {
    {.set = "model.tasks_readable=true"},
    /* The queue is missing or disabled for a while. From GetTask, NOT_FOUND would be about the task. */
    {.when = "$errors=own",
     .set = "faults.error_code=NOT_FOUND|FAILED_PRECONDITION faults.error_methods='CreateTask "
            "BatchCreateTasks'"},
    /* The queue reports one retention in every stage, because a sink may read it. Only in the runs
     * for recovery windows does it forget a name on time. */
    {.when = "guarantee!=at-least-once", .set = "model.tombstone_ttl=1h"},
    {.scope = "name-retention",
     .condition = "a task is repeated only while the queue remembers its name; only the runs for "
                  "recovery windows go beyond that",
     .when = "guarantee!=at-least-once",
     .set = "model.tombstone_reading=fixed_ttl model.tombstone_extra=9d "
            "engine.downtimes-=after_release",
     .without = "model.tombstone_reading=fixed_ttl model.tombstone_ttl=1h "
                "engine.downtimes+=after_release"},
    {.scope = "task-size",
     .condition = "a row fits a task, which by one reading has at most 100 KB",
     .when = "workload.padding_bytes>60000",
     .set = "workload.padding_bytes=20000..60000"},
    {.scope = "queue-kept", .condition = "nobody purges or recreates the queue"},
    {0},
};

static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    (void)reader;
    hosted_model_set(model, "queue", model->destinations);
    model->release_max = DAYS(10);
    return ERR_OK;
}

const struct hosted_service hosted_cloudtasks = {
    .destination_form = "projects/PROJECT/locations/LOCATION/queues/QUEUE",
    .rules = rules,
    .timeout_default = SECONDS(30), /* a longer deadline is refused (CT-29) */
    .rejects_rows = true,
    .missing_or_null = "model.queue_state=missing",
    .prepare = prepare,
};
