/* Reading the files of --subscription, --queue and --setup.
 *
 * link: product
 */
#include "reports/records.h"
#include "scenarios/read/workers/descriptions/described.h"
#include "scenarios/read/workers/descriptions/setup_file.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define SUBSCRIPTION                                                                               \
    "name: projects/x/subscriptions/orders\nackDeadlineSeconds: 30\nretryPolicy: {}\n"             \
    "deadLetterPolicy: {deadLetterTopic: projects/x/topics/dead}\nenableMessageOrdering: true\n"   \
    "pushConfig: {pushEndpoint: 'https://a.example?token=1', noWrapper: {}}\ndetached: false\n"
#define QUEUE                                                                                      \
    "{\"retryConfig\": {\"maxAttempts\": -1, \"minBackoff\": \"0.250s\"},\n"                       \
    "\"rateLimits\": {\"maxDispatchesPerSecond\": 0.5}, \"httpTarget\": {\"httpMethod\": "         \
    "\"PUT\"}}\n"                                                                                  \
    "---\ndispatchDeadline: 15s\nhttpRequest: {httpMethod: GET, headers: {A: b}}\n"
#define SETUP                                                                                      \
    "bigquery:\n  a.com:x.d.t:\n    rows: [&row {big: 12345678901234567.10, text: '1', zip: 007, " \
    "none: ~}]\n"                                                                                  \
    "objects:\n  gs://b/{n}: *row\nhttp:\n  GET http://h:81/*:\nprograms:\n  cache: {command: a "  \
    "b, port: 7}\n"

#define FUNCTION                                                                                   \
    "serviceConfig:\n  timeoutSeconds: 60\neventTrigger: {eventType: google.cloud.a, "             \
    "failurePolicy: {retry: {}}}\ntimeout: 9s\n"

enum file_kind {
    OF_SUBSCRIPTION = 0,
    OF_QUEUE,
    OF_SETUP,
    OF_FUNCTION,
};

static const char *problem_of(struct text_pool *texts, enum file_kind kind, struct bytes text)
{
    struct document file = {.texts = texts, .path = "f"};
    const struct document_node *all = document_parse(&file, text);
    struct described queue = described_default(true);
    if (kind == OF_SUBSCRIPTION) {
        (void)described_subscriptions(&file, all);
    } else if (kind == OF_QUEUE) {
        described_queue(&file, all, "", &queue);
    } else if (kind == OF_FUNCTION) {
        described_function(&file, all, &queue);
    } else {
        (void)setup_file_read(&file, all, "p");
    }
    return file.problem_or_null == NULL ? "" : file.problem_or_null;
}

static void settings_are_read_with_googles_defaults(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct document file = {.texts = &texts, .path = "f"};
    const struct described *all =
        described_subscriptions(&file, document_parse(&file, BYTES_LITERAL(SUBSCRIPTION)));
    assert_null(described_find(all, "projects/x/subscriptions/other"));
    assert_ptr_equal(described_find(all, "projects/p/subscriptions/orders"), all);
    assert_string_equal(described_summary(&texts, all),
                        "a deadline of 30 s, ordering, a backoff from 10 s to 600 s, dead letters "
                        "after 5 attempts");
    assert_string_equal(all->url.target, "/?token=1");
    assert_string_equal(all->token_email, "");
    assert_true(all->subscription.is_unwrapped);
    struct described queue = described_default(true);
    described_queue(&file, document_parse(&file, BYTES_LITERAL(QUEUE)), "", &queue);
    assert_null(file.problem_or_null);
    assert_string_equal(described_summary(&texts, &queue),
                        "a deadline of 15 s, a backoff from 250 ms to 3600 s");
    assert_string_equal(queue.method, "PUT");
    assert_int_equal(queue.queue.interval, SECONDS(2));
    text_pool_fini(&texts);
}

static struct described queue_of(struct text_pool *texts, const char *url, const char *text)
{
    struct document file = {.texts = texts, .path = "f"};
    struct described queue = described_default(true);
    assert_true(url_parse(texts, url, &queue.url));
    described_queue(&file, document_parse(&file, bytes_of_text(text)), "", &queue);
    assert_string_equal(file.problem_or_null == NULL ? "" : file.problem_or_null, "");
    return queue;
}

