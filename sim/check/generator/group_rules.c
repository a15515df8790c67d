#include "sim/check/generator/group_rules.h"

#include "scenarios/read/contracts/type.h"
#include "sim/os/words.h"

#include <inttypes.h>

/* The group's faults count as these kinds: a rebalance as `restore`, and a commit that fails, loses its
 * response or is late as `checkpoint_aborted`, `notice_lost` and `notice_late`. */
static const struct wiring_rule first_rules[] = {
    {.set = "engine.runtime==- engine.savepoint.at=- engine.savepoint.kind=- engine.barriers=- "
            "engine.routing=- engine.chained=- engine.channel_capacity=- engine.fixed_job_id=- "
            "engine.reversed_restores=- engine.checkpoint.first_id=- engine.checkpoint.duration=- "
            "engine.checkpoint.concurrent=- engine.clock_jump=- $redeploy=no"},
    {.when = "$scale=no $plan!=large", .set = "workload.splits=-|2*2|3..6*4"},
    {.set = "workload.gap_every=-*2|1..4 oracles+=task-survives"},
    {.when = "$scale=wide|wide_restart", .set = "workload.splits=17"},
    /* A rebalance harms most while requests wait or fail, and if the task keeps other partitions. */
    {.when = "$plan=requests|outage $scale=no", .set = "$rebalances=no|yes*2"},
    {.when = "$rebalances=yes",
     .set =
         "faults.kinds+=restore faults.caps.restore=2..5 engine.subtasks=2 workload.splits=3..6"},
    /* With a backlog it is put that fails, and rebalances go on while its batch waits. */
    {.when = "$rebalances=yes", .set = "$backlog=no|yes"},
    {.when = "$backlog=yes",
     .set = "workload.records=60..100 workload.padding_bytes=- workload.splits=3..4 "
            "engine.burst=6..14 "
            "engine.record_interval=100ms..400ms faults.caps.restore=12 faults.cap_total=32"},
    {.when = "$plan=recover|large", .set = "faults.caps.restore=2..5"},
    /* A crash would replay what a rebalance has just lost. */
    {.when = "$plan=recover $scale=no", .set = "$crashes=no|yes*2"},
    {.when = "$plan=recover $scale=no $crashes=no", .set = "faults.kinds-=crash,zombie"},
    {0},
};

static const struct wiring_rule last_rules[] = {
    /* One task restarts, and the others take its partitions meanwhile. */
    {.when = "$scale=no engine.subtasks=2|3", .set = "$regions=no|yes*2"},
    {.when = "$regions=yes", .set = "engine.sources=@engine.subtasks"},
    {.when = "$regions=yes engine.sources=@engine.subtasks engine.routing=forward",
     .set = "engine.restart.region=subtask engine.rescale_to==- engine.downtimes=short,request"},
    {.scope = "task-restarts",
     .condition = "each task may be restarted three times after faults end",
     .when = "engine.restart.region=subtask",
     .set = "budgets.restarts_after_heal=9"},
    {.scope = "one-topic",
     .condition = "the topics and their partitions stay as they are, and each task has a worker "
                  "and a Connector object of its own"},
    {.scope = "dead-letters-arrive",
     .condition = "the dead-letter topic, if there is one, stores each record at once"},
    {0},
};

static const struct wiring_rule staging_rule = {
    .scope = "staged-offsets",
    .condition = "the connector keeps running after its last commit, until it has loaded what it "
                 "staged; rows are judged then",
    .set = "oracles-=offset-durable",
    .without = "oracles+=offset-durable"};

static const struct wiring_rule manual_restart_rule = {
    .scope = "manual-restart",
    .condition = "someone restarts a task that dies of an outage, several failures or a permanent "
                 "error; Connect does not"};

static const struct wiring_rule auto_restart_rule = {
    .scope = "auto-restart",
    .condition =
        "every failed task is restarted, as --auto-restart or Strimzi's autoRestart declares",
    .set = "oracles-=task-survives",
    .without = "oracles+=task-survives"};

bool group_rules_keep(const struct wiring_rule *rule)
{
    return rule->scope == NULL ||
           !words_contain("latest-state savepoint-resumed exactly-once-barriers silent-connections",
                          bytes_of_text(rule->scope));
}

static void add_limit(struct ruleset *rules, uint32_t tasks_max)
{
    struct text_pool *texts = rules->settings->texts;
    ruleset_add(rules,
                &(struct wiring_rule){
                    .when = text_format(texts, "engine.subtasks>%" PRIu32, tasks_max),
                    .set = text_format(texts, "engine.subtasks=%" PRIu32, tasks_max),
                    .scope = "tasks-max",
                    .condition = text_format(texts, "tasks.max is at most %" PRIu32, tasks_max)});
    if (tasks_max < 3) {
        ruleset_add(rules,
                    &(struct wiring_rule){.set = tasks_max == 1 ? "engine.rescale_to==-"
                                                                : "engine.rescale_to==-|1,2"});
    }
}

void group_rules_add(struct ruleset *rules, uint32_t tasks_max)
{
    const struct hosted_declarations *declared = &hosted_type_of(rules->settings->sink)->declared;
    ruleset_add_table(rules, first_rules);
    ruleset_add(rules, declared->restarts_tasks ? &auto_restart_rule : &manual_restart_rule);
    if (declared->commits_staged) {
        ruleset_add(rules, &staging_rule);
    }
    if (tasks_max > 0) {
        add_limit(rules, tasks_max);
    }
    ruleset_add_table(rules, last_rules);
}
