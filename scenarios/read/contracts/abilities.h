/* What a host can do, by the version of the protocol that it speaks. */
#ifndef SCENARIOS_READ_CONTRACTS_ABILITIES_H
#define SCENARIOS_READ_CONTRACTS_ABILITIES_H

#include "sinks/base/err.h"

#include <stdbool.h>
#include <stdint.h>

struct build;
struct wiring_rule;

struct hosted_abilities {
    uint32_t protocol;
    /* An operator is a slot (sim/core/engine/slot.h), with its committer in it. The sink's committer_kind
     * then only tells the rules of `check`. */
    bool has_slots;
    bool has_group;        /* an operator is a task of Kafka Connect (sim/core/engine/group.h) */
    bool names_calls;      /* it reports the calls that it makes, those that open a sink too */
    bool keeps_state;      /* so it can say which operator's state holds a text */
    bool writes_after_end; /* any operator may write at the final checkpoint */
    /* For `check`. They come after the general rules and those of the service. */
    const struct wiring_rule *rules_or_null;
    /* Refuse, by its field, what the host cannot run. ERR_OK or ERR_INVALID. */
    enum err (*refuse_or_null)(const struct build *build);
};

/* A worker has no host. Like a task of Kafka Connect, it takes no checkpoints. */
extern const struct hosted_abilities hosted_abilities_of_worker;

/* NULL if there is no such version. */
const struct hosted_abilities *hosted_abilities_of(int64_t protocol);

#endif
