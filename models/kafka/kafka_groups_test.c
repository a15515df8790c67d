/* Consumer groups and their offsets. tools/interop/two_phase/groups.py compares them with a broker.
 *
 * link: product models/clause_testkit models/model_testkit
 */
#include "models/kafka/kafka_groups.h"

#include "models/clause_testkit.h"
#include "models/kafka/kafka_reads.h"
#include "models/model_testkit.h"
#include "sinks/base/test.h"

#include <string.h>

#define WAITS UINT32_MAX

/* A consumer's requests have its index plus one as their ticket. */
struct consumer {
    struct kafka_group_request request;
    uint32_t error;
    const struct kafka_group_response *response;
};

struct fixture {
    struct testkit *kit;
    struct kafka_groups *groups;
    struct consumer consumers[3];
};

static void receive(void *context,
                    uint64_t request,
                    enum broker_error error,
                    const struct kafka_group_response *response_or_null)
{
    struct fixture *f = context;
    struct consumer *consumer = &f->consumers[request - 1];
    assert_int_equal(consumer->error, WAITS);
    consumer->error = error;
    if (response_or_null != NULL) {
        consumer->response = scratch_keep_message(
            &f->groups->scratch, &kafka_group_response_message, response_or_null);
        if (consumer->response->member_id.size > 0) {
            consumer->request.member_id = consumer->response->member_id;
            consumer->request.generation = consumer->response->generation;
        }
    }
}

static void open_fixture(struct fixture *f)
{
    *f = (struct fixture){.kit = testkit_open(&kafka_model, PROFILE_DOCUMENTED)};
    testkit_init(f->kit);
    f->groups = &((struct kafka *)f->kit->state)->groups;
    f->groups->context = f;
    f->groups->respond = receive;
    for (size_t i = 0; i < ARRAY_COUNT(f->consumers); i++) {
        f->consumers[i].request =
            (struct kafka_group_request){.group = BYTES_LITERAL("g"),
                                         .generation = -1,
                                         .session_timeout_ms = 10000,
                                         .rebalance_timeout_ms = 30000,
                                         .protocol_type = BYTES_LITERAL("consumer")};
    }
}

static uint32_t join(struct fixture *f, uint32_t index)
{
    struct kafka_group_request request = f->consumers[index].request;
    request.entries = (struct port_list){
        (const void *[]){&(struct kafka_group_entry){.name = BYTES_LITERAL("range")}}, 1};
    f->consumers[index].error = WAITS;
    const enum broker_error error = kafka_groups_join(f->groups, index + 1, &request);
    return error != BROKER_NONE ? error : f->consumers[index].error;
}

/* The leader gives everything to the first consumer. */
static uint32_t synchronize(struct fixture *f, uint32_t index)
{
    const struct kafka_group_entry all = {.name = f->consumers[0].request.member_id,
                                          .data = BYTES_LITERAL("all")};
    struct kafka_group_request request = f->consumers[index].request;
    request.entries = (struct port_list){(const void *[]){&all}, 1};
    f->consumers[index].error = WAITS;
    const enum broker_error error = kafka_groups_sync(f->groups, index + 1, &request);
    return error != BROKER_NONE ? error : f->consumers[index].error;
}

static uint32_t
call(struct fixture *f, uint32_t index, const struct port_method *method, int64_t offset)
{
    const struct kafka_partition partition = {.topic = BYTES_LITERAL("t"), .offset = offset};
    struct kafka_group_request request = f->consumers[index].request;
    request.partitions = (struct port_list){(const void *[]){&partition}, 1};
    return testkit_call(f->kit, method, &request) == PORT_OK ? BROKER_NONE
                                                             : f->kit->status.causes[0].reason;
}

static int64_t committed(struct fixture *f)
{
    assert_int_equal(call(f, 2, &kafka_committed_method, 0), BROKER_NONE);
    const struct kafka_results *results = f->kit->payload;
    return ((const struct kafka_result *)results->partitions.items[0])->offset;
}

static void settle_first(struct fixture *f)
{
    assert_int_equal(join(f, 0), WAITS);
    testkit_run_for(f->kit, MS(2999));
    assert_int_equal(f->consumers[0].error, WAITS);
    testkit_run_for(f->kit, MS(2));
    assert_int_equal(synchronize(f, 0), BROKER_NONE);
    assert_bytes_equal(f->consumers[0].response->assignment, BYTES_LITERAL("all"));
}

