package io.sinkproof.conformance;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.streaming.api.operators.CoordinatedOperatorFactory;

/**
 * Logs its events, snapshots and notifications, and sends each event back. It does not log
 * failovers, since the host creates it again where Flink would reset some subtasks.
 */
final class RecordingCoordinator implements OperatorCoordinator {
  /** Makes the operator that has this coordinator. */
  static final class Echo extends RecordingOperator.Factory
      implements CoordinatedOperatorFactory<String> {
    private static final long serialVersionUID = 1;

    Echo() {
      super(RecordingOperator.Role.ECHO);
    }

    @Override
    public Provider getCoordinatorProvider(String name, OperatorID id) {
      return new Maker(id);
    }
  }

  private record Maker(OperatorID getOperatorId) implements Provider {
    @Override
    public OperatorCoordinator create(Context context) {
      return new RecordingCoordinator();
    }
  }

  private final Map<Integer, SubtaskGateway> subtasks = new HashMap<>();

  @Override
  public void executionAttemptReady(int subtask, int attempt, SubtaskGateway gateway) {
    subtasks.put(subtask, gateway);
  }

  @Override
  public void handleEventFromOperator(int subtask, int attempt, OperatorEvent event) {
    Log.add("coordinator", event + " from " + subtask + " in attempt " + attempt);
    subtasks.get(subtask).sendEvent(event);
  }

  @Override
  public void checkpointCoordinator(long checkpoint, CompletableFuture<byte[]> state) {
    Log.add("coordinator", "checkpointCoordinator " + checkpoint);
    state.complete(new byte[0]);
  }

  @Override
  public void notifyCheckpointComplete(long checkpoint) {
    Log.add("coordinator", "notify " + checkpoint);
  }

  @Override
  public void resetToCheckpoint(long checkpoint, byte[] state) {}

  @Override
  public void start() {}

  @Override
  public void close() {}

  @Override
  public void subtaskReset(int subtask, long checkpoint) {}

  @Override
  public void executionAttemptFailed(int subtask, int attempt, Throwable reason) {}
}
