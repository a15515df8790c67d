#include "sim/cli/replay_archive.h"

#include "reports/screen.h"
#include "scenarios/read/contracts/type.h"
#include "sim/hosted/attempts/board.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/failures.h"
#include "sim/sweep/hosted.h"
#include "sim/sweep/sweep.h"
#include "sim/worker/archive.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static void print_line(void *, enum failure_part part, const char *line)
{
    if (part != FAILURE_PART_COMMAND) { /* the user has just given it */
        (void)puts(line);
    }
}

static void print_field(const char *label, const char *text_or_null)
{
    if (text_or_null != nullptr && text_or_null[0] != '\0') {
        (void)printf("  %s: %s\n", label, text_or_null);
    }
}

static void print_question(struct report_question question)
{
    (void)printf("question %s\n  %s\n", question.id, question.text);
    print_field("triggers", question.triggers);
    print_field("expected", question.expected);
    print_field("stored", question.stored);
    print_field("remedy", question.remedy);
}

/* What `show` and --verbose print. */
static void print_violation(const struct report_violation *violation)
{
    (void)printf("finding %s[%s]\n",
                 violation->cause_or_null != nullptr ? violation->cause_or_null
                                                     : violation->oracles[0],
                 violation->triggers_or_null != nullptr ? violation->triggers_or_null : "");
    if (violation->cause_or_null != nullptr && violation->summary.title != nullptr) {
        screen_lines(violation, nullptr, print_line);
    }
    failure_lines(violation, nullptr, print_line);
    (void)fputs("  premises:", stdout);
    for (size_t i = 0; i < violation->summary.premises.count; i++) {
        (void)printf(" %s", violation->summary.premises.names[i]);
    }
    (void)putchar('\n');
}

static enum status print_findings(struct session *session,
                                  struct reproducer *reproducer,
                                  const struct run_request *request,
                                  const char *path)
{
    const struct accepted *none = text_memory(&session->texts, 1, sizeof *none);
    struct summary *all = text_memory(&session->texts, 1, sizeof *all);
    struct summary *one = text_memory(&session->texts, 1, sizeof *one);
    (void)sweep_add_by_cause(none, reproducer, request, 0, all);
    const struct failures_options options = {
        .scenario = reproducer_scenario(reproducer),
        .word = path,
        .tape = true,
        .oracles = SUMMARY_ORACLES_ALL,
        .last_seed = UINT64_MAX,
        .brief = true,
        .is_shrunk = true,
        .held_or_null = reproducer,
    };
    enum status status = all->finding_count > 0 ? STATUS_BROKEN : STATUS_OK;
    for (uint32_t i = 0; i < all->finding_count; i++) {
        struct report_run run = {0};
        one->findings[0] = all->findings[i];
        one->finding_count = 1;
        status = status_worse(status, failures_collect(session, &options, one, &run));
        for (size_t k = 0; k < run.violation_count; k++) {
            print_violation(&run.violations[k]);
        }
    }
    return status;
}

/* Those about a sample have been printed after the trial run. */
static enum status print_questions(const struct reproducer *reproducer)
{
    enum status status = STATUS_OK;
    const struct kept_question *questions = nullptr;
    const uint32_t count = reproducer_questions(reproducer, &questions);
    for (uint32_t i = 0; i < count; i++) {
        if (questions[i].sample == 0) {
            print_question(question_of_kept(&questions[i]));
            status = STATUS_NO_VERDICT;
        }
    }
    return status;
}

static enum status
judge_run(struct session *session, struct reproducer *reproducer, const char *path)
{
    struct hosted *hosted = session->hosted_or_null;
    struct board *board = hosted_board(hosted);
    board->failure[0] = '\0';
    board_open(board, UINT64_MAX);
    worker_archive_choose_run(hosted, path);
    struct run_request request = reproducer_tape_request(&reproducer_scenario(reproducer)->tape);
    request.keep_trace = true;
    reproducer_keep_details(reproducer);
    const struct result *result = reproducer_run(reproducer, &request);
    board->is_open = false;
    const bool has_verdict = result->verdict != RUN_LIMIT && result->verdict != RUN_REFUSED;
    (void)printf("run %s: %s\n",
                 path,
                 !has_verdict                ? "no verdict"
                 : result->finding_count > 0 ? "violation"
                                             : "no violation");
    print_field("twins", worker_archive_twins(hosted) + (worker_archive_twins(hosted)[0] == ' '));
    print_field("changed",
                worker_archive_has_drifted(hosted)
                    ? "it has another digest than when it was recorded"
                    : nullptr);
    if (!has_verdict) {
        print_field("why", result->message);
        return STATUS_INTERNAL;
    }
    const enum status found = print_findings(session, reproducer, &request, path);
    const enum status asked = print_questions(reproducer);
    for (uint32_t i = 0; i < board->note_count; i++) {
        print_field("note", board->notes[i].text);
    }
    return found != STATUS_OK ? found : asked;
}

static enum status replay_file(struct session *session, const char *path)
{
    struct scenario *scenario = nullptr;
    enum status status = session_scenario(session, path, &scenario);
    if (status != STATUS_OK) {
        return status;
    }
    struct reproducer *reproducer = reproducer_create(scenario);
    if (reproducer == nullptr) {
        complain("no memory for a run");
        status = STATUS_INTERNAL;
    } else {
        status = judge_run(session, reproducer, path);
        reproducer_destroy(reproducer);
    }
    scenario_destroy(scenario);
    return status;
}

/* Each run gets a fork of the state after the trial runs, so its report does not depend on the other arguments. */
static enum status replay_in_fork(struct session *session, const char *path)
{
    (void)fflush(nullptr);
    const pid_t child = fork();
    if (child == 0) {
        exit((int)replay_file(session, path));
    }
    int ending = 0;
    while (child > 0 && waitpid(child, &ending, 0) < 0 && errno == EINTR) {
    }
    if (child < 0 || !WIFEXITED(ending) || WEXITSTATUS(ending) > STATUS_NO_VERDICT) {
        complain("replay: the process for %s could not be started, or crashed", path);
        return STATUS_INTERNAL;
    }
    return (enum status)WEXITSTATUS(ending);
}

enum status replay_archive(const struct options *options)
{
    struct session session;
    enum status status = session_open(&session, options);
    const bool is_open = status == STATUS_OK;
    for (const struct report_question *at =
             is_open ? hosted_type_of(session_sink(&session))->questions : nullptr;
         at != nullptr;
         at = at->next) {
        print_question(*at);
        status = STATUS_NO_VERDICT;
    }
    for (size_t i = 0; is_open && i < options->argument_count; i++) {
        status = status_worse(status, replay_in_fork(&session, options->arguments[i]));
    }
    session_close(&session);
    return status;
}
