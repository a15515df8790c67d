/* Tells the user what is judged at each resource that a worker changes, and what is not.
 *
 * A message is recognised by the unique number in place of `{n}`. The number may be in any field,
 * key, name or attribute, in JSON inside a text, in base64, or in a compressed or columnar file.
 * Each row of a file and each item of a batch is an effect of its own.
 *
 * Tables or topics count as one destination if their names differ only in a part that varies
 * without faults, such as a date or a shard. With `--verbose`, the trial run may print these lines:
 *
 * - `effects`: A message has several here.
 * - `temporary`: The worker deletes or completes this later, as with a claim or a temporary object.
 *   It does not count as stored, and may be left behind.
 * - `outbox`: A temporary row that the worker passes on after the acknowledgement. While it has the
 *   message's values, the message waits as it would in the source: it can stall or be blocked, but
 *   is not lost. A row with only the id, such as a lock, does not count.
 * - `current`: A table of current state: each message replaces one row, whose key follows the
 *   message. A message must update it, unless a later one has. Without a `@key`, the source keeps
 *   no order, so any message may be the last.
 * - `occasional`: Only certain messages have a row here, always the same ones. They are compared
 *   with the twin.
 * - `cumulative`: A field that follows earlier messages and is no sum of them. It is compared with
 *   a twin that has the run's deliveries.
 * - `staged`: A job of BigQuery writes the message after this bucket or table got it. Values and
 *   further copies here are not judged.
 * - `multiplied`: A message got equal copies without any fault. It needs as many as in the twin,
 *   unless those come from redeliveries.
 * - `filtered`: The sample has no effect, also when it is sent alone, or after another sample with
 *   its id. That is a question, unless the subscription's filter drops it or `--ignore @unstored`
 *   is given.
 * - `selected`: Many messages of a sample have no row here, even without faults; see below.
 * - `unmarked`: Fields of rows that name no message, and are the same in each run without faults.
 *   They are compared as a set. Under `exactly-once`, the number of equal rows counts too; a fault
 *   that delays the input can change it for windows of time.
 * - `not judged`: Bookkeeping: a cursor that each message replaces, a row for each batch, offsets,
 *   leases.
 *
 * The runs without faults may have the bug too. So if most messages of a sample have an effect, all
 * of them must, and overwriting a message that has another key is a loss. A row with only the
 * message's id, as in a ledger for deduplication, may be deleted after the acknowledgement.
 *
 * Some events are published twice, as by a publisher's retry, so that one batch has a key twice.
 * Under `exactly-once`, one trial run first shows whether the worker deduplicates them. If it does
 * not, no later run repeats an event, and the check asks. With Kafka, whose producers are
 * idempotent, that is only listed as not tested. */
#ifndef SIM_WORKER_LEARNING_REFERENCE_LINES_H
#define SIM_WORKER_LEARNING_REFERENCE_LINES_H

#include "sim/worker/learning/state.h"

void reference_lines_print(const struct learning *learning);

#endif
