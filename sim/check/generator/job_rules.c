#include "sim/check/generator/job_rules.h"

#include "scenarios/read/contracts/type.h"

#include <inttypes.h>
#include <string.h>

#define PACED_WINDOW_MIN_MS 4000u /* the usual input lasts for several shorter ones */
#define PACED_WINDOW_MAX_MS (60u * 60 * 1000)

static const struct wiring_rule processing_time_rule = {
    .scope = "endless-input",
    .condition = "the input never ends, since Flink then drops the open processing-time windows",
    .set = "engine.bounded=false",
    .without = "engine.bounded=true"};

static const struct wiring_rule event_time_rules[] = {
    {.set = "engine.timestamps=-"},
    {.scope = "event-time",
     .condition = "rows may wait in an event-time window for as long as the watermark stands still",
     .when = "engine.checkpoint.enabled=true",
     .set = "oracles-=timely-output"},
    {0},
};

/* Flink refuses an unbounded source in batch mode. */
static const struct wiring_rule unbounded_rule = {.when = "engine.bounded=false",
                                                  .set = "engine.runtime==-"};

/* In half of the runs the input spans several windows, so that they close between crashes. */
static void add_pace_of_windows(struct ruleset *rules, uint32_t length_ms)
{
    ruleset_add(rules,
                &(struct wiring_rule){.when = "$scale=no $plan=recover committer=none",
                                      .set = "$spans_windows=no|yes"});
    ruleset_add(
        rules,
        &(struct wiring_rule){.when = "$spans_windows=yes",
                              .set = text_format(rules->settings->texts,
                                                 "engine.record_interval=%" PRIu32
                                                 "ms engine.checkpoint.interval=%" PRIu32 "ms",
                                                 length_ms / 3,
                                                 length_ms / 5 * 2)});
}

static bool is_switched_off(const struct settings *settings, const char *path)
{
    const struct setting *setting = settings_at(settings, path);
    return setting->pinned && strcmp(setting->initial.text, "false") == 0;
}

static void add_checkpoints_of_cluster(struct ruleset *rules, const struct sql_table *table)
{
    if (table->without_checkpoints[0] != '\0' &&
        !settings_at(rules->settings, "engine.checkpoint.interval")->pinned &&
        !is_switched_off(rules->settings, "engine.checkpoint.enabled")) {
        ruleset_add(rules,
                    &(struct wiring_rule){
                        .scope = "checkpoints-enabled",
                        .condition = text_format(rules->settings->texts,
                                                 "the cluster enables checkpoints; otherwise %s",
                                                 table->without_checkpoints)});
    }
}

void job_rules_add(struct ruleset *rules)
{
    const struct hosted_type *type = hosted_type_of(rules->settings->sink);
    const uint32_t length_ms = type->declared.processing_windows_ms;
    if (length_ms > 0) {
        ruleset_add(rules, &processing_time_rule);
    }
    if (length_ms >= PACED_WINDOW_MIN_MS && length_ms <= PACED_WINDOW_MAX_MS) {
        add_pace_of_windows(rules, length_ms);
    }
    if (type->declared.has_event_time_window) {
        ruleset_add_table(rules, event_time_rules);
    }
    if (length_ms > 0 || is_switched_off(rules->settings, "engine.bounded")) {
        ruleset_add(rules, &unbounded_rule);
    }
    if (type->sql_or_null != NULL) {
        add_checkpoints_of_cluster(rules, type->sql_or_null);
    }
}

const char *job_rules_limits(const struct ruleset *rules)
{
    const struct settings *settings = rules->settings;
    const struct hosted_type *type = hosted_type_of(settings->sink);
    if (type == NULL) {
        return "";
    }
    const bool may_end = !is_switched_off(settings, "engine.bounded");
    return text_format(
        settings->texts,
        "%s%s",
        type->declared.processing_windows_ms > 0 && may_end
            ? "a processing-time window drops its rows if the input ends, or if the job is stopped "
              "with --drain\n"
            : "",
        is_switched_off(settings, "engine.checkpoint.enabled")
            ? "without checkpoints, each restart read the input from its start; a source that "
              "resumes later loses the rows that were on their way\n"
            : "");
}
