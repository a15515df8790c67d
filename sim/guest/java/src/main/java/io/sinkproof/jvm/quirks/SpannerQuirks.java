package io.sinkproof.jvm.quirks;

import static org.objectweb.asm.Opcodes.ARETURN;
import static org.objectweb.asm.Opcodes.ICONST_0;
import static org.objectweb.asm.Opcodes.IRETURN;

import io.sinkproof.jvm.MethodPatch;
import java.lang.instrument.ClassFileTransformer;
import java.lang.reflect.Field;
import java.security.ProtectionDomain;
import org.objectweb.asm.MethodVisitor;

/**
 * Keeps Spanner's client from asking the metadata server for its region. It does so by a built-in
 * host name, even with an emulator and without metrics. The two methods get the results that they
 * have outside Google Cloud.
 */
public final class SpannerQuirks implements ClassFileTransformer {
  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    // A connector may have moved the package into its own.
    if (name == null || !name.contains("/spanner/BuiltIn") || !name.endsWith("MetricsProvider")) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return switch (method + type) {
          case "quickCheckIsRunningOnGcp()Z" ->
              replace(code, IRETURN, () -> code.visitInsn(ICONST_0));
          case "detectClientLocation()Ljava/lang/String;" ->
              replace(code, ARETURN, () -> code.visitLdcInsn("global"));
          default -> code;
        };
      }
    }.apply(bytes);
  }

  /**
   * A client that is closed before its multiplexed session is ready still starts the session's
   * maintainer, on a static executor (MultiplexedSessionDatabaseClient.onSessionReady in 6.120.0).
   * Nothing stops it, and after seven days each of its ticks makes a call that fails.
   */
  public static boolean maintainsClosedClient(Object task) {
    if (!task.getClass().getName().contains("$MultiplexedSessionMaintainer$")) {
      return false;
    }
    try {
      return Boolean.TRUE.equals(read(read(read(task, "arg$1"), "this$0"), "isClosed"));
    } catch (ReflectiveOperationException e) {
      return false; // Another version of the library keeps its task.
    }
  }

  private static Object read(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /** Writes a body that returns what {@code push} loads. The null result drops the old body. */
  static MethodVisitor replace(MethodVisitor code, int returnOpcode, Runnable push) {
    code.visitCode();
    push.run();
    code.visitInsn(returnOpcode);
    code.visitMaxs(0, 0);
    code.visitEnd();
    return null;
  }
}
