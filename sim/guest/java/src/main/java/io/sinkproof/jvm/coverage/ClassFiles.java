package io.sinkproof.jvm.coverage;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Map;
import java.util.WeakHashMap;

/** Finds the file of a class with probes, under whichever loader has it. */
final class ClassFiles {
  private static final Map<ClassLoader, Boolean> LOADERS = new WeakHashMap<>();

  private ClassFiles() {}

  static synchronized void remember(ClassLoader loader) {
    LOADERS.put(loader, true);
  }

  static byte[] read(URL file) throws IOException {
    try (InputStream in = file.openStream()) {
      return in.readAllBytes();
    }
  }

  /** Returns null if there is none. */
  static synchronized URL find(String className) {
    for (ClassLoader loader : LOADERS.keySet()) {
      URL file = loader.getResource(className + ".class");
      if (file != null) {
        return file;
      }
    }
    return ClassLoader.getSystemResource(className + ".class");
  }
}
