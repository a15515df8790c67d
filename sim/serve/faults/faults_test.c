/* What faults do to a client and where searches put them, with a Pub/Sub client over REST that
 * publishes the records 0, 1, 2 and so on, one to a call.
 * link: product
 */
#include "sim/serve/explore.h"
#include "sinks/base/test.h"

#define TOPIC   "projects/p/topics/top"
#define PENDING 0u

struct client {
    struct peer peer; /* first */
    struct backend *backend;
    struct text_pool texts;
    nanos now;
    uint64_t call;
    uint32_t status; /* of the last response */
    const char *body;
};

static void on_end(struct peer *peer, uint32_t status, struct bytes text, struct bytes details)
{
    (void)details;
    struct client *client = (struct client *)peer;
    client->status = status;
    client->body = text_copy(&client->texts, text);
}

static uint32_t await_end(struct client *client)
{
    while (client->status == PENDING) {
        client->now = backend_next_due(client->backend);
        assert_true(client->now < HOURS(1));
        backend_input(client->backend, &(struct input){.time = client->now});
    }
    return client->status;
}

static uint32_t post(struct client *client, const char *path, const char *body)
{
    client->status = PENDING;
    client->peer = (struct peer){.end = on_end};
    client->now += MS(1);
    backend_input(client->backend,
                  &(struct input){.kind = INPUT_HTTP,
                                  .time = client->now,
                                  .call = ++client->call,
                                  .data = bytes_of_text(
                                      text_format(&client->texts, "POST\n%s\n\n%s", path, body)),
                                  .peer_or_null = &client->peer});
    return await_end(client);
}

static uint32_t publish(struct client *client, uint32_t id)
{
    return post(
        client,
        "/v1/" TOPIC ":publish",
        text_format(&client->texts, "{\"messages\": [{\"attributes\": {\"id\": \"%u\"}}]}", id));
}

static void expect(struct client *client, uint32_t count)
{
    struct lines rows = {0};
    for (uint32_t id = 0; id < count; id++) {
        lines_add(&rows, &client->texts, text_format(&client->texts, "{\"id\": %u}", id));
    }
    assert_int_equal(post(client, "/sinkproof/expect", lines_join(rows, &client->texts, "\n")),
                     200);
}

static void start(struct client *client, const char *key, const char *value, uint32_t count)
{
    json_t *settings = json_pack("{s:{},s:s,s:s}", "scenario", "key", "id", key, value);
    assert_true(served_settings_declare(settings, TOPIC));
    *client = (struct client){.backend = backend_create(settings, "test", NULL, (struct bytes){0})};
    json_decref(settings);
    assert_non_null(client->backend);
    expect(client, count);
}

static void stop(struct client *client)
{
    backend_destroy(client->backend);
    text_pool_fini(&client->texts);
}

static struct served_verdict end(struct client *client, enum client_end how)
{
    backend_input(
        client->backend,
        &(struct input){.kind = INPUT_END,
                        .number = how,
                        .data = bytes_of_text(how == CLIENT_END_OTHER ? "" : "it failed")});
    return verdict_judge(client->backend, client->backend->unfinished_or_null, &client->texts);
}

static uint32_t stored(const struct client *client)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < client->backend->world.journal->count; i++) {
        const struct journal_entry *entry = journal_at(client->backend->world.journal, i);
        count += entry->kind == WORLD_CREATED && entry->record != 0;
    }
    return count;
}

static void each_fault_has_its_form_and_its_effect(void **state)
{
    (void)state;
    static const struct {
        const char *script;
        uint32_t status;
        enum peer_failure failure;
        uint32_t stored;
        nanos takes;
    } cases[] = {
        {"Publish=refused_deadline", 504, PEER_INTACT, 0, 0},
        {"Publish=ambiguous_deadline", 504, PEER_INTACT, 1, 0},
        {"Publish=silent_not_applied", 504, PEER_INTACT, 0, SECONDS(30)},
        {"Publish=silent_applied", 504, PEER_INTACT, 1, SECONDS(30)},
        {"Publish=closed_not_applied", 503, PEER_CLOSED, 0, 0},
        {"Publish=closed_applied", 503, PEER_CLOSED, 1, 0},
        {"Publish=html_not_applied", 502, PEER_INTACT, 0, 0},
        {"Publish=html_429", 429, PEER_INTACT, 0, 0},
        {"Publish=http_499_applied", 499, PEER_INTACT, 1, 0},
        {"Publish=cut_body", 200, PEER_CUT_BODY, 1, 0},
        {"Publish=refused_permission", 403, PEER_INTACT, 0, 0},
        {"Publish=duplicated", 200, PEER_INTACT, 2, 0}, /* outside the profile */
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct client client;
        start(&client, "faults", cases[i].script, 1);
        assert_int_equal(publish(&client, 0), cases[i].status);
        assert_int_equal(client.peer.failure, cases[i].failure);
        assert_int_equal(stored(&client), cases[i].stored);
        assert_in_range(client.now, cases[i].takes, cases[i].takes + SECONDS(1));
        assert_int_equal(publish(&client, 0), 200);
        assert_int_equal(client.peer.failure, PEER_INTACT);
        stop(&client);
    }
}

