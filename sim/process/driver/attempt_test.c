/* link: product */
#include "sim/process/driver/attempt.h"

#include "sinks/base/test.h"

static void an_attempt_that_has_ended_never_lives_again(void **state)
{
    (void)state;
    for (enum attempt_state from = ATTEMPT_CRASHED; from < ATTEMPT_STATE_COUNT; from++) {
        assert_false(attempt_is_live(from));
        for (enum attempt_state to = ATTEMPT_UNUSED; to <= ATTEMPT_CRASHED; to++) {
            assert_false(attempt_may_move(from, to));
        }
    }
}

static void a_live_attempt_ends_by_closing_or_by_a_crash(void **state)
{
    (void)state;
    for (enum attempt_state from = ATTEMPT_OPENING; from <= ATTEMPT_CLOSING; from++) {
        assert_true(attempt_is_live(from));
        assert_true(attempt_may_move(from, ATTEMPT_CRASHED));
        assert_int_equal(attempt_may_move(from, ATTEMPT_GONE), from == ATTEMPT_CLOSING);
    }
}

TEST_MAIN(attempt,
          TEST(an_attempt_that_has_ended_never_lives_again),
          TEST(a_live_attempt_ends_by_closing_or_by_a_crash))
