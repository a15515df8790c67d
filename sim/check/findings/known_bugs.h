/* Bugs in published software. They annotate findings, and never change a verdict.
 *
 * --- Causes that no program of docs/bugs.md shows ---
 *
 * - `KafkaSink` 5.0.0. Symptom: `flush` hangs. Cause: After a fatal error of `AddPartitionsToTxn`,
 *   `flushNewPartitions` queues a request that the failed producer never sends, and waits without a
 *   timeout.
 * - . Symptom: readers wait after a scale-down. Cause: With `INCREMENTING`, the search for
 *   transactions to abort ends at the first subtask that has used no id.
 * - . Symptom: readers wait for a replaced writer. Cause: It can start a transaction after its
 *   successor has looked for open ones.
 * - `upsert-kafka` 5.0.0. Symptom: a key ends with a wrong value. Cause: With a buffer, it sets its
 *   parallelism on the stream and does not tell the planner, so the plan has `REBALANCE` in place
 *   of `HASH`.
 * - `FileSink` 2.3.0. Symptom: compaction in batch mode cannot be restored. Cause: `FileCommitter`
 *   deletes the compacted files, which `CompactService` reads again if that task restarts.
 * - Paimon 1.1.1. Symptom: files are added twice. Cause: `FileStoreCommitImpl` retries an append
 *   without a check for conflicts.
 * - OpenSearch connector 2.0.0. Symptom: its client leaks. Cause: `Opensearch2Writer` starts the
 *   client in its constructor, so Flink has no writer to close if the emitter then throws.
 * - Aiven's Cloud Storage connector. Symptom: a late upload replaces a newer one. Cause: It names
 *   an object after its first offset, and sets no precondition.
 *
 * --- Further pitfalls ---
 *
 * - With `enableBatchMode`, Aiven's BigQuery connector offers each offset only once. If that commit
 *   fails and no more records come, the offset is never committed.
 * - After a restart without state, file loads of more than 10,000 files in flink-connector-gcp can
 *   take an earlier job's copy for their own.
 * - Beam's at-least-once `BigQueryIO` creates a missing table if an append returns
 *   `PERMISSION_DENIED`, but not after `NOT_FOUND`. The model allows both (BQW-46).
 * - If the response to an upload is lost, `pandas-gbq` raises an error although its rows are
 *   loaded. A caller that retries then stores them twice.
 *
 * --- Known bugs ---
 *
 * That a finding matches a known bug never changes the verdict. A match needs that release's jar on
 * the class path, the connector's own code in the call that did the harm, and the events that the
 * bug needs.
 *
 * The open transaction of `KafkaSink` is so rare that it can escape a default check, and a check
 * that ends early does not reach it. The case of Paimon's appends needs settings that favour a
 * zombie. Repeated runs of Flink's MongoDB sink and of `KafkaSink` 3.4.0 have differed. */
#ifndef SIM_CHECK_FINDINGS_KNOWN_BUGS_H
#define SIM_CHECK_FINDINGS_KNOWN_BUGS_H

#include "reports/records.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/options.h"
#include "sim/os/text.h"

#include <stdio.h>

/* Texts may have `code` as in Markdown. The members from `jars` on are words separated by spaces. */
struct known_bug {
    const char *software;
    const char *versions;          /* in which it was seen */
    const char *what;              /* goes wrong */
    const char *needs;             /* options and events */
    const char *avoid_or_null;     /* what a user can do about it */
    const char *link_or_null;      /* to its ticket or fix, or else to the code */
    const char *command;           /* finds it with sinkproof */
    const char *confirmed_or_null; /* how, outside sinkproof's models */
    const char *assumes_or_null;   /* what the service must do for it, and nobody has measured */
    const char *program_or_null;   /* in this repository, which shows it without sinkproof */
    /* A finding matches if it meets all of these. Without `jars` none does. */
    const char *jars; /* shell patterns: one matches a file on the class path */
    const char *code; /* the package of the code that did the harm; empty for a bug of the engine */
    const char *models;   /* shell patterns: one matches the model of the destination */
    const char *findings; /* shell patterns: one matches the finding's id */
    /* The rest may be left out. Each of their words must occur; A|B is either. */
    const char *sql;      /* in the subject's SQL */
    const char *settings; /* in the settings that the failure needs */
    const char
        *names; /* in the sink's exception, stack or lines, or among the names of the run's steps */
    const char *events;  /* in the journal; see reports/story/facts/preconditions.h */
    const char *oracles; /* among those that the run broke */
    bool needs_upgrade;
};

extern const struct known_bug known_bugs[];
extern const size_t known_bug_count;

/* What is checked. */
struct known_subject {
    const char *jars; /* names without their folders, separated by spaces */
    const char
        *sql; /* a table's connector in single quotes, and the options that are on; else empty */
    const char *model;
};

struct known_subject known_subject_of(struct text_pool *texts,
                                      const struct options *options,
                                      const struct hosted_type *type_or_null);

bool known_bug_matches(const struct known_bug *bug,
                       const struct known_subject *subject,
                       const struct report_violation *violation);

/* The first bug that a finding matches, or NULL. */
const struct known_bug *known_bug_find(const struct known_subject *subject,
                                       const struct report_violation *violation);

/* Give a finding three lines on the bug, and a reason for accepting it. */
void known_bug_annotate(struct text_pool *texts,
                        const struct known_bug *bug,
                        struct report_violation *violation);

/* All of them, as a table in Markdown. */
void known_bugs_print(FILE *file);

#endif
