/* The server without its sockets: verdicts, faults, the control endpoint and histories, with a
 * Cloud Tasks client that is expected to deliver the records "a" and "b".
 *
 * link: product
 */
#include "sim/os/words.h"
#include "sim/serve/history.h"
#include "sim/serve/verdict.h"
#include "sinks/base/test.h"
#include "sinks/port/cloudtasks.h"

#include <stdlib.h>

#define LOCATION "projects/p/locations/l"
#define QUEUE    LOCATION "/queues/q"
#define EXPECTED "{\"id\": \"a\"}\n{\"id\": \"b\"}\n"
#define PENDING  UINT32_MAX

struct client {
    struct peer peer; /* first */
    json_t *settings;
    struct backend *backend;
    struct text_pool texts;
    FILE *history;
    char *recorded;
    size_t recorded_size;
    nanos now;
    uint64_t call;
    uint32_t code; /* of the last response */
    const char *text;
};

static void on_message(struct peer *peer, struct bytes message)
{
    (void)message;
    assert_int_equal(((struct client *)peer)->code, PENDING);
}

static void on_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    struct client *client = (struct client *)peer;
    on_message(peer, details);
    client->code = code;
    client->text = text_copy(&client->texts, text);
}

static void feed(struct client *client, enum input_kind kind, struct bytes data)
{
    if (kind == INPUT_OPEN || kind == INPUT_HTTP) {
        client->call++;
        client->code = PENDING;
    }
    client->now += MS(1);
    const struct input input = {.kind = (uint8_t)kind,
                                .time = client->now,
                                .call = client->call,
                                .data = data,
                                .peer_or_null = &client->peer};
    history_record(client->history, client->backend, &input);
}

static uint32_t call(struct client *client, const struct port_method *method, const void *request)
{
    feed(client,
         INPUT_OPEN,
         bytes_of_text(
             text_format(&client->texts, "/google.cloud.tasks.v2.CloudTasks/%s", method->name)));
    feed(client, INPUT_MESSAGE, service_encode(&client->texts, method->request, request));
    feed(client, INPUT_HALF_CLOSE, (struct bytes){0});
    while (client->code == PENDING && !client->backend->is_over_limit) {
        client->now = backend_next_due(client->backend);
        assert_true(client->now < HOURS(1));
        feed(client, INPUT_TICK, (struct bytes){0});
    }
    return client->code;
}

static void create_queue(struct client *client, const char *name)
{
    const struct cloudtasks_create_queue_request request = {
        .parent = BYTES_LITERAL(LOCATION),
        .queue = &(struct cloudtasks_queue){.name = bytes_of_text(name)}};
    assert_int_equal(call(client, &cloudtasks_create_queue_method, &request), PORT_OK);
}

static uint32_t create_task(struct client *client, const char *queue, const char *name, char id)
{
    const struct cloudtasks_http_request http = {
        .url = BYTES_LITERAL("https://example.com/"),
        .body = bytes_of_text(text_format(&client->texts, "{\"id\": \"%c\"}", id))};
    const struct cloudtasks_task task = {.name = bytes_of_text(name), .http_request = &http};
    return call(
        client,
        &cloudtasks_create_task_method,
        &(struct cloudtasks_create_task_request){.parent = bytes_of_text(queue), .task = &task});
}

/* One unnamed task per letter, whatever the responses. */
static void deliver(struct client *client, const char *ids)
{
    for (; *ids != '\0'; ids++) {
        (void)create_task(client, QUEUE, "", *ids);
    }
}

static uint32_t control(struct client *client, const char *action, const char *body)
{
    feed(client,
         INPUT_HTTP,
         bytes_of_text(text_format(&client->texts, "POST\n/sinkproof/%s\n\n%s", action, body)));
    return client->code;
}

/* With one setting beside --key id --guarantee exactly-once. */
static void start(struct client *client, const char *key, const char *value, const char *expected)
{
    *client = (struct client){.peer = {.message = on_message, .end = on_end}};
    client->settings = json_pack(
        "{s:{},s:s,s:s,s:s}", "scenario", "key", "id", "guarantee", "exactly-once", key, value);
    client->backend = backend_create(
        client->settings, "test", expected[0] == '\0' ? NULL : "expected", bytes_of_text(expected));
    client->history = open_memstream(&client->recorded, &client->recorded_size);
    assert_non_null(client->backend);
    history_write_start(client->history, client->settings, bytes_of_text(expected));
    create_queue(client, QUEUE);
}

