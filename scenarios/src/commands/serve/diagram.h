/* The sequence diagram of some requests of a served run. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_DIAGRAM_H
#define SCENARIOS_SRC_COMMANDS_SERVE_DIAGRAM_H

#include "reports/timeline.h"
#include "scenarios/src/base/text.h"

#define DIAGRAM_REQUESTS_MAX 19u /* of up to four rows each */

/* Something that happens to a request; without words, it did not. */
struct diagram_moment {
    uint32_t position; /* in the journal */
    uint64_t time_ns;
    const char *words_or_null;
};

struct diagram_request {
    const char *service;
    struct diagram_moment sent;
    struct diagram_moment fault;
    struct diagram_moment effect;
    struct diagram_moment response;
    enum report_learnt learnt;
    bool took_effect;
};

/* Zeroed, it is empty. */
struct diagram {
    struct diagram_request *requests;
    uint32_t count;
};

/* A request that it has already is ignored, and so is one beyond the maximum. */
void diagram_add(struct diagram *diagram,
                 struct text_pool *pool,
                 const struct diagram_request *request);

struct diagram_frame {
    const char *title;
    const char *violation_or_null;
    uint32_t request_count; /* of the run; the diagram says how many it leaves out */
};

/* The last thing that happens in a run with a violation is marked as decisive. */
struct report_timeline *diagram_draw(const struct diagram *diagram,
                                     const struct diagram_frame *frame,
                                     struct text_pool *pool);

#endif
