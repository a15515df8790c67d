#include "sim/check/trial_run/trial_run.h"

#include "sim/hosted/attempts/driver.h"
#include "sim/run/reproducer.h"

bool trial_run_passes(struct hosted *hosted, const struct scenario *scenario)
{
    struct board *shared = hosted->board;
    struct reproducer *reproducer = reproducer_create_alone(scenario);
    hosted->board = board_create(0);
    CHECK(reproducer != NULL && hosted->board != NULL);
    hosted->board->is_silent = true;
    const struct tape empty = {0};
    const struct run_request request = reproducer_tape_request(&empty);
    const struct result *result = reproducer_run(reproducer, &request);
    const bool passes = !hosted->is_spoiled && hosted->board->failure[0] == '\0' &&
                        result->end == RUN_END_COMPLETE && result->finding_count == 0;
    board_destroy(hosted->board);
    hosted->board = shared;
    reproducer_destroy(reproducer);
    return passes;
}
