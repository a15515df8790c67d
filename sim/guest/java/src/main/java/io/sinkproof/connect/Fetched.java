package io.sinkproof.connect;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** A record that knows its worker, since a task may report it as failed on any thread. */
final class Fetched extends ConsumerRecord<byte[], byte[]> {
  final TaskWorker worker;
  final boolean isUnreadable;

  /** A converter or transform has failed on it, which is not the fault of the task. */
  volatile boolean isValidButTolerated;

  Fetched(TaskWorker worker, ConsumerRecord<byte[], byte[]> record, boolean isBad) {
    super(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.timestampType(),
        record.serializedKeySize(),
        record.serializedValueSize(),
        record.key(),
        record.value(),
        record.headers(),
        record.leaderEpoch());
    this.worker = worker;
    isUnreadable = isBad;
  }

  Offset at() {
    return new Offset(worker.topics().number(topic(), partition()), offset());
  }
}
