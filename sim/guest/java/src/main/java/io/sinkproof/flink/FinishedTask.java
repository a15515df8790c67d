package io.sinkproof.flink;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.flink.runtime.io.network.api.CheckpointBarrier;
import org.apache.flink.runtime.io.network.api.StopMode;

/**
 * Stands in for a task without inputs whose operators have finished, in this attempt or before the
 * restored checkpoint. Like Flink's FinishedOperatorChain, it only passes events on.
 */
record FinishedTask(Slot slot, Execution execution) {
  /** A task that is restored as finished ends its outputs at once. */
  void endOutputs() {
    ByteBuffer watermark = ByteBuffer.allocate(1 + Long.BYTES);
    send(watermark.put(DrivenTask.WATERMARK_TAG).putLong(Long.MAX_VALUE).array());
    send(StopMode.DRAIN);
  }

  /** Flink triggers the checkpoint at the tasks behind a finished one, which comes to the same. */
  void checkpoint(CheckpointBarrier barrier) {
    send(barrier);
    slot.deployment.snapshots.get(barrier.getId()).addFinished(execution.vertex, execution.index);
    execution.acknowledge(barrier.getId(), null);
  }

  private void send(Object item) {
    if (slot.reporter.isConnected()) {
      execution.vertex.getProducedDataSets().stream()
          .map(output -> slot.deployment.output(output.getConsumers().get(0), execution.index))
          .flatMap(List::stream)
          .forEach(channel -> channel.send(item));
    }
  }
}
