package io.sinkproof.conformance;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.OperatorCoordinator;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.streaming.api.operators.CoordinatedOperatorFactory;

/**
 * Logs its calls, and sends each event back. Those about a subtask have an order only among
 * themselves. It fails the job for a record with the prefix {@link #FATAL}.
 */
final class RecordingCoordinator implements OperatorCoordinator {
  static final String FATAL = "fatal";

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
      return new RecordingCoordinator(context);
    }
  }

  private final Map<Integer, SubtaskGateway> subtasks = new HashMap<>();
  private final Context context;

  private RecordingCoordinator(Context context) {
    this.context = context;
  }

  @Override
  public void executionAttemptReady(int subtask, int attempt, SubtaskGateway gateway) {
    Log.add("coordinator of " + subtask, "executionAttemptReady " + attempt);
    subtasks.put(subtask, gateway);
  }

  @Override
  public void handleEventFromOperator(int subtask, int attempt, OperatorEvent event) {
    Log.add("coordinator", event + " from " + subtask + " in attempt " + attempt);
    if (event.toString().contains(FATAL)) {
      context.failJob(new IllegalStateException(FATAL));
    } else {
      subtasks.get(subtask).sendEvent(event);
    }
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
  public void resetToCheckpoint(long checkpoint, byte[] state) {
    String call = "resetToCheckpoint " + checkpoint + (state == null ? " without state" : "");
    Log.add("coordinator", call);
    subtasks.keySet().forEach(subtask -> Log.add("coordinator of " + subtask, call));
  }

  @Override
  public void start() {
    Log.add("coordinator", "start");
  }

  @Override
  public void close() {}

  @Override
  public void subtaskReset(int subtask, long checkpoint) {
    Log.add("coordinator of " + subtask, "subtaskReset " + checkpoint);
  }

  @Override
  public void executionAttemptFailed(int subtask, int attempt, Throwable reason) {
    Log.add("coordinator of " + subtask, "executionAttemptFailed " + attempt);
  }
}
