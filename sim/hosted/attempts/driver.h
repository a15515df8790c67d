/* The state of a hosted sink and its operators, which all parts of this folder share. */
#ifndef SIM_HOSTED_ATTEMPTS_DRIVER_H
#define SIM_HOSTED_ATTEMPTS_DRIVER_H

#include "models/wire/calls.h"
#include "scenarios/read/contracts/type.h"
#include "sim/core/engine/pressure.h"
#include "sim/hosted/attempts/board.h"
#include "sim/process/child/endpoint.h"
#include "sim/process/child/guest.h"
#include "sim/process/child/processor.h"
#include "sim/process/driver/attempt.h"

/* The calls of sim/guest/PROTOCOL.md. */
enum operator_call {
    CALL_NONE = 0,
    CALL_OPEN,
    CALL_WRITE,
    CALL_FLUSH,
    CALL_PREPARE_COMMIT,
    CALL_SNAPSHOT_STATE,
    CALL_COMMIT,
    CALL_CLOSE,
    /* Of a slot. */
    CALL_BARRIER,
    CALL_END,
    CALL_NOTIFY_COMPLETE,
    CALL_NOTIFY_ABORTED,
};

enum operator_role {
    OPERATOR_WRITER = 0, /* or a slot, or a worker of Connect */
    OPERATOR_COMMITTER,
    OPERATOR_JOB_MANAGER, /* only an endpoint, which is never opened */
    OPERATOR_ROLE_COUNT,
};

enum operator_client {
    CLIENT_UNKNOWN = 0,
    CLIENT_BORROWED, /* it has sent requests, but only to the endpoints of others */
    CLIENT_OWN,
};

enum operator_work {
    WORK_NONE = 0,
    WORK_BEGUN,       /* it has been given rows or committables */
    WORK_ENDED,       /* its input has ended */
    WORK_DONE_BEFORE, /* by an earlier attempt of a batch job, so it is never opened */
};

/* Whether a slot's first task finishes before the others. */
enum slot_finish {
    SLOT_FINISHES_TOGETHER = 0,
    SLOT_MAY_FINISH_APART,
    SLOT_HAS_FINISHED_TASK,
};

/* One attempt of a writer or committer. The struct and its port serve the same number in every run. */
struct hosted_operator {
    struct hosted *hosted;
    uint32_t number; /* from 1 */
    struct endpoint *endpoint;
    /* The rest is of one run. */
    struct {
        const struct sink_env *env_or_null; /* NULL once the engine has dropped it */
        enum attempt_state state;
        enum operator_role role;
        enum operator_client client;
        enum operator_work work;
        uint32_t failure_count;
        uint32_t local_steps;
        uint32_t closes;        /* of resources, while the operator closes */
        uint32_t new_calls;     /* since its open calls were last checked for ones to refuse */
        uint64_t lent_calls;    /* on its endpoint, that have gone to other operators */
        nanos requested_at;     /* when its endpoint last got a call */
        uint32_t instant_calls; /* answered without a model, all at the child's time `instant_at` */
        int64_t instant_at;
        const char *refusal_or_null;    /* that may yet make it fail; see refusals.h */
        enum operator_call interrupted; /* by the command to close */
        enum operator_call call;        /* in progress */
        nanos called_at;
        uint32_t faults_at_last_work; /* of closing.c: at its last row or commit */
        uint64_t token;
        uint64_t barrier;    /* or SINK_END_OF_INPUT */
        uint64_t checkpoint; /* that its committables go with */
        uint32_t commit_count;
        uint32_t committable_count;
        uint64_t message_count;
        struct calls calls;
        struct buffer open; /* struct port_answer: how to refuse each call or stream that is open */
        struct buffer queue; /* struct operator_item */
        uint32_t queue_taken;
        struct text_pool queue_memory;
        /* Of a slot. */
        uint32_t committer_calls; /* in progress */
        bool acts_as_committer;
        enum slot_finish finish;
        struct buffer committer_requests; /* uint64_t: the requests and streams of those calls */
    } run;
};

