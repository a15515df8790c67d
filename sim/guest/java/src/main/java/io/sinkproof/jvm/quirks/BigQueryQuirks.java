package io.sinkproof.jvm.quirks;

import java.lang.instrument.ClassFileTransformer;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * BigQuery's StreamWriter keeps the locations of datasets and its connection pools in static
 * fields. Only the first run of a process would look a location up, so no run would repeat.
 */
public final class BigQueryQuirks implements ClassFileTransformer {
  private record Copy(String name, ClassLoader loader) {}

  private static final List<String> CACHES =
      List.of("projectAndDatasetToLocation", "connectionPoolMap");

  /** A connector may have shaded the library. */
  private static final List<Copy> COPIES = new CopyOnWriteArrayList<>();

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name != null && name.endsWith("/bigquery/storage/v1/StreamWriter")) {
      COPIES.add(new Copy(name.replace('/', '.'), loader));
    }
    return null;
  }

  /** Empties those fields, as in a new process. */
  public static void clearCaches() {
    for (Copy copy : COPIES) {
      try {
        for (Field field : Class.forName(copy.name(), false, copy.loader()).getDeclaredFields()) {
          if (CACHES.contains(field.getName()) && Modifier.isStatic(field.getModifiers())) {
            clear(field);
          }
        }
      } catch (ReflectiveOperationException | LinkageError e) {
        System.err.println("cannot clear the caches of " + copy.name() + ": " + e);
      }
    }
  }

  private static void clear(Field field) throws ReflectiveOperationException {
    field.setAccessible(true);
    Object cache = field.get(null);
    if (cache instanceof Map<?, ?> map) {
      map.clear();
    } else {
      field.getType().getMethod("invalidateAll").invoke(cache);
    }
  }
}
