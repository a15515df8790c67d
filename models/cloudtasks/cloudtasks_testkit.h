/* How the tests of the Cloud Tasks model speak to it. */
#ifndef MODELS_CLOUDTASKS_CLOUDTASKS_TESTKIT_H
#define MODELS_CLOUDTASKS_CLOUDTASKS_TESTKIT_H

#include "models/clause_testkit.h"
#include "models/cloudtasks/cloudtasks.h"
#include "models/cloudtasks/state.h"
#include "models/model_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/cloudtasks.h"

#define LOCATION "projects/p/locations/l"
#define QUEUE    LOCATION "/queues/q"
#define TASK_A   QUEUE "/tasks/a"
#define TASK_B   QUEUE "/tasks/b"
#define ANY      TESTKIT_ANY_CODE

static inline struct testkit *open_kit(enum profile profile)
{
    return testkit_open(&cloudtasks_model, profile);
}

/* A model with default options under the documented profile. */
static inline struct testkit *start(void)
{
    struct testkit *kit = open_kit(PROFILE_DOCUMENTED);
    testkit_init(kit);
    return kit;
}

static inline struct testkit *start_with(const char *key, uint64_t number)
{
    struct testkit *kit = open_kit(PROFILE_DOCUMENTED);
    testkit_option(kit, key, number);
    testkit_init(kit);
    return kit;
}

/* A model where an outcome of a site is pinned. */
static inline struct testkit *start_pinned(const char *site, const char *outcome)
{
    struct testkit *kit = open_kit(PROFILE_DOCUMENTED);
    (void)testkit_pin(kit, site, outcome);
    testkit_init(kit);
    return kit;
}

static const struct cloudtasks_http_request http_default = {
    .url = {(const uint8_t *)"https://example.com/x", 21},
    .http_method = CLOUDTASKS_POST,
    .body = {(const uint8_t *)"body", 4},
};

static inline enum port_code create_task(struct testkit *kit, const struct cloudtasks_task *task)
{
    const struct cloudtasks_create_task_request request = {
        .parent = BYTES_LITERAL(QUEUE),
        .task = task,
    };
    return testkit_call(kit, &cloudtasks_create_task_method, &request);
}

/* Create a task with a name ("" is none) and a body. */
static inline enum port_code create_body(struct testkit *kit, const char *name, const char *body)
{
    struct cloudtasks_http_request http = http_default;
    http.body = bytes_of_text(body);
    const struct cloudtasks_task task = {.name = bytes_of_text(name), .http_request = &http};
    return create_task(kit, &task);
}

static inline enum port_code create(struct testkit *kit, const char *name)
{
    return create_body(kit, name, "body");
}

static inline enum port_code create_http(struct testkit *kit,
                                         const struct cloudtasks_http_request *http)
{
    const struct cloudtasks_task task = {.http_request = http};
    return create_task(kit, &task);
}

static inline enum port_code get(struct testkit *kit, const char *name)
{
    const struct cloudtasks_get_task_request request = {.name = bytes_of_text(name)};
    return testkit_call(kit, &cloudtasks_get_task_method, &request);
}

static inline enum port_code delete_task(struct testkit *kit, const char *name)
{
    const struct cloudtasks_delete_task_request request = {.name = bytes_of_text(name)};
    return testkit_call(kit, &cloudtasks_delete_task_method, &request);
}

static inline enum port_code run(struct testkit *kit, const char *name)
{
    const struct cloudtasks_run_task_request request = {.name = bytes_of_text(name)};
    return testkit_call(kit, &cloudtasks_run_task_method, &request);
}

static inline enum port_code get_queue(struct testkit *kit)
{
    const struct cloudtasks_get_queue_request request = {.name = BYTES_LITERAL(QUEUE)};
    return testkit_call(kit, &cloudtasks_get_queue_method, &request);
}

