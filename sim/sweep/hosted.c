#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): on_exit */
#include "sim/sweep/hosted.h"

#include "scenarios/read/project/expectation.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/result.h"
#include "sim/hosted/destinations/decoder.h"
#include "sim/hosted/destinations/real_server.h"
#include "sim/hosted/destinations/user_reader.h"
#include "sim/hosted/engines/engines.h"
#include "sim/hosted/exchange/job_manager.h"
#include "sim/hosted/exchange/life_cycle.h"
#include "sim/hosted/exchange/process.h"
#include "sim/hosted/exchange/rounds.h"
#include "sim/hosted/exchange/sides.h"
#include "sim/hosted/observers/first_error.h"
#include "sim/hosted/observers/holders.h"
#include "sim/hosted/observers/leaks.h"
#include "sim/hosted/observers/memory.h"
#include "sim/hosted/observers/outcome.h"
#include "sim/hosted/observers/refusals.h"
#include "sim/hosted/observers/row_sharing.h"
#include "sim/hosted/observers/senders.h"
#include "sim/hosted/observers/stacks.h"
#include "sim/hosted/protocols/operator.h"
#include "sim/judge/declared/recogniser.h"
#include "sim/os/complain.h"
#include "sim/os/internal_error.h"
#include "sim/process/child/spares.h"
#include "sim/sweep/line_coverage.h"
#include "sim/worker/worker.h"

#include <stdlib.h>
#include <unistd.h>

#define ROWS_PER_PROGRESS 250u /* as much work as a checkpoint, for the time limit of a run */

/* --- starting and stopping --------------------------------------------------------------------- */

static void stop(struct hosted *hosted)
{
    guest_stop(&hosted->child);
    sides_stop(hosted);
    for (uint32_t i = 0; i < BUFFER_COUNT(&hosted->operators, struct hosted_operator *); i++) {
        endpoint_destroy(hosted_operator_at(hosted, i)->endpoint);
        free(hosted_operator_at(hosted, i));
    }
    buffer_fini(&hosted->operators);
    buffer_fini(&hosted->endpoints);
}

static void lend_child(struct hosted *hosted)
{
    if (hosted->launch.spares_or_null != NULL && !hosted_has_failed(hosted) &&
        !hosted->is_spoiled && !hosted->is_worn && hosted->run.world == NULL) {
        process_remove_files(hosted, true);
        spares_give_back(&hosted->child, &hosted->launch);
        sides_give_back(hosted);
    }
}

static void release(struct hosted *hosted)
{
    lend_child(hosted);
    real_server_detach(hosted);
    user_reader_detach(hosted);
    decoder_detach(&hosted->type.terms);
}

/* A worker leaves through exit. Its child would die with it, but not what that has started. */
static void stop_at_exit(int status, void *hosted)
{
    (void)status;
    release(hosted);
    guest_stop(&((struct hosted *)hosted)->child);
    sides_stop(hosted);
}

/* The first line of its child; or NULL after hosted_fail. */
static json_t *start(struct hosted *hosted)
{
    if (hosted->process != 0 && hosted->process != getpid()) {
        (void)on_exit(stop_at_exit, hosted);
    }
    hosted->process = getpid();
    stop(hosted);
    json_t *hello = process_start(hosted, &hosted->launch);
    if (hello != NULL) {
        sides_start(hosted);
    }
    hosted->wants_cold = false;
    return hello;
}

/* --- the hooks of a run ------------------------------------------------------------------------ */

void hosted_ensure_started(struct hosted *hosted)
{
    if (hosted->worker_or_null != NULL) {
        return; /* each run starts it */
    }
    if ((!guest_is_own(&hosted->child) || process_is_old(hosted) || hosted->is_spoiled ||
         hosted->is_worn || sides_need_start(hosted)) &&
        !hosted_has_failed(hosted)) {
        hosted->is_spoiled = false;
        hosted->is_worn = false;
        hosted->has_run = false;
        json_decref(start(hosted));
    }
}

void hosted_want_fresh_child(struct hosted *hosted)
{
    const bool is_fresh = guest_is_own(&hosted->child) && !hosted->has_run &&
                          !hosted->child.was_kept && !sides_were_kept(hosted);
    hosted->wants_cold = !is_fresh && hosted->worker_or_null == NULL;
    hosted->is_worn |= hosted->wants_cold;
}

