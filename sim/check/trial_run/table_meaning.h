/* Learns from the requests of trial runs what a contract does not say about its table: the schema,
 * and whether a write replaces a row, keeps the first one or adds to it.
 *
 * Each `ROW` or `MAP` column is a family, and a plain column is the row key. A map always has the
 * same two keys. Further plain columns need `--compare COLUMN=FAMILY:QUALIFIER`. The requests of a
 * trial run show which families the table needs, and what a write does to its row; `--verbose`
 * prints both. `--set sink.schema=TEXT` overrides the families.
 *
 * A table that takes only inserts gets each key once. If its writes add, no row has a NULL or an
 * empty text. If they sum up `INT` or `BIGINT` cells under a text key, generated records share
 * rows, and the totals are judged. */
#ifndef SIM_CHECK_TRIAL_RUN_TABLE_MEANING_H
#define SIM_CHECK_TRIAL_RUN_TABLE_MEANING_H

#include "sim/check/generator/generator.h"

/* Pin what the runs show, in a generator that is open. Later stages report any failure of these runs.
 * Another status than STATUS_OK has been explained on standard error. */
MUST_USE enum status table_meaning_learn(struct generator *generator);

#endif
