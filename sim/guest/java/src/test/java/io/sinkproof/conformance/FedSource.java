package io.sinkproof.conformance;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.core.io.InputStatus;

/** Emits what the test gives to each subtask. Of its superclass it needs only the enumerator. */
final class FedSource extends NumberSequenceSource {
  /** Ends the input of a subtask. */
  static final Consumer<ReaderOutput<Object>> END = output -> {};

  private static final long serialVersionUID = 1;
  private static final Map<Integer, Feed> FEEDS = new ConcurrentHashMap<>();

  private FedSource() {
    super(0, 100);
  }

  @SuppressWarnings("unchecked") // Its readers emit only the test's texts.
  static Source<String, ?, ?> create() {
    return (Source<String, ?, ?>) (Source<?, ?, ?>) new FedSource();
  }

  static void give(int subtask, Consumer<ReaderOutput<Object>> step) {
    FEEDS.computeIfAbsent(subtask, key -> new Feed()).add(step);
  }

  @Override
  public SourceReader<Long, NumberSequenceSplit> createReader(SourceReaderContext context) {
    return FEEDS.computeIfAbsent(context.getIndexOfSubtask(), key -> new Feed());
  }

  private static final class Feed implements SourceReader<Long, NumberSequenceSplit> {
    private final Queue<Consumer<ReaderOutput<Object>>> steps = new ArrayDeque<>();
    private CompletableFuture<Void> available = new CompletableFuture<>();

    synchronized void add(Consumer<ReaderOutput<Object>> step) {
      steps.add(step);
      available.complete(null);
    }

    @Override
    @SuppressWarnings("unchecked") // See create.
    public synchronized InputStatus pollNext(ReaderOutput<Long> output) {
      Consumer<ReaderOutput<Object>> step = steps.poll();
      if (step == null) {
        available = available.isDone() ? new CompletableFuture<>() : available;
        return InputStatus.NOTHING_AVAILABLE;
      }
      step.accept((ReaderOutput<Object>) (ReaderOutput<?>) output);
      return step == END ? InputStatus.END_OF_INPUT : InputStatus.MORE_AVAILABLE;
    }

    @Override
    public synchronized CompletableFuture<Void> isAvailable() {
      return available;
    }

    @Override
    public List<NumberSequenceSplit> snapshotState(long checkpoint) {
      return List.of();
    }

    @Override
    public void start() {}

    @Override
    public void addSplits(List<NumberSequenceSplit> splits) {}

    @Override
    public void notifyNoMoreSplits() {}

    @Override
    public synchronized void close() {
      available = new CompletableFuture<>();
    }
  }
}
