package io.sinkproof.tasks;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.BasePathBucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;

/** Sinks that fail only in a job that is built again, or that has two of them. */
public final class Redeployed {
  private Redeployed() {}

  /** Wrong: a job that is submitted again has no operator for its state. */
  public static class RandomUid extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.flatMap(new TwoPhase(directory)).uid("store-" + UUID.randomUUID());
    }
  }

  /** Wrong: a job can have only one instance of it. */
  public static class OnePerProcess implements SinkUnderTest<String> {
    @Override
    public Contract contract() {
      return OnFiles.contractFor(Guarantee.AT_LEAST_ONCE);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return new Registered(OnFiles.mount(setup));
    }

    @Override
    public Sink<String> secondSink(Setup setup) {
      return new Registered(new Path(OnFiles.mount(setup).getParent(), "invoices"));
    }

    @Override
    public String record(Row row) {
      return row.json();
    }
  }

  /** Correct: each instance has a directory of its own. */
  public static class TwoDirectories implements SinkUnderTest<String> {
    @Override
    public Contract contract() {
      return OnFiles.contractFor(Guarantee.EXACTLY_ONCE).secondDestination("invoices");
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return sinkTo(OnFiles.mount(setup));
    }

    @Override
    public Sink<String> secondSink(Setup setup) {
      return sinkTo(new Path(OnFiles.mount(setup).getParent(), "invoices"));
    }

    Sink<String> sinkTo(Path directory) {
      return FileSink.forRowFormat(directory, new SimpleStringEncoder<String>())
          .withBucketAssigner(new BasePathBucketAssigner<>())
          .withRollingPolicy(OnCheckpointRollingPolicy.build())
          .build();
    }

    @Override
    public String record(Row row) {
      return row.json();
    }
  }

  /** Wrong: the instances of a subtask share a static buffer, so one stores the other's rows. */
  public static class SharesRows extends TwoDirectories {
    @Override
    public Contract contract() {
      return OnFiles.contractFor(Guarantee.AT_LEAST_ONCE).secondDestination("invoices");
    }

    @Override
    Sink<String> sinkTo(Path directory) {
      return new Sharing(directory);
    }
  }

  private record Sharing(Path directory) implements Sink<String> {
    private static final Map<Path, List<String>> BY_MOUNT = new ConcurrentHashMap<>();

    @Override
    public SinkWriter<String> createWriter(WriterInitContext init) {
      var rows = BY_MOUNT.computeIfAbsent(directory.getParent(), mount -> new ArrayList<>());
      return new SinkWriter<>() {
        @Override
        public void write(String row, Context context) {
          rows.add(row);
        }

        @Override
        public void flush(boolean isEndOfInput) throws IOException {
          List<String> taken = List.copyOf(rows);
          rows.clear();
          OnFiles.store(directory, taken);
        }

        @Override
        public void close() {
          BY_MOUNT.remove(directory.getParent());
        }
      };
    }
  }

  private record Registered(Path directory) implements Sink<String> {
    private static final Set<String> WRITERS = ConcurrentHashMap.newKeySet();

    @Override
    public SinkWriter<String> createWriter(WriterInitContext init) {
      var task = init.getTaskInfo();
      String name = task.getIndexOfThisSubtask() + "/" + task.getAttemptNumber();
      if (!WRITERS.add(name)) {
        throw new IllegalStateException("writer " + name + " is registered already");
      }
      List<String> rows = new ArrayList<>();
      return new SinkWriter<>() {
        @Override
        public void write(String row, Context context) {
          rows.add(row);
        }

        @Override
        public void flush(boolean isEndOfInput) throws IOException {
          OnFiles.store(directory, rows);
          rows.clear();
        }

        @Override
        public void close() {
          WRITERS.remove(name);
        }
      };
    }
  }
}
