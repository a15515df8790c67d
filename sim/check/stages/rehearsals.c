#include "sim/check/stages/rehearsals.h"

#include "sim/os/interrupt.h"
#include "sim/sweep/review.h"
#include "sim/worker/forks/rehearsal.h"

#define SEEDS_TO_PAY 20u
#define TIME_TO_PAY  SECONDS(45)
/* Most bugs show in the first runs, and a check with --stop-at then ends. */
#define RUNS_BEFORE_STOP 16u

static void say(const struct stages *stages, const char *text)
{
    if (stages->progress_or_null != NULL) {
        progress_end(stages->progress_or_null); /* it wipes the line */
    }
    complain("%s: %s", stages->generator->session->options->sink, text);
}

void rehearsals_consider(struct stages *stages, bool has_cells_left, uint64_t seeds_left)
{
    struct session *session = stages->generator->session;
    const struct options *options = session->options;
    if (session->hosted_or_null == NULL || !rehearsal_is_due(session->hosted_or_null) ||
        (!has_cells_left && seeds_left < SEEDS_TO_PAY && options->duration < TIME_TO_PAY) ||
        (options->stop_at != NULL && stages->summary->runs < RUNS_BEFORE_STOP)) {
        return;
    }
    const char *obstacle = rehearsal_run(session->hosted_or_null);
    if (obstacle == NULL) {
        stages_restart_workers(stages);
    } else if (!interrupt_is_pending()) {
        say(stages,
            text_format(
                &session->texts, "each attempt starts cold, which is slower, since %s", obstacle));
    }
    if (obstacle == NULL && options->given[OPTION_VERBOSE]) {
        say(stages, "the search uses forks of a JVM that has rehearsed it");
    }
}

/* --- confirmation ------------------------------------------------------------------------------ */

/* A run of the search: a probe, or else a seed. */
struct witness {
    struct probe *probe_or_null;
    uint64_t seed;
};

/* Whether it has that culprit again; or without one, whether it has no verdict again. */
static bool
repeats(struct generator *generator, struct witness witness, const struct culprit *culprit_or_null)
{
    struct probe *probe = witness.probe_or_null;
    const struct scenario *saved = probe == NULL ? NULL : probe->scenario_or_null;
    struct scenario *built = probe == NULL || saved != NULL
                                 ? NULL
                                 : probe_build(generator, probe, &(struct scenario_fault){{0}});
    const struct scenario *scenario = probe == NULL ? generator_scenario_of(generator, witness.seed)
                                      : saved != NULL ? saved
                                                      : built;
    struct reproducer *reproducer = scenario == NULL ? NULL : reproducer_create(scenario);
    bool does = false;
    if (reproducer != NULL) {
        const struct tape tape =
            probe == NULL || saved != NULL ? scenario->tape : probe_tape(probe);
        const struct run_request request = probe == NULL
                                               ? reproducer_seed_request(scenario, witness.seed)
                                               : reproducer_tape_request(&tape);
        does = culprit_or_null != NULL ? reproducer_shows(reproducer, &request, culprit_or_null, 0)
                                       : reproducer_run(reproducer, &request)->verdict == RUN_LIMIT;
        reproducer_destroy(reproducer);
    }
    if (built != NULL) {
        scenario_destroy(built);
    }
    return does;
}

static bool findings_repeat(struct stages *stages)
{
    const struct summary *summary = stages->summary;
    bool all_do = true;
    for (uint32_t i = 0; i < summary->finding_count && all_do && !interrupt_is_pending(); i++) {
        const struct summary_finding *finding = &summary->findings[i];
        const struct culprit culprit = {
            .oracle = finding->oracle,
            .subject_kind = finding->subject_kind,
            .subject = CULPRIT_ANY_RECORD,
            .cause_or_null = finding->cause[0] != '\0' ? finding->cause : NULL,
        };
        const struct witness witness = {stages_witness(stages, finding), finding->seed};
        all_do = summary_covers(summary, finding) || repeats(stages->generator, witness, &culprit);
    }
    return all_do;
}

/* NULL if there is none. */
static const char *disagreement(struct stages *stages)
{
    struct generator *generator = stages->generator;
    const struct summary *summary = stages->summary;
    const struct witness limited = {summary->limit_seed == 0 ? stages->limited_or_null : NULL,
                                    summary->limit_seed};
    struct board *board = hosted_board(generator->session->hosted_or_null);
    if (board->failure[0] != '\0') {
        return "a fork of a rehearsed JVM could not go on";
    }
    board_close(board);
    if (!findings_repeat(stages)) {
        return "a cold JVM does not repeat a finding in a fork of a rehearsed one";
    }
    const struct review review = {
        generator->session, generator->simplest, generator_scenario_of, generator};
    return (summary->limited == 0 || repeats(generator, limited, NULL)) && review_agrees(&review)
               ? NULL
               : "a run in a cold JVM differs from the same run in a fork of a rehearsed one";
}

bool rehearsals_are_confirmed(struct stages *stages)
{
    struct session *session = stages->generator->session;
    struct hosted *hosted = session->hosted_or_null;
    if (hosted == NULL || !rehearsal_is_used(hosted) || interrupt_is_pending()) {
        return true;
    }
    stages_restart_workers(stages);
    rehearsal_discard(hosted);
    const char *why = disagreement(stages);
    if (why == NULL || interrupt_is_pending()) {
        return true;
    }
    say(stages,
        text_format(&session->texts, "%s, so the search begins again with cold starts", why));
    struct board *board = hosted_board(hosted);
    board->failure[0] = '\0';
    board->has_sweep_failed = false;
    board->cannot_judge = false;
    board->has_question = false;
    return false;
}
