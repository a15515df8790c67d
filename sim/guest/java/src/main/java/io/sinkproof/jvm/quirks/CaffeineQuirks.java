package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.H_INVOKEINTERFACE;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;

import io.sinkproof.jvm.MethodPatch;
import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/**
 * Has Caffeine's caches do their maintenance on the calling thread, unless they were given an
 * executor. Otherwise it wakes a thread of the common pool, and whether it is due depends on
 * earlier runs and on the garbage collector. Iceberg and Paimon bundle Caffeine.
 */
public final class CaffeineQuirks implements ClassFileTransformer {
  private static final Type TAKES_RUNNABLE = Type.getMethodType("(Ljava/lang/Runnable;)V");
  private static final Handle RUN =
      new Handle(H_INVOKEINTERFACE, "java/lang/Runnable", "run", "()V", true);
  private static final Handle MAKE_LAMBDA =
      new Handle(
          H_INVOKESTATIC,
          "java/lang/invoke/LambdaMetafactory",
          "metafactory",
          "(Ljava/lang/invoke/MethodHandles$Lookup;Ljava/lang/String;Ljava/lang/invoke/MethodType;"
              + "Ljava/lang/invoke/MethodType;Ljava/lang/invoke/MethodHandle;"
              + "Ljava/lang/invoke/MethodType;)Ljava/lang/invoke/CallSite;",
          false);

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (name == null || !name.endsWith("/caffeine/cache/Caffeine")) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.equals("getExecutor") ? new Inline(code) : code;
      }
    }.apply(bytes);
  }

  /** Replaces {@code ForkJoinPool.commonPool()} with {@code Runnable::run}. */
  private static final class Inline extends MethodVisitor {
    Inline(MethodVisitor code) {
      super(ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      if (name.equals("commonPool")) {
        String result = "()Ljava/util/concurrent/Executor;";
        visitInvokeDynamicInsn("execute", result, MAKE_LAMBDA, TAKES_RUNNABLE, RUN, TAKES_RUNNABLE);
      } else {
        super.visitMethodInsn(opcode, owner, name, type, isInterface);
      }
    }
  }
}
