package io.sinkproof.conformance;

import java.util.function.Consumer;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.operators.coordination.OperatorEvent;
import org.apache.flink.runtime.operators.coordination.OperatorEventGateway;
import org.apache.flink.runtime.operators.coordination.OperatorEventHandler;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.BoundedOneInput;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/** Logs its calls and passes its records on. */
@SuppressWarnings("serial") // It is created by its factory.
final class RecordingOperator extends AbstractStreamOperator<String>
    implements OneInputStreamOperator<String, String>, BoundedOneInput, OperatorEventHandler {
  enum Role {
    /** Sends each record through its coordinator. */
    ECHO,
    /** Counts the records of each key. */
    KEYED,
    /** Follows the committer, whose output races with its own notifications. */
    AFTER
  }

  static class Factory extends AbstractStreamOperatorFactory<String>
      implements OneInputStreamOperatorFactory<String, String> {
    private final Role role;

    Factory(Role role) {
      this.role = role;
    }

    @Override
    @SuppressWarnings("unchecked") // Flink asks for the class that the next method names.
    public <T extends StreamOperator<String>> T createStreamOperator(
        StreamOperatorParameters<String> parameters) {
      return (T) new RecordingOperator(role, parameters);
    }

    @Override
    public Class<RecordingOperator> getStreamOperatorClass(ClassLoader loader) {
      return RecordingOperator.class;
    }
  }

  private record Echoed(String value, long timestamp) implements OperatorEvent {}

  private final Role role;
  private final Consumer<String> log;
  private OperatorEventGateway coordinator;

  private RecordingOperator(Role role, StreamOperatorParameters<String> parameters) {
    this.role = role;
    setProcessingTimeService(parameters.getProcessingTimeService());
    setup(parameters.getContainingTask(), parameters.getStreamConfig(), parameters.getOutput());
    log = Log.of(role.name(), getRuntimeContext().getTaskInfo());
    if (role == Role.ECHO) {
      OperatorID id = parameters.getStreamConfig().getOperatorID();
      coordinator = parameters.getOperatorEventDispatcher().getOperatorEventGateway(id);
      parameters.getOperatorEventDispatcher().registerEventHandler(id, this);
    }
  }

  @Override
  public void initializeState(StateInitializationContext context) {
    log.accept("initializeState " + context.getRestoredCheckpointId());
  }

  @Override
  public void processElement(StreamRecord<String> record) throws Exception {
    log.accept("processElement " + record.getValue() + " at " + record.getTimestamp());
    if (role == Role.ECHO) {
      coordinator.sendEventToCoordinator(new Echoed(record.getValue(), record.getTimestamp()));
    } else if (role == Role.KEYED) {
      var count = getPartitionedState(new ValueStateDescriptor<>("count", Integer.class));
      count.update(count.value() == null ? 1 : count.value() + 1);
      log.accept("state of " + getCurrentKey() + " is " + count.value());
      output.collect(record);
    }
  }

  @Override
  public void handleOperatorEvent(OperatorEvent event) {
    log.accept("handleOperatorEvent " + event);
    output.collect(new StreamRecord<>(((Echoed) event).value(), ((Echoed) event).timestamp()));
  }

  @Override
  public void processWatermark(Watermark watermark) throws Exception {
    log.accept("processWatermark " + watermark.getTimestamp());
    super.processWatermark(watermark);
  }

  @Override
  public void snapshotState(StateSnapshotContext context) {
    log.accept("snapshotState " + context.getCheckpointId());
  }

  @Override
  public void notifyCheckpointComplete(long checkpoint) {
    if (role != Role.AFTER) {
      log.accept("notify " + checkpoint);
    }
  }

  @Override
  public void endInput() {
    log.accept("endInput");
  }

  @Override
  public void finish() {
    log.accept("finish");
  }

  @Override
  public void close() throws Exception {
    log.accept("close");
    super.close();
  }
}
