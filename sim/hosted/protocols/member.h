/* Version 3 of the host protocol (sim/guest/PROTOCOL.md). An operator is a worker of
 * Kafka Connect with one task, whose consumer is a member of the engine's group.
 *
 * --- Settings ---
 *
 * - converters: The default is `JsonConverter` with schemas.
 * - a schema registry's converter: It is not tested. `JsonConverter` gives the task typed records
 *   instead.
 * - `topics`, `topics.regex`: Up to six topics get records, if their destinations are known.
 *   `--define TOPIC=A,B` chooses them.
 * - `tasks.max`, `max.poll.*`, `offset.flush.*`, `task.shutdown.graceful.timeout.ms`: They apply as
 *   given. The flush interval varies between runs unless you set it.
 * - `partition.assignment.strategy`, `group.protocol`: They apply as given. Without them, both
 *   eager and cooperative rebalances are tried.
 * - `auto.offset.reset=latest`: It applies when a partition is assigned again before its first
 *   commit.
 * - addresses and credentials: They are replaced or removed. URL parameters that affect delivery,
 *   such as `w=0`, are kept.
 *
 * --- Records ---
 *
 * - `StringConverter`, `ByteArrayConverter`: the row's JSON
 * - `JsonConverter` with `schemas.enable=false`: a map
 * - another converter: a `Struct`
 * - `pk.fields`, `ExtractField$Key` and the like: a key with those fields, as a struct if needed
 * - `ExtractNewRecordState`, `${source.table}`, a change handler: Debezium's envelope
 * - `HasHeaderKey`, or another setting about headers: a header
 * - deletes or `upsertEnabled` switched on, or `--changelog upserts`: repeated keys, and deletes
 *   where the connector takes them; each key's final state is judged
 * - `errors.tolerance=all`: some unreadable values, which must be dropped or become dead letters. A
 *   valid row that the task reports as bad is lost.
 *
 * In some runs, the offsets have gaps. If there are several topics, reports number all their
 * partitions in one sequence.
 *
 * --- Types ---
 *
 * If the task gets generated rows as structs, it also meets each of Connect's types, in runs
 * without faults. A row that is silently dropped or changed is a finding. With the checklist, each
 * type also has its edge values: zero or empty, low, high, null, and both infinities. NaN is not
 * tried, because `JsonConverter` cannot deliver it. If the task refuses a type or value with a
 * clear error or a dead letter, the report names it. That is a finding only if the task takes the
 * type on some workers, or fails by accident, as with a failed cast or a null pointer. These runs
 * are left out if you give your own rows, table or `--compare`.
 *
 * Connectors encode bytes, decimals, times and nested values in different ways. These are therefore
 * compared only in the typed columns of the BigQuery and JDBC connectors. A `map` is never
 * compared, and neither are times if a setting such as `db.timezone` shifts them. For Bigtable, the
 * extra runs check only that the row arrives.
 *
 * --- What is tried and judged ---
 *
 * Besides the faults of the service, a task meets polls of any size, rebalances, expired sessions,
 * and commits that fail, lose their response or take 6 s. Workers crash or restart, the number of
 * tasks changes, and a task can go on as a zombie for up to an hour.
 *
 * The oracles `offset-durable` and `task-survives` are for Kafka Connect. The others require the
 * same as of a Flink sink, except for their rules about checkpoints and order, and for these two:
 *
 * - `liveness`: Once faults end, all offsets are committed. A task is stuck after an hour without
 *   progress.
 * - `contract`: A task does not die of using a lost partition, and without faults `stop` returns
 *   within three minutes.
 *
 * With batch loads, the BigQuery connector commits the offsets of rows that it has only staged.
 * sinkproof therefore lets it run on for three load intervals and ten minutes, and judges the rows
 * at the end. The report lists this as the condition `staged-offsets`.
 *
 * An exactly-once task may keep its offsets in the destination, and then need not commit any to
 * Kafka. The worker has two known bugs after a `RetriableException` from `put`; the connector of
 * `new-sink` avoids both. */
#ifndef SIM_HOSTED_PROTOCOLS_MEMBER_H
#define SIM_HOSTED_PROTOCOLS_MEMBER_H

#include "sim/process/child/engine.h"

extern const struct engine_protocol member_protocol;

#endif
