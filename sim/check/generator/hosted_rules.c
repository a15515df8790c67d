/* What varies for a hosted sink. It gets about a thousand runs instead of 20,000, so most runs are short
 * and recover from a failure. extremes.h has the others. */
#include "scenarios/read/contracts/code_setting.h"
#include "scenarios/read/contracts/raised_setting.h"
#include "scenarios/read/contracts/second_instance.h"
#include "scenarios/read/contracts/tasks.h"
#include "sim/check/generator/extremes.h"
#include "sim/check/generator/group_rules.h"
#include "sim/check/generator/job_rules.h"
#include "sim/check/generator/limit_rules.h"
#include "sim/check/generator/pace.h"
#include "sim/check/generator/refused_modes.h"
#include "sim/check/generator/shared_rules.h"
#include "sim/check/hosted.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

#define OUTPUT_DELAY_DEFAULT_MS (5u * 60 * 1000)

static const struct wiring_rule plan_rules[] = {
    /* recover: crashes, and a few failed requests. requests: only those, so that no replay hides what
     * they lost. outage: one that outlasts the sink's retries. large: rows that fill a client's batches
     * between two checkpoints. absorb: fewer transient errors than the sink has declared attempts. */
    {.set = "$plan=recover*20|requests*4|outage*2|large oracles+=scope"},
    {.when = "budgets.attempts>0 $plan=recover", .set = "$plan=recover*5|absorb"},
    {0},
};