static void a_queue_overrides_the_parts_of_a_url(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"/a?b", "{host: h}", "https://h/a?b"},
        {"/a?b", "{pathOverride: {path: /c}, port: 81}", "/c?b"},
        {"https://g:81/a?b", "{scheme: 1, port: '0', queryOverride: {}}", "http://g/a"},
        {"http://g/a",
         "{port: 81, pathOverride: {}, queryOverride: {queryParams: c=d}}",
         "http://g:81/?c=d"},
        {"http://g?b",
         "{uriOverrideEnforceMode: IF_NOT_EXISTS, scheme: HTTPS, host: h, port: 81, "
         "pathOverride: {path: c}, queryOverride: {}}",
         "http://g:81/c?b"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *text = text_format(&texts, "httpTarget: {uriOverride: %s}", cases[i][1]);
        assert_string_equal(queue_of(&texts, cases[i][0], text).url.whole, cases[i][2]);
    }
    text_pool_fini(&texts);
}

static void each_version_and_kind_of_queue_is_read(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct described queue = queue_of(
        &texts,
        "/",
        "appEngineHttpTarget: {appEngineRoutingOverride: {service: a}}\n"
        "retryConfig: {unlimitedAttempts: true}\nhttpTarget: {httpMethod: GET}\n"
        "rateLimits: {maxTasksDispatchedPerSecond: 4, maxConcurrentTasks: 3.0, maxBurstSize: "
        "0}\n---\n"
        "dispatchDeadline: 3600s\nappEngineHttpRequest: {httpMethod: 4, relativeUrl: /a}\n");
    assert_string_equal(described_summary(&texts, &queue),
                        "a deadline of 3600 s, a backoff from 100 ms to 3600 s, up to 3 at once");
    assert_true(queue.queue.is_for_app_engine && queue.queue.interval == MS(250));
    assert_string_equal(queue.method, "PUT");
    queue =
        queue_of(&texts, "/", "httpTarget: {oauthToken: {scope: a}}\nhttpRequest: {oidcToken: {}}");
    assert_true(queue.queue.has_access_token);
    queue =
        queue_of(&texts, "/", "httpRequest: {oauthToken: {scope: a}}\nhttpTarget: {oidcToken: {}}");
    assert_true(queue.has_declared_token && !queue.queue.has_access_token);
    text_pool_fini(&texts);
}

static void one_subscription_of_a_list_keeps_its_own_problem(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct document file = {.texts = &texts, .path = "f"};
    const struct described *all = described_subscriptions(
        &file,
        document_parse(
            &file,
            BYTES_LITERAL("name: archive\ncloudStorageConfig: {bucket: b}\n---\nname: "
                          "orders\nackDeadlineSeconds: 0\n"
                          "messageTransforms: [{javascriptUdf: {code: a}, disabled: true}]\n")));
    assert_null(file.problem_or_null);
    assert_null(described_find(all, "orders")->unapplied_or_null);
    assert_non_null(
        strstr(described_find(all, "archive")->unapplied_or_null, "f:2: cloudStorageConfig"));
    text_pool_fini(&texts);
}

static void an_unknown_setting_is_refused_and_a_transform_is_a_question(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct document file = {.texts = &texts, .path = "f"};
    const struct described *source = described_subscriptions(
        &file,
        document_parse(&file, BYTES_LITERAL("messageTransforms: [{javascriptUdf: {code: a}}]")));
    assert_string_equal(source->questions->id, "setting/messageTransforms");
    assert_null(described_subscriptions(
        &file, document_parse(&file, BYTES_LITERAL("name: a\nretryPolicy: {jitter: 1s}"))));
    assert_non_null(strstr(file.problem_or_null, "f:2: jitter: unknown setting"));
    file = (struct document){.texts = &texts, .path = "orders.tf"};
    (void)document_read(&file);
    assert_non_null(strstr(file.problem_or_null, "terraform show -json"));
    text_pool_fini(&texts);
}

