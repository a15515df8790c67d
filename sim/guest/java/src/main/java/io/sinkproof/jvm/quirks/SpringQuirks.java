package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.ICONST_1;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;

import io.sinkproof.jvm.MethodPatch;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.MethodVisitor;

/**
 * Has Spring Boot 2 look up the main class in the thread's loader instead of its own. Those differ
 * only in a rehearsal, which would otherwise end because a library has loaded a class of the user.
 */
public final class SpringQuirks implements ClassFileTransformer {
  private static final String THREAD = "java/lang/Thread";
  private static final String LOADER = "Ljava/lang/ClassLoader;";

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (!"org/springframework/boot/SpringApplication".equals(name)) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.equals("deduceMainApplicationClass") ? new InContext(code) : code;
      }
    }.apply(bytes);
  }

  private static final class InContext extends MethodVisitor {
    InContext(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      if (!name.equals("forName")) {
        mv.visitMethodInsn(opcode, owner, name, type, isInterface);
        return;
      }
      mv.visitInsn(ICONST_1);
      mv.visitMethodInsn(INVOKESTATIC, THREAD, "currentThread", "()L" + THREAD + ";", false);
      mv.visitMethodInsn(INVOKEVIRTUAL, THREAD, "getContextClassLoader", "()" + LOADER, false);
      mv.visitMethodInsn(opcode, owner, name, type.replace(")", "Z" + LOADER + ")"), false);
    }
  }
}
