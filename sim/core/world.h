/* The world of one run: arena, tape, scheduler, journal, trace, nodes with their clocks, services.
 * Everything that happens passes through here; run.c owns it. */
#ifndef SIM_CORE_WORLD_H
#define SIM_CORE_WORLD_H

#include "sim/core/arena.h"
#include "sim/core/clock.h"
#include "sim/core/history/journal.h"
#include "sim/core/mark.h"
#include "sim/core/sched.h"
#include "sim/core/tape/choice.h"
#include "sim/core/tape/fault.h"
#include "sim/core/time_limit.h"
#include "sim/core/trace.h"
#include "sinks/port/port.h"

/* Who handles an event: the low byte of an event's kind is what, the next byte the dispatcher. */
enum world_dispatcher {
    DISPATCH_NONE = 0,
    DISPATCH_RUN,    /* sim/core/run.c */
    DISPATCH_LINK,   /* sim/core/link/link.c */
    DISPATCH_ENGINE, /* sim/core/engine */
    DISPATCH_MODEL,  /* the model on the event's node */
};
#define WORLD_EVENT(dispatcher, what) (((uint32_t)(dispatcher) << 8) | (uint32_t)(what))

/* A place with a clock: the coordinator, a task slot, a service. Index 0 is the run itself. */
struct world_node {
    lane lane;
    int8_t jumped;      /* forward jumps of its clock minus backward ones */
    nanos paused_until; /* set by the link */
    struct clock clock;
    nanos cpu_free_at;   /* when the node's processor is free again */
    nanos cpu_per_event; /* virtual CPU time per event; 0 by default */
};

struct world;

/* Find the source record whose content an effect's value carries: index + 1 or 0. Supplied by
 * wiring; the value is the payload as the service stored it, and digest its digest_bytes. */
typedef record_id world_identify(void *context, struct bytes value, uint64_t digest);

/* The reading of an unclear clause that a model has settled on for the run. */
struct world_reading {
    const struct choice_site *site;
    uint32_t outcome;
    uint32_t service;
    uint32_t option; /* of the model; the value 1 + outcome selects this reading */
};

/* What a journal entry has no room for: the content of a message, a status, a text. Borrowed. */
struct world_detail {
    uint32_t request; /* of a response */
    bool is_part; /* one message of a server stream: it belongs to the entry that ends the call */
    const struct port_method *method_or_null; /* of a request or a response */
    const void *payload_or_null;
    const struct port_status *status_or_null; /* of a response or a failure; a request has none */
    uint8_t envelope_kind;                    /* of a request: enum port_envelope_kind */
    struct bytes text; /* a sink's failure message, a committable's identity, a model's remark */
    struct bytes data; /* of a committable */
    uint64_t sender_request; /* of a request: the sink's own number for it */
    uint64_t call;           /* of a request: equal for those of one streaming call; else 0 */
    /* Each of these stands alone, and belongs to no entry. */
    const struct world_reading *reading_or_null;
    struct bytes log; /* lines that the sink's process has printed */
};

struct world_sender {
    uint64_t request; /* the sink's own number */
    const char *name;
};

/* Collects details for traces. It keeps them outside the arena and must not change the run. */
struct world_observer {
    void (*observe)(struct world_observer *observer,
                    const struct world *world,
                    const struct world_detail *detail);
    /* Borrowed: the operator of a hosted slot that makes a call, and those that send this step's requests. */
    const char *sender_or_null;
    const struct world_sender *senders;
    uint32_t sender_count;
};

/* A value that matches no record, in a form that the scenario can explain. */
struct world_stray {
    const struct world_stray *next;
    uint64_t digest;
    struct bytes text;
};

struct outputs; /* sim/core/outputs.h */

struct world_outputs_seen {
    uint32_t rejections;
    bool gave_up;
    uint32_t others[8]; /* read: the first resources outside the destinations that were written */
    uint32_t other_count;
};

/* How far a run went, for reports. Nothing in the run depends on it. */
struct world_extent {
    uint32_t subtasks; /* the most at one time */
    uint32_t rescales;
    nanos outage; /* the longest, from its first call to its last */
};

/* What happens to every request during a delay (sim/core/engine/delay.h). */
enum world_outage {
    WORLD_OUTAGE_NONE = 0,
    WORLD_OUTAGE_REFUSES,
    WORLD_OUTAGE_LOSES_RESPONSES,
};

