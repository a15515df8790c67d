package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.runtime.jobgraph.JobEdge;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.JobVertexID;
import org.apache.flink.util.concurrent.FutureUtils;

/** The channels between the tasks of one attempt of the job. It is also the lock of all gates. */
final class Deployment {
  private record Subtask(JobVertexID vertex, int index) {}

  private record Producer(JobVertexID consumer, int input, int index) {}

  private record Waiter(List<Gate> gates, CompletableFuture<Void> idle) {}

  final boolean isBatch;
  final boolean aligns;

  /** The restored committables that a task has found in its state, by number. */
  final Set<Long> claimed = ConcurrentHashMap.newKeySet();

  /** Its checkpoints, by the numbers that the tasks see. */
  final Map<Long, Snapshot> snapshots = new ConcurrentHashMap<>();

  private final Deployment written;
  private final Map<Subtask, Gate> gates = new HashMap<>();
  private final Map<Subtask, CompletableFuture<Void>> finished = new HashMap<>();
  private final Map<Producer, List<Gate.Channel>> outputs = new HashMap<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private List<String> outline;
  private Layout layout;
  private Coordinators coordinators;
  private boolean isolatesSlots;

  /** Takes the attempt of a batch job whose writers have finished, or null. */
  Deployment(Command open, Deployment written) {
    this.written = written;
    isBatch = open.flag("batch");
    aligns = open.flag("aligns");
  }

  /** Each slot has a plan of its own, for its endpoint. The first one shapes the channels. */
  synchronized void join(Plan plan, Layout operators) throws Refusal {
    if (outline == null) {
      outline = plan.outline();
      layout = operators;
      coordinators = new Coordinators(plan);
      isolatesSlots = plan.isolatesSlots();
      for (JobVertex vertex : plan.vertices()) {
        for (int index = 0; index < vertex.getParallelism(); index++) {
          connect(plan, vertex, index);
        }
      }
    } else if (!outline.equals(plan.outline())) {
      throw new Refusal("the job had other operators or uids when it was built again");
    }
  }

  /** In batch mode, Flink does not run a task again whose results are still there. */
  boolean runs(Plan plan, JobVertex vertex) {
    return written == null || plan.commits(vertex);
  }

  synchronized Layout layout() {
    return layout;
  }

  synchronized Coordinators coordinators() {
    return coordinators;
  }

  synchronized Gate gate(JobVertex vertex, int index) {
    return gates.get(new Subtask(vertex.getID(), index));
  }

  /** Returns a future that completes when the task has closed its operators without a failure. */
  synchronized CompletableFuture<Void> finished(JobVertex vertex, int index) {
    return finished.get(new Subtask(vertex.getID(), index));
  }

  /** Likewise for all subtasks of these vertices. */
  CompletableFuture<Void> finished(List<JobVertex> vertices) {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (JobVertex vertex : vertices) {
      for (int index = 0; index < vertex.getParallelism(); index++) {
        all.add(finished(vertex, index));
      }
    }
    return FutureUtils.waitForAll(all);
  }

  /** Returns a producer's channels on an edge, in the order of the consumers. */
  synchronized List<Gate.Channel> output(JobEdge edge, int producer) {
    return outputs.get(producerOf(edge, producer));
  }

  /** Returns a future that completes when no task of these gates' region has input to process. */
  CompletableFuture<Void> idle(List<Gate> ofSlot) {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    synchronized (this) {
      waiters.add(new Waiter(isolatesSlots ? ofSlot : List.copyOf(gates.values()), idle));
    }
    noteIdle();
    return idle;
  }

  void noteIdle() {
    List<Waiter> due;
    synchronized (this) {
      if (waiters.isEmpty()) {
        return;
      }
      due = waiters.stream().filter(each -> each.gates().stream().allMatch(Gate::isIdle)).toList();
      waiters.removeAll(due);
    }
    due.forEach(each -> each.idle().complete(null));
  }

  private void connect(Plan plan, JobVertex vertex, int index) {
    Subtask subtask = new Subtask(vertex.getID(), index);
    if (!runs(plan, vertex)) {
      finished.put(subtask, CompletableFuture.completedFuture(null));
      return;
    }
    Gate gate = new Gate(this);
    gates.put(subtask, gate);
    finished.put(subtask, new CompletableFuture<>());
    for (JobEdge edge : plan.inputs(vertex)) {
      JobVertex from = Plan.producer(edge);
      for (int producer = 0; producer < from.getParallelism(); producer++) {
        if (Plan.joins(edge, producer, index)) {
          Gate.Channel channel = gate.addChannel();
          var all = outputs.computeIfAbsent(producerOf(edge, producer), key -> new ArrayList<>());
          if (!runs(plan, from)) {
            written.output(edge, producer).get(all.size()).partition().forEach(channel::send);
          }
          all.add(channel);
        }
      }
    }
  }

  private static Producer producerOf(JobEdge edge, int index) {
    JobVertex consumer = edge.getTarget();
    return new Producer(consumer.getID(), consumer.getInputs().indexOf(edge), index);
  }
}
