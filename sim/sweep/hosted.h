/* A Java or Python sink that runs unmodified in a child process, driven by the engine.
 *
 * sim/process starts the child and owns its clock. This file joins the folders of sim/hosted:
 *
 *   engines/       how the child is started for Flink, Kafka Connect and Python
 *   attempts/      the state of each attempt, and whose a request is
 *   observers/     what is noted or measured beside the journal
 *   destinations/  real servers, and the user's readers and decoders
 *   exchange/      the child's rounds, requests and replies; crashes, restarts and upgrades
 *   protocols/     the engine's events as commands
 *
 * Each process of sinkproof that makes runs starts its own child, with the first of them. */
#ifndef SIM_SWEEP_HOSTED_H
#define SIM_SWEEP_HOSTED_H

#include "scenarios/read/options.h"
#include "sim/hosted/attempts/board.h"
#include "sim/os/status.h"
#include "sinks/sink.h"

struct debugger;
struct hosted;

/* Whether the name of a sink is one that an engine claims. */
bool hosted_is_named(const struct options *options, const char *name);

/* For a hosted sink, --hang-after limits its child. The processes that wait for it get no limit. */
void hosted_adjust(struct options *options, const char *name_or_null);

/* Start options->sink and read its description. Another status than STATUS_OK has been explained on
 * standard error, and *hosted is then unchanged. */
MUST_USE enum status hosted_open(const struct options *options, struct hosted **hosted);
void hosted_close(struct hosted *hosted);

/* Between runs: start a child, unless this process has a usable one or the check has failed. */
void hosted_ensure_started(struct hosted *hosted);

/* Between runs: make the next one in a child that has made no other. */
void hosted_want_fresh_child(struct hosted *hosted);

/* Between runs: let the next ones stop for a debugger, in new processes without a time limit; and end those
 * processes. The debugger is borrowed until then. */
void hosted_begin_debugging(struct hosted *hosted, struct debugger *debugger);
void hosted_end_debugging(struct hosted *hosted);

/* Have spares (spares.h) wait for a process that is forked later and opens options->sink, and for its workers. */
void hosted_stock_spares(const struct options *options);

const struct sink_type *hosted_sink(const struct hosted *hosted);
struct board *hosted_board(const struct hosted *hosted);

/* How the last run of this process went. */
const struct board_sample *hosted_last_run(const struct hosted *hosted);

#endif
