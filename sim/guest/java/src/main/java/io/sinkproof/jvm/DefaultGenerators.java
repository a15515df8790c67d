package io.sinkproof.jvm;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Seeds the algorithms behind {@code RandomGenerator.getDefault} and {@code of} from {@link Seeds}.
 * Each takes its seeds from a static counter, which starts from the clocks. Those are equal in all
 * processes that start at one virtual instant, and the counter outlives a run.
 */
final class DefaultGenerators implements ClassFileTransformer {
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    if (name == null
        || !(name.startsWith("jdk/random/") || name.startsWith("jdk/internal/random/"))) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.equals("<init>") && type.equals("()V") ? new Seeder(code) : code;
      }
    }.apply(bytes);
  }

  private static final class Seeder extends MethodVisitor {
    Seeder(MethodVisitor code) {
      super(Opcodes.ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      super.visitMethodInsn(opcode, owner, method, type, isInterface);
      if (method.equals("getAndAdd")) {
        mv.visitInsn(Opcodes.POP2);
        Agent.draw(mv, "next");
      }
    }
  }
}
