package io.sinkproof.flink;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.AcknowledgeCheckpointEvent;
import org.apache.flink.runtime.operators.coordination.CoordinationRequest;
import org.apache.flink.runtime.operators.coordination.CoordinationRequestHandler;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.SerializedValue;
import org.apache.flink.util.concurrent.FutureUtils;
import org.apache.flink.util.function.RunnableWithException;

/**
 * Connects the tasks of one deployment to the coordinators. Any thread may post work, which the
 * {@link JobManager}'s thread does for as long as the first slot runs.
 */
final class Coordinators {
  private final BlockingQueue<RunnableWithException> work = new LinkedBlockingQueue<>();
  private final Map<Long, CompletableFuture<Boolean>> snapshots = new HashMap<>();
  private final Map<Long, CompletableFuture<Void>> notifications = new HashMap<>();
  private final List<Execution> tasks = new CopyOnWriteArrayList<>();
  private final List<EventGateway> gateways = new CopyOnWriteArrayList<>();

  /** The checkpoints of which the coordinators have not heard the outcome. */
  private final TreeSet<Long> pending = new TreeSet<>();

  private final Plan plan;
  private final boolean exist;
  private JobManager manager;
  private Slot owner;
  private Snapshot restored;
  private boolean followsGlobalFailure;
  private volatile boolean hasEnded;

  Coordinators(Plan plan) {
    this.plan = plan;
    exist = plan.vertices().stream().anyMatch(each -> !plan.coordinators(each).isEmpty());
  }

  boolean exist() {
    return exist;
  }

  /** Takes the first slot, and null for no state. Precedes {@link #serve}. */
  void begin(Slot slot, Snapshot snapshot, boolean isGlobal) {
    owner = slot;
    restored = snapshot;
    followsGlobalFailure = isGlobal;
  }

  Slot owner() {
    return owner;
  }

  Snapshot restored() {
    return restored;
  }

  boolean followsGlobalFailure() {
    return followsGlobalFailure;
  }

  boolean runs(JobVertex vertex) {
    return owner.deployment.runs(plan, vertex);
  }

  /** Does the work until the first slot stops or {@link #end} is called. */
  void serve(JobManager jobManager) throws InterruptedException {
    manager = jobManager;
    while (isServed()) {
      RunnableWithException next = work.take();
      try {
        if (isServed()) {
          next.run();
        }
      } catch (Throwable e) {
        manager.fail(e);
      }
    }
  }

  void end() {
    hasEnded = true;
    work.add(() -> {});
  }

  /** Tells the coordinators that this deployment's tasks have ended, and its checkpoints too. */
  void failOver(JobManager jobManager, Coordinators next) throws Exception {
    gateways.forEach(EventGateway::disconnect);
    // Only the notifications of tasks can be lost.
    if (next.restored != null && pending.contains(next.restored.id())) {
      tell(next.restored.id(), true);
    }
    for (JobManager.Held each : jobManager.held.values()) {
      if (runs(each.vertex()) && next.runs(each.vertex())) {
        failAttempts(each);
      }
    }
    while (!pending.isEmpty()) {
      tell(pending.first(), false);
    }
  }

  /** Tells the coordinators of its vertex that a task is being deployed. */
  void register(Execution task) {
    tasks.add(task);
    post(
        () -> {
          for (var entry : manager.held.entrySet()) {
            if (entry.getValue().vertex().getID().equals(task.vertex.getID())) {
              EventGateway gateway = new EventGateway(task, entry.getKey(), this::post);
              gateways.add(gateway);
              task.gateways.add(gateway);
              coordinator(entry.getKey()).executionAttemptReady(task.index, owner.attempt, gateway);
            }
          }
        });
  }

  void receive(Execution task, OperatorID operator, SerializedValue<OperatorEvent> serialized) {
    post(
        () -> {
          OperatorEvent event = serialized.deserializeValue(owner.userCode.asClassLoader());
          if (!(event instanceof AcknowledgeCheckpointEvent)) {
            coordinator(operator).handleEventFromOperator(task.index, owner.attempt, event);
          }
        });
  }

