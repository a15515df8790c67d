/* What a sequence of changes leaves of the versions of a cell, and which outputs the rows reach.
 * link: product
 */
#include "sim/judge/decode/observed_run.h"

#include "scenarios/read/workers/markers.h"
#include "sim/core/world.h"
#include "sim/judge/decode/reading.h"
#include "sim/judge/decode/routes.h"
#include "sim/os/words.h"
#include "sinks/base/test.h"

#include <stdlib.h>

/* A step is w (write), d (delete) or i (increment), a timestamp, a request or "-" for none, and a value. */
static void change_cell(struct observed_run *run, struct bytes step)
{
    struct bytes value = {step.data + 3, step.size - 3};
    const struct model_request request = {.request = (uint32_t)(step.data[2] - '0')};
    (void)observed_see_change(
        run,
        (struct change_site){&stored_bigtable,
                             BYTES_LITERAL("projects/p/instances/i/tables/t/rows/r"),
                             run->change_count + 1,
                             0},
        &(struct audit_change){.value = markers_fill(&run->pool, value, 1),
                               .request_or_null = step.data[2] == '-' ? NULL : &request,
                               .is_removal = step.data[0] == 'd',
                               .is_increment = step.data[0] == 'i',
                               .version = step.data[1] - '0'});
}

static void the_versions_of_a_cell_follow_its_changes(void **)
{
    /* Each version has its value, and is current (!), hidden by a newer one (<), replaced (>) or deleted (x). */
    static const char *const cases[][2] = {
        {"w21a w12b", "a! b< "},
        {"w11a w22b d13", "ax b! "},
        {"w11a w22b d12", "a> b! "},
        {"w11a w22b d23", "a! bx "},
        {"w11a d12 w13b", "ax b! "},
        {"w11a d12 d13", "ax "},
        {"w11a d1-", "a! "},
        {"w1-a w1-b", "a> b! "},
        {"w10a d10", "ax "},
        {"w10a w21b d11", "a> b! "},
        {"i015 i027", "5> 7! "},
        {"i01{n} i02{n}-b i03{n}", "1357000148! -b! 1357000148! "},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct observed_run *run = observed_create(1);
        for (struct bytes rest = bytes_of_text(cases[i][0]); rest.size > 0;) {
            change_cell(run, words_split(&rest, ' '));
        }
        observed_check(run);
        const char *text = "";
        for (auto at = run->first_or_null; at != NULL; at = at->next) {
            const char *state = at->replaced_by_or_null != NULL ? ">"
                                : at->is_gone                   ? "x"
                                : version_is_current(at)        ? "!"
                                                                : "<";
            text = text_format(
                &run->pool, "%s%s%s ", text, text_copy(&run->pool, at->rows.whole), state);
        }
        assert_string_equal(text, cases[i][1]);
        observed_destroy(run);
    }
}

static void
put(struct observed_run *run, uint32_t bucket, record_id marker, uint32_t request, bool is_hidden)
{
    const char *name = text_format(&run->pool, "gs://b%u/%u", bucket, run->change_count);
    (void)observed_see_change(
        run,
        (struct change_site){&stored_storage, bytes_of_text(name), run->change_count + 1, 0},
        &(struct audit_change){.value = markers_fill(&run->pool, BYTES_LITERAL("{n}"), marker),
                               .request_or_null = &(struct model_request){.request = request},
                               .is_hidden = is_hidden});
}

static void routes_count_only_what_the_worker_shows_of_its_messages(void **)
{
    struct world *world = memory_take(sizeof(*world));
    struct observed_run *run = observed_create(1);
    put(run, 0, 1, 0, false);
    put(run, 1, 1, 1, true);
    put(run, 2, 2, 2, false);
    struct worker_routes *routes = worker_routes_read(&run->pool, world, run);
    assert_int_equal(routes->output_count, 0);
    worker_routes_add_unmarked(&run->pool, routes, run);
    assert_int_equal(routes->output_count, 2);
    assert_true(worker_routes_reach(routes, &served_storage));
    assert_false(worker_routes_reach(routes, &served_bigquery));
    for (uint32_t i = 0; i <= HOSTED_ROUTES_MAX; i++) {
        put(run, i, 1, 3, false);
    }
    assert_true(worker_routes_read(&run->pool, world, run)->has_more_outputs);
    observed_destroy(run);
    free(world);
}

static void a_lack_of_memory_is_an_error(void **)
{
    struct reader reader = {.name = "test",
                            .fault = &(struct scenario_fault){{0}},
                            .memory = &(struct scenario_store){.total = SCENARIO_BYTES_MAX}};
    assert_int_equal(
        worker_reading_attach(&(struct build){.reader = &reader}, NULL, (struct hosted_field){0}),
        ERR_LIMIT);
}

TEST_MAIN(observed_run,
          TEST(a_lack_of_memory_is_an_error),
          TEST(the_versions_of_a_cell_follow_its_changes),
          TEST(routes_count_only_what_the_worker_shows_of_its_messages))