/* The counts of stored messages: after the retry, the next write, a pause and a write, and the end. */
static void a_late_write_lands_on_its_event(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"Publish=applied_later", "1 3 4 4"},
        {"Publish=applied_after_restart", "1 2 4 4"},
        {"Publish=applied_at_end", "1 2 3 4"},
        {"Publish=applied_later,link.late=before_bound", "1 2 3 4"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct client client;
        uint32_t counts[3];
        start(&client, "faults", cases[i][0], 3);
        assert_int_equal(publish(&client, 0), 503);
        for (uint32_t id = 0; id < 3; id++) {
            client.now += id == 2 ? SECONDS(5) : 0;
            assert_int_equal(publish(&client, id), 200);
            counts[id] = stored(&client);
        }
        (void)end(&client, CLIENT_END_OTHER);
        assert_string_equal(
            text_format(
                &client.texts, "%u %u %u %u", counts[0], counts[1], counts[2], stored(&client)),
            cases[i][1]);
        stop(&client);
    }
}

/* It ignores an error on one record, and retries the others. */
static struct served_verdict write_all(struct client *client, uint32_t count, uint32_t careless_at)
{
    for (uint32_t id = 0; id < count; id++) {
        while (publish(client, id) != 200 && id != careless_at) {
        }
    }
    return end(client, CLIENT_END_OTHER);
}

static void the_first_seed_reaches_the_last_call_of_a_long_run(void **state)
{
    (void)state;
    struct client client;
    start(&client, "seed", "1", 1000);
    const struct served_verdict verdict = write_all(&client, 1000, 999);
    assert_int_equal(verdict.verdict, REPORT_FAILS);
    assert_in_range(verdict.faults.count, 17, 60);
    assert_non_null(strstr(lines_join(verdict.suspects, &client.texts, ","), "#1000="));
    stop(&client);
}

static void no_seed_blames_a_correct_client(void **state)
{
    (void)state;
    for (uint32_t seed = 1; seed <= 200; seed++) {
        const uint32_t records = seed <= 40 ? 30 : 2; /* a short run must get a fault too */
        struct client client;
        char text[8];
        (void)snprintf(text, sizeof(text), "%u", seed);
        start(&client, "seed", text, records);
        const struct served_verdict verdict = write_all(&client, records, UINT32_MAX);
        assert_true(verdict.verdict == REPORT_NO_VIOLATION ||
                    (seed % 20 == 14 && verdict.only_lacks_faults));
        stop(&client);
    }
}

struct exploration {
    struct coverage coverage;
    uint32_t careless_at;
    bool has_failed;
};

static struct trial_result run_trial(void *context, const struct fault_trial *trial)
{
    struct exploration *exploration = context;
    struct client client;
    start(&client, "faults", "none", 41);
    client.backend->plan.trial_or_null = trial;
    exploration->has_failed =
        write_all(&client, 41, exploration->careless_at).verdict == REPORT_FAILS;
    coverage_add(&exploration->coverage, client.backend);
    const struct trial_result result = {.ends_search = exploration->has_failed,
                                        .positions_hit = client.backend->plan.positions_hit};
    stop(&client);
    return result;
}

static void explore_tries_every_fault_on_the_first_middle_and_last_call(void **state)
{
    (void)state;
    for (uint32_t careless_at = 0; careless_at <= 60; careless_at += 20) {
        struct exploration exploration = {.careless_at = careless_at};
        struct text_pool pool = {0};
        explore(&exploration.coverage, &exploration, run_trial);
        const char *text = lines_join(coverage_describe(&exploration.coverage, &pool), &pool, "\n");
        assert_int_equal(exploration.has_failed, careless_at <= 40);
        assert_int_equal(strstr(text, "not tried") != NULL, exploration.has_failed);
        assert_non_null(strstr(text, "left out by --profile: Publish: duplicated"));
        coverage_fini(&exploration.coverage);
        text_pool_fini(&pool);
    }
}