/* Replay the start of the history. The verdict is inconclusive unless that succeeds. */
static enum err replay(struct client *client, size_t size, struct served_verdict *verdict)
{
    struct history_reader reader = {.file = fmemopen(client->recorded, size, "rb")};
    json_t *settings = NULL;
    struct bytes expected = {0};
    *verdict = (struct served_verdict){.verdict = REPORT_INCONCLUSIVE, .message = ""};
    enum err err = history_read_start(&reader, &settings, &expected);
    if (err == ERR_OK) {
        struct backend *backend =
            backend_create(settings, "test", expected.size == 0 ? NULL : "expected", expected);
        assert_non_null(backend);
        err = history_replay(&reader, backend);
        if (err == ERR_OK) {
            *verdict = verdict_judge(backend, backend->unfinished_or_null, &client->texts);
        }
        backend_destroy(backend);
    }
    json_decref(settings);
    buffer_fini(&reader.data);
    (void)fclose(reader.file);
    return err;
}

static void stop(struct client *client)
{
    backend_destroy(client->backend);
    json_decref(client->settings);
    (void)fclose(client->history);
    free(client->recorded);
    text_pool_fini(&client->texts);
}

/* End the run. Its history must give the same responses and verdict. */
static void
finish(struct client *client, const char *unfinished, enum report_verdict wanted, const char *part)
{
    feed(client, INPUT_END, bytes_of_text(unfinished));
    const struct served_verdict verdict =
        verdict_judge(client->backend, client->backend->unfinished_or_null, &client->texts);
    if (verdict.verdict != wanted || strstr(verdict.message, part) == NULL) {
        fail_msg("%s: \"%s\"; wanted \"%s\"",
                 report_verdict_name(verdict.verdict),
                 verdict.message,
                 part);
    }
    struct served_verdict replayed;
    assert_int_equal(fflush(client->history), 0);
    assert_int_equal(replay(client, client->recorded_size, &replayed), ERR_OK);
    assert_true(replayed.verdict == verdict.verdict && replayed.digest == verdict.digest);
    assert_string_equal(replayed.message, verdict.message);
    stop(client);
}

static void the_verdict_follows_what_was_stored(void **state)
{
    (void)state;
    static const struct {
        const char *key;
        const char *value;
        const char *delivered;
        enum report_verdict verdict;
        const char *part;
    } cases[] = {
        {"faults", "none", "ab", REPORT_NO_VIOLATION, ""},
        {"faults", "none", "a", REPORT_FAILS, "data loss: record \"b\""},
        {"faults", "none", "abc", REPORT_FAILS, "unexpected data: record \"c\""},
        {"guarantee", "at-least-once", "aab", REPORT_NO_VIOLATION, ""},
        {"faults", "CreateTask#2=request_lost", "ab", REPORT_FAILS, "data loss: record \"b\""},
        {"faults", "CreateTask#2=request_lost", "abb", REPORT_NO_VIOLATION, ""},
        {"faults", "CreateTask#2=answer_lost", "abb", REPORT_FAILS, "duplicate: record \"b\""},
        {"faults", "CreateTask#2=applied_later", "abb", REPORT_FAILS, "duplicate: record \"b\""},
        {"faults", "CreateTask#3=answer_lost", "ab", REPORT_INCONCLUSIVE, "never fired"},
        {"faults", "none", "", REPORT_FAILS, "data loss: record \"a\""},
        {"destination", QUEUE, "ab", REPORT_NO_VIOLATION, ""},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct client client;
        start(&client, cases[i].key, cases[i].value, EXPECTED);
        deliver(&client, cases[i].delivered);
        finish(&client, "", cases[i].verdict, cases[i].part);
    }
}

