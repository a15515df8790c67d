/* The file in which a user accepts findings. Each line has the id of a finding, its triggers in brackets,
 * and a reason: "loss/Publish/error-ignored[http_401,http_403]  why". Without brackets it accepts any trigger.
 * With "after=59m45s" among the triggers, it accepts the finding only after a longer delay.
 * Empty lines and lines that begin with # are ignored.
 *
 * - Brackets that cannot be failures, such as `[ORDERS-17]`, begin the reason. */
#ifndef SIM_SWEEP_ACCEPTED_H
#define SIM_SWEEP_ACCEPTED_H

#include "reports/records.h"
#include "reports/story/cause/cause.h"
#include "sim/os/status.h"
#include "sim/os/text.h"
#include "sim/sweep/renamed_ids.h"

#define ACCEPTED_MAX 100u

/* What a report suggests where it knows no reason. The file must not keep it. */
#define ACCEPTED_NO_REASON "YOUR REASON"

/* Zeroed, it accepts nothing. */
struct accepted {
    uint32_t count;
    struct accepted_entry {
        const char *cause;
        const char *reason;
        uint32_t line;
        const char *triggers; /* empty: any */
        nanos window;         /* 0: it needs no delay */
        struct successors successors;
    } entries[ACCEPTED_MAX];
};

/* Parse decoded text into the pool. Returns NULL, or what is wrong and on which line; *accepted is then
 * empty. */
const char *accepted_parse(struct text_pool *texts, struct bytes text, struct accepted *accepted);

/* STATUS_OK, or STATUS_USAGE with a line on standard error. */
MUST_USE enum status
accepted_read(struct text_pool *texts, const char *path, struct accepted *accepted);

/* The index of a cause's entry, or accepted->count. */
uint32_t accepted_find(const struct accepted *accepted, const char *cause);

/* The index of an entry that covers a finding in a run with this delay, preferably its own; or
 * accepted->count. */
uint32_t accepted_match(const struct accepted *accepted, struct cause_key finding, nanos delay);

/* The index of the entry that answers a question with this one trigger, which may be empty, after this delay; or
 * accepted->count. */
uint32_t accepted_answer(const struct accepted *accepted,
                         const struct kept_question *question,
                         const char *trigger,
                         nanos delay);

/* Add the triggers that an entry needs in order to cover a finding which it matches. */
void accepted_add_triggers(struct triggers *triggers,
                           const struct accepted_entry *entry,
                           struct cause_key finding);

/* A line that has triggers, with the length of a window in place of any that it had. */
const char *accepted_with_window(struct text_pool *texts, const char *line, const char *length);

/* A line with more triggers. */
const char *accepted_widen(struct text_pool *texts, const char *line, const char *triggers);

/* Put a finding's triggers into the line that it offers. If an entry accepts it with other triggers, or may
 * have its former id, offer to replace that. `outcomes` has an item for each entry, or is NULL. */
void accepted_offer(struct text_pool *texts,
                    const struct accepted *accepted,
                    const struct report_accepted *outcomes_or_null,
                    struct report_violation *violation);

#endif