/* It writes its one record nine times, so every call seems to be near the end. The faults of each
 * run are noted in brackets. */
struct rewriting {
    struct coverage coverage;
    struct text_pool texts;
    const char *runs;
};

static struct trial_result run_rewriting(void *context, const struct fault_trial *trial)
{
    struct rewriting *rewriting = context;
    struct client client;
    uint32_t status = 0;
    start(&client, "faults", "none", 1);
    client.backend->plan.trial_or_null = trial;
    for (uint32_t written = 0; written < 9 && status != 403; written += status == 200) {
        status =
            post(&client,
                 "/v1/" TOPIC ":publish",
                 text_format(&client.texts,
                             "{\"messages\": [{\"attributes\": {\"id\": \"0\", \"n\": \"%u\"}}]}",
                             written));
    }
    const char *faults = lines_join(end(&client, CLIENT_END_OTHER).faults, &client.texts, ",");
    rewriting->runs = text_format(&rewriting->texts, "%s[%s]", rewriting->runs, faults);
    coverage_add(&rewriting->coverage, client.backend);
    const struct trial_result result = {.has_stopped = status == 403,
                                        .positions_hit = client.backend->plan.positions_hit};
    stop(&client);
    return result;
}

static void explore_reaches_the_true_last_call_and_holds_one_write_at_a_time(void **state)
{
    (void)state;
    struct rewriting rewriting = {.runs = ""};
    explore(&rewriting.coverage, &rewriting, run_rewriting);
    for (uint32_t nth = 1; nth <= 9; nth += 4) {
        static const char *const names[] = {"permission_revoked", "applied_at_end"};
        for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
            const char *run =
                text_format(&rewriting.texts, "[Publish@" TOPIC "#%u=%s]", nth, names[i]);
            assert_non_null(strstr(rewriting.runs, run));
        }
    }
    coverage_fini(&rewriting.coverage);
    text_pool_fini(&rewriting.texts);
}

static void a_client_may_stop_only_after_a_severe_fault(void **state)
{
    (void)state;
    static const char *const scripts[] = {"Publish=refused_unavailable",
                                          "Publish=refused_permission",
                                          "Publish=outage_past_retries",
                                          "Publish=silent_applied"};
    for (size_t i = 0; i < ARRAY_COUNT(scripts); i++) {
        struct client client;
        start(&client, "faults", scripts[i], 1);
        (void)publish(&client, 0);
        const struct served_verdict verdict = end(&client, CLIENT_END_FAILED);
        assert_int_equal(verdict.verdict, REPORT_INCONCLUSIVE);
        assert_int_equal(verdict.may_stop, i > 0);
        assert_int_equal(verdict.has_given_up, i == 0);
        assert_int_equal(verdict.story.count, 1);
        stop(&client);
    }
}

static void a_write_that_is_refused_at_every_restart_is_stuck(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "none", 2);
    assert_int_equal(publish(&client, 0), 200);
    for (uint32_t i = 0; i < 3; i++) {
        assert_int_equal(post(&client, "/v1/" TOPIC ":publish", "{\"messages\": [{}]}"), 400);
    }
    assert_true(lines_contain(end(&client, CLIENT_END_HUNG).broken, "progress"));
    stop(&client);
}

static void a_reset_starts_afresh_with_other_settings(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "none", 2);
    assert_int_equal(publish(&client, 1), 200);
    assert_int_equal(post(&client, "/sinkproof/reset", "{\"guarantee\": \"twice\"}"), 400);
    assert_int_equal(post(&client, "/sinkproof/verdict", ""), 200);
    assert_non_null(strstr(client.body, "\"acceptable\":false"));
    assert_int_equal(post(&client, "/sinkproof/reset", "{\"seed\": 3, \"faults\": null}"), 200);
    assert_int_equal(post(&client, "/sinkproof/create", "{\"name\": \"" TOPIC "\"}"), 400);
    assert_int_equal(post(&client, "/sinkproof/reset", "{\"seed\": 3, \"faults\": null}"), 200);
    expect(&client, 1);
    assert_int_equal(publish(&client, 0), 504);
    assert_int_equal(publish(&client, 0), 200);
    assert_int_equal(post(&client, "/sinkproof/verdict", ""), 200);
    assert_non_null(strstr(client.body, "\"acceptable\":true"));
    stop(&client);
}