static void missing_evidence_is_never_a_pass(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "none", "");
    deliver(&client, "ab");
    finish(&client, "", REPORT_INCONCLUSIVE, "data loss was not judged");

    start(&client, "key", "other", "{\"other\": 1}");
    deliver(&client, "ab");
    finish(&client, "", REPORT_INCONCLUSIVE, "check --key");

    start(&client, "faults", "none", EXPECTED);
    deliver(&client, "a");
    finish(&client, "the command crashed", REPORT_INCONCLUSIVE, "crashed");

    start(&client, "seed", "1", EXPECTED);
    assert_int_equal(control(&client, "heal", ""), 200);
    deliver(&client, "ab");
    finish(&client, "", REPORT_INCONCLUSIVE, "no fault fired");

    start(&client, "max-memory", "1", EXPECTED);
    for (uint32_t i = 0; i < 100000 && !client.backend->is_over_limit; i++) {
        deliver(&client, "a");
    }
    finish(&client, "", REPORT_INCONCLUSIVE, "--max-memory is 1");
}

static void the_control_endpoint_supplies_faults_time_and_evidence(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "none", "");
    assert_int_equal(control(&client, "faults", "{\"faults\": \"CreateTask=refused_unavailable\"}"),
                     200);
    assert_int_equal(create_task(&client, QUEUE, "", 'a'), PORT_UNAVAILABLE);
    deliver(&client, "a");
    assert_int_equal(control(&client, "status", ""), 200);
    assert_non_null(strstr(client.text, "#1=refused_unavailable"));
    assert_int_equal(control(&client, "expect", EXPECTED), 200);
    assert_int_equal(control(&client, "dropped", "{\"keys\": [\"b\"]}"), 200);
    finish(&client, "", REPORT_NO_VIOLATION, "");

    start(&client, "faults", "none", EXPECTED);
    assert_int_equal(create_task(&client, QUEUE, QUEUE "/tasks/t", 'a'), PORT_OK);
    assert_int_equal(create_task(&client, QUEUE, QUEUE "/tasks/t", 'a'), PORT_ALREADY_EXISTS);
    assert_int_equal(control(&client, "advance", "{\"by\": \"240h\"}"), 200);
    assert_int_equal(create_task(&client, QUEUE, QUEUE "/tasks/t", 'a'), PORT_OK);
    finish(&client, "", REPORT_FAILS, "duplicate: record \"a\"");

    start(&client, "guarantee", "at-least-once", EXPECTED);
    deliver(&client, "a");
    assert_int_equal(control(&client, "checkpoint", "{\"records\": 2}"), 200);
    deliver(&client, "b");
    finish(&client, "", REPORT_FAILS, "record \"b\"");
}

static void a_bad_control_request_spoils_the_pass(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"faults", "{\"faults\": \"CreateTask=melted\"}", "melted"},
        {"faults", "{", "expected"},
        {"advance", "{\"by\": \"100000h\"}", "ten years"},
        {"checkpoint", "{\"records\": 3}", "0 to 2"},
        {"checkpoint", "{\"records\": 1, \"keys\": []}", "more than one field"},
        {"dropped", "{\"keys\": [\"a\", \"z\"]}", "keys[1]"},
        {"expect", "{\"id\": \"c\"}\n{", "body"},
        {"reboot", "", "no such action"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct client client;
        start(&client, "faults", "none", EXPECTED);
        assert_int_equal(control(&client, cases[i][0], cases[i][1]), 400);
        assert_non_null(strstr(client.text, cases[i][2]));
        deliver(&client, "ab");
        finish(&client, "", REPORT_INCONCLUSIVE, "control endpoint was refused");
    }
}

/* A bit for each of 64 calls to one queue that failed. */
static uint64_t failures(const char *seed, bool beside_other_traffic)
{
    struct client client;
    uint64_t failed = 0;
    start(&client, "seed", seed, "");
    create_queue(&client, QUEUE "2");
    for (uint32_t i = 0; i < 64; i++) {
        if (beside_other_traffic && i % 3 == 0) {
            (void)create_task(&client, QUEUE "2", "", 'b');
        }
        failed = failed << 1 | (create_task(&client, QUEUE, "", (char)('a' + i % 26)) != PORT_OK);
    }
    stop(&client);
    return failed;
}