void hosted_begin_debugging(struct hosted *hosted, struct debugger *debugger)
{
    hosted->hang_after = 0;
    hosted->launch.debugger_or_null = debugger;
    hosted_want_fresh_child(hosted);
    hosted->is_worn = hosted->worker_or_null == NULL;
    worker_lift_time_limit(hosted);
}

void hosted_end_debugging(struct hosted *hosted)
{
    hosted->launch.debugger_or_null = NULL;
    stop(hosted);
}

static void begin(void *context, struct world *world)
{
    struct hosted *hosted = context;
    hosted_ensure_started(hosted);
    hosted->has_run = true;
    sides_begin_run(hosted, world);
    hosted->run.world = world;
    pressure_init(&hosted->run.pressure, world, host_record_count(world));
    if (hosted->type.sink.committer_kind != SINK_COMMITTER_NONE) {
        pressure_aim_at_commits(&hosted->run.pressure, world);
    }
    hosted->sample->event_count = 0;
    hosted->first_error->exception[0] = '\0';
    hosted->shared.run = (struct process_run){0};
    *hosted->leaks = (struct leaks){0};
    real_server_begin_run(hosted);
    process_enter(hosted, 0);
}

static bool run_until(void *context, nanos due)
{
    struct hosted *hosted = context;
    if (real_server_has_failed(hosted)) {
        return false;
    }
    user_reader_follow(hosted);
    outcome_sample_event(hosted);
    pressure_update(&hosted->run.pressure, hosted->run.world);
    const uint32_t rows_per_progress =
        hosted->memory->trial.kind == MEMORY_TRIAL_DESTINATIONS ? 1 : ROWS_PER_PROGRESS;
    const uint32_t progress = hosted->run.world->kind_counts[HOST_CHECKPOINT_COMPLETED] +
                              real_server_progress(hosted) +
                              hosted->run.world->kind_counts[HOST_ACCEPTED] / rows_per_progress;
    const uint32_t records = host_record_count(hosted->run.world);
    hosted->child.progress = progress < records ? progress : records;
    return rounds_advance(hosted, due) && !hosted_has_failed(hosted) && !hosted->leaks->is_found;
}

/* No thread or timer of this run may reach into the next. False if one does. */
static bool drain(struct hosted *hosted)
{
    const bool has_leaked = hosted->leaks->is_found;
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        life_cycle_drop(hosted_operator_at(hosted, i));
    }
    job_manager_end(hosted);
    rounds_run_down(hosted, has_leaked ? 0 : ROUNDS_DRAIN_TIME);
    for (uint32_t i = 0; i < hosted->run.operator_count; i++) {
        life_cycle_end_run(hosted_operator_at(hosted, i));
    }
    return hosted->run.unclosed_count == 0 && !process_is_crowded(hosted) && !has_leaked;
}

/* Whether the sink has connected to a port that only an earlier run gave it. */
static bool uses_earlier_endpoint(struct hosted *hosted)
{
    const uint32_t first = hosted->run.operator_count;
    const uint32_t end = BUFFER_COUNT(&hosted->endpoints, struct endpoint *);
    if (first == end ||
        !endpoints_read(BUFFER_AT(&hosted->endpoints, struct endpoint *, first), end - first)) {
        return false;
    }
    for (uint32_t i = first; i < end; i++) {
        endpoint_disconnect(hosted_operator_at(hosted, i)->endpoint);
    }
    return true;
}

/* A job that cannot finish because of what sinkproof lacks says nothing about the sink. */
static void excuse_harness(struct hosted *hosted, struct result *result)
{
    const bool has_old_client = uses_earlier_endpoint(hosted);
    const char *excuse = refusals_excuse(hosted, result->end == RUN_END_STUCK, has_old_client);
    const char *refused = guest_take_refusal(&hosted->child, &hosted->run.texts);
    if (refused != NULL) {
        const char *note = text_format(
            &hosted->run.texts, "sinkproof refused %s; a sink may use only its endpoint", refused);
        hosted_note(hosted, note);
        excuse = excuse != NULL ? excuse : note;
    }
    if (hosted->leaks->is_found) {
        if (result->finding_count == 0) {
            outcome_make_limit(
                result, "the sink leaks threads or connections, and no-leak is switched off");
        }
    } else if (excuse != NULL && result->end != RUN_END_COMPLETE && result->finding_count > 0) {
        outcome_make_limit(
            result, text_format(&hosted->run.texts, "the job did not finish, and %s", excuse));
        /* The client may be one that an earlier run leaked. Only a new process can tell. */
        result->is_worth_repeating = has_old_client;
    }
}

