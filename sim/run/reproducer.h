/* One run at a time, in memory that outlives the process it is made in: of a run that crashed or
 * hung, what it had drawn until then can still be read. */
#ifndef SIM_RUN_REPRODUCER_H
#define SIM_RUN_REPRODUCER_H

#include "reports/story/cause/cause.h"
#include "reports/story/cause/culprit.h"
#include "reports/story/journal/transcript.h"
#include "scenarios/read/load/scenario.h"
#include "sim/core/search/pct.h"
#include "sim/core/tape/tape.h"
#include "sim/os/text.h"

struct reproducer;

/* Memory for runs of a scenario, which is borrowed. NULL when there is none. */
struct reproducer *reproducer_create(const struct scenario *scenario);

/* The same for many runs in this process, none of them guarded: faster. */
struct reproducer *reproducer_create_alone(const struct scenario *scenario);
void reproducer_destroy(struct reproducer *reproducer);

const struct scenario *reproducer_scenario(const struct reproducer *reproducer);

/* Go on with another scenario, whose arena must not be larger. */
void reproducer_use(struct reproducer *reproducer, const struct scenario *scenario);

/* The name of the next run in run_log.h, in place of its scenario's. It is borrowed. */
void reproducer_name_run(struct reproducer *reproducer, const char *name);

/* From now on, runs that keep their trace also keep the fields of their requests. */
void reproducer_keep_details(struct reproducer *reproducer);

/* Later runs raise only the question with this id, which is borrowed, and reproducer_causes lists it. With NULL, they
 * raise all that the search wants. The digest is as in struct culprit. */
void reproducer_seek_question(struct reproducer *reproducer,
                              const char *id_or_null,
                              uint64_t trigger_digest);

/* The questions of the last run, if it kept its details. Returns their number. */
uint32_t reproducer_questions(const struct reproducer *reproducer,
                              const struct kept_question **questions);
struct cause reproducer_cause_of_question(const struct reproducer *reproducer,
                                          const struct kept_question *question);

/* What to ask for to run a seed, or a tape. */
struct run_request reproducer_seed_request(const struct scenario *scenario, uint64_t seed);
struct run_request reproducer_tape_request(const struct tape *tape);

/* Run in this process. The result stands until the next run. A seed draws order as the scenario's
 * policy says. */
const struct result *reproducer_run(struct reproducer *reproducer,
                                    const struct run_request *request);

/* The same for a run whose causes may be asked for. A hosted sink's run keeps its trace, which costs
 * little beside it. */
const struct result *reproducer_run_for_causes(struct reproducer *reproducer,
                                               const struct run_request *request);

/* The causes of the last run, which this request made; they stand until the next run. A failing run
 * without a trace is made again to get one, and has no causes if it then passes. A livelock
 * is then followed only to its first signs. */
const struct causes *reproducer_causes(struct reproducer *reproducer,
                                       const struct run_request *request);

/* Run a tape in this process and list its single deviations from a draw on, as deviations_list
 * (sim/core/search/deviation.h) does. */
uint32_t reproducer_deviations(struct reproducer *reproducer,
                               const struct tape *tape,
                               uint32_t from,
                               struct tape_entry *entries,
                               uint32_t capacity);

/* Run in a process of its own, killed after a while (0: never). */
enum reproducer_end {
    REPRODUCER_DONE = 0,
    REPRODUCER_CRASHED, /* *detail: the signal; 0: it left by itself */
    REPRODUCER_HUNG,
    REPRODUCER_NO_PROCESS,
};
enum reproducer_end reproducer_run_guarded(struct reproducer *reproducer,
                                           const struct run_request *request,
                                           nanos hang_after,
                                           int *detail);

/* Two runs in one process, so that what a sink keeps outside its state shows in the second. Their
 * digests may be read when it is REPRODUCER_DONE. */
enum reproducer_end reproducer_run_twice_guarded(struct reproducer *reproducer,
                                                 const struct run_request requests[2],
                                                 nanos hang_after,
                                                 uint64_t digests[2]);

/* Whether the last run made every choice of the tape that it replayed. */
bool reproducer_tape_fitted(const struct reproducer *reproducer);

/* The schedule of the last run; NULL when it had none. */
const struct pct *reproducer_pct(const struct reproducer *reproducer);

/* After a run, the world it left, or NULL when the sink refused; whole tape; a line on an event of
 * its journal. */
const struct world *reproducer_world(const struct reproducer *reproducer);
const struct judge *reproducer_judge(const struct reproducer *reproducer);
const struct result *reproducer_result(const struct reproducer *reproducer);
/* Whether the last run of a hosted sink took so long that a search could repeat it only a few times. */
bool reproducer_was_slow(const struct reproducer *reproducer);
struct tape reproducer_recorded(const struct reproducer *reproducer);
struct traced_run reproducer_traced(const struct reproducer *reproducer, struct text_pool *texts);
void reproducer_describe(const struct reproducer *reproducer,
                         uint32_t position,
                         struct byte_writer *writer);

/* The culprit of a finding. */
struct culprit culprit_of_finding(const struct result_finding *found);

/* Whether two are one: as culprit_find compares them. */
bool culprit_is(const struct culprit *culprit, const struct result_finding *found);

/* Run a tape, in a process of its own if the culprit takes its process: does it show the culprit? */
bool reproducer_shows(struct reproducer *reproducer,
                      const struct run_request *request,
                      const struct culprit *culprit,
                      nanos hang_after);

/* How often to repeat a run that has failed before, until it does so again. Only a program in real time
 * gets several tries, because its threads and timers may race. */
uint32_t reproducer_tries(const struct scenario *scenario);

/* After reproducer_shows: the violation that is the culprit's, or NULL. */
const struct finding *reproducer_find(const struct reproducer *reproducer,
                                      const struct culprit *culprit);

/* The same for a culprit without a cause. */
const struct finding *culprit_find(const struct culprit *culprit, const struct result *result);

#endif
