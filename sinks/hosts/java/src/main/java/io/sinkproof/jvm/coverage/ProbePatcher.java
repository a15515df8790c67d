package io.sinkproof.jvm.coverage;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jacoco.core.instr.Instrumenter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Adds JaCoCo's probes to the sink's own classes: those in the directories of the class path, and
 * those in or below the package of a class that uses Flink's sink APIs. Install it before any other
 * transformer of these classes, because JaCoCo identifies a class by its original bytes.
 */
public final class ProbePatcher implements ClassFileTransformer {
  private static final List<String> NEVER_OWN =
      List.of(
          "io/sinkproof/",
          "org/apache/flink/api/",
          "org/apache/flink/connector/base/",
          "org/apache/flink/core/",
          "org/apache/flink/runtime/",
          "org/apache/flink/streaming/api/",
          "org/apache/flink/streaming/runtime/",
          "org/apache/flink/streaming/util/",
          "org/apache/flink/table/");
  private static final List<String> SINK_APIS =
      List.of(
          "flink/api/connector/sink2/",
          "flink/streaming/api/functions/sink/",
          "flink/streaming/api/functions/async/",
          "flink/table/connector/sink/");
  private static final int STACK_OF_ACCESSOR = 4;

  private final List<String> packages = new CopyOnWriteArrayList<>();
  private final Instrumenter instrumenter = new Instrumenter(ProbePatcher::fetchProbes);

  private static int fetchProbes(long id, String className, int count, MethodVisitor code) {
    code.visitLdcInsn(id);
    code.visitLdcInsn(className);
    code.visitLdcInsn(count);
    String probes = Type.getInternalName(Probes.class);
    code.visitMethodInsn(Opcodes.INVOKESTATIC, probes, "of", "(JLjava/lang/String;I)[Z", false);
    return STACK_OF_ACCESSOR;
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (loader != ClassLoader.getSystemClassLoader() || name == null || old != null) {
      return null;
    }
    if (domain == null || domain.getCodeSource() == null || isBelow(NEVER_OWN, name)) {
      return null;
    }
    boolean isInDirectory = domain.getCodeSource().getLocation().getPath().endsWith("/");
    if (!isInDirectory && !isBelow(packages, name) && !adopts(name, bytes)) {
      return null;
    }
    try {
      return instrumenter.instrument(bytes, name);
    } catch (IOException e) {
      return null; // It has probes already, or a method would grow too large. It is not listed.
    }
  }

  private boolean adopts(String name, byte[] bytes) {
    String constants = new String(bytes, StandardCharsets.ISO_8859_1);
    if (!constants.contains("flink/")) {
      return false;
    }
    for (String api : SINK_APIS) {
      if (constants.contains(api)) {
        int end = name.lastIndexOf('/') + 1;
        return packages.add(end == 0 ? name : name.substring(0, end));
      }
    }
    return false;
  }

  private static boolean isBelow(List<String> prefixes, String name) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }
}