static void a_script_that_cannot_fire_is_refused_or_explained(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "Publish=goaway", 1);
    assert_int_equal(publish(&client, 0), 200);
    const struct served_verdict verdict = end(&client, CLIENT_END_OTHER);
    assert_non_null(strstr(verdict.message, "or to its protocol"));
    assert_int_equal(verdict.profile, PROFILE_OBSERVED);
    assert_int_equal(post(&client, "/sinkproof/faults", "{\"faults\": \"AppendRows=goaway\"}"),
                     400);
    assert_int_equal(post(&client, "/sinkproof/faults", "{\"faults\": \"MutateRows=cut_body\"}"),
                     400);
    stop(&client);
}

static void a_silent_stream_is_reset_after_half_a_minute(void **state)
{
    (void)state;
    struct client client;
    start(&client, "faults", "AppendRows=silent_not_applied", 1);
    client.status = PENDING;
    struct input input = {
        .kind = INPUT_OPEN,
        .call = ++client.call,
        .data = BYTES_LITERAL("/google.cloud.bigquery.storage.v1.BigQueryWrite/AppendRows"),
        .peer_or_null = &client.peer};
    backend_input(client.backend, &input);
    input.kind = INPUT_MESSAGE;
    input.data = BYTES_LITERAL("\n\1s\"\0");
    backend_input(client.backend, &input);
    assert_int_equal(await_end(&client), PORT_UNAVAILABLE);
    assert_in_range(client.now, SECONDS(30), SECONDS(31));
    stop(&client);
}

static void every_kind_of_destination_can_be_declared(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"locations/l/queues/q", ""},
        {"instances/i/tables/t", "a b"},
        {"datasets/d/tables/t", "[{\\\"name\\\": \\\"id\\\", \\\"type\\\": \\\"STRING\\\"}]"},
        {"instances/i/databases/db",
         "CREATE TABLE a (k INT64) PRIMARY KEY (k); CREATE TABLE b (k INT64) PRIMARY KEY (k);"},
    };
    struct client client;
    start(&client, "faults", "none", 1);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *body = text_format(&client.texts,
                                       "{\"name\": \"projects/p/%s\", \"schema\": \"%s\"}",
                                       cases[i][0],
                                       cases[i][1]);
        assert_int_equal(post(&client, "/sinkproof/create", body), 200);
        assert_int_equal(post(&client, "/sinkproof/create", body), 400);
        assert_non_null(strstr(client.body, "ALREADY_EXISTS"));
    }
    assert_int_equal(post(&client, "/sinkproof/create", "{\"name\": \"orders\"}"), 400);
    stop(&client);
}

static void the_seed_for_partial_failures_is_not_spent_on_a_quota(void **state)
{
    (void)state;
    struct client client;
    start(&client, "seed", "4", 2);
    assert_int_equal(post(&client,
                          "/sinkproof/create",
                          "{\"name\": \"projects/p/datasets/d/tables/t\", \"schema\": "
                          "\"[{\\\"name\\\": \\\"id\\\", \\\"type\\\": \\\"STRING\\\"}]\"}"),
                     200);
    assert_int_equal(post(&client,
                          "/bigquery/v2/projects/p/datasets/d/tables/t/insertAll",
                          "{\"rows\": [{\"json\": {\"id\": \"0\"}}, {\"json\": {\"id\": \"1\"}}]}"),
                     200);
    assert_non_null(strstr(client.body, "insertErrors"));
    stop(&client);
}

TEST_MAIN(faults,
          TEST(each_fault_has_its_form_and_its_effect),
          TEST(a_late_write_lands_on_its_event),
          TEST(the_first_seed_reaches_the_last_call_of_a_long_run),
          TEST(the_seed_for_partial_failures_is_not_spent_on_a_quota),
          TEST(no_seed_blames_a_correct_client),
          TEST(explore_tries_every_fault_on_the_first_middle_and_last_call),
          TEST(explore_reaches_the_true_last_call_and_holds_one_write_at_a_time),
          TEST(a_client_may_stop_only_after_a_severe_fault),
          TEST(a_write_that_is_refused_at_every_restart_is_stuck),
          TEST(a_reset_starts_afresh_with_other_settings),
          TEST(a_script_that_cannot_fire_is_refused_or_explained),
          TEST(a_silent_stream_is_reset_after_half_a_minute),
          TEST(every_kind_of_destination_can_be_declared))
