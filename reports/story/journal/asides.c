#include "reports/story/journal/asides.h"

#define OUTPUTS_READ 64u /* the last of a range */

const struct aside *asides_next(const struct traced_run *run,
                                enum aside_kind kind,
                                struct aside_range range,
                                const struct aside *previous_or_null)
{
    const struct transcript *transcript = run->transcript_or_null;
    const struct journal_entry *process =
        range.process == NO_POSITION ? NULL : trace_entry(run, range.process);
    for (const struct aside *aside = previous_or_null != NULL ? previous_or_null + 1
                                                              : transcript->asides;
         aside < transcript->asides + transcript->aside_count && aside->position <= range.before;
         aside++) {
        if (aside->kind == kind && aside->position > range.after &&
            (process == NULL ||
             (process->lane == aside->lane && process->attempt == aside->attempt))) {
            return aside;
        }
    }
    return NULL;
}

struct log_error asides_last_error(const struct traced_run *run, struct aside_range range)
{
    const struct aside *last[OUTPUTS_READ];
    uint32_t count = 0;
    for (const struct aside *aside = asides_next(run, ASIDE_OUTPUT, range, NULL); aside != NULL;
         aside = asides_next(run, ASIDE_OUTPUT, range, aside)) {
        last[count++ % OUTPUTS_READ] = aside;
    }
    struct log_error found = {0};
    for (uint32_t back = 0; back < count && back < OUTPUTS_READ && found.trace.size == 0; back++) {
        const struct log_error error =
            log_last_error(run->texts, last[(count - 1 - back) % OUTPUTS_READ]->text);
        found = found.line_or_null == NULL || error.trace.size > 0 ? error : found;
    }
    return found;
}
