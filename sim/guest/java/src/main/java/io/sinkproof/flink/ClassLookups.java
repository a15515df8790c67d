package io.sinkproof.flink;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers lookups on the class path that every attempt repeats. {@link CallPatcher} sends them
 * through the public method of the same name.
 */
public final class ClassLookups {
  private static final ClassLoader CLASS_PATH = ClassLookups.class.getClassLoader();
  private static final Map<String, Class<?>> FOUND = new ConcurrentHashMap<>();
  private static final Map<String, ClassNotFoundException> MISSING = new ConcurrentHashMap<>();

  private ClassLookups() {}

  /** For each channel, gRPC searches every jar for its optional classes. */
  public static Class<?> forName(String name) throws ClassNotFoundException {
    ClassNotFoundException known = MISSING.get(name);
    if (known != null) {
      throw known;
    }
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      MISSING.put(name, e);
      throw e;
    }
  }

  /** For each task, Flink resolves the classes of its serialized operators. */
  public static Class<?> forName(String name, boolean initializes, ClassLoader loader)
      throws ClassNotFoundException {
    if (initializes || loader != CLASS_PATH) {
      return Class.forName(name, initializes, loader);
    }
    Class<?> type = FOUND.get(name);
    if (type == null) {
      type = Class.forName(name, false, loader);
      FOUND.put(name, type);
    }
    return type;
  }
}