static void app_engines_queue_yaml_keeps_its_limits(void **state)
{
    (void)state;
#define TWO                                                                                        \
    "total_storage_limit: 1G\nqueue:\n- {name: a, mode: pull}\n- name: b\n  rate: 30/m\n  "        \
    "bucket_size: 7\n  max_concurrent_requests: 2\n  target: w\n  retry_parameters: "              \
    "{task_retry_limit: 2, task_age_limit: 1.5h, min_backoff_seconds: 0.5, max_backoff_seconds: "  \
    "9}\n"
    static const char *const cases[][3] = {
        {TWO, "b", "a backoff from 500 ms to 9 s, 3 attempts, retries for 5400 s"},
        {"queue: [{name: a, rate: 1/s, retry_parameters: {task_retry_limit: 0}}]",
         "",
         "3600 s, 1 attempts"},
        {TWO, "", "f:2: queue: choose one with --queue f:NAME; the file has: a b"},
        {TWO, "a", "f:3: mode: only a push queue"},
        {"queue:\n- rate: 0/s", "", "f:2: rate: expected a rate"},
        {"queue:\n- retry_parameters: {task_age_limit: 5}",
         "",
         "f:2: task_age_limit: expected a number and"},
        {"queue:\n- retry_parameters: {task_retry_limt: 5}",
         "",
         "f:2: task_retry_limt: unknown setting"},
        {"name: a", "a", "allowed only for App Engine"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct document file = {.texts = &texts, .path = "f"};
        struct described queue = described_default(true);
        described_queue(
            &file, document_parse(&file, bytes_of_text(cases[i][0])), cases[i][1], &queue);
        const char *result =
            file.problem_or_null != NULL ? file.problem_or_null : described_summary(&texts, &queue);
        if (strstr(result, cases[i][2]) == NULL) {
            fail_msg("%s\ngave: %s", cases[i][0], result);
        }
        assert_true(i > 0 || (queue.queue.interval == SECONDS(2) && queue.queue.burst == 7 &&
                              queue.queue.concurrency == 2));
    }
    assert_int_equal(
        queue_of(&texts, "/", "queue: [{name: a, rate: 1/s}]").queue.retry.attempts_max, 0);
    text_pool_fini(&texts);
}

static void only_a_whole_task_gives_all_its_headers(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    assert_false(
        queue_of(&texts, "/", "httpRequest: {oidcToken: {audience: a}}").queue.has_request);
    assert_false(queue_of(&texts, "/", "{name: q, httpRequest: {}}").queue.has_request);
    assert_true(queue_of(&texts, "/", "httpRequest: {url: 'https://a/'}").queue.has_request);
    assert_true(
        queue_of(&texts, "/", "{name: projects/p/locations/l/queues/q/tasks/1, httpRequest: {}}")
            .queue.has_request);
    text_pool_fini(&texts);
}

static void terraforms_state_and_plan_are_read(void **state)
{
    (void)state;
    static const char *const files[] = {
        "{version: 4, resources: [{type: google_pubsub_topic, instances: [{attributes: {name: "
        "t}}]},"
        " {type: google_cloud_tasks_queue, instances: [{attributes: {name: q, retry_config:"
        " [{max_attempts: 7, max_retry_duration: '', min_backoff: ''}]}}]}]}",
        "{format_version: '1.2', planned_values: {root_module: {child_modules: [{resources: [{type:"
        " google_cloud_tasks_queue, values: {name: q, retry_config: [{max_attempts: 7}]}}]}]}}}",
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        const struct described queue = queue_of(&texts, "/", files[i]);
        assert_string_equal(described_id(queue.name), "q");
        assert_string_equal(described_summary(&texts, &queue),
                            "a deadline of 600 s, a backoff from 100 ms to 3600 s, 7 attempts");
    }
    text_pool_fini(&texts);
}

static void each_generation_of_function_is_read(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        uint64_t timeout_s;
        uint32_t concurrency;
        bool retries;
    } cases[] = {
        {"{serviceConfig: {timeoutSeconds: 300, maxInstanceRequestConcurrency: 80},"
         " eventTrigger: {retryPolicy: RETRY_POLICY_RETRY}}",
         300,
         80,
         true},
        {"{buildConfig: {}, eventTrigger: {retryPolicy: RETRY_POLICY_DO_NOT_RETRY}}", 60, 1, false},
        {"{timeout: 540s, eventTrigger: {failurePolicy: {retry: {}}}}", 540, 1, true},
        {"{timeout: 90, event_trigger: [{failure_policy: [{retry: false}]}]}", 90, 1, false},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct document file = {.texts = &texts, .path = "f"};
        struct described source = described_default(false);
        described_function(&file, document_parse(&file, bytes_of_text(cases[i].text)), &source);
        assert_null(file.problem_or_null);
        assert_int_equal(described_deadline(&source), SECONDS(cases[i].timeout_s));
        assert_int_equal(source.function.concurrency, cases[i].concurrency);
        assert_true(source.function.has_trigger);
        assert_int_equal(source.function.retries, cases[i].retries);
    }
    text_pool_fini(&texts);
}