struct world {
    struct arena *arena;
    struct choice *choice;
    struct sched *sched;
    struct journal *journal;
    struct trace *trace;
    struct fault *fault;
    bool dirty; /* durable or wire state changed since the run loop last looked */
    uint32_t kind_counts[JOURNAL_KIND_COUNT]; /* read: entries of each kind so far */
    uint32_t committer_requests;              /* read: issued so far */
    bool is_committers_turn;                  /* read: the last request was a committer's */
    struct link *link;
    struct world_observer *observer_or_null;
    struct world_node *nodes; /* they move when one is added */
    uint32_t node_count;
    struct service *services; /* sim/core/model.h */
    uint32_t service_count;
    bool served; /* real clients call the models, which keep the data so that it can be read back */
    bool keeps_strays;    /* every value that matches no record is kept as it was stored */
    bool keeps_envelopes; /* the value of a task includes its name, URL and headers */
    struct reading_state
        *reading_or_null; /* sim/core/reading.h; models then use it in place of identify */
    const struct world_stray *strays; /* those, and what a model chose to keep */
    world_identify *identify;
    void *identify_context;
    const struct outputs *outputs_or_null;
    struct world_outputs_seen outputs_seen;
    struct world_extent extent;
    struct time_limits limits;
    enum world_outage outage;
    bool has_late_requests;            /* as in struct delay_config */
    struct world_resources *resources; /* private: interned names */
    struct marks marks;                /* read: what the run reached */
};

/* Note the expiry of something that holds uncommitted rows. A committer can stage its rows again. */
static inline void world_note_staging(struct world *world, enum time_limit limit, nanos length)
{
    time_limits_note(&world->limits, limit, length);
    if (!world->is_committers_turn) {
        world->limits.staged_rows = time_limit_shorter(world->limits.staged_rows, length);
    }
}

/* Prepare a world over parts that the run has initialised. */
void world_init(struct world *world,
                struct arena *arena,
                struct choice *choice,
                struct sched *sched,
                struct journal *journal,
                struct trace *trace,
                struct fault *fault);

/* Add a node with a true clock; returns its index. */
uint32_t world_add_node(struct world *world, lane who);

/* Virtual time. */
static inline nanos world_now(const struct world *world)
{
    return world->sched->now;
}

/* Fold the entry at the journal's place into the trace and publish it; not for callers. */
void world_publish(struct world *world, nanos now, uint32_t kind, uint64_t digest);

/* Append to the journal with time filled in, and fold all of it into the trace's digest. The
 * journal's listener is called before it returns. Inline, so that an entry is made in its place and
 * fields that are not set cost nothing. */
static SPECIALISED void world_note(struct world *world, struct journal_entry entry)
{
    CHECK(entry.kind != JOURNAL_NONE);
    CHECK(entry.kind < JOURNAL_KIND_COUNT);
    entry.time = world->sched->now;
    journal_copy(journal_place(world->journal), &entry);
    world_publish(world, entry.time, entry.kind, journal_digest(&entry));
}

/* Attach a detail to the next journal entry. It is not even built unless a trace is kept. */
#define WORLD_DETAIL(world, ...)                                                                   \
    do {                                                                                           \
        struct world_observer *const observer_ = (world)->observer_or_null;                        \
        if (UNLIKELY(observer_ != NULL)) {                                                         \
            observer_->observe(observer_, (world), &(struct world_detail){__VA_ARGS__});           \
        }                                                                                          \
    } while (0)

/* Intern a resource name for the run: the same bytes give the same number, from 1. */
uint32_t world_resource(struct world *world, struct bytes name);
/* The same for a name whose digest_bytes is known. */
uint32_t world_resource_hashed(struct world *world, struct bytes name, uint64_t hash);
uint32_t world_resource_count(const struct world *world);
struct bytes world_resource_name(const struct world *world, uint32_t resource);

/* Marks that some scenario, or the unit test that the catalogue names, must reach (STYLE 34): the
 * branch was taken; something was the case. id is that of a marks.def, without MARK_. */
#define COVER(world, id)                marks_set_if(&(world)->marks, MARK_##id, true)
#define SOMETIMES(world, id, condition) marks_set_if(&(world)->marks, MARK_##id, (condition))

#endif