static const struct wiring_rule first_rules[] = {
    /* Workload and topology. A checkpoint mostly covers a few records, so that input is left after it. */
    {.set = "workload.records=1..7|8..24*8|24..60 workload.padding_bytes=-*5|200..20000 "
            "engine.sources=-|2*2 engine.subtasks=-*4|2*4|3 workload.splits=-*2|2..4 "
            "engine.routing=-|round_robin|hash engine.chained=-*3|false engine.burst=-*8|2..6 "
            "engine.record_interval=-*2|250ms..400ms*9|20ms..250ms link.latency=-*2|5ms..100ms "
            "engine.checkpoint.interval=-|300ms..700ms*10|2s..5s engine.checkpoint.timeout=1d*2|- "
            "engine.checkpoint.duration=-|50ms..1s engine.checkpoint.concurrent=-*4|2 "
            "engine.barriers=-*9|unaligned"},
    {.set = "workload.split_skew=-*5|3/4 engine.channel_capacity=-*5|1..4"},
    {.when = "workload.records>14", .set = "engine.burst=-|2..3*2"},
    {.when = "workload.records>24", .set = "engine.burst=3..6*4|7..30"},
    /* Rows keep coming while requests are in flight, so an error finds a client's next batch open. */
    {.when = "$plan=requests|outage|absorb $scale=no", .set = "$dense=no*2|yes"},
    {.when = "$dense=yes",
     .set = "workload.records=30..60 workload.padding_bytes=- engine.burst=-|2 engine.subtasks=- "
            "engine.sources=- engine.record_interval=1ms*2|2ms..20ms link.latency=-|2ms..5ms"},
    {.when = "$plan=large",
     .set = "workload.records=7..9 workload.padding_bytes=20000..200000*4|1700000 engine.sources=- "
            "engine.subtasks=- engine.burst=7 engine.record_interval=- "
            "engine.checkpoint.interval=500ms"},

    /* Faults. Each kind has a small cap, so that failed requests cannot use up the crashes. */
    {.set =
         "faults.kinds=order,latency,service,reading," REQUEST_FAULTS " faults.cap_total=16 "
         "faults.caps.request_lost=1..2 faults.caps.answer_lost=1..2 faults.caps.applied_later=1 "
         "faults.caps.refused=1..3 faults.caps.ambiguous=1..2 faults.caps.stream_cut=1..2 "
         "faults.caps.latency=2 faults.caps.zombie=1 faults.caps.outage=1 "
         "faults.outage_calls=-*2|2..12 "
         "engine.downtimes=short,request budgets.choices=60000 budgets.arena_bytes=1073741824"},
    {.when = "$plan=requests",
     .set = "faults.terminal_errors=-|true faults.random_start=false|true*2 $errors=no|any|own"},
    {.when = "$plan=outage",
     .set = "faults.kinds=order,service,reading,outage faults.outage_calls=13..400 "
            "workload.records=8..24 faults.random_start=false|true $errors=no|retried*2|any|own"},
    /* Without keepalives, TCP takes a quarter of an hour to give a silent connection up. */
    {.when = "$plan=absorb",
     .set = "faults.cap_total=1*2|2..4 faults.outage_calls=-|2..12 $errors=no|retried "
            "engine.checkpoint.timeout=1d link.deadline_default=-|15m"},
    {.when = "$plan=requests $scale=no engine.checkpoint.timeout=1d",
     .set = "link.deadline_default=-*3|15m"},
    {.scope = "silent-connections",
     .condition = "output may be late in a run whose connections can stay silent for minutes",
     .when = "link.deadline_default>2m",
     .set = "oracles-=timely-output"},
    {.when = "$plan=recover", .set = "$errors=no*12|retried|any*2|own"},
    {.when = "$plan=recover $errors!=no", .set = "faults.outage_calls=-|2..40"},
    /* Any call can end with these. Other codes state a fact about the request or the data, so the
     * rules of a service add those that no sink could act on ($errors=own). */
    {.when = "$errors=retried",
     .set = "faults.error_code=UNAVAILABLE*2|DEADLINE_EXCEEDED|RESOURCE_EXHAUSTED"},
    {.when = "$errors=any|own",
     .set = "faults.error_code=INTERNAL|UNKNOWN|CANCELLED|PERMISSION_DENIED|UNAUTHENTICATED|"
            "RESOURCE_EXHAUSTED|DATA_LOSS"},
    /* An outage lasts only if the client retries its code. Some retry these, and give up in the end. */
    {.when = "$plan=outage $errors=any $scale=no",
     .set = "faults.error_code=INTERNAL*2|CANCELLED|UNKNOWN"},
    {.when = "$plan=recover|large",
     .set = "faults.kinds+=" ENGINE_FAULTS " faults.caps.crash=1*2|2..3 faults.caps.restore=2 "
            "faults.caps.checkpoint_aborted=1..2 faults.caps.notice_lost=1..2 "
            "faults.caps.notice_late=1 "
            "engine.rescale_to=-|1,3|1,2 engine.zombies=-|true engine.restart.delay=-*2|100ms..5s "
            "engine.detection=-*2|1ms..2s engine.savepoint.at=-*9|middle|first|last "
            "$redeploy=no*5|yes $calm=no|yes"},
    /* What Flink numbers, and when it starts again. */
    {.set = "engine.checkpoint.first_id=-*10|7..9*2|97..99|253..255|65534|2147483646 "
            "engine.fixed_job_id=-*2|true engine.repeats_numbers=true "
            "engine.reversed_restores=-|true"},
    {.when = "$plan=recover|requests", .set = "engine.clock_jump=-*9|1s..1m"},
    {.when = "$plan=recover", .set = "engine.clock_offset=-*9|1s..1m"},
    {.when = "$plan=recover $scale=no", .set = "faults.kinds+=memory faults.caps.memory=1"},
    {.when = "$calm=yes", .set = "$errors=no faults.error_code=-"},
    {.when = "$calm=yes", .set = "faults.kinds-=" REQUEST_FAULTS},
    /* The catalogue shares the caps, so other runs keep them for the most common faults. */
    {.when = "$plan=requests $errors=no", .set = "faults.catalogue=true faults.caps.refused=3..8"},
    {.when = "$plan=requests $errors!=no", .set = "faults.catalogue=-|true"},
    {.when = "$plan=outage $errors=no $scale=no", .set = "faults.catalogue=-|true"},
    {.when = "$plan=recover $calm=no $scale=no", .set = "faults.catalogue=-*2|true"},
    /* A scale-down gives one subtask the states and committables of several. */
    {.when = "$plan=recover engine.subtasks>1", .set = "engine.rescale_to=1*2|1,3|-"},
    {.when = "engine.savepoint.at!=never", .set = "engine.savepoint.kind=-|stop*3"},
    {.when = "$plan=recover committer!=none", .set = "engine.runtime=-*11|batch"},
    /* Without checkpoints, only the end of input makes a writer wait for its responses. */
    {.when = "$plan=recover|requests committer=none $scale=no", .set = "engine.runtime=-*19|batch"},
    /* Such a sink leaves nothing at the service that a later attempt needs. */
    {.when = "$plan=recover committer=none guarantee=at-least-once",
     .set = "engine.downtimes=@engine.downtimes*3|short,after_release"},

    {.when = "budgets.attempts>0 $plan=requests|outage|absorb",
     .set =
         "oracles+=no-needless-restart absorbs+=" REQUEST_FAULTS ",UNAVAILABLE,DEADLINE_EXCEEDED"},

    {CONDITION_RESTARTS(", and up to three times after they end"),
     .set = "engine.restart.attempts=20 engine.restart.strategy=fixed_delay "
            "budgets.restarts_after_heal=3"},
    {CONDITION_LATEST_STATE,
     .set = "engine.older_restores=- engine.stateless_restores=- engine.source.keeps=-"},
    {CONDITION_TIMELY_REQUESTS, .without = "link.late_effect_max=1m..20m"},
    {CONDITION_KNOWN_BEHAVIOUR},
    {CONDITION_SAVEPOINT_RESUMED},
    {CONDITION_EXACTLY_ONCE_BARRIERS, .set = "engine.barriers=exactly_once*9|unaligned"},
    {.when = "guarantee=at-least-once", .set = "engine.barriers=-*7|unaligned|at_least_once"},
    {.scope = "close-clocks",
     .condition = "the clocks of writers and committers start at most 1m from true time, and jump "
                  "by at most 1m",
     .when = "$plan=recover",
     .without = "engine.clock_offset=10m..2h"},
    {.scope = "one-process",
     .condition = "all operators share one process; the static state of libraries, "
                  "and files outside the temporary folder, survive a crash"},
    {0},
};

