/* Durations, delays and time limits in the words of reports. */
#ifndef SIM_CHECK_WINDOWS_WORDS_H
#define SIM_CHECK_WINDOWS_WORDS_H

#include "sim/core/engine/delay.h"
#include "sim/os/text.h"

/* Its two largest units, rounded down: "59m 42s", "7d". */
const char *window_duration_text(struct text_pool *texts, nanos duration);

/* "1h of downtime, from just before a commit". Without checkpoints it speaks of offset commits. */
const char *
window_delay_text(struct text_pool *texts, const struct delay_config *delay, bool has_checkpoints);

/* "downtime". */
const char *window_kind_text(enum delay_kind kind, bool has_checkpoints);

/* See sim/core/time_limits.def. */
struct time_limit_words {
    const char *name;
    const char *setting_or_null;
    const char *flag_or_null;
};
const struct time_limit_words *time_limit_words(enum time_limit limit);

#endif
