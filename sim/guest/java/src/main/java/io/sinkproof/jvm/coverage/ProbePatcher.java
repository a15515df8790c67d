package io.sinkproof.jvm.coverage;

import io.sinkproof.jvm.Bridge;
import java.io.IOException;
import org.jacoco.core.instr.Instrumenter;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Adds JaCoCo's probes to a class. */
public final class ProbePatcher {
  private static final int STACK_OF_ACCESSOR = 2;

  private final Instrumenter instrumenter = new Instrumenter(ProbePatcher::fetchProbes);

  private static int fetchProbes(long id, String className, int count, MethodVisitor code) {
    Bridge.FETCH_PROBES.call(code, Probes.key(id, className, count));
    code.visitTypeInsn(Opcodes.CHECKCAST, "[Z");
    return STACK_OF_ACCESSOR;
  }

  /** Takes the original bytes, by which JaCoCo identifies the class. */
  public byte[] patch(ClassLoader loader, String name, byte[] bytes) {
    ClassFiles.remember(loader);
    Probes.noteClass(name, new ClassReader(bytes).getAccess());
    try {
      return instrumenter.instrument(bytes, name);
    } catch (IOException e) {
      return bytes; // It has probes already, or a method would grow too large. It is not listed.
    }
  }
}
