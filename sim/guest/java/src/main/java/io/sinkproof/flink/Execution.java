package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.flink.runtime.checkpoint.JobManagerTaskRestore;
import org.apache.flink.runtime.checkpoint.TaskStateSnapshot;
import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.runtime.executiongraph.ExecutionAttemptID;
import org.apache.flink.runtime.executiongraph.ExecutionGraphID;
import org.apache.flink.runtime.io.network.api.CheckpointBarrier;
import org.apache.flink.runtime.io.network.api.StopMode;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.scheduler.strategy.ExecutionVertexID;
import org.apache.flink.streaming.runtime.tasks.ExceptionInChainedOperatorException;
import org.apache.flink.streaming.runtime.tasks.TimerException;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.FlinkException;
import org.apache.flink.util.concurrent.FutureUtils;

/** One attempt of a subtask: a thread that runs a {@link DrivenTask}, as Flink's Task does. */
final class Execution {
  final JobVertex vertex;
  final int index;
  final ExecutionAttemptID id;
  final Gate gate;
  final Reporter reporter;
  final Committables committables;
  final List<EventGateway> gateways = new CopyOnWriteArrayList<>();

  /** Completes when its task can take mails. */
  final CompletableFuture<Void> created = new CompletableFuture<>();

  /** Completes when its operators are open. */
  final CompletableFuture<Void> running = new CompletableFuture<>();

  /** Completes when its operators have finished their input. */
  final CompletableFuture<Void> ended = new CompletableFuture<>();

  private final Slot slot;
  private final Thread thread;
  private final Environment environment;
  private final Caller caller;
  private final boolean hasChannels;
  private BiConsumer<Long, TaskStateSnapshot> onSnapshot;
  private boolean hasEndOfData;
  private volatile DrivenTask task;
  private volatile boolean canceled;
  private volatile boolean isClosing;
  private volatile Throwable failure;
  private volatile boolean hasFinished;
  private volatile long acknowledged = -1;
  private volatile Passing passing;

  private record Passing(long checkpoint, CompletableFuture<Void> passed) {}

  /** Takes null for a task that starts without state. */
  Execution(Slot slot, Plan plan, JobVertex vertex, int index, Snapshot restored)
      throws IOException, ClassNotFoundException {
    this.slot = slot;
    this.vertex = vertex;
    this.index = index;
    id =
        new ExecutionAttemptID(
            new ExecutionGraphID(), new ExecutionVertexID(vertex.getID(), index), slot.attempt);
    gate = slot.deployment.gate(vertex, index);
    hasChannels = !plan.inputs(vertex).isEmpty();
    reporter = slot.reporter;
    committables = new Committables(slot.job, reporter);
    caller = new Caller(reporter, committables, !slot.job.isSink());
    JobManagerTaskRestore state = null;
    hasFinished = restored != null && !hasChannels && restored.isFinished(vertex);
    if (restored != null) {
      state = restored.share(vertex, index, slot.reversesState);
      committables.expect(
          operator -> restored.committables(operator, vertex, index), slot.deployment.claimed);
    }
    environment = new TaskEnvironment(slot, this, vertex, index).build(plan, state);
    thread = new Thread(this::run, environment.getTaskInfo().getTaskNameWithSubtasks());
  }

  static CompletableFuture<Void> all(
      List<Execution> executions, Function<Execution, CompletableFuture<Void>> step) {
    return FutureUtils.waitForAll(executions.stream().map(step).toList());
  }

  void start() {
    if (hasFinished) {
      new FinishedTask(slot, this).endOutputs();
      List.of(running, ended).forEach(step -> step.complete(null));
    } else if (reporter.isConnected()) {
      slot.deployment.coordinators().register(this);
      thread.start();
    }
  }

  /** Returns whether other tasks feed it. Otherwise sinkproof does. */
  boolean hasChannels() {
    return hasChannels;
  }

  /** Returns whether its slot already has another subtask of its vertex. */
  boolean isFurtherSubtask() {
    return index != slot.index();
  }

  boolean takesRecords() {
    return !hasChannels && !hasEndOfData && !hasFinished;
  }

  /** Returns whether it has finished before the other tasks, or was restored as finished. */
  boolean hasFinished() {
    return hasFinished;
  }

  /** Lets it finish while the other tasks go on. It must have heard of the final checkpoint. */
  CompletableFuture<Void> finishAlone() {
    finish();
    return slot.deployment
        .finished(vertex, index)
        .thenRun(
            () -> {
              hasFinished = true;
              gate.close();
            });
  }

