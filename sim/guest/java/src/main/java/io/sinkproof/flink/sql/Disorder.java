package io.sinkproof.flink.sql;

import io.sinkproof.Contract;
import io.sinkproof.Setup;
import java.io.IOException;
import java.util.List;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.Collector;

/**
 * Turns upserts into what a join of change streams gives its sink: retractions and new rows without
 * an upsert key. A row's last field has its key on the way in, and its path on the way out.
 *
 * @param forks whether each version of a row may take another subtask
 * @param refreshed the fields that a retraction computes anew
 */
record Disorder(boolean forks, List<Integer> refreshed) {
  static final Disorder NONE = new Disorder(false, List.of());
  static final String ONE_PATH = "paths=one";
  static final String EQUAL_RETRACTIONS = "retractions=equal";

  /** Lets a scenario leave it out, and has all scenarios of a check keep it. */
  void declare(Contract contract, List<String> pins) {
    if (forks) {
      contract.choice("paths", "one", "several");
      pins.add("paths=several");
    }
    if (!refreshed.isEmpty()) {
      contract.choice("retractions", "equal", "recomputed");
      pins.add("retractions=recomputed");
    }
  }

  /** Returns as much of it as a run has. */
  Disorder in(Setup setup) {
    boolean differs = !refreshed.isEmpty() && !setup.choice("retractions").equals("equal");
    return new Disorder(
        forks && !setup.choice("paths").equals("one"), differs ? refreshed : List.of());
  }

  boolean exists() {
    return !equals(NONE);
  }

  DataStream<RowData> applyTo(DataStream<RowData> upserts) {
    var type = (InternalTypeInfo<RowData>) upserts.getType();
    return upserts
        .keyBy(new Path())
        .process(new Retractor(this, type), type)
        .name("the query")
        .uid("sinkproof-retractions")
        .keyBy(new Path())
        .map(new Path(), type)
        .name("the query's shuffle")
        .uid("sinkproof-shuffle");
  }

  private static final class Path
      implements KeySelector<RowData, String>, MapFunction<RowData, RowData> {
    private static final long serialVersionUID = 1;

    @Override
    public String getKey(RowData row) {
      return row.getString(row.getArity() - 1).toString();
    }

    @Override
    public RowData map(RowData row) {
      return row;
    }
  }

  private static final class Retractor extends KeyedProcessFunction<String, RowData, RowData> {
    private static final long serialVersionUID = 1;

    private final boolean forks;
    private final int[] refreshed;
    private final InternalTypeInfo<RowData> type;
    private transient ValueState<RowData> last;

    Retractor(Disorder disorder, InternalTypeInfo<RowData> type) {
      forks = disorder.forks();
      refreshed = disorder.refreshed().stream().mapToInt(Integer::intValue).toArray();
      this.type = type;
    }

    @Override
    public void open(OpenContext context) {
      last = getRuntimeContext().getState(new ValueStateDescriptor<>("last", type));
    }

    @Override
    public void processElement(RowData change, Context context, Collector<RowData> out)
        throws IOException {
      RowData before = last.value();
      boolean deletes = change.getRowKind() == RowKind.DELETE;
      GenericRowData after = copy(change, before == null ? RowKind.INSERT : RowKind.UPDATE_AFTER);
      if (before != null) {
        GenericRowData retraction = copy(before, deletes ? RowKind.DELETE : RowKind.UPDATE_BEFORE);
        for (int field : refreshed) {
          retraction.setField(field, after.getField(field));
        }
        out.collect(retraction);
        if (forks) {
          String path = Integer.toString(new Path().getKey(before).hashCode());
          after.setField(after.getArity() - 1, StringData.fromString(path));
        }
      }
      last.update(deletes ? null : copy(after, RowKind.INSERT));
      if (!deletes) {
        out.collect(after);
      }
    }

    private GenericRowData copy(RowData row, RowKind kind) {
      RowData own = type.toSerializer().copy(row);
      GenericRowData copy = new GenericRowData(kind, row.getArity());
      for (int i = 0; i < copy.getArity(); i++) {
        var getter = RowData.createFieldGetter(type.toRowType().getTypeAt(i), i);
        copy.setField(i, getter.getFieldOrNull(own));
      }
      return copy;
    }
  }
}
