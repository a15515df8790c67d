package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.checkpoint.CheckpointOptions;
import org.apache.flink.runtime.checkpoint.CheckpointType;
import org.apache.flink.runtime.checkpoint.SavepointType;
import org.apache.flink.runtime.checkpoint.SnapshotType;
import org.apache.flink.runtime.checkpoint.TaskStateSnapshot;
import org.apache.flink.runtime.io.network.api.CheckpointBarrier;
import org.apache.flink.runtime.io.network.api.StopMode;
import org.apache.flink.runtime.state.CheckpointStorageLocationReference;
import org.apache.flink.util.concurrent.FutureUtils;

/**
 * All tasks of a slot run at once. A command returns when the first task has handled it, except at
 * the end of the job, which must not come before all that the tasks emit is processed.
 */
final class StreamingMode implements Mode {
  /** A checkpoint that some tasks of the slot have yet to acknowledge. */
  private static final class Pending {
    private final List<Long> committables = new ArrayList<>();
    private int count;
    private boolean hasState;
  }

  private final Slot slot;
  private final List<Execution> executions;
  private final List<Execution> heads;

  /** Those heads that could finish before the tasks behind them. */
  private final List<Execution> separable;

  private final boolean takesCheckpoints;
  private final Map<Long, Pending> pending = new HashMap<>();
  private long lastCompleted;
  private volatile boolean mayFinish;

  StreamingMode(Slot slot, Plan plan, List<Execution> executions, boolean takesCheckpoints) {
    this.slot = slot;
    this.executions = executions;
    this.takesCheckpoints = takesCheckpoints;
    heads = executions.stream().filter(it -> it == executions.get(0) || !it.hasChannels()).toList();
    separable =
        heads.stream()
            .filter(it -> !it.hasChannels() && !it.hasFinished() && !plan.commits(it.vertex))
            .filter(it -> !it.vertex.isOutputVertex() && plan.coordinators(it.vertex).isEmpty())
            .toList();
  }

  @Override
  public CompletableFuture<?> open() {
    if (!separable.isEmpty() && executions.size() > heads.size()) {
      slot.reporter.tell(Map.of("op", "finishes_apart"));
    }
    for (Execution execution : executions) {
      execution.onSnapshot((checkpoint, state) -> acknowledge(execution, checkpoint, state));
      execution.start();
    }
    return Execution.all(executions, each -> each.running);
  }

  @Override
  public CompletableFuture<?> perform(Command command) {
    return switch (command.op()) {
      case "barrier" -> barrier(command);
      case "end" -> command.flag("only_stops") ? stop() : end();
      case "notify_complete" -> notifyComplete(command);
      case "notify_aborted" -> notifyAborted(command.number("checkpoint"));
      default -> throw new IllegalArgumentException("a slot has no command " + command.op());
    };
  }

  @Override
  public boolean mayFinish() {
    return mayFinish;
  }

  private CompletableFuture<?> barrier(Command command) {
    Snapshot snapshot = slot.job.snapshot(command, slot.deployment.layout());
    slot.deployment.snapshots.put(snapshot.id(), snapshot);
    String kind = command.text("kind");
    var barrier = new CheckpointBarrier(snapshot.id(), System.currentTimeMillis(), options(kind));
    heads.forEach(head -> head.advance(command));
    boolean wasEnding = mayFinish;
    return slot.deployment
        .coordinators()
        .checkpoint(snapshot, !kind.equals("savepoint"))
        .thenCompose(
            isTaken -> {
              if (!isTaken) {
                slot.reporter.tell(Map.of("op", "declined", "snapshot", snapshot.number()));
                return FutureUtils.completedVoidFuture();
              }
              var passed = Execution.all(heads, head -> pass(head, barrier, kind.equals("stop")));
              return wasEnding ? settled(passed) : passed;
            });
  }

  private CompletableFuture<Void> pass(Execution head, CheckpointBarrier barrier, boolean stops) {
    if (head.hasFinished()) {
      new FinishedTask(slot, head).checkpoint(barrier);
      return FutureUtils.completedVoidFuture();
    }
    if (stops) {
      head.endData(StopMode.NO_DRAIN);
    }
    return head.pass(barrier);
  }

  private static CheckpointOptions options(String kind) {
    SnapshotType type =
        switch (kind) {
          case "savepoint" -> SavepointType.savepoint(SavepointFormatType.CANONICAL);
          case "stop" -> SavepointType.suspend(SavepointFormatType.CANONICAL);
          default -> CheckpointType.CHECKPOINT;
        };
    return new CheckpointOptions(type, CheckpointStorageLocationReference.getDefault());
  }

