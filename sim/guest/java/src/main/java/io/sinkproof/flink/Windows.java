package io.sinkproof.flink;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.windowing.assigners.GlobalWindows;
import org.apache.flink.streaming.api.windowing.assigners.WindowAssigner;
import org.apache.flink.streaming.runtime.operators.windowing.WindowOperator;

/** Finds the time windows of a job, which decide what input it can run on. */
final class Windows {
  /** For an assigner that does not tell, such as one of sessions with dynamic gaps. */
  private static final long ASSUMED_LENGTH_MS = 60_000;

  private Windows() {}

  /** Adds them to the protocol's first line. */
  static void describe(Plan plan, Map<String, Object> hello) throws ReflectiveOperationException {
    ClassLoader loader = Windows.class.getClassLoader();
    long length = 0;
    for (JobVertex vertex : plan.vertices()) {
      StreamConfig chain = new StreamConfig(vertex.getConfiguration());
      for (StreamConfig config : chain.getTransitiveChainedTaskConfigsWithSelf(loader).values()) {
        WindowAssigner<?, ?> assigner = assignerOf(config, loader);
        if (assigner != null && assigner.isEventTime()) {
          hello.put("event_time_window", true);
        } else if (assigner != null && !(assigner instanceof GlobalWindows)) {
          length += lengthOf(assigner);
          hello.put("processing_windows_ms", length);
        }
      }
    }
  }

  /** Returns null for another operator. Only keyed ones are deserialized to find that out. */
  private static WindowAssigner<?, ?> assignerOf(StreamConfig config, ClassLoader loader)
      throws ReflectiveOperationException {
    if (config.getStateKeySerializer(loader) == null) {
      return null;
    }
    Object factory = config.getStreamOperatorFactory(loader);
    if (factory instanceof SimpleOperatorFactory<?> simple) {
      return simple.getOperator() instanceof WindowOperator<?, ?, ?, ?, ?> operator
          ? operator.getWindowAssigner()
          : null;
    }
    // Some versions of Flink have a factory for it.
    return fieldOf(factory, List.of("windowAssigner")) instanceof WindowAssigner<?, ?> assigner
        ? assigner
        : null;
  }

  private static long lengthOf(WindowAssigner<?, ?> assigner) throws ReflectiveOperationException {
    Object length = fieldOf(assigner, List.of("size", "sessionTimeout"));
    return length instanceof Long millis ? Math.max(millis, 1) : ASSUMED_LENGTH_MS;
  }

  /** Returns the value of the first field with one of the names, or null. */
  private static Object fieldOf(Object owner, List<String> names) throws IllegalAccessException {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (names.contains(field.getName())) {
          field.setAccessible(true);
          return field.get(owner);
        }
      }
    }
    return null;
  }
}
