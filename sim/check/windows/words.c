#include "sim/check/windows/words.h"

#include <inttypes.h>

const char *window_duration_text(struct text_pool *texts, nanos duration)
{
    static const struct {
        const char *name;
        nanos length;
    } units[] = {
        {"d", DAYS(1)}, {"h", HOURS(1)}, {"m", MINUTES(1)}, {"s", SECONDS(1)}, {"ms", MS(1)}};
    size_t i = 0;
    while (i + 1 < ARRAY_COUNT(units) && duration < units[i].length) {
        i++;
    }
    const char *whole =
        text_format(texts, "%" PRIu64 "%s", duration / units[i].length, units[i].name);
    const uint64_t rest =
        i + 1 < ARRAY_COUNT(units) ? duration % units[i].length / units[i + 1].length : 0;
    return rest == 0 ? whole
                     : text_format(texts, "%s %" PRIu64 "%s", whole, rest, units[i + 1].name);
}

const char *window_kind_text(enum delay_kind kind, bool has_checkpoints)
{
    static const char *const kinds[DELAY_KIND_COUNT] = {
        [DELAY_NONE] = "no delay",
        [DELAY_DOWNTIME] = "downtime",
        [DELAY_OUTAGE] = "service outage",
        [DELAY_LOST_RESPONSES] = "lost responses",
        [DELAY_SLOW_CHECKPOINT] = "slow checkpoints",
        [DELAY_IDLE] = "idle input",
        [DELAY_RESTART_LOOP] = "restart loop",
    };
    return kind == DELAY_SLOW_CHECKPOINT && !has_checkpoints ? "failing offset commits"
                                                             : kinds[kind];
}

const char *
window_delay_text(struct text_pool *texts, const struct delay_config *delay, bool has_checkpoints)
{
    static const char *const moments[DELAY_MOMENT_COUNT][2] = {
        [DELAY_AT_BARRIER] = {"an offset commit", "a barrier"},
        [DELAY_BEFORE_CHECKPOINT] = {"just before an offset commit",
                                     "just before a checkpoint completes"},
        [DELAY_BEFORE_COMMIT] = {"just after an offset commit",
                                 "just after a checkpoint completes"},
        [DELAY_IN_COMMIT] = {"the first write after an offset commit",
                             "the first write after a checkpoint"},
    };
    if (delay->kind == DELAY_NONE) {
        return "a run without faults";
    }
    const char *what = text_format(texts,
                                   "%s of %s%s%s",
                                   window_duration_text(texts, delay->length),
                                   window_kind_text(delay->kind, has_checkpoints),
                                   delay->clocks == DELAY_CLOCKS_TRUE ? "" : " with wrong clocks",
                                   delay->has_late_requests ? " and a late request" : "");
    return delay->kind == DELAY_IDLE || delay->kind == DELAY_SLOW_CHECKPOINT
               ? what
               : text_format(texts, "%s, from %s", what, moments[delay->moment][has_checkpoints]);
}

const struct time_limit_words *time_limit_words(enum time_limit limit)
{
    static const struct time_limit_words words[TIME_LIMIT_COUNT] = {
#define TIME_LIMIT(id, name, setting, flag) [TIME_LIMIT_##id] = {name, setting, flag},
#include "sim/core/time_limits.def"
#undef TIME_LIMIT
    };
    return &words[limit];
}
