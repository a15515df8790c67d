#include "sim/check/generator/pace.h"

#include <string.h>

#define INTERVAL "engine.checkpoint.interval"

/* Rows that come faster than this race with responses, not with checkpoints. */
#define DENSE_BELOW         MS(20)
#define RECORD_INTERVAL_MAX HOURS(1)
#define HURRIED_ROWS_MAX    60u /* a larger run needs its checkpoints */
/* Longer checkpoints would use up the time limits of transactions, which windows measure. */
#define DURATION_MAX SECONDS(30)

nanos pace_period(const struct settings *settings)
{
    const nanos interval = settings_at(settings, INTERVAL)->initial.number;
    const nanos pause = settings_at(settings, "engine.checkpoint.min_pause")->initial.number;
    return interval > pause ? interval : pause;
}

/* In the other runs, a sink's own timers meet many rows within one interval. */
void pace_add_rules(struct ruleset *rules)
{
    const struct settings *settings = rules->settings;
    const struct setting *interval = settings_at(settings, INTERVAL);
    if (interval->pinned || pace_period(settings) > interval->initial.number) {
        rules->paced_by_or_null = interval->path;
        ruleset_add(rules, &(struct wiring_rule){.set = "$hurried=no*7|yes"});
    }
}

static void stretch(const struct ruleset *rules,
                    const char *path,
                    nanos drawn,
                    struct setting_value *values,
                    nanos limit)
{
    const uint32_t index = settings_find(rules->settings, path);
    const nanos length = values[index].number;
    if (rules->settings->items[index].pinned || ruleset_prefers(rules, index) ||
        length < DENSE_BELOW) {
        return;
    }
    const nanos stretched =
        MS(nanos_mul(pace_period(rules->settings), length / NANOS_PER_MS) / drawn);
    const nanos bounded = stretched < limit ? stretched : limit;
    values[index] =
        (struct setting_value){.number = bounded > MS(1) ? bounded : MS(1), .given = true};
}

void pace_stretch(const struct ruleset *rules, nanos drawn, struct setting_value *values)
{
    const struct settings *settings = rules->settings;
    const bool has_checkpoints =
        strcmp(values[settings_find(settings, "engine.checkpoint.enabled")].text, "true") == 0;
    const bool is_hurried =
        strcmp(values[settings_find(settings, "$hurried")].text, "yes") == 0 &&
        values[settings_find(settings, "workload.records")].number <= HURRIED_ROWS_MAX;
    if (has_checkpoints && !is_hurried) {
        const nanos patience =
            values[settings_find(settings, "engine.checkpoint.timeout")].number / 4;
        stretch(rules, "engine.record_interval", drawn, values, RECORD_INTERVAL_MAX);
        stretch(rules,
                "engine.checkpoint.duration",
                drawn,
                values,
                patience < DURATION_MAX ? patience : DURATION_MAX);
    }
}
