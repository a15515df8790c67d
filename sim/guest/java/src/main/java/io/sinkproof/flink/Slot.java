package io.sinkproof.flink;

import io.sinkproof.Row;
import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.quirks.KafkaQuirks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.types.RowKind;

/**
 * One attempt of a TaskManager with one slot. As with Flink's slot sharing, it runs a subtask of
 * each vertex. sinkproof sees it as one operator: it has one endpoint, and it crashes as a whole.
 */
final class Slot {
  /** Flink's default for task.cancellation.interval. */
  private static final Duration INTERRUPT_INTERVAL = Duration.ofSeconds(30);

  /** Longer than client libraries wait in close, since an interrupt there can leak threads. */
  private static final int INTERVALS_AFTER_KILL = 20;

  final Job<?> job;
  final Deployment deployment;
  final Reporter reporter;
  final UserCode userCode;
  final JobID jobId;
  final int attempt;
  final boolean reversesState;

  /** Completes when sinkproof closes or kills it. */
  final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private final Command open;
  private final Consumer<Map<String, Object>> replies;
  private final Thread thread;
  private final List<Execution> executions = new ArrayList<>();
  private volatile Mode mode;
  private volatile boolean killed;
  private volatile boolean finishes;
  private volatile boolean endsJob;
  private RecordSource<?> records;
  private boolean isInterruptible = true; // Guarded by this.

  /** The threads of its tasks, and those that they start, inherit the group. */
  Slot(
      Job<?> job,
      Command open,
      UserCode userCode,
      ThreadGroup group,
      Consumer<Map<String, Object>> replies) {
    this.job = job;
    this.open = open;
    this.userCode = userCode;
    this.replies = replies;
    reporter = new Reporter(replies);
    deployment = job.deployment(open);
    jobId = JobID.fromHexString(open.text("job_id"));
    attempt = open.count("attempt");
    reversesState = open.flag("reverses_state");
    thread = new Thread(group, this::run, "Slot " + open.count("subtask"));
  }

  int index() {
    return open.count("subtask");
  }

  /** Takes any command but {@code close} and {@code kill}. The first is {@code open}. */
  void submit(Command command) {
    if (!reporter.isConnected()) {
      return;
    }
    switch (command.op()) {
      case "open" -> {
        userCode.acquire();
        thread.start();
      }
      case "proceed" -> reporter.proceed(command.number("answer"));
      case "advance" -> executions.forEach(each -> each.advance(command));
      case "write" -> write(command);
      default -> mode.perform(command).thenRun(reporter::returned);
    }
  }

  /** Ends the attempt, which then replies {@code closed}. */
  synchronized void stop(boolean kill, boolean isEndOfJob) {
    killed |= kill;
    endsJob |= isEndOfJob;
    if (!stopped.isDone()) {
      finishes = !kill && reporter.isConnected() && mode != null && mode.mayFinish();
      reporter.disconnect();
      stopped.complete(null);
      if (isInterruptible) {
        thread.interrupt();
        reporter.release();
      }
    }
  }

  boolean isKilled() {
    return killed;
  }

  private void run() {
    String call = job.planningCall();
    try {
      Plan plan = job.plan(open, stopped);
      Layout layout = plan.layout(open);
      call = "restore";
      Snapshot snapshot = job.restore(open, layout, reporter::note);
      call = job.planningCall();
      deployment.join(plan, layout);
      if (index() == 0) {
        job.coordinate(this, open, plan, snapshot);
      }
      deploy(plan, snapshot);
    } catch (Throwable e) {
      reporter.fail(call, e);
    }
    synchronized (this) {
      isInterruptible = false;
      Thread.interrupted();
    }
    stopped.join();
    Map<String, Object> reply = new HashMap<>(Map.of("op", "closed"));
    endTasks().ifPresent(failure -> reply.putAll(Failures.describe(failure)));
    if (endsJob && index() == 0) {
      job.closeJobManager().join();
    }
    if (KafkaQuirks.closeAdminClients(thread.getThreadGroup())) {
      reply.put("note", "close() left a Kafka AdminClient running, which sinkproof closed");
    }
    userCode.release();
    replies.accept(reply);
  }

  private void deploy(Plan plan, Snapshot snapshot) throws Exception {
    int slots = open.count("parallelism");
    records = new RecordSource<>(job.user(), open.flag("object_reuse"));
    for (JobVertex vertex : plan.vertices()) {
      int end = deployment.runs(plan, vertex) ? vertex.getParallelism() : 0;
      // Flink restores nothing to a vertex without state. A chained source always has some.
      boolean hasSource = open.flag("chained") && plan.inputs(vertex).isEmpty();
      boolean restores =
          snapshot != null
              && (hasSource || snapshot.hasState(vertex) || snapshot.isFinished(vertex));
      for (int index = index(); index < end; index += slots) {
        executions.add(new Execution(this, plan, vertex, index, restores ? snapshot : null));
      }
    }
    if (plan.isolatesSlots() && !deployment.isBatch) {
      reporter.tell(Map.of("op", "isolated"));
    }
    mode =
        deployment.isBatch
            ? new BatchMode(this, plan, executions)
            : new StreamingMode(this, plan, executions, open.flag("checkpoints"));
    mode.open().thenRun(reporter::returned);
  }

  /** Lets them finish or cancels them. Returns what one threw while it finished. */
  private Optional<Throwable> endTasks() {
    executions.forEach(finishes ? Execution::finish : Execution::cancel);
    reporter.release();
    executions.forEach(this::awaitEnd);
    return executions.stream()
        .map(Execution::failure)
        .filter(failure -> finishes && failure != null)
        .findFirst();
  }

  private void awaitEnd(Execution execution) {
    for (int waits = 0; execution.thread().isAlive(); waits += killed ? 1 : 0) {
      try {
        execution.thread().join(INTERRUPT_INTERVAL.toMillis());
      } catch (InterruptedException e) {
        continue; // The tasks must end first.
      }
      if (waits >= INTERVALS_AFTER_KILL) {
        executions.forEach(each -> each.thread().interrupt());
      } else if (execution.thread().isAlive() && (!finishes || killed || !endsJob)) {
        // A task that was about to finish may be waiting for one that a failover has cancelled.
        executions.forEach(Execution::cancel);
      }
    }
  }

  /** A zombie may be offered records after its source has stopped. */
  private void write(Command command) {
    Execution head = executions.isEmpty() ? null : headFor(command);
    if (head == null || !head.takesRecords()) {
      return;
    }
    head.advance(command);
    head.gate.run(
        () -> {
          Object value = Caller.quiet(null, "record", () -> records.next(rowOf(command)));
          StreamRecord<Object> record = new StreamRecord<>(value);
          command.optionalNumber("timestamp").ifPresent(record::setTimestamp);
          head.task().process(record);
          reporter.returned();
        });
  }

  /** The second instance of the sink has an input of its own. */
  private Execution headFor(Command write) {
    Execution first = executions.get(0);
    return !write.flag("second")
        ? first
        : executions.stream()
            .filter(each -> each.vertex != first.vertex && !each.hasChannels())
            .findFirst()
            .orElseThrow();
  }

  private static Row rowOf(Command write) {
    RowKind kind =
        Arrays.stream(RowKind.values())
            .filter(candidate -> candidate.shortString().equals(write.keys().get("kind")))
            .findFirst()
            .orElse(RowKind.INSERT);
    return new Row(write.text("row"), kind);
  }
}