/* Nor does one in which the shim has refused a write or a program, even if the sink went on. */
static void excuse_breach(struct hosted *hosted, struct result *result)
{
    const char *breach = process_breach(hosted);
    if (breach == NULL) {
        return;
    }
    outcome_make_limit(result, text_format(&hosted->run.texts, "%s", breach));
    if (guest_asks_for_copy(&hosted->child, &hosted->launch)) {
        result->is_worth_repeating = true;
    } else {
        hosted_fail(hosted, text_format(&hosted->run.texts, "no verdict: %s", breach));
    }
}

/* Nor does a job that the test could not build or feed. Runs with other settings go on. */
static void excuse_test(struct hosted *hosted, struct result *result)
{
    const char *error = hosted->run.test_error_or_null;
    if (error == NULL) {
        hosted->board->has_built_job = true;
    } else {
        outcome_make_limit(result, error);
        hosted_note(hosted, error);
    }
}

/* Why the next run needs a new child, or NULL. The old one lives until then, because a report asks it
 * which lines have run. */
static const char *wear_of(const struct hosted *hosted, bool is_clean)
{
    if (!is_clean) {
        return "threads of the sink outlived the run, so its process was started again";
    }
    if (process_is_bloated(hosted)) {
        return "the sink's process kept growing in memory, so it was started again";
    }
    return process_is_littered(hosted)
               ? "the sink left many temporary folders, so its process was started again"
               : NULL;
}

static void finish(void *context, struct result *result)
{
    struct hosted *hosted = context;
    excuse_harness(hosted, result);
    excuse_test(hosted, result);
    outcome_judge_reading(hosted, result);
    row_sharing_see_run(hosted);
    hosted->child.time.order = SHIM_ORDER_FIRST_READY;
    if (result->end == RUN_END_STUCK) {
        stacks_ask(hosted);
    }
    holders_ask(hosted, result);
    outcome_note_other_resources(hosted);
    bool is_clean = drain(hosted);
    stacks_attach(hosted, result);
    process_end_run(hosted);
    is_clean &= sides_end_run(hosted);
    excuse_breach(hosted, result);
    line_coverage_save(hosted);
    user_reader_end_run(hosted);
    real_server_end_run(hosted);
    if (real_server_has_failed(hosted) ||
        (hosted_has_failed(hosted) && result->finding_count == 0)) {
        const char *cut_off = hosted->run.cut_off_or_null;
        outcome_make_limit(result, cut_off != NULL ? cut_off : hosted->board->failure);
    }
    hosted->is_spoiled = hosted_has_failed(hosted);
    const char *wear =
        hosted->is_spoiled ? NULL : wear_of(hosted, is_clean && !result->is_worth_repeating);
    hosted->is_worn = wear != NULL;
    if (hosted->is_worn && process_breach(hosted) == NULL) {
        hosted_note(hosted, wear);
    }
    processor_release(&hosted->processor);
    outcome_post(hosted, result);
    senders_end_run(hosted);
    memory_watch_end_run(hosted);
    json_decref(hosted->run.call_sites_or_null);
    json_decref(hosted->run.exported_or_null);
    buffer_fini(&hosted->run.notes);
    text_pool_fini(&hosted->run.texts);
    memset(&hosted->run, 0, sizeof(hosted->run));
}

/* --- opening ----------------------------------------------------------------------------------- */

bool hosted_is_named(const struct options *options, const char *name)
{
    return options->worker_or_null != NULL || engine_of(options, name) != NULL;
}

void hosted_adjust(struct options *options, const char *name_or_null)
{
    if (name_or_null != NULL && hosted_is_named(options, name_or_null)) {
        options->hosted_hang_after = options->hang_after;
        options->hang_after = DAYS(1);
    }
}