  CompletableFuture<Object> request(OperatorID operator, SerializedValue<?> request) {
    CompletableFuture<Object> response = new CompletableFuture<>();
    post(
        () -> {
          var handler = (CoordinationRequestHandler) coordinator(operator);
          Object value = request.deserializeValue(owner.userCode.asClassLoader());
          FutureUtils.forward(
              handler.handleCoordinationRequest((CoordinationRequest) value).thenApply(it -> it),
              response);
        });
    return response;
  }

  /**
   * Flink takes their state before any barrier enters the job. Only the first call does so. The
   * result is false if the checkpoint must be aborted.
   */
  synchronized CompletableFuture<Boolean> checkpoint(Snapshot snapshot, boolean isNotified) {
    if (!exist) {
      return CompletableFuture.completedFuture(true);
    }
    return snapshots.computeIfAbsent(snapshot.id(), id -> takeStates(snapshot, isNotified));
  }

  /** Only the first call for a checkpoint reaches them. */
  synchronized CompletableFuture<Void> notify(long checkpoint, boolean isComplete) {
    return notifications.computeIfAbsent(checkpoint, id -> post(() -> tell(id, isComplete)));
  }

  private boolean isServed() {
    return !hasEnded && owner.reporter.isConnected();
  }

  private OperatorCoordinator coordinator(OperatorID operator) {
    return manager.held.get(operator).coordinator();
  }

  /** The attempts that failed come before those that Flink cancels, which have no reason. */
  private void failAttempts(JobManager.Held held) {
    Throwable[] reasons = new Throwable[held.vertex().getParallelism()];
    for (Execution task : tasks) {
      if (task.vertex.getID().equals(held.vertex().getID())) {
        reasons[task.index] = task.reasonOfEnd();
      }
    }
    IntStream.range(0, reasons.length)
        .boxed()
        .sorted(Comparator.comparing(index -> reasons[index] == null))
        .forEach(
            index ->
                held.coordinator().executionAttemptFailed(index, owner.attempt, reasons[index]));
  }

  private void tell(long checkpoint, boolean isComplete) throws Exception {
    pending.subSet(isComplete ? Long.MIN_VALUE : checkpoint, true, checkpoint, true).clear();
    if (!isComplete) {
      gateways.forEach(gateway -> gateway.abort(checkpoint));
    }
    for (JobManager.Held each : manager.held.values()) {
      if (isComplete) {
        Calls.notifyCheckpointComplete(each.coordinator(), checkpoint);
      } else {
        each.coordinator().notifyCheckpointAborted(checkpoint);
      }
    }
  }

  private CompletableFuture<Boolean> takeStates(Snapshot snapshot, boolean isNotified) {
    List<CompletableFuture<Void>> parts = new ArrayList<>();
    RunnableWithException ask =
        () -> {
          if (isNotified) {
            pending.add(snapshot.id());
          }
          for (OperatorID operator : manager.held.keySet()) {
            parts.add(takeState(operator, snapshot));
          }
        };
    return post(ask)
        .thenCompose(asked -> FutureUtils.waitForAll(parts))
        .handle((done, failure) -> failure)
        .thenCompose(this::conclude);
  }

  private CompletableFuture<Void> takeState(OperatorID operator, Snapshot snapshot)
      throws Exception {
    CompletableFuture<byte[]> state = new CompletableFuture<>();
    CompletableFuture<Void> stored =
        state.thenAccept(
            bytes -> {
              gateways.stream()
                  .filter(gateway -> gateway.operator.equals(operator))
                  .forEach(gateway -> gateway.close(snapshot.id()));
              snapshot.addCoordinator(operator, bytes);
            });
    coordinator(operator).checkpointCoordinator(snapshot.id(), state);
    return stored;
  }

  /**
   * Follows the events that were sent before the snapshot. Flink's CheckpointFailureManager ignores
   * a coordinator's refusal, unless its cause is an IOException.
   */
  private CompletableFuture<Boolean> conclude(Throwable failure) {
    RunnableWithException count =
        () -> {
          if (ExceptionUtils.findThrowable(failure, IOException.class).isPresent()) {
            manager.fail(ExceptionUtils.stripCompletionException(failure));
          }
        };
    return post(count)
        .thenApply(done -> failure == null && gateways.stream().allMatch(EventGateway::isIntact));
  }

  private CompletableFuture<Void> post(RunnableWithException action) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (exist) {
      work.add(
          () -> {
            action.run();
            done.complete(null);
          });
    } else {
      done.complete(null);
    }
    return done;
  }
}
