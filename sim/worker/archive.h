/* An archive is a folder with all that a worker or a job did in virtual time during one check. SINKPROOF_RECORD
 * names it. `replay` then judges and explains any of its runs without the program.
 *
 *   trials.history      the command, the trial runs and the experiments
 *   run-ID.json         the scenario and the tape of one run of the checklist or of a seed
 *   run-ID.history      what the program did in that run
 *   twin-KEY.history    what it did in a twin, which several runs may need
 *
 * Each run has its own files, so those that are not wanted can be deleted. A replay goes on if the models now give
 * another digest, for as long as it asks for the same observations in the same order.
 *
 * `SINKPROOF_RECORD=DIR` makes `check` keep all that a worker or job does in virtual time. With the
 * same release and the flags that describe the program, `replay` then judges and explains any of
 * those runs without the program, a JVM or a database:
 *
 *     sinkproof replay DIR/run-*.json --records orders.jsonl -- DIR/trials.history
 *
 * It omits what needs line coverage or further runs: suspect lines, tested assumptions, and the
 * questions about unwritten tables and side programs. Secrets are overwritten, and a run that
 * depended on one gets no verdict or is marked `changed`. */
#ifndef SIM_WORKER_ARCHIVE_H
#define SIM_WORKER_ARCHIVE_H

#include "sim/core/run.h"
#include "sim/core/tape/tape.h"
#include "sim/worker/flags.h"
#include "sim/worker/history.h"

#include <jansson.h>

struct hosted;
struct worker;

/* Each worker has one, which is zeroed unless it is written or replayed. */
struct worker_archive {
    uint64_t
        scenario; /* read: a digest of that of the last run that was no twin; 0 if that is not kept */
    uint64_t twin; /* set before a twin is made: its key */
    /* private */
    const char *folder_or_null;
    bool has_ended_trials;
    bool has_drifted;     /* a trial run or a twin */
    bool has_run_drifted; /* the last other run */
    /* While it is written: the scenario whose runs are kept. */
    const struct run_config *config_or_null;
    json_t *json_or_null;
    uint64_t json_digest;
    struct tape_header header;
    /* While it is replayed. */
    const char *run_or_null;
    const char *twins; /* the names of the files that were read, each after a space */
};

/* Before the first observation. Returns NULL, or what is wrong. */
const char *worker_archive_open(struct worker *worker, const struct worker_flags *flags);
void worker_archive_fini(struct worker_archive *archive_or_null);

/* Follows the command in a history. Returns the job that it is of, or NULL for a worker. */
const struct flink_job_command *
worker_archive_pass_job(struct worker_history *history,
                        struct text_pool *pool,
                        const struct flink_job_command *seen_or_null);

void worker_archive_end_trials(struct worker *worker);

/* Around each run. `is_same` tells whether it has the recorded digest. */
void worker_archive_begin_run(struct worker *worker, const struct world *world);
void worker_archive_end_run(struct worker *worker, bool is_same);

bool worker_archive_is_written(const struct hosted *hosted_or_null);

/* Keep the runs that have this config, until it is forgotten. It takes over the JSON. */
void worker_archive_use_scenario(struct hosted *hosted,
                                 const struct run_config *config,
                                 json_t *json,
                                 struct tape_header header);
void worker_archive_forget_scenario(struct hosted *hosted_or_null);

bool worker_archive_is_replayed(const struct hosted *hosted_or_null);

/* The next runs are those of this scenario file. The path is borrowed. */
void worker_archive_choose_run(struct hosted *hosted, const char *path);

/* Of all runs that this process has replayed: whether one had another digest, and the files of their twins. */
bool worker_archive_has_drifted(const struct hosted *hosted);
const char *worker_archive_twins(const struct hosted *hosted);

#endif
