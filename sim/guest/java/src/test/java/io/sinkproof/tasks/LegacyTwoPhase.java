package io.sinkproof.tasks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.typeutils.base.ListSerializer;
import org.apache.flink.api.common.typeutils.base.StringSerializer;
import org.apache.flink.api.common.typeutils.base.VoidSerializer;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.sink.legacy.TwoPhaseCommitSinkFunction;

/** Correct. Its base class is in another package before Flink 2. */
@SuppressWarnings("deprecation")
public class LegacyTwoPhase extends OnFiles {
  @Override
  void attach(DataStream<String> rows, Path directory) {
    rows.addSink(new Function(directory));
  }

  /** A transaction has its rows, and after the pre-commit the name of their file instead. */
  private static final class Function
      extends TwoPhaseCommitSinkFunction<String, List<String>, Void> {
    private static final long serialVersionUID = 1;

    private final Path directory;

    Function(Path directory) {
      super(new ListSerializer<>(StringSerializer.INSTANCE), VoidSerializer.INSTANCE);
      this.directory = directory;
    }

    @Override
    protected List<String> beginTransaction() {
      return new ArrayList<>();
    }

    @Override
    protected void invoke(List<String> transaction, String row, Context context) {
      transaction.add(row);
    }

    @Override
    protected void preCommit(List<String> transaction) throws IOException {
      if (!transaction.isEmpty()) {
        String name = stage(directory, transaction);
        transaction.clear();
        transaction.add(name);
      }
    }

    @Override
    protected void commit(List<String> transaction) {
      try {
        for (String name : transaction) {
          publish(directory, name);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    protected void abort(List<String> transaction) {}
  }
}