static inline enum port_code pause_queue(struct testkit *kit)
{
    const struct cloudtasks_pause_queue_request request = {.name = BYTES_LITERAL(QUEUE)};
    return testkit_call(kit, &cloudtasks_pause_queue_method, &request);
}

static inline enum port_code resume_queue(struct testkit *kit)
{
    const struct cloudtasks_resume_queue_request request = {.name = BYTES_LITERAL(QUEUE)};
    return testkit_call(kit, &cloudtasks_resume_queue_method, &request);
}

static inline enum port_code purge_queue(struct testkit *kit)
{
    const struct cloudtasks_purge_queue_request request = {.name = BYTES_LITERAL(QUEUE)};
    return testkit_call(kit, &cloudtasks_purge_queue_method, &request);
}

static inline enum port_code delete_queue(struct testkit *kit)
{
    const struct cloudtasks_delete_queue_request request = {.name = BYTES_LITERAL(QUEUE)};
    return testkit_call(kit, &cloudtasks_delete_queue_method, &request);
}

static inline enum port_code create_queue_ttl(struct testkit *kit, int64_t ttl_seconds)
{
    const struct cloudtasks_duration ttl = {.seconds = ttl_seconds};
    const struct cloudtasks_queue queue = {
        .name = BYTES_LITERAL(QUEUE),
        .tombstone_ttl = ttl_seconds == 0 ? NULL : &ttl,
    };
    const struct cloudtasks_create_queue_request request = {
        .parent = BYTES_LITERAL(LOCATION),
        .queue = &queue,
    };
    return testkit_call(kit, &cloudtasks_create_queue_method, &request);
}

static inline enum port_code create_queue(struct testkit *kit)
{
    return create_queue_ttl(kit, 0);
}

static inline uint32_t created(const struct testkit *kit)
{
    return testkit_count(kit, WORLD_CREATED, ANY);
}

static inline uint32_t handled(const struct testkit *kit)
{
    return testkit_count(kit, WORLD_VISIBLE, CLOUDTASKS_READER_HANDLER);
}

static inline uint32_t removed(const struct testkit *kit, enum cloudtasks_cause cause)
{
    return testkit_count(kit, WORLD_REMOVED, (uint32_t)cause);
}

static inline const struct cloudtasks_task *task_answer(const struct testkit *kit)
{
    assert_non_null(kit->payload);
    return kit->payload;
}

static inline const struct cloudtasks_queue *queue_answer(const struct testkit *kit)
{
    assert_non_null(kit->payload);
    return kit->payload;
}

/* Create a task and let the handler do it: its name is remembered from the returned instant on. */
static inline nanos create_and_execute(struct testkit *kit, const char *name)
{
    assert_int_equal(create(kit, name), PORT_OK);
    testkit_run_for(kit, SECONDS(1));
    const struct journal_entry *entry = testkit_last(kit, WORLD_REMOVED);
    assert_int_equal(entry->code, CAUSE_EXECUTED);
    return entry->time;
}

static inline enum port_code create_issued(struct testkit *kit, const char *name, nanos issued)
{
    const struct cloudtasks_task task = {
        .name = bytes_of_text(name),
        .http_request = &http_default,
    };
    const struct cloudtasks_create_task_request request = {
        .parent = BYTES_LITERAL(QUEUE),
        .task = &task,
    };
    return testkit_call_issued(kit, &cloudtasks_create_task_method, &request, issued);
}

static inline enum port_code
create_deadline(struct testkit *kit, int64_t seconds, uint32_t rest, bool app_engine)
{
    const struct cloudtasks_duration deadline = {seconds, rest};
    const struct cloudtasks_app_engine_http_request app = {.relative_uri = BYTES_LITERAL("/x")};
    const struct cloudtasks_task task = {
        .http_request = app_engine ? NULL : &http_default,
        .app_engine_http_request = app_engine ? &app : NULL,
        .dispatch_deadline = &deadline,
    };
    return create_task(kit, &task);
}

#endif
