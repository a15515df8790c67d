#include "sim/hosted/exchange/rounds.h"

#include "reports/story/journal/transcript.h"
#include "sim/core/engine/delay_cost.h"
#include "sim/hosted/attempts/queue.h"
#include "sim/hosted/exchange/life_cycle.h"
#include "sim/hosted/exchange/network.h"
#include "sim/hosted/exchange/replies.h"
#include "sim/hosted/exchange/requests.h"
#include "sim/hosted/observers/memory.h"
#include "sim/process/driver/timer_grid.h"

#define ROUNDS_MAX       100000u /* at one instant */
#define REFUSALS_AT_ONCE 100u
#define REFUSAL_INTERVAL SECONDS(20)

/* Clients poll, some every millisecond. After a short silence their deadlines are rounded up to a grid
 * that widens with the silence, by at most this part of it. In a long outage that begins sooner,
 * because each failed request ends a silence. */
#define SLACK_AFTER           MS(64)
#define SLACK_AFTER_IN_OUTAGE MS(8)
#define OUTAGE_LONG           SECONDS(30)
#define SLACK_DIVISOR         16u
/* Between attempts and after a run, only leaked threads and shared clients still wake up. */
#define SLACK_DIVISOR_UNATTENDED 2u
/* The experiment with many destinations judges no delay, and a thread may poll for each of them. */
#define SLACK_FACTOR_CROWDED 16u

/* A crashed operator that retries without a pause would keep time from passing. After many errors its
 * calls are refused only at intervals, counted from its last command. */
static void refuse_calls(struct hosted_operator *op, bool has_traffic)
{
    const nanos now = op->hosted->run.now;
    const bool is_paced =
        !attempt_is_live(op->run.state) && op->run.calls.error_count > REFUSALS_AT_ONCE;
    /* A large HTTP request is completed in endpoint_write, perhaps in a round without traffic. */
    const bool may_have_call = has_traffic || op->run.new_calls > 0;
    if (is_paced ? now >= op->run.called_at + REFUSAL_INTERVAL : may_have_call) {
        op->run.called_at = is_paced ? now : op->run.called_at;
        (void)requests_refuse(op);
    }
}

static bool traffic_ends_silence(const struct hosted *hosted)
{
    bool ends =
        hosted->run.is_cleaning_up || !timer_grid_ignores_pings(hosted->run.world, hosted->run.now);
    for (uint32_t i = 0; i < hosted->run.operator_count && !ends; i++) {
        ends = queue_has_news(hosted_operator_at(hosted, i));
    }
    return ends;
}

/* Returns the child's time at which responses that are held back are due. */
static int64_t write_responses(struct hosted *hosted)
{
    int64_t due = SHIM_NEVER;
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        const int64_t paused_until = requests_paused_until(op);
        if (paused_until <= hosted->child.time.monotonic) {
            endpoint_write(op->endpoint);
        } else if (paused_until < due) {
            due = paused_until;
        }
    }
    return due;
}

/* One stop of the child. True if it may have more to hear or say. */
static bool run_round(struct hosted *hosted)
{
    const uint32_t count = hosted->run.operator_count;
    hosted->child.time.monotonic = hosted->run.base + (int64_t)hosted->run.now;
    const int64_t responses_due = write_responses(hosted);
    hosted->run.has_news = false;
    hosted->run.has_other_cause |=
        hosted->child.tree.idle.next_deadline <= hosted->child.time.monotonic;
    attendant_see_steps(&hosted->child.attendant, hosted->run.world->journal->count);
    const char *problem = guest_run(&hosted->child);
    if (problem != NULL) {
        (hosted->child.was_too_costly ? hosted_cut_off_run : hosted_fail)(hosted, problem);
        return false;
    }
    if (responses_due < hosted->child.tree.idle.next_deadline) {
        hosted->child.tree.idle.next_deadline = responses_due;
    }
    bool has_traffic = false;
    while (count > 0 &&
           endpoints_read(BUFFER_AT(&hosted->endpoints, struct endpoint *, 0), count)) {
        has_traffic = true;
    }
    if (hosted->shared.run.crash != PROCESS_INTACT) {
        life_cycle_update(hosted);
    }
    for (uint32_t i = 0; i < count; i++) {
        refuse_calls(hosted_operator_at(hosted, i), has_traffic);
    }
    for (uint32_t i = 0; i < count; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        has_traffic |= requests_paused_until(op) <= hosted->child.time.monotonic &&
                       endpoint_has_delivered_more(op->endpoint);
    }
    const bool has_spoken = guest_listen(&hosted->child);
    if (has_spoken || (has_traffic && traffic_ends_silence(hosted))) {
        hosted->run.active_at = hosted->run.now;
    }
    return has_traffic || hosted->run.has_news || guest_has_unsent(&hosted->child) ||
           (has_spoken && guest_is_speaking(&hosted->child));
}

/* For the report, which shows warnings beside the row that the sink was handling. */
static void pass_on_log(struct hosted *hosted)
{
    const struct world *world = hosted->run.world;
    if (world != NULL && world->observer_or_null != NULL && !hosted->run.is_cleaning_up) {
        const struct bytes log = guest_take_log(&hosted->child, &hosted->scratch);
        if (log.size > 0) {
            WORLD_DETAIL(world, .log = log);
            transcript_add_action(world,
                                  (struct action){hosted->run.now, .is_output = true, .text = log});
        }
    }
}