static void other_destinations_do_not_move_seeded_faults(void **state)
{
    (void)state;
    const uint64_t alone = failures("5", false);
    assert_int_not_equal(alone, 0);
    assert_int_equal(failures("5", true), alone);
    assert_int_not_equal(failures("25", false), alone);
}

static void a_cut_history_is_inconclusive_and_a_damaged_one_refused(void **state)
{
    (void)state;
    struct client client;
    struct served_verdict verdict;
    start(&client, "faults", "none", EXPECTED);
    assert_int_equal(fflush(client.history), 0);
    const size_t started = client.recorded_size;
    deliver(&client, "ab");
    feed(&client, INPUT_END, (struct bytes){0});
    assert_int_equal(fflush(client.history), 0);
    for (size_t at = 1; at < client.recorded_size; at += 3) {
        const enum err err = replay(&client, at, &verdict);
        assert_true(err == ERR_OK || at < started);
        assert_int_equal(verdict.verdict, REPORT_INCONCLUSIVE);
        client.recorded[at] ^= 1;
        assert_int_not_equal(replay(&client, client.recorded_size, &verdict), ERR_OK);
        client.recorded[at] ^= 1;
    }
    stop(&client);
}

/* Records a run under a fault, but leaves the fault out of the history. To the replay that is a
 * model which has been corrected since. */
static struct served_verdict
replay_without(struct client *client, const char *fault, char version, const char *ids)
{
    start(client, "faults", "none", EXPECTED);
    assert_null(fault_plan_script(&client->backend->plan, &client->texts, bytes_of_text(fault)));
    (void)call(client,
               &cloudtasks_get_queue_method,
               &(struct cloudtasks_get_queue_request){.name = BYTES_LITERAL(QUEUE)});
    deliver(client, ids);
    feed(client, INPUT_END, (struct bytes){0});
    assert_int_equal(fflush(client->history), 0);
    client->recorded[strlen("sinkproof history ")] = version;
    struct served_verdict verdict;
    assert_int_equal(replay(client, client->recorded_size, &verdict), ERR_OK);
    return verdict;
}

static void another_response_is_noted_unless_other_rows_may_be_stored(void **state)
{
    (void)state;
    for (int version = '2'; version <= '3'; version++) {
        struct client client;
        struct served_verdict verdict =
            replay_without(&client, "GetQueue=refused_unavailable", (char)version, "ab");
        assert_int_equal(verdict.verdict, REPORT_NO_VIOLATION);
        assert_string_equal(
            verdict.notes.items[0],
            "a response to GetQueue differs from the one that the client got, which had status 14");
        stop(&client);
        /* Unguarded, the replay would hide the loss in the first run, and blame the retry in the second. */
        for (uint32_t retries = 0; retries < 2; retries++) {
            verdict = replay_without(
                &client, "CreateTask=refused_unavailable", (char)version, retries ? "aab" : "ab");
            assert_int_equal(verdict.verdict, REPORT_INCONCLUSIVE);
            assert_non_null(strstr(verdict.message, "the number of stored rows may differ"));
            stop(&client);
        }
    }
}

static void a_history_holds_the_responses(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "none", EXPECTED);
    assert_int_equal(create_task(&client, QUEUE "-missing", "", 'a'), PORT_NOT_FOUND);
    assert_int_equal(fflush(client.history), 0);
    const struct bytes recorded = {(const uint8_t *)client.recorded, client.recorded_size};
    assert_true(words_find(recorded, bytes_of_text(client.text), 1) < recorded.size);
    assert_non_null(strstr(client.text, "queue"));
    stop(&client);
}

TEST_MAIN(backend,
          TEST(the_verdict_follows_what_was_stored),
          TEST(missing_evidence_is_never_a_pass),
          TEST(the_control_endpoint_supplies_faults_time_and_evidence),
          TEST(a_bad_control_request_spoils_the_pass),
          TEST(other_destinations_do_not_move_seeded_faults),
          TEST(a_cut_history_is_inconclusive_and_a_damaged_one_refused),
          TEST(another_response_is_noted_unless_other_rows_may_be_stored),
          TEST(a_history_holds_the_responses))
