package io.sinkproof.tasks;

import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Releases of one job. Each is correct by itself, but only one can follow {@link Old}. */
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
