package io.sinkproof.flink;

import io.sinkproof.files.CurrentOperator;
import io.sinkproof.jvm.Memory;
import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.runtime.checkpoint.CheckpointException;
import org.apache.flink.runtime.checkpoint.CheckpointFailureReason;
import org.apache.flink.runtime.checkpoint.CheckpointMetaData;
import org.apache.flink.runtime.checkpoint.CheckpointMetricsBuilder;
import org.apache.flink.runtime.checkpoint.channel.ChannelStateWriter;
import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.runtime.io.network.api.CancelCheckpointMarker;
import org.apache.flink.runtime.io.network.api.CheckpointBarrier;
import org.apache.flink.runtime.io.network.api.StopMode;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.AbstractUdfStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.io.DataInputStatus;
import org.apache.flink.streaming.runtime.io.RecordProcessorUtils;
import org.apache.flink.streaming.runtime.io.StreamInputProcessor;
import org.apache.flink.streaming.runtime.streamrecord.StreamElement;
import org.apache.flink.streaming.runtime.streamrecord.StreamElementSerializer;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.apache.flink.util.function.RunnableWithException;
import org.apache.flink.util.function.ThrowingConsumer;

/** Flink's own task, with its chain, mailbox, timers and snapshots. Its input is a {@link Gate}. */
final class DrivenTask extends StreamTask<Object, OneInputStreamOperator<Object, Object>> {
  /** The first byte of a watermark in the format of StreamElementSerializer. */
  static final byte WATERMARK_TAG = 2;

  private static final String SINK_OPERATORS = "org.apache.flink.streaming.runtime.operators.sink";
  private static final int NAME_MAX = 100;

  private final Execution execution;
  private final Gate gate;
  private ThrowingConsumer<StreamRecord<Object>, Exception> firstOperator;
  private StreamElementSerializer<Object> serializer;
  private SortedInput sorted;
  private boolean hasEnded;
  private long watermark = Long.MIN_VALUE;

  DrivenTask(Environment environment, Execution execution) throws Exception {
    super(environment);
    this.execution = execution;
    gate = execution.gate;
  }

  static boolean isWatermark(Object item) {
    return item instanceof byte[] bytes && bytes[0] == WATERMARK_TAG;
  }

  /** Passes a record to the first operator. Call it on the task's thread. */
  void process(StreamRecord<Object> record) throws Exception {
    firstOperator.accept(record);
  }

  /** Like {@link #process}, for a watermark. */
  void advance(long time) throws Exception {
    if (time > watermark) {
      watermark = time;
      mainOperator.processWatermark(new Watermark(time));
    }
  }

  @Override
  protected void init() {
    if (execution.hasChannels()) {
      ClassLoader loader = getUserCodeClassLoader();
      var input = (StreamConfig.NetworkInputConfig) configuration.getInputs(loader)[0];
      @SuppressWarnings("unchecked") // It is that of the first operator's input.
      var type = (TypeSerializer<Object>) input.getTypeSerializer();
      serializer = new StreamElementSerializer<>(type);
      sorted = StreamConfig.requiresSorting(input) ? new SortedInput(configuration, loader) : null;
    }
    firstOperator = RecordProcessorUtils.getRecordProcessor(mainOperator);
    List<CurrentOperator.Named> chain = new ArrayList<>();
    for (var wrapper : operatorChain.getAllOperators()) {
      var operator = wrapper.getStreamOperator();
      execution.committables.watch(operator);
      Memory.watch(
          operator instanceof AbstractUdfStreamOperator<?, ?> it ? it.getUserFunction() : operator);
      chain.add(new CurrentOperator.Named(operator.getClass(), shownName(operator)));
    }
    CurrentOperator.enter(chain, execution.index, execution.isFurtherSubtask());
    inputProcessor = new Input();
  }

  /** The first operator and those of a Sink V2 are already shown as writer and committer. */
  private String shownName(Object operator) {
    if (operator == mainOperator && !execution.hasChannels()
        || operator.getClass().getPackageName().equals(SINK_OPERATORS)) {
      return "";
    }
    String name =
        operator instanceof AbstractStreamOperator<?> usual
            ? Translator.plainName(usual.getOperatorConfig().getOperatorName())
            : operator.getClass().getSimpleName();
    return name.length() > NAME_MAX ? name.substring(0, NAME_MAX) + "..." : name;
  }

  private DataInputStatus deliver(Object item, Gate.Channel channel) throws Exception {
    if (item instanceof RunnableWithException action) {
      action.run();
    } else if (item instanceof byte[] bytes) {
      take(serializer.deserialize(new DataInputDeserializer(bytes)), channel);
    } else if (item == Gate.Event.EMITTED) {
      delay(channel, execution.reporter.askDelay());
    } else if (item instanceof CheckpointBarrier barrier) {
      checkpoint(barrier);
    } else if (item instanceof CancelCheckpointMarker marker) {
      abortCheckpointOnBarrier(
          marker.getCheckpointId(),
          new CheckpointException(
              CheckpointFailureReason.CHECKPOINT_DECLINED_ON_CANCELLATION_BARRIER));
    } else if (item instanceof StopMode mode) {
      return end(mode);
    } else if (item == Gate.Event.END_OF_PARTITION) {
      return DataInputStatus.END_OF_INPUT;
    } else {
      throw new Refusal("an operator sent the event " + item + ", which is not supported");
    }
    return DataInputStatus.MORE_AVAILABLE;
  }

  private void take(StreamElement element, Gate.Channel channel) throws Exception {
    if (hasEnded) {
      return; // Like Flink's FinishedDataOutput. It hits what follows the final checkpoint.
    }
    if (element.isRecord() && sorted != null) {
      sorted.add(element.asRecord());
    } else if (element.isRecord()) {
      process(element.asRecord());
    } else if (element.isWatermark() && sorted == null) {
      advance(gate.advance(channel, element.asWatermark().getTimestamp()));
    }
  }

  private void delay(Gate.Channel channel, long millis) {
    if (millis == 0) {
      channel.arrive();
    } else {
      long due = systemTimerService.getCurrentProcessingTime() + millis;
      systemTimerService.registerTimer(due, time -> channel.arrive());
    }
  }

  private DataInputStatus end(StopMode mode) throws Exception {
    if (mode == StopMode.NO_DRAIN) {
      return DataInputStatus.STOPPED;
    }
    if (sorted != null) {
      for (StreamRecord<Object> record : sorted.all()) {
        process(record);
      }
      advance(Long.MAX_VALUE);
    }
    operatorChain.endInput(1);
    hasEnded = true;
    gate.run(() -> execution.ended.complete(null));
    return DataInputStatus.END_OF_DATA;
  }

  private void checkpoint(CheckpointBarrier barrier) throws Exception {
    triggerCheckpointOnBarrier(
        new CheckpointMetaData(barrier.getId(), barrier.getTimestamp()),
        barrier.getCheckpointOptions(),
        new CheckpointMetricsBuilder()
            .setAlignmentDurationNanos(0)
            .setBytesProcessedDuringAlignment(0));
  }

  private final class Input implements StreamInputProcessor {
    @Override
    public DataInputStatus processInput() throws Exception {
      Gate.Delivery next = gate.poll();
      return next == null
          ? DataInputStatus.NOTHING_AVAILABLE
          : deliver(next.item(), next.channel());
    }

    @Override
    public CompletableFuture<Void> prepareSnapshot(ChannelStateWriter writer, long checkpoint) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<?> getAvailableFuture() {
      return gate.available();
    }

    @Override
    public void close() {}
  }
}
