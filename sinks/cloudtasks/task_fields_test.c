/* Every Cloud Tasks sink sends the user's task as it was serialized, with its OIDC token and with
 * fields that the tables do not know.
 * link: product sinks/host_testkit sinks/cloudtasks/user_testkit
 */
#include "sinks/cloudtasks/committer.h"
#include "sinks/cloudtasks/eager_writer.h"
#include "sinks/cloudtasks/staged_writer.h"
#include "sinks/cloudtasks/user_testkit.h"
#include "sinks/host_testkit.h"
#include "sinks/port/cloudtasks.h"

#include <stdlib.h>

/* Written out, so that it does not depend on our encoder. Each message ends in an unknown field 99. */
#define OIDC_TOKEN "\x0a\x0dt@example.com\x12\x04shop\x98\x06\x01"
#define HTTP_REQUEST                                                                               \
    "\x0a\x14https://example.com/\x10\x01\x22\x01v\x32\x18" OIDC_TOKEN "\x9a\x06\x02hi"
#define TASK "\x1a\x3a" HTTP_REQUEST "\x9d\x06wxyz"

static enum sink_user_result serialize(void *context,
                                       const struct sink_record *record,
                                       struct bytes destination,
                                       struct bytes *payload)
{
    (void)context;
    (void)record;
    (void)destination;
    *payload = BYTES_LITERAL(TASK);
    return SINK_USER_OK;
}

static struct test_user *create_user(bool has_ids)
{
    struct test_user *user = malloc(sizeof(*user));
    assert_non_null(user);
    test_user_init(user, has_ids);
    user->user.serialize = serialize;
    user->options[CLOUDTASKS_OPTION_VERIFY_QUEUE_RETENTION].number = 0;
    return user;
}

static void start(struct host *host, const struct sink_half *half, const struct test_user *user)
{
    *host = (struct host){0};
    assert_int_equal(host_init(host, half, &user->env), ERR_OK);
    host_open(host);
}

/* The queue and the task's name come first in the request. */
static void assert_task_sent(const struct host *host)
{
    const struct bytes task = BYTES_LITERAL(TASK);
    assert_int_equal(host->send_count, 1);
    const struct host_send *send = host->sends;
    assert_ptr_equal(send->method, &cloudtasks_create_task_method);
    assert_true(send->size > task.size);
    assert_memory_equal(send->bytes + send->size - task.size, task.data, task.size);
}

static void the_eager_writers_keep_every_field(void **state)
{
    (void)state;
    for (int named = 0; named <= 1; named++) {
        struct test_user *user = create_user(named);
        struct host host;
        start(&host, named ? &cloudtasks_eager_named_half : &cloudtasks_eager_unnamed_half, user);
        host_record(&host, 1, "k", "v");
        assert_task_sent(&host);
        host_fini(&host);
        free(user);
    }
}

static void a_committable_keeps_every_field(void **state)
{
    (void)state;
    struct test_user *user = create_user(true);
    struct host host;
    start(&host, &cloudtasks_staged_writer_half, user);
    host_record(&host, 1, "k", "v");
    host_barrier(&host, 1);
    assert_non_null(host.committables);
    struct sink_commit_request request = host_keep(host.committables);
    host_fini(&host);

    start(&host, &cloudtasks_committer_half, user);
    host_commit(&host, &request, 1);
    assert_task_sent(&host);
    host_fini(&host);
    host_forget(&request);
    free(user);
}

TEST_MAIN(task_fields,
          TEST(the_eager_writers_keep_every_field),
          TEST(a_committable_keeps_every_field))
