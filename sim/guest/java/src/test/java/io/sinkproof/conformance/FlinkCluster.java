package io.sinkproof.conformance;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** The reference: Flink's MiniCluster. */
public final class FlinkCluster implements Cluster {
  private static final long NEVER_MS = 1L << 40;

  private final MiniCluster cluster;
  private final Path savepoints = Files.createTempDirectory("savepoints");
  private JobID id;
  private int parallelism;
  private String savepoint;

  FlinkCluster() throws Exception {
    Configuration configuration =
        Configuration.fromMap(
            Map.of(
                "rest.bind-port", "0",
                "jobmanager.scheduler", "Default",
                "restart-strategy.type", "fixed-delay",
                "restart-strategy.fixed-delay.attempts", "20",
                "restart-strategy.fixed-delay.delay", "0 ms",
                "taskmanager.network.sort-shuffle.min-buffers", "8"));
    cluster =
        new MiniCluster(
            new MiniClusterConfiguration.Builder()
                .setConfiguration(configuration)
                .setNumSlotsPerTaskManager(6)
                .build());
    cluster.start();
  }

  /** Takes the number of seeds. */
  public static void main(String[] args) throws Exception {
    Schedule.print(new FlinkCluster(), Integer.parseInt(args[0]));
  }

  @Override
  public void submit(Submission job, boolean resumes) throws Exception {
    parallelism = job.parallelism();
    var environment =
        new StreamExecutionEnvironment(
            Configuration.fromMap(Map.of("jobmanager.scheduler", "Default")));
    environment.setParallelism(parallelism).setMaxParallelism(128);
    if (job.batch()) {
      environment.setRuntimeMode(RuntimeExecutionMode.BATCH);
    } else {
      environment.enableCheckpointing(NEVER_MS).setBufferTimeout(0);
      // Otherwise Flink 2.3 takes a checkpoint of its own at the start.
      environment.getCheckpointConfig().setMinPauseBetweenCheckpoints(NEVER_MS);
    }
    if (!job.chained()) {
      environment.disableOperatorChaining();
    }
    job.attach(
        environment
            .fromSource(FedSource.create(), WatermarkStrategy.noWatermarks(), "fed", Types.STRING)
            .uid("fed"));
    JobGraph graph = environment.getStreamGraph().getJobGraph();
    if (resumes) {
      graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(savepoint));
    }
    id = graph.getJobID();
    // The type of its parameter differs between versions.
    Method submit =
        Stream.of(MiniCluster.class.getMethods())
            .filter(method -> method.getName().equals("submitJob"))
            .findFirst()
            .orElseThrow();
    ((Future<?>) submit.invoke(cluster, graph)).get();
  }

  @Override
  public void write(int subtask, String record, Long timestamp) {
    FedSource.give(
        subtask,
        timestamp == null ? it -> it.collect(record) : it -> it.collect(record, timestamp));
  }

  @Override
  public void snapshot(String kind, long watermark) throws Exception {
    for (int subtask = 0; subtask < parallelism; subtask++) {
      FedSource.give(subtask, output -> output.emitWatermark(new Watermark(watermark)));
    }
    Log.await(parallelism, "writeWatermark " + watermark);
    snapshot(kind);
  }

  /** Likewise, without a watermark. */
  void snapshot(String kind) throws Exception {
    awaitRunning();
    String folder = savepoints.toUri().toString();
    SavepointFormatType format = SavepointFormatType.CANONICAL;
    switch (kind) {
      case "savepoint" -> cluster.triggerSavepoint(id, folder, false, format).get();
      case "stop" -> savepoint = cluster.stopWithSavepoint(id, folder, false, format).get();
      default -> cluster.triggerCheckpoint(id).get();
    }
  }

  @Override
  public void recover() {}

  @Override
  public void finish() throws Exception {
    for (int subtask = 0; subtask < parallelism; subtask++) {
      FedSource.give(subtask, FedSource.END);
    }
    cluster
        .requestJobResult(id)
        .get(1, TimeUnit.MINUTES)
        .toJobExecutionResult(getClass().getClassLoader());
  }

  /** Has a subtask of the source throw. */
  void fail(int subtask) throws Exception {
    awaitRunning();
    FedSource.give(
        subtask,
        output -> {
          throw new IllegalStateException("a staged crash");
        });
  }

  /** Ends the last job, if it is still there. */
  void cancel() throws Exception {
    if (id != null && !cluster.getJobStatus(id).get().isTerminalState()) {
      cluster.cancelJob(id).get();
      cluster.requestJobResult(id).get(1, TimeUnit.MINUTES);
    }
  }

  private void awaitRunning() throws Exception {
    while (!isRunning()) {
      Thread.sleep(20);
    }
  }

  private boolean isRunning() throws Exception {
    var graph = cluster.getExecutionGraph(id).get();
    if (graph.getState().isTerminalState()) {
      throw new IllegalStateException(graph.getFailureInfo().getExceptionAsString());
    }
    List<ExecutionState> states = new ArrayList<>();
    graph.getAllExecutionVertices().forEach(task -> states.add(task.getExecutionState()));
    return Set.copyOf(states).equals(Set.of(ExecutionState.RUNNING));
  }
}
