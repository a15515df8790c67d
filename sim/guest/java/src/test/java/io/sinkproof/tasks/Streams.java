package io.sinkproof.tasks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.AsyncDataStream;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.streaming.api.functions.async.AsyncFunction;
import org.apache.flink.streaming.api.functions.async.ResultFuture;
import org.apache.flink.util.Collector;

/** Operators that are no Sink V2. */
public final class Streams {
  private Streams() {}

  /** Correct. An async operator and a keyed one hold rows in their state on the way. */
  public static class Pipeline extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      AsyncDataStream.unorderedWait(rows, new Delay(), 1, TimeUnit.DAYS, 3)
          .keyBy(row -> Math.floorMod(row.hashCode(), 5))
          .process(new HoldLast())
          .rebalance()
          .flatMap(new TwoPhase(directory));
    }
  }

  /** Wrong: it needs a notification for every checkpoint. */
  public static class ExpectsEveryNotification extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.flatMap(new OnlyNotified(directory));
    }
  }

  /** Wrong after a scale-down or a lost notification, which leave a subtask several files. */
  public static class RecoversOneFile extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.rebalance().flatMap(new OnlyFirst(directory));
    }
  }

  /** Not supported. */
  public static class WithSecondSource extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      var others = rows.getExecutionEnvironment().fromSequence(1, 2).name("numbers");
      rows.union(others.map(Object::toString)).flatMap(new TwoPhase(directory));
    }
  }

  private static final class OnlyNotified extends TwoPhase {
    private static final long serialVersionUID = 1;

    OnlyNotified(Path directory) {
      super(directory);
    }

    @Override
    Map<Long, String> due(TreeMap<Long, String> files, long checkpoint) {
      return files.subMap(checkpoint, true, checkpoint, true);
    }
  }

  private static final class OnlyFirst extends TwoPhase {
    private static final long serialVersionUID = 1;

    OnlyFirst(Path directory) {
      super(directory);
    }

    @Override
    void recover(List<String> names) throws IOException {
      super.recover(names.stream().limit(1).toList());
    }
  }

  private static final class Delay implements AsyncFunction<String, String> {
    private static final long serialVersionUID = 1;

    @Override
    public void asyncInvoke(String row, ResultFuture<String> result) {
      long delay = Math.floorMod(row.hashCode(), 900);
      CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(() -> result.complete(List.of(row)));
    }
  }

  /** Keeps the last row of each key until the next one, a timer, or the final watermark. */
  private static final class HoldLast extends KeyedProcessFunction<Integer, String, String> {
    private static final long serialVersionUID = 1;

    @Override
    public void processElement(String row, Context context, Collector<String> output)
        throws IOException {
      release(output);
      last().update(row);
      context.timerService().registerEventTimeTimer(Long.MAX_VALUE);
      long now = context.timerService().currentProcessingTime();
      context.timerService().registerProcessingTimeTimer(now + 2000);
    }

    @Override
    public void onTimer(long time, OnTimerContext context, Collector<String> output)
        throws IOException {
      release(output);
    }

    private void release(Collector<String> output) throws IOException {
      if (last().value() != null) {
        output.collect(last().value());
        last().clear();
      }
    }

    private ValueState<String> last() {
      return getRuntimeContext().getState(new ValueStateDescriptor<>("last", String.class));
    }
  }
}
