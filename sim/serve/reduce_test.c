/* Reduction of the faults "a" to "h" against a scripted client.
 * link: product
 */
#include "sim/serve/reduce.h"

#include "sinks/base/test.h"

#define ALL "abcdefgh"

struct client {
    const char *needs;  /* it fails when all these faults are injected */
    uint32_t lucky_run; /* but not in this run, from 1 */
    uint32_t aborted_run;
    uint32_t runs;
    struct text_pool pool;
};

static enum rerun_result rerun(void *context, struct lines faults)
{
    struct client *client = context;
    if (++client->runs == client->aborted_run) {
        return RERUN_ABORTED;
    }
    const bool has_all =
        strspn(client->needs, lines_join(faults, &client->pool, "")) == strlen(client->needs);
    return has_all && client->runs != client->lucky_run ? RERUN_FAILS : RERUN_PASSES;
}

static struct lines faults_of(struct text_pool *pool, const char *letters)
{
    struct lines faults = {0};
    for (; *letters != '\0'; letters++) {
        lines_add(&faults, pool, text_format(pool, "%c", *letters));
    }
    return faults;
}

/* `wanted` is "FAULTS REPRODUCED/CONFIRMATIONS". Returns the number of runs. */
static uint32_t
reduces_to(struct client client, const char *suspects, uint64_t runs_max, const char *wanted)
{
    struct text_pool *pool = &client.pool;
    const struct served_verdict failure = {.faults = faults_of(pool, ALL),
                                           .suspects = faults_of(pool, suspects)};
    const struct reduction result = reduce(&failure, runs_max, pool, &client, rerun);
    assert_string_equal(text_format(pool,
                                    "%s %u/%u",
                                    lines_join(result.faults, pool, ""),
                                    result.reproduced,
                                    result.confirmations),
                        wanted);
    text_pool_fini(pool);
    return client.runs;
}

static void exactly_the_needed_faults_remain(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    for (uint32_t subset = 0; subset < 256; subset++) {
        char needs[sizeof(ALL)] = "";
        for (size_t i = 0; i < strlen(ALL); i++) {
            if ((subset >> i & 1) != 0) {
                needs[strlen(needs)] = ALL[i];
            }
        }
        (void)reduces_to(
            (struct client){.needs = needs}, "bcg", 24, text_format(&pool, "%s 3/3", needs));
    }
    text_pool_fini(&pool);
}

static void a_right_suspect_saves_the_search(void **state)
{
    (void)state;
    assert_int_equal(reduces_to((struct client){.needs = "c"}, "c", 20, "c 3/3"), 5);
}

static void a_flaky_failure_is_reported_as_flaky(void **state)
{
    (void)state;
    (void)reduces_to((struct client){.needs = "c", .lucky_run = 4}, "c", 20, "c 2/3");
    (void)reduces_to((struct client){.needs = "z"}, "c", 20, ALL " 0/3");
}

static void the_budget_includes_the_confirmations(void **state)
{
    (void)state;
    assert_int_equal(reduces_to((struct client){.needs = "c"}, "", 5, "abcd 3/3"), 5);
    assert_int_equal(reduces_to((struct client){.needs = "c"}, "", 2, ALL " 2/2"), 2);
}

static void an_aborted_run_is_the_last_and_does_not_count(void **state)
{
    (void)state;
    assert_int_equal(
        reduces_to((struct client){.needs = "c", .aborted_run = 2}, "c", 20, ALL " 0/0"), 2);
    assert_int_equal(reduces_to((struct client){.needs = "c", .aborted_run = 4}, "c", 20, "c 1/1"),
                     4);
}

TEST_MAIN(reduce,
          TEST(exactly_the_needed_faults_remain),
          TEST(a_right_suspect_saves_the_search),
          TEST(a_flaky_failure_is_reported_as_flaky),
          TEST(the_budget_includes_the_confirmations),
          TEST(an_aborted_run_is_the_last_and_does_not_count))
