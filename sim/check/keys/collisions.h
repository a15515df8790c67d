/* Tries keys that nearly collide, in runs without faults. A failure is a finding if production may have
 * such keys, and otherwise a caution.
 *
 * A sink loses rows if it gives two keys the same task name, row key or `insertId`. A whole check
 * and `--checklist` therefore send the keys of your sample rows, and then pairs of similar keys, in
 * runs without faults. The keys of a pair differ only in one field, in where two fields meet, in
 * case, punctuation, the last character or a letter outside ASCII, or in characters that Java's
 * `hashCode` confuses.
 *
 * A collision is a finding if your data may have such keys, as far as the samples show. Otherwise
 * it is the question `collision/similar-keys`. Equal hash codes raise at most a question, and so do
 * case and punctuation on a real server or under a named collation. Case is not varied on MySQL.
 * The rows of `--records` keep their own keys, and fields that order or route rows are not varied.
 *
 * `check` also asks about names that look like hashes or random values of fewer than 60 bits
 * (`collision/short-names`). Among 80,000 names of 32 bits, two are probably equal. */
#ifndef SIM_CHECK_KEYS_COLLISIONS_H
#define SIM_CHECK_KEYS_COLLISIONS_H

#include "sim/check/stages/stage.h"

/* Let some seeds have rows that share all but one field of their key. */
void collisions_add_rule(struct generator *generator);

/* Run after a trial run that has passed. Returns the statuses of stage_run. */
MUST_USE enum status collisions_stage(struct stages *stages);

#endif
