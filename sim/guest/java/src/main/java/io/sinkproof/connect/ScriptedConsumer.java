package io.sinkproof.connect;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Unsupported;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetCommitCallback;
import org.apache.kafka.clients.consumer.RetriableCommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;

/**
 * A task's consumer, whose broker is sinkproof. As in KafkaConsumer, rebalance listeners and commit
 * callbacks run inside {@code poll}, and only {@code wakeup} may be called by another thread.
 */
final class ScriptedConsumer implements InvocationHandler {
  /** While a commit is overdue, the worker polls without a timeout, in a busy loop. */
  private static final long BUSY_POLL_MS = 50;

  private record Response(long due, Runnable callback) {}

  /** KafkaConsumer throws the superclass, with this message. */
  static final class NotAssigned extends IllegalStateException {
    private static final long serialVersionUID = 1;

    NotAssigned(TopicPartition partition) {
      super("No current assignment for partition " + partition);
    }
  }

  /** Completes after the task's {@code stop}. */
  final CompletableFuture<Void> closed = new CompletableFuture<>();

  private final TaskWorker worker;
  private final Link link;
  private final Map<String, Object> join;
  private final Map<Integer, Long> positions = new TreeMap<>();
  private final Set<Integer> paused = new HashSet<>();
  private final Queue<Response> responses = new ArrayDeque<>();
  private final Queue<Command> inbox = new ArrayDeque<>(); // Guarded by this, like the next.
  private boolean isWoken;
  private ConsumerRebalanceListener listener;
  private List<Offset> wanted = List.of();
  private boolean hasJoined;
  private volatile Thread thread;

  ScriptedConsumer(TaskWorker worker, Link link, Map<String, Object> join) {
    this.worker = worker;
    this.link = link;
    this.join = join;
  }

  @SuppressWarnings("unchecked")
  Consumer<byte[], byte[]> asKafkas() {
    Class<?>[] types = {Consumer.class};
    return (Consumer<byte[], byte[]>)
        Proxy.newProxyInstance(types[0].getClassLoader(), types, this);
  }

  synchronized void receive(Command command) {
    inbox.add(command);
    notifyAll();
  }

  void interruptTask() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  @Override
  @SuppressWarnings("unchecked")
  public Object invoke(Object proxy, Method method, Object[] arguments) {
    Object first = arguments == null ? null : arguments[0];
    switch (method.getName()) {
      case "poll":
        return poll(((Duration) first).toMillis());
      case "assignment":
        return new LinkedHashSet<>(partitions(positions.keySet()));
      case "position":
        return positions.get(owned(first));
      case "toString":
        return "sinkproof's consumer";
      default:
    }
    switch (method.getName()) {
      case "subscribe" -> {
        listener = (ConsumerRebalanceListener) arguments[1];
        thread = Thread.currentThread();
      }
      case "seek" -> seek(owned(first), (Long) arguments[1]);
      case "pause" -> ((Collection<?>) first).forEach(it -> paused.add(owned(it)));
      case "resume" -> ((Collection<?>) first).forEach(it -> paused.remove(owned(it)));
      case "wakeup" -> wake();
      case "commitSync" -> commitSync((Map<TopicPartition, OffsetAndMetadata>) first);
      case "commitAsync" ->
          commitAsync(
              (Map<TopicPartition, OffsetAndMetadata>) first, (OffsetCommitCallback) arguments[1]);
      case "close" -> {
        link.tell(Map.of("op", "leave"));
        closed.complete(null);
      }
      default -> throw new Unsupported("sinkproof does not support Consumer." + method.getName());
    }
    return null;
  }

  private int owned(Object argument) {
    TopicPartition it = (TopicPartition) argument;
    int number = worker.topics().number(it);
    if (!positions.containsKey(number)) {
      throw new NotAssigned(it);
    }
    return number;
  }

  private List<TopicPartition> partitions(Collection<Integer> numbers) {
    return numbers.stream().map(worker.topics()::partition).toList();
  }

