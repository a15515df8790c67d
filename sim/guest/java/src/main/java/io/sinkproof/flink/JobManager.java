package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Routes;
import io.sinkproof.jvm.quirks.KafkaQuirks;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.flink.metrics.groups.OperatorCoordinatorMetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.metrics.groups.InternalOperatorCoordinatorMetricGroup;
import org.apache.flink.runtime.operators.coordination.CoordinatorStore;
import org.apache.flink.runtime.operators.coordination.CoordinatorStoreImpl;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.util.IOUtils;

/**
 * Owns the OperatorCoordinators of a job. As in Flink, they outlive a failover of the tasks, and
 * are created again only for a new submission, a new parallelism or after the JobManager's crash.
 * So it has a thread and an endpoint of its own. The journal shows their calls and requests as
 * those of the first slot.
 */
final class JobManager {
  /** A coordinator, and the vertex of its operator. */
  record Held(JobVertex vertex, OperatorCoordinator coordinator) {}

  /** What a failure is attributed to. */
  private static final String CALL = "an OperatorCoordinator";

  /** A report of a hang shows the stacks of groups that are named after an operator. */
  private static final ThreadGroup GROUP = new ThreadGroup(rootGroup(), "operator 1");

  /** Only its thread uses them. */
  final Map<OperatorID, Held> held = new LinkedHashMap<>();

  private final Command open;
  private final List<String> outline;
  private final BlockingQueue<Coordinators> deployments = new LinkedBlockingQueue<>();
  private final Thread thread = new Thread(GROUP, this::run, "JobManager");
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private Coordinators latest;
  private volatile Slot owner;
  private volatile boolean hasFailed;
  private volatile boolean isClosing;

  /** Takes the command that opened the first slot, and the port of its own endpoint. */
  JobManager(Command open, long port, Plan plan) {
    Map<String, Object> keys = new HashMap<>(open.keys());
    keys.put("endpoint", open.text("endpoint").replaceFirst("\\d+$", Long.toString(port)));
    this.open = new Command(keys);
    outline = plan.outline();
  }

  /** Returns whether it is still the JobManager of the deployment that this command opens. */
  boolean survives(Command next, Plan plan) {
    return !isClosing
        && next.number("job_manager") == open.number("job_manager")
        && outline.equals(plan.outline());
  }

  /** Has it leave the last deployment, and serve this one. */
  void serve(Coordinators next) {
    deployments.add(next);
    if (latest == null) {
      thread.start();
    } else {
      latest.end();
    }
    latest = next;
  }

  /** Returns a future that completes when the coordinators are closed. */
  synchronized CompletableFuture<Void> close() {
    if (!isClosing) {
      isClosing = true;
      latest.end();
      thread.interrupt();
    }
    return closed;
  }

  /** As in Flink, the failover that follows is global. */
  void fail(Throwable failure) {
    hasFailed = true;
    owner.reporter.fail(CALL, failure);
  }

  private void run() {
    try {
      Routes.enter(open.text("endpoint"));
      for (Coordinators last = null; !isClosing; ) {
        Coordinators next = deployments.take();
        takeOver(last, next);
        next.serve(this);
        last = next;
      }
    } catch (InterruptedException e) {
      // It is being closed.
    }
    synchronized (this) {
      Thread.interrupted();
    }
    try {
      IOUtils.closeAll(held.values().stream().map(Held::coordinator).toList());
    } catch (Exception e) {
      e.printStackTrace(); // Flink only logs it.
    } finally {
      KafkaQuirks.closeAdminClients(GROUP);
      closed.complete(null);
    }
  }

  private void takeOver(Coordinators last, Coordinators next) {
    owner = next.owner();
    new Caller(owner.reporter, new Committables(owner.job, owner.reporter), true).enter();
    if (last == null) {
      start(next.restored());
      return;
    }
    try {
      last.failOver(this, next);
    } catch (Throwable e) {
      fail(e);
    }
    boolean isGlobal = hasFailed || next.followsGlobalFailure();
    hasFailed = false;
    try {
      reset(next, isGlobal);
    } catch (Throwable e) {
      fail(e);
    }
  }

  private void start(Snapshot restored) {
    String call = owner.job.planningCall();
    try {
      Plan plan = owner.job.plan(open, owner.stopped);
      call = CALL;
      CoordinatorStore store = new CoordinatorStoreImpl();
      for (JobVertex vertex : plan.vertices()) {
        for (var serialized : plan.coordinators(vertex)) {
          var provider = serialized.deserializeValue(owner.userCode.asClassLoader());
          OperatorID id = provider.getOperatorId();
          OperatorCoordinator coordinator = provider.create(context(id, vertex, store));
          held.put(id, new Held(vertex, coordinator));
          if (restored != null) {
            coordinator.resetToCheckpoint(restored.id(), restored.coordinator(id));
          }
          coordinator.start();
        }
      }
    } catch (Throwable e) {
      isClosing = true;
      owner.reporter.fail(call, e);
    }
  }

  /** Follows SchedulerBase.restoreState. */
  private void reset(Coordinators next, boolean isGlobal) throws Exception {
    Snapshot restored = next.restored();
    long checkpoint = restored == null ? OperatorCoordinator.NO_CHECKPOINT : restored.id();
    for (var entry : held.entrySet()) {
      JobVertex vertex = entry.getValue().vertex();
      OperatorCoordinator coordinator = entry.getValue().coordinator();
      if (isGlobal) {
        coordinator.resetToCheckpoint(
            checkpoint, restored == null ? null : restored.coordinator(entry.getKey()));
      } else if (next.runs(vertex)) {
        for (int subtask = vertex.getParallelism() - 1; subtask >= 0; subtask--) {
          coordinator.subtaskReset(subtask, checkpoint);
        }
      }
    }
  }

  private OperatorCoordinator.Context context(
      OperatorID id, JobVertex vertex, CoordinatorStore store) {
    OperatorCoordinatorMetricGroup metrics =
        new InternalOperatorCoordinatorMetricGroup(new UnregisteredMetricsGroup());
    return new Facade<>(OperatorCoordinator.Context.class)
        .returns("getJobID", owner.jobId)
        .returns("getOperatorId", id)
        .returns("metricGroup", metrics)
        .returns("currentParallelism", vertex.getParallelism())
        .returns("getUserCodeClassloader", owner.userCode.asClassLoader())
        .returns("getCoordinatorStore", store)
        .returns("isConcurrentExecutionAttemptsSupported", false)
        .does("failJob", arguments -> fail((Throwable) arguments[0]))
        .build();
  }

  private static ThreadGroup rootGroup() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    while (group.getParent() != null) {
      group = group.getParent();
    }
    return group;
  }
}
