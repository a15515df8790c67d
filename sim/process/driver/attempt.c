#include "sim/process/driver/attempt.h"

#include "sinks/base/check.h"

#define TO(state) (1u << ATTEMPT_##state)

static const unsigned moves[ATTEMPT_STATE_COUNT] = {
    [ATTEMPT_UNUSED] = TO(CREATED),
    [ATTEMPT_CREATED] = TO(OPENING) | TO(ABANDONED) | TO(GONE),
    [ATTEMPT_OPENING] = TO(RUNNING) | TO(ZOMBIE) | TO(CLOSING) | TO(CRASHED),
    [ATTEMPT_RUNNING] = TO(ZOMBIE) | TO(CLOSING) | TO(CRASHED),
    [ATTEMPT_ZOMBIE] = TO(CLOSING) | TO(CRASHED),
    [ATTEMPT_CLOSING] = TO(CRASHED) | TO(GONE),
    [ATTEMPT_CRASHED] = TO(CLEANED_UP) | TO(ABANDONED) | TO(GONE),
    [ATTEMPT_CLEANED_UP] = TO(ABANDONED) | TO(GONE),
    [ATTEMPT_GONE] = TO(ABANDONED),
};

bool attempt_may_move(enum attempt_state from, enum attempt_state to)
{
    return (moves[from] >> to & 1) != 0;
}

void attempt_move(enum attempt_state *state, enum attempt_state to)
{
    CHECK(attempt_may_move(*state, to));
    *state = to;
}

bool attempt_is_live(enum attempt_state state)
{
    return state >= ATTEMPT_OPENING && state <= ATTEMPT_CLOSING;
}

bool attempt_has_crashed(enum attempt_state state)
{
    return state == ATTEMPT_CRASHED || state == ATTEMPT_CLEANED_UP;
}
