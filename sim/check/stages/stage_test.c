/* Probes get their settings and choices, and those that count become findings.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/check/stages/stage.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/check/findings/findings.h"
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#include <string.h>

struct seen {
    uint32_t records;
    uint32_t subtasks;
    uint32_t crashes;
    bool has_older_restores;
};

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)context;
    (void)data;
    (void)snprintf(probe->name, sizeof probe->name, "probe %u", (unsigned)index);
    (void)snprintf(probe->preferred,
                   sizeof probe->preferred,
                   "$plan=recover workload.records=9 engine.subtasks=3 engine.older_restores=true");
    (void)snprintf(probe->forced, sizeof probe->forced, "oracles=nothing-written");
}

static uint32_t crash_once(void *data, const struct stage_draw *draw)
{
    (void)data;
    return strcmp(draw->site->name, "engine.crash") == 0 && draw->ordinal == 0 ? 1 : 0;
}

static void observe(void *data, struct reproducer *reproducer)
{
    const struct job_config *job = &reproducer_scenario(reproducer)->config.job;
    *(struct seen *)data = (struct seen){job->log->record_count,
                                         job->subtasks,
                                         reproducer_result(reproducer)->crashes,
                                         job->older_restores};
}

static bool take_second(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    assert_null(outcome->refusal_or_null);
    assert_int_equal(outcome->probe->choice_count, 1);
    *(struct seen *)context = *(const struct seen *)outcome->data;
    return index == 1;
}

static void a_probe_that_counts_is_shrunk_and_replays(void **state)
{
    struct workshop *workshop = *state;
    const char *const name = "generic-idempotent";
    const struct options options = {.program = "sinkproof",
                                    .arguments = &name,
                                    .jobs = 2,
                                    .shard = {1, 1},
                                    .out = workshop->folder,
                                    .sets = {"engine.subtasks=2"},
                                    .set_count = 1};
    struct session session;
    struct generator *generator = text_memory(&workshop->texts, 1, sizeof *generator);
    struct check *check = text_memory(&workshop->texts, 1, sizeof *check);
    check->generator = generator;
    struct seen seen = {0};
    const struct stage_batch batch = {.title = "probes",
                                      .count = 3,
                                      .data_size = sizeof seen,
                                      .context = &seen,
                                      .describe = describe,
                                      .choose = crash_once,
                                      .observe = observe,
                                      .take = take_second};
    assert_int_equal(session_open(&session, &options), STATUS_OK);
    assert_int_equal(generator_open(generator, &session, catalogue_sink(bytes_of_text(name))),
                     STATUS_OK);
    assert_int_equal(stages_open(&check->stages, generator, &check->accepted), STATUS_OK);
    assert_int_equal(stage_run(&check->stages, &batch), STATUS_OK);
    assert_int_equal(seen.records, 9);
    assert_int_equal(seen.subtasks, 2);    /* the user's setting wins */
    assert_false(seen.has_older_restores); /* and so does a condition */
    assert_int_equal(seen.crashes, 1);
    assert_int_equal(check->stages.summary->runs, 1);

    struct report_run run = {0};
    uint32_t shown = 0;
    assert_int_equal(findings_collect(check, check->stages.summary, &run, &shown), STATUS_OK);
    assert_int_equal(run.violation_count, 1);
    assert_string_equal(run.violations[0].run_or_null, "probe 1");
    assert_int_equal(run.violations[0].deviations, 0);
    assert_null(strstr(run.violations[0].settings_or_null, "workload.records"));
    workshop_must(workshop, "\"$SINKPROOF\" replay *.json", 1);
    stages_close(&check->stages);
    generator_close(generator);
    session_close(&session);
}

TEST_MAIN(stage,
          cmocka_unit_test_setup_teardown(a_probe_that_counts_is_shrunk_and_replays,
                                          workshop_open,
                                          workshop_close))
