package io.sinkproof.flink;

import io.sinkproof.jvm.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.DistributionPattern;
import org.apache.flink.runtime.jobgraph.JobEdge;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.JobVertexID;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.util.SerializedValue;

/**
 * The job graph of the user's operators, as Flink translates it.
 *
 * @param vertices in topological order. The first receives sinkproof's records.
 * @param operators in the order in which they were added
 * @param committers the vertices that have a Sink V2's committer, and all that follow them
 * @param isStateless whether it is certain that no operator keeps state
 * @param adapter applied to each serialized part of the graph before a task reads it
 */
record Plan(
    JobGraph job,
    List<JobVertex> vertices,
    List<Layout.Operator> operators,
    Set<JobVertexID> committers,
    boolean hasGlobalCommitter,
    boolean isStateless,
    UnaryOperator<byte[]> adapter) {

  /** How checkpoints are taken, apart from their times. */
  record Checkpoints(boolean atLeastOnce, boolean unaligned, int concurrent) {
    static final Checkpoints USUAL = new Checkpoints(false, false, 1);

    /** Returns null if there are none. Flink allows only one unaligned checkpoint at a time. */
    static Checkpoints of(Command open, boolean hasOnlyMode) {
      boolean unaligned = open.flag("unaligned") && !hasOnlyMode;
      boolean overlap = open.flag("concurrent") && !unaligned && !hasOnlyMode;
      return open.flag("checkpoints")
          ? new Checkpoints(!open.flag("aligns"), unaligned, overlap ? 2 : 1)
          : null;
    }
  }

  /**
   * The job's settings that vary between runs. Each submission draws other random values.
   *
   * @param checkpoints null if there are none
   */
  record Settings(
      int parallelism,
      int maxParallelism,
      boolean chained,
      boolean reusesObjects,
      boolean batch,
      Checkpoints checkpoints,
      boolean hasSecondInstance,
      long submission) {
    static final Settings USUAL = inMode(false, true, false);
    static final Settings BATCH = inMode(true, true, false);

    static Settings inMode(boolean batch, boolean chained, boolean reusesObjects) {
      Checkpoints checkpoints = batch ? null : Checkpoints.USUAL;
      return new Settings(2, 128, chained, reusesObjects, batch, checkpoints, false, 1);
    }

    static Settings with(Checkpoints checkpoints) {
      return new Settings(2, 128, true, false, false, checkpoints, false, 1);
    }

    /** The maximum parallelism stays the same in a run, so that keyed state can be rescaled. */
    static Settings of(Command open, Checkpoints checkpoints) {
      return new Settings(
          open.count("parallelism"),
          KeyGroupRangeAssignment.computeDefaultMaxParallelism(open.count("highest_parallelism")),
          open.flag("chained"),
          open.flag("object_reuse"),
          open.flag("batch"),
          checkpoints,
          open.flag("second_instance"),
          open.number("submission"));
    }

    /** For a plan that is kept. A job then still differs from the one submitted before it. */
    Settings withAlternatingDraws() {
      return new Settings(
          parallelism,
          maxParallelism,
          chained,
          reusesObjects,
          batch,
          checkpoints,
          hasSecondInstance,
          submission % 2);
    }
  }

  static int maxParallelism(JobVertex vertex) {
    return vertex.getMaxParallelism() > 0
        ? vertex.getMaxParallelism()
        : KeyGroupRangeAssignment.computeDefaultMaxParallelism(vertex.getParallelism());
  }

  /** Returns whether an edge joins two subtasks, as in Flink's VertexInputInfoComputationUtils. */
  static boolean joins(JobEdge edge, int producer, int consumer) {
    if (edge.getDistributionPattern() == DistributionPattern.ALL_TO_ALL) {
      return true;
    }
    int producers = producer(edge).getParallelism();
    int consumers = edge.getTarget().getParallelism();
    if (producers < consumers) {
      return producer == consumer * producers / consumers;
    }
    return producer >= consumer * producers / consumers
        && producer < (consumer + 1) * producers / consumers;
  }

  static JobVertex producer(JobEdge edge) {
    return edge.getSource().getProducer();
  }

  Plan adaptedBy(UnaryOperator<byte[]> other) {
    return new Plan(job, vertices, operators, committers, hasGlobalCommitter, isStateless, other);
  }

  Layout layout(Command open) {
    return new Layout(open.number("submission"), open.count("parallelism"), operators, false);
  }

  /** Returns the edges from other tasks. */
  List<JobEdge> inputs(JobVertex vertex) {
    return vertex.getInputs().stream().filter(edge -> vertices.contains(producer(edge))).toList();
  }

  boolean commits(JobVertex vertex) {
    return committers.contains(vertex.getID());
  }

  /** Returns a copy, which a task may change. */
  Configuration configuration(JobVertex vertex) {
    Configuration copy = new Configuration(vertex.getConfiguration());
    Properties entries = new Properties();
    copy.addAllToProperties(entries);
    entries.forEach(
        (key, value) -> {
          if (value instanceof byte[] bytes) {
            copy.setBytes((String) key, adapter.apply(bytes));
          }
        });
    return copy;
  }

  /** Leaves out that of the source, for which sinkproof stands in. */
  List<SerializedValue<OperatorCoordinator.Provider>> coordinators(JobVertex vertex) {
    List<SerializedValue<OperatorCoordinator.Provider>> all = new ArrayList<>();
    if (!vertex.isInputVertex()) {
      for (var each : vertex.getOperatorCoordinators()) {
        all.add(SerializedValue.fromBytes(adapter.apply(each.getByteArray())));
      }
    }
    return all;
  }

  /** Returns whether the tasks of each slot run without those of the others. */
  boolean isolatesSlots() {
    for (JobVertex vertex : vertices) {
      boolean shuffles =
          inputs(vertex).stream()
              .anyMatch(edge -> edge.getDistributionPattern() == DistributionPattern.ALL_TO_ALL);
      if (shuffles
          || vertex.getParallelism() != vertices.get(0).getParallelism()
          || !coordinators(vertex).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Returns a line for each vertex. Two plans of one deployment must have the same lines. */
  List<String> outline() {
    return vertices.stream().map(each -> each.getID() + " x" + each.getParallelism()).toList();
  }
}