  /** Passes on the watermark of a command, if it has one. */
  void advance(Command command) {
    if (takesRecords()) {
      command.optionalNumber("watermark").ifPresent(time -> gate.run(() -> task.advance(time)));
    }
  }

  /** Ends sinkproof's input. A source that is drained first emits the highest watermark. */
  void endData(StopMode mode) {
    if (takesRecords()) {
      hasEndOfData = true;
      if (mode == StopMode.DRAIN) {
        gate.run(() -> task.advance(Long.MAX_VALUE));
      }
      gate.give(mode);
    }
  }

  /** Sets who gets the checkpoint and the state of each snapshot, on the task's thread. */
  void onSnapshot(BiConsumer<Long, TaskStateSnapshot> listener) {
    onSnapshot = listener;
  }

  void acknowledge(long checkpoint, TaskStateSnapshot state) {
    gateways.forEach(gateway -> gateway.open(checkpoint));
    onSnapshot.accept(checkpoint, state);
    acknowledged = checkpoint;
  }

  /**
   * Completes when the task has passed the barrier. If a mail fails it right after the snapshot,
   * this comes before the failure, because the acknowledgement has already left.
   */
  CompletableFuture<Void> pass(CheckpointBarrier barrier) {
    CompletableFuture<Void> passed = new CompletableFuture<>();
    passing = new Passing(barrier.getId(), passed);
    gate.give(barrier);
    gate.run(() -> passed.complete(null));
    return passed;
  }

  /** Lets the task close its operators after the end of its data. */
  void finish() {
    if (!isClosing && !hasFinished) {
      isClosing = true;
      gate.give(Gate.Event.END_OF_PARTITION);
    }
  }

  /** Returns the task, once it is created. */
  DrivenTask task() {
    return task;
  }

  /** Like Flink's TaskCanceler. It may be repeated, to interrupt the task again. */
  void cancel() {
    boolean isFirst = !canceled;
    canceled = true;
    if (task == null || hasFinished) {
      return;
    }
    try {
      if (isFirst) {
        task.cancel();
      }
    } catch (Exception e) {
      e.printStackTrace(); // Flink only logs it.
    }
    task.maybeInterruptOnCancel(thread, null, null);
  }

  Thread thread() {
    return thread;
  }

  /** Returns the first failure, or null. */
  Throwable failure() {
    return failure;
  }

  /** Returns what its coordinators are told of its end: null if it was only cancelled. */
  Throwable reasonOfEnd() {
    return failure == null && slot.isKilled()
        ? new FlinkException("The TaskManager is no longer reachable")
        : failure;
  }

  /** Names the failure after the user's method if it is known, and otherwise after the task. */
  void fail(Throwable thrown) {
    if (canceled) {
      return;
    }
    if (passing != null && passing.checkpoint() == acknowledged) {
      passing.passed().complete(null);
    }
    Caller.Thrown cause = caller.causeOf(thrown).orElseGet(() -> unwrap(thrown));
    failure = failure == null ? cause.failure() : failure;
    reporter.fail(cause.call(), cause.failure());
  }

  private Caller.Thrown unwrap(Throwable thrown) {
    if (slot.job.isSink() && thrown.getCause() instanceof TimerException timer) {
      return new Caller.Thrown("onProcessingTime", timer.getCause());
    }
    return new Caller.Thrown(
        isClosing ? "close" : vertex.getName(),
        ExceptionUtils.stripException(thrown, ExceptionInChainedOperatorException.class));
  }

  private void run() {
    Throwable thrown = null;
    caller.enter();
    try {
      if (!slot.job.isSink() && !vertex.isInputVertex()) {
        reporter.announce("open(" + vertex.getName() + ")");
      }
      task = new DrivenTask(environment, this);
      created.complete(null);
      if (!canceled) {
        task.restore();
        committables.endRestore();
        running.complete(null);
        task.invoke();
      }
    } catch (Throwable e) {
      thrown = e;
      fail(e);
      slot.stopped.join(); // The journal must have the failure before the requests of close.
    }
    try {
      if (task != null) {
        task.cleanUp(thrown);
      }
    } catch (Throwable e) {
      fail(e);
    }
    if (reporter.isConnected()) {
      slot.deployment.finished(vertex, index).complete(null);
    }
  }
}
