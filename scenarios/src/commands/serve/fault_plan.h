/* Decides the faults of a served run.
 *
 * A fault is written POINT[@DESTINATION][#N]=OUTCOME, as in CreateTask#3=answer_lost. The point is a
 * method, or a site at which a model decides (`sinkproof list sites`). N counts from 1 how often the
 * point was reached, per destination if one is named. A seed decides by the same three things, so
 * the order in which threads reach other methods and destinations does not move a fault. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_FAULT_PLAN_H
#define SCENARIOS_SRC_COMMANDS_SERVE_FAULT_PLAN_H

#include "scenarios/src/base/buffer.h"
#include "scenarios/src/base/text.h"
#include "sim/model.h"
#include "sinks/base/map.h"

struct occurrence {
    uint32_t at_destination;
    uint32_t overall;
};

/* A call, or one message of a stream. */
struct served_request {
    const struct port_method *method; /* NULL: none, such as the opening of a stream */
    const char *resource;
    const char *destination; /* the queue, table or topic of the resource */
    int64_t offset;          /* negative: none */
    struct occurrence occurrence;
    uint8_t service;
    bool is_write;
};

struct fired_fault {
    const char *text; /* as a script takes it */
    uint32_t request;
    uint8_t kind; /* enum fault_kind */
};

struct fault_plan {
    uint64_t seed;       /* set after init */
    bool draws;          /* faults from the seed; set at any time */
    struct buffer fired; /* read: struct fired_fault */
    /* private */
    struct buffer script;
    struct map counts;
    struct text_pool texts;
};

void fault_plan_init(struct fault_plan *plan, const struct allocator *allocator);
void fault_plan_fini(struct fault_plan *plan);

/* Add faults separated by commas; N counts from now and defaults to 1. Returns NULL, or what is
 * wrong, and then nothing was added. */
const char *
fault_plan_script(struct fault_plan *plan, struct text_pool *scratch, struct bytes list);

/* Count that a point is reached once more. */
struct occurrence
fault_plan_reach(struct fault_plan *plan, const char *point, const char *destination);

/* The outcome of a draw that belongs to the request with this number: one of the bits of mask. */
uint32_t fault_plan_pick(struct fault_plan *plan,
                         const struct served_request *request,
                         uint32_t number,
                         const struct choice_site *site,
                         uint32_t mask);

/* A scripted fault that has not fired, or NULL. */
const char *fault_plan_unfired(const struct fault_plan *plan);

/* Fired entries that are faults or delays, as opposed to interpretations of the documentation. */
uint32_t fault_plan_injected(const struct fault_plan *plan);

#endif
