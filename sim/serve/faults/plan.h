/* Decides the faults of a served run, and keeps account of them.
 *
 * A fault is written POINT[@DESTINATION][#N]=OUTCOME, as in CreateTask#3=answer_lost. The point is a
 * method, or a site at which a model decides (`sinkproof list sites`). N counts from 1 how often the
 * point was reached, per destination if one is named.
 *
 *   plan.c        scripts, counts and the faults that fired
 *   search.c      what a seed or a trial of --explore injects
 *   seeds_0_2.c   what a seed injected in 0.2.0, for the histories of that release
 *
 * - `request_lost`, `answer_lost`: The client gets `UNAVAILABLE` after 100 ms.
 * - `silent_applied`, `silent_not_applied`: The client gets no response until its deadline, or for
 *   30 s.
 * - `outage_past_retries`: The outage lasts for 25 calls or 5 s. In virtual time, it lasts for 200
 *   calls or 15 minutes.
 * - `applied_later`: The write is applied after the next different write, within 10 minutes.
 * - `applied_after_restart`: The write is applied after the next different write that follows a
 *   pause of 1 s or a call that is not a write.
 * - `applied_at_end`: The write is applied at the end of the run or at `heal`, within 10 minutes. */
#ifndef SIM_SERVE_FAULTS_PLAN_H
#define SIM_SERVE_FAULTS_PLAN_H

#include "sim/os/buffer.h"
#include "sim/serve/faults/menus.h"
#include "sinks/base/map.h"

struct fired_fault {
    const char *text;  /* as a script takes it */
    const char *alone; /* the same, renumbered for a run without the earlier faults' retries */
    const char *point;
    const char *name;
    uint32_t request;
    uint8_t kind;   /* enum fault_kind */
    bool is_severe; /* a correct client may give up, whatever the code */
};

/* A point, at one destination or at all of them. */
struct fault_track {
    uint64_t key;            /* of fault_plan_key */
    uint32_t count;          /* how often it was reached */
    uint32_t first_attempts; /* of these */
    uint32_t near_end;       /* of these, under --explore */
    uint32_t fired;
    uint32_t deferred; /* calls that were left to the faults inside the model */
    uint8_t streak;    /* the attempt that the next call is taken for */
};

/* A point that was reached while faults were searched for. */
struct fault_point {
    const struct choice_site *site_or_null;
    uint32_t mask;                 /* of the site: all that it has offered */
    struct served_request request; /* the first that reached it */
};

enum trial_position {
    TRIAL_FIRST = 1 << 0,
    TRIAL_MIDDLE = 1 << 1,
    TRIAL_LAST = 1 << 2,
    /* The last call again, counted among those near the end: batches differ from run to run. */
    TRIAL_END = 1 << 3,
};

/* One run of --explore. */
struct fault_trial {
    const char *point; /* NULL: the run without faults */
    const char *name;
    struct fault_track learned; /* from that run */
    uint8_t positions;          /* enum trial_position */
};

/* The calls of a method that one fault goes on to hit. */
struct fault_outage {
    struct served_fault fault;
    const struct port_method *method;
    uint32_t calls_left;
    nanos until;
};

struct fault_plan {
    /* set at any time */
    bool draws; /* faults from the seed */
    bool expects_records;
    const struct fault_trial *trial_or_null;
    struct bytes dictated; /* by a history: what the search chose during the current input */
    /* read */
    struct buffer fired;  /* struct fired_fault */
    struct buffer points; /* struct fault_point */
    struct buffer
        chosen; /* what the search chose, in the form of `dictated`; the owner empties it */
    uint8_t positions_hit; /* of the trial */
    /* private */
    const struct served_settings *settings;
    struct buffer script;
    struct buffer outages;
    struct buffer tracks;
    struct map track_indexes;
    uint32_t recent_tracks[256]; /* a cache of that map, by the low bits of the key */
    struct map attempts;         /* digest of a faulted payload to its next attempt */
    uint32_t kind_counts[FAULT_KIND_COUNT];
    uint32_t near_end_count;   /* faults that hit such requests */
    uint32_t deferred_request; /* whose fault is to come from inside the model */
    struct text_pool texts;
};

/* The settings are borrowed and need not be read yet. */
void fault_plan_init(struct fault_plan *plan,
                     const struct served_settings *settings,
                     const struct allocator *allocator);
void fault_plan_fini(struct fault_plan *plan);

/* Add faults separated by commas; N counts from now and defaults to 1. Returns NULL, or what is
 * wrong, and then nothing was added. */
const char *
fault_plan_script(struct fault_plan *plan, struct text_pool *scratch, struct bytes list);

/* Count that a point is reached once more. */
struct occurrence
fault_plan_reach(struct fault_plan *plan, const char *point, const char *destination);

/* The fault of a request that is being sent; its name is NULL for none. */
struct served_fault fault_plan_call(struct fault_plan *plan,
                                    struct served_request *request,
                                    uint32_t number,
                                    nanos now);

/* The outcome of a draw that belongs to a request: one of the bits of mask. */
uint32_t fault_plan_pick(struct fault_plan *plan,
                         struct served_request *request,
                         uint32_t number,
                         const struct choice_site *site,
                         uint32_t mask);

/* End seeded faults and outages. */
void fault_plan_heal(struct fault_plan *plan);

/* A sentence about a scripted fault that has not fired, or NULL. */
const char *fault_plan_unfired(const struct fault_plan *plan, struct text_pool *pool);

/* Fired entries that are faults or delays, as opposed to interpretations of the documentation. */
uint32_t fault_plan_injected(const struct fault_plan *plan);

/* Of a point, at all destinations. */
struct fault_track fault_plan_counts(const struct fault_plan *plan, const char *point);

/* --- between the files of the plan -------------------------------------------------------------- */

struct fault_draw {
    const char *point;
    const char *destination;
    const struct choice_site *site_or_null; /* of the point, or the model's menu of the method */
    uint32_t mask;
    bool is_call;
    struct occurrence occurrence;
    struct served_request *request;
    uint32_t number;
};

uint64_t fault_plan_key(const char *point, const char *destination_or_null);
/* It moves when another one is added. */
struct fault_track *
fault_plan_track(struct fault_plan *plan, const char *point, const char *destination_or_null);
void fault_plan_menu(const struct fault_plan *plan,
                     const struct fault_draw *draw,
                     struct served_menu *menu);
/* NULL if the script has none for this draw. */
const struct served_fault *fault_plan_scripted(struct fault_plan *plan,
                                               const struct fault_draw *draw,
                                               const struct served_menu *menu);
void fault_plan_note(struct fault_plan *plan,
                     const struct fault_draw *draw,
                     const struct served_fault *fault);
/* By the weights of the outcomes in mask. */
uint32_t fault_plan_weighted(const struct choice_site *site, uint32_t mask, uint64_t random);
/* Outcome 0, and those of mask that are of a kind. */
uint32_t fault_plan_of_kind(const struct choice_site *site, uint32_t mask, enum fault_kind kind);

/* Fills the menu if it returns a fault. */
const struct served_fault *
search_pick(struct fault_plan *plan, const struct fault_draw *draw, struct served_menu *menu);

uint32_t seeds_0_2_pick(struct fault_plan *plan,
                        struct served_request *request,
                        uint32_t number,
                        const struct choice_site *site,
                        uint32_t mask);

#endif
