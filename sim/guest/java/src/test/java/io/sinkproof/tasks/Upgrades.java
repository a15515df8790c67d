package io.sinkproof.tasks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Releases of one job. Each is correct by itself, but few can follow an earlier one. */
public final class Upgrades {
  private Upgrades() {}

  /** The release that runs first. */
  public static class Old extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.flatMap(new TwoPhase(directory)).uid("store");
    }
  }

  /** Correct: the operator has moved, and kept its uid. */
  public static class AddsOperator extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.map(String::strip).rebalance().flatMap(new TwoPhase(directory)).uid("store");
    }
  }

  /** Flink refuses the old state. */
  public static class ChangesUid extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.flatMap(new TwoPhase(directory)).uid("files");
    }
  }

  /** It never publishes the files that the old release has staged. */
  public static class RenamesState extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.flatMap(new Renamed(directory)).uid("store");
    }
  }

  /** The release that runs before {@link MovesWithoutUid}. */
  public static class WithoutUid extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.flatMap(new TwoPhase(directory));
    }
  }

  /** Flink refuses the old state, since the operator's generated id has changed. */
  public static class MovesWithoutUid extends OnFiles {
    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.map(String::strip).flatMap(new TwoPhase(directory));
    }
  }

  /** A Sink V2 that stages files. Its subclasses are later releases. */
  public static class Staging implements SinkUnderTest<String> {
    @Override
    public Contract contract() {
      return OnFiles.contractFor(Guarantee.EXACTLY_ONCE);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return new StagingSink(OnFiles.mount(setup), 1);
    }

    @Override
    public String record(Row row) {
      return row.json();
    }
  }

  /** It cannot read the committables of {@link Staging}. */
  public static class ChangesFormat extends Staging {
    @Override
    public Sink<String> sink(Setup setup) {
      return new StagingSink(OnFiles.mount(setup), 2);
    }
  }

  /** It is at least once, and so has no operator for the state of the committer. */
  public static class DropsCommitter extends Redeployed.OnePerProcess {}

  private record StagingSink(Path directory, int version)
      implements Sink<String>, SupportsCommitter<String>, SimpleVersionedSerializer<String> {
    @Override
    public SinkWriter<String> createWriter(WriterInitContext init) {
      List<String> rows = new ArrayList<>();
      return new CommittingSinkWriter<String, String>() {
        @Override
        public void write(String row, Context context) {
          rows.add(row);
        }

        @Override
        public void flush(boolean isEndOfInput) {}

        @Override
        public Collection<String> prepareCommit() throws IOException {
          List<String> names = rows.isEmpty() ? List.of() : List.of(OnFiles.stage(directory, rows));
          rows.clear();
          return names;
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public Committer<String> createCommitter(CommitterInitContext init) {
      return new Committer<>() {
        @Override
        public void commit(Collection<CommitRequest<String>> requests) throws IOException {
          for (CommitRequest<String> request : requests) {
            OnFiles.publish(directory, request.getCommittable());
          }
        }

        @Override
        public void close() {}
      };
    }

    @Override
    public SimpleVersionedSerializer<String> getCommittableSerializer() {
      return this;
    }

    @Override
    public int getVersion() {
      return version;
    }

    @Override
    public byte[] serialize(String name) {
      return name.getBytes(UTF_8);
    }

    @Override
    public String deserialize(int written, byte[] bytes) throws IOException {
      if (written != version) {
        throw new IOException("unknown version " + written);
      }
      return new String(bytes, UTF_8);
    }
  }

  private static final class Renamed extends TwoPhase {
    private static final long serialVersionUID = 1;

    Renamed(Path directory) {
      super(directory);
    }

    @Override
    String stateName() {
      return "pending";
    }
  }
}