static enum status describe(struct hosted *hosted, const struct options *options)
{
    launch_choose_namespaces(options);
    const char *problem =
        launch_prepare(&hosted->texts, options, engine_of(options, options->sink), &hosted->launch);
    problem = problem != NULL ? problem : sides_prepare(hosted, options);
    json_t *hello = problem == NULL ? start(hosted) : NULL;
    real_server_choose(options, hello);
    problem = hello == NULL ? problem : hosted_type_read(&hosted->texts, hello, &hosted->type);
    problem = hello == NULL || problem != NULL ? problem : sides_join_types(hosted);
    json_decref(hello);
    if (problem != NULL) {
        complain("%s: %s", hosted->name, problem);
        check_outcome_see_refusal(options->outcome_or_null, problem);
    }
    if (problem != NULL || hosted_has_failed(hosted)) {
        return STATUS_USAGE;
    }
    const bool repeats = hosted->board->sample_capacity > 0;
    if (!repeats) {
        lend_child(hosted);
    }
    spares_stock(&hosted->launch, options->jobs, repeats);
    sides_stock(hosted, repeats);
    user_reader_attach(hosted);
    decoder_attach(&hosted->type.terms, &hosted->launch, hosted->hang_after);
    const struct hosted_abilities *can = hosted->type.can;
    struct sink_type *sink = &hosted->type.sink;
    hosted->protocol = operator_protocol_of(can->protocol);
    sink->writer = &operator_writer;
    sink->committer_or_null =
        sink->committer_kind == SINK_COMMITTER_NONE || can->has_slots ? NULL : &operator_committer;
    hosted->type.attach_judge = recogniser_attach;
    hosted->type.host =
        (struct job_host){hosted, begin, run_until, finish, can->has_slots, can->has_group};
    return real_server_attach(hosted, options);
}

static enum status
try_open(const struct options *options, bool *needs_real_time, struct hosted **hosted)
{
    const struct worker_flags *worker = options->worker_or_null;
    const enum engine_kind kind = worker == NULL                ? ENGINE_FLINK
                                  : worker->job_or_null != NULL ? ENGINE_FLINK_JOB
                                                                : ENGINE_WORKER;
    struct board *board =
        board_create(options->given[OPTION_REPEAT] ? (uint32_t)options->repeat
                                                   : engine_descriptors[kind].repeats_default);
    if (board == NULL) {
        complain("no memory for a hosted sink");
        return STATUS_INTERNAL;
    }
    struct hosted *made = memory_take(sizeof(*made));
    made->name = options->sink;
    made->board = board;
    made->hang_after = options->hosted_hang_after;
    made->allocator = allocator_of_malloc();
    made->sample = text_memory(&made->texts, 1, sizeof(*made->sample));
    made->first_error = text_memory(&made->texts, 1, sizeof(*made->first_error));
    made->memory = text_memory(&made->texts, 1, sizeof(*made->memory));
    made->leaks = text_memory(&made->texts, 1, sizeof(*made->leaks));
    const enum status status = options->worker_or_null != NULL
                                   ? worker_open(made, options->worker_or_null, needs_real_time)
                                   : describe(made, options);
    if (status == STATUS_OK) {
        *hosted = made;
    } else {
        hosted_close(made);
    }
    return status;
}

void hosted_stock_spares(const struct options *options)
{
    struct text_pool texts = {0};
    struct launch launch = {0};
    launch_choose_namespaces(options);
    if (launch_prepare(&texts, options, engine_of(options, options->sink), &launch) == NULL) {
        spares_stock(&launch, 1 + options->jobs, false);
    }
    launch_release(&launch);
    text_pool_fini(&texts);
}

/* Behind a launcher, only a run shows that a worker's program is beyond virtual time. */
enum status hosted_open(const struct options *options, struct hosted **hosted)
{
    bool needs_real_time = false;
    /* A worker's runs take over the processes and the network of this one. */
    spares_clear(options->worker_or_null != NULL ? options->spares_or_null : NULL);
    enum status status = try_open(options, &needs_real_time, hosted);
    if (status != STATUS_OK && needs_real_time) {
        status = try_open(options, &needs_real_time, hosted);
    }
    internal_error_own_runs(status == STATUS_OK);
    return status;
}

void hosted_close(struct hosted *hosted)
{
    internal_error_own_runs(false);
    worker_close(hosted);
    release(hosted);
    stop(hosted);
    sides_close(hosted);
    launch_release(&hosted->launch);
    process_fini(&hosted->shared);
    board_destroy(hosted->board);
    text_pool_fini(&hosted->scratch);
    text_pool_fini(&hosted->texts);
    free(hosted);
}

const struct sink_type *hosted_sink(const struct hosted *hosted)
{
    return &hosted->type.sink;
}

struct board *hosted_board(const struct hosted *hosted)
{
    return hosted->board;
}

const struct board_sample *hosted_last_run(const struct hosted *hosted)
{
    return hosted->sample;
}