/* SinkMaterializer counts the copies of a row, so one that it gets twice outlives its delete. */
static const struct wiring_rule materializer_rule = {
    .scope = "materializer-barriers",
    .condition = "checkpoints run in EXACTLY_ONCE mode if the planner adds a SinkMaterializer",
    .when = "option.upsert_key=other guarantee=at-least-once",
    .set = "engine.barriers=exactly_once*7|unaligned",
    .without = "engine.barriers=at_least_once"};

static const struct wiring_rule last_rules[] = {
    /* A zombie harms most if input is left after a checkpoint, and comes in another order than its
     * replacement sees. */
    {.when = "engine.zombies=true $plan=recover $scale=no",
     .set = "engine.zombie_input=true workload.records=8..20 engine.burst=-|2 "
            "engine.record_interval=- "
            "engine.checkpoint.interval=300ms..1s workload.splits=2..4"},
    /* A zombie's commit overlaps its successor's only if a commit takes longer than a restart. */
    {.when = "engine.zombies=true $plan=recover $scale=no committer!=none",
     .set = "$overlap=no|yes"},
    {.when = "$overlap=yes",
     .set = "link.latency=30ms..100ms engine.restart.delay=100ms..300ms engine.detection=-"},
    {.when = "engine.runtime=batch",
     .set = "engine.checkpoint.enabled==false engine.savepoint.at==- engine.rescale_to==- "
            "engine.barriers=- $redeploy=no"},
    {.when = "$redeploy=yes", .set = "engine.next_sink.type=@sink.type"},
    {.when = "engine.clock_jump>0", .set = "faults.kinds+=clock"},
    {.when = "engine.clock_offset>0", .set = "faults.kinds+=clock"},
    /* Few services document these for a write. The codes that remain, such as ALREADY_EXISTS, state a
     * fact on which a correct sink acts. */
    {.when = "profile=adversary $errors=any $scale=no",
     .set = "faults.error_code=@faults.error_code|ABORTED|UNIMPLEMENTED"},
    {RULE_OWN_ERROR_CODES},
    {0},
};

