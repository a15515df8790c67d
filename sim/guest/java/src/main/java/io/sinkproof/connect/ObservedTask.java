package io.sinkproof.connect;

import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Memory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;
import org.apache.kafka.connect.sink.SinkTaskContext;

/** Tells sinkproof of each call that the worker makes to the user's task. */
final class ObservedTask extends SinkTask {
  private final SinkTask task;
  private final TaskWorker worker;
  private final Link link;

  ObservedTask(SinkTask task, TaskWorker worker, Link link) {
    this.task = task;
    this.worker = worker;
    this.link = link;
  }

  @Override
  public String version() {
    return task.version();
  }

  @Override
  public void initialize(SinkTaskContext given) {
    task.initialize(given);
  }

  @Override
  public void start(Map<String, String> settings) {
    Memory.watch(task);
    announce("start()", List.of(), false);
    run("start", () -> task.start(settings), null);
  }

  @Override
  public void open(Collection<TopicPartition> partitions) {
    announce("open(" + names(partitions) + ")", List.of(), false);
    run("open", () -> task.open(partitions), WakeupException.class);
  }

  /** The worker calls this after every poll, so a call without records is not shown. */
  @Override
  public void put(Collection<SinkRecord> records) {
    List<Offset> offsets =
        records.stream().map(it -> new Offset(partitionOf(it), it.originalKafkaOffset())).toList();
    worker.seeBatch(offsets);
    if (!offsets.isEmpty()) {
      String count = offsets.size() + (offsets.size() == 1 ? " record" : " records");
      announce("put(" + count + ")", offsets, true);
    }
    run("put", () -> task.put(records), RetriableException.class);
    if (!offsets.isEmpty()) {
      link.tell("accepted", offsets);
    }
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> preCommit(
      Map<TopicPartition, OffsetAndMetadata> offsets) {
    announce("preCommit(" + names(offsets.keySet()) + ")", List.of(), true);
    return call("preCommit", () -> task.preCommit(offsets), Throwable.class);
  }

  @Override
  public void close(Collection<TopicPartition> partitions) {
    announce("close(" + names(partitions) + ")", List.of(), false);
    run("close", () -> task.close(partitions), WakeupException.class);
  }

  @Override
  public void stop() {
    announce("stop()", List.of(), false);
    run("stop", task::stop, Throwable.class);
  }

  /** Waits until sinkproof has noted the call, so that the journal has its requests after it. */
  private void announce(String call, List<Offset> offsets, boolean mayPause) {
    Map<String, Object> reply =
        Map.of(
            "op", "calling", "call", call, "offsets", Offset.toJson(offsets), "pauses", mayPause);
    worker.pause(link.ask(reply).number("ms"));
  }

  private void announceSurvived(String call, Throwable failure) {
    Map<String, Object> reply = Failures.describe(failure);
    reply.putAll(Map.of("op", "threw", "call", call));
    link.tell(reply);
  }

  private void run(String name, Runnable body, Class<? extends Throwable> survived) {
    call(
        name,
        () -> {
          body.run();
          return null;
        },
        survived);
  }

  /** Kafka reports a failure only after close and stop, so it is reported here. */
  private <V> V call(String name, Supplier<V> body, Class<? extends Throwable> survived) {
    try {
      return body.get();
    } catch (RuntimeException | Error e) {
      if (survived != null && survived.isInstance(e)) {
        announceSurvived(name, e);
      } else {
        worker.fail(name, e);
      }
      throw e;
    }
  }

  private int partitionOf(SinkRecord record) {
    return worker.topics().number(record.originalTopic(), record.originalKafkaPartition());
  }

  private String names(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .map(worker.topics()::number)
        .sorted()
        .map(worker.topics()::label)
        .collect(
            Collectors.joining(", ", partitions.size() == 1 ? "partition " : "partitions ", ""));
  }
}
