package io.sinkproof.flink;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.flink.runtime.executiongraph.ExecutionAttemptID;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.messages.Acknowledge;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.util.FlinkException;
import org.apache.flink.util.SerializedValue;
import org.apache.flink.util.function.RunnableWithException;

/**
 * Carries a coordinator's events to one task. As in Flink's SubtaskGatewayImpl, an event that is
 * sent after the coordinator's snapshot arrives only after the operator's, and the task fails
 * over if one is lost.
 */
final class EventGateway implements OperatorCoordinator.SubtaskGateway {
  private record Waiting(
      SerializedValue<OperatorEvent> event, long after, CompletableFuture<Acknowledge> delivered) {}

  final OperatorID operator;

  private final Execution task;
  private final Consumer<RunnableWithException> mainThread;
  private final Queue<Waiting> waiting = new ArrayDeque<>();
  private final Set<Long> aborted = new HashSet<>();

  /** The checkpoints that have the coordinator's snapshot, and not yet the operator's. */
  private final TreeSet<Long> closed = new TreeSet<>();

  private long coordinatorSnapshot;
  private boolean isIntact = true;

  EventGateway(Execution task, OperatorID operator, Consumer<RunnableWithException> mainThread) {
    this.task = task;
    this.operator = operator;
    this.mainThread = mainThread;
    task.created.thenRun(this::deliverLater);
  }

  /** Returns whether no event was lost. */
  synchronized boolean isIntact() {
    return isIntact;
  }

  /** Fails the events that wait, and all later ones. */
  void disconnect() {
    List<Waiting> lost;
    synchronized (this) {
      isIntact = false;
      lost = List.copyOf(waiting);
      waiting.clear();
    }
    lost.forEach(each -> each.delivered().completeExceptionally(notDelivered()));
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
    deliverLater();
  }

  /** Notes the operator's snapshot. */
  synchronized void open(long checkpoint) {
    closed.headSet(checkpoint, true).clear();
    deliverLater();
  }

  @Override
  public synchronized CompletableFuture<Acknowledge> sendEvent(OperatorEvent event) {
    if (!isIntact) {
      return CompletableFuture.failedFuture(notDelivered());
    }
    CompletableFuture<Acknowledge> delivered = new CompletableFuture<>();
    try {
      waiting.add(new Waiting(new SerializedValue<>(event), coordinatorSnapshot, delivered));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    deliverLater();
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

  private static FlinkException notDelivered() {
    return new FlinkException("An OperatorEvent from an OperatorCoordinator to a task was lost");
  }

  private void deliverLater() {
    mainThread.accept(this::deliver);
  }

  private synchronized Waiting nextDue() {
    boolean isDue =
        task.created.isDone()
            && !waiting.isEmpty()
            && closed.floor(waiting.element().after()) == null;
    return isDue ? waiting.remove() : null;
  }

  private void deliver() {
    for (Waiting next = nextDue(); next != null; next = nextDue()) {
      if (task.reporter.askIsLost() || !task.reporter.isConnected()) {
        next.delivered().completeExceptionally(notDelivered());
        disconnect();
        return;
      }
      try {
        task.task().dispatchOperatorEvent(operator, next.event());
        next.delivered().complete(Acknowledge.get());
      } catch (FlinkException e) {
        next.delivered().completeExceptionally(e);
      }
    }
  }
}
