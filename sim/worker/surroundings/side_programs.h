/* The programs of --setup, such as Redis. Each is started anew for a run, outlives the worker's attempts, and
 * shares the worker's clock.
 *
 * A program has a network of its own. sinkproof listens on its port in the network of each instance, and
 * relays the bytes. In virtual time, the program runs only while the worker talks to it or waits for it. */
#ifndef SIM_WORKER_SURROUNDINGS_SIDE_PROGRAMS_H
#define SIM_WORKER_SURROUNDINGS_SIDE_PROGRAMS_H

#include "sim/os/questions.h"
#include "sim/worker/program.h"
#include "sim/worker/surroundings/surroundings.h"

/* A program that fails sets surroundings->run.problem_or_null. Both arguments are borrowed. */
struct side_programs;
struct side_programs *side_programs_create(struct surroundings *surroundings,
                                           const struct worker_command *of_worker);
void side_programs_destroy(struct side_programs *programs_or_null);

/* Call once for each instance, in its network. False if a port cannot be had. */
bool side_programs_listen(struct side_programs *programs, uint32_t instance);

/* Send one HTTP request to the program of an entry, and return its response; empty if it gives none. It may
 * change the current network. */
struct bytes side_programs_ask(struct side_programs *programs,
                               const struct setup_entry *entry,
                               struct worker_clock clock,
                               struct bytes request,
                               struct text_pool *texts);

/* The following do nothing without programs. */

/* Relay what has arrived, and let the programs run. True if anything moved. It may change the current network. */
bool side_programs_exchange(struct side_programs *programs_or_null,
                            uint32_t instance,
                            struct worker_clock clock);

/* When the instance next needs that; may be TIME_NEVER. */
nanos side_programs_due(const struct side_programs *programs_or_null, uint32_t instance);

/* One for each program that has got something of a message in this run. Only the user knows whether it keeps that. */
const struct report_question *side_programs_questions(const struct side_programs *programs_or_null,
                                                      struct text_pool *pool);

/* The instance's process is gone. */
void side_programs_drop(struct side_programs *programs_or_null, uint32_t instance);
void side_programs_end_run(struct side_programs *programs_or_null);

#endif