/* Flink's default: in a forward job, one subtask restarts while the other goes on. */
static const struct wiring_rule region_rules[] = {
    {.when = "$plan=recover committer!=global $scale=no engine.runtime=streaming",
     .set = "$regions=no*7|yes"},
    {.when = "$regions=yes",
     .set = "engine.subtasks=2 engine.sources=@engine.subtasks workload.splits=-|2..4 "
            "engine.routing=- engine.savepoint.at=- $redeploy=no"},
    {.when = "$regions=yes engine.routing=forward engine.subtasks=2 "
             "engine.sources=2 engine.savepoint.at=never engine.older_restores=false",
     .set = "engine.restart.region=subtask engine.rescale_to==- engine.downtimes=short,request"},
    {.scope = "region-restarts",
     .condition = "with region failover, each region may restart three times after faults end",
     .when = "engine.restart.region=subtask",
     .set = "budgets.restarts_after_heal=6"},
    {0},
};

static const struct wiring_rule second_instance_rule = {
    .when = "engine.runtime=streaming $scale=no",
    .set = "option." SECOND_INSTANCE_OPTION "=-*7|true",
};

/* The sink declares the range that it is meant to work in, so all of it is drawn. */
static const char *alternatives_of(struct text_pool *texts, const struct sink_option *option)
{
    if (option->type == SINK_OPTION_BOOL) {
        return option->fallback != 0 ? "-|false" : "-|true";
    }
    if (option->type == SINK_OPTION_ENUM) {
        const char *all = "-";
        for (const char *const *name = option->names; *name != NULL; name++) {
            all = text_format(texts, "%s|'%s'", all, *name);
        }
        return all;
    }
    const bool is_time = option->type == SINK_OPTION_DURATION;
    const char *unit = is_time ? "ms" : "";
    const uint64_t min = option->min / (is_time ? NANOS_PER_MS : 1);
    const uint64_t max = option->max / (is_time ? NANOS_PER_MS : 1);
    const uint64_t small = min + (option->type == SINK_OPTION_COUNT ? 4 : 200);
    return text_format(texts,
                       "-|%" PRIu64 "%s..%" PRIu64 "%s*2|%" PRIu64 "%s..%" PRIu64 "%s",
                       min,
                       unit,
                       small < max ? small : max,
                       unit,
                       min,
                       unit,
                       max,
                       unit);
}

static void add_option(struct ruleset *rules, const struct sink_option *option)
{
    struct text_pool *texts = rules->settings->texts;
    const char *alternatives = alternatives_of(texts, option);
    ruleset_add(rules,
                &(struct wiring_rule){
                    .set = text_format(texts, "option.%s=%s", option->key, alternatives)});
    /* Sizes are what users change between deployments. */
    if (option->type == SINK_OPTION_COUNT || option->type == SINK_OPTION_BYTES) {
        ruleset_add(rules,
                    &(struct wiring_rule){
                        .when = "$redeploy=yes",
                        .set = text_format(texts, "next.%s=%s", option->key, alternatives)});
    }
}

