package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.sinkproof.jvm.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.CheckpointOptions;
import org.apache.flink.runtime.io.network.api.CheckpointBarrier;
import org.apache.flink.runtime.io.network.api.StopMode;
import org.junit.jupiter.api.Test;

class GateTest {
  private Gate gate;
  private Gate.Channel left;
  private Gate.Channel right;

  private void open(boolean aligns) {
    gate = new Gate(new Deployment(new Command(Map.of("aligns", aligns)), null));
    left = gate.addChannel();
    right = gate.addChannel();
  }

  private static CheckpointBarrier barrier(long id) {
    return new CheckpointBarrier(id, 0, CheckpointOptions.forCheckpointWithDefaultLocation());
  }

  /** Returns what the task can get now, with barriers as their numbers. */
  private String read() {
    List<Object> items = new ArrayList<>();
    for (Gate.Delivery next = gate.poll(); next != null; next = gate.poll()) {
      if (next.item() == Gate.Event.EMITTED) {
        next.channel().arrive();
      } else {
        items.add(next.item() instanceof CheckpointBarrier it ? it.getId() : next.item());
      }
    }
    return items.toString();
  }

  @Test
  void onlyAlignmentHoldsBackWhatFollowsABarrier() {
    for (boolean aligns : new boolean[] {true, false}) {
      open(aligns);
      List.of(barrier(1), "after").forEach(left::send);
      List.of("before", barrier(1)).forEach(right::send);
      assertEquals(aligns ? "[before, 1, after]" : "[after, before, 1]", read());
    }
  }

  @Test
  void aLaterBarrierEndsTheAlignment() {
    open(true);
    List.of(barrier(1), "a", barrier(2)).forEach(left::send);
    assertEquals("[]", read());
    List.of(barrier(2), "b").forEach(right::send);
    assertEquals("[a, 2, b]", read());
  }

  @Test
  void aDelayedChannelIsOvertakenAndKeepsTheTaskBusy() {
    open(true);
    left.send("first");
    right.send("second");
    assertEquals(Gate.Event.EMITTED, gate.poll().item());
    assertEquals("[second]", read());
    assertEquals(false, gate.isIdle());
    left.arrive();
    assertEquals("[first]", read());
    assertEquals(true, gate.isIdle());
  }

  @Test
  void theInputIsDrainedOnlyIfEveryChannelIs() {
    open(true);
    left.send(StopMode.NO_DRAIN);
    assertEquals("[]", read());
    right.send(StopMode.DRAIN);
    assertEquals("[NO_DRAIN]", read());
  }
}
