#include "reports/story/journal/actions.h"

#include "reports/story/journal/log_lines.h"
#include "reports/story/journal/phrase.h"
#include "sim/os/words.h"

static bool
is_in(const struct traced_run *run, const struct action *action, const struct action_range *range)
{
    const struct journal_entry *entry = trace_entry(run, range->decisive);
    const bool is_of_other = lane_kind_of(entry->lane) == lane_kind_of(action->lane) &&
                             (entry->lane != action->lane || entry->attempt != action->attempt);
    return action->position > range->after && action->position <= range->before && !is_of_other &&
           (action->record == 0 || action->record == range->record);
}

bool *actions_choose(const struct traced_run *run, struct action_range range)
{
    CHECK(run->transcript_or_null != nullptr);
    const struct action *all = run->transcript_or_null->actions;
    const uint32_t count = run->transcript_or_null->action_count;
    bool *is_chosen = NEW_ARRAY(run, bool, count);
    uint32_t next = 0;
    while (next < count && all[next].position <= range.decisive) {
        next++;
    }
    for (uint32_t turn = 0; turn < 2 * count && range.most > 0; turn++) {
        /* An index below 0 wraps around, beyond the count. */
        const uint32_t at = turn % 2 == 0 ? next + turn / 2 : next - turn / 2 - 1;
        if (at < count && is_in(run, &all[at], &range)) {
            is_chosen[at] = true;
            range.most--;
        }
    }
    return is_chosen;
}

const char *actions_sentence(const struct traced_run *run, const struct action *action)
{
    if (!action->is_output) {
        return transcript_line(run->texts, action->text);
    }
    struct bytes last = {0};
    for (struct bytes rest = words_trim(action->text); rest.size > 0;) {
        last = words_split(&rest, '\n');
    }
    const char *error = log_last_error(run->texts, action->text).line_or_null;
    return text_format(run->texts,
                       "prints: %s",
                       transcript_line(run->texts, error != nullptr ? bytes_of_text(error) : last));
}

const char *actions_actor(const struct traced_run *run, const struct action *action)
{
    return action->lane == 0 ? "the sink" : phrase_lane(run, action->lane);
}