static void a_rebalance_waits_for_all_and_fences_old_commits(void **state)
{
    (void)state;
    struct fixture f;
    open_fixture(&f);
    assert_int_equal(committed(&f), -1);
    assert_int_equal(call(&f, 2, &kafka_commit_method, 1), BROKER_NONE);
    settle_first(&f);
    assert_int_equal(call(&f, 2, &kafka_commit_method, 9), BROKER_UNKNOWN_MEMBER_ID);
    assert_int_equal(join(&f, 1), WAITS);
    assert_int_equal(call(&f, 0, &kafka_heartbeat_method, 0), BROKER_REBALANCE_IN_PROGRESS);
    assert_int_equal(call(&f, 0, &kafka_commit_method, 2), BROKER_NONE);
    assert_int_equal(join(&f, 0), BROKER_NONE);
    assert_int_equal(f.consumers[0].response->members.count, 2);
    assert_int_equal(f.consumers[1].response->members.count, 0);
    assert_int_equal(call(&f, 0, &kafka_commit_method, 9), BROKER_REBALANCE_IN_PROGRESS);
    assert_int_equal(synchronize(&f, 1), WAITS);
    assert_int_equal(synchronize(&f, 0), BROKER_NONE);
    assert_int_equal(f.consumers[1].error, BROKER_NONE);
    f.consumers[0].request.generation--;
    assert_int_equal(call(&f, 0, &kafka_commit_method, 9), BROKER_ILLEGAL_GENERATION);
    assert_int_equal(committed(&f), 2);
    testkit_close(f.kit);
}

static void a_member_is_removed_after_its_session_or_the_rebalance_timeout(void **state)
{
    (void)state;
    for (uint32_t beats = 0; beats < 2; beats++) {
        struct fixture f;
        open_fixture(&f);
        settle_first(&f);
        assert_int_equal(join(&f, 1), WAITS);
        uint32_t seconds = 0;
        for (; f.consumers[1].error == WAITS && seconds < 99; seconds++) {
            (void)call(&f, beats != 0 ? 0 : 2, &kafka_heartbeat_method, 0);
            testkit_run_for(f.kit, MS(1001));
        }
        assert_int_equal(seconds, beats != 0 ? 30 : 10);
        assert_int_equal(call(&f, 0, &kafka_commit_method, 1), BROKER_UNKNOWN_MEMBER_ID);
        testkit_close(f.kit);
    }
}

static void a_static_member_replaces_its_predecessor(void **state)
{
    (void)state;
    struct fixture f;
    open_fixture(&f);
    f.consumers[0].request.instance_id = f.consumers[1].request.instance_id = BYTES_LITERAL("pod");
    settle_first(&f);
    assert_int_equal(join(&f, 1), BROKER_NONE);
    assert_int_equal(f.consumers[1].request.generation, 1);
    assert_int_equal(synchronize(&f, 1), BROKER_NONE);
    assert_bytes_equal(f.consumers[1].response->assignment, BYTES_LITERAL("all"));
    assert_int_equal(call(&f, 0, &kafka_commit_method, 1), BROKER_FENCED_INSTANCE_ID);
    testkit_close(f.kit);
}

static void a_new_member_may_sort_before_or_after_the_others(void **state)
{
    (void)state;
    for (int is_first = 0; is_first <= 1; is_first++) {
        struct fixture f;
        open_fixture(&f);
        f.groups->has_newcomers_first = is_first != 0;
        settle_first(&f);
        assert_int_equal(join(&f, 1), WAITS);
        assert_int_equal(join(&f, 0), BROKER_NONE);
        const struct bytes old = f.consumers[0].request.member_id;
        const struct bytes new = f.consumers[1].request.member_id;
        assert_int_equal(new.size, old.size);
        assert_int_equal(memcmp(new.data, old.data, old.size) < 0, is_first);
        testkit_close(f.kit);
    }
}

static void a_failed_commit_may_have_been_stored(void **state)
{
    (void)state;
    static const struct {
        const char *outcome;
        uint32_t error;
        int64_t offset;
        uint32_t next_heartbeat;
    } cases[] = {
        {"load_in_progress", BROKER_COORDINATOR_LOAD_IN_PROGRESS, -1, BROKER_NONE},
        {"not_coordinator", BROKER_NOT_COORDINATOR, -1, BROKER_NONE},
        {"not_available_after_write", BROKER_COORDINATOR_NOT_AVAILABLE, 5, BROKER_NONE},
        {"member_expelled", BROKER_UNKNOWN_MEMBER_ID, -1, BROKER_UNKNOWN_MEMBER_ID},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct fixture f;
        open_fixture(&f);
        settle_first(&f);
        (void)testkit_pin(f.kit, "kafka.offsets", cases[i].outcome);
        assert_int_equal(call(&f, 0, &kafka_commit_method, 5), cases[i].error);
        assert_int_equal(committed(&f), cases[i].offset);
        assert_int_equal(call(&f, 0, &kafka_heartbeat_method, 0), cases[i].next_heartbeat);
        testkit_close(f.kit);
    }
}

TEST_MAIN(kafka_groups,
          TEST_CLAUSES("KP-15 KP-17", a_rebalance_waits_for_all_and_fences_old_commits),
          TEST_CLAUSES("KP-16", a_member_is_removed_after_its_session_or_the_rebalance_timeout),
          TEST_CLAUSES("KP-18", a_static_member_replaces_its_predecessor),
          TEST_CLAUSES("KP-25", a_new_member_may_sort_before_or_after_the_others),
          TEST_CLAUSES("KP-19", a_failed_commit_may_have_been_stored))
