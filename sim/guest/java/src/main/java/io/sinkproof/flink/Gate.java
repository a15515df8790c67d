package io.sinkproof.flink;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.runtime.io.network.api.CancelCheckpointMarker;
import org.apache.flink.runtime.io.network.api.CheckpointBarrier;
import org.apache.flink.runtime.io.network.api.StopMode;
import org.apache.flink.util.function.RunnableWithException;

/**
 * The input of one task. It aligns barriers and the end of data. Of the items that have arrived, it
 * delivers the one that was sent first. sinkproof decides when they arrive.
 */
final class Gate {
  /** What a task gets besides elements, barriers and the {@link StopMode} of the end of data. */
  enum Event {
    /** The channel has new items. They wait for {@link Channel#arrive}. */
    EMITTED,
    END_OF_PARTITION
  }

  /** Something for the task to process, and the channel that it came from. */
  record Delivery(Object item, Channel channel) {}

  private record Sent(long number, Object item) {}

  /** From one producer. */
  final class Channel {
    private final Queue<Sent> items = new ArrayDeque<>();
    private final List<Object> partition = new ArrayList<>();
    private long announced;
    private boolean isDelayed;
    private long barrier;
    private long watermark = Long.MIN_VALUE;

    void send(Object item) {
      change(
          () -> {
            items.add(new Sent(++sentCount, item));
            if (deployment.isBatch) {
              partition.add(item);
            }
          });
    }

    void arrive() {
      change(() -> isDelayed = false);
    }

    /** Returns all that was sent in batch mode, which outlives the consumer's attempt. */
    List<Object> partition() {
      return partition;
    }

    private boolean isReadable() {
      boolean isBlocked = deployment.aligns && barrier == highestBarrier && barrier > passedBarrier;
      return !items.isEmpty() && !isDelayed && !isBlocked;
    }

    private void change(Runnable change) {
      CompletableFuture<Void> waiting;
      synchronized (deployment) {
        change.run();
        if (!isReadable()) {
          return;
        }
        isWaiting = false;
        waiting = available;
      }
      waiting.complete(null);
    }
  }

  private final Deployment deployment;
  private final List<Channel> channels = new ArrayList<>();
  private final Set<Long> canceled = new HashSet<>();

  /** From the task's slot. It has no delay, and takes no part in alignment. */
  private final Channel direct = new Channel();

  private CompletableFuture<Void> available = CompletableFuture.completedFuture(null);
  private long sentCount;
  private long highestBarrier;
  private long passedBarrier;
  private int endedCount;
  private StopMode stopMode = StopMode.DRAIN;
  private boolean isWaiting = true;

  Gate(Deployment deployment) {
    this.deployment = deployment;
  }

  Channel addChannel() {
    Channel channel = new Channel();
    channels.add(channel);
    return channel;
  }

  /** Passes an item to the task without alignment. */
  void give(Object item) {
    direct.send(item);
  }

  /** Has the task run an action after the items that it was given before. */
  void run(RunnableWithException action) {
    give(action);
  }

  /** Returns the next item, or null if the task has to wait for {@link #available}. */
  Delivery poll() {
    synchronized (deployment) {
      for (Channel channel = oldest(); channel != null; channel = oldest()) {
        if (channel == direct) {
          return new Delivery(channel.items.remove().item(), channel);
        }
        Sent head = channel.items.element();
        if (head.number() > channel.announced && !DrivenTask.isWatermark(head.item())) {
          channel.announced = sentCount;
          channel.isDelayed = true;
          return new Delivery(Event.EMITTED, channel);
        }
        Object item = aligned(channel, channel.items.remove().item());
        if (item != null) {
          return new Delivery(item, channel);
        }
      }
      isWaiting = true;
      available = available.isDone() ? new CompletableFuture<>() : available;
    }
    deployment.noteIdle();
    return null;
  }

  CompletableFuture<Void> available() {
    synchronized (deployment) {
      return available;
    }
  }

  /** Returns whether the task has processed all that it can. The caller holds the lock. */
  boolean isIdle() {
    return isWaiting && channels.stream().noneMatch(channel -> channel.isDelayed);
  }

  /** Its task has finished, and takes nothing more. */
  void close() {
    synchronized (deployment) {
      isWaiting = true;
    }
    deployment.noteIdle();
  }

  /** Notes a channel's watermark, and returns the least of all channels. */
  long advance(Channel channel, long watermark) {
    channel.watermark = Math.max(channel.watermark, watermark);
    return channels.stream().mapToLong(each -> each.watermark).min().orElseThrow();
  }

  private Channel oldest() {
    Channel oldest = direct.items.isEmpty() ? null : direct;
    for (Channel each : channels) {
      if (each.isReadable()
          && (oldest == null || each.items.element().number() < oldest.items.element().number())) {
        oldest = each;
      }
    }
    return oldest;
  }

  /** Returns what the task gets for an item, or null if other channels have yet to bring it. */
  private Object aligned(Channel channel, Object item) {
    if (item instanceof StopMode mode) {
      stopMode = mode == StopMode.NO_DRAIN ? mode : stopMode;
      return ++endedCount == channels.size() ? stopMode : null;
    } else if (item instanceof CancelCheckpointMarker marker) {
      canceled.add(marker.getCheckpointId());
      return passes(channel, marker.getCheckpointId()) ? marker : null;
    } else if (item instanceof CheckpointBarrier barrier) {
      long id = barrier.getId();
      Object result = canceled.contains(id) ? new CancelCheckpointMarker(id) : barrier;
      return passes(channel, id) ? result : null;
    }
    return item;
  }

  /** A channel that skips a barrier ends its alignment, as in Flink's barrier handlers. */
  private boolean passes(Channel channel, long barrier) {
    channel.barrier = barrier;
    highestBarrier = Math.max(highestBarrier, barrier);
    boolean isOvertaken = deployment.aligns && barrier < highestBarrier;
    if (isOvertaken || channels.stream().anyMatch(each -> each.barrier < barrier)) {
      return false;
    }
    passedBarrier = barrier;
    return true;
  }
}
