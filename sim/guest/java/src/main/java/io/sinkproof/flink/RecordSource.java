package io.sinkproof.flink;

import io.sinkproof.Row;
import io.sinkproof.StreamUnderTest;
import java.util.ArrayList;
import java.util.HashMap;
import org.apache.flink.api.common.functions.InvalidTypesException;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.java.typeutils.GenericTypeInfo;

/**
 * Turns rows into records. With object reuse it overwrites the last record with the next, as an
 * upstream operator may, if the type is known to be mutable.
 */
final class RecordSource<T> {
  private final StreamUnderTest<T> user;
  private final boolean reusesObjects;
  private final TypeSerializer<T> serializer;
  private T last;

  RecordSource(StreamUnderTest<T> user, boolean reusesObjects) {
    this.user = user;
    this.reusesObjects = reusesObjects;
    serializer = reusesObjects ? structuralSerializer(user) : null;
  }

  T next(Row row) throws Exception {
    T record = user.record(row);
    if (reusesObjects) {
      boolean fits = last != null && record != null && last.getClass() == record.getClass();
      last = fits && last != record ? overwrite(record) : record;
      return last;
    }
    return record;
  }

  @SuppressWarnings("unchecked") // Both records have the same class.
  private T overwrite(T record) {
    if (last instanceof StringBuilder text) {
      text.replace(0, text.length(), record.toString());
    } else if (last instanceof ArrayList<?> list) {
      list.clear();
      ((ArrayList<Object>) list).addAll((ArrayList<?>) record);
    } else if (last instanceof HashMap<?, ?> map) {
      map.clear();
      ((HashMap<Object, Object>) map).putAll((HashMap<?, ?>) record);
    } else {
      return serializer == null ? record : serializer.copy(record, last);
    }
    return last;
  }

  /** Returns null for a type whose structure Flink does not know. */
  private static <T> TypeSerializer<T> structuralSerializer(StreamUnderTest<T> user) {
    try {
      TypeInformation<T> type = user.type();
      return type instanceof GenericTypeInfo
          ? null
          : type.createSerializer(new SerializerConfigImpl());
    } catch (InvalidTypesException e) {
      return null;
    }
  }
}