  private void seek(int partition, long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("seek offset must not be a negative number");
    }
    positions.put(partition, offset);
    link.tell("seek", List.of(new Offset(partition, offset)));
  }

  private synchronized void wake() {
    isWoken = true;
    notifyAll();
  }

  private synchronized void throwIfWoken() {
    if (isWoken) {
      isWoken = false;
      throw new WakeupException();
    }
  }

  private static long now() {
    return System.nanoTime() / 1_000_000;
  }

  private synchronized void waitUntil(long time) {
    try {
      wait(Math.max(time - now(), 1));
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  // --- commits

  private Command request(Map<TopicPartition, OffsetAndMetadata> offsets) {
    Map<Integer, Offset> sorted = new TreeMap<>();
    offsets.forEach(
        (it, at) -> {
          int number = worker.topics().number(it);
          sorted.put(number, new Offset(number, at.offset()));
        });
    return link.ask(Map.of("op", "commit", "offsets", Offset.toJson(sorted.values())));
  }

  private static KafkaException failureOf(Command response) {
    return switch (response.text("result")) {
      case "committed" -> null;
      case "fenced" -> new CommitFailedException();
      default -> new TimeoutException("The offset commit timed out");
    };
  }

  private void commitAsync(
      Map<TopicPartition, OffsetAndMetadata> offsets, OffsetCommitCallback callback) {
    runDueCallbacks();
    Command response = request(offsets);
    KafkaException cause = failureOf(response);
    Exception failure =
        cause instanceof TimeoutException ? new RetriableCommitFailedException(cause) : cause;
    responses.add(
        new Response(now() + response.number("ms"), () -> callback.onComplete(offsets, failure)));
  }

  /** Responses come in the order of their requests. */
  private void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets) {
    throwIfWoken();
    Command response = request(offsets);
    long due = now() + response.number("ms");
    while (!link.isCut() && (now() < due || !responses.isEmpty())) {
      long next = responses.isEmpty() ? due : responses.element().due();
      if (now() < next) {
        waitUntil(next);
      }
      runDueCallbacks();
    }
    if (failureOf(response) != null) {
      throw failureOf(response);
    }
  }

  private void runDueCallbacks() {
    while (!responses.isEmpty() && responses.element().due() <= now()) {
      responses.remove().callback().run();
    }
  }

  // --- polls

  @SuppressWarnings("deprecation") // Kafka 3.9 has only this constructor of ConsumerRecords.
  private ConsumerRecords<byte[], byte[]> poll(long timeout) {
    long end = now() + Math.max(timeout, responses.isEmpty() ? 0 : BUSY_POLL_MS);
    if (!hasJoined) {
      hasJoined = true;
      link.tell(join);
    }
    link.tell(Map.of("op", "polled"));
    while (true) {
      throwIfWoken();
      runDueCallbacks();
      Command command = nextOrWait(end);
      if (command == null && now() >= end) {
        return ConsumerRecords.empty();
      }
      Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records =
          command == null ? Map.of() : perform(command);
      if (!records.isEmpty()) {
        return new ConsumerRecords<>(records);
      }
      if (command != null) {
        link.tell(Map.of("op", "polled"));
      }
    }
  }

  private synchronized Command nextOrWait(long end) {
    if (!inbox.isEmpty() || isWoken) {
      return inbox.poll();
    }
    List<Offset> now = new ArrayList<>();
    positions.forEach((partition, offset) -> now.add(new Offset(partition, offset)));
    now.removeIf(it -> paused.contains(it.partition()));
    if (!now.equals(wanted)) {
      wanted = now;
      link.tell("polling", now);
    }
    waitUntil(responses.isEmpty() ? end : Math.min(end, responses.element().due()));
    return null;
  }

  private Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> perform(Command command) {
    Map<Integer, Command> parts = new LinkedHashMap<>();
    TaskWorker.items(command, "partitions").forEach(it -> parts.put(it.count("partition"), it));
    if (command.op().equals("assign")) {
      parts.forEach((partition, it) -> positions.put(partition, it.number("offset")));
      listener.onPartitionsAssigned(partitions(parts.keySet()));
      return Map.of();
    }
    wanted = List.of(); // The group has forgotten them.
    if (command.op().equals("records")) {
      return take(parts);
    }
    boolean isLost = command.op().equals("lose");
    List<Integer> leaving = List.copyOf(isLost ? positions.keySet() : parts.keySet());
    try {
      if (isLost) {
        listener.onPartitionsLost(partitions(leaving));
      } else {
        listener.onPartitionsRevoked(partitions(leaving));
      }
    } finally {
      leaving.forEach(positions::remove);
      leaving.forEach(paused::remove);
      link.tell(Map.of("op", "released"));
    }
    return Map.of();
  }

  /** A fetch is discarded if the task has since paused its partition or moved its position. */
  private Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> take(
      Map<Integer, Command> parts) {
    Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> records = new LinkedHashMap<>();
    parts.forEach(
        (partition, part) -> {
          Long position = positions.get(partition);
          if (position == null || position != part.number("offset") || paused.contains(partition)) {
            return;
          }
          List<ConsumerRecord<byte[], byte[]>> list = new ArrayList<>();
          for (Command record : TaskWorker.items(part, "records")) {
            list.add(worker.fetch(partition, record));
            positions.put(partition, record.number("offset") + 1);
          }
          records.put(worker.topics().partition(partition), list);
        });
    return records;
  }
}
