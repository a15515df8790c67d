package io.sinkproof.connect;

import io.sinkproof.connect.Encoder.Change;
import io.sinkproof.connect.Encoder.Style;
import io.sinkproof.jvm.Failures;
import io.sinkproof.jvm.Refusal;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.runtime.ConnectMetrics;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.TransformationStage;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.util.ConnectorTaskId;

/** Tries the connector's transforms on the sample row, to learn what the task will get. */
record Transforms(
    List<TransformationStage<SinkRecord>> stages, Encoder encoder, String topic, Style style) {
  private static final long YEAR_MS = 400L * 24 * 3600 * 1000 + 3_661_000;
  private static final String ADVICE = "; the rows (--records, --key) must be like your topic's";

  /** Kafka 4.1 gave the method its arguments. */
  @SuppressWarnings("unchecked")
  static List<TransformationStage<SinkRecord>> stagesOf(
      ConnectorConfig config, Plugins plugins, WorkerConfig worker) throws Exception {
    Method method =
        Arrays.stream(ConnectorConfig.class.getMethods())
            .filter(it -> it.getName().equals("transformationStages"))
            .findFirst()
            .orElseThrow();
    ConnectMetrics metrics = new ConnectMetrics("preview", worker, Time.SYSTEM, "sinkproof");
    Object[] arguments = {plugins, new ConnectorTaskId("preview", 0), metrics};
    try {
      return (List<TransformationStage<SinkRecord>>)
          method.invoke(config, Arrays.copyOf(arguments, method.getParameterCount()));
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      metrics.stop();
    }
  }

  Transforms on(String other) {
    return new Transforms(stages, encoder, other, style);
  }

  /** Returns these with a style in which rows and deletes reach the task, and on one topic. */
  Transforms fitted() throws Refusal {
    boolean hasHeaders = apply(sample(), Change.CREATE, Encoder.START).isPresent();
    Transforms trial = new Transforms(stages, encoder, topic, new Style(hasHeaders, true, false));
    String now = trial.arrival().record().topic();
    Optional<Arrival> later = trial.apply(sample(), Change.CREATE, Encoder.START + YEAR_MS);
    boolean isByTime = later.filter(it -> it.record().topic().equals(now)).isEmpty();
    // Debezium sends both an event and a tombstone, and the transforms may drop either.
    boolean isByEvent = encoder.shape.isChangeEvent() && trial.passesDeletes();
    return new Transforms(stages, encoder, topic, new Style(hasHeaders, isByEvent, isByTime));
  }

  boolean passesDeletes() {
    try {
      return apply(sample(), Change.DELETE, Encoder.START)
          .filter(it -> it.row() == null)
          .isPresent();
    } catch (Refusal e) {
      return true; // It would stop the task in production too.
    }
  }

  Arrival arrival() throws Refusal {
    return arrival(sample());
  }

  Arrival arrival(Map<String, Object> row) throws Refusal {
    String message = "the transforms filter out the row " + Encoder.json(row) + ADVICE;
    return apply(row, Change.CREATE, Encoder.START).orElseThrow(() -> new Refusal(message));
  }

  /** Returns the new name of each field that keeps its value, and "" for each other. */
  Map<String, String> traceFields(List<String> identity) throws Refusal {
    Map<String, String> names = new LinkedHashMap<>();
    trace("", sample(), identity, names);
    return names;
  }

  /** Another value must arrive in the same place, or a mask or an equal field would mislead. */
  private void trace(
      String prefix, Map<String, Object> object, List<String> identity, Map<String, String> names)
      throws Refusal {
    Map<String, Object> first = arrival().values();
    for (Map.Entry<String, Object> field : object.entrySet()) {
      String path = prefix + field.getKey();
      Object value = field.getValue();
      if (stages.isEmpty() || value == null) {
        names.put(path, path);
        continue;
      }
      boolean isTyped = encoder.shape.types().containsKey(path);
      Object varied = isTyped && value instanceof String ? value : varied(value);
      Optional<Map<String, Object>> second = valuesOf(replaced(sample(), path, varied));
      boolean isKey = identity.contains(path);
      Optional<String> name =
          Stream.concat(Stream.of(path), first.keySet().stream())
              .filter(it -> areEqual(path, value, first.get(it), isKey))
              .filter(it -> second.isEmpty() || areEqual(path, varied, second.get().get(it), isKey))
              .findFirst();
      if (name.isEmpty() && value instanceof Map) {
        trace(path + ".", Rule.object(value), identity, names);
      } else {
        names.put(path, name.orElse(""));
      }
    }
  }

  /** A key is recognized by its text, so it may be cast. */
  private boolean areEqual(String path, Object sent, Object arrived, boolean isKey) {
    FieldType type = encoder.form() == Encoder.Form.STRUCT ? encoder.shape.types().get(path) : null;
    Object value =
        type == null ? sent : TypedData.typed(type.schema(TypedData.of(sent, null)).build(), sent);
    return isKey && sent.toString().equals("" + arrived)
        || Objects.deepEquals(TypedData.comparable(value), arrived);
  }

  private static Object varied(Object value) {
    if (value instanceof Map) {
      Map<String, Object> members = new LinkedHashMap<>(Rule.object(value));
      members.replaceAll((name, member) -> varied(member));
      return members;
    }
    if (value instanceof Number) {
      return value instanceof Long whole ? (Object) (whole ^ 2) : new BigDecimal("1234.5678");
    }
    if (value instanceof Boolean truth) {
      return !truth;
    }
    return value instanceof String text ? text + "xY" : value;
  }

  private static Map<String, Object> replaced(Map<String, Object> row, String path, Object value) {
    Map<String, Object> copy = new LinkedHashMap<>(row);
    String[] parts = row.containsKey(path) ? new String[] {path} : path.split("\\.", 2);
    copy.put(
        parts[0],
        parts.length == 1 ? value : replaced(Rule.object(row.get(parts[0])), parts[1], value));
    return copy;
  }

  /** Returns nothing if the transforms do not take this row. */
  private Optional<Map<String, Object>> valuesOf(Map<String, Object> row) {
    try {
      return apply(row, Change.CREATE, Encoder.START).map(Arrival::values);
    } catch (Refusal e) {
      return Optional.empty();
    }
  }

  private Map<String, Object> sample() {
    return encoder.shape.sample();
  }

  private Optional<Arrival> apply(Map<String, Object> fields, Change change, long time)
      throws Refusal {
    String row = Encoder.json(fields);
    String step = "the converter";
    try {
      Encoder.Entry entry = new Encoder.Entry(new TopicPartition(topic, 0), 0, time, change, row);
      SinkRecord record = encoder.read(encoder.write(entry, fields, style));
      for (TransformationStage<SinkRecord> stage : stages) {
        step = stage.transformClass().getName().replaceFirst(".*\\.", "");
        record = record == null ? null : stage.apply(record);
      }
      return Optional.ofNullable(record).map(it -> Arrival.of(it, encoder.shape));
    } catch (RuntimeException e) {
      throw new Refusal(step + " fails on the row " + row + ": " + Failures.summary(e) + ADVICE);
    }
  }
}
