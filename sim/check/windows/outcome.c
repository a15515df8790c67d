#include "sim/check/windows/outcome.h"

#include "sim/core/engine/descriptor.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/recovery_window.h"
#include "sinks/base/digest.h"

static const struct {
    const char *name;
    const char *sentence;
} words[WINDOW_OUTCOME_COUNT] = {
    [WINDOW_NOT_REACHED] = {"not-reached", "there is no such run"},
    [WINDOW_SAFE] = {"safe", "the guarantee holds"},
    [WINDOW_UNKNOWN] = {"unknown", "the run costs too much"},
    [WINDOW_STOPS] = {"stops", "the job stops, and its rows are kept"},
    [WINDOW_CORRUPTS] = {"corrupts", "rows silently get a wrong value or order"},
    [WINDOW_DUPLICATES] = {"duplicates", "rows are silently duplicated"},
    [WINDOW_STOPS_AND_LOSES] = {"stops-and-loses", "the job stops, and rows are lost"},
    [WINDOW_LOSES] = {"loses", "rows are silently lost"},
};

const char *window_outcome_name(enum window_outcome outcome)
{
    return words[outcome].name;
}

const char *window_outcome_sentence(enum window_outcome outcome)
{
    return words[outcome].sentence;
}

static enum window_outcome outcome_of_stop(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge->ledger->missing_count; i++) {
        if (!recovery_window_keeps(judge, judge->ledger->missing[i])) {
            return WINDOW_STOPS_AND_LOSES;
        }
    }
    return WINDOW_STOPS;
}

/* Rows that a stopped job has not written are missing, but need not be lost. */
static enum window_outcome outcome_of_violation(uint8_t class, bool has_finished)
{
    if (class == FINDING_LOSS || class == FINDING_DISCARDED) {
        return has_finished ? WINDOW_LOSES : WINDOW_STOPS;
    }
    if (class == FINDING_DUPLICATE) {
        return WINDOW_DUPLICATES;
    }
    const bool corrupts =
        class == FINDING_CORRUPT || (class >= FINDING_OVERWRITE && class <= FINDING_ORDER);
    return corrupts ? WINDOW_CORRUPTS : WINDOW_SAFE;
}

static enum window_outcome outcome_of(const struct reproducer *reproducer)
{
    const struct result *result = reproducer_result(reproducer);
    const enum delay_phase phase = delay_of(reproducer_world(reproducer))->phase;
    const bool has_finished = result->end == RUN_END_COMPLETE;
    if (result->verdict == RUN_LIMIT || result->end == RUN_END_LIMIT || phase == DELAY_ABANDONED) {
        return WINDOW_UNKNOWN;
    }
    enum window_outcome worst =
        has_finished ? WINDOW_SAFE : outcome_of_stop(reproducer_judge(reproducer));
    for (uint32_t i = 0; i < result->finding_count; i++) {
        const enum window_outcome outcome =
            outcome_of_violation(result->findings[i].finding.class, has_finished);
        worst = outcome > worst ? outcome : worst;
    }
    const bool has_delay = reproducer_scenario(reproducer)->config.job.delay.kind != DELAY_NONE;
    return worst == WINDOW_SAFE && has_delay && phase == DELAY_AHEAD ? WINDOW_NOT_REACHED : worst;
}

/* How long the sink waits for its first request of an outage, and how long it goes on trying. */
static void
measure_patience(const struct world *world, enum delay_kind kind, struct time_limits *limits)
{
    const struct delay *delay = delay_of(world);
    const struct journal_entry *first = NULL;
    for (uint32_t i = journal_first(world->journal); i < world->journal->count; i++) {
        const struct journal_entry *entry = journal_at(world->journal, i);
        if (entry->time >= delay->end || entry->kind == HOST_JOB_STOPPED ||
            entry->kind == HOST_CRASHED) {
            return;
        }
        if (first == NULL) {
            first = entry->kind == WIRE_ISSUED && entry->time >= delay->begin ? entry : NULL;
        } else if (entry->kind == HOST_HALF_FAILED && kind == DELAY_OUTAGE) {
            time_limits_note(limits, TIME_LIMIT_RETRIES, entry->time - first->time);
        } else if (entry->request == first->request && kind == DELAY_LOST_RESPONSES &&
                   (entry->kind == WIRE_CANCELLED ||
                    (entry->kind == WIRE_ANSWERED && entry->code == PORT_DEADLINE_EXCEEDED))) {
            time_limits_note(limits, TIME_LIMIT_REQUEST, entry->time - first->time);
        }
    }
}

/* A worker that hands messages back in an outage uses up their attempts. */
static void measure_redeliveries(const struct world *world, struct window_run *run)
{
    const struct delay *delay = delay_of(world);
    const struct journal *journal = world->journal;
    for (uint32_t i = journal_first(journal);
         engine_descriptor_of_run(world)->fetches_input && i < journal->count;
         i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (entry->kind != HOST_RECORD || entry->time < delay->begin || entry->time >= delay->end) {
            continue;
        }
        for (uint32_t k = i; k-- > journal_first(journal);) {
            const struct journal_entry *earlier = journal_at(journal, k);
            if (earlier->kind == HOST_RECORD && earlier->record == entry->record) {
                const nanos pause = entry->time - earlier->time;
                run->redelivery_pause = run->has_redelivery && run->redelivery_pause < pause
                                            ? run->redelivery_pause
                                            : pause;
                run->has_redelivery = true;
                break;
            }
        }
    }
}

static uint64_t later_methods_of(const struct world *world)
{
    uint64_t digest = 0;
    for (uint32_t service = 0; service < world->service_count; service++) {
        uint8_t is_called[UINT8_MAX + 1] = {0};
        for (uint32_t i = journal_first(world->journal); i < world->journal->count; i++) {
            const struct journal_entry *entry = journal_at(world->journal, i);
            if (entry->kind == WIRE_ISSUED && entry->service == service &&
                entry->time >= delay_of(world)->end) {
                is_called[entry->code] = 1;
            }
        }
        digest = digest_fold(digest, digest_bytes((struct bytes){is_called, sizeof(is_called)}));
    }
    return digest;
}

void window_run_observe(void *data, struct reproducer *reproducer)
{
    struct window_run *run = data;
    const struct result *result = reproducer_result(reproducer);
    if (result->verdict == RUN_REFUSED) {
        return;
    }
    const struct world *world = reproducer_world(reproducer);
    *run = (struct window_run){
        .outcome = outcome_of(reproducer),
        .has_violation = result->finding_count > 0,
        .ended_at = result->ended_at,
        .later_methods = later_methods_of(world),
        .limits = world->limits,
    };
    measure_redeliveries(world, run);
    measure_patience(world, reproducer_scenario(reproducer)->config.job.delay.kind, &run->limits);
}
