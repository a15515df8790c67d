/* Finds the writes that many messages of a sample lack even without faults, such as an alert for each third order.
 *
 * What a run without faults does not store is not required. But that run may have the bug, as when a worker stores
 * only the last message of each batch.
 *
 * So such a write stays required of all messages, except in these cases:
 *
 * - The rows have the sum of all messages. That total is then required.
 * - Each message alone decides, as with a hash of its id, and at least a third lack it. It is
 *   required of the messages that have a row in the twin.
 * - The program is a Flink job and at least half lack it, or `--ignore @unstored` is given. The
 *   rows are compared with the run's own twin, without times, random ids and the message that each
 *   names. A difference in a job is a question, since no twin has the moments at which its timers
 *   fired. Under `exactly-once`, two equal rows are duplicates.
 *
 * No run can tell a filter from a loss that needs no fault, so in the last two cases the check asks
 * whether only some messages are meant to arrive. `--ignore @unstored` confirms that, and with
 * `--compare @unstored` every message must be stored. A worker in real time has only the first
 * case. */
#ifndef SIM_JUDGE_LEARN_SELECTION_H
#define SIM_JUDGE_LEARN_SELECTION_H

#include "sim/judge/learn/trials.h"

/* Give such writes their selection, and the role ROLE_OCCASIONAL. The reference must have its totals. */
void selection_learn(struct trials *trials);

#endif
