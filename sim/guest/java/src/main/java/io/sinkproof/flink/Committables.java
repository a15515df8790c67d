package io.sinkproof.flink;

import io.sinkproof.jvm.Unsupported;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.runtime.operators.sink.committables.CommitRequestState;

/**
 * Reports which committables the CommitterOperators of a task hold. It reads their collectors and
 * never touches a committable. Call it on the task's thread.
 */
final class Committables {
  /** A committable's number in the run, and the checkpoint that Flink files it under. */
  record Held(long number, long checkpoint) {}

  private static final String OPERATOR =
      "org.apache.flink.streaming.runtime.operators.sink.CommitterOperator";

  /** The protocol's names for the constants of Flink's CommitRequestState. */
  private static final Map<String, String> SIGNALS =
      Map.of(
          "RECEIVED", "committed",
          "COMMITTED", "already_committed",
          "RETRY", "retry_later",
          "FAILED", "failed");

  private static final Map<String, Field> FIELDS = new ConcurrentHashMap<>();

  private final Job<?> job;
  private final Reporter reporter;
  private final List<StreamOperator<?>> operators = new ArrayList<>();
  private final Map<Object, Held> byRequest = new IdentityHashMap<>();
  private Function<OperatorID, List<Held>> restored = operator -> List.of();
  private Set<Long> claimed;

  Committables(Job<?> job, Reporter reporter) {
    this.job = job;
    this.reporter = reporter;
  }

  /** Takes what the task may find in its state, and the numbers that any task has found. */
  void expect(Function<OperatorID, List<Held>> candidates, Set<Long> found) {
    restored = candidates;
    claimed = found;
  }

  /** From now on, every new committable comes from a writer. */
  void endRestore() {
    update();
    restored = operator -> List.of();
  }

  void watch(StreamOperator<?> operator) {
    if (job.hasCommitter() && operator.getClass().getName().equals(OPERATOR)) {
      operators.add(operator);
    }
  }

  /** Reports those that are new, and returns all that are not yet committed. */
  Map<OperatorID, List<Held>> update() {
    Map<OperatorID, List<Held>> all = new LinkedHashMap<>();
    for (StreamOperator<?> operator : operators) {
      List<Held> held = new ArrayList<>();
      all.put(operator.getOperatorID(), held);
      Object collector = read(operator, "committableCollector");
      for (var checkpoint : ((Map<?, ?>) read(collector, "checkpointCommittables")).entrySet()) {
        var writers = (Map<?, ?>) read(checkpoint.getValue(), "subtasksCommittableManagers");
        for (Object writer : writers.values()) {
          for (Object request : (Collection<?>) read(writer, "requests")) {
            if (!state(request).isFinalState()) {
              held.add(identify(request, operator.getOperatorID(), (Long) checkpoint.getKey()));
            }
          }
        }
      }
    }
    return all;
  }

  /** Returns nothing for the requests of another operator, such as a global committer. */
  List<Long> numbers(Collection<?> requests) {
    return requests.stream()
        .map(byRequest::get)
        .filter(Objects::nonNull)
        .map(Held::number)
        .toList();
  }

  /** Reports the end of a committer's call. */
  void returned(Collection<?> requests) {
    List<Long> numbers = numbers(requests);
    List<String> signals = requests.stream().map(each -> SIGNALS.get(state(each).name())).toList();
    reporter.tell(Map.of("op", "committer_returned", "committables", numbers, "signals", signals));
  }

  /** Restored committables of one checkpoint cannot be told apart, so they are taken in order. */
  private Held identify(Object request, OperatorID operator, long checkpoint) {
    if (byRequest.containsKey(request)) {
      return byRequest.get(request);
    }
    for (Held old : restored.apply(operator)) {
      if (old.checkpoint() == checkpoint && claimed.add(old.number())) {
        return report("restored", request, old);
      }
    }
    return report("received", request, new Held(job.nextCommittable(), checkpoint));
  }

  private Held report(String op, Object request, Held held) {
    byRequest.put(request, held);
    reporter.tell(
        Map.of("op", op, "committables", List.of(held.number()), "checkpoint", held.checkpoint()));
    return held;
  }

  private static CommitRequestState state(Object request) {
    return (CommitRequestState) read(request, "state");
  }

  private static Object read(Object owner, String name) {
    try {
      Field field = FIELDS.get(name);
      if (field == null) {
        field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        FIELDS.put(name, field);
      }
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new Unsupported("sinkproof does not support this Flink's committer: " + e);
    }
  }
}
