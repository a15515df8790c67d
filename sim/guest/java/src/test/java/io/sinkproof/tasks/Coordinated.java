package io.sinkproof.tasks;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.runtime.operators.coordination.OperatorEventGateway;
import org.apache.flink.runtime.operators.coordination.OperatorEventHandler;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.CoordinatedOperatorFactory;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/**
 * Correct. An operator sends each row to its coordinator, and keeps it until that has confirmed it.
 * The coordinator keeps it in its own state until a checkpoint completes. So no row is lost only if
 * a confirmation that follows the coordinator's snapshot also follows the operator's.
 */
public class Coordinated extends OnFiles {
  /** Wrong: its coordinator has no state. */
  public static class Forgetful extends Coordinated {
    @Override
    boolean keepsState() {
      return false;
    }
  }

  boolean keepsState() {
    return true;
  }

  @Override
  public Contract contract() {
    return contractFor(Guarantee.AT_LEAST_ONCE);
  }

  @Override
  void attach(DataStream<String> rows, Path directory) {
    rows.rebalance().transform("sender", type(), new Factory(directory, keepsState()));
  }

  private record RowEvent(String row) implements OperatorEvent {}

  private static final class Factory extends AbstractStreamOperatorFactory<String>
      implements OneInputStreamOperatorFactory<String, String>, CoordinatedOperatorFactory<String> {
    private static final long serialVersionUID = 1;

    private final Path directory;
    private final boolean keepsState;

    Factory(Path directory, boolean keepsState) {
      this.directory = directory;
      this.keepsState = keepsState;
    }

    @Override
    public OperatorCoordinator.Provider getCoordinatorProvider(String name, OperatorID id) {
      return new Settings(id, directory, keepsState);
    }

    @Override
    @SuppressWarnings("unchecked") // Flink asks for the class that the next method names.
    public <T extends StreamOperator<String>> T createStreamOperator(
        StreamOperatorParameters<String> parameters) {
      return (T) new Sender(parameters);
    }

    @Override
    public Class<Sender> getStreamOperatorClass(ClassLoader loader) {
      return Sender.class;
    }
  }

  @SuppressWarnings("serial") // It is created by its factory.
  private static final class Sender extends AbstractStreamOperator<String>
      implements OneInputStreamOperator<String, String>, OperatorEventHandler {
    private final OperatorEventGateway coordinator;
    private final List<String> unconfirmed = new ArrayList<>();
    private ListState<String> state;

    Sender(StreamOperatorParameters<String> parameters) {
      setProcessingTimeService(parameters.getProcessingTimeService());
      setup(parameters.getContainingTask(), parameters.getStreamConfig(), parameters.getOutput());
      OperatorID id = parameters.getStreamConfig().getOperatorID();
      coordinator = parameters.getOperatorEventDispatcher().getOperatorEventGateway(id);
      parameters.getOperatorEventDispatcher().registerEventHandler(id, this);
    }

    @Override
    public void initializeState(StateInitializationContext context) throws Exception {
      var descriptor = new ListStateDescriptor<>("unconfirmed", String.class);
      state = context.getOperatorStateStore().getListState(descriptor);
      state.get().forEach(this::send);
    }

    @Override
    public void processElement(StreamRecord<String> record) {
      send(record.getValue());
    }

    @Override
    public void handleOperatorEvent(OperatorEvent event) {
      unconfirmed.remove(((RowEvent) event).row());
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
      state.update(unconfirmed);
    }

    private void send(String row) {
      unconfirmed.add(row);
      coordinator.sendEventToCoordinator(new RowEvent(row));
    }
  }

  private record Settings(OperatorID getOperatorId, Path directory, boolean keepsState)
      implements OperatorCoordinator.Provider {
    @Override
    public OperatorCoordinator create(OperatorCoordinator.Context context) {
      return new Storer(this, context.currentParallelism());
    }
  }

  private static final class Storer implements OperatorCoordinator {
    private final Settings settings;
    private final SubtaskGateway[] subtasks;
    private final List<String> rows = new ArrayList<>();

    Storer(Settings settings, int parallelism) {
      this.settings = settings;
      subtasks = new SubtaskGateway[parallelism];
    }

    @Override
    public void executionAttemptReady(int subtask, int attempt, SubtaskGateway gateway) {
      subtasks[subtask] = gateway;
    }

    @Override
    public void handleEventFromOperator(int subtask, int attempt, OperatorEvent event) {
      rows.add(((RowEvent) event).row());
      subtasks[subtask].sendEvent(event);
    }

    @Override
    public void checkpointCoordinator(long checkpoint, CompletableFuture<byte[]> state) {
      String text = settings.keepsState() ? String.join("\n", rows) : "";
      state.complete(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void resetToCheckpoint(long checkpoint, byte[] state) {
      rows.clear();
      if (state != null) {
        new String(state, StandardCharsets.UTF_8).lines().forEach(rows::add);
      }
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) {
      try {
        store(settings.directory(), rows);
        rows.clear();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void start() {}

    @Override
    public void close() {}

    @Override
    public void subtaskReset(int subtask, long checkpoint) {}

    @Override
    public void executionAttemptFailed(int subtask, int attempt, Throwable reason) {}
  }
}
