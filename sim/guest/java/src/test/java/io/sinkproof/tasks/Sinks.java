package io.sinkproof.tasks;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import io.sinkproof.files.FileSinkUnderTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.file.sink.compactor.ConcatFileCompactor;
import org.apache.flink.connector.file.sink.compactor.FileCompactStrategy;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessage;
import org.apache.flink.streaming.api.connector.sink2.CommittableSummary;
import org.apache.flink.streaming.api.connector.sink2.CommittableWithLineage;
import org.apache.flink.streaming.api.connector.sink2.SupportsPostCommitTopology;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreCommitTopology;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreWriteTopology;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Sinks that depend on how Flink's tasks treat records and committables. */
public final class Sinks {
  private Sinks() {}

  /** Wrong with object reuse: it keeps its input. */
  public static class KeepsInput extends Base {
    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new Buffering(OnFiles.mount(setup), Flaw.KEEPS_INPUT);
    }
  }

  /** Wrong for records without a timestamp. */
  public static class UnboxesTimestamp extends Base {
    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new Buffering(OnFiles.mount(setup), Flaw.UNBOXES_TIMESTAMP);
    }
  }

  /** Wrong: its first flush of a row hangs, while its committer has only been created. */
  public static class HangsInFlush extends Base {
    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new Buffering(OnFiles.mount(setup), Flaw.HANGS_IN_FLUSH);
    }
  }

  /** Wrong when the committer is chained: the writer goes on using a committable's list. */
  public static class SharesBuffer extends Base {
    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new Buffering(OnFiles.mount(setup), Flaw.SHARES_BUFFER);
    }
  }

  /** Wrong, even if no failure shows it: its rows are in no checkpoint before the last. */
  public static class PreparesAtEnd extends Base {
    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new Buffering(OnFiles.mount(setup), Flaw.PREPARES_AT_END);
    }
  }

  /** Wrong: it files each committable under the next checkpoint, so the last ones stay pending. */
  public static class CommitsLate extends Base {
    @Override
    public Contract contract() {
      return OnFiles.contractFor(Guarantee.EXACTLY_ONCE);
    }

    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new Postponing(OnFiles.mount(setup));
    }
  }

  /**
   * It has a pre-write topology, and stores its rows in a post-commit topology. That is wrong only
   * if the input of a streaming job ends: a task drops what it gets after the end of its input.
   */
  public static class WithTopologies extends Base {
    @Override
    public Sink<StringBuilder> sink(Setup setup) {
      return new StoresAfterCommit(OnFiles.mount(setup));
    }
  }

  /** Correct. */
  public static class Files extends FileSinkUnderTest {
    @Override
    protected void configure(FileSink.DefaultRowFormatBuilder<String> builder) {}
  }

  /** Its contract names another directory than the one that it writes to. */
  public static class WritesElsewhere extends Files {
    @Override
    public Contract contract() {
      return new Contract(Service.FILES, Guarantee.EXACTLY_ONCE, "invoices", "id");
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return FileSink.forRowFormat(OnFiles.mount(setup), new SimpleStringEncoder<String>()).build();
    }
  }

  /** Wrong: it can lose the files that its compactor restores. */
  public static class Compacts extends FileSinkUnderTest {
    @Override
    protected void configure(FileSink.DefaultRowFormatBuilder<String> builder) {
      var strategy = FileCompactStrategy.Builder.newBuilder().enableCompactionOnCheckpoint(1);
      builder.enableCompact(strategy.build(), new ConcatFileCompactor());
    }
  }

  private abstract static class Base implements SinkUnderTest<StringBuilder> {
    @Override
    public Contract contract() {
      return OnFiles.contractFor(Guarantee.AT_LEAST_ONCE);
    }

    @Override
    public StringBuilder record(Row row) {
      return new StringBuilder(row.json());
    }
  }

  private enum Flaw {
    NONE,
    HANGS_IN_FLUSH,
    KEEPS_INPUT,
    PREPARES_AT_END,
    UNBOXES_TIMESTAMP,
    SHARES_BUFFER
  }

  /** A committable is a list of rows. */
  private static class Buffering
      implements Sink<StringBuilder>, SupportsCommitter<List<CharSequence>> {
    private static final long serialVersionUID = 1;

    final Path directory;
    private final Flaw flaw;

    Buffering(Path directory, Flaw flaw) {
      this.directory = directory;
      this.flaw = flaw;
    }

    void commitRows(List<CharSequence> rows) throws IOException {
      OnFiles.store(directory, rows);
    }

    @Override
    public SinkWriter<StringBuilder> createWriter(WriterInitContext context) {
      return new Writer(flaw);
    }

    @Override
    public Committer<List<CharSequence>> createCommitter(CommitterInitContext context) {
      return new Committer<>() {
        @Override
        public void commit(Collection<CommitRequest<List<CharSequence>>> requests)
            throws IOException {
          for (CommitRequest<List<CharSequence>> request : requests) {
            commitRows(request.getCommittable());
          }
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public SimpleVersionedSerializer<List<CharSequence>> getCommittableSerializer() {
      return new Lines();
    }
  }

  private static final class Postponing extends Buffering
      implements SupportsPreCommitTopology<List<CharSequence>, List<CharSequence>> {
    private static final long serialVersionUID = 1;

    Postponing(Path directory) {
      super(directory, Flaw.NONE);
    }

    @Override
    public DataStream<CommittableMessage<List<CharSequence>>> addPreCommitTopology(
        DataStream<CommittableMessage<List<CharSequence>>> results) {
      return results.map(Postponing::postpone, results.getType());
    }

    @Override
    public SimpleVersionedSerializer<List<CharSequence>> getWriteResultSerializer() {
      return new Lines();
    }

    @SuppressWarnings({"deprecation", "removal"}) // Their successors differ in Flink 1.20.
    private static <C> CommittableMessage<C> postpone(CommittableMessage<C> message) {
      long next = message.getCheckpointIdOrEOI() + 1;
      int subtask = message.getSubtaskId();
      if (message instanceof CommittableSummary<C> all) {
        int count = all.getNumberOfCommittables();
        return new CommittableSummary<>(subtask, all.getNumberOfSubtasks(), next, count, count, 0);
      }
      C committable = ((CommittableWithLineage<C>) message).getCommittable();
      return new CommittableWithLineage<>(committable, next, subtask);
    }
  }

  private static final class StoresAfterCommit extends Buffering
      implements SupportsPreWriteTopology<StringBuilder>,
          SupportsPostCommitTopology<List<CharSequence>> {
    private static final long serialVersionUID = 1;

    StoresAfterCommit(Path directory) {
      super(directory, Flaw.NONE);
    }

    @Override
    void commitRows(List<CharSequence> rows) {}

    @Override
    public DataStream<StringBuilder> addPreWriteTopology(DataStream<StringBuilder> rows) {
      return rows.keyBy(row -> row.toString());
    }

    @Override
    public void addPostCommitTopology(DataStream<CommittableMessage<List<CharSequence>>> done) {
      Path target = directory;
      done.global()
          .filter(
              message -> {
                if (message instanceof CommittableWithLineage<List<CharSequence>> rows) {
                  OnFiles.store(target, rows.getCommittable());
                }
                return false;
              })
          .uid("store")
          .setParallelism(1);
    }
  }

  private static final class Writer
      implements CommittingSinkWriter<StringBuilder, List<CharSequence>> {
    private final Flaw flaw;
    private final List<CharSequence> buffer = new ArrayList<>();
    private boolean isPrepared;
    private boolean hasEnded;

    Writer(Flaw flaw) {
      this.flaw = flaw;
    }

    @Override
    public void write(StringBuilder row, Context context) {
      if (isPrepared) {
        buffer.clear();
        isPrepared = false;
      }
      if (context.timestamp() != null && context.timestamp() <= context.currentWatermark()) {
        return; // As a window would. sinkproof's records are never late.
      }
      if (flaw != Flaw.UNBOXES_TIMESTAMP || context.timestamp() > 0) {
        buffer.add(flaw == Flaw.KEEPS_INPUT ? row : row.toString());
      }
    }

    @Override
    public void flush(boolean endOfInput) throws InterruptedException {
      if (flaw == Flaw.HANGS_IN_FLUSH && !buffer.isEmpty()) {
        new CountDownLatch(1).await();
      }
      hasEnded = endOfInput;
    }

    @Override
    public Collection<List<CharSequence>> prepareCommit() {
      if (isPrepared || buffer.isEmpty() || flaw == Flaw.PREPARES_AT_END && !hasEnded) {
        return List.of();
      }
      isPrepared = true;
      return List.of(flaw == Flaw.SHARES_BUFFER ? buffer : new ArrayList<>(buffer));
    }

    @Override
    public void close() {}
  }

  private static final class Lines implements SimpleVersionedSerializer<List<CharSequence>> {
    @Override
    public int getVersion() {
      return 1;
    }

    @Override
    public byte[] serialize(List<CharSequence> rows) {
      return String.join("\n", rows).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public List<CharSequence> deserialize(int version, byte[] bytes) {
      return List.of(new String(bytes, StandardCharsets.UTF_8).split("\n"));
    }
  }
}
