package io.sinkproof.flink;

import java.util.ArrayList;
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
import org.apache.flink.runtime.operators.coordination.AcknowledgeCheckpointEvent;
import org.apache.flink.runtime.operators.coordination.CoordinationRequest;
import org.apache.flink.runtime.operators.coordination.CoordinationRequestHandler;
import org.apache.flink.runtime.operators.coordination.CoordinatorStore;
import org.apache.flink.runtime.operators.coordination.CoordinatorStoreImpl;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.util.IOUtils;
import org.apache.flink.util.SerializedValue;
import org.apache.flink.util.concurrent.FutureUtils;
import org.apache.flink.util.function.RunnableWithException;

/**
 * The OperatorCoordinators of one deployment. The thread of the first slot stands in for the
 * JobManager's main thread, so their requests are that slot's. Any thread may post work for it.
 */
final class Coordinators {
  private record Held(
      JobVertex vertex, OperatorCoordinator coordinator, List<EventGateway> gateways) {}

  private final BlockingQueue<RunnableWithException> work = new LinkedBlockingQueue<>();
  private final Map<OperatorID, Held> held = new LinkedHashMap<>();
  private final Map<String, CompletableFuture<Void>> posted = new HashMap<>();
  private final boolean exist;
  private Slot owner;
  private int attempt;

  Coordinators(Plan plan) {
    exist = plan.vertices().stream().anyMatch(each -> !plan.coordinators(each).isEmpty());
  }

  /** Creates them, and serves them until the thread is interrupted. Takes null for no state. */
  void serve(Slot slot, Plan plan, Snapshot restored) throws Exception {
    owner = slot;
    attempt = slot.attempt;
    new Caller(slot.reporter, new Committables(slot.job, slot.reporter), true).enter();
    CoordinatorStore store = new CoordinatorStoreImpl();
    for (JobVertex vertex : plan.vertices()) {
      for (var serialized : plan.coordinators(vertex)) {
        var provider = serialized.deserializeValue(slot.userCode.asClassLoader());
        OperatorID id = provider.getOperatorId();
        OperatorCoordinator coordinator = provider.create(context(id, vertex, store));
        held.put(id, new Held(vertex, coordinator, new ArrayList<>()));
        if (restored != null) {
          coordinator.resetToCheckpoint(restored.id(), restored.coordinator(id));
        }
        coordinator.start();
      }
    }
    while (exist && slot.reporter.isConnected()) {
      work.take().run();
    }
  }

  /** Call it on the thread that served them. */
  void close() throws Exception {
    IOUtils.closeAll(held.values().stream().map(Held::coordinator).toList());
  }

  /** Tells the coordinators of its vertex that a task is being deployed. */
  void register(Execution task) {
    post(
        () -> {
          for (var entry : held.entrySet()) {
            Held each = entry.getValue();
            if (each.vertex().getID().equals(task.vertex.getID())) {
              EventGateway gateway = new EventGateway(task, entry.getKey());
              each.gateways().add(gateway);
              task.gateways.add(gateway);
              each.coordinator().executionAttemptReady(task.index, attempt, gateway);
            }
          }
        });
  }

  void receive(Execution task, OperatorID operator, SerializedValue<OperatorEvent> serialized) {
    post(
        () -> {
          OperatorEvent event = serialized.deserializeValue(owner.userCode.asClassLoader());
          if (!(event instanceof AcknowledgeCheckpointEvent)) {
            held.get(operator).coordinator().handleEventFromOperator(task.index, attempt, event);
          }
        });
  }

  CompletableFuture<Object> request(OperatorID operator, SerializedValue<?> request) {
    CompletableFuture<Object> response = new CompletableFuture<>();
    post(
        () -> {
          var handler = (CoordinationRequestHandler) held.get(operator).coordinator();
          Object value = request.deserializeValue(owner.userCode.asClassLoader());
          FutureUtils.forward(
              handler.handleCoordinationRequest((CoordinationRequest) value).thenApply(it -> it),
              response);
        });
    return response;
  }

  /** Flink takes their state before any barrier enters the job. Only the first call does so. */
  synchronized CompletableFuture<Void> checkpoint(Snapshot snapshot) {
    return posted.computeIfAbsent(
        "snapshot " + snapshot.id(),
        key -> {
          List<CompletableFuture<Void>> parts = new ArrayList<>();
          return post(() -> held.forEach((id, each) -> parts.add(checkpoint(id, each, snapshot))))
              .thenCompose(done -> FutureUtils.waitForAll(parts));
        });
  }

  /** Only the first call for a checkpoint reaches them. */
  synchronized CompletableFuture<Void> notify(long checkpoint, boolean isComplete) {
    RunnableWithException notification =
        () -> {
          for (Held each : held.values()) {
            if (isComplete) {
              Calls.notifyCheckpointComplete(each.coordinator(), checkpoint);
            } else {
              each.gateways().forEach(gateway -> gateway.abort(checkpoint));
              each.coordinator().notifyCheckpointAborted(checkpoint);
            }
          }
        };
    return posted.computeIfAbsent("notification " + checkpoint, key -> post(notification));
  }

  private CompletableFuture<Void> checkpoint(OperatorID id, Held each, Snapshot snapshot) {
    CompletableFuture<byte[]> state = new CompletableFuture<>();
    List<EventGateway> gateways = List.copyOf(each.gateways());
    CompletableFuture<Void> stored =
        state.thenAccept(
            bytes -> {
              gateways.forEach(gateway -> gateway.close(snapshot.id()));
              snapshot.addCoordinator(id, bytes);
            });
    state.exceptionally(
        failure -> {
          fail(failure);
          return null;
        });
    try {
      each.coordinator().checkpointCoordinator(snapshot.id(), state);
    } catch (Exception e) {
      state.completeExceptionally(e);
    }
    return stored;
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

  private void fail(Throwable failure) {
    owner.reporter.fail(Slot.COORDINATOR, failure);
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
}
