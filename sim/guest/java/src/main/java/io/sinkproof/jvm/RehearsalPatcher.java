package io.sinkproof.jvm;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Has the JDK tell {@link Rehearsal} before a thread starts, and before the process ends. */
final class RehearsalPatcher implements ClassFileTransformer {
  private RehearsalPatcher() {}

  static void install(Instrumentation jvm) throws UnmodifiableClassException {
    RehearsalPatcher patcher = new RehearsalPatcher();
    jvm.addTransformer(patcher, true);
    jvm.retransformClasses(Thread.class, Runtime.class);
    jvm.removeTransformer(patcher);
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (owner != Thread.class && owner != Runtime.class) {
      return null;
    }
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    ClassVisitor visitor =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String type, String signature, String[] thrown) {
            MethodVisitor code = super.visitMethod(access, method, type, signature, thrown);
            if (owner == Thread.class) {
              return method.equals("start") ? new Caller(Bridge.THREAD_STARTS, code) : code;
            }
            boolean ends = method.equals("exit") || method.equals("halt");
            return ends ? new Caller(Bridge.PROCESS_ENDS, code) : code;
          }
        };
    reader.accept(visitor, 0);
    return writer.toByteArray();
  }

  private static final class Caller extends MethodVisitor {
    private final Bridge bridge;

    Caller(Bridge bridge, MethodVisitor code) {
      super(Opcodes.ASM9, code);
      this.bridge = bridge;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      bridge.callWithLocals(mv);
    }
  }
}
