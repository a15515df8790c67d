/* The stage without runs: what the plan of a SQL job shows. The functions do nothing for other sinks.
 *
 * --- Changes ---
 *
 * The sink gets the kinds of change that the planned query can produce:
 *
 * - only inserts. The sink gets: several inserts for each primary key. Option: `upsert_key=none`.
 * - updates by the table's key. The sink gets: updates, and deletes if the plan has them. Option:
 *   `upsert_key=same`.
 * - updates by another key. The sink gets: the same, through any `SinkMaterializer`. Option:
 *   `upsert_key=other`.
 * - shuffles updates by a column outside the key. The sink gets: a key's changes through different
 *   subtasks. Option: `paths=several`.
 * - loses deletes in the materializer. The sink gets: retractions with new values. Option:
 *   `retractions=recomputed`.
 *
 * When a materializer restores the order of changes, it may write a row twice. For an exactly-once
 * table with a materializer, the runs therefore send all changes of a key through one subtask, and
 * the report says so. If you accept a finding of the plan, the runs no longer reproduce its effect.
 *
 * If the query fills a text, number or timestamp column from a clock or a random function, each
 * replay gives it another value, and the column is not compared. If such a column is the key of an
 * insert-only, at-least-once table, a replay stores the row twice. The check fails with that
 * duplicate if the key comes from `UUID()`, or is a timestamp beside another key column. Other such
 * keys raise a question.
 *
 * sinkproof infers from a source's `connector` and `format` whether it updates and deletes rows. If
 * a source or function is unknown, the table is checked without its query, and the report says so.
 *
 * --- Questions ---
 *
 * Where the plan shows a risk but does not prove the harm, the check asks a question, with the id
 * `KIND/TABLE`:
 *
 * - `starts-at-latest`: a source that starts at the latest offset
 * - `checkpoint-mode`: an exactly-once sink with `AT_LEAST_ONCE` checkpoints
 * - `unproven-order`, `unequal-retraction`: changes of a key that may be out of order, or Flink's
 *   warning of a non-deterministic update
 * - `rows-overwrite`, `key-not-enforced`: a primary key that is narrower than the query's, or that
 *   the table does not enforce
 * - `unstable-key`, `unstable-name`: a key or a name that a replay computes anew
 * - `changing-destination`: a column that names the destination, and may change for a key
 * - `null-stops-job`: a NULL in a metadata column that the connector requires
 * - `shared-prefix`, `shared-table`: two sinks with one transactional id prefix, or two queries
 *   that delete from one table */
#ifndef SIM_CHECK_PLAN_PLAN_H
#define SIM_CHECK_PLAN_PLAN_H

#include "sim/check/generator/generator.h"

/* Keep what an accepted finding describes out of the runs, so that its symptoms need no entries, which
 * could hide a bug of the connector. False, with a line on standard error, for a bad accept file. */
MUST_USE bool plan_pin_accepted(struct settings *settings, const struct options *options);

/* Whether a condition cannot matter to this table, so that reports leave it out. */
bool plan_rules_out(const struct settings *settings, const char *condition);

/* Name the findings on standard error, since the runs take a while. */
void plan_announce(struct generator *generator, const struct accepted *accepted);

/* Put the findings before those of the runs, and correct the verdict. */
void plan_report(struct generator *generator, struct report_run *run);

/* Likewise for one finding without a run that another stage has made. */
void plan_add_finding(struct text_pool *texts,
                      struct report_run *run,
                      const struct report_violation *finding);

#endif
