/* Verdicts on objects in Cloud Storage. The expected records are a and b.
 * link: product
 */
#include "sim/os/words.h"
#include "sim/serve/verdict.h"
#include "sinks/base/test.h"

/* clang-format off */
#define A "{\"id\": \"a\", \"n\": 1}\n"
#define B "{\"id\": \"b\", \"n\": 2}\n"
#define PUT(name, data) "POST\n/upload/storage/v1/b/shop/o?uploadType=media&name=" name "\n\n" data "|"
#define DELETE(name) "DELETE\n/storage/v1/b/shop/o/" name "\n\n|"
#define COMPOSE(name, first, second) "POST\n/storage/v1/b/shop/o/" name "/compose\n\n" \
    "{\"sourceObjects\": [{\"name\": \"" first "\"}, {\"name\": \"" second "\"}]}|"
#define COPY(from, to) "POST\n/storage/v1/b/shop/o/" from "/rewriteTo/b/shop/o/" to "\n\n|"
/* clang-format on */

static void gives_at(const char *destination_or_null,
                     const char *requests,
                     enum report_verdict wanted,
                     const char *text)
{
    json_t *settings = json_pack("{s:{},s:s}", "scenario", "key", "id");
    served_settings_override(settings,
                             &(struct options){.destination = destination_or_null,
                                               .guarantee = "exactly-once",
                                               .compare = "n"});
    struct backend *backend = backend_create(settings, "test", "expected", BYTES_LITERAL(A B));
    assert_non_null(backend);
    struct bytes rest = bytes_of_text(requests);
    for (uint64_t call = 1; rest.size > 0; call++) {
        const struct input input = {.kind = INPUT_HTTP,
                                    .time = SECONDS(2 * call),
                                    .call = call,
                                    .data = words_split(&rest, '|')};
        backend_input(backend, &input);
    }
    backend_input(backend, &(struct input){.kind = INPUT_END});
    struct text_pool pool = {0};
    const struct served_verdict verdict = verdict_judge(backend, NULL, &pool);
    if (verdict.verdict != wanted || strstr(verdict.message, text) == NULL) {
        fail_msg(
            "%s: %s\nafter %s", report_verdict_name(verdict.verdict), verdict.message, requests);
    }
    text_pool_fini(&pool);
    backend_destroy(backend);
    json_decref(settings);
}

static void passes(const char *requests)
{
    gives_at("gs://shop/out", requests, REPORT_NO_VIOLATION, "");
}

static void fails(const char *requests, const char *text)
{
    gives_at("gs://shop/out", requests, REPORT_FAILS, text);
}

static void the_rows_of_all_objects_count(void **state)
{
    (void)state;
    passes(PUT("out/1", A B));
    passes(PUT("out/1", A) PUT("out/day=2/1", B) PUT("out/empty", ""));
    passes(PUT("out/1", "id,n\na,1\nb,2\n"));
    passes(PUT("out", A B));
    gives_at("gs://shop/", PUT("1", A B), REPORT_NO_VIOLATION, "");
    fails(PUT("out/1", A), "\"b\"");
    fails(PUT("out/1", A B) PUT("out/2", B), "\"b\"");
    fails(PUT("out/1", A "{\"id\": \"b\", \"n\": 3}\n"), "is 3, expected 2");
}

static void hidden_names_and_other_folders_are_not_read(void **state)
{
    (void)state;
    passes(PUT("out/_tmp/1", A) PUT("out/.2", B) PUT("output", A) PUT("out/1", A B));
    passes(PUT("out/_1", A) PUT("tmp/2", B) COMPOSE("out%2F1", "out/_1", "tmp/2")
               DELETE("tmp%2F2"));
    passes(PUT("tmp", A B) COPY("tmp", "out%2F1") COPY("tmp", "out%2F1"));
    fails(PUT("out/1", A) PUT("out/_2", B), "\"b\"");
    fails(PUT("out/1", A) PUT("out/2", B) COMPOSE("out%2F3", "out/1", "out/2"), "\"a\"");
}

static void an_object_takes_its_rows_with_it(void **state)
{
    (void)state;
    passes(PUT("out/1", A) PUT("out/1", A B));
    passes(PUT("out/1", A) PUT("tmp", B) COMPOSE("out%2F1", "out/1", "tmp"));
    fails(PUT("out/1", A) PUT("out/1", B), "\"a\"");
    fails(PUT("out/1", A B) PUT("out/1", ""), "\"a\"");
    fails(PUT("out/1", A) PUT("out/2", B) DELETE("out%2F2"), "\"b\"");
}

static void what_cannot_be_judged_is_inconclusive(void **state)
{
    (void)state;
    gives_at(NULL, PUT("out/1", A B), REPORT_INCONCLUSIVE, "--destination gs://");
    gives_at("gs://shop/out", PUT("out/1", A) PUT("out/2", "?\xff"), REPORT_INCONCLUSIVE, "read");
    gives_at("gs://shop/out", PUT("out/1", A B) PUT("out/2", "{}"), REPORT_INCONCLUSIVE, "no key");
}

TEST_MAIN(objects,
          TEST(the_rows_of_all_objects_count),
          TEST(hidden_names_and_other_folders_are_not_read),
          TEST(an_object_takes_its_rows_with_it),
          TEST(what_cannot_be_judged_is_inconclusive))
