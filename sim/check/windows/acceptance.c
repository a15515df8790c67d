#include "sim/check/windows/acceptance.h"

#include "sim/check/windows/words.h"

#include <inttypes.h>
#include <string.h>

/* A saved failure may come without a search, which would have ended within a hundredth of its delay. */
const char *
windows_length_below(struct text_pool *texts, const struct windows *windows_or_null, nanos delay)
{
    nanos length = delay - delay / 100;
    for (uint32_t i = 0; windows_or_null != NULL && i < WINDOW_COUNT; i++) {
        for (uint32_t k = 0; k < windows_or_null->items[i].limit_count; k++) {
            const struct window_limit *limit = &windows_or_null->items[i].limits[k];
            length = limit->trial.delay.length == delay ? limit->before : length;
        }
    }
    return window_duration_text(texts, length);
}

static nanos shortest_delay(const struct summary *summary, const char *id)
{
    nanos delay = TIME_NEVER;
    for (uint32_t i = 0; id != NULL && i < summary->finding_count; i++) {
        const struct summary_finding *finding = &summary->findings[i];
        const struct cause_key key = {finding->cause, finding->triggers.text};
        if (finding->delay_min < delay && (strcmp(id, key.id) == 0 || cause_includes(id, key))) {
            delay = finding->delay_min;
        }
    }
    return delay;
}

void windows_narrow_acceptance(const struct check *check,
                               const struct windows *windows_or_null,
                               const struct summary *summary,
                               struct report_run *run)
{
    struct generator *generator = check->generator;
    struct text_pool *texts = &generator->session->texts;
    struct report_violation *all = text_memory(texts, run->violation_count + 1, sizeof *all);
    for (size_t i = 0; i < run->violation_count; i++) {
        all[i] = run->violations[i];
        const char *id = all[i].cause_or_null;
        const nanos delay = shortest_delay(summary, id);
        if (all[i].triggers_or_null != NULL && delay > PLAIN_RESTART && delay != TIME_NEVER) {
            all[i].accept_or_null = accepted_with_window(
                texts, all[i].accept_or_null, windows_length_below(texts, windows_or_null, delay));
        }
    }
    run->violations = all;
    for (uint32_t i = 0; i < check->accepted.count; i++) {
        const struct accepted_entry *entry = &check->accepted.entries[i];
        const struct summary_accepted *seen = &summary->accepted[i];
        if (entry->window == 0 && !seen->is_answer && seen->delay_min > PLAIN_RESTART &&
            seen->triggers.text[0] != '\0') {
            generator->limits = text_format(
                texts,
                "%sline %" PRIu32 " of the accept file would also accept a shorter window; to "
                "prevent that, write %s\n",
                generator->limits,
                entry->line,
                accepted_with_window(
                    texts,
                    accepted_widen(texts, entry->cause, seen->triggers.text),
                    windows_length_below(texts, windows_or_null, seen->delay_min)));
        }
    }
}