/* Of one child. */
struct process {
    bool can_reload;           /* its host has the command `reload` */
    bool has_stacks;           /* and `stacks` */
    bool has_census;           /* and `census` */
    bool has_memory;           /* and `memory` */
    uint32_t instances;        /* as from second_instance_choices */
    struct buffer first_files; /* const char *: the temporary files that loading left */
    size_t first_folders;      /* and the number of folders */
    size_t folders;            /* at the last removal of files */
    struct text_pool texts;
    uint32_t threads_after_run; /* of the last run; 0 before the first */
    struct process_run {
        uint32_t last_opened;   /* the highest number of an operator */
        uint32_t last_replaced; /* operators up to this one were in an earlier process */
        uint32_t orders_drawn;
        uint32_t faults_at_last_row; /* of closing.c, like the next */
        bool close_may_throw;
        uint32_t first_slot;  /* the operator of subtask 0 that was opened last */
        uint32_t job_manager; /* the operator whose endpoint the coordinators use, or 0 */
        uint32_t instances;   /* enum instances */
        /* Two operators of a role have each used their own endpoint, in one process. */
        bool has_separate_clients[OPERATOR_ROLE_COUNT];
        enum process_crash {
            PROCESS_INTACT = 0,
            PROCESS_PARTLY_CRASHED, /* some attempts have crashed, and others may live on */
            PROCESS_CRASHING,       /* the crash must take the others before the child runs again */
            PROCESS_CRASHED,
        } crash;
    } run;
};

struct hosted {
    struct hosted_type type;
    const char *name;
    struct allocator allocator;
    struct text_pool texts;
    struct launch launch;
    const struct engine_protocol *protocol;
    nanos hang_after;
    struct board *board;
    struct real_server *server_or_null;
    struct worker *worker_or_null; /* in place of a child with a host */
    struct guest child;
    bool has_run;    /* the child has made a run */
    bool is_spoiled; /* the child's last run was given up, so the next needs a new child */
    bool is_worn;    /* the same, after a run that left too much behind */
    bool wants_cold; /* the next child must not be a spare */
    struct process shared;
    struct processor processor;
    pid_t process; /* of sinkproof, which started the last child */
    uint32_t threads_at_start;
    uint64_t memory_at_start;
    struct buffer operators; /* struct hosted_operator *, by number - 1 */
    struct buffer endpoints; /* struct endpoint *, likewise */
    struct text_pool scratch;
    struct board_sample *sample;
    struct first_error *first_error;
    struct leaks *leaks;
    struct memory_watch *memory;
    /* The rest is of one run. */
    struct {
        struct world *world;
        struct pressure pressure;
        uint32_t operator_count;
        uint32_t unclosed_count; /* operators that were opened, and whose `closed` has not come */
        struct hosted_operator *stepping_or_null; /* whose event the child is handling */
        bool has_other_cause;        /* a timer, a kill or a refusal has woken the child as well */
        bool is_cleaning_up;         /* the child's time passes, and the job's does not */
        json_t *exported_or_null;    /* the reply of that name, until an upgrade takes it */
        int64_t base;                /* the child's monotonic clock when the run began */
        nanos now;                   /* of the child, in the run's time */
        nanos active_at;             /* when it last heard or said something */
        bool has_news;               /* the child has not run since */
        const char *cut_off_or_null; /* why this run was given up, although others go on */
        const char
            *test_error_or_null; /* what a method of the test threw; this run has no verdict */
        const char *tolerated_or_null; /* the last refusal that an operator got over */
        const char
            *fatal_refusal_or_null; /* the one before the last restart that the sink caused */
        bool failed_without_client; /* the operator that caused that restart never connected */
        const char *stacks_or_null; /* the last that the host has sent */
        const char *breaches[6];    /* conditions that are counted for this run */
        void *breach_memory;        /* the service's */
        int64_t clock_error;        /* that the child's wall clock has been given */
        struct buffer notes;        /* const char * */
        struct buffer connections;  /* this and the next are for senders.c */
        struct buffer senders;
        json_t *call_sites_or_null; /* of call_sites.c */
        struct text_pool texts;
    } run;
};

/* The index is the operator's number - 1. */
struct hosted_operator *hosted_operator_at(const struct hosted *hosted, uint32_t index);
bool hosted_has_live_attempt(const struct hosted *hosted);

/* Queue a command for the host. Takes over the JSON. */
void hosted_say(struct hosted *hosted, json_t *command);
/* Add a note to the report, once for each run. */
void hosted_note(struct hosted *hosted, const char *text);
/* A question that this run raises. See sim/os/questions.h. */
void hosted_ask(struct hosted *hosted, struct report_question question);
/* Whether this run's question with this id, or with NULL any question, would be kept. */
bool hosted_takes_question(const struct hosted *hosted, const char *id_or_null);
/* End the check. */
void hosted_fail(struct hosted *hosted, const char *why);
/* End a run that costs too much. Several of those end the check. */
void hosted_cut_off_run(struct hosted *hosted, const char *why);
/* Whether either has happened. */
bool hosted_has_failed(const struct hosted *hosted);

#endif
