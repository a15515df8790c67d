package io.sinkproof.flink;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.executiongraph.ExecutionAttemptID;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.messages.Acknowledge;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.util.FlinkException;
import org.apache.flink.util.SerializedValue;

/**
 * Carries a coordinator's events to one task. As in Flink's SubtaskGatewayImpl, an event that is
 * sent after the coordinator's snapshot arrives only after the operator's.
 */
final class EventGateway implements OperatorCoordinator.SubtaskGateway {
  private record Waiting(
      SerializedValue<OperatorEvent> event, long after, CompletableFuture<Acknowledge> delivered) {}

  private final Execution task;
  private final OperatorID operator;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Set<Long> aborted = new HashSet<>();

  /** The checkpoints that have the coordinator's snapshot, and not yet the operator's. */
  private final TreeSet<Long> closed = new TreeSet<>();

  private long coordinatorSnapshot;

  EventGateway(Execution task, OperatorID operator) {
    this.task = task;
    this.operator = operator;
    task.created.thenRun(this::deliver);
  }

  /** Notes the coordinator's snapshot. */
  synchronized void close(long checkpoint) {
    coordinatorSnapshot = checkpoint;
    if (!aborted.contains(checkpoint)) {
      closed.add(checkpoint);
    }
  }

  /** The operator may never take this snapshot. */
  synchronized void abort(long checkpoint) {
    aborted.add(checkpoint);
    closed.remove(checkpoint);
    deliver();
  }

  /** Notes the operator's snapshot. */
  synchronized void open(long checkpoint) {
    closed.headSet(checkpoint, true).clear();
    deliver();
  }

  @Override
  public synchronized CompletableFuture<Acknowledge> sendEvent(OperatorEvent event) {
    CompletableFuture<Acknowledge> delivered = new CompletableFuture<>();
    try {
      waiting.add(new Waiting(new SerializedValue<>(event), coordinatorSnapshot, delivered));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    deliver();
    return delivered;
  }

  @Override
  public ExecutionAttemptID getExecution() {
    return task.id;
  }

  @Override
  public int getSubtask() {
    return task.index;
  }

  private synchronized void deliver() {
    while (task.created.isDone() && !waiting.isEmpty()) {
      if (closed.floor(waiting.element().after()) != null) {
        return;
      }
      Waiting next = waiting.remove();
      try {
        task.task().dispatchOperatorEvent(operator, next.event());
        next.delivered().complete(Acknowledge.get());
      } catch (FlinkException e) {
        next.delivered().completeExceptionally(e);
      }
    }
  }
}
