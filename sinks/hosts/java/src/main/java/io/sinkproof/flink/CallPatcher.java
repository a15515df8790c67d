package io.sinkproof.flink;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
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
 * Makes some classes of Flink and gRPC call through {@link Calls}, {@link TaskCalls} or {@link
 * ClassLookups}. It also removes their finalizers, which would run at times that no seed decides.
 * The user's code is not changed.
 */
final class CallPatcher implements ClassFileTransformer {
  private static final String FLINK = "org/apache/flink/";

  private final String prefix;
  private final Pattern callers;
  private final String target;
  private final Set<String> replacements = new HashSet<>();

  private CallPatcher(Class<?> target, String prefix, String... callers) {
    this.prefix = prefix;
    this.callers = Pattern.compile(prefix + "(" + String.join("|", callers) + ")");
    this.target = Type.getInternalName(target);
    for (Method method : target.getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers())) {
        replacements.add(method.getName() + Type.getMethodDescriptor(method));
      }
    }
  }

  /** Call it before the user's class is loaded, which may load Flink's operators. */
  static void install(Instrumentation jvm) {
    jvm.addTransformer(
        new CallPatcher(
            Calls.class,
            FLINK,
            "streaming/runtime/operators/sink/.*",
            "streaming/api/operators/AbstractUdfStreamOperator",
            "streaming/util/functions/StreamingFunctionUtils"));
    jvm.addTransformer(
        new CallPatcher(
            TaskCalls.class,
            FLINK,
            "runtime/state/memory/MemCheckpointStreamFactory.*",
            "streaming/runtime/tasks/StreamTask",
            "streaming/runtime/tasks/AsyncCheckpointRunnable",
            "streaming/runtime/tasks/mailbox/TaskMailboxImpl",
            "streaming/runtime/tasks/SubtaskCheckpointCoordinatorImpl",
            "streaming/runtime/tasks/SystemProcessingTimeService"));
    jvm.addTransformer(new CallPatcher(ClassLookups.class, FLINK, "util/InstantiationUtil.*"));
    jvm.addTransformer(
        new CallPatcher(ClassLookups.class, "io/grpc/internal/", "ManagedChannelImplBuilder"));
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    boolean isOfClassPath = name != null && loader == CallPatcher.class.getClassLoader();
    if (!isOfClassPath || !name.startsWith(prefix) || !callers.matcher(name).matches()) {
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
      String asStatic = opcode == INVOKESTATIC ? type : "(L" + owner + ";" + type.substring(1);
      if (opcode != INVOKESPECIAL && replacements.contains(method + asStatic)) {
        mv.visitMethodInsn(INVOKESTATIC, target, method, asStatic, false);
      } else {
        mv.visitMethodInsn(opcode, owner, method, type, isInterface);
      }
    }
  }
}
