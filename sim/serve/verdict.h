/* The verdict on one served run, in texts that outlive its backend. A real client is not
 * deterministic, so the best verdict is "no violation observed".
 *
 * If the command fails or hangs, loss cannot be judged. The run fails (`progress`) if the service
 * itself refused the same write three times. The run is not counted after a fault that clients need
 * not overcome, such as an outage, a code that Google's clients do not all retry, or a second fault
 * on one request. Otherwise it is inconclusive. */
#ifndef SIM_SERVE_VERDICT_H
#define SIM_SERVE_VERDICT_H

#include "reports/records.h"
#include "reports/timeline.h"
#include "sim/serve/backend.h"
#include "sim/serve/lines.h"

#define VERDICT_TOLD_MAX 19u

struct served_verdict {
    enum report_verdict verdict;
    const char *message; /* the violation, or why the run is inconclusive; else empty */
    const char *subject; /* of a violation */
    const char *counts;  /* of requests, writes and faults, as one line */
    bool is_limit;
    bool only_lacks_faults; /* inconclusive because its seed injected nothing */
    bool may_stop;          /* or because the client reported an error that it need not overcome */
    bool has_given_up;      /* or because it failed or hung under faults that it should overcome */
    uint64_t seed;
    uint64_t digest; /* of the responses */
    uint32_t requests;
    enum sink_guarantee guarantee;
    enum profile profile;
    struct lines judged;
    struct lines broken;
    struct lines not_judged;
    struct lines reasons; /* parallel to not_judged */
    struct lines faults;
    struct lines suspects; /* the faults that hit requests which wrote the subject */
    struct lines story;
    uint32_t told[VERDICT_TOLD_MAX]; /* the first requests of the story */
    uint32_t told_count;
    const struct report_timeline *diagram_or_null; /* of those */
    record_id record;                              /* that they are about; 0: none */
    struct lines notes;
};

/* Whether an inconclusive run says nothing against the client, and so just does not count. */
static inline bool verdict_is_void(const struct served_verdict *verdict)
{
    return verdict->only_lacks_faults || verdict->may_stop;
}

/* The message with its evidence, in several lines. */
const char *verdict_text(const struct served_verdict *verdict, struct text_pool *pool);

struct served_verdict verdict_judge(const struct backend *backend,
                                    const char *unfinished_or_null,
                                    struct text_pool *pool);

#endif
