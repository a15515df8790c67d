package io.sinkproof.host;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.security.ProtectionDomain;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Makes some of Flink's classes call through {@link Calls} or {@link TaskCalls}. It also removes
 * their finalizers, which would run at times that no seed decides. The user's code is not changed.
 */
final class CallPatcher implements ClassFileTransformer {
  private static final String STREAMING = "org/apache/flink/streaming/";

  private final Pattern callers;
  private final String target;
  private final Set<String> replacements = new HashSet<>();

  private CallPatcher(Class<?> target, String... callers) {
    this.callers = Pattern.compile(STREAMING + "(" + String.join("|", callers) + ")");
    this.target = Type.getInternalName(target);
    for (Method method : target.getMethods()) {
      replacements.add(method.getName() + Type.getMethodDescriptor(method));
    }
  }

  /** Call it before the user's class is loaded, which may load Flink's operators. */
  static void install(Instrumentation jvm) {
    jvm.addTransformer(
        new CallPatcher(
            Calls.class,
            "runtime/operators/sink/.*",
            "api/operators/AbstractUdfStreamOperator",
            "util/functions/StreamingFunctionUtils"));
    jvm.addTransformer(
        new CallPatcher(
            TaskCalls.class,
            "runtime/tasks/StreamTask",
            "runtime/tasks/SubtaskCheckpointCoordinatorImpl",
            "runtime/tasks/SystemProcessingTimeService"));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !name.startsWith(STREAMING) || !callers.matcher(name).matches()) {
      return null;
    }
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor visitor =
        new ClassVisitor(ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String type, String signature, String[] thrown) {
            return method.equals("finalize")
                ? null
                : new Redirector(super.visitMethod(access, method, type, signature, thrown));
          }
        };
    new ClassReader(bytes).accept(visitor, 0);
    return writer.toByteArray();
  }

  private final class Redirector extends MethodVisitor {
    Redirector(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String method, String type, boolean isInterface) {
      String withReceiver = "(L" + owner + ";" + type.substring(1);
      if ((opcode == INVOKEINTERFACE || opcode == INVOKEVIRTUAL)
          && replacements.contains(method + withReceiver)) {
        mv.visitMethodInsn(INVOKESTATIC, target, method, withReceiver, false);
      } else {
        mv.visitMethodInsn(opcode, owner, method, type, isInterface);
      }
    }
  }
}
