package io.sinkproof.tasks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.util.Collector;

/** Stages a file at each checkpoint, and publishes it when that checkpoint has completed. */
class TwoPhase
    implements FlatMapFunction<String, String>, CheckpointedFunction, CheckpointListener {
  private static final long serialVersionUID = 1;

  private final Path directory;
  private final ArrayList<String> rows = new ArrayList<>();
  private final TreeMap<Long, String> staged = new TreeMap<>();
  private transient ListState<String> state;

  TwoPhase(Path directory) {
    this.directory = directory;
  }

  String stateName() {
    return "staged";
  }

  void recover(List<String> names) throws IOException {
    for (String name : names) {
      OnFiles.publish(directory, name);
    }
  }

  Map<Long, String> due(TreeMap<Long, String> files, long checkpoint) {
    return files.headMap(checkpoint, true);
  }

  @Override
  public void initializeState(FunctionInitializationContext context) throws Exception {
    state =
        context
            .getOperatorStateStore()
            .getListState(new ListStateDescriptor<>(stateName(), String.class));
    List<String> names = new ArrayList<>();
    state.get().forEach(names::add);
    recover(names);
  }

  @Override
  public void flatMap(String row, Collector<String> output) {
    rows.add(row);
  }

  @Override
  public void snapshotState(FunctionSnapshotContext context) throws Exception {
    if (!rows.isEmpty()) {
      staged.put(context.getCheckpointId(), OnFiles.stage(directory, rows));
      rows.clear();
    }
    state.update(new ArrayList<>(staged.values()));
  }

  @Override
  public void notifyCheckpointComplete(long checkpoint) throws IOException {
    Map<Long, String> due = due(staged, checkpoint);
    for (String name : due.values()) {
      OnFiles.publish(directory, name);
    }
    due.clear();
  }
}
