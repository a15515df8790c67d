#include "sim/hosted/exchange/local_steps.h"

#include "scenarios/read/contracts/sites.h"
#include "sim/core/engine/job.h"
#include "sim/hosted/observers/leaks.h"
#include "sim/os/words.h"

/* An attempt whose first or second step fails has little to close, so a later one begins the closes. */
#define CLOSES_LEAD 2u

void local_steps_extend_open(const struct hosted_operator *op, json_t *command)
{
    if (fault_is_open(op->hosted->run.world->fault, FAULT_MEMORY)) {
        (void)json_object_set_new(command, "local_steps", json_true());
        (void)json_object_set_new(
            command, "local_closes", json_boolean(host_has_failovers(op->hosted->run.world)));
    }
}

/* In a series of failovers, each of an attempt's first steps fails once between two counts of leaks.
 * So does each of the first resources that it closes at its end. */
static bool fails(struct hosted_operator *op, lane who, bool closes)
{
    const struct sink_env *env = op->run.env_or_null;
    struct world *world = op->hosted->run.world;
    if (!host_has_failovers(world)) {
        return fault_pick(world->fault, &hosted_sites[HOSTED_SITE_LOCAL], who, CHOICE_ALL) != 0;
    }
    if (closes && op->run.call != CALL_CLOSE) {
        return false;
    }
    uint32_t *count = closes ? &op->run.closes : &op->run.local_steps;
    return !world->fault->healed && host_deployment(env) <= host_job(env)->failovers &&
           (*count)++ ==
               (host_deployment(env) + (closes ? CLOSES_LEAD : 0)) % LEAKS_FAILOVER_INTERVAL;
}

static bool inject(struct hosted_operator *op, struct bytes step, bool closes)
{
    const struct sink_env *env = op->run.env_or_null;
    struct world *world = op->hosted->run.world;
    const lane who =
        lane_make(op->run.role == OPERATOR_WRITER ? LANE_WRITER : LANE_COMMITTER, env->subtask);
    if (!fails(op, who, closes)) {
        return false;
    }
    fault_lasts_until(world->fault, op->hosted->run.now);
    WORLD_DETAIL(world, .text = bytes_of_text(words_printable(&op->hosted->scratch, step)));
    world_note(world,
               (struct journal_entry){.kind = HOST_INJECTED,
                                      .code = FAULT_MEMORY,
                                      .lane = who,
                                      .attempt = (uint16_t)host_deployment(env)});
    return true;
}

void local_steps_hear(struct hosted_operator *op, json_t *reply)
{
    const bool has_failed =
        attempt_is_live(op->run.state) && inject(op,
                                                 json_string_bytes(json_object_get(reply, "step")),
                                                 json_is_true(json_object_get(reply, "closes")));
    hosted_say(op->hosted, json_pack("{s:s,s:b}", "op", "local_step", "fails", has_failed));
}
