/* One run: safety phase with faults, heal, liveness phase, end checks (DESIGN section 5). */
#ifndef SIM_CORE_RUN_H
#define SIM_CORE_RUN_H

#include "sim/core/engine/job.h"
#include "sim/core/ledger/oracle.h"
#include "sim/core/model.h"
#include "sim/core/result.h"
#include "sim/core/tape/fault.h"

#define RUN_SERVICE_MAX 12

struct run_service {
    const struct model_type *type;
    const struct sink_option_value *options;
    const void *input_or_null; /* for model_env */
};

/* All that a run needs; read-only and shared by all runs of a scenario. Made by scenarios/. */
struct run_config {
    struct job_config job;
    struct run_service services[RUN_SERVICE_MAX];
    uint32_t service_count;
    struct link_options link;
    struct fault_menu faults;
    enum profile profile;
    nanos race_window;
    uint64_t failed_allocation; /* as in a request, which takes precedence */
    const struct oracle_type *oracles[ORACLE_MAX];
    uint32_t oracle_count;
    struct judge_facts facts;
    nanos safety_bound;      /* heal at the latest then */
    uint64_t events_max;     /* event budget; 0: 1 << 20 */
    size_t arena_soft_cap;   /* bytes; 0: 8 MiB */
    size_t arena_headroom;   /* what one event may take above the cap, beyond RUN_HEADROOM */
    uint32_t choices_max;    /* tape budget; 0: 4096 */
    uint64_t chunk_requests; /* that a sink may need to upload all records in chunks */
    world_identify *identify;
    void *identify_context;
    const struct reading_rules *reading_or_null; /* sim/core/reading.h */
    const struct outputs *outputs_or_null;       /* of a real client */
    const struct choice_registry *registry;
    bool plans_crashes; /* see sim/core/engine/pressure.h */
    bool oracles_off;   /* for benches */
    /* Call a job stuck as soon as it looks livelocked, without waiting for a limit. Quick, but no proof:
  * for searches whose result is run again without it. */
    bool is_impatient;
};

/* What to vary and what to keep from a run. */
struct run_request {
    struct choice_options choice;
    bool keep_trace; /* keep every journal entry readable after the run (replay), not only
                                 the last JOURNAL_CHUNK of them; changes nothing else */
    struct world_observer *observer_or_null;
    struct judge_log *violations_or_null; /* to be emptied and filled */
    uint64_t until_event;                 /* stop before this event; 0 never */
    void (*at_event)(void *); /* instead of stopping there: call it and go on; or NULL */
    void *at_event_context;
    uint64_t allocation_fails_at; /* n-th allocation of sinks fails; 0 none */
    uint8_t fill; /* byte that fills the arena first, when fill_on: shows uninitialised
                                reads */
    bool fill_on;
};

struct run;

/* A runner owns the memory that runs are made in, and is reused for run after run. What changes while
 * a run is stepped lies in the arena's block and in the struct arena itself, nowhere else. */
struct runner {
    struct arena arena;
    void *memory;
    size_t memory_size;
    struct run *run; /* private */
    /* valid after a run until the next one */
    struct world *world;
    struct judge *judge;
    struct store *store;
};

/* The bytes that runs of a config need: its soft cap and headroom. A multiple of 16. */
#define RUN_HEADROOM ((size_t)4 << 20)
size_t run_memory_size(const struct run_config *config);

/* memory: at least run_memory_size bytes, aligned to 16, owned by the caller. */
void runner_init(struct runner *runner, void *memory, size_t memory_size);

/* A run in parts, so that it can be stopped between two events, copied and gone on with. begin makes
 * the world; false when the sink refuses its configuration, and then *result is filled and the run is
 * over. step handles one event; false when none was, because the run is at its end. finish makes the
 * end checks and fills *result; then nothing more can be stepped. The request is borrowed till then. */
MUST_USE bool runner_begin(struct runner *runner,
                           const struct run_config *config,
                           const struct run_request *request,
                           struct result *result);
MUST_USE bool runner_step(struct runner *runner);
void runner_finish(struct runner *runner, struct result *result);

/* The config of the run that a runner has made this world for. */
const struct run_config *run_config_of(const struct world *world);

/* Make one run, all parts of it. Fills *result. Never fails: limits are verdicts. */
void runner_run(struct runner *runner,
                const struct run_config *config,
                const struct run_request *request,
                struct result *result);

#endif
