#include "sim/hosted/protocols/commands.h"

#include "scenarios/read/contracts/second_instance.h"
#include "scenarios/read/contracts/sites.h"
#include "sim/hosted/destinations/user_reader.h"
#include "sim/hosted/exchange/local_steps.h"
#include "sim/hosted/exchange/restart.h"
#include "sim/hosted/exchange/sides.h"
#include "sim/hosted/exchange/wall_clock.h"
#include "sim/hosted/observers/closing.h"
#include "sim/hosted/observers/leaks.h"
#include "sim/hosted/observers/memory.h"

static uint32_t pick(const struct hosted *hosted, enum hosted_site site, uint32_t mask)
{
    return fault_pick(hosted->run.world->fault, &hosted_sites[site], lane_make(LANE_RUN, 0), mask);
}

static void choose_instances(struct hosted *hosted, json_t *open)
{
    struct process_run *run = &hosted->shared.run;
    if (hosted->shared.instances != 0 && run->last_opened == 0 && !sides_exist(hosted) &&
        !json_is_true(json_object_get(open, "batch"))) {
        run->instances = pick(hosted, HOSTED_SITE_INSTANCES, hosted->shared.instances | 1);
    }
    if (run->instances != INSTANCES_ONE) {
        (void)json_object_set_new(open, "second_instance", json_true());
    }
}

static void prepare_open(struct hosted_operator *op, json_t *command)
{
    sides_prepare_open(op->hosted, op->run.env_or_null, command);
    choose_instances(op->hosted, command);
    restart_prepare_open(op);
    local_steps_extend_open(op, command);
    wall_clock_extend_open(op, command);
    attempt_move(&op->run.state, ATTEMPT_OPENING);
    op->hosted->run.unclosed_count++;
}

static void choose_order(struct hosted *hosted)
{
    hosted->child.time.order = (uint16_t)pick(hosted, HOSTED_SITE_THREADS, CHOICE_ALL);
    /* Like the tape's entry, the shuffle belongs to the number of the draw. */
    const uint64_t identity = hosted->run.world->choice->identity;
    hosted->child.time.shuffle =
        (uint32_t)digest_mix(digest_fold(identity, hosted->shared.run.orders_drawn++));
}

void commands_send(struct hosted_operator *op, const char *name, json_t *keys)
{
    (void)json_object_set_new(keys, "op", json_string(name));
    (void)json_object_set_new(keys, "operator", json_integer(op->number));
    /* An order of threads lasts over the rows that follow, which keeps tapes short. */
    if (strcmp(name, "write") != 0) {
        leaks_prepare(op->hosted);
        memory_watch_prepare(op);
        if (strcmp(name, "open") == 0) {
            prepare_open(op, keys);
        }
        choose_order(op->hosted);
    }
    user_reader_see_command(op->hosted, keys);
    hosted_say(op->hosted, keys);
}

void commands_call(struct hosted_operator *op,
                   enum operator_call call,
                   json_t *arguments,
                   const char *shown_or_null)
{
    static const char *const names[] = {NULL,
                                        "open",
                                        "write",
                                        "flush",
                                        "prepare_commit",
                                        "snapshot_state",
                                        "commit",
                                        "close",
                                        "barrier",
                                        "end",
                                        "notify_complete",
                                        "notify_aborted"};
    if (arguments == NULL) {
        hosted_fail(op->hosted, "an option is not valid UTF-8");
        return;
    }
    if (op->hosted->protocol->extend != NULL) {
        op->hosted->protocol->extend(op, call, arguments);
    }
    if (shown_or_null != NULL) {
        host_note_call(
            op->run.env_or_null,
            engine_spell(&op->hosted->scratch, op->hosted->launch.engine, shown_or_null));
    }
    closing_see_call(op, call);
    if (call == CALL_CLOSE) {
        attempt_move(&op->run.state, ATTEMPT_CLOSING);
        op->run.interrupted = op->run.call;
    } else if ((call == CALL_WRITE || call == CALL_COMMIT) && op->run.work == WORK_NONE) {
        op->run.work = WORK_BEGUN;
    }
    op->run.call = call;
    op->run.called_at = world_now(op->hosted->run.world);
    commands_send(op, names[call], arguments);
}

json_int_t commands_timestamp(nanos event_time)
{
    return (json_int_t)(nanos_add(CLOCK_BASE, event_time % CLOCK_BASE) / NANOS_PER_MS);
}
