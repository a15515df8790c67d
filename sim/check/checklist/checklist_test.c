/* The checklist of sinks in C, through the command line.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#include <jansson.h>

#include <string.h>

#define CHECK_OF(sink) "\"$SINKPROOF\" check " sink " --checklist --shrink-for 0s "

static json_t *result_of(struct workshop *workshop, const char *file)
{
    json_t *root = json_loads(workshop_read(workshop, file), 0, NULL);
    assert_non_null(root);
    return root;
}

static json_t *cells_of(json_t *root)
{
    json_t *cells = NULL;
    (void)json_unpack(root, "{s[{s{s{so}}}]}", "evidence", "check", "checklist", "cells", &cells);
    return cells;
}

static size_t count_cells(json_t *root, const char *key, const char *value)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(cells_of(root)); i++) {
        json_t *field = json_object_get(json_array_get(cells_of(root), i), key);
        count += strcmp(json_string_value(field), value) == 0 ? 1 : 0;
    }
    return count;
}

static void workers_and_shards_give_the_same_table_and_findings(void **state)
{
    workshop_must(*state, CHECK_OF("wrong-random-key") "--jobs 1 --out a --json whole", 1);
    workshop_must(*state, CHECK_OF("wrong-random-key") "--jobs 3 --shard 1/2 --json 1", 1);
    workshop_must(*state, CHECK_OF("wrong-random-key") "--jobs 2 --shard 2/2 --json 2", 1);
    workshop_must(*state, "\"$SINKPROOF\" merge 1 2 --json merged", 1);
    json_t *roots[] = {
        result_of(*state, "whole"), result_of(*state, "merged"), result_of(*state, "1")};
    json_t *violations[2] = {NULL, NULL};
    for (size_t i = 0; i < ARRAY_COUNT(violations); i++) {
        assert_int_equal(json_unpack(roots[i], "{s[{so}]}", "runs", "violations", &violations[i]),
                         0);
    }
    assert_true(count_cells(roots[0], "reaction", "did harm") > 0);
    assert_true(json_equal(cells_of(roots[0]), cells_of(roots[1])));
    assert_true(3 * json_array_size(cells_of(roots[2])) < 2 * json_array_size(cells_of(roots[0])));
    assert_int_equal(json_array_size(violations[0]), json_array_size(violations[1]));
    for (size_t i = 0; i < ARRAY_COUNT(roots); i++) {
        json_decref(roots[i]);
    }
    workshop_must(*state, "\"$SINKPROOF\" replay a/*.json", 1);
    workshop_must(*state, "sed -i 's/\"retried\"/\"shrugged\"/' 2 && \"$SINKPROOF\" merge 1 2", 2);
    workshop_says(*state, "reaction");
}

static void a_long_checkpoint_interval_leaves_no_moment_out(void **state)
{
    static const char *const moments[] = {
        "during a restore", "in mid-stream", "while a checkpoint waits", "at the end of input"};
    workshop_must(*state,
                  CHECK_OF("bigquery-exactly-once") "--set engine.checkpoint.interval=5m --json r",
                  0);
    json_t *root = result_of(*state, "r");
    for (size_t i = 0; i < ARRAY_COUNT(moments); i++) {
        assert_true(count_cells(root, "moment", moments[i]) > 20);
    }
    assert_int_equal(count_cells(root, "failure", "failure of another task after the last flush"),
                     1);
    assert_int_equal(count_cells(root, "failure", "failure of another task after a snapshot"), 3);
    assert_true(count_cells(root, "variant", "after a restore of two pending checkpoints") > 2);
    assert_int_equal(count_cells(root, "reaction", "not reached"), 0);
    json_decref(root);
}

/* That cell exists only if the first crash has kept its checkpoint from completing. */
static void a_crash_in_a_checkpoint_is_followed_by_a_second_one(void **state)
{
    workshop_must(*state, CHECK_OF("generic-idempotent") "--json r", 0);
    workshop_must(*state,
                  "jq -e '.evidence[0].check.checklist.cells | any(.reaction == \"recovered\" and "
                  ".failure == \"crash after a snapshot\" and "
                  ".variant == \"after a crash in a checkpoint\")' r",
                  0);
}

static void seeds_alone_say_that_they_have_no_checklist(void **state)
{
    workshop_must(*state, "\"$SINKPROOF\" check generic-idempotent --seeds 1-20 --json r", 0);
    workshop_says(*state, "in 20 runs");
    workshop_says(*state, "--checklist adds that");
    json_t *root = result_of(*state, "r");
    assert_null(cells_of(root));
    json_decref(root);
}

TEST_MAIN(checklist,
          WORKSHOP_TEST(workers_and_shards_give_the_same_table_and_findings),
          WORKSHOP_TEST(a_long_checkpoint_interval_leaves_no_moment_out),
          WORKSHOP_TEST(a_crash_in_a_checkpoint_is_followed_by_a_second_one),
          WORKSHOP_TEST(seeds_alone_say_that_they_have_no_checklist))