/* The requests that a call made come before its reply. */
static void exchange(struct hosted *hosted)
{
    life_cycle_update(hosted);
    hosted->run.active_at = hosted->run.has_news ? hosted->run.now : hosted->run.active_at;
    for (uint32_t round = 0; !hosted_has_failed(hosted) && run_round(hosted); round++) {
        if (round == ROUNDS_MAX) {
            hosted_fail(hosted,
                        "the sink keeps sending without waiting for anything: an endless loop?");
        }
    }
    pass_on_log(hosted);
    replies_hear(hosted);
    text_pool_fini(&hosted->scratch);
}

/* Some replies are answered at once. */
static void run_child(struct hosted *hosted)
{
    do {
        exchange(hosted);
    } while (hosted->run.has_news && !hosted_has_failed(hosted));
    hosted->run.has_other_cause = false;
}

/* True if one was woken. */
static bool wake_operators(struct hosted *hosted, const struct hosted_operator *stepping_or_null)
{
    bool has_woken = false;
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        const struct hosted_operator *op = hosted_operator_at(hosted, i);
        if (op != stepping_or_null && queue_has_news(op)) {
            has_woken |= host_wake(op->run.env_or_null, hosted->run.now);
        }
    }
    return has_woken;
}

/* The child's next deadline, in the run's time. */
static nanos rounded_deadline(const struct hosted *hosted)
{
    const int64_t deadline = hosted->child.tree.idle.next_deadline;
    if (deadline >= SHIM_NEVER / 4) {
        return TIME_NEVER;
    }
    const nanos next = deadline > hosted->run.base ? (nanos)(deadline - hosted->run.base) : 0;
    const nanos silence = nanos_sub(next, hosted->run.active_at);
    const bool had_outage = hosted->run.world->extent.outage > OUTAGE_LONG;
    if (silence <= (had_outage ? SLACK_AFTER_IN_OUTAGE : SLACK_AFTER)) {
        return next > hosted->run.now ? next : hosted->run.now;
    }
    const nanos rounded = NANOS_PER_MS << highest_bit(silence / NANOS_PER_MS);
    const nanos wide = hosted->memory->trial.kind == MEMORY_TRIAL_DESTINATIONS && silence < DAYS(1)
                           ? rounded * SLACK_FACTOR_CROWDED
                           : rounded / (hosted_has_live_attempt(hosted) ? SLACK_DIVISOR
                                                                        : SLACK_DIVISOR_UNATTENDED);
    const bool is_narrow =
        !hosted->run.is_cleaning_up && timer_may_end_silence(hosted->run.world, next);
    const nanos grid = is_narrow ? timer_grid_narrow(wide) : wide;
    return hosted->run.active_at + (silence + grid - 1) / grid * grid;
}

nanos rounds_next_deadline(const struct hosted *hosted)
{
    const nanos due = delay_timer(hosted->run.world, rounded_deadline(hosted));
    return due > hosted->run.now ? due : hosted->run.now; /* one that was held back is overdue */
}

void rounds_settle(struct hosted *hosted, nanos now, struct hosted_operator *stepping_or_null)
{
    hosted->run.now = now > hosted->run.now ? now : hosted->run.now;
    if (hosted->run.has_news) {
        hosted->run.stepping_or_null = stepping_or_null;
        run_child(hosted);
        hosted->run.stepping_or_null = NULL;
        (void)wake_operators(hosted, stepping_or_null);
    }
}

/* False if the run's delay cannot go on. */
static bool wake_child(struct hosted *hosted)
{
    const nanos before = hosted->run.now;
    hosted->run.now = rounds_next_deadline(hosted);
    const bool is_leap = hosted->run.now - before >= DELAY_LEAP_MIN &&
                         delay_of(hosted->run.world)->phase == DELAY_ACTIVE;
    const nanos used = is_leap ? process_processor_time(hosted->child.tree.root) : 0;
    run_child(hosted);
    return !is_leap || hosted_has_failed(hosted) ||
           delay_affords(hosted->run.world,
                         nanos_sub(process_processor_time(hosted->child.tree.root), used));
}

/* A wake-up without output is no event, so pollers stay out of the run's digest. */
bool rounds_advance(struct hosted *hosted, nanos due)
{
    network_update(hosted);
    const nanos now = world_now(hosted->run.world);
    hosted->run.now = now > hosted->run.now ? now : hosted->run.now;
    if (hosted->run.has_news) {
        run_child(hosted);
    }
    while (!hosted_has_failed(hosted) && !wake_operators(hosted, NULL) &&
           rounds_next_deadline(hosted) <= due && rounds_next_deadline(hosted) != TIME_NEVER &&
           sched_next_due(hosted->run.world->sched) >= due) {
        if (!wake_child(hosted)) {
            return false;
        }
    }
    return true;
}

void rounds_run_down(struct hosted *hosted, nanos span)
{
    const nanos until = hosted->run.now + span;
    hosted->run.is_cleaning_up = true;
    run_child(hosted);
    while (!hosted_has_failed(hosted) && rounded_deadline(hosted) < until) {
        const nanos next = rounded_deadline(hosted);
        hosted->run.now = next > hosted->run.now ? next : hosted->run.now;
        run_child(hosted);
    }
    hosted->run.is_cleaning_up = false;
}
