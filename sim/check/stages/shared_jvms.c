#include "sim/check/stages/shared_jvms.h"

#include "sim/os/complain.h"
#include "sim/os/interrupt.h"
#include "sim/process/child/spares.h"
#include "sim/sweep/review.h"

/* A finding is confirmed in a new JVM anyway. A check that cannot go on, or only tries a remedy, has no verdict. */
static bool may_pass(const struct stages *stages, const struct board *board)
{
    return !interrupt_is_pending() && !stages->tries_remedy && board->failure[0] == '\0' &&
           stages->summary->broken_by_causes == 0;
}

void shared_jvms_prepare(const struct options *options)
{
    if (options->given[OPTION_REPEAT] && options->repeat == 0) {
        spares_clear(options->spares_or_null);
    }
}

bool shared_jvms_are_confirmed(struct stages *stages)
{
    struct generator *generator = stages->generator;
    struct hosted *hosted = generator->session->hosted_or_null;
    if (hosted == nullptr) {
        return true;
    }
    struct board *board = hosted_board(hosted);
    if (!board->has_shared_jvm || !may_pass(stages, board)) {
        return true;
    }
    board_close(board);
    hosted_want_fresh_child(hosted);
    const struct review review = {
        generator->session, generator->simplest, generator_scenario_of, generator};
    const bool has_samples = board->sample_count > 0;
    if ((has_samples && review_agrees(&review)) || interrupt_is_pending()) {
        return true;
    }
    complain("%s a JVM of an earlier check, so the search begins again in new JVMs",
             has_samples ? "a run in a new JVM differs from the same run in"
                         : "no seed can confirm the runs in");
    stages_restart_workers(stages);
    spares_clear(generator->session->options->spares_or_null);
    board->has_shared_jvm = false;
    return false;
}
