package upstream;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.checkpoint.ListCheckpointed;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.source.legacy.SourceFunction;
import org.apache.flink.util.FileUtils;

/** A job on a MiniCluster, whose rows, checkpoints and failures the caller decides one by one. */
public final class SteppedJob implements AutoCloseable {
  private enum Step {
    ROW,
    NOTHING,
    FAIL,
    END,
    END_AND_FAIL
  }

  private static final LinkedTransferQueue<Step> STEPS = new LinkedTransferQueue<>();

  private final Path folder = Files.createTempDirectory("job");
  private final Path output = folder.resolve("output");
  private final BiConsumer<DataStream<String>, String> sink;
  private final MiniCluster cluster;
  private JobID job;

  /** The argument attaches a sink that writes the stream to a directory. */
  public SteppedJob(BiConsumer<DataStream<String>, String> sink) throws Exception {
    this.sink = sink;
    var loopback = Map.of("jobmanager.bind-host", "127.0.0.1", "rest.bind-address", "127.0.0.1");
    cluster =
        new MiniCluster(
            new MiniClusterConfiguration.Builder()
                .setConfiguration(Configuration.fromMap(loopback))
                .withRandomPorts()
                .setNumSlotsPerTaskManager(4)
                .build());
    cluster.start();
    submit(1, SavepointRestoreSettings.none());
  }

  /** Emits the next rows. After a restore, those that no checkpoint covered come again. */
  public SteppedJob rows(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      give(Step.ROW);
    }
    return give(Step.NOTHING);
  }

  /** Completes a checkpoint. */
  public SteppedJob checkpoint() throws Exception {
    give(Step.NOTHING);
    for (int i = 0; i < 600 && !isRunning(); i++) {
      Thread.sleep(100);
    }
    cluster.triggerCheckpoint(job).get();
    return this;
  }

  /** Fails the source once, so that Flink restores the last checkpoint. */
  public SteppedJob fail() throws Exception {
    return give(Step.FAIL);
  }

  /** Ends the input, and fails the source once before the final checkpoint completes. */
  public SteppedJob endAndFail() throws Exception {
    return give(Step.END_AND_FAIL);
  }

  /** Stops with a savepoint, and resumes from it. */
  public SteppedJob rescale(int parallelism) throws Exception {
    String target = folder.resolve("savepoints").toString();
    var path = cluster.stopWithSavepoint(job, target, false, SavepointFormatType.CANONICAL).get();
    submit(parallelism, SavepointRestoreSettings.forPath(path));
    return this;
  }

  /** Takes a savepoint, which commits nothing, cancels the job, and resumes from the savepoint. */
  public SteppedJob redeploy() throws Exception {
    String target = folder.resolve("savepoints").toString();
    var path = cluster.triggerSavepoint(job, target, false, SavepointFormatType.CANONICAL).get();
    cluster.cancelJob(job).get();
    cluster.requestJobResult(job).get();
    submit(1, SavepointRestoreSettings.forPath(path));
    return this;
  }

  /** Ends the input. Returns "N rows", or "failed: CAUSE" if five restarts did not help. */
  public String finish() throws Exception {
    var result = cluster.requestJobResult(job);
    while (!result.isDone()) {
      give(Step.END);
    }
    Throwable cause = result.get().getSerializedThrowable().orElse(null);
    while (cause != null && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause == null ? countRows() + " rows" : "failed: " + cause.getMessage();
  }

  @Override
  public void close() throws Exception {
    cluster.close();
    FileUtils.deleteDirectory(folder.toFile());
  }

  private void submit(int parallelism, SavepointRestoreSettings savepoint) throws Exception {
    var settings =
        Map.of(
            "execution.checkpointing.interval", "1000 d",
            "restart-strategy.type", "fixed-delay",
            "restart-strategy.fixed-delay.attempts", "5",
            "restart-strategy.fixed-delay.delay", "10 ms");
    var environment = new StreamExecutionEnvironment(Configuration.fromMap(settings));
    // Without chains, the ids of operators do not depend on the parallelism.
    environment.setParallelism(parallelism).disableOperatorChaining();
    sink.accept(environment.addSource(new Source()).rebalance().map(row -> row), "file:" + output);
    JobGraph graph = environment.getStreamGraph().getJobGraph();
    graph.setSavepointRestoreSettings(savepoint);
    job = cluster.submitJob(graph).get().getJobID();
  }

  private SteppedJob give(Step step) throws Exception {
    boolean isTaken = false;
    while (!isTaken && !cluster.getJobStatus(job).get().isGloballyTerminalState()) {
      isTaken = STEPS.tryTransfer(step, 100, TimeUnit.MILLISECONDS);
    }
    return this;
  }

  private boolean isRunning() throws Exception {
    for (var task : cluster.getExecutionGraph(job).get().getAllExecutionVertices()) {
      if (task.getExecutionState() != ExecutionState.RUNNING) {
        return false;
      }
    }
    return true;
  }

  private long countRows() throws IOException {
    long rows = 0;
    try (var paths = Files.walk(Files.createDirectories(output))) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        if (file.getFileName().toString().matches("(compacted-)?part-.*")) {
          rows += Files.readAllLines(file).size();
        }
      }
    }
    return rows;
  }

  private static final class Source implements SourceFunction<String>, ListCheckpointed<Long> {
    private long next;
    private volatile Step step;
    private volatile boolean canceled;

    @Override
    public void run(SourceContext<String> output) throws Exception {
      while (!canceled && step != Step.END && step != Step.END_AND_FAIL) {
        step = STEPS.poll(20, TimeUnit.MILLISECONDS);
        if (step == Step.FAIL) {
          throw new IOException("a planned failure");
        } else if (step == Step.ROW) {
          synchronized (output.getCheckpointLock()) {
            output.collect("row-" + next++);
          }
        }
      }
    }

    @Override
    public void cancel() {
      canceled = true;
    }

    @Override
    public List<Long> snapshotState(long checkpoint, long time) throws IOException {
      if (step == Step.END_AND_FAIL) {
        throw new IOException("a planned failure at the final checkpoint");
      }
      return List.of(next);
    }

    @Override
    public void restoreState(List<Long> state) {
      next = state.get(0);
    }
  }
}
