package io.sinkproof.tasks;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.CoordinatedOperatorFactory;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/** An operator that stores its rows at each barrier, with a coordinator that lists its subtasks. */
public abstract class Coordinators extends OnFiles {
  /** Correct: the coordinator declines its first checkpoint, as OperatorCoordinator allows. */
  public static class Declines extends Coordinators {}

  /** Wrong: the coordinator never forgets a failed attempt, and refuses the next one. */
  public static class Remembers extends Coordinators {}

  /** Wrong: the coordinator cannot be reset before the first checkpoint. */
  public static class ExpectsState extends Coordinators {}

  @Override
  public Contract contract() {
    return contractFor(Guarantee.AT_LEAST_ONCE);
  }

  @Override
  void attach(DataStream<String> rows, Path directory) {
    rows.transform("store", type(), new Factory(directory, getClass()));
  }

  private static final class Factory extends AbstractStreamOperatorFactory<String>
      implements OneInputStreamOperatorFactory<String, String>, CoordinatedOperatorFactory<String> {
    private static final long serialVersionUID = 1;

    private final Path directory;
    private final Class<?> variant;

    Factory(Path directory, Class<?> variant) {
      this.directory = directory;
      this.variant = variant;
    }

    @Override
    public OperatorCoordinator.Provider getCoordinatorProvider(String name, OperatorID id) {
      return new Maker(id, variant);
    }

    @Override
    @SuppressWarnings("unchecked") // Flink asks for the class that the next method names.
    public <T extends StreamOperator<String>> T createStreamOperator(
        StreamOperatorParameters<String> parameters) {
      return (T) new Store(parameters, directory);
    }

    @Override
    public Class<Store> getStreamOperatorClass(ClassLoader loader) {
      return Store.class;
    }
  }

  @SuppressWarnings("serial") // It is created by its factory.
  private static final class Store extends AbstractStreamOperator<String>
      implements OneInputStreamOperator<String, String> {
    private final List<String> rows = new ArrayList<>();
    private final Path directory;

    Store(StreamOperatorParameters<String> parameters, Path directory) {
      this.directory = directory;
      setProcessingTimeService(parameters.getProcessingTimeService());
      setup(parameters.getContainingTask(), parameters.getStreamConfig(), parameters.getOutput());
    }

    @Override
    public void processElement(StreamRecord<String> record) {
      rows.add(record.getValue());
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) throws IOException {
      finish();
    }

    @Override
    public void finish() throws IOException {
      store(directory, rows);
      rows.clear();
    }
  }

  private record Maker(OperatorID getOperatorId, Class<?> variant)
      implements OperatorCoordinator.Provider {
    @Override
    public OperatorCoordinator create(OperatorCoordinator.Context context) {
      return new Roster(context, variant);
    }
  }

  private static final class Roster implements OperatorCoordinator {
    private final Set<Integer> ready = new HashSet<>();
    private final Context context;
    private final Class<?> variant;
    private boolean declines;

    Roster(Context context, Class<?> variant) {
      this.context = context;
      this.variant = variant;
      declines = variant == Declines.class;
    }

    @Override
    public void executionAttemptReady(int subtask, int attempt, SubtaskGateway gateway) {
      if (!ready.add(subtask)) {
        context.failJob(new IllegalStateException("registered twice"));
      }
    }

    @Override
    public void executionAttemptFailed(int subtask, int attempt, Throwable reason) {
      if (variant != Remembers.class) {
        ready.remove(subtask);
      }
    }

    @Override
    public void checkpointCoordinator(long checkpoint, CompletableFuture<byte[]> state) {
      if (declines) {
        state.completeExceptionally(new Exception("not ready yet"));
      } else {
        state.complete(new byte[0]);
      }
      declines = false;
    }

    @Override
    public void subtaskReset(int subtask, long checkpoint) {
      resetToCheckpoint(checkpoint, null);
    }

    @Override
    public void resetToCheckpoint(long checkpoint, byte[] state) {
      if (variant == ExpectsState.class && checkpoint == NO_CHECKPOINT) {
        throw new IllegalStateException("no checkpoint to go back to");
      }
    }

    @Override
    public void handleEventFromOperator(int subtask, int attempt, OperatorEvent event) {}

    @Override
    public void notifyCheckpointComplete(long checkpoint) {}

    @Override
    public void start() {}

    @Override
    public void close() {}
  }
}