  /** The state stays here. sinkproof learns its committables, and whether it holds more. */
  private synchronized void acknowledge(Execution task, long checkpoint, TaskStateSnapshot state) {
    Snapshot snapshot = slot.deployment.snapshots.get(checkpoint);
    StateHolders.add(snapshot.number(), task.vertex, state);
    Pending sum = pending.computeIfAbsent(checkpoint, key -> new Pending());
    var held = task.committables.update();
    sum.hasState |= snapshot.add(task.vertex, task.index, state, held);
    held.values().forEach(list -> list.forEach(each -> sum.committables.add(each.number())));
    if (++sum.count == executions.size()) {
      pending.remove(checkpoint);
      slot.reporter.tell(
          Map.of(
              "op",
              "acknowledged",
              "snapshot",
              snapshot.number(),
              "state",
              sum.hasState,
              "committables",
              sum.committables));
    }
  }

  /** Like a stop without draining: the operators see no end of input, and are not finished. */
  private CompletableFuture<?> stop() {
    for (Execution head : heads) {
      if (!head.hasFinished()) {
        head.endData(StopMode.NO_DRAIN);
        head.gate.run(() -> head.ended.complete(null));
      }
    }
    CompletableFuture<Void> stopped = Execution.all(heads, each -> each.ended);
    return takesCheckpoints ? stopped : settled(stopped);
  }

  private CompletableFuture<?> end() {
    heads.forEach(head -> head.endData(StopMode.DRAIN));
    return takesCheckpoints
        ? Execution.all(heads, each -> each.ended)
        : settled(Execution.all(executions, each -> each.ended));
  }

  private CompletableFuture<?> notifyComplete(Command command) {
    long checkpoint = command.number("checkpoint");
    lastCompleted = checkpoint;
    CompletableFuture<?> coordinators = slot.deployment.coordinators().notify(checkpoint, true);
    Function<DrivenTask, Future<Void>> call =
        task -> task.notifyCheckpointCompleteAsync(checkpoint);
    if (!command.flag("final")) {
      return first(notifyTasks(executions, call));
    }
    Object order = command.keys().getOrDefault("finish", "together");
    if (order.equals("task_fails")) {
      slot.reporter.tell(Map.of("op", "task_fails"));
      return new CompletableFuture<>();
    }
    List<Execution> early = order.equals("together") ? List.of() : finishingAlone(checkpoint);
    CompletableFuture<Void> finished =
        FutureUtils.waitForAll(notifyTasks(early, call))
            .thenCompose(done -> Execution.all(early, Execution::finishAlone));
    if (order.equals("first_task_only")) {
      return finished;
    }
    return settled(
        finished
            .thenCompose(done -> FutureUtils.waitForAll(notifyTasks(executions, call)))
            .thenCompose(done -> coordinators));
  }

  /** Flink fails a checkpoint in which only some subtasks of an operator with union state are. */
  private List<Execution> finishingAlone(long checkpoint) {
    Snapshot last = slot.deployment.snapshots.get(checkpoint);
    return separable.stream()
        .filter(it -> it.vertex.getParallelism() == 1 || !last.hasUnionState(it.vertex))
        .toList();
  }

  private CompletableFuture<?> notifyAborted(long checkpoint) {
    slot.deployment.coordinators().notify(checkpoint, false);
    return first(
        notifyTasks(
            executions, task -> task.notifyCheckpointAbortAsync(checkpoint, lastCompleted)));
  }

  private static CompletableFuture<Void> first(List<CompletableFuture<Void>> steps) {
    return steps.isEmpty() ? FutureUtils.completedVoidFuture() : steps.get(0);
  }

  /** StreamTask declares less than it returns. */
  private static List<CompletableFuture<Void>> notifyTasks(
      List<Execution> tasks, Function<DrivenTask, Future<Void>> call) {
    return tasks.stream()
        .filter(it -> !it.hasFinished())
        .map(it -> (CompletableFuture<Void>) call.apply(it.task()))
        .toList();
  }

  private CompletableFuture<Void> settled(CompletableFuture<?> step) {
    List<Gate> gates = executions.stream().map(each -> each.gate).toList();
    return step.thenCompose(done -> slot.deployment.idle(gates)).thenRun(() -> mayFinish = true);
  }
}