static void add_patience(struct ruleset *rules, const struct hosted_type *type)
{
    const struct hosted_declarations *declared = &type->declared;
    const uint32_t delay_ms = declared->output_delay_ms;
    const char *set = text_format(rules->settings->texts,
                                  "%sbudgets.stall=%" PRIu64 "ms budgets.attempts=%" PRIu32,
                                  type->can->has_group ? "" : "oracles+=timely-output ",
                                  (uint64_t)declared->processing_windows_ms +
                                      (delay_ms > 0 ? delay_ms : OUTPUT_DELAY_DEFAULT_MS),
                                  declared->attempts);
    ruleset_add(rules, &(struct wiring_rule){.set = set});
    set = text_format(rules->settings->texts,
                      "oracles+=bounded-wait budgets.wait=%" PRIu32 "ms",
                      declared->gives_up_after_ms);
    ruleset_add(rules, &(struct wiring_rule){.set = set});
    for (uint32_t code = 0; code < PORT_CODE_COUNT; code++) {
        if ((declared->retried_codes >> code & 1) != 0) {
            set = text_format(rules->settings->texts, "absorbs+=%s", port_code_name((uint8_t)code));
            ruleset_add(rules, &(struct wiring_rule){.set = set});
        }
    }
}

void hosted_add_rules(struct generator *generator)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    add_patience(&generator->rules, type);
    ruleset_add_table(&generator->rules, plan_rules);
    extremes_add_plans(&generator->rules);
    for (const struct wiring_rule *rule = first_rules; rule->set != NULL || rule->scope != NULL;
         rule++) {
        if (!type->can->has_group || group_rules_keep(rule)) {
            ruleset_add(&generator->rules, rule);
        }
    }
    pace_add_rules(&generator->rules);
    const char *undrawn = type->service->undrawn_options_or_null;
    for (uint32_t i = 0; i < type->sink.option_count; i++) {
        const struct sink_option *option = &type->sink.options[i];
        const bool is_second = type->declared.second_destination != 0 &&
                               strcmp(option->key, SECOND_INSTANCE_OPTION) == 0;
        if (!is_second && strcmp(option->key, HOSTED_RAISED_SETTING_OPTION) != 0 &&
            strcmp(option->key, HOSTED_CODE_SETTING_OPTION) != 0 &&
            lowered_limits_of_option(&type->declared.limits, option->key) == NULL &&
            (undrawn == NULL || !words_contain(undrawn, bytes_of_text(option->key)))) {
            add_option(&generator->rules, option);
        }
        if (type->sql_or_null != NULL && strcmp(option->key, "upsert_key") == 0) {
            ruleset_add(&generator->rules, &materializer_rule);
        }
    }
    ruleset_add_table(&generator->rules, type->service->rules);
    if (type->model_rule[0] != '\0') {
        ruleset_add(&generator->rules, &(struct wiring_rule){.set = type->model_rule});
    }
    if (type->is_on_flink) {
        ruleset_add(&generator->rules,
                    &(struct wiring_rule){
                        .set = "engine.object_reuse=-*3|true engine.timestamps=-*3|false"});
    }
    /* The engine upgrades neither a batch job nor one whose regions restart alone. */
    if (type->tasks.needs_streaming || type->is_upgrade) {
        ruleset_add(&generator->rules, &tasks_streaming_rule);
    }
    refused_modes_add_rules(&generator->rules);
    if (type->can->rules_or_null != NULL) {
        ruleset_add_table(&generator->rules, type->can->rules_or_null);
    }
    if (!type->can->has_group && !type->is_upgrade) {
        ruleset_add_table(&generator->rules, region_rules);
    }
    if (type->declared.second_destination != 0) {
        ruleset_add(&generator->rules, &second_instance_rule);
    }
    extremes_add_sizes(&generator->rules);
    limit_rules_add(generator);
    refused_modes_keep_batch(&generator->rules);
    if (type->can->has_group) {
        group_rules_add(&generator->rules, type->tasks.count_max);
    }
    job_rules_add(&generator->rules);
    ruleset_add_table(&generator->rules, last_rules);
}
