package io.sinkproof.flink.job;

import java.util.ArrayList;
import java.util.List;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.JobVertex;

/**
 * Gives a job's operators one subtask more or fewer. It changes the finished graph, as Flink's
 * autoscaler does, so that the chains and the ids of the operators stay the same.
 */
final class Scaling {
  /** More subtasks would cost time, and get no partition. */
  static final int PARALLELISM_MAX = 3;

  private final List<JobVertex> vertices = new ArrayList<>();
  private final List<String> fixed = new ArrayList<>();

  /** An operator to which the program itself gives one subtask may rely on that, and keeps it. */
  Scaling(JobGraph job, boolean hasDefaultParallelism) {
    for (JobVertex vertex : job.getVertices()) {
      if (vertex.getParallelism() > 1
          || hasDefaultParallelism && !vertex.isParallelismConfigured()) {
        vertices.add(vertex);
      } else if (vertex.getMaxParallelism() != 1) {
        fixed.add('"' + vertex.getName() + '"');
      }
    }
  }

  /** Names the tasks that keep one subtask while others are rescaled. */
  void describe(Graph graph) {
    if (!vertices.isEmpty() && !fixed.isEmpty()) {
      String more = fixed.size() == 1 ? "" : " and %d more".formatted(fixed.size() - 1);
      graph.add("not rescaled", fixed.get(0) + more + ", whose parallelism is set to 1", false);
    }
  }

  /** Returns whether a step makes a difference. Call it before {@link #apply}. */
  boolean changes(int step) {
    return vertices.stream().anyMatch(vertex -> scaled(vertex, step) != scaled(vertex, 0));
  }

  void apply(int step) {
    vertices.forEach(vertex -> vertex.setParallelism(scaled(vertex, step)));
  }

  private static int scaled(JobVertex vertex, int step) {
    int wanted = Math.max(1, Math.min(vertex.getParallelism(), PARALLELISM_MAX) + step);
    return vertex.getMaxParallelism() > 0 ? Math.min(wanted, vertex.getMaxParallelism()) : wanted;
  }
}