static void a_setup_file_keeps_its_values(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct document file = {.texts = &texts, .path = "f"};
    const struct setup_file setup =
        setup_file_read(&file, document_parse(&file, BYTES_LITERAL(SETUP)), "p");
    assert_null(file.problem_or_null);
    const struct setup_entry *row = setup.first->next;
    assert_string_equal(row->name, "projects/a.com:x/datasets/d/tables/t");
    assert_bytes_equal(
        row->content,
        BYTES_LITERAL(
            "{\"big\":12345678901234567.10,\"text\":\"1\",\"zip\":\"007\",\"none\":null}"));
    assert_bytes_equal(row->next->content, row->content);
    assert_true(row->next->is_per_message && !row->is_per_message);
    assert_string_equal(setup.hosts, "h cache ");
    assert_true(setup_file_has_port(&setup, 81) && setup_file_has_port(&setup, 7));
    text_pool_fini(&texts);
}

static void a_bad_entry_is_refused_with_its_place(void **state)
{
    (void)state;
    static const struct {
        enum file_kind kind;
        const char *text;
        const char *start;
    } cases[] = {
        {OF_SUBSCRIPTION, "", "f: the file has no settings"},
        {OF_SUBSCRIPTION, "\nackDeadlineSeconds: 601", "f:2: ackDeadlineSeconds: expected a whole"},
        {OF_SUBSCRIPTION, "ackDeadlineSeconds: 30.5", "f:1: ackDeadlineSeconds: expected a whole"},
        {OF_SUBSCRIPTION, "filter: kind = 1", "f:1: filter: expected a valid filter"},
        {OF_SUBSCRIPTION, "name: projects/p/topics/t", "f:1: name: expected a name"},
        {OF_SUBSCRIPTION, "{version: 4, resources: []}", "f: this output of Terraform has no"},
        {OF_SUBSCRIPTION, "detached: true", "f:1: detached: this subscription gets no"},
        {OF_SUBSCRIPTION,
         "bigqueryConfig: {table: t}",
         "f:1: bigqueryConfig: this subscription exports"},
        {OF_QUEUE, "pullMessage: {tag: a}", "f:1: pullMessage: a task of a pull queue"},
        {OF_FUNCTION, "name: a", "f:1: expected what gcloud functions"},
        {OF_FUNCTION, "serviceConfig: {timeoutSeconds: soon}", "f:1: timeoutSeconds: expected"},
        {OF_FUNCTION, "eventTrigger: {retryPolicy: always}", "f:1: retryPolicy: expected"},
        {OF_QUEUE, "httpRequest: {httpMethod: 8}", "f:1: httpMethod: expected one of"},
        {OF_QUEUE, "dispatchDeadline: 3600s", "f:1: dispatchDeadline: expected"},
        {OF_SUBSCRIPTION,
         "messageRetentionDuration: 5s",
         "f:1: messageRetentionDuration: expected"},
        {OF_QUEUE,
         "httpTarget: {uriOverride: {host: a, port: b}}",
         "f:1: uriOverride: its parts do not"},
        {OF_SETUP, "grpc:\n  host/Service: {}", "f:2: host/Service: expected HOST/SERVICE/METHOD"},
        {OF_SETUP, "grpc:\n  /a.B/C: {status: GONE}", "f:2: status: expected a status of gRPC"},
        {OF_SETUP, "grpc:\n  /a.B/C: {body: {a: 1}}", "f:2: body: it needs"},
        {OF_SETUP,
         "kafka: {topics: {t: [{'@data': 1, '@keys': 2}]}}",
         "f:1: t: \"@keys\" is unknown"},
        {OF_SETUP, "kafka: {topics: {t: ['{time:HH}']}}", "f:1: t: {time:HH} is no format"},
        {OF_SETUP, "kafka: {retention.ms: 0}", "f:1: retention.ms: expected a positive"},
        {OF_QUEUE, "retryConfig:\n  minBackoff: soon", "f:2: minBackoff: expected a duration"},
        {OF_QUEUE, "httpRequest: {headers: {A: \"b\\r\\nC: d\"}}", "f:1: A: expected one line"},
        {OF_SETUP, "secrets:\n  a: 1\n  a: 2", "f:3: a: the key appears twice"},
        {OF_SETUP, "secret: {}", "f:1: secret: unknown key"},
        {OF_SETUP, "secrets: &a [*a]", "f:1: secrets: the alias has no anchor"},
        {OF_SETUP, "secrets: {a: 1", "f:2: column 1:"},
        {OF_SETUP, "objects:\n  gs://b/o: {file: absent}", "f:2: gs://b/o: \"absent\" is missing"},
        {OF_SETUP, "bigquery:\n  d.t:\n    rows:\n    - 1", "f:4: rows: a row must be"},
        {OF_SETUP, "http:\n  GET /a: {}", "f:2: GET /a: expected a method and a URL"},
        {OF_SETUP, "programs:\n  a: {command: b, port: 443}", "f:2: a: its port is"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *problem = problem_of(&texts, cases[i].kind, bytes_of_text(cases[i].text));
        assert_string_equal(text_format(&texts, "%.*s", (int)strlen(cases[i].start), problem),
                            cases[i].start);
    }
    text_pool_fini(&texts);
}

static void a_damaged_file_is_read_or_refused_in_one_line(void **state)
{
    (void)state;
    static const char *const files[] = {SUBSCRIPTION, QUEUE, SETUP, FUNCTION};
    for (uint64_t seed = 0; seed < 8000; seed++) {
        struct text_pool texts = {0};
        char *text = text_format(&texts, "%s", files[seed % 4]);
        const size_t size = strlen(text);
        text[digest_fold(seed, 1) % size] = text[digest_fold(seed, 2) % size];
        const size_t kept = seed % 5 == 0 ? digest_fold(seed, 3) % size : size;
        const char *problem = problem_of(
            &texts, (enum file_kind)(seed % 4), (struct bytes){(const uint8_t *)text, kept});
        assert_true(problem[0] == '\0' ||
                    (strncmp(problem, "f:", 2) == 0 && strchr(problem, '\n') == NULL));
        text_pool_fini(&texts);
    }
}

TEST_MAIN(declared,
          TEST(settings_are_read_with_googles_defaults),
          TEST(a_queue_overrides_the_parts_of_a_url),
          TEST(each_version_and_kind_of_queue_is_read),
          TEST(one_subscription_of_a_list_keeps_its_own_problem),
          TEST(an_unknown_setting_is_refused_and_a_transform_is_a_question),
          TEST(app_engines_queue_yaml_keeps_its_limits),
          TEST(only_a_whole_task_gives_all_its_headers),
          TEST(terraforms_state_and_plan_are_read),
          TEST(each_generation_of_function_is_read),
          TEST(a_setup_file_keeps_its_values),
          TEST(a_bad_entry_is_refused_with_its_place),
          TEST(a_damaged_file_is_read_or_refused_in_one_line))
