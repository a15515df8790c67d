/* Tests of when close may throw.
 *
 * link: product
 */
#include "sim/hosted/observers/closing.h"

#include "sinks/base/test.h"

static void a_fault_excuses_close_until_that_operator_has_worked_again(void **state)
{
    (void)state;
    struct world world = {0};
    struct hosted *hosted = test_calloc(1, sizeof *hosted);
    hosted->run.world = &world;
    struct hosted_operator idle = {.hosted = hosted};
    struct hosted_operator busy = {.hosted = hosted};
    closing_see_call(&idle, CALL_WRITE);
    closing_see_call(&busy, CALL_WRITE);
    assert_false(closing_may_throw(&idle));

    world.kind_counts[HOST_INJECTED]++;
    assert_true(closing_may_throw(&busy));

    closing_see_call(&busy, CALL_WRITE);
    assert_false(closing_may_throw(&busy));
    assert_true(closing_may_throw(&idle));

    closing_see_call(&idle, CALL_OPEN);
    assert_false(closing_may_throw(&idle));
    test_free(hosted);
}

static void an_error_excuses_close_until_the_next_row(void **state)
{
    (void)state;
    struct world world = {0};
    struct hosted *hosted = test_calloc(1, sizeof *hosted);
    hosted->run.world = &world;
    struct hosted_operator writer = {.hosted = hosted};
    closing_see_response(&writer, &(struct port_answer){.outcome = PORT_OUTCOME_ERROR});
    closing_see_call(&writer, CALL_CLOSE);
    assert_true(closing_may_throw(&writer));

    closing_see_call(&writer, CALL_WRITE);
    closing_see_call(&writer, CALL_CLOSE);
    assert_false(closing_may_throw(&writer));
    test_free(hosted);
}

TEST_MAIN(closing,
          TEST(a_fault_excuses_close_until_that_operator_has_worked_again),
          TEST(an_error_excuses_close_until_the_next_row))
