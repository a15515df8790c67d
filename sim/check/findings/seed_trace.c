#include "sim/check/findings/seed_trace.h"

#include "reports/story/journal/trace_text.h"
#include "sim/run/reproducer.h"

#include <inttypes.h>

static enum status
print_run(struct session *session, const struct scenario *scenario, uint64_t seed)
{
    struct reproducer *reproducer = reproducer_create(scenario);
    if (reproducer == NULL) {
        complain("no memory for a run");
        return STATUS_INTERNAL;
    }
    reproducer_keep_details(reproducer);
    struct run_request request = reproducer_seed_request(scenario, seed);
    request.keep_trace = true;
    int detail = 0;
    /* If the sink crashes or hangs, the check that follows reports it. */
    if (reproducer_run_guarded(reproducer, &request, session->options->hang_after, &detail) ==
        REPRODUCER_DONE) {
        const struct traced_run run = reproducer_traced(reproducer, &session->texts);
        trace_print(&run, NULL, stdout);
    }
    reproducer_destroy(reproducer);
    return STATUS_OK;
}

enum status seed_trace_print(struct check *check)
{
    struct session *session = check->generator->session;
    const struct seed_range seeds = session->options->seeds;
    if (!session->options->given[OPTION_SEEDS] || seeds.first != seeds.last || seeds.first == 0) {
        complain("--trace: wanted beside it: --seeds with one seed, such as --seeds 17");
        return STATUS_USAGE;
    }
    const char *path = findings_save_seed(check, seeds.first);
    const enum status status =
        path == NULL
            ? STATUS_USAGE
            : print_run(session, generator_scenario_of(check->generator, seeds.first), seeds.first);
    if (status == STATUS_OK) {
        (void)printf("replay: %s replay %s --seed %" PRIu64 "%s\n",
                     text_shell_word(&session->texts, session->options->program),
                     text_shell_word(&session->texts, path),
                     seeds.first,
                     session_selection(session));
    }
    return status;
}
