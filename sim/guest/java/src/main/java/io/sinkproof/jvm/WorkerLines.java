package io.sinkproof.jvm;

import io.sinkproof.jvm.coverage.MappedLines;
import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.file.Path;
import java.security.ProtectionDomain;

/** Has the lines of a worker's own classes recorded. */
final class WorkerLines implements ClassFileTransformer {
  private final Path folder;
  private final WorkerCode code = new WorkerCode();

  private WorkerLines(Path folder) {
    this.folder = folder;
  }

  static void install(Instrumentation jvm) {
    String folder = System.getenv("SINKPROOF_LINES");
    if (folder != null && !folder.isEmpty()) {
      jvm.addTransformer(new WorkerLines(Path.of(folder)));
    }
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (!seesProbes(loader) || !code.isOwn(name, domain)) {
      return null;
    }
    try {
      return MappedLines.addProbes(folder, bytes);
    } catch (IOException e) {
      return null; // The class runs unmeasured.
    }
  }

  private static boolean seesProbes(ClassLoader loader) {
    for (ClassLoader each = loader; each != null; each = each.getParent()) {
      if (each == ClassLoader.getSystemClassLoader()) {
        return true;
      }
    }
    return false;
  }
}
