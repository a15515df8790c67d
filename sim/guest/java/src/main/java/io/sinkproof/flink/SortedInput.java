package io.sinkproof.flink;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/** In batch mode a keyed operator gets its records by key and time, as from Flink's sorter. */
final class SortedInput {
  private record Keyed(byte[] key, StreamRecord<Object> record) {}

  private final KeySelector<Object, ?> selector;
  private final TypeSerializer<Object> serializer;
  private final List<Keyed> records = new ArrayList<>();

  SortedInput(StreamConfig configuration, ClassLoader loader) {
    selector = configuration.getStatePartitioner(0, loader);
    serializer = configuration.getStateKeySerializer(loader);
  }

  void add(StreamRecord<Object> record) throws Exception {
    DataOutputSerializer key = new DataOutputSerializer(Long.BYTES);
    serializer.serialize(selector.getKey(record.getValue()), key);
    records.add(new Keyed(key.getCopyOfBuffer(), record));
  }

  List<StreamRecord<Object>> all() {
    return records.stream()
        .sorted(
            Comparator.<Keyed>comparingInt(each -> each.key().length)
                .thenComparing(Keyed::key, Arrays::compare)
                .thenComparingLong(each -> each.record().getTimestamp()))
        .map(Keyed::record)
        .toList();
  }
}
