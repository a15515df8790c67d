/* What the simulation cannot judge of the two-phase commit sinks: their messages, the periodic
 * scan, and responses that the models do not give.
 *
 * link: product sinks/host_testkit sinks/generic/user_testkit
 */
#include "sinks/base/digest.h"
#include "sinks/generic/two_phase/broker.h"
#include "sinks/generic/two_phase/database.h"
#include "sinks/generic/two_phase/files.h"
#include "sinks/generic/user_testkit.h"

static void start(struct host *host, struct generic_user *user, const struct sink_half *half)
{
    *host = (struct host){0};
    user->env.attempt = 2;
    assert_int_equal(host_init(host, half, &user->env), ERR_OK);
    host_open(host);
}

/* The index of the last request, which must be of this method. */
static uint32_t last(const struct host *host, const struct port_method *method)
{
    assert_true(host->send_count > 0);
    assert_string_equal(host->sends[host->send_count - 1].method->name, method->name);
    return host->send_count - 1;
}

/* A definite error; host_answer_code leaves the outcome unknown. */
static void
fail_last(struct host *host, const struct port_method *method, enum port_code code, uint16_t reason)
{
    struct host_send *send = &host->sends[last(host, method)];
    struct sink_event event = {.kind = SINK_EVENT_ANSWER};
    event.u.answer = (struct port_answer){.request = send->number,
                                          .kind = PORT_ANSWER,
                                          .outcome = PORT_OUTCOME_ERROR,
                                          .method = method,
                                          .status = port_status_grpc(code)};
    event.u.answer.status.causes[0].reason = reason;
    send->done = true;
    host_step(host, &event);
}

static void find_orphan(struct host *host, const struct generic_user *user)
{
    const struct two_phase_id id = {digest_bytes(user->env.job_id), .attempt = 1, .parallelism = 1};
    uint8_t text[TWO_PHASE_NAME_MAX];
    struct byte_writer name;
    byte_writer_init(&name, text, sizeof(text));
    two_phase_name_write(BYTES_LITERAL("tx-"), &id, &name);
    const struct bytes xids[] = {BYTES_LITERAL("tx-of-somebody-else"), byte_writer_view(&name)};
    host_answer_ok(
        host, last(host, &database_recover_method), &(struct database_recover_response){{xids, 2}});
}

static void a_later_barrier_aborts_what_a_zombie_prepared(void **state)
{
    (void)state;
    struct host host;
    struct generic_user user;
    generic_user_init(&user, &database_two_phase);
    start(&host, &user, database_two_phase.writer);
    host_answer_ok(&host, 0, &(struct database_recover_response){0});
    host_barrier(&host, 1);
    assert_int_equal(host.send_count, 1);
    host.now.monotonic += MINUTES(1);
    host_barrier(&host, 2);
    find_orphan(&host, &user);
    fail_last(&host, &database_rollback_method, PORT_FAILED_PRECONDITION, DATABASE_XA_HEURRB);
    host_answer_ok(&host, last(&host, &database_forget_method), NULL);
    assert_int_equal(host.metrics[TWO_PHASE_LEFTOVERS_ABORTED], 1);
    assert_int_equal(host.counts[SINK_EFFECT_BARRIER_DONE], 2);
    assert_int_equal(host.counts[SINK_EFFECT_COMMITTABLES], 0);
    host_fini(&host);
}

static void a_heuristically_committed_orphan_fails_the_job(void **state)
{
    (void)state;
    struct host host;
    struct generic_user user;
    generic_user_init(&user, &database_two_phase);
    start(&host, &user, database_two_phase.writer);
    find_orphan(&host, &user);
    fail_last(&host, &database_rollback_method, PORT_FAILED_PRECONDITION, DATABASE_XA_HEURCOM);
    host_assert_failed(&host, SINK_REASON_SERVICE, "Rollback failed with XA_HEURCOM");
    host_fini(&host);
}

static void init_producer_id_is_retried_under_a_new_id(void **state)
{
    (void)state;
    struct host host;
    struct generic_user user;
    generic_user_init(&user, &broker_two_phase);
    start(&host, &user, broker_two_phase.writer);
    host_answer_ok(&host, 0, &(struct broker_list_response){0});
    host_record(&host, 1, "", "\x12\x01v");
    host_barrier(&host, 1);
    host_answer_code(&host, last(&host, &broker_init_method), PORT_DEADLINE_EXCEEDED);
    host_fire(&host);
    assert_int_equal(last(&host, &broker_init_method), 2);
    assert_true(host.sends[1].digest != host.sends[2].digest);
    fail_last(
        &host, &broker_init_method, PORT_INVALID_ARGUMENT, BROKER_INVALID_TRANSACTION_TIMEOUT);
    host_assert_failed(&host, SINK_REASON_CONFIG, "transaction_timeout is 900000 ms");
    host_fini(&host);
}

/* The final file exists, but is shorter than the committable says. */
static void a_loss_is_reported_with_its_extent_or_skipped(void **state)
{
    (void)state;
    uint8_t memory[TWO_PHASE_FRAME_MAX];
    struct byte_writer frame;
    byte_writer_init(&frame, memory, sizeof(memory));
    (void)two_phase_transaction_encode(
        &(struct two_phase_transaction){BYTES_LITERAL("out/.a"), .records = 3}, &frame);
    const struct sink_commit_request request = {.data = byte_writer_view(&frame)};
    for (uint32_t skip = 0; skip < 2; skip++) {
        struct host host;
        struct generic_user user;
        generic_user_init(&user, &files_manifest);
        user.options[TWO_PHASE_SKIP_LOST].number = skip;
        start(&host, &user, files_manifest.committer_or_null);
        host_commit(&host, &request, 1);
        fail_last(&host, &files_rename_method, PORT_ALREADY_EXISTS, 0);
        host_answer_ok(&host, last(&host, &files_stat_method), &(struct files_stat_response){2});
        assert_int_equal(host.metrics[TWO_PHASE_RECORDS_LOST], 3);
        assert_int_equal(host.counts[SINK_EFFECT_COMMIT_RETURNED], skip);
        if (skip == 1) {
            assert_int_equal(host_effect(&host, SINK_EFFECT_SIGNAL, 0)->u.signal.how,
                             SINK_SIGNAL_FAILED_KNOWN);
        } else {
            host_assert_failed(&host, SINK_REASON_EXPIRED, "out/.a with 3 record(s)");
        }
        host_fini(&host);
    }
}

/* Such a prefix would hide the final files from their readers. */
static void a_hiding_prefix_is_refused(void **state)
{
    (void)state;
    static const char *const prefixes[] = {"fine", "", ".a", "_a", "a/b"};
    for (size_t i = 0; i < ARRAY_COUNT(prefixes); i++) {
        struct generic_user user;
        uint8_t text[256];
        struct byte_writer message;
        byte_writer_init(&message, text, sizeof(text));
        generic_user_init(&user, &files_two_phase);
        user.options[TWO_PHASE_PREFIX].text = bytes_of_text(prefixes[i]);
        assert_int_equal(files_two_phase.validate(user.options, &user.job, &message),
                         i == 0 ? ERR_OK : ERR_INVALID);
    }
}

TEST_MAIN(two_phase,
          TEST(a_later_barrier_aborts_what_a_zombie_prepared),
          TEST(a_heuristically_committed_orphan_fails_the_job),
          TEST(init_producer_id_is_retried_under_a_new_id),
          TEST(a_loss_is_reported_with_its_extent_or_skipped),
          TEST(a_hiding_prefix_is_refused))
